# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the WAL of a standby ends with: the last commit, or the shutdown checkpoint of its source.

This module util is private to the collection.
"""

from __future__ import annotations

import re

from ..common.errors import PghaError
from ..common.runner import run
from ..postgres import pgdata, wal_extent
from ..postgres.model import Lsn
from ..postgres.switchover import ends_in_shutdown
from ..postgres.wal_extent import READ_SECONDS, Extent
from ..postgres.wal_files import waldump
from .config import SiteConfig

RECORD_BYTES = 512
"""More than a checkpoint record and a page header."""
_COMMIT = re.compile(r"tx: +(\d+), .*desc: COMMIT(?:_PREPARED (\d+):)? (\S+ \S+) UTC")


def extent(config: SiteConfig, *, search: bool = False) -> Extent:
    """Read the end of the WAL from the files, so that what is not replayed yet counts too."""
    control = pgdata.control(config.data, config.binaries)
    found = wal_extent.read(config.data, config.binaries, control, search=search) if control else None
    if found is None:
        raise PghaError("The end of this node's WAL cannot be read.", next_step="choose another with pgha_target")
    return found


def _dump(config: SiteConfig, wal: Extent, start: Lsn, *options: str) -> str:
    control = pgdata.control(config.data, config.binaries)
    size = control.segment_bytes if control else 0
    argv = waldump(config.binaries, config.data, wal.history.timeline, start, wal.end, segment_bytes=size)
    # pg_waldump exits with an error at the end of the WAL.
    return run([*argv, *options], timeout=READ_SECONDS, env={"TZ": "UTC"}).stdout


def last_commit(config: SiteConfig) -> str:
    """Describe the last commit that has arrived."""
    wal = extent(config, search=True)
    ends = f"{config.name} has the WAL up to {wal}."
    if wal.last_commit is None:
        return f"{ends} It holds no commit after {wal.searched_from}."
    found = _COMMIT.search(_dump(config, wal, wal.last_commit, "--limit=1"))
    what = f"transaction {found[2] or found[1]}, committed at {found[3]} UTC" if found else "a prepared transaction"
    return f"{ends} The last commit received is {what}, at LSN {wal.last_commit}."


def has_shutdown_checkpoint(config: SiteConfig, wal: Extent) -> bool:
    """Return whether the last record is a shutdown checkpoint."""
    control = pgdata.control(config.data, config.binaries)
    if control is None:
        return False
    # With archiving, it is the first record of a segment, and the rest of the one before is padding.
    starts = Lsn(max(wal.end.value - RECORD_BYTES, 0)), Lsn(wal.end.value - 1).segment_start(control.segment_bytes)
    return any(ends_in_shutdown(_dump(config, wal, start), wal.end) for start in starts)
