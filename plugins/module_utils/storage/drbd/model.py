# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data classes for DRBD's state: roles, disk states, connection, resync progress, generation identifiers.

DRBD 8.4 has one state for connection and replication; DRBD 9 has two. The model follows DRBD 9.
"""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from typing import Any

JUST_CREATED = 4
"""The current UUID of metadata that was created and never used."""


def format_time(at: float) -> str:
    """Format a Unix time for messages."""
    return datetime.fromtimestamp(at, UTC).strftime("%Y-%m-%d %H:%M UTC")


class Role(enum.Enum):
    """A node's DRBD role. Only the Primary's device can be opened for writing."""

    PRIMARY = "Primary"
    SECONDARY = "Secondary"
    UNKNOWN = "Unknown"


class Disk(enum.Enum):
    """A DRBD disk state."""

    DISKLESS = "Diskless"
    ATTACHING = "Attaching"
    DETACHING = "Detaching"
    FAILED = "Failed"
    NEGOTIATING = "Negotiating"
    INCONSISTENT = "Inconsistent"
    OUTDATED = "Outdated"
    CONSISTENT = "Consistent"
    UP_TO_DATE = "UpToDate"
    UNKNOWN = "DUnknown"


@dataclass(frozen=True)
class Progress:
    """A running resync or verification.

    :ivar kind: ``resync`` or ``verify``.
    :ivar direction: whether this node is the ``source`` or the ``target``.
    :ivar seconds_left: DRBD's estimate; None if it has none.
    """

    kind: str
    direction: str
    percent: float | None
    seconds_left: int | None


@dataclass(frozen=True)
class Resource:
    """A resource with one device, as this node sees it.

    :ivar connection: ``Connected``, ``Connecting``, ``StandAlone``, …
    :ivar replication: ``Off``, ``Established``, ``SyncSource``, ``SyncTarget``, ``VerifyS``, …
    :ivar out_of_sync: bytes that this node has marked as different on the peer.
    :ivar suspended: I/O is suspended until the peer has been fenced.
    """

    minor: int
    connection: str
    replication: str
    role: Role
    peer_role: Role
    disk: Disk
    peer_disk: Disk
    out_of_sync: int | None
    progress: Progress | None
    suspended: bool

    @property
    def connected(self) -> bool:
        """Whether the nodes are connected and know each other's state."""
        return self.connection == "Connected"

    @property
    def differing(self) -> int:
        """Bytes that a verification marked out of sync. Both disks stay UpToDate, and no resync starts."""
        up_to_date = self.disk is Disk.UP_TO_DATE and self.peer_disk is Disk.UP_TO_DATE
        return (self.out_of_sync or 0) if self.connected and up_to_date else 0

    def as_result(self) -> dict[str, Any]:
        """Return plain data for a module's result."""
        return {name: value.value if isinstance(value, enum.Enum) else value for name, value in asdict(self).items()}


@dataclass(frozen=True)
class Verified:
    """A completed verification.

    :ivar at: seconds since 1970.
    :ivar seconds: how long it took.
    :ivar out_of_sync: bytes that were marked as different when it ended.
    """

    at: float
    seconds: int
    out_of_sync: int

    def as_result(self) -> dict[str, Any]:
        """Return plain data for a module's result."""
        return {"at": self.at, "seconds": self.seconds, "bytes_out_of_sync": self.out_of_sync}


@dataclass(frozen=True)
class Generations:
    """A node's generation identifiers: the current UUID, the bitmap UUID, and two history UUIDs.

    The lowest bit of each only records whether the node was Primary, and is ignored in comparisons.
    """

    current: int
    bitmap: int
    history: tuple[int, int]
    consistent: bool
    up_to_date: bool
    was_primary: bool
    was_connected: bool
    peer_outdated: bool
    crashed_primary: bool

    @classmethod
    def of(cls, given: Mapping[str, Any] | None) -> Generations | None:
        """Read what :meth:`as_result` wrote; None when there is nothing."""
        if not given:
            return None
        younger, older = (int(one, 16) for one in given["history"])
        return cls(
            current=int(given["current"], 16),
            bitmap=int(given["bitmap"], 16),
            history=(younger, older),
            consistent=bool(given["consistent"]),
            up_to_date=bool(given["up_to_date"]),
            was_primary=bool(given["was_primary"]),
            was_connected=bool(given["was_connected"]),
            peer_outdated=bool(given["peer_outdated"]),
            crashed_primary=bool(given["crashed_primary"]),
        )

    @property
    def fresh(self) -> bool:
        """The metadata was created, and no data was ever written under it."""
        return self.current in (0, JUST_CREATED)

    @property
    def past(self) -> frozenset[int]:
        """The earlier generations that the metadata still records."""
        return frozenset(one & ~1 for one in (self.bitmap, *self.history) if one)

    def related(self, other: Generations) -> bool:
        """Return whether both have a generation in common."""
        # Every disk starts with the same UUID.
        return bool(({self.present, *self.past} & {other.present, *other.past}) - {0, JUST_CREATED})

    @property
    def present(self) -> int:
        """The current generation."""
        return self.current & ~1

    def as_result(self) -> dict[str, Any]:
        """Return plain data for a module's result: generations as DRBD writes them."""
        return {
            **asdict(self),
            "current": f"{self.current:016X}",
            "bitmap": f"{self.bitmap:016X}",
            "history": [f"{one:016X}" for one in self.history],
            "fresh": self.fresh,
        }
