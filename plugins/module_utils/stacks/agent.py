# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapters of the stacks ``keepalived`` and ``vote``: pgha-agent and streaming replication.

This module util is private to the collection.
"""

from __future__ import annotations

from ..model.capabilities import Capabilities
from .base import Stack
from .inventory_rules.agent import KeepalivedRules, VoteRules


class AgentStack(Stack):
    """pgha-agent decides on failover between two nodes."""

    # The operator's decision replaces the witness's vote. The agent still requires proof that its peer is off.
    capabilities = Capabilities(agent=True, failover_needs_quorum=False, manages_auto_conf=True)


class KeepalivedStack(AgentStack):
    """VRRP and the ping targets are the witness, and keepalived moves the VIPs."""

    name = "keepalived"
    inventory_rules = KeepalivedRules()


class VoteStack(AgentStack):
    """A third host is the witness, and pgha-agent moves the VIPs."""

    name = "vote"
    inventory_rules = VoteRules()
