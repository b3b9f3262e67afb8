# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter of the stack ``pacemaker``: Corosync, Pacemaker and streaming replication.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..model.cluster import ClusterState, NodeState
from ..model.findings import Finding
from ..model.manager import Member
from ..model.service import Role
from ..node.managers.pacemaker_view import with_attributes
from . import pacemaker_cib
from .inventory_rules.corosync import PacemakerRules
from .manager_report import ManagerReportStack
from .node_facts import Facts


class PacemakerStack(ManagerReportStack):
    """Pacemaker promotes one of several PostgreSQL instances through ``ocf:pgha:pgsql``."""

    name = "pacemaker"
    inventory_rules = PacemakerRules()

    def read_member(self, member: Member, attributes: Facts, report: Facts) -> Member:
        """pgha-guard marks a node's data status as current while it hears from enough other nodes."""
        return pacemaker_cib.read_member(with_attributes(member, attributes, streaming=True), attributes, report)

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """A former member would have a data directory."""
        return node.role is Role.NO_DATA

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterator[Finding]:
        """Report on the CIB."""
        yield from pacemaker_cib.findings(cluster, pacemaker_cib.Cib.of(report))
