# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter of the stack ``drbd``: Corosync, Pacemaker and one disk that moves with the service.

This module util is private to the collection.
"""

from __future__ import annotations

from ..model.capabilities import Capabilities
from .base import Stack
from .inventory_rules.drbd import DrbdRules


class DrbdStack(Stack):
    """Pacemaker mounts a DRBD device or a shared disk on one of two nodes, and starts the service there."""

    name = "drbd"
    inventory_rules = DrbdRules()
    capabilities = Capabilities(streaming=False, corosync=True)
