# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node is the primary.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.findings import Finding
from ..model.manager import Commits


def primary_of(cluster: ClusterState) -> NodeState | None:
    """Return the primary, if there is exactly one.

    A node that was not read counts if a cluster manager with quorum reports it as promoted.
    """
    candidates = cluster.primaries
    if not candidates and cluster.manager.quorum:
        unread = (node for node in cluster.nodes if not node.reached and node.member.promoted)
        candidates = [node for node in unread if node.member.online or (node.member.connected and not node.queried)]
    return candidates[0] if len(candidates) == 1 else None


def _last_resorts(cluster: ClusterState) -> str:
    """Return the options when several nodes have quorum, but the only node with every commit is away."""
    manager = cluster.manager
    if not cluster.capabilities.scalable or not manager.quorum or not 1 < len(manager.connected) < len(manager.members):
        return ""
    if any(one.connected and one.commits is Commits.ALL for one in manager.members):
        return ""
    return "; ".join(cluster.config.last_resort(name) for name in manager.connected)


def findings(cluster: ClusterState, primary: NodeState | None) -> Iterator[Finding]:
    """Report anything but a single, reachable primary."""
    unreachable = [node.name for node in cluster.nodes if node.unreachable]
    if len(cluster.primaries) > 1:
        names = " and ".join(node.name for node in cluster.primaries)
        yield Finding(
            Code.MULTIPLE_PRIMARIES,
            f"TWO PRIMARIES: {names} both accept writes. Stop one of them now, and keep its data.",
            # The nodes are not queried at the same instant.
            f"if a second status run confirms it (a switchover can look like this once): {cluster.advice.stop_primary}",
        )
    elif primary:
        if primary.unreachable:
            yield Finding(
                Code.PRIMARY_UNREACHABLE,
                f"{cluster.advice.manager} reports {primary.name} as primary, but {primary.name} is unreachable over "
                "SSH: writes and replication were not verified",
            )
    elif not all(node.queried for node in cluster.nodes):
        if cluster.manager.running:
            yield Finding(Code.NO_PRIMARY, "there is no primary")
    elif len(unreachable) < len(cluster.nodes):
        message = "no node accepts writes"
        if unreachable:
            message = f"no reachable node accepts writes; {' and '.join(unreachable)} could not be queried"
        yield Finding(Code.NO_PRIMARY, message, _last_resorts(cluster))
    else:
        yield Finding(
            Code.CLUSTER_UNREACHABLE,
            "no node is reachable: it is not known whether the cluster accepts writes",
            "check whether the nodes are down or only unreachable from here: ping, the management network, your SSH "
            "key",
        )
