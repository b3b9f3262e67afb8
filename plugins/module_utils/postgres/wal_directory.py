# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""WAL on a disk of its own: pg_wal as a symbolic link or a mount point, which a clone keeps.

A clone writes its WAL to ``<WAL directory>/pgha-clone``. When it takes over, the old WAL goes into the old data
directory, so that this one is whole (S4), and nothing foreign stays for pg_rewind to remove or copy.

This module util is private to the collection.
"""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path

from ..common.errors import PghaError
from .pgdata import has_data

STAGING = "pgha-clone"
_OF_POSTGRESQL = re.compile(r"[0-9A-F]{8}([0-9A-F]{16})?(\..*)?|archive_status|summaries|RECOVERY[A-Z]+|xlogtemp\..*")


def is_mounted(data_directory: Path) -> bool:
    """Tell whether pg_wal itself is a mount point, also of a bind mount within one file system."""
    wanted = os.fsencode(os.path.realpath(data_directory)) + b"/pg_wal"
    points = (line.split()[4] for line in Path("/proc/self/mountinfo").read_bytes().splitlines())
    return any(re.sub(rb"\\([0-7]{3})", lambda code: bytes([int(code[1], 8)]), one) == wanted for one in points)


def present(data_directory: Path) -> Path | None:
    """Return where the WAL is now, if not in a plain directory below the data."""
    link = data_directory / "pg_wal"
    return link.resolve() if link.is_symlink() or is_mounted(data_directory) else None


def contents(directory: Path) -> list[Path]:
    """Return what PostgreSQL has put into a WAL directory; not lost+found, or anything else."""
    return sorted(one for one in directory.iterdir() if _OF_POSTGRESQL.fullmatch(one.name))


def for_clone(data_directory: Path, wanted: str | None) -> Path | None:
    """Return the WAL directory that a clone gets: the wanted one, or else the present one.

    :raises PghaError: it cannot be used.
    """
    now = present(data_directory)
    place = Path(wanted).resolve() if wanted and Path(wanted) != data_directory / "pg_wal" else now
    if place is None:
        return None
    if not os.access(place, os.W_OK | os.X_OK):
        raise PghaError(
            f"The WAL directory {place} is missing, or not writable by the user of PostgreSQL.",
            next_step="mount its disk, or create the directory with that owner; then run this again",
        )
    if place == now:
        return place
    if is_mounted(data_directory):
        raise PghaError(
            f"{data_directory}/pg_wal is a mount point, and the WAL directory is to be {place}.",
            next_step="mount that disk at the new place first, or leave postgresql_wal_directory unset",
        )
    if place.is_relative_to(data_directory) or data_directory.is_relative_to(place):
        raise PghaError(
            f"The WAL directory {place} and the data directory {data_directory} contain each other.",
            next_step="set postgresql_wal_directory to a directory of its own",
        )
    if has_data(data_directory) and contents(place):
        raise PghaError(
            f"{place} holds WAL that is not that of {data_directory}.",
            next_step="set postgresql_wal_directory to an empty directory, or move those files away",
        )
    return place


def move_out(directory: Path, old_data: Path) -> None:
    """Move the old WAL into the old data directory, which may be on another disk. Can be repeated."""
    found = contents(directory)
    kept = old_data / "pg_wal"
    if kept.is_symlink() and kept.resolve() in (directory, directory / STAGING):
        kept.unlink()
    if not found:
        return
    old_data.mkdir(mode=0o700, exist_ok=True)
    kept.mkdir(mode=0o700, exist_ok=True)
    for one in found:
        if one.is_dir():
            shutil.copytree(one, kept / one.name, dirs_exist_ok=True)
        else:
            shutil.copy2(one, kept / one.name)
    os.sync()
    for one in found:
        if one.is_dir():
            shutil.rmtree(one)
        else:
            one.unlink()


def move_in(directory: Path) -> None:
    """Give a clone's WAL its final place. Can be repeated."""
    staging = directory / STAGING
    if staging.exists():
        for one in sorted(staging.iterdir()):
            one.rename(directory / one.name)
        staging.rmdir()
