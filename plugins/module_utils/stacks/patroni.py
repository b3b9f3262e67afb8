# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter of the stack ``patroni``: Patroni on ZooKeeper, and streaming replication.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.config import ClusterConfig
from ..model.findings import Finding
from ..model.manager import Member, Votes
from ..model.replication import Slot
from ..model.service import Role
from ..patroni.settings import differences, slot_of
from . import etcd
from .inventory_rules.patroni import PatroniRules
from .manager_report import ManagerReportStack
from .node_facts import Facts

ENSEMBLE = "it runs one of the three servers of ZooKeeper or etcd, which the cluster needs"


def _serving(reports: Sequence[Facts]) -> dict[str, bool]:
    """Return for each server of ZooKeeper or etcd whether any node has seen it in a quorum."""
    return etcd.in_quorum([one.get("zookeeper") or etcd.members_of(one) for one in reports])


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


class PatroniStack(ManagerReportStack):
    """Patroni promotes the member that holds the leader lease in ZooKeeper."""

    name = "patroni"
    inventory_rules = PatroniRules()

    def read_member(self, member: Member, attributes: Facts, report: Facts) -> Member:
        """A server of the ensemble must stay."""
        return replace(member, needed_because=ENSEMBLE if attributes.get("pgha-zookeeper") else "")

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """A former member would have a data directory."""
        return node.role is Role.NO_DATA

    def discovered(self, answers: Mapping[str, Facts]) -> list[dict[str, Any]]:
        """Add which nodes run ZooKeeper."""
        ensemble = _serving([one.get("crm") or {} for one in answers.values()])
        return [
            {**one, "attributes": {**one["attributes"], "pgha-zookeeper": "yes"}} if one["name"] in ensemble else one
            for one in super().discovered(answers)
        ]

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterator[Finding]:
        """Report on the dynamic configuration."""
        for text in differences(report["configuration"], cluster.config.mode) if report.get("configuration") else ():
            undo = f"{cluster.config.play('reload')} undoes the drift"
            yield Finding(Code.CONFIGURATION_DRIFT, f"drift: in Patroni's dynamic configuration, {text}", undo)

    def read_observed(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Count the servers of the ensemble as the votes."""
        cluster = _with_standby_slots(super().read_observed(servers, config))
        serving = _serving([one["crm"] for one in servers])
        votes = Votes(len(serving), sum(serving.values())) if serving else None
        return replace(cluster, manager=replace(cluster.manager, votes=votes))

    def read_discovered(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Build the state for an operation."""
        return _with_standby_slots(super().read_discovered(servers, config))
