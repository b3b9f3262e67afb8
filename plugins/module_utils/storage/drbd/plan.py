# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a DRBD resource may be promoted, discard its data, or skip its initial sync.

Pure. DRBD promotes an inconsistent disk or discards a node's data whenever it is told to. These checks allow neither on
a node whose state is not proven.
"""

from __future__ import annotations

import enum
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ...common.verdict import Reason, Verdict, judge, safe, unknown, unsafe
from .model import Disk, Generations, Resource, Role

# Replication states in which this node has the current data.
_LEADING = frozenset({"Established", "SyncSource", "PausedSyncS", "VerifyS", "VerifyT", "Ahead"})


def _local(resource: Resource) -> Iterator[Reason]:
    disk = resource.disk
    if disk is Disk.UP_TO_DATE:
        yield safe("up_to_date", "this node's disk is UpToDate.")
    elif disk is Disk.NEGOTIATING:
        yield unsafe("negotiating", "the nodes are still negotiating which one has the current data.")
    elif disk in (Disk.CONSISTENT, Disk.UNKNOWN, Disk.ATTACHING):
        yield unknown("disk_unknown", f"it is not known whether this node has the latest data ({disk.value}).")
    else:
        yield unsafe(f"disk_{disk.name.lower()}", f"this node's disk is {disk.value}.")


def _peer(resource: Resource) -> Iterator[Reason]:
    if resource.peer_role is Role.PRIMARY:
        yield unsafe("peer_primary", "the peer is Primary.")
    elif resource.connected:
        if resource.peer_role is not Role.SECONDARY:
            yield unknown("peer_role_unknown", "the peer is connected, but its role is not known.")
        elif resource.replication not in _LEADING:
            yield unsafe("not_leading", f"this node is about to resync from the peer ({resource.replication}).")
        else:
            yield safe("peer_secondary", "the peer is connected and Secondary.")
    elif resource.peer_disk in (Disk.OUTDATED, Disk.INCONSISTENT):
        yield safe("peer_outdated", f"the peer's disk is known to be {resource.peer_disk.value}.")
    else:
        yield unknown(
            "peer_unknown",
            f"the peer is not connected ({resource.connection}) and not known to be outdated: it may be "
            "Primary, and have newer data.",
        )


def promotion(resource: Resource | None) -> Verdict:
    """Decide whether this node may be promoted without losing writes that the peer has acknowledged."""
    if resource is None:
        return judge([unknown("not_up", "the device is not up on this node.")])
    reasons = [*_local(resource), *_peer(resource)]
    if resource.suspended:
        reasons.append(unknown("suspended", "I/O is suspended until the peer has been fenced."))
    return judge(reasons)


def discard(resource: Resource | None) -> Verdict:
    """Decide whether this node's data may be discarded for the peer's, as the operator has chosen."""
    if resource is None:
        return judge([unknown("not_up", "the device is not up on this node.")])
    reasons = [safe("chosen", "the operator named this node.")]
    if resource.role is not Role.SECONDARY:
        reasons.append(unsafe("not_secondary", f"this node is {resource.role.value}: its data is in use."))
    if resource.connected and resource.peer_disk is not Disk.UP_TO_DATE:
        reasons.append(unsafe("peer_not_up_to_date", f"the peer's disk is {resource.peer_disk.value}."))
    return judge(reasons)


class Sync(enum.Enum):
    """The kind of initial sync that two nodes need."""

    SKIP = "skip"
    FULL = "full"
    NONE = "none"


@dataclass(frozen=True)
class BackingDevice:
    """One node's backing device before the initial sync.

    :ivar blank: every byte of the data area was read, and was zero.
    :ivar generations: None when they could not be read.
    :ivar room: the size of the data area in bytes; None if unknown.
    """

    name: str
    size: int
    blank: bool
    generations: Generations | None
    room: int | None = None

    @property
    def used(self) -> bool:
        """Whether data has been written to it through DRBD."""
        return self.generations is not None and not self.generations.fresh


@dataclass(frozen=True)
class FirstSync:
    """The initial sync decision; ``primary`` is the sync source, empty if nothing is copied."""

    action: Sync
    primary: str
    reason: str

    def as_result(self) -> dict[str, Any]:
        """Return plain data for a module's result."""
        return {"action": self.action.value, "primary": self.primary, "reason": self.reason}


def _large_enough(nodes: Sequence[BackingDevice]) -> Iterator[Reason]:
    needed = max((one.room or 0 for one in nodes if one.used), default=0)
    small = [one for one in nodes if not one.used and one.room is not None and one.room < needed]
    for one in small:
        room = f"it has room for {one.room} bytes, but the peer's data needs {needed}"
        yield unsafe("too_small", f"the disk of {one.name} is too small: {room}.")
    if not small:
        yield safe("data_fits", "no disk is known to be too small for the data.")


def _same_cluster(nodes: Sequence[BackingDevice]) -> Iterator[Reason]:
    """Refuse a disk from another cluster: DRBD does not connect it, but may still report it as UpToDate."""
    used = [one for one in nodes if one.used]
    known = [one.generations for one in used if one.generations is not None]
    if len(known) == 2 and not known[0].related(known[1]):
        yield unsafe(
            "unrelated",
            f"the disks of {' and '.join(one.name for one in used)} belong to different clusters. To erase one of "
            "them permanently, run on its node while the cluster is not using it: drbdadm create-md pgha.",
        )


def fit(nodes: Sequence[BackingDevice], has_data: bool = False) -> Verdict:
    """Decide whether the backing devices are compatible.

    DRBD uses the smaller size and wastes the remainder of the larger device, so two new devices must be equal. A new
    device that joins one with data may be larger, but not smaller.

    :param has_data: the CIB records existing data. One device must hold it, because two new ones are never promoted.
    """
    listed = ", ".join(f"{one.name} {one.size}" for one in sorted(nodes, key=lambda one: one.name))
    if any(one.size <= 0 for one in nodes):
        return judge([unknown("size_unknown", f"a device's size is not known ({listed}).")])
    if any(one.used for one in nodes):
        return judge([*_same_cluster(nodes), *_large_enough(nodes)])
    if has_data and all(one.generations for one in nodes):
        lost = "If the disks with its data are lost, see docs/runbooks/disks.md."
        return judge([unsafe("no_data", f"this cluster has data, and both disks are new. {lost}")])
    if len({one.size for one in nodes}) > 1:
        return judge([unsafe("sizes_differ", f"the backing devices differ in size (bytes: {listed}).")])
    return judge([safe("sizes_equal", f"the backing devices have the same size (bytes: {listed}).")])


def first_sync(nodes: Sequence[BackingDevice], primary: str) -> FirstSync:
    """Decide how the two devices are synchronized initially.

    The sync is skipped only if both are proven to be all zeros. Skipping it otherwise would leave differing blocks that
    no later resync repairs.
    """
    if any(one.generations is None for one in nodes) or len(nodes) < 2:
        return FirstSync(Sync.NONE, "", "not every node has readable metadata.")
    used = [one.name for one in nodes if one.used]
    if used:
        return FirstSync(Sync.NONE, "", f"there is data on {' and '.join(sorted(used))}; DRBD syncs it automatically.")
    if all(one.blank for one in nodes):
        return FirstSync(Sync.SKIP, "", "every byte of both devices was read and is zero.")
    unread = " and ".join(sorted(one.name for one in nodes if not one.blank))
    return FirstSync(Sync.FULL, primary, f"the device of {unread} is not proven to be zero.")
