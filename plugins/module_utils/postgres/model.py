# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""LSNs, timelines and control data."""

from __future__ import annotations

import enum
import functools
import itertools
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ..common.errors import ParseError


@dataclass(frozen=True, order=True)
class Lsn:
    """A position in the WAL, as a byte offset."""

    value: int

    @classmethod
    def parse(cls, text: str) -> Lsn:
        """Read ``16/B374D848``."""
        high, slash, low = text.strip().partition("/")
        try:
            if not slash or len(high) > 8 or len(low) > 8:
                raise ValueError
            return cls((int(high, 16) << 32) + int(low, 16))
        except ValueError:
            raise ParseError(f"{text!r} is not an LSN", where="an LSN such as 16/B374D848") from None

    def segment_start(self, segment_bytes: int) -> Lsn:
        """Return the start of the WAL segment that contains this position."""
        return Lsn(self.value - self.value % segment_bytes)

    def file_name(self, segment_bytes: int) -> str:
        """Return the name of the WAL segment that contains this position, without the timeline."""
        return f"{self.value >> 32:08X}{(self.value & 0xFFFFFFFF) // segment_bytes:08X}"

    def __str__(self) -> str:
        return f"{self.value >> 32:X}/{self.value & 0xFFFFFFFF:X}"


SOME_COMMITS = "synchronous_commit, by ALTER ROLE or ALTER DATABASE,"
"""The key under which postgres_info reports a synchronous_commit that applies to some sessions only."""
UPDATE = "an update of its programs"
LIBRARIES = "an update of libraries that it uses"
"""Values in ``restart_pending`` for packages that were updated while the server was running."""
REPLAYS = "it replays its log"
"""The ``problem`` of a server that is still replaying WAL, so it accepts no connections or does not stream yet."""
HALF_REWOUND = "pg_rewind was interrupted, so the data directory is inconsistent"
"""The ``problem`` of a data directory that must not be started."""


class State(enum.Enum):
    """The database cluster state in the control file."""

    PRIMARY_STOPPED = "shut down"
    STANDBY_STOPPED = "shut down in recovery"
    STOPPING = "shutting down"
    CRASH_RECOVERY = "in crash recovery"
    STANDBY = "in archive recovery"
    PRIMARY = "in production"
    STARTING = "starting up"


@dataclass(frozen=True)
class Control:
    """The control data of a data directory (pg_controldata).

    :ivar checkpoint_time: Unix time of the latest checkpoint, by the clock of the server that wrote it.
    :ivar settings: the values that the WAL was written with. A standby with lower values does not start.
    """

    system_identifier: str
    state: State
    timeline: int
    checkpoint_lsn: Lsn
    redo_lsn: Lsn
    checkpoint_time: float
    min_recovery_end: Lsn
    min_recovery_timeline: int
    segment_bytes: int
    checksums: bool
    wal_log_hints: bool
    wal_level: str
    settings: Mapping[str, int]

    @property
    def reached_timeline(self) -> int:
        """The timeline that was written or replayed last.

        A promotion records its new timeline in the minimum recovery point (CreateEndOfRecoveryRecord in PostgreSQL).
        The latest checkpoint has it only minutes later.
        """
        return max(self.timeline, self.min_recovery_timeline)

    def as_result(self) -> dict[str, Any]:
        """Return plain data."""
        return {
            "state": self.state.value,
            "timeline": self.timeline,
            "checkpoint_lsn": str(self.checkpoint_lsn),
            "redo_lsn": str(self.redo_lsn),
            "min_recovery_end": str(self.min_recovery_end),
            "checksums": self.checksums,
            "wal_log_hints": self.wal_log_hints,
            "wal_level": self.wal_level,
            "settings": dict(self.settings),
        }


@dataclass(frozen=True)
class TimelineSwitch:
    """One line of a timeline history: ``timeline`` ended at ``lsn``."""

    timeline: int
    lsn: Lsn


@dataclass(frozen=True)
class Position:
    """A WAL position on a timeline.

    :ivar is_end: the LSN is the end of the last record. Otherwise it is the start, as for a checkpoint.
    """

    timeline: int
    lsn: Lsn
    is_end: bool = True

    def __str__(self) -> str:
        return f"{self.lsn} on timeline {self.timeline}"


@dataclass(frozen=True)
class Backup:
    """The WAL range that a base backup needs to become consistent."""

    timeline: int
    start: Lsn
    end: Lsn


@dataclass(frozen=True)
class History:
    """A timeline and the switch points of its ancestors, oldest first."""

    timeline: int
    switches: tuple[TimelineSwitch, ...] = ()

    def switch_point(self, timeline: int) -> Position | None:
        """Return where an ancestor timeline ended; None if the timeline is not an ancestor."""
        return next(
            (Position(switch.timeline, switch.lsn) for switch in self.switches if switch.timeline == timeline), None
        )

    @functools.cached_property
    def ends(self) -> dict[int, Lsn]:
        """Where each ancestor ends. A recovery that stopped before an earlier switch has written a lower point."""
        lowest = [*itertools.accumulate((switch.lsn for switch in reversed(self.switches)), min)]
        return {switch.timeline: lsn for switch, lsn in zip(self.switches, reversed(lowest), strict=True)}

    def after(self, timeline: int) -> int:
        """Return the successor of an ancestor timeline."""
        return min((switch.timeline for switch in self.switches if switch.timeline > timeline), default=self.timeline)

    def shares_history(self, other: History) -> bool:
        """Return whether every timeline switch of another history is also in this one.

        Timeline numbers alone are not enough: two servers that were promoted independently choose the same number.
        """
        return all(switch in self.switches for switch in other.switches)

    def contains(self, position: Position) -> bool:
        """Return whether all WAL up to a position is part of this history.

        A record that ends at the switch point is the last common one. A record that starts there exists only on the old
        primary.
        """
        if position.timeline == self.timeline:
            return True
        end = self.ends.get(position.timeline)
        return end is not None and (position.lsn <= end if position.is_end else position.lsn < end)
