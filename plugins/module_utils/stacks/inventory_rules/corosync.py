# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory rules for quorum and fencing on the stacks that use Corosync.

Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...model.inventory import Inventory, Problem
from .base import InventoryRules


class CorosyncRules(InventoryRules):
    """The rules that the stacks ``pacemaker`` and ``drbd`` have in common."""

    def problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Check that a partition leaves at most one side with quorum, and that it can fence the other (S5)."""
        count = len(inventory.nodes)
        if count < 2:
            yield Problem("pgha_database", f"has {count} node(s); a cluster needs two or more")
        if len(inventory.witnesses) > 1:
            yield Problem("pgha_vote", "has more than one host; a cluster has at most one witness")
        yield from self.fencing_problems(inventory)
        if count > 2 and count % 2 == 0 and not inventory.witnesses:
            yield Problem("pgha_vote", f"{count} nodes can split into equal halves; add a witness or a node")

    def fencing_problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Check that every node can be fenced, unless the operator accepts a split brain."""
        accept = inventory.values["accept_split_brain"]
        if not isinstance(accept, bool):
            yield Problem("pgha_accept_split_brain", f"{accept!r} is neither true nor false")
        elif inventory.unfenced and not accept and not inventory.values.get("watchdog"):
            yield Problem(
                "pgha_fence_devices",
                f"{', '.join(inventory.unfenced)} cannot be powered off by another node, so after a network partition "
                "two nodes could accept writes. Add a fence device to each node; for a virtual machine, use its "
                "hypervisor. Without fence devices, pgha_watchdog lets a lost node reset itself; the stacks keepalived "
                "and vote with pgha_replication_mode: strict "
                "lose no commit, but block writes while either node is down; pgha_accept_split_brain: true risks "
                "losing commits",
            )

    def warnings(self, inventory: Inventory) -> Iterator[str]:
        """Warn about missing fencing, and about a missing or superfluous witness."""
        if inventory.values["accept_split_brain"]:
            yield (
                "pgha_accept_split_brain is true: after a network partition two nodes may accept writes, and the "
                "commits of one of them are lost. Add fence devices."
            )
        if not inventory.witnesses and len(inventory.nodes) == 2:
            yield "There is no witness: after a network partition, two nodes race to fence each other."
        elif inventory.witnesses and len(inventory.nodes) % 2:
            # Its vote goes to the partition that has the majority anyway, and is missing while it is down.
            yield (
                "An odd number of nodes has a majority without the witness, which then only reduces availability. "
                "Remove it from the inventory and deploy again."
            )
