# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions of ``reload.yml``, and the settings that are pending a restart afterwards.

All nodes reload or none does: a standby that keeps the old settings would behave differently after a failover.
"""

from __future__ import annotations

from typing import Any

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.verdict import Reason, Verdict, judge, safe, unknown, unsafe
from ..migrations.lower_limits import refuse_lowered
from ..model.cluster import ClusterState, NodeState
from ..model.service import Role
from ..stacks.registry import config_of, read_cluster
from .reasons import SEE_STATUS, no_postgresql
from .settings import refuse_too_few


def _node(node: NodeState) -> Reason:
    name = node.name
    if not node.reached:
        return unknown("not_reached", f"{name} is unreachable; it would keep its old settings.")
    if node.role is Role.NO_DATA:
        return unsafe("not_deployed", f"{name} holds no data: it is not a member of the cluster yet.")
    if node.role is Role.NOT_ANSWERING:
        return unknown("not_answering", f"PostgreSQL on {name} is running but does not respond.")
    if node.service.running:
        return safe("reloads", f"{name} reloads its configuration.")
    return safe("reads_at_start", f"PostgreSQL is not running on {name}; it reads the files when it starts.")


def reload_verdict(cluster: ClusterState) -> Verdict:
    """Decide whether changed settings may be loaded, with every reason."""
    if cluster.units:
        return judge([no_postgresql(cluster)])
    reasons = [_node(node) for node in cluster.nodes]
    if not any(node.member.has_record or node.disk for node in cluster.nodes):
        reasons.append(unknown("no_cluster", "The cluster manager is not running on any reachable node."))
    return judge(reasons)


def pending_restarts(cluster: ClusterState) -> dict[str, list[str]]:
    """Return, by setting, the nodes on which its new value is pending a restart."""
    settings: dict[str, list[str]] = {}
    for node in cluster.nodes:
        for name in node.settings.restart_pending:
            settings.setdefault(name, []).append(node.name)
    return dict(sorted(settings.items()))


@reads
def check(servers: list[dict[str, Any]]) -> Result:
    """Refuse a reload that would miss a node, and settings with which a standby would not start."""
    cluster = read_cluster(servers)
    verdict = reload_verdict(cluster)
    if verdict.blocks:
        raise PghaError(
            "The reload is refused: " + " ".join(verdict.objections),
            expected="a running cluster whose nodes are all reachable",
            next_step=f"{SEE_STATUS}; deploy.yml creates a cluster and add_standby.yml adds a node to one",
        )
    names = {node.name for node in cluster.nodes}
    refuse_lowered(cluster)
    refuse_too_few(cluster, names)
    return {"lines": [reason.message for reason in verdict.reasons]}


@reads
def report(observed: list[dict[str, Any]], expected: dict[str, Any]) -> Result:
    """List the settings that are pending a restart. After a reload, these are the ones that it could not apply."""
    cluster = read_cluster(observed, config_of(expected))
    if not (pending := pending_restarts(cluster)):
        return {"lines": ["No setting is pending a restart: all of them are in effect."]}
    listed = [f"{name} is pending a restart on {', '.join(nodes)}" for name, nodes in pending.items()]
    return {"lines": [*listed, f"next: {cluster.config.play('rolling_restart')}"]}
