# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""WAL on a separate disk: pg_wal as a symbolic link or a mount point, which a clone preserves.

A clone writes its WAL to ``<WAL directory>/pgha-clone``. At the swap the old WAL moves into the old data directory.
That keeps the old data complete (S4), and leaves nothing foreign for pg_rewind to remove or copy.
"""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path

from ...common.errors import PghaError
from ..pgdata import has_data

STAGING = "pgha-clone"
_WAL_ENTRY = re.compile(r"[0-9A-F]{8}([0-9A-F]{16})?(\..*)?|archive_status|summaries|RECOVERY[A-Z]+|xlogtemp\..*")


def is_mounted(data_directory: Path) -> bool:
    """Return whether pg_wal is a mount point, including a bind mount within one file system."""
    wanted = os.fsencode(os.path.realpath(data_directory)) + b"/pg_wal"
    points = (line.split()[4] for line in Path("/proc/self/mountinfo").read_bytes().splitlines())
    return any(re.sub(rb"\\([0-7]{3})", lambda code: bytes([int(code[1], 8)]), one) == wanted for one in points)


def present(data_directory: Path) -> Path | None:
    """Return the current WAL directory, if it is not a plain subdirectory of the data directory."""
    link = data_directory / "pg_wal"
    return link.resolve() if link.is_symlink() or is_mounted(data_directory) else None


def contents(directory: Path) -> list[Path]:
    """Return PostgreSQL's files in a WAL directory, ignoring others such as lost+found."""
    return sorted(one for one in directory.iterdir() if _WAL_ENTRY.fullmatch(one.name))


def for_clone(data_directory: Path, wanted: str | None) -> Path | None:
    """Return a clone's WAL directory: the requested one, or else the current one.

    :raises PghaError: it cannot be used.
    """
    now = present(data_directory)
    directory = Path(wanted).resolve() if wanted and Path(wanted) != data_directory / "pg_wal" else now
    if directory is None:
        return None
    if not os.access(directory, os.W_OK | os.X_OK):
        raise PghaError(
            f"The WAL directory {directory} is missing, or not writable by the PostgreSQL user.",
            next_step="mount its disk, or create the directory with that owner; then run this again",
        )
    if directory == now:
        return directory
    if is_mounted(data_directory):
        raise PghaError(
            f"{data_directory}/pg_wal is a mount point, but the configured WAL directory is {directory}.",
            next_step="mount that disk at the new path first, or leave postgresql_wal_directory unset",
        )
    if directory.is_relative_to(data_directory) or data_directory.is_relative_to(directory):
        raise PghaError(
            f"The WAL directory {directory} and the data directory {data_directory} are nested.",
            next_step="set postgresql_wal_directory to a separate directory",
        )
    if has_data(data_directory) and contents(directory):
        raise PghaError(
            f"{directory} holds WAL that does not belong to {data_directory}.",
            next_step="set postgresql_wal_directory to an empty directory, or move those files away",
        )
    return directory


def move_out(directory: Path, old_data: Path) -> None:
    """Move the old WAL into the old data directory, which may be on another disk. Idempotent."""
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
    """Move a clone's WAL to its final location. Idempotent."""
    staging = directory / STAGING
    if staging.exists():
        for one in sorted(staging.iterdir()):
            one.rename(directory / one.name)
        staging.rmdir()
