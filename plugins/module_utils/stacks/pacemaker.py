# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter of the stack ``pacemaker``: Corosync, Pacemaker and streaming replication.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ..model.capabilities import Capabilities
from ..model.cluster import ClusterState, NodeState
from ..model.codes import Code
from ..model.findings import Finding
from ..model.manager import Member
from ..model.service import Role
from ..ocf.core.attributes import CURRENT, PRIORITY
from . import pacemaker_cib
from .advice import PACEMAKER
from .inventory_rules.corosync import PacemakerRules
from .manager_report import ManagerReportStack
from .node_facts import Facts


def _promotion_guard(cluster: ClusterState) -> Iterator[Finding]:
    """Report the nodes that are not promoted because their data status may be stale."""
    if not cluster.manager.quorum:
        return
    connected = [node.member for node in cluster.nodes if node.member.connected]
    for name in (member.name for member in connected if not member.current):
        if 2 * len(connected) > len(cluster.nodes):
            yield Finding(
                Code.PROMOTION_GUARD_PENDING,
                f"{name} would not be promoted: pgha-guard has not set pgha-current on it",
                f"on {name}: systemctl status pgha-guard; right after a boot, check again",
            )
        else:
            yield Finding(
                Code.CIB_POSSIBLY_STALE,
                f"{name} has not rejoined its peers since its restart, so its CIB may be stale and it may lack "
                "commits. Promotion is blocked (pgha-current is not set)",
                cluster.config.last_resort(name),
            )


class PacemakerStack(ManagerReportStack):
    """Pacemaker promotes one of several PostgreSQL instances through ``ocf:pgha:pgsql``."""

    name = "pacemaker"
    capabilities = Capabilities(corosync=True, scalable=True, always_starts_as_standby=True)
    advice = PACEMAKER
    inventory_rules = PacemakerRules()

    def read_member(self, member: Member, attributes: Facts, report: Facts) -> Member:
        """pgha-guard marks a node's data status as current while it hears from enough other nodes."""
        member = pacemaker_cib.read_member(member, attributes, report)
        priority = str(attributes.get(PRIORITY, ""))
        return replace(
            member, current=attributes.get(CURRENT) == "yes", priority=int(priority) if priority.isdecimal() else 1
        )

    def never_joined(self, node: NodeState, own_report: Facts) -> bool:
        """A former member would have a data directory."""
        return node.role is Role.NO_DATA

    def findings(self, cluster: ClusterState, report: Facts, own_reports: Mapping[str, Facts]) -> Iterator[Finding]:
        """Report on the CIB and the promotion guard."""
        yield from pacemaker_cib.findings(cluster, pacemaker_cib.Cib.of(report))
        yield from _promotion_guard(cluster)
