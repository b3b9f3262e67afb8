# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of a stack adapter.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..model.capabilities import Capabilities


class Stack:
    """Everything that is specific to one stack. A new stack subclasses this and is listed in :mod:`registry`."""

    name: str
    capabilities: Capabilities

    def inventory_problems(self, servers: Sequence[Mapping[str, Any]], values: Mapping[str, Any]) -> Iterable[Any]:
        """Return the reasons why this stack cannot be deployed with an inventory."""
        return ()

    def inventory_warnings(self, values: Mapping[str, Any]) -> Iterable[str]:
        """Return warnings about an inventory that can be deployed."""
        return ()
