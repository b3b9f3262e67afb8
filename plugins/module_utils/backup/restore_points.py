# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds restore points in archived WAL, so that no backup is restored just to look for one."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path

from ..postgres.model import History, Lsn
from ..postgres.wal.wal_files import segment_on
from .catalog import BackupSet
from .pgbackrest import PgBackRest, Progress

PAGE_BYTES, HEADER_BYTES, LONG_HEADER_BYTES = 8192, 24, 40
_RECORD = re.compile(rb"(?s)\x70\x00\x00\x00.{4}\xff\x48.{8}([^\x00]{0,63})\x00")
"""From the type of an XLOG_RESTORE_POINT record to the end of its name."""
RECORD_BYTES = 82


def in_segment(content: bytes, before: bytes = b"") -> tuple[list[tuple[int, str]], bytes]:
    """Return the offset and name of each restore point, and the end of the segment, in which one may begin.

    :param before: that end of the previous segment.
    """
    found = []
    for page in range(0, len(content), PAGE_BYTES):
        start = page + (HEADER_BYTES if page else LONG_HEADER_BYTES)
        text = before + content[start : page + PAGE_BYTES]
        records = (record for record in _RECORD.finditer(text) if record.end() > len(before))
        found += [(start + record.end() - len(before), record[1].decode(errors="replace")) for record in records]
        before = text[-RECORD_BYTES:]
    return found, before


def between(
    tool: PgBackRest, data: Path, history: History, backups: Sequence[BackupSet], progress: Progress
) -> Iterator[str]:
    """Yield the names after the end of the first of two backups, up to the end of the second, or to a gap.

    :param data: a data directory of the database, by which pgBackRest identifies its archive.
    """
    first, size, before = backups[0], backups[0].segment_bytes, b""
    with tempfile.TemporaryDirectory(prefix="pgha-") as directory:
        copy = Path(directory, "segment")
        for position in range(first.stop.segment_start(size).value, backups[1].stop.value, size):
            name = segment_on(history, Lsn(position), size)
            progress(f"searching for the restore point: {name}")
            copy.unlink(missing_ok=True)
            if not tool.fetch(name, copy, f"--pg1-path={data}"):
                return
            found, before = in_segment(copy.read_bytes(), before)
            yield from (point for offset, point in found if position + offset > first.stop.value)
