# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory rules of the stack ``pacemaker``.

Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import ClassVar

from ...model.inventory import Inventory
from .corosync import CorosyncRules


class PacemakerRules(CorosyncRules):
    """Two or more nodes. A clone finds the primary through the replication VIP, or else the write VIP."""

    vips: ClassVar[Mapping[str, str]] = {**CorosyncRules.vips, "replication": "replication"}
    runs_proxy_clone = True
    modes = ("sync", "strict", "async")
    has_priorities = True

    def warnings(self, inventory: Inventory) -> Iterator[str]:
        """Also warn about asynchronous replication."""
        yield from super().warnings(inventory)
        if inventory.values["replication_mode"] == "async":
            yield "pgha_replication_mode is async: a failover may lose the last commits."
