# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``remove_standby.yml``.

This module util is private to the collection.
"""

from __future__ import annotations

from ..common.verdict import Reason, Verdict, judge, safe, unknown, unsafe
from ..model.cluster import ClusterState, NodeState
from ..model.manager import Membership
from ..model.service import Role
from .membership import in_service, no_even_split, single_primary, stable
from .reasons import no_such_node


def _target(node: NodeState) -> Reason:
    name, state = node.name, node.member.membership
    if state is Membership.LOST:
        return unknown("not_proven_off", f"{name} is lost to the cluster, and nobody has proven that it is off.")
    if node.is_primary:
        return unsafe("is_primary", f"{name} is the primary: run switchover.yml first.")
    if node.role is not Role.UNKNOWN:
        return safe("answers", f"{name} answers: PostgreSQL and the cluster manager are stopped there.")
    if state is Membership.OFFLINE:
        return safe("proven_off", f"{name} gives no answer; the cluster holds it for off.")
    return unknown(
        "not_proven_off", f"{name} gives no answer and nobody has proven that it is off ({state}); it may still run."
    )


def remove_verdict(cluster: ClusterState, target: str) -> Verdict:
    """Decide whether the target may be removed, with every reason."""
    node, remaining = cluster.node(target), cluster.others(target)
    if node is None:
        return judge([no_such_node(cluster, target)])
    if cluster.manager.quorum and node.member.membership is Membership.UNKNOWN:
        return judge(
            [unsafe("no_member", f"{target} is no member of the cluster: take it out of the inventory, that is all.")]
        )
    reasons = [single_primary(cluster.nodes), *stable(cluster), _target(node)]
    if len(remaining) < 2:
        names = ", ".join(other.name for other in remaining) or "no server"
        reasons.append(unsafe("too_few", f"only {names} would be left; a cluster needs two."))
    reasons += in_service(remaining)
    if not node.is_primary and not any(other.is_working_standby for other in remaining):
        reasons.append(unsafe("last_standby", "no standby that follows would be left."))
    reasons += no_even_split(cluster, remaining)
    return judge(reasons)
