# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the output and files of PostgreSQL's tools."""

from __future__ import annotations

import re
import time

from ..common.errors import ParseError
from .model import Backup, Control, History, Lsn, Position, State, TimelineSwitch

# pg_controldata's names for the settings that must be at least as high on a standby as on the primary.
_SETTINGS = {
    "max_connections": "max_connections",
    "max_worker_processes": "max_worker_processes",
    "max_wal_senders": "max_wal_senders",
    "max_prepared_transactions": "max_prepared_xacts",
    "max_locks_per_transaction": "max_locks_per_xact",
}

# Always English, whatever the locale of this process.
_MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")


def _pairs(text: str) -> dict[str, str]:
    pairs = {}
    for number, line in enumerate(text.splitlines(), start=1):
        if not line.strip():
            continue
        key, colon, value = line.partition(":")
        if not colon:
            raise ParseError("pg_controldata printed a line without a colon", where=f"line {number}", said=line)
        pairs[key.strip()] = value.strip()
    return pairs


def _timestamp(said: str) -> float:
    """Convert a local time such as C(Sat Nov 21 09:13:50 2026) to Unix time."""
    try:
        _weekday, month, day, clock, year = said.split()
        hours, minutes, seconds = (int(part) for part in clock.split(":"))
        return time.mktime((int(year), _MONTHS.index(month) + 1, int(day), hours, minutes, seconds, 0, 0, -1))
    except ValueError:
        raise ParseError(
            "pg_controldata printed an invalid time", where="Time of latest checkpoint", said=said
        ) from None


def control(text: str) -> Control:
    """Read what pg_controldata prints with LC_ALL=C."""
    pairs = _pairs(text)

    def of(key: str) -> str:
        if key not in pairs:
            raise ParseError("A line is missing from the output of pg_controldata", where=key, said=text)
        return pairs[key]

    def number(key: str) -> int:
        try:
            return int(of(key))
        except ValueError:
            raise ParseError("pg_controldata printed an invalid number", where=key, said=of(key)) from None

    try:
        state = State(of("Database cluster state"))
    except ValueError:
        raise ParseError("pg_controldata printed an unknown state", where="Database cluster state", said=text) from None
    return Control(
        system_identifier=of("Database system identifier"),
        state=state,
        timeline=number("Latest checkpoint's TimeLineID"),
        checkpoint_lsn=Lsn.parse(of("Latest checkpoint location")),
        redo_lsn=Lsn.parse(of("Latest checkpoint's REDO location")),
        checkpoint_time=_timestamp(of("Time of latest checkpoint")),
        min_recovery_end=Lsn.parse(of("Minimum recovery ending location")),
        min_recovery_timeline=number("Min recovery ending loc's timeline"),
        segment_bytes=number("Bytes per WAL segment"),
        checksums=of("Data page checksum version") != "0",
        wal_log_hints=of("wal_log_hints setting") == "on",
        wal_level=of("wal_level setting"),
        settings={name: number(f"{printed} setting") for name, printed in _SETTINGS.items()},
    )


def history(timeline: int, text: str) -> History:
    """Parse a timeline history file: parent timeline, switch point, reason."""
    switches = []
    for number, line in enumerate(text.splitlines(), start=1):
        words = line.split("#", 1)[0].split()
        if not words:
            continue
        if len(words) < 2 or not words[0].isdigit():
            raise ParseError("A timeline history line has no timeline and LSN", where=f"line {number}", said=line)
        switches.append(TimelineSwitch(int(words[0]), Lsn.parse(words[1])))
    return History(timeline, tuple(switches))


def backup(manifest: str) -> Backup:
    """Return the WAL range of a backup manifest, or of its last lines."""
    ranges = re.search(
        r'"WAL-Ranges":\s*\[\s*\{\s*"Timeline":\s*(\d+),\s*"Start-LSN":\s*"([^"]+)",\s*"End-LSN":\s*"([^"]+)"\s*\}\s*\]',
        manifest,
    )
    if not ranges:
        raise ParseError("The backup manifest has no WAL range", where="WAL-Ranges", said=manifest[-500:])
    return Backup(int(ranges.group(1)), Lsn.parse(ranges.group(2)), Lsn.parse(ranges.group(3)))


def wal_end(timeline: int, errors: str) -> Position | None:
    """Return the start of a timeline's last WAL record, from the error of ``pg_waldump --quiet``."""
    last = re.search(r"error in WAL record at ([0-9A-F]+/[0-9A-F]+):", errors)
    return Position(timeline, Lsn.parse(last.group(1)), is_end=False) if last else None


def checkpoints(records: str) -> list[tuple[Lsn, Lsn]]:
    """Return the position and the redo position of each checkpoint in the output of pg_waldump."""
    found = re.findall(
        r"lsn: (\S+), prev \S+ desc: CHECKPOINT_(?:ONLINE|SHUTDOWN) redo ([0-9A-F]+/[0-9A-F]+);", records
    )
    return [(Lsn.parse(position), Lsn.parse(redo)) for position, redo in found]


def rewind_cost(words: str) -> int:
    """Return the bytes to copy from the output of ``pg_rewind --progress``, which counts whole megabytes."""
    found = re.search(r"need to copy (\d+) MB", words)
    if not found:
        raise ParseError("pg_rewind did not report how much it has to copy", where="need to copy", said=words)
    return int(found.group(1)) * 1024 * 1024


def label_start(label: str) -> Lsn:
    """Return the WAL start location of a backup label."""
    found = re.match(r"START WAL LOCATION: ([0-9A-F]+/[0-9A-F]+) ", label)
    if not found:
        raise ParseError("The backup label has no WAL start location", where="line 1", said=label)
    return Lsn.parse(found.group(1))


def copied_bytes(progress: str) -> int:
    """Return the bytes copied from the progress output of pg_basebackup; 0 before its first report."""
    counts = re.findall(r"^ *(\d+)/\d+ kB \(\d+%\)", progress, re.MULTILINE)
    return int(counts[-1]) * 1024 if counts else 0
