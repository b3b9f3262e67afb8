# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the WAL of a standby ends with: the last commit, or the shutdown checkpoint of its source."""

from __future__ import annotations

import re
from typing import NamedTuple

from ..common.errors import PghaError
from ..common.runner import run
from ..common.unknown import Unknown
from ..postgres import pgdata
from ..postgres.local.switchover import RECORD, ends_in_shutdown
from ..postgres.model import Control, Lsn
from ..postgres.wal import wal_extent
from ..postgres.wal.wal_extent import READ_SECONDS, Extent
from ..postgres.wal.wal_files import waldump
from .config import SiteConfig

RECORD_BYTES = 512
"""More than a checkpoint record and a page header."""
_COMMIT = re.compile(r"tx: +(\d+), .*desc: COMMIT(?:_PREPARED (\d+):)? (\S+ \S+) UTC")


class Commit(NamedTuple):
    """A commit record. The time is in UTC, by the clock of the server that wrote it."""

    xid: int
    time: str


def control(config: SiteConfig) -> Control:
    """Read the control data."""
    if (found := pgdata.control(config.data, config.instance.binaries)) is None:
        raise PghaError(f"The control data of {config.name} cannot be read.", next_step="run rebuild_standby.yml")
    return found


def measure(config: SiteConfig, *, search: bool = False) -> Extent | Unknown:
    """Read the end of the WAL from the files, so that what is not replayed yet counts too."""
    try:
        found = wal_extent.read(config.data, config.instance.binaries, control(config), search=search)
    except PghaError:
        found = None
    return found or Unknown(f"the end of the WAL of {config.name} cannot be read")


def extent(config: SiteConfig, *, search: bool = False) -> Extent:
    """Return what :func:`measure` finds, to a caller that cannot continue without it."""
    if isinstance(found := measure(config, search=search), Unknown):
        raise PghaError(f"Refused: {found.reason}.", next_step="choose another node, or run rebuild_standby.yml")
    return found


def dump(config: SiteConfig, timeline: int, start: Lsn, end: Lsn, *options: str, seconds: float = READ_SECONDS) -> str:
    """Return the output of pg_waldump, which exits with an error at the end of the WAL."""
    argv = waldump(
        config.instance.binaries, config.data, timeline, start, end, segment_bytes=control(config).segment_bytes
    )
    return run([*argv, *options], timeout=seconds, env={"TZ": "UTC"}).stdout


def commit_from(config: SiteConfig, timeline: int, start: Lsn, end: Lsn) -> Commit | None:
    """Return the first commit from a position on."""
    found = _COMMIT.search(dump(config, timeline, start, end, "--rmgr=Transaction", "--limit=100"))
    return Commit(int(found[2] or found[1]), found[3]) if found else None


def last_commit(config: SiteConfig) -> str:
    """Describe the last commit that has arrived."""
    wal = extent(config, search=True)
    ends = f"{config.name} has the WAL up to {wal}."
    if wal.last_commit is None:
        return f"{ends} It holds no commit after {wal.searched_from}."
    found = commit_from(config, wal.history.timeline, wal.last_commit, wal.end)
    what = f"transaction {found.xid}, committed at {found.time} UTC" if found else "a prepared transaction"
    return f"{ends} The last commit received is {what}, at LSN {wal.last_commit}."


def shutdown_checkpoint(config: SiteConfig, wal: Extent) -> Lsn | None:
    """Return where the last record begins, if it is a shutdown checkpoint."""
    segment = Lsn(wal.end.value - 1).segment_start(control(config).segment_bytes)
    # With archiving, it is the first record of a segment, and the rest of the one before is padding.
    for start in (Lsn(max(wal.end.value - RECORD_BYTES, 0)), segment):
        if ends_in_shutdown(text := dump(config, wal.history.timeline, start, wal.end), wal.end):
            return max(Lsn.parse(found[1]) for line in text.splitlines() if (found := RECORD.match(line)))
    return None
