# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares a restored copy beside the data directory in the layout of a clone, so that the same swap applies (S4)."""

from __future__ import annotations

import contextlib
import shutil
from collections.abc import Iterator
from pathlib import Path

from ..common.errors import PghaError
from ..postgres import pgdata
from ..postgres.rebuild import tablespace_isolation
from ..postgres.rebuild.clone import TABLESPACE_COPY, links, remove_leftovers, utc_stamp
from ..postgres.wal import wal_directory
from .catalog import BackupSet
from .config import BackupConfig
from .pgbackrest import PgBackRest, Progress
from .scratch import Scratch, refuse_without_space, tablespaces_of


def wal_directory_of(config: BackupConfig) -> Path | None:
    """Return the WAL directory, if it is outside the data directory."""
    return wal_directory.for_clone(config.data, config.wal_directory)


def refuse_obstacles(config: BackupConfig, tool: PgBackRest, backup: BackupSet) -> list[Path]:
    """Refuse a copy that would not fit or could not be swapped in; return the tablespace directories."""
    if obstacle := pgdata.obstacle(config.data):
        raise PghaError(f"The restored copy could not be swapped in: {obstacle}.")
    tablespaces = tablespaces_of(config, tool, backup)
    elsewhere = {Path(directory): size for directory, size in tool.tablespaces(backup).items()}
    refuse_without_space(backup, config.data.parent, elsewhere)
    return tablespaces


@contextlib.contextmanager
def staged(config: BackupConfig, tool: PgBackRest, backup: BackupSet, progress: Progress) -> Iterator[Scratch]:
    """Yield an empty ``<data>.pgha-clone``. It is removed after a failure, and otherwise is ready to be sealed."""
    data, wal = config.data, wal_directory_of(config)
    tablespace_isolation.undo(data)
    directories = {str(one): str(one) for one in tablespaces_of(config, tool, backup)}
    remove_leftovers(data, directories, utc_stamp(), wal)
    private = {live: live / TABLESPACE_COPY for live in refuse_obstacles(config, tool, backup)}
    scratch = Scratch(config, tool, pgdata.beside(data, "clone"), private, progress)
    try:
        yield scratch
    except (PghaError, OSError):
        remove_leftovers(data, directories, utc_stamp(), wal)
        raise
    for link, target in links(scratch.place).items():
        link.unlink()
        link.symlink_to(private.pop(target.resolve(), target))
    for unused in private.values():
        shutil.rmtree(unused)


def move_wal(scratch: Scratch) -> None:
    """Give a restored copy its WAL directory on the separate disk, if there is one."""
    if wal := wal_directory_of(scratch.config):
        shutil.move(scratch.place / "pg_wal", wal / wal_directory.STAGING)
        (scratch.place / "pg_wal").symlink_to(wal / wal_directory.STAGING)
