# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``rebuild_standby.yml``.

A rebuild replaces data, so it requires proof that the remaining data is the cluster's: exactly one node accepts
writes, and it is not the one to be rebuilt.

This module util is private to the collection.
"""

from __future__ import annotations

from ..common.verdict import Verdict, judge, safe, unknown, unsafe
from ..model.cluster import ClusterState, NodeState
from ..model.manager import Membership
from ..model.service import Role
from .reasons import no_such_node


def _never_deployed(node: NodeState) -> bool:
    return node.role is Role.NO_DATA and node.member.membership is Membership.UNKNOWN


def rebuild_verdict(cluster: ClusterState, target: str) -> Verdict:
    """Decide whether the target may be rebuilt, with every reason."""
    node, primaries = cluster.node(target), [node.name for node in cluster.primaries]
    if node is None:
        return judge([no_such_node(cluster, target)])
    if len(primaries) > 1:
        reasons = [
            unsafe("two_primaries", f"{' and '.join(primaries)} both accept writes; find out whose data is right.")
        ]
    elif not primaries:
        reasons = [unknown("no_primary", "No node accepts writes, so there is nothing to copy from.")]
    elif node.is_primary:
        reasons = [unsafe("is_primary", f"{target} is the primary.")]
    else:
        reasons = [safe("primary_known", f"{primaries[0]} is the primary.")]
    if not node.reached:
        reasons.append(unknown("not_reached", f"{target} is unreachable; it must be up to be rebuilt."))
    if _never_deployed(node):
        reasons.append(
            unsafe("never_deployed", f"{target} is not a member of the cluster yet: add it with add_standby.yml.")
        )
    return judge(reasons)


def chosen(cluster: ClusterState, target: str) -> list[str]:
    """Return the named node, or else every reachable node that should be streaming and is not.

    A node that is replaying WAL is left alone, because a rebuild would only restart the replay.
    """
    if target:
        return [target]
    return [
        node.name
        for node in cluster.nodes
        if node.site.phase.unmanaged
        or (
            node.reached and not (node.is_primary or node.is_working_standby or node.replaying or _never_deployed(node))
        )
    ]


def has_shared_disk(cluster: ClusterState) -> bool:
    """Return whether the nodes share one disk, so that there is no copy to rebuild."""
    return any(node.disk is not None and node.disk.shared for node in cluster.nodes)


def needed(node: NodeState) -> bool:
    """Return False for a node that already streams from the primary as a verified member."""
    return not (node.is_working_standby and node.member.verified)
