# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives the WAL that a primary has and the archive lacks (docs/adr/backups.md).

A standby counts the WAL that it receives as archived. After a failover, the files that the old primary had not
archived exist only on the new one, which keeps them for ``wal_keep_size``.
"""

from __future__ import annotations

import re
import tempfile
import time
from collections.abc import Callable, Collection, Iterable, Iterator
from pathlib import Path

from ..common.files import file_lock
from ..postgres import pgdata
from ..postgres.model import History
from ..postgres.wal.wal_files import segments_between, start_of
from .catalog import BackupSet, Catalog, is_on
from .config import BackupConfig
from .pgbackrest import Archive, PgBackRest
from .push import TURN

QUIET_SECONDS = 5.0
"""After a switchover the old primary may still be archiving. Two writers of one file would corrupt it."""
FILL_SECONDS = 60.0
"""The next check goes on, after the status has learned that the repository is back."""


def lacking(done: Iterable[str], history: History, backup: BackupSet, archived: Collection[str]) -> list[str]:
    """Return the segments that recovery of a backup reads, that PostgreSQL is done with, and that are not archived."""
    size = backup.segment_bytes
    segments = (name for name in done if re.fullmatch("[0-9A-F]{24}", name) and name not in archived)
    first = backup.start.segment_start(size)
    return sorted(name for name in segments if is_on(history, name, size) and start_of(name, size) >= first)


def _lacking_files(tool: PgBackRest, catalog: Catalog, data: Path) -> list[Path]:
    wal, backup, archive = data / "pg_wal", catalog.backups[-1], Archive(tool, catalog)
    histories = sorted(wal.glob("????????.history"))
    timeline = int(histories[-1].stem, 16) if histories else 1
    history = pgdata.history(data, timeline) or History(1)
    done = [one.stem for one in (wal / "archive_status").glob("*.done")]
    names = [one.name for one in histories[-1:] if one.name not in archive.names]
    names += lacking(done, history, backup, archive.segments(backup.start))
    waiting = {one.stem for one in (wal / "archive_status").glob("*.ready")}
    return [wal / name for name in names if name not in waiting and (wal / name).exists()]


def _push(config: BackupConfig, tool: PgBackRest, file: Path) -> None:
    with file_lock(config.state_file(TURN)):
        tool.must("archive-push", str(file))


def repair(
    config: BackupConfig, tool: PgBackRest, catalog: Catalog, pause: Callable[[float], None] = time.sleep
) -> list[str]:
    """Archive what is lacking; return the names of the files. Call it only on a primary."""
    if not catalog.backups:
        return []
    data = config.data
    before, now = None, _lacking_files(tool, catalog, data)
    while now and (before is None or not set(before) <= set(now)):
        pause(QUIET_SECONDS)
        before, now = now, _lacking_files(tool, catalog, data)
    for path in now:
        _push(config, tool, path)
    return [path.name for path in now]


def fill(config: BackupConfig, tool: PgBackRest, catalog: Catalog, other: PgBackRest) -> Iterator[str]:
    """Copy the segments of the first gap, and of later ones, from the other repository; yield their names."""
    backup, archive, deadline = catalog.backups[-1], Archive(tool, catalog), time.monotonic() + FILL_SECONDS
    size, archived = backup.segment_bytes, archive.segments(backup.start)
    last = max((start_of(name, size) for name in archived), default=backup.start)
    with tempfile.TemporaryDirectory(prefix="pgha-") as directory:
        for name in segments_between(archive.history(), backup.start, last, size):
            if name in archived or (config.data / "pg_wal" / "archive_status" / f"{name}.ready").exists():
                continue
            if time.monotonic() > deadline or not other.fetch(
                name, copy := Path(directory, name), "--no-archive-async"
            ):
                break
            _push(config, tool, copy)
            copy.unlink()
            yield name
