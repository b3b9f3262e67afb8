# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a backup, and creates the stanza."""

from __future__ import annotations

import re
import time
from collections.abc import Sequence

from ..common.errors import PghaError
from ..postgres import pgdata
from ..postgres.config import inherited
from .catalog import BackupSet
from .config import BackupConfig
from .pgbackrest import NODE_ANNOTATION, Archive, PgBackRest, PgBackRestError, Progress

NO_STANDBY = (27, 56, 68)
"""Exit statuses of pgBackRest: no host for a standby, no connection to one, and a standby that does not catch up."""
WAL_TIMEOUT = 82
"""That of WAL which is not archived in time, or not replayed by the standby."""
OLD_CHECKPOINT = "does not match pg_control timeline"
"""pgBackRest says this if it has connected before the first checkpoint after a promotion, which can take minutes."""
_BAD_PAGE = re.compile(r"(?:invalid page checksums? found|page misalignment) in file (?:([^/]+):)?/")
TYPES = {"full": "full", "differential": "diff", "incremental": "incr"}


def ensure_stanza(config: BackupConfig, tool: PgBackRest, *, upgrade: bool, check_mode: bool) -> bool:
    """Make the repository accept this node's database; return whether it had to be changed.

    :param upgrade: the database is a new major version of the one in the repository.
    :raises PghaError: the repository belongs to another database.
    """
    catalog, control = tool.catalog(), pgdata.control(config.data, config.instance.binaries)
    if control is None:
        raise PghaError(f"The control data in {config.data} cannot be read.")
    if not check_mode:
        inherited.save(config.instance.config, config.data)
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


def _record_node(config: BackupConfig, tool: PgBackRest, backups: Sequence[BackupSet]) -> None:
    """Only the warning says where a bad page was read. A backup that copies no bad page has the previous one's."""
    hosts = [found[1] or "" for found in map(_BAD_PAGE.search, tool.warnings) if found]
    earlier = not hosts and len(backups) > 1 and backups[-2].damaged
    if node := tool.damage(backups[-2])[0] if earlier else config.nodes.get(hosts[0], hosts[0]) if hosts else "":
        tool.must("annotate", f"--set={backups[-1].label}", f"--annotation={NODE_ANNOTATION}={node}")


def _copy(tool: PgBackRest, words: Sequence[str], kind: str, progress: Progress) -> None:
    try:
        tool.copy(words, f"{kind} backup", progress)
    except PgBackRestError as error:
        if OLD_CHECKPOINT not in (error.said or ""):
            raise
        # The start of that attempt has completed the checkpoint.
        tool.copy(words, f"{kind} backup", progress)


def _backup(config: BackupConfig, tool: PgBackRest, kind: str, progress: Progress) -> str:
    began = time.monotonic()
    words = ["backup", f"--type={TYPES[kind]}", "--no-expire-auto"]
    source = "a standby" if config.standbys else "the primary"
    try:
        _copy(tool, [*words, "--backup-standby"] if config.standbys else words, kind, progress)
    except PgBackRestError as error:
        behind = error.code == WAL_TIMEOUT and "standby" in (error.said or "")
        if not config.standbys or not (behind or error.code in NO_STANDBY):
            raise
        source = "the primary, because no standby was available"
        _copy(tool, words, kind, progress)
    catalog = tool.catalog()
    made = catalog.backups[-1]
    if made.damaged:
        _record_node(config, tool, catalog.backups)
        tool.warnings.append(
            f"{made.label} has pages with bad checksums, so no backup expires. Run the status playbook."
        )
    else:
        tool.copy(["expire"], "expiring old backups", progress)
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
