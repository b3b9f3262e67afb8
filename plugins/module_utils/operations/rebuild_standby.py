# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``rebuild_standby.yml``.

A rebuild replaces data, so it requires proof that the remaining data is the cluster's: exactly one node accepts
writes, and it is not the one to be rebuilt.
"""

from __future__ import annotations

from typing import Any, Literal

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Verdict, judge, safe, unknown, unsafe
from ..inventory.postgresql.parsing import NO_RATE, clone_rate
from ..model.cluster import ClusterState, NodeState
from ..model.manager import Membership
from ..model.service import Role
from ..stacks.registry import read_cluster
from .reasons import NAME_TARGET, knows_standby_clusters, last_standby, no_such_node
from .standby_cluster import to_rebuild

How = Literal["cheapest", "clone", "backup"]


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


def _kept(cluster: ClusterState, *, clone: bool) -> str:
    if not cluster.capabilities.streaming:
        return "Blocks that differ from the primary's are overwritten."
    if clone:
        return "Its data is kept aside."
    if cluster.capabilities.lease:
        return "Of commits that only it has, a rewind keeps the WAL but not the rows; a clone keeps its data aside."
    return "If only it may have some commits, it is cloned and its data is kept aside, unless data_loss is accepted."


def _plan(cluster: ClusterState, node: NodeState, *, clone: bool) -> str:
    differing = node.replication.differing_bytes
    if differing and not clone:
        return f"{differing} bytes of the disk of {node.name} differ, and are replaced by the primary's."
    if clone or needed(node):
        return f"{node.name} becomes a standby again. {_kept(cluster, clone=clone)}"
    return f"{node.name} is already streaming from the primary."


def plan_rebuild(cluster: ClusterState, target: str, how: str, next_step: str = NAME_TARGET) -> Result:
    """Return the ``targets`` and the reasons as ``lines``. On a standby cluster, the result also has ``follows``.

    :raises PghaError: it is refused.
    """
    clone = how != "cheapest"
    if cluster.follows:
        targets = to_rebuild(cluster, target)
        lines = [f"{name} follows the source again; data that only it has is kept aside." for name in targets]
        return {"targets": targets, "follows": True, "lines": lines or ["Every node streams."]}
    if how == "backup" and not (cluster.capabilities.streaming and any(one.backup for one in cluster.nodes)):
        raise PghaError("A rebuild from a backup needs pgha_backup and streaming replication. Nothing was changed.")
    if has_shared_disk(cluster):
        line = "The nodes share one disk: there is no copy of it, and nothing to rebuild."
        return {"targets": [], "lines": [line]}
    targets = chosen(cluster, target)
    reasons = dict.fromkeys(reason for name in targets for reason in rebuild_verdict(cluster, name).reasons)
    nodes = [node for node in cluster.nodes if node.name in targets]
    stopped = [node.name for node in nodes if clone or needed(node)]
    reasons |= dict.fromkeys(reason for name in stopped for reason in last_standby(cluster, name))
    nothing = safe(
        "none_needed", "Every reachable node is the primary, is streaming from it, or is still replaying WAL."
    )
    verdict = judge(reasons or [nothing])
    if verdict.blocks:
        raise PghaError(
            "The rebuild is refused: " + " ".join(reason.message for reason in verdict.reasons),
            expected="one primary, and another reachable node to rebuild",
            next_step=next_step,
        )
    return {
        "targets": stopped,
        "lines": [
            *(reason.message for reason in verdict.reasons),
            *(_plan(cluster, node, clone=clone) for node in nodes),
        ],
    }


@reads
@knows_standby_clusters
def check(servers: list[dict[str, Any]], target: str = "", how: How = "cheapest", max_rate: int = 0) -> Result:
    """Check the preconditions of rebuild_standby.yml."""
    if clone_rate(max_rate) is None:
        raise PghaError(f"pgha_clone_max_rate: {max_rate} {NO_RATE}.")
    return plan_rebuild(read_cluster(servers), target, how)
