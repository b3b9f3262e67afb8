# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter of the stack ``drbd``: Corosync, Pacemaker and one disk that moves with the service."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from ..model.cluster import ClusterState, NodeState
from ..model.config import ClusterConfig
from ..model.findings import Finding
from . import disk_findings, disk_preconditions, pacemaker_cib
from .base import Stack
from .disk_replication import disk_status, fence_constraint, with_disk_roles
from .inventory_rules.corosync import DrbdRules
from .manager_report import best_report
from .node_facts import Facts
from .pacemaker_cib import Cib


class DrbdStack(Stack):
    """Pacemaker mounts a DRBD device or a shared disk on one of two nodes, and starts the service there."""

    name = "drbd"
    inventory_rules = DrbdRules()

    def read(self, servers: Sequence[Facts], config: ClusterConfig) -> ClusterState:
        """Derive the passive node's role from its disk, and its data status from DRBD's fencing constraint.

        A CIB that mounts the disk shows that it holds the cluster's data, even while the cluster is stopped.
        """
        cluster = super().read(with_disk_roles(servers), config)
        crms = {server["name"]: server.get("crm") or {} for server in servers}
        constraint = fence_constraint(Cib.of(best_report(crms.values())).constraints)
        nodes = tuple(
            replace(
                node,
                disk_configured="filesystem" in (crms[node.name].get("configured_resources") or ()),
                disk_status=disk_status(node, constraint.node if constraint else ""),
            )
            for node in cluster.nodes
        )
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
