# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the real end of the WAL in a data directory, and its last commit.

The control data have only the last checkpoint, and a restarted standby reports the start of a segment as received.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...common.runner import Runner, run
from .. import pgdata
from ..model import Control, History, Lsn, Position, State, TimelineSwitch
from .wal_files import is_written, segment_name, waldump

WINDOWS = (2, 8, 32)
"""How many of the last segments to search for a commit, in successive attempts."""
READ_SECONDS = 60.0
RECORD = re.compile(r"lsn: ([0-9A-F]+/[0-9A-F]+), prev \S+ desc: (COMMIT|PREPARE|CHECKPOINT_SHUTDOWN)")
READ_RANGE = re.compile(r"WAL statistics between \S+ and ([0-9A-F]+/[0-9A-F]+):")


@dataclass(frozen=True)
class Extent:
    """The WAL of one node.

    :ivar end: where its last record ends.
    :ivar searched_from: nothing is known of commits before this.
    :ivar last_commit: where the last commit or prepared transaction begins; None if the search found none.
    :ivar last_start: the last shutdown or end-of-crash-recovery checkpoint before that commit, if the search found one.
    :ivar origin: the first record of its timeline, if still present. Two promotions may choose the same number.
    :ivar wrote: this node wrote the end of that WAL itself, as a primary.
    """

    history: History
    end: Lsn
    searched_from: Lsn
    last_commit: Lsn | None = None
    last_start: Lsn | None = None
    origin: str = ""
    wrote: bool = False

    def __str__(self) -> str:
        return f"{self.end} on timeline {self.history.timeline}"

    def as_result(self) -> dict[str, Any]:
        """Return plain data."""
        return {
            "timeline": self.history.timeline,
            "history": [{"timeline": switch.timeline, "lsn": str(switch.lsn)} for switch in self.history.switches],
            "end": str(self.end),
            "searched_from": str(self.searched_from),
            "last_commit": str(self.last_commit) if self.last_commit else None,
            "last_start": str(self.last_start) if self.last_start else None,
            "origin": self.origin,
            "wrote": self.wrote,
        }

    @classmethod
    def of(cls, raw: Mapping[str, Any] | None) -> Extent | None:
        """Read what :meth:`as_result` returned."""
        if not raw:
            return None
        switches = tuple(TimelineSwitch(int(one["timeline"]), Lsn.parse(one["lsn"])) for one in raw["history"])
        commit, start = (Lsn.parse(raw[key]) if raw[key] else None for key in ("last_commit", "last_start"))
        end, searched = Lsn.parse(raw["end"]), Lsn.parse(raw["searched_from"])
        return cls(History(int(raw["timeline"]), switches), end, searched, commit, start, raw["origin"], raw["wrote"])


def _history(data_directory: Path, timeline: int) -> History | None:
    return History(1) if timeline == 1 else pgdata.history(data_directory, timeline)


def unsearched(data_directory: Path, timeline: int, end: Lsn, *, wrote: bool) -> Extent | None:
    """Return the WAL of a server that knows its own end: a primary, or a standby that streams."""
    try:
        history = _history(data_directory, timeline)
    except (OSError, PghaError):
        return None
    return Extent(history, end, end, wrote=wrote) if history else None


@dataclass(frozen=True)
class _Reader:
    data: Path
    binaries: Path
    control: Control
    runner: Runner
    search: bool = True

    def histories(self) -> Iterator[History]:
        """Yield the timelines that recovery could reach, newest first. A standby also fetches unreachable ones."""
        control, timeline = self.control, self.control.reached_timeline
        checkpoint = Position(control.timeline, control.checkpoint_lsn, is_end=False)
        named = (int(one.stem, 16) for one in (self.data / "pg_wal").glob("[0-9A-F]" * 8 + ".history"))
        for number in sorted({timeline, *(one for one in named if one > timeline)}, reverse=True):
            history = _history(self.data, number)
            replayed = Position(timeline, control.min_recovery_end)
            if history and (number == timeline or (history.contains(checkpoint) and history.contains(replayed))):
                yield history

    def is_written(self, timeline: int, start: int) -> bool:
        size = self.control.segment_bytes
        return is_written(self.data / "pg_wal" / segment_name(timeline, Lsn(start), size), size)

    def segments(self, history: History) -> list[int]:
        """Return the start positions of the last contiguous segments of a timeline."""
        size, timeline = self.control.segment_bytes, history.timeline
        begin = history.switches[-1].lsn if history.switches else Lsn(0)
        first = last = max(begin, self.control.checkpoint_lsn).segment_start(size).value
        while self.is_written(timeline, last):
            last += size
        while last > first > 0 and last - first < WINDOWS[-1] * size and self.is_written(timeline, first - size):
            first -= size
        return list(range(first, last, size))

    def dump(self, timeline: int, start: int, stop: int, *options: str) -> str:
        """Return what pg_waldump prints. It always ends with an error, at the first invalid record."""
        size = self.control.segment_bytes
        argv = [*waldump(self.binaries, self.data, timeline, Lsn(start), Lsn(stop), segment_bytes=size), *options]
        return self.runner(argv, timeout=READ_SECONDS, env={"TZ": "UTC"}).stdout

    def extent(self, history: History) -> Extent | None:
        segments, timeline = self.segments(history), history.timeline
        if not segments:
            return None
        stop, end, start = segments[-1] + self.control.segment_bytes, None, 0
        commit = started = latest_start = None
        for start in dict.fromkeys(segments[-count:][0] for count in WINDOWS):
            read = READ_RANGE.search(self.dump(timeline, start, stop, "--stats"))
            if not read or (end and Lsn.parse(read[1]) < end):
                # One record spans all of these segments, or the older ones are damaged.
                if end:
                    return None
                continue
            end, latest_start = Lsn.parse(read[1]), None
            if not self.search:
                break
            for lsn, kind in RECORD.findall(self.dump(timeline, start, stop, "--rmgr=Transaction", "--rmgr=XLOG")):
                if kind == "CHECKPOINT_SHUTDOWN":
                    latest_start = Lsn.parse(lsn)
                else:
                    commit, started = Lsn.parse(lsn), latest_start
            if commit:
                break
        if end is None or end < max(self.control.checkpoint_lsn, self.control.min_recovery_end):
            return None
        begin = history.switches[-1].lsn.value if history.switches else 0
        first = self.dump(timeline, begin, stop, "--limit=1") if begin >= segments[0] else ""
        standby = self.control.state in (State.STANDBY, State.STANDBY_STOPPED) or (self.data / "backup_label").exists()
        return Extent(history, end, Lsn(start), commit, started, first.partition("desc: ")[2].strip(), not standby)


def read(
    data_directory: Path, bin_directory: Path, control: Control, runner: Runner = run, *, search: bool = True
) -> Extent | None:
    """Read the end of the WAL from the files; None if it cannot be determined.

    :param search: also look for the last commit, which takes many times as long.
    """
    reader = _Reader(data_directory, bin_directory, control, runner, search)
    try:
        history = next((one for one in reader.histories() if reader.segments(one)), None)
        return reader.extent(history) if history else None
    except (OSError, PghaError):
        return None
