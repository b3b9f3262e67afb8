# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Putting a checked clone in the place of the old data (S4: moved aside, never removed before that).

Every step looks at what is there and does what is missing, so that the next run completes one that was cut off at any
point. The old data of a run goes to ``<data>.pgha-old-<UTC time>``, and of each tablespace to
``<its directory>/pgha-old-<UTC time>``; the old data directory's links follow, so that it stays whole.

This module util is private to the collection.
"""

from __future__ import annotations

import ctypes
import os
import shutil
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from . import wal_directory
from .clone import TABLESPACE_COPY, links, sync, write_json
from .pgdata import bare, beside, in_service, in_use, record


def _relink(link: Path, target: Path) -> None:
    """Replace a link in one step: a crash leaves the old one or the new one."""
    fresh = link.with_name(f"{link.name}.pgha")
    fresh.unlink(missing_ok=True)
    fresh.symlink_to(target)
    fresh.replace(link)
    sync(link.parent)


def _place_tablespace(link: Path, copy: Path, aside_name: str) -> None:
    """Bring one tablespace's copy to its directory; its link is changed last and tells that it is done."""
    directory = copy.parent
    for part in sorted(copy.iterdir()) if copy.exists() else []:
        # Only what the copy brings anew: another version's files may live in the same directory.
        present = directory / part.name
        if present.exists():
            aside = directory / aside_name
            aside.mkdir(mode=0o700, exist_ok=True)
            present.rename(aside / part.name)
        part.rename(present)
    if copy.exists():
        copy.rmdir()
    sync(directory)
    _relink(link, directory)


def _keep_whole(old: Path, aside_name: str) -> None:
    """Let the links of the data that was moved aside follow its tablespaces."""
    for link, target in links(old).items():
        if target.name != aside_name and (target / aside_name).is_dir():
            _relink(link, target / aside_name)


def _exchange(one: Path, other: Path) -> None:
    """Swap two directories in one step (renameat2(2), RENAME_EXCHANGE).

    Two renames would leave a moment without any data directory, and a crash in it a server without one. The resource
    agent of Debian 13 cannot even be stopped there, so that the cluster fences such a server again and again.
    """
    here, exchange = -100, 2
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.renameat2(here, os.fsencode(one), here, os.fsencode(other), exchange) != 0:
        number = ctypes.get_errno()
        raise PghaError(
            f"{one} and {other} could not be exchanged.",
            said=os.strerror(number),
            next_step="keep the data directory on a file system that can do it, such as ext4, xfs or btrfs, and let it "
            "not be a mount point itself",
        )


def _set_aside(before: Path, old: Path) -> None:
    """Give what was in service its name among the old ones; a bare directory is nothing to keep."""
    if before.exists() and bare(before):
        shutil.rmtree(before)
    elif before.exists():
        before.rename(old)


def _note(data_directory: Path, journal: dict[str, Any], **news: Any) -> None:
    journal.update(news)
    write_json(beside(data_directory, "clone.json"), journal)


def _exchange_entries(checked: Path, data_directory: Path, entries: Mapping[str, int]) -> None:
    """Swap the contents of two directories, all but pg_wal: a mount point would move with the directory above it.

    :param entries: the clone's, each with its inode, which tells on which side it is.
    """
    # First, so that no mixture of the two ever starts as a primary.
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
    """Replace the old WAL in a WAL directory by the clone's."""
    directory = Path(journal["wal_directory"])
    if not journal.get("old_wal_aside"):
        wal_directory.move_out(directory, old)
        sync(directory)
        _note(data_directory, journal, old_wal_aside=True)
    wal_directory.move_in(directory)
    sync(directory)
    if (data_directory / "pg_wal").is_symlink():
        _relink(data_directory / "pg_wal", directory)


def put_in_place(data_directory: Path) -> str:
    """Let the checked clone take the data directory's place; return where the old data went, empty without any.

    The exchange comes first. Before it nothing in service has changed; after it the clone is in service and whole, its
    tablespaces included, and the rest only gives everything its final name.

    :raises PghaError: PostgreSQL runs in the old data again, after a reboot for example: it would go on there.
    """
    checked, journal = beside(data_directory, "checked"), record(data_directory)
    aside_name = f"pgha-old-{journal['stamp']}"
    old = beside(data_directory, f"old-{journal['stamp']}")
    if not in_service(data_directory):
        if in_use(data_directory):
            raise PghaError(
                f"PostgreSQL was started in {data_directory} while its copy was made; nothing was replaced.",
                next_step="stop it, and run this again: the copy is made anew",
            )
        if wal_directory.is_mounted(data_directory):
            # From here on the directory counts as an unfinished clone, which the cluster does not start.
            entries = {one.name: one.lstat().st_ino for one in checked.iterdir() if one.name != "pg_wal"}
            _note(data_directory, journal, inode=data_directory.stat().st_ino, entries=entries)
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
    _keep_whole(old, aside_name)
    sync(data_directory.parent)
    moved = str(old) if old.exists() else ""
    _note(data_directory, journal, in_place=True, moved_aside=moved)
    return moved


def mark_standby(data_directory: Path) -> None:
    """Make sure that whoever starts this directory by hand gets a standby (S2)."""
    signal = data_directory / "standby.signal"
    signal.touch(mode=0o600)
    sync(signal)
    sync(data_directory)


def drop_older(data_directory: Path, keep: int, spared: Collection[str] = ()) -> list[str]:
    """Remove what was moved aside earlier, all but the newest; only called after a checked clone is in place (S4).

    :param spared: what was moved aside just now. Its name may say otherwise: it comes from a clock that may be wrong.
    """
    moved = sorted(data_directory.parent.glob(f"{data_directory.name}.pgha-old-*"))
    dropped = [one for one in moved if str(one) not in spared][: max(len(moved) - keep, 0)]
    for directory in dropped:
        own = directory.name.removeprefix(f"{data_directory.name}.")
        for target in links(directory).values():
            # A tablespace that was not moved aside with it is in service.
            if target.name == own and target.exists():
                shutil.rmtree(target)
        shutil.rmtree(directory)
    return [str(directory) for directory in dropped]
