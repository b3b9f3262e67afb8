# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a backup, and creates the stanza.

This module util is private to the collection.
"""

from __future__ import annotations

import time

from ..common.errors import PghaError
from ..postgres import pgdata
from .catalog import BackupSet
from .config import BackupConfig
from .pgbackrest import Archive, PgBackRest, PgBackRestError, Progress

NO_STANDBY = (27, 56, 68)
"""Exit statuses of pgBackRest: no host for a standby, no connection to one, and a standby that does not catch up."""
TYPES = {"full": "full", "differential": "diff", "incremental": "incr"}


def ensure_stanza(config: BackupConfig, tool: PgBackRest, *, upgrade: bool, check_mode: bool) -> bool:
    """Make the repository accept this node's database; return whether it had to be changed.

    :param upgrade: the database is a new major version of the one in the repository.
    :raises PghaError: the repository belongs to another database.
    """
    catalog, control = tool.catalog(), pgdata.control(config.data, config.binaries)
    if control is None:
        raise PghaError(f"The control data in {config.data} cannot be read.")
    if catalog.system_identifier == control.system_identifier:
        return False
    if catalog.archive_id and not upgrade:
        raise PghaError(
            f"The stanza {config.stanza} of the repository belongs to another database (system identifier "
            f"{catalog.system_identifier}; this one has {control.system_identifier}). The repository is unchanged.",
            next_step="to bring that database back, run restore.yml; otherwise set another path in pgha_backup",
        )
    if not check_mode:
        tool.must("stanza-upgrade" if catalog.archive_id else "stanza-create")
    return True


def _backup(config: BackupConfig, tool: PgBackRest, kind: str, progress: Progress) -> str:
    began = time.monotonic()
    words, source = ["backup", f"--type={TYPES[kind]}"], "a standby" if config.standbys else "the primary"
    try:
        tool.copy([*words, *["--backup-standby"] * config.standbys], f"{kind} backup", progress)
    except PgBackRestError as error:
        if not config.standbys or error.code not in NO_STANDBY:
            raise
        source = "the primary, because no standby was available"
        tool.copy(words, f"{kind} backup", progress)
    made = tool.catalog().backups[-1]
    return f"{made.label}: {kind} backup of {made.size // 2**20} MB in {time.monotonic() - began:.1f} s, from {source}."


def take(config: BackupConfig, tool: PgBackRest, wanted: str, progress: Progress) -> list[str]:
    """Take a backup, from a standby if one works, and expire the old ones. After a gap it is a full one."""
    catalog = tool.catalog()
    if wanted == "full" or not catalog.backups:
        return [_backup(config, tool, "full", progress)]

    def gap_after(backup: BackupSet) -> str:
        return Archive(tool, catalog).reach(backup).gap

    lines = [] if gap_after(catalog.backups[-1]) else [_backup(config, tool, wanted, progress)]
    # Again, because WAL that was dropped shows as a gap only once later WAL is archived, as that of a backup is.
    if (gap := gap_after(catalog.backups[-1])) or not lines:
        lines += [
            f"The backup is a full one, because {gap or 'WAL was missing'}.",
            _backup(config, tool, "full", progress),
        ]
    return lines
