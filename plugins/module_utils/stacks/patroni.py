# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter of the stack ``patroni``: Patroni on ZooKeeper, and streaming replication."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.config import ClusterConfig
from ..model.findings import Finding
from ..model.manager import Votes
from ..model.replication import Slot
from ..model.service import Role
from ..patroni.settings import differences, in_quorum_mode, slot_of
from .base import Stack
from .inventory_rules.patroni import PatroniRules
from .manager_report import ensemble_of
from .node_facts import Facts

ENSEMBLE = "it runs one of the three servers of ZooKeeper or etcd, which the cluster needs"


def _with_standby_slots(cluster: ClusterState) -> ClusterState:
    """Mark the slots that Patroni names after its members."""
    members = (*(node.member for node in cluster.nodes), *cluster.manager.members)
    standbys = {slot_of(one.name): one.name for one in members}

    def marked(slots: Sequence[Slot]) -> tuple[Slot, ...]:
        return tuple(replace(one, standby=standbys.get(one.name, "")) for one in slots)

    def of_node(node: NodeState) -> NodeState:
        stored = node.data.stored and replace(node.data.stored, slots=marked(node.data.stored.slots))
        replication = replace(node.replication, slots=marked(node.replication.slots))
        return replace(node, replication=replication, data=replace(node.data, stored=stored))

    return replace(cluster, nodes=tuple(map(of_node, cluster.nodes)))


class PatroniStack(Stack):
    """Patroni promotes the member that holds the leader lease in ZooKeeper."""

    name = "patroni"
    inventory_rules = PatroniRules()

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """A former member would have a data directory."""
        return node.role is Role.NO_DATA

    def read(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Count the servers of the ensemble as the votes. A node that runs one must stay."""
        cluster = _with_standby_slots(super().read(servers, config))
        serving = ensemble_of(server.get("crm") or {} for server in servers)
        votes = Votes(len(serving), sum(serving.values())) if serving else None
        nodes = tuple(
            replace(node, member=replace(node.member, needed_because=ENSEMBLE)) if node.name in serving else node
            for node in cluster.nodes
        )
        return replace(cluster, manager=replace(cluster.manager, votes=votes), nodes=nodes)

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterator[Finding]:
        """Report on the dynamic configuration."""
        for text in differences(report["configuration"], cluster.config.mode) if report.get("configuration") else ():
            undo = f"{cluster.config.play('reload')} undoes the drift"
            yield Finding(Code.CONFIGURATION_DRIFT, f"drift: in Patroni's dynamic configuration, {text}", undo)
        if in_quorum_mode(report.get("configuration") or {}) and (names := " and ".join(report.get("outdated", ()))):
            message = f"drift: synchronous_mode is quorum, which the Patroni of {names} takes for off"
            thorough = f"{cluster.config.play('deploy')} -e pgha_thorough=true"
            yield Finding(Code.CONFIGURATION_DRIFT, message, f"{thorough} undoes the drift")
