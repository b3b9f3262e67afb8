# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapters of the stacks ``keepalived`` and ``vote``: pgha-agent and streaming replication.

This module util is private to the collection.
"""

from __future__ import annotations

from dataclasses import replace

from ..model.manager import Member
from .inventory_rules.agent import KeepalivedRules, VoteRules
from .manager_report import ManagerReportStack
from .node_facts import Facts


class AgentStack(ManagerReportStack):
    """pgha-agent decides on failover between two nodes."""

    def read_member(self, member: Member, attributes: Facts, report: Facts) -> Member:
        """Add what only pgha-agent reports."""
        return replace(
            member,
            claims_primary=attributes.get("pgha-role") == "primary",
            hold_reason=str(attributes.get("pgha-held", "")),
            isolated=attributes.get("pgha-unreached") == "yes",
            fenced_before_promotion=attributes.get("pgha-fenced-by-peer") == "yes",
        )


class KeepalivedStack(AgentStack):
    """VRRP and the ping targets are the witness, and keepalived moves the VIPs."""

    name = "keepalived"
    inventory_rules = KeepalivedRules()


class VoteStack(AgentStack):
    """A third host is the witness, and pgha-agent moves the VIPs."""

    name = "vote"
    inventory_rules = VoteRules()
