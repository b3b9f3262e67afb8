# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for ``pgha_failover_priority``. Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...common.text import spellings
from ...model.inventory import Inventory, Problem, is_number_in
from ...stacks.base import Stack
from ..variables import default_of

VARIABLE, HIGHEST = "pgha_failover_priority", 100


def priority_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check that each priority is a number in range, and that some node can be the primary."""
    default, priorities = default_of("failover_priority"), []
    for node in inventory.nodes:
        written, where = node.get("failover_priority"), f"{node.get('name')}: {VARIABLE}"
        priorities.append(priority := default if spellings.is_empty(written) else spellings.integer(written))
        if not is_number_in(priority, range(HIGHEST + 1)):
            yield Problem(where, f"{written!r} is not a whole number from 0 to {HIGHEST}")
        elif priority != default and not stack.inventory_rules.has_priorities:
            yield Problem(where, f"has no effect on the stack {stack.name}; remove it")
    if priorities and all(priority == 0 for priority in priorities):
        yield Problem(VARIABLE, "is 0 on every node, so none could be the primary")
