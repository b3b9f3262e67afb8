# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter of the stack ``drbd``: Corosync, Pacemaker and one disk that moves with the service."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig
from ..model.findings import Finding
from . import disk_findings, disk_preconditions, pacemaker_cib
from .base import Stack
from .disk_replication import fence_constraint, with_disk_roles
from .inventory_rules.corosync import DrbdRules
from .manager_report import best_report
from .node_facts import Facts
from .pacemaker_cib import Cib


class DrbdStack(Stack):
    """Pacemaker mounts a DRBD device or a shared disk on one of two nodes, and starts the service there."""

    name = "drbd"
    inventory_rules = DrbdRules()

    def observed(self, answers: Mapping[str, Facts]) -> list[dict[str, Any]]:
        """Derive the passive node's role from its disk."""
        return with_disk_roles(super().observed(answers))

    def discovered(self, answers: Mapping[str, Facts]) -> list[dict[str, Any]]:
        """Derive the passive node's role from its disk, and its data status from DRBD's fencing constraint."""
        report = best_report([one.get("crm") or {} for one in answers.values()])
        constraint = fence_constraint(Cib.of(report).constraints)
        return with_disk_roles(super().discovered(answers), constraint.node if constraint else "")

    def read_discovered(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """A CIB that mounts the disk shows that it holds the cluster's data, even while the cluster is stopped."""
        cluster = super().read_discovered(servers, config)
        configured = {one["name"] for one in servers if "filesystem" in (one.get("resources") or ())}
        nodes = tuple(replace(node, disk_configured=node.name in configured) for node in cluster.nodes)
        return replace(cluster, nodes=nodes)

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """The disk does not show that, but the package's default corosync.conf lists a single node."""
        return len(own_report.get("configured_nodes") or ()) < 2

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterator[Finding]:
        """Report on the CIB and the disks."""
        cib = Cib.of(report)
        yield from pacemaker_cib.findings(cluster, cib)
        yield from disk_findings.findings(cluster, cib, {name: Cib.of(own) for name, own in own_reports.items()})

    def check_deploy(self, cluster: ClusterState) -> None:
        """Refuse nodes that cannot use the disk."""
        disk_preconditions.check_disks(cluster)

    def service_ids(self, cluster: ClusterState, first: str) -> dict[str, int]:
        """Both nodes use the same files, so the IDs must match."""
        return disk_preconditions.service_ids(cluster, first)
