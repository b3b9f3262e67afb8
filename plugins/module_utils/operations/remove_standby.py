# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``remove_standby.yml``."""

from __future__ import annotations

from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Reason, Verdict, judge, safe, unknown, unsafe
from ..model.capabilities import capabilities_of
from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig
from ..model.manager import Membership
from ..model.replication import slot_name
from ..model.service import Role
from ..stacks.registry import read_cluster
from .membership import in_service, no_even_split, single_primary, stable
from .reasons import NAME_TARGET, no_such_node


def _target(cluster: ClusterState, node: NodeState) -> Reason:
    name, state = node.name, node.member.membership
    if node.member.needed_because:
        return unsafe("needed", f"{name} must stay: {node.member.needed_because}.")
    # A silent agent is no obstacle if the node can be stopped. And an election needs no proof that a node is off.
    silent = state is Membership.LOST and not (cluster.capabilities.agent and node.role is not Role.UNKNOWN)
    if silent and not cluster.capabilities.election:
        return unknown("not_proven_off", f"{name} is lost and not confirmed to be off.")
    if node.is_primary:
        return unsafe("is_primary", f"{name} is the primary: run switchover.yml first.")
    if node.role is not Role.UNKNOWN:
        return safe("answers", f"{name} is reachable: its services will be stopped, and its secrets deleted.")
    if silent or state is Membership.OFFLINE:
        kept = "It keeps the cluster's secrets, so erase its disks."
        return safe(
            "proven_off",
            f"{name} is unreachable, and the cluster reports it as {'lost' if silent else 'offline'}. {kept}",
        )
    return unknown(
        "not_proven_off", f"{name} is unreachable and not confirmed to be off ({state}); it may still be running."
    )


def _unfinished(cluster: ClusterState, target: str) -> bool:
    """Return whether pgha-agent has forgotten a node whose slot, which goes last, still retains WAL."""
    slots = (slot.name for node in cluster.others(target) for slot in node.replication.slots)
    return cluster.capabilities.agent and slot_name(target) in slots


def remove_verdict(cluster: ClusterState, target: str) -> Verdict:
    """Decide whether the target may be removed, with every reason."""
    node, remaining = cluster.node(target), cluster.others(target)
    if node is None:
        return judge([no_such_node(cluster, target)])
    if cluster.manager.quorum and node.member.membership is Membership.UNKNOWN and not _unfinished(cluster, target):
        return judge(
            [unsafe("no_member", f"{target} is not a member of the cluster: just remove it from the inventory.")]
        )
    reasons = [single_primary(cluster.nodes), *stable(cluster), _target(cluster, node)]
    alone = len(remaining) == 1 and capabilities_of(cluster.stack, 1).election
    if len(remaining) < 2 and not alone:
        names = ", ".join(other.name for other in remaining) or "no node"
        reasons.append(unsafe("too_few", f"only {names} would be left; a cluster needs two nodes."))
    reasons += in_service(remaining)
    if not (node.is_primary or alone) and not any(other.is_working_standby for other in remaining):
        reasons.append(unsafe("last_standby", "no streaming standby would be left."))
    reasons += no_even_split(cluster, remaining)
    return judge(reasons)


@reads
def check(
    servers: list[dict[str, Any]], target: str, *, witness: str, fenced: list[str], accept_split_brain: bool
) -> Result:
    """Refuse unless the target may be removed."""
    config = ClusterConfig(witness=witness, fenced=frozenset(fenced), accept_split_brain=accept_split_brain)
    cluster = read_cluster(servers, config)
    verdict = remove_verdict(cluster, target)
    if verdict.blocks:
        raise PghaError(
            f"Nothing was changed: {target or 'no node'} was not removed. " + " ".join(verdict.objections),
            expected="one primary, a streaming standby that remains, and another node to remove",
            next_step=NAME_TARGET,
        )
    node = cluster.node(target)
    # An unreachable node has reported no path, and that of another node may differ.
    path = node.data.layout.path if node else ""
    kept = f"Its data is kept on it, in {path}." if path else "Its data directory is kept on it."
    return {
        "kept": kept,
        "reached": bool(node and node.reached),
        "target": target,
        "slot": slot_name(target),
        "primary": cluster.primary.name if cluster.primary else "",
        "lines": [
            *(reason.message for reason in verdict.reasons),
            f"{target} leaves the cluster. {kept}",
        ],
    }
