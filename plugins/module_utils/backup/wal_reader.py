# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the records of archived WAL with pg_waldump, across timelines."""

from __future__ import annotations

import contextlib
import datetime
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from ..common.errors import PghaError
from ..postgres import pgdata
from ..postgres.model import Lsn
from ..postgres.wal.wal_files import segment_name, segment_on, start_of
from .catalog import is_on
from .config import BackupConfig
from .pgbackrest import Archive, PgBackRest, Progress
from .restore_points import HEADER_BYTES, LONG_HEADER_BYTES, PAGE_BYTES

BATCH_BYTES, AROUND_BYTES = 256 * 2**20, 2**18
SLACK_SECONDS = 5.0
"""Commits reach the WAL only roughly in the order of their times."""
COMMIT, DATABASE = "desc: COMMIT", "^rmgr: Database "
"""Patterns for :meth:`WalReader.records`."""
_LINE = re.compile(r"rmgr: (\w+) .*?tx: +(\d+), lsn: (\w+)/(\w+), prev \S+ desc: (.*)")
_COMMIT = re.compile(r"COMMIT(?:_PREPARED (\d+):)? (\d{4}-\S+ \S+) UTC")


class Record(NamedTuple):
    """One line of pg_waldump.

    :ivar xid: for the commit of a prepared transaction, the ID of that.
    :ivar committed: the Unix time of a commit; 0 for any other record.
    """

    manager: str
    xid: int
    lsn: int
    text: str
    committed: float = 0.0


def parse(line: str) -> Record | None:
    """Return None for the further lines of a name that has several."""
    if not (found := _LINE.match(line)):
        return None
    record = Record(found[1], int(found[2]), (int(found[3], 16) << 32) + int(found[4], 16), found[5])
    if record.manager == "Transaction" and (commit := _COMMIT.match(record.text)):
        moment = datetime.datetime.fromisoformat(f"{commit[2]}+00:00").timestamp()
        return record._replace(xid=int(commit[1] or record.xid), committed=moment)
    return record


class WalReader:
    """The archived WAL along one history.

    :param data: a data directory by which pgBackRest identifies the archive; by default the live one.
    :ivar starts: where each archived segment begins, in order.
    :ivar gaps: the first missing segment of each gap that was skipped.
    """

    def __init__(
        self,
        config: BackupConfig,
        tool: PgBackRest,
        timeline: int,
        place: Path,
        progress: Progress,
        *,
        data: Path | None = None,
    ) -> None:
        self._options = ["--no-archive-async"]
        if data:
            self._options.append(f"--pg1-path={data}")
        self._config, self._tool, self._place, self._progress = config, tool, place / "wal", progress
        catalog = tool.catalog(pgdata.major_version(config.instance.binaries))
        if not catalog.backups:
            raise PghaError("The repository has no backup of this database.", next_step="run backup.yml")
        archive, self._size = Archive(tool, catalog), catalog.backups[-1].segment_bytes
        self._history = archive.history(timeline)
        names = (name for name in archive.segments(Lsn(0)) if is_on(self._history, name, self._size))
        self.starts = sorted(start_of(name, self._size).value for name in names)
        self.gaps: dict[str, None] = {}

    def _name(self, start: int) -> str:
        return segment_on(self._history, Lsn(start), self._size)

    def _file(self, start: int) -> Path:
        """pg_waldump reads one timeline, which it knows only from the file names."""
        return self._place / segment_name(self._history.timeline, Lsn(start), self._size)

    def _fetch(self, start: int) -> None:
        file, name = self._file(start), self._name(start)
        if not file.exists() and not self._tool.fetch(name, file, *self._options):
            raise PghaError(f"The WAL file {name} has just expired.", next_step="run this again")

    def around(self, lsn: int) -> bytes:
        """Return the WAL around the record that was yielded last, without the headers of its pages."""
        pages, middle = [], lsn - lsn % PAGE_BYTES
        for page in range(max(middle - AROUND_BYTES, 0), middle + AROUND_BYTES, PAGE_BYTES):
            offset = page % self._size
            with contextlib.suppress(FileNotFoundError), self._file(page - offset).open("rb") as file:
                file.seek(offset)
                pages.append(file.read(PAGE_BYTES)[HEADER_BYTES if offset else LONG_HEADER_BYTES :])
        return b"".join(pages)

    def _dump(self, run: Sequence[int], pattern: str) -> Iterator[Record]:
        argv = [self._config.instance.program("pg_waldump"), f"--path={self._place}"]
        argv += [self._file(run[0]).name, self._file(run[-1]).name]
        environment = {**os.environ, "LC_ALL": "C", "TZ": "UTC"}
        with (
            tempfile.TemporaryFile("w+", errors="replace") as said,
            subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=said, env=environment) as dump,
            subprocess.Popen(
                ["grep", "-aE", pattern], stdin=dump.stdout, stdout=subprocess.PIPE, env=environment
            ) as grep,
        ):
            try:
                yield from filter(None, (parse(line.decode(errors="replace")) for line in grep.stdout or ()))
            except BaseException:
                dump.kill()
                raise
            if dump.wait() != 0:
                said.seek(0)
                raise PghaError("The archived WAL cannot be read.", ran=argv, said=said.read())

    def records(self, pattern: str, start: int = 0, end: float = float("inf")) -> Iterator[Record]:
        """Yield the records whose lines match an extended regular expression, from the segment of a position on."""
        waiting, count = [one for one in self.starts if start - self._size < one < end + self._size], 1
        shutil.rmtree(self._place, ignore_errors=True)
        self._place.mkdir()
        while waiting and waiting[0] < end:
            # One segment more than is read, because a record can continue there.
            run = [one for number, one in enumerate(waiting[: count + 1]) if one == waiting[0] + number * self._size]
            done, waiting = run[:count], waiting[len(run[:count]) :]
            self._progress(f"reading WAL: {self._name(run[0])}")
            with ThreadPoolExecutor(self._config.processes) as pool:
                list(pool.map(self._fetch, run))
            after = done[-1] + self._size
            yield from (record for record in self._dump(run, pattern) if record.lsn < after)
            for one in done:
                self._file(one).unlink()
            if waiting and waiting[0] != after:
                self.gaps[self._name(after)] = None
            count = min(2 * count, max(BATCH_BYTES // self._size, 1))

    def last_start(self, is_early: Callable[[int], bool]) -> int:
        """Return the last segment that is early enough, by bisection; the first one if none is."""
        low, high = 0, len(self.starts) - 1
        while low < high:
            middle = (low + high + 1) // 2
            low, high = (middle, high) if is_early(self.starts[middle]) else (low, middle - 1)
        return self.starts[low]
