# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a clone can be created next to the data directory and swapped with it.

That requires PostgreSQL's user to own the parent directory, so a deploy changes its owner. A shared parent is refused:
a user who can write to / or /var/lib can replace other users' files and become root.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any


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
    if not parent.exists() or owned_by(parent, owner):
        return False
    # Not foreign: a tablespace, the archive, leftovers of an interrupted deploy, or a disk for one of these.
    foreign = [one for one in parent.iterdir() if not (owned_by(one, owner) or os.path.ismount(one))]
    return not all(_own(one.name, data_directory) for one in foreign)


def owned_by(path: Path, owner: str) -> bool:
    """Return whether a path belongs to a user, who may not exist."""
    try:
        return path.owner() == owner
    except (KeyError, FileNotFoundError):
        # An unknown UID, or a dangling link.
        return False
