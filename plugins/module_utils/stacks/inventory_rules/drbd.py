# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory rules of the stack ``drbd``, with a replicated or a shared disk.

Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import ClassVar

from ...common.timeouts import Profile
from ...model.inventory import Host, Inventory, Problem
from .corosync import CorosyncRules

STABLE = ("/dev/disk/by-id/", "/dev/disk/by-path/", "/dev/mapper/")
"""The directories whose device names survive a reboot. Multipath devices are in the last one."""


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
    """Two nodes, a block device on each, and only a write VIP."""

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
