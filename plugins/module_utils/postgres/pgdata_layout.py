# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a copy can be made beside a data directory, and take its place.

The directory above it has to belong to PostgreSQL's user for that, and so a deploy gives it away. Whoever may write to
/ or /var/lib can exchange what others have there, and become root.

This module util is private to the collection.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..common.errors import PghaError


def inspect(data_directory: Path, owner: str) -> dict[str, Any]:
    """Say what is in the way on this server.

    :param owner: the user of PostgreSQL, who may not exist yet.
    """
    return {
        "data_directory": str(data_directory),
        "shared": _shared(data_directory, owner),
        "mounted": os.path.ismount(data_directory),
        "beside": _beside(data_directory),
    }


def _own(name: str, data: Path) -> bool:
    """Tell whether a name in the directory above is of the data, a copy of them, or what a deploy puts there."""
    return name.split(".pgha-", maxsplit=1)[0] in (data.name, "lost+found", ".pgpass")


def _beside(data_directory: Path) -> list[str]:
    """Return what a file system that is mounted on the directory above would hide."""
    above = data_directory.parent
    found = sorted(one.name for one in above.iterdir() if not _own(one.name, data_directory)) if above.is_dir() else []
    return [*found, *(["a file system of its own"] if os.path.ismount(above) else [])]


def _shared(data_directory: Path, owner: str) -> bool:
    """Tell whether others have something in the directory above, and PostgreSQL does not own it."""
    above = data_directory.parent
    if not above.exists() or _owned(above, owner):
        return False
    # A tablespace, the archive, or what a deploy that did not end has made; and a disk for one of them.
    foreign = [one for one in above.iterdir() if not (_owned(one, owner) or os.path.ismount(one))]
    return not all(_own(one.name, data_directory) for one in foreign)


def _owned(path: Path, owner: str) -> bool:
    try:
        return path.owner() == owner
    except (KeyError, FileNotFoundError):
        # Nobody has that number, or it is a link that leads nowhere.
        return False


def refuse_to_cover(found: Sequence[Mapping[str, Any]], covered: Collection[str]) -> None:
    """Refuse to mount the disk of a cluster over what somebody else has.

    :param found: what the discovery collected.
    :param covered: the servers on which it is going to be mounted on the directory above the data for the first time.
    :raises PghaError: with where else the data may be.
    """
    for one in found:
        ground = (one.get("postgres") or {}).get("ground") or {}
        if one["name"] in covered and ground.get("beside"):
            above = Path(ground["data_directory"]).parent
            raise PghaError(
                f"On {one['name']} the disk would be mounted on {above}, over {', '.join(ground['beside'])}.",
                expected="a directory that holds nothing but the data",
                next_step="move that elsewhere; or set postgresql_data_directory to a place that nobody uses, such as "
                f"{above.parent}/pgha/main. Nothing was changed.",
            )


def refuse(found: Sequence[Mapping[str, Any]], kept: Collection[str]) -> None:
    """Refuse a place where no copy can be made.

    :param found: what the discovery collected.
    :param kept: the servers whose data the cluster knows already. They are not given up for being a mount point.
    :raises PghaError: with how to make room.
    """
    for one in found:
        ground = (one.get("postgres") or {}).get("ground") or {}
        data = ground.get("data_directory", "")
        if ground.get("shared"):
            above = Path(data).parent
            raise PghaError(
                f"The data of PostgreSQL on {one['name']} would be in {data}, and others have files in {above}: copies "
                f"are made beside the data, and {above} would have to belong to postgres.",
                next_step=f"`chown postgres {above}`, if all that is there is PostgreSQL's; or set "
                f"postgresql_data_directory to one that is further down, such as {data}/main. Data that is there has "
                "to be moved first: docs/runbooks/deploy.md. Nothing was changed.",
            )
        if ground.get("mounted") and one["name"] not in kept:
            raise PghaError(
                f"{data} on {one['name']} is a mount point: a copy of the primary could never take its place.",
                next_step=f"set postgresql_data_directory to a directory in it, such as {data}/main. Data that is "
                "there has to be moved first: docs/runbooks/deploy.md. Nothing was changed.",
            )


look = inspect  # FORMER
