# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of a stack adapter.

This module util is private to the collection.
"""

from __future__ import annotations

from ..model.capabilities import Capabilities
from .inventory_rules.base import InventoryRules


class Stack:
    """Everything that is specific to one stack. A new stack subclasses this and is listed in :mod:`registry`."""

    name: str
    capabilities: Capabilities
    inventory_rules: InventoryRules
