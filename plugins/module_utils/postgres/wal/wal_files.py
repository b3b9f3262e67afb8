# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""WAL segment files: their names, whether they hold WAL, and the pg_waldump command that reads them."""

from __future__ import annotations

import struct
from pathlib import Path

from ..model import History, Lsn, Position

PAGE_HEADER = struct.Struct("=HHIQ")
"""XLogPageHeaderData up to xlp_pageaddr. A recycled segment still has the address of its former use there."""


def segment_name(timeline: int, position: Lsn, segment_bytes: int) -> str:
    """Return the name of the segment that contains a position."""
    return f"{timeline:08X}{position.file_name(segment_bytes)}"


def start_of(segment: str, segment_bytes: int) -> Lsn:
    """Return the position at which a segment begins."""
    return Lsn((int(segment[8:16], 16) << 32) + int(segment[16:24], 16) * segment_bytes)


def position_in(segment: str, segment_bytes: int) -> Position:
    """Return the position at which a segment begins, on the timeline in its name."""
    return Position(int(segment[:8], 16), start_of(segment, segment_bytes))


def segment_on(history: History, position: Lsn, segment_bytes: int) -> str:
    """Return the segment that recovery reads at a position. At a timeline switch that is the new timeline's copy."""
    end = position.segment_start(segment_bytes).value + segment_bytes
    timeline = next((ancestor for ancestor, lsn in history.ends.items() if lsn.value >= end), history.timeline)
    return segment_name(timeline, position, segment_bytes)


def segments_between(history: History, first: Lsn, last: Lsn, segment_bytes: int) -> list[str]:
    """Return the segments that recovery reads from one position to another, both included."""
    starts = range(first.segment_start(segment_bytes).value, last.value + 1, segment_bytes)
    return [segment_on(history, Lsn(start), segment_bytes) for start in starts]


def is_written(path: Path, segment_bytes: int) -> bool:
    """Return whether a segment exists and holds WAL, as opposed to being preallocated or recycled."""
    try:
        with path.open("rb") as segment:
            magic, _flags, _timeline, address = PAGE_HEADER.unpack(segment.read(PAGE_HEADER.size))
    except (FileNotFoundError, struct.error):
        return False
    return bool(magic) and address == start_of(path.name, segment_bytes).value


def last_written(wal: Path, history: History, start: Lsn, segment_bytes: int) -> Position:
    """Return the start of the last segment before the first gap after a position. It may be incomplete."""
    last = start.segment_start(segment_bytes)
    while is_written(wal / segment_on(history, Lsn(last.value + segment_bytes), segment_bytes), segment_bytes):
        last = Lsn(last.value + segment_bytes)
    return position_in(segment_on(history, last, segment_bytes), segment_bytes)


def waldump(binaries: Path, data: Path, timeline: int, start: Lsn, end: Lsn, *, segment_bytes: int) -> list[str]:
    """Return the command that reads the WAL from ``start`` to the end of the segment in which ``end`` ends.

    It names the segments. Otherwise pg_waldump takes the segment size from any file in the directory and fails on a
    zero-filled one, and waits five seconds for the segment after the last.
    """
    last = max(start, Lsn(end.value - 1))
    names = [segment_name(timeline, one, segment_bytes) for one in (start, last)]
    return [str(binaries / "pg_waldump"), f"--path={data / 'pg_wal'}", f"--start={start}", *names]
