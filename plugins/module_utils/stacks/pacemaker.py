# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter of the stack ``pacemaker``: Corosync, Pacemaker and streaming replication.

This module util is private to the collection.
"""

from __future__ import annotations

from ..model.capabilities import Capabilities
from .base import Stack
from .inventory_rules.pacemaker import PacemakerRules


class PacemakerStack(Stack):
    """Pacemaker promotes one of several PostgreSQL instances through ``ocf:heartbeat:pgsql``."""

    name = "pacemaker"
    inventory_rules = PacemakerRules()
    capabilities = Capabilities(corosync=True, scalable=True, always_starts_as_standby=True)
