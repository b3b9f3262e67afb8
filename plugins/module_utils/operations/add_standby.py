# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``add_standby.yml``."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Reason, Verdict, judge, safe, unknown, unsafe
from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig
from ..model.manager import Membership
from ..model.service import Role
from ..stacks.registry import read_cluster
from .membership import in_service, no_even_split, single_primary, stable
from .reasons import NAME_TARGET, no_such_node


def joined(cluster: ClusterState, target: str) -> bool:
    """Return whether the target is already a member that streams from this cluster's primary."""
    node = cluster.node(target)
    primary = next((other for other in cluster.others(target) if other.is_primary), None)
    if node is None or primary is None or not node.data.system_identifier:
        return False
    same_data = node.data.system_identifier == primary.data.system_identifier
    return node.member.online and node.is_working_standby and same_data


def _data(target: NodeState, others: Sequence[NodeState]) -> Iterator[Reason]:
    name, identifier = target.name, target.data.system_identifier
    own = {node.data.system_identifier for node in others if node.is_primary}
    if target.role is Role.UNKNOWN:
        yield unknown("not_reached", f"{name} is unreachable.")
    elif target.is_primary:
        yield unsafe("takes_writes", f"{name} is itself a primary.")
    elif target.role is Role.NO_DATA:
        yield safe("no_data", f"{name} holds no data.")
    elif not identifier:
        yield unknown("data_unreadable", f"{name} holds PostgreSQL data whose system identifier cannot be read.")
    elif identifier in own:
        yield safe("own_data", f"{name} holds data of this cluster.")
    elif own:
        yield unsafe(
            "foreign_data",
            f"{name} holds PostgreSQL data of another cluster ({identifier}); move it aside by hand if it is not "
            "wanted.",
        )


def add_verdict(cluster: ClusterState, target: str) -> Verdict:
    """Decide whether the target may be added, with every reason."""
    node, others = cluster.node(target), cluster.others(target)
    if node is None:
        return judge([no_such_node(cluster, target)])
    if not cluster.capabilities.streaming:
        why = f"A cluster on one disk has exactly two nodes. To replace {target} with a new machine, run deploy.yml."
        return judge([unsafe("one_disk", why)])
    if joined(cluster, target):
        return judge([safe("joined", f"{target} is already a member and streaming: there is nothing to do.")])
    reasons = [single_primary(others), *stable(cluster), *in_service(others), *_data(node, others)]
    state = node.member.membership
    if node.member.out_of_service or state is Membership.LOST:
        reasons.append(
            unsafe("held_back", f"the cluster reports {target} as {state}; status shows how to resolve that.")
        )
    reasons += no_even_split(cluster, cluster.nodes)
    if cluster.config.fenced and target not in cluster.config.fenced:
        reasons.append(unsafe("not_fenced", f"{target} has no fence device, but the other nodes do."))
    return judge(reasons)


@reads
def check(
    servers: list[dict[str, Any]], target: str, *, witness: str, fenced: list[str], accept_split_brain: bool
) -> Result:
    """Refuse unless the target may be added. It is not ``needed`` for a member that streams."""
    config = ClusterConfig(witness=witness, fenced=frozenset(fenced), accept_split_brain=accept_split_brain)
    cluster = read_cluster(servers, config)
    verdict = add_verdict(cluster, target)
    if verdict.blocks:
        raise PghaError(
            f"Nothing was changed: {target or 'no node'} was not added. " + " ".join(verdict.objections),
            expected="one primary, every other node an online member, and a reachable node to add",
            next_step=NAME_TARGET,
        )
    needed = not joined(cluster, target)
    plan = [f"{target} becomes a member and a standby."] if needed else []
    return {"needed": needed, "lines": [*(reason.message for reason in verdict.reasons), *plan]}
