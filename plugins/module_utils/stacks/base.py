# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter that turns the facts of all nodes into the state of the cluster."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ..model.advice import advice_of
from ..model.capabilities import CAPABILITIES, Capabilities, capabilities_of
from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.config import ClusterConfig
from ..model.findings import Finding
from ..model.manager import ManagerState, Member, Membership
from ..model.report import ManagerReport
from .inventory_rules.base import InventoryRules
from .manager_report import best_report, combined, etcd_of, in_quorum, read_report
from .node_facts import Facts, read_node


def _drift(reports: Iterable[Facts], config: ClusterConfig) -> Iterator[Finding]:
    deploy = f"{config.play('deploy')} -e pgha_thorough=true undoes the drift"
    for report in reports:
        for one in report.get("drift") or ():
            yield Finding(Code.CONFIGURATION_DRIFT, one["problem"], one["step"] or deploy)


class Stack:
    """Everything that is specific to one stack. A new stack subclasses this and is listed in :mod:`registry`.

    :meth:`read` makes the state of the cluster from the nodes' facts, for status and for every operation.
    :mod:`node_facts` parses the part that all stacks share.
    """

    name: str
    inventory_rules: InventoryRules

    @property
    def capabilities(self) -> Capabilities:
        """What it can do with two nodes."""
        return CAPABILITIES[self.name]

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """Return whether a machine is new although the cluster knows its name, because it replaces another."""
        return False

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterable[Finding]:
        """Return the findings that do not follow from the model."""
        return ()

    def check_deploy(self, cluster: ClusterState) -> None:
        """Raise a PghaError if a precondition of this stack forbids a deploy."""

    def service_ids(self, cluster: ClusterState, first: str) -> dict[str, int]:
        """Return the ``uid`` and ``gid`` that the service's user needs on every node; empty if any will do."""
        return {}

    def cluster(self, config: ClusterConfig, manager: ManagerState, nodes: Iterable[NodeState]) -> ClusterState:
        """Assemble the state of a cluster of this stack."""
        nodes = tuple(nodes)
        capabilities = capabilities_of(self.name, len(nodes))
        if capabilities.election and not manager.quorum:
            # The majority may have gone on without these nodes, and they would not have heard of it.
            nodes = tuple(replace(node, member=replace(node.member, current=False)) for node in nodes)
        return ClusterState(self.name, capabilities, advice_of(self.name, capabilities), config, manager, nodes)

    def read(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Parse the result of :func:`registry.collect`, and add the findings that are specific to this stack."""
        crms = {str(server["name"]): server.get("crm") or {} for server in servers}
        report, records = combined(crms, guarded=self.capabilities.corosync and self.capabilities.streaming)
        nodes = [self._node(server, records[server["name"]], crms[server["name"]]) for server in servers]
        cluster = self.cluster(config, self._manager(report, crms), nodes)
        findings = (*self.findings(cluster, best_report(crms.values()), crms), *_drift(crms.values(), config))
        return replace(cluster, stack_findings=findings)

    def _node(self, server: Facts, member: Member, crm: Facts) -> NodeState:
        node = read_node(server, member)
        new = member.membership is Membership.UNKNOWN or self.never_joined(node, crm)
        return replace(node, manager_running=read_report(crm).running, never_joined=new)

    def _manager(self, report: ManagerReport, crms: Mapping[str, Facts]) -> ManagerState:
        known = {member.name for member in report.members}
        # Corosync and an election evict a node that the new configuration leaves out. Debian's packages start a
        # single-node cluster of their own.
        elects = any(capabilities_of(self.name, len(nodes)).election for nodes in (known, crms))
        evicts = (self.capabilities.corosync and len(known) > 1) or elects
        return ManagerState(
            running=report.running,
            quorum=report.quorum,
            votes=report.votes,
            members=report.members,
            unlisted=tuple(sorted(known - set(crms))) if evicts else (),
            promotes_on_request=report.running and self.capabilities.agent,
            maintenance=report.maintenance,
            maintenance_until=report.maintenance_until,
            fencing_enabled=report.fencing_enabled,
            fencing_pending=report.fence_targets("pending"),
            fencing_failed=frozenset(report.fence_targets("failed")),
            failures=report.failures,
            # From any node's copy of the configuration, because the cluster may be stopped, or a node new.
            resources=tuple(sorted({name for crm in crms.values() for name in crm.get("configured_resources") or ()})),
            etcd=in_quorum([etcd_of(crm)["members"] for crm in crms.values()]),
            zookeeper=in_quorum([crm.get("zookeeper") or {} for crm in crms.values()]),
            etcd_problems={name: problem for name, crm in crms.items() if (problem := etcd_of(crm)["problem"])},
        )
