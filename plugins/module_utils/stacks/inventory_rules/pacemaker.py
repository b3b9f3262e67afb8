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
    """Two or more nodes, whose standbys find the primary through the replication VIP or else the write VIP."""

    vips: ClassVar[Mapping[str, str]] = {**CorosyncRules.vips, "replication": "replication"}
    runs_proxy_clone = True
    modes = ("sync", "async")
    refused_modes: ClassVar[Mapping[str, str]] = {
        "strict": "the resource agent turns synchronous replication off when the standby is lost; the stacks "
        "keepalived and vote support strict"
    }

    def warnings(self, inventory: Inventory) -> Iterator[str]:
        """Also warn about an unused replication network and about asynchronous replication."""
        yield from super().warnings(inventory)
        if "replication" in inventory.values["networks"].keys() - inventory.values["virtual_addresses"].keys():
            yield "There is no replication VIP, so the standbys stream over the public network."
        if inventory.values["replication_mode"] == "async":
            yield "pgha_replication_mode is async: a failover may lose the last commits."
            if len(inventory.nodes) > 2:
                # The resource agent cannot determine which standby has the most WAL.
                yield "With async and more than two nodes, the cluster does not fail over automatically."
