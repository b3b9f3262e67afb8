# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrades a standby without a copy of the data. Runs as postgres.

This is the method of PostgreSQL's manual (pg_upgrade, "Upgrade streaming replication standby servers"), without rsync,
which would need a login between the nodes. The primary packs the files that pg_upgrade has created, and lists those
that it has linked. The standby unpacks the former, and links its own copies of the latter.
"""

from __future__ import annotations

import io
import json
import os
import re
import shutil
import tarfile
import time
from collections.abc import Iterator
from pathlib import Path

from ..common.errors import PghaError
from ..common.wait import wait_until
from ..postgres.pgdata import version_directories
from ..postgres.rebuild.clone import links
from ..postgres.rebuild.pgdata_swap import mark_standby
from . import catalogs
from .link import control_of, stop
from .places import Upgrade

LINKS = "pgha-links.json"
REPLAY_SECONDS = 30.0


def _walk(data: Path, version: int) -> Iterator[Path]:
    """Yield all directories and files of one version, including those in its tablespaces, parents first."""
    tops = [data, *(one for link in links(data) for one in version_directories(link, version))]
    for top in tops:
        for directory, _below, files in os.walk(top):
            yield Path(directory)
            yield from (Path(directory, name) for name in files)


def _identity(path: Path) -> tuple[int, int]:
    seen = path.stat()
    return seen.st_dev, seen.st_ino


def pack(upgrade: Upgrade, bundle: Path) -> None:
    """Write what the standbys need."""
    old, staging = upgrade.old.data, upgrade.staging
    known = {_identity(one): str(one.relative_to(old)) for one in _walk(old, upgrade.old.version)}
    linked = {}
    with tarfile.open(bundle, "w:gz", compresslevel=1) as archive:
        for path in _walk(staging, upgrade.new.version):
            name = str(path.relative_to(staging))
            if (source := known.get(_identity(path))) is not None:
                linked[name] = source
            else:
                archive.add(path, name, recursive=False)
        listing = tarfile.TarInfo(LINKS)
        content = json.dumps(linked).encode()
        listing.size = len(content)
        archive.addfile(listing, io.BytesIO(content))


def _may_lack(old: Path) -> bool:
    """A standby has no data of unlogged tables, and not always the maps and the empty last segments."""
    return bool(re.search("[._]", old.name)) or old.with_name(f"{old.name}_init").exists()


def unpack(upgrade: Upgrade, bundle: Path) -> None:
    """Build the new data directory of a stopped standby."""
    old, staging = upgrade.old.data, upgrade.staging
    (staging / "pg_tblspc").mkdir(mode=0o700, parents=True)
    for link, target in links(old).items():
        (staging / "pg_tblspc" / link.name).symlink_to(target)
    with tarfile.open(bundle, "r|gz") as archive:
        for member in archive:
            if member.isdir():
                (staging / member.name).mkdir(mode=0o700, exist_ok=True)
            elif source := archive.extractfile(member):
                with (staging / member.name).open("wb") as file:
                    shutil.copyfileobj(source, file)
    for name, before in json.loads((staging / LINKS).read_text(encoding="utf-8")).items():
        if (old / before).exists():
            (staging / name).hardlink_to(old / before)
        elif not _may_lack(old / before):
            raise PghaError(f"The standby lacks {old / before}.", next_step="clone it with rebuild_standby.yml")
    (staging / LINKS).unlink()
    mark_standby(staging)
    os.sync()


def receive(upgrade: Upgrade, bundle: Path, checkpoint: str) -> None:
    """Stop the standby at the primary's last checkpoint, and build its new data directory."""
    old = upgrade.old

    def replayed() -> bool:
        return bool(catalogs.ask(old, "SELECT pg_last_wal_replay_lsn() > %s::pg_lsn", (checkpoint,))[0][0])

    wait_until(replayed, time.monotonic() + REPLAY_SECONDS, "the standby has replayed the primary's shutdown", 0.05)
    stop(old, [])
    if (own := str(control_of(old).checkpoint_lsn)) != checkpoint:
        raise PghaError(f"The standby has stopped at the checkpoint {own}, and the primary at {checkpoint}.")
    unpack(upgrade, bundle)
