# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the configuration and the data of a node to the new version. Runs as postgres; every step is idempotent."""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path

from ..common.files import edit, sync, write_atomically
from ..postgres import pgdata
from ..postgres.config import auto_conf
from ..postgres.rebuild.clone import links
from ..postgres.wal import wal_directory
from .places import Upgrade


def repoint_file(upgrade: Upgrade, path: Path) -> None:
    """Replace the old version's paths in a file, if it exists."""
    if path.is_file():
        edit(path, upgrade.repoint)


def copy_configuration(upgrade: Upgrade) -> None:
    """Give the new version the configuration of the old one, with the operator's own files."""
    drafts = shutil.ignore_patterns(".*")
    shutil.copytree(upgrade.old.config, upgrade.new.config, symlinks=True, dirs_exist_ok=True, ignore=drafts)
    for path in upgrade.new.config.rglob("*.conf"):
        repoint_file(upgrade, path)


def _old_wal(upgrade: Upgrade, directory: Path) -> Path:
    return directory / f"pgha-v{upgrade.old.version}"


def _move_wal(upgrade: Upgrade) -> None:
    """Put the new WAL into a separate WAL directory. The old WAL stays on that disk, so this takes no time."""
    own, directory = upgrade.staging / "pg_wal", wal_directory.present(upgrade.retired)
    if directory is None or own.is_symlink():
        return
    aside = _old_wal(upgrade, directory)
    if not aside.exists():
        draft = aside.with_suffix(".moving")
        draft.mkdir(mode=0o700, exist_ok=True)
        for one in wal_directory.contents(directory):
            one.rename(draft / one.name)
        draft.rename(aside)
    if own.exists():
        shutil.copytree(own, directory, dirs_exist_ok=True)
        os.sync()
        shutil.rmtree(own)
    own.symlink_to(directory)


def switch_data(upgrade: Upgrade) -> None:
    """Retire the old data directory, and put the new one in its place."""
    old, staging = upgrade.old.data, upgrade.staging
    if staging.exists():
        if not upgrade.retired.exists():
            auto_conf.replace(staging, upgrade.repoint(auto_conf.read(old)))
            # As pg_upgrade does on the primary: the old version would corrupt the files that they share.
            if (control := old / "global" / "pg_control").exists():
                control.rename(control.with_suffix(".old"))
            old.rename(upgrade.retired)
        _move_wal(upgrade)
        staging.rename(upgrade.new.data)
        sync(upgrade.new.data.parent)
    # The resource agent keeps the standby's connection in a file of its own.
    main = (upgrade.new.config / "postgresql.conf").read_text(encoding="utf-8", errors="replace")
    for included in re.findall(r"(?m)^\s*include\s*=?\s*'(/[^']+)'", main):
        repoint_file(upgrade, Path(included))


def switch_placeholder(upgrade: Upgrade) -> None:
    """Update the empty data directory below the mount point, on a node that does not have the disk."""
    if upgrade.new.data.exists() and pgdata.is_placeholder(upgrade.new.data):
        write_atomically(upgrade.new.data / "PG_VERSION", f"{upgrade.new.version}\n", 0o600)


def clear_live_directories(upgrade: Upgrade) -> None:
    """Take the old version's files out of the tablespaces and the WAL directory, where pg_rewind would copy them.

    Those in a tablespace are links to the live tables, and catalogs that no longer describe them.
    """
    for target in links(upgrade.retired).values():
        for directory in pgdata.version_directories(target, upgrade.old.version):
            shutil.rmtree(directory)
    if (wal := wal_directory.present(upgrade.retired)) and (old_wal := _old_wal(upgrade, wal)).exists():
        # It may hold segments that were never archived.
        shutil.copytree(old_wal, upgrade.retired / "pg_wal.old", dirs_exist_ok=True)
        os.sync()
        shutil.rmtree(old_wal)
