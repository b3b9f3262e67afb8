# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks do with the backups of a node. Those that call no ``pgha-backup`` run as ``postgres``."""

from __future__ import annotations

from typing import Any, Literal

from ..common.calls import Result, acts, reads
from ..common.errors import PghaError
from ..common.runner import output_of, run
from ..postgres import pgdata
from ..runtime import detached
from ..runtime.progress import last_line
from . import new_cluster, restore
from .config import config_of, load
from .job import PROGRAM, Job
from .pgbackrest import SETTLE_SECONDS, PgBackRest
from .take import ensure_stanza
from .target import Target

WAIT_SECONDS = 10.0
COMMAND_SECONDS = 3600.0


@acts
def run_job(stanza: str, arguments: list[str], job: str, *, check_mode: bool) -> Result:
    """Start or follow ``pgha-backup`` as a transient unit.

    :param job: a value that no earlier job had. One run of a playbook may have several jobs.
    """
    if check_mode:
        return {"changed": True, "lines": []}
    only_reads = arguments[0] == "search" or "--check" in arguments
    return {"changed": not only_reads, **Job(load(stanza), arguments, job, run).follow(WAIT_SECONDS)}


def _pgha_backup(stanza: str, verb: str) -> str:
    return output_of([PROGRAM, stanza, verb], f"pgha-backup {verb} has failed.", timeout=COMMAND_SECONDS).strip()


@acts
def update_status(stanzas: list[str]) -> Result:
    """Check the repositories now, as a timer does each minute. It also records the names of the tables."""
    for stanza in stanzas:
        _pgha_backup(stanza, "check")
    return {}


@reads
def archive_current_wal(stanza: str) -> Result:
    """Make the primary archive its current WAL file. If that fails, what is in the archive can still be read."""
    problem = _pgha_backup(stanza, "archive")
    return {"warnings": [problem] if problem else []}


def _count_backups(tool: PgBackRest, *, check_mode: bool) -> Result:
    catalog = tool.catalog()
    if not catalog.archive_id and not check_mode:
        raise PghaError(
            "This node does not see the stanza that the primary has created.",
            next_step="mount the same file system at the path of pgha_backup on every node, and run this again",
        )
    return {"backups": len(catalog.backups), "warnings": tool.warnings}


@acts
def create_stanza(stanza: str, *, upgrade: bool = False, check_mode: bool) -> Result:
    """Create the stanza on the primary. Refuse one of another database, unless it is to be upgraded."""
    tool = PgBackRest(stanza)
    changed = ensure_stanza(load(stanza), tool, upgrade=upgrade, check_mode=check_mode)
    return {"changed": changed, **_count_backups(tool, check_mode=check_mode)}


@reads
def require_stanza(stanza: str, *, check_mode: bool) -> Result:
    """Fail unless this node sees the stanza."""
    return _count_backups(PgBackRest(stanza), check_mode=check_mode)


@reads
def plan_restore(stanza: str, target: Target) -> Result:
    """Check the target and the disk space. A running primary archives its current WAL file."""
    tool = PgBackRest(stanza, settle_seconds=SETTLE_SECONDS)
    return {**restore.describe(load(stanza), tool, target), "warnings": tool.warnings}


@acts
def advance_restore(stanza: str, phase: Literal["stopping", "swapped", "started", "complete"]) -> Result:
    """Record the phase from which a second run continues. For ``swapped``, exchange the copy with the data first."""
    return {"changed": True, "lines": restore.advance(load(stanza), phase)}


@acts
def copy_cluster(
    settings: dict[str, Any], repository: dict[str, Any], target: Target, token: str, *, check_mode: bool
) -> Result:
    """Recover another cluster's backup as the first data of this one. It only reads that repository.

    :param settings: the stanza of the source, and this node's directories as in the settings of ``pgha-backup``.
    :param repository: the options of pgBackRest.
    """
    if check_mode:
        return {"changed": True, "lines": []}
    config = config_of(settings)

    def job() -> Result:
        return {"lines": new_cluster.copy(config, repository, target)}

    base, key = pgdata.beside(config.data, "copy"), f"{config.stanza} {target}"
    if (found := detached.follow(base, key, job, WAIT_SECONDS, token)) is None:
        return {"changed": True, "finished": False, "progress": last_line(pgdata.beside(config.data, "progress"))}
    return {"changed": True, **found}
