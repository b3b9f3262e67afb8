# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Swaps a verified clone with the old data directory, which is moved aside, not deleted (S4).

Every step is idempotent, so the next run completes a swap that was interrupted at any point. The old data goes to
``<data>.pgha-old-<UTC time>`` and each old tablespace to ``<its directory>/pgha-old-<UTC time>``. The old data
directory's links are updated, so that it remains usable.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...common.files import exchange, sync
from ...runtime.records import write_json
from ..config import inherited
from ..pgdata import beside, in_service, in_use, is_placeholder, record
from ..wal import wal_directory
from .clone import TABLESPACE_COPY, links

KEPT = "pgsql_tmp.pgha-kept"
"""Holds the files of a moved-aside tablespace. This prefix is the only way to keep pg_rewind from copying them."""


def relink(link: Path, target: Path) -> None:
    """Replace a link atomically."""
    fresh = link.with_name(f"{link.name}.pgha")
    fresh.unlink(missing_ok=True)
    fresh.symlink_to(target)
    fresh.replace(link)
    sync(link.parent)


def _place_tablespace(link: Path, copy: Path, aside_name: str) -> None:
    """Move a cloned tablespace into its directory. Its link is changed last and marks the step as done."""
    directory = copy.parent
    for part in sorted(copy.iterdir()) if copy.exists() else []:
        # Replace only what the clone contains: another major version may use the same directory.
        present = directory / part.name
        if present.exists():
            aside = directory / aside_name / KEPT
            aside.parent.mkdir(mode=0o700, exist_ok=True)
            aside.mkdir(mode=0o700, exist_ok=True)
            present.rename(aside / part.name)
        part.rename(present)
    if copy.exists():
        copy.rmdir()
    sync(directory)
    relink(link, directory)


def _relink_old_tablespaces(old: Path, aside_name: str) -> None:
    """Point the links of the moved-aside data directory at its moved-aside tablespaces."""
    for link, target in links(old).items():
        if (aside := target / aside_name).is_dir():
            # A swap that 0.2.0 has begun has no KEPT.
            relink(link, aside / KEPT if (aside / KEPT).is_dir() else aside)


def _exchange(one: Path, other: Path) -> None:
    """Swap two directories atomically.

    A crash between two renames would leave the node without a data directory. In that state the resource agent of
    Debian 13 fails even to stop, and Pacemaker fences the node repeatedly.
    """
    try:
        exchange(one, other)
    except OSError as error:
        raise PghaError(
            f"{one} and {other} could not be exchanged.",
            said=error.strerror,
            next_step="use a file system that supports RENAME_EXCHANGE, such as ext4, xfs or btrfs, and a data "
            "directory that is not a mount point",
        ) from error


def _set_aside(before: Path, old: Path) -> None:
    """Give the previous data directory its moved-aside name, or remove it if it is only a placeholder."""
    if before.exists() and is_placeholder(before):
        shutil.rmtree(before)
    elif before.exists():
        before.rename(old)


def _update_journal(data_directory: Path, journal: dict[str, Any], **changes: Any) -> None:
    journal.update(changes)
    write_json(beside(data_directory, "clone.json"), journal)


def _exchange_entries(checked: Path, data_directory: Path, entries: Mapping[str, int]) -> None:
    """Swap the contents of two directories except pg_wal, because a mount point would move with its parent.

    :param entries: the clone's entries with their inodes, which show whether each has been swapped.
    """
    # standby.signal goes first, so that a mixture of the two never starts as a primary.
    for name in sorted(entries, key=lambda name: name != "standby.signal"):
        place = data_directory / name
        if not os.path.lexists(place):
            (checked / name).rename(place)
        elif place.lstat().st_ino != entries[name]:
            _exchange(checked / name, place)
    for place in sorted(data_directory.iterdir()):
        if place.name not in (*entries, "pg_wal"):
            place.rename(checked / place.name)
    if (checked / "pg_wal").is_symlink():
        (checked / "pg_wal").unlink()
    sync(data_directory)


def _place_wal(data_directory: Path, old: Path, journal: dict[str, Any]) -> None:
    """Replace the old WAL in a separate WAL directory with the clone's."""
    directory = Path(journal["wal_directory"])
    if not journal.get("old_wal_aside"):
        wal_directory.move_out(directory, old)
        sync(directory)
        _update_journal(data_directory, journal, old_wal_aside=True)
    wal_directory.move_in(directory)
    sync(directory)
    if (data_directory / "pg_wal").is_symlink():
        relink(data_directory / "pg_wal", directory)


def put_backup_in_place(data_directory: Path, config_directory: Path) -> str:
    """Like :func:`put_in_place`, for the backup of another server, whose settings this node inherits."""
    inherited.restore(beside(data_directory, "checked"), config_directory)
    return put_in_place(data_directory)


def put_in_place(data_directory: Path) -> str:
    """Swap the verified clone in; return the path of the old data, or "" if there was none.

    The swap comes first. Before it the live data is unchanged. After it the clone is live and complete, including its
    tablespaces, and the remaining steps only rename.

    :raises PghaError: PostgreSQL was started on the old data, for example by a reboot, and would keep using it.
    """
    checked, journal = beside(data_directory, "checked"), record(data_directory)
    aside_name = f"pgha-old-{journal['stamp']}"
    old = beside(data_directory, f"old-{journal['stamp']}")
    if not in_service(data_directory):
        if in_use(data_directory):
            raise PghaError(
                f"PostgreSQL was started in {data_directory} during the clone; nothing was replaced.",
                next_step="stop PostgreSQL and run this again, which repeats the clone",
            )
        if wal_directory.is_mounted(data_directory):
            # From here on the directory counts as an unfinished clone, which the cluster manager does not start.
            entries = {one.name: one.lstat().st_ino for one in checked.iterdir() if one.name != "pg_wal"}
            _update_journal(data_directory, journal, inode=data_directory.stat().st_ino, entries=entries)
        elif data_directory.exists():
            _exchange(checked, data_directory)
        else:
            checked.rename(data_directory)
        sync(data_directory.parent)
    if "entries" in journal and checked.exists():
        _exchange_entries(checked, data_directory, journal["entries"])
    _set_aside(checked, old)
    if "wal_directory" in journal:
        _place_wal(data_directory, old, journal)
    for link, target in links(data_directory).items():
        if target.name == TABLESPACE_COPY:
            _place_tablespace(link, target, aside_name)
    _relink_old_tablespaces(old, aside_name)
    sync(data_directory.parent)
    moved = str(old) if old.exists() else ""
    _update_journal(data_directory, journal, in_place=True, moved_aside=moved)
    return moved


def mark_standby(data_directory: Path) -> None:
    """Create standby.signal, so that a manual start yields a standby (S2)."""
    signal = data_directory / "standby.signal"
    signal.touch(mode=0o600)
    sync(signal)
    sync(data_directory)


def drop_older(data_directory: Path, keep: int, spared: Collection[str] = ()) -> list[str]:
    """Remove all but the newest ``keep`` moved-aside directories, for an operator who has set that limit (S4).

    :param spared: the directories moved aside by this run. Their names may sort as older if the clock is wrong.
    """
    moved = sorted(data_directory.parent.glob(f"{data_directory.name}.pgha-old-*"))
    dropped = [one for one in moved if str(one) not in spared][: max(len(moved) - keep, 0)]
    for directory in dropped:
        own = directory.name.removeprefix(f"{data_directory.name}.")
        for target in links(directory).values():
            # A tablespace that was not moved aside with it is still live.
            aside = target.parent if target.name == KEPT else target
            if aside.name == own and aside.exists():
                shutil.rmtree(aside)
        shutil.rmtree(directory)
    return [str(directory) for directory in dropped]
