# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a clone can be created next to the data directory and swapped with it.

That requires PostgreSQL's user to own the parent directory, so a deploy changes its owner. A shared parent is refused:
a user who can write to / or /var/lib can replace other users' files and become root.

This module util is private to the collection.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..common.errors import PghaError


def inspect(data_directory: Path, owner: str) -> dict[str, Any]:
    """Return what would prevent a clone on this node.

    :param owner: PostgreSQL's user, which may not exist yet.
    """
    return {
        "data_directory": str(data_directory),
        "shared": _shared(data_directory, owner),
        "mounted": os.path.ismount(data_directory),
        "beside": _hidden_by_mount(data_directory),
    }


def _own(name: str, data: Path) -> bool:
    """Return whether an entry of the parent directory is the data, a clone of it, or a deployed file."""
    return name.split(".pgha-", maxsplit=1)[0] in (data.name, "lost+found", ".pgpass")


def _hidden_by_mount(data_directory: Path) -> list[str]:
    """Return what mounting a file system on the parent directory would hide."""
    parent = data_directory.parent
    found = (
        sorted(one.name for one in parent.iterdir() if not _own(one.name, data_directory)) if parent.is_dir() else []
    )
    return [*found, *(["a file system of its own"] if os.path.ismount(parent) else [])]


def _shared(data_directory: Path, owner: str) -> bool:
    """Return whether the parent directory has foreign entries and is not owned by PostgreSQL's user."""
    parent = data_directory.parent
    if not parent.exists() or _owned(parent, owner):
        return False
    # Not foreign: a tablespace, the archive, leftovers of an interrupted deploy, or a disk for one of these.
    foreign = [one for one in parent.iterdir() if not (_owned(one, owner) or os.path.ismount(one))]
    return not all(_own(one.name, data_directory) for one in foreign)


def _owned(path: Path, owner: str) -> bool:
    try:
        return path.owner() == owner
    except (KeyError, FileNotFoundError):
        # An unknown UID, or a dangling link.
        return False


def refuse_to_cover(found: Sequence[Mapping[str, Any]], covered: Collection[str]) -> None:
    """Refuse to mount the cluster's disk over unrelated files.

    :param found: the discovery results.
    :param covered: the nodes that will mount it on the data directory's parent for the first time.
    :raises PghaError: suggests another location.
    """
    for one in found:
        layout = (one.get("postgres") or {}).get("ground") or {}
        if one["name"] in covered and layout.get("beside"):
            parent = Path(layout["data_directory"]).parent
            raise PghaError(
                f"On {one['name']} the disk would be mounted on {parent}, over {', '.join(layout['beside'])}.",
                expected="a directory that contains only the data directory",
                next_step="move those files elsewhere, or set postgresql_data_directory to an unused path such as "
                f"{parent.parent}/pgha/main. Nothing was changed.",
            )


def refuse(found: Sequence[Mapping[str, Any]], kept: Collection[str]) -> None:
    """Refuse a data directory that a clone could not replace.

    :param found: the discovery results.
    :param kept: the nodes whose data already belongs to the cluster. For these a mount point is tolerated.
    :raises PghaError: explains how to fix the layout.
    """
    for one in found:
        layout = (one.get("postgres") or {}).get("ground") or {}
        data = layout.get("data_directory", "")
        if layout.get("shared"):
            parent = Path(data).parent
            raise PghaError(
                f"The data directory on {one['name']} would be {data}, but other users have files in {parent}: clones "
                f"are created next to the data directory, so postgres must own {parent}.",
                next_step=f"run `chown postgres {parent}` if everything there belongs to PostgreSQL, or set "
                f"postgresql_data_directory to a deeper path such as {data}/main. Move existing data "
                "first: see docs/runbooks/deploy.md. Nothing was changed.",
            )
        if layout.get("mounted") and one["name"] not in kept:
            raise PghaError(
                f"{data} on {one['name']} is a mount point, so a clone of the primary could not replace it.",
                next_step=f"set postgresql_data_directory to a subdirectory such as {data}/main. Move existing data "
                "first: see docs/runbooks/deploy.md. Nothing was changed.",
            )


look = inspect  # FORMER
