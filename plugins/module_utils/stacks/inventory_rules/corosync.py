# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory rules of the stacks ``pacemaker`` and ``drbd``, which use Corosync for quorum and fencing.

Pure.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import ClassVar

from ...common.timeouts import Profile
from ...model.inventory import Host, Inventory, Problem
from ...storage.drbd import exposure
from .base import InventoryRules

STABLE = ("/dev/disk/by-id/", "/dev/disk/by-path/", "/dev/mapper/")
"""The directories whose device names survive a reboot. Multipath devices are in the last one."""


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


class PacemakerRules(CorosyncRules):
    """Two or more nodes. A clone finds the primary through the replication VIP, or else the write VIP."""

    vips: ClassVar[Mapping[str, str]] = {**CorosyncRules.vips, "replication": "replication"}
    runs_proxy_clone = True
    modes = ("sync", "strict", "async")

    def without_priorities(self, inventory: Inventory) -> str:
        """The resource agent uses them."""
        return ""

    def warnings(self, inventory: Inventory) -> Iterator[str]:
        """Also warn about asynchronous replication."""
        yield from super().warnings(inventory)
        if inventory.values["replication_mode"] == "async":
            yield "pgha_replication_mode is async: a failover may lose the last commits."


def _device_problems(node: Host) -> Iterator[Problem]:
    where, device = f"{node.get('name')}: pgha_disk", node.get("disk")
    if not isinstance(device, str) or not device.startswith("/dev/"):
        yield Problem(where, f"{device!r} is not a device path such as /dev/disk/by-id/…")


def _unstable_name(node: Host) -> Iterator[Problem]:
    where, device = f"{node.get('name')}: pgha_disk", str(node.get("disk"))
    if device.startswith(("/dev/disk/by-uuid/", "/dev/disk/by-label/")):
        yield Problem(where, f"{device} names a file system, and an empty disk has none; use its name in {STABLE[0]}")
    elif not device.startswith(STABLE) or device in STABLE:
        yield Problem(
            where,
            f"{device} may be another disk after the next boot, which would then be mounted or overwritten; use its "
            f"name in {', '.join(STABLE)}",
        )


def _shared_disk_problems(inventory: Inventory) -> Iterator[Problem]:
    """Only fencing keeps a shared disk exclusive, so there is no way to opt out of it."""
    for node in inventory.nodes:
        yield from _unstable_name(node)
    names = {str(node.get("disk")) for node in inventory.nodes}
    if len(names) > 1:
        yield Problem("pgha_disk", f"a shared disk needs the same name on both nodes, but they have {len(names)} names")
    if inventory.unfenced:
        yield Problem(
            "pgha_fence_devices",
            f"{', '.join(inventory.unfenced)} cannot be powered off by another node. Only fencing prevents two nodes "
            "from mounting the shared disk and corrupting it: add a fence device to each node",
        )
    if inventory.values["accept_split_brain"] is not False:
        yield Problem(
            "pgha_accept_split_brain",
            "is always refused on a shared disk: two nodes that mount it at the same time destroy the file system "
            "with all its data, not just the commits of one node",
        )


class DrbdRules(CorosyncRules):
    """Two nodes, a replicated or a shared disk, and only a write VIP."""

    vips: ClassVar[Mapping[str, str]] = {"write": "public"}
    refused_modes: ClassVar[Mapping[str, str]] = dict.fromkeys(
        ("strict", "async"), "there is one disk, which has every acknowledged commit; remove the variable or set sync"
    )
    timeouts = Profile(corosync_first=False, drbd=True, ping_interval=10, ping_seconds_per_target=4)

    def problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Also check the number of nodes and their disks."""
        yield from super().problems(inventory)
        if len(inventory.nodes) > 2:
            yield Problem(
                "pgha_database",
                f"has {len(inventory.nodes)} nodes; the stack drbd has two. Use the stack pacemaker for more",
            )
        invalid = [problem for node in inventory.nodes for problem in _device_problems(node)]
        yield from invalid
        if self.has_shared_disk(inventory) and not invalid:
            yield from _shared_disk_problems(inventory)

    def warnings(self, inventory: Inventory) -> Iterator[str]:
        """Also warn about DRBD on the clients' network. Only the deploy knows whether the cluster is new."""
        yield from super().warnings(inventory)
        if not self.has_shared_disk(inventory) and "replication" not in inventory.values["networks"]:
            yield f"{exposure.DANGER} A new cluster is refused: see docs/guides/networks.md#drbd."

    def fencing_problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Skip the general rule on a shared disk: it suggests pgha_accept_split_brain, which is refused there."""
        if not self.has_shared_disk(inventory):
            yield from super().fencing_problems(inventory)

    def has_shared_disk(self, inventory: Inventory) -> bool:
        """Return whether ``pgha_storage`` selects a shared disk."""
        return bool(inventory.values["storage"] == "shared")

    def describe_data(self, inventory: Inventory) -> str:
        """Describe the disk."""
        if self.has_shared_disk(inventory):
            return "one shared disk, mounted on one node at a time"
        return "one disk, replicated by DRBD"
