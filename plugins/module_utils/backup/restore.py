# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of ``restore.yml`` on the node that becomes the primary.

The journal ``<data>.pgha-restore.json`` holds the phase, from which a second run continues:

- ``recovered``: the copy is complete beside the live data. A second run recovers again.
- ``stopping``: the cluster is being stopped, and the copy swapped in.
- ``swapped``: the restored data is in place.
- ``started``: it is the primary; the standbys are being cloned.
"""

from __future__ import annotations

import itertools
import re
import time
from collections.abc import Callable
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.wait import wait_until
from ..postgres import pgdata
from ..postgres.config import private_instance
from ..postgres.contents import subscriptions
from ..postgres.gateway import Session
from ..postgres.rebuild.clone import locked, seal, utc_stamp
from ..postgres.rebuild.pgdata_swap import put_backup_in_place, put_in_place
from ..runtime.records import stored, write_json
from . import half_done, restore_points
from .catalog import BackupSet
from .config import BackupConfig
from .health import RECOVERED, RESTORE_JOURNAL, check, is_primary
from .pgbackrest import Archive, PgBackRest, Progress, brief
from .restore_plan import RestorePlan, new_history, plan
from .scratch import NotReachedError, Scratch
from .staging import move_wal, refuse_obstacles, staged, wal_directory_of
from .target import LATEST, UNTOUCHED, Target, shown

STOPPING, SWAPPED = "stopping", "swapped"
ARCHIVE_SECONDS = 120.0
_LAST_COMMIT = re.compile("last completed transaction was at log time (.*)")


def journal_of(config: BackupConfig) -> dict[str, Any]:
    """Return the journal; empty if no restore is in progress."""
    return stored(pgdata.beside(config.data, RESTORE_JOURNAL))


def _record(config: BackupConfig, **changes: Any) -> None:
    write_json(pgdata.beside(config.data, RESTORE_JOURNAL), journal_of(config) | changes)


def _is_live(config: BackupConfig, tool: PgBackRest) -> bool:
    """Return whether this node is the primary of the database in the repository."""
    control = pgdata.control(config.data, config.instance.binaries) if is_primary(config.data) else None
    return control is not None and control.system_identifier == tool.catalog().system_identifier


def archive_now(config: BackupConfig, tool: PgBackRest) -> list[str]:
    """Have the primary archive its current WAL, after a commit: recovery ends at a time only if it sees a later one."""
    try:
        with Session(options="-c synchronous_commit=local", **config.instance.login()) as session:
            session.ask("SELECT pg_logical_emit_message(true, 'pgha', 'restore')")
            ((segment,),) = session.ask("SELECT pg_walfile_name(pg_switch_wal())")
        # Not `pgbackrest check`, which fails while any node is down.
        done = config.data / "pg_wal" / "archive_status" / f"{segment}.done"
        wait_until(done.exists, time.monotonic() + ARCHIVE_SECONDS, f"{segment} is archived", 0.05)
        check(config, tool)
    except PghaError as error:
        return [f"The primary could not archive its latest WAL, so the restore cannot include it: {brief(error)}"]
    return []


def describe(config: BackupConfig, tool: PgBackRest, target: Target) -> dict[str, Any]:
    """Check the target and the disk space; return the ``phase`` to continue from, and ``lines`` for the operator."""
    journal = journal_of(config)
    if (phase := journal.get("phase", RECOVERED)) != RECOVERED:
        if journal["target"] != asdict(target):
            raise PghaError(
                f"The restore to {journal['shown']} was interrupted.",
                next_step="complete it with the same target first, then restore again",
            )
        return {
            "phase": phase,
            "lines": [f"The interrupted restore to {target} is completed.", *journal.get("subscriptions", [])],
        }
    live = _is_live(config, tool)
    lines = archive_now(config, tool) if live else []
    planned = plan(config, tool, target)
    backup = planned.backups[0]
    if not any(pgdata.beside(config.data, name).exists() for name in ("clone", "checked")):
        # Otherwise the space is checked once those leftovers are removed.
        refuse_obstacles(config, tool, backup)
    lines.append(f"{backup.label} of {shown(backup.finished)} ({backup.size // 2**20} MB) is recovered to {target}.")
    lines += tool.bad_pages(backup)
    if planned.reach.gap:
        lines.append(f"That fails if the target is later than this gap: {planned.reach.gap}.")
    lines.append(discarded(target, other_data=not live and pgdata.has_data(config.data)))
    return {"phase": "", "lines": lines}


def discarded(target: Target, *, other_data: bool) -> str:
    """Say what a restore gives up.

    :param other_data: the node has data, but is not the running primary of the database in the repository.
    """
    commits = "every commit that is not in the archive now" if target.kind == LATEST else f"every commit after {target}"
    if target.timeline:
        commits += f", and every commit on a timeline that does not lead to timeline {target.timeline}"
    if other_data:
        return f"DISCARDED: the data that the nodes hold now, and {commits}."
    return f"DISCARDED: {commits}, in all databases."


class EarlierPointError(Exception):
    """The restore point is before the newest backup, and after this one."""

    def __init__(self, backup: BackupSet) -> None:
        super().__init__(backup.label)
        self.backup = backup


def _search_earlier(scratch: Scratch, planned: RestorePlan) -> None:
    """Only a restore point has more than one candidate."""
    tool = scratch.tool
    for later, backup in itertools.pairwise(planned.backups):
        history = Archive(tool, tool.catalog(pgdata.major_version(scratch.config.instance.binaries))).history(
            planned.timeline
        )
        if planned.target.value in restore_points.between(
            tool, scratch.place, history, (backup, later), scratch.progress
        ):
            raise EarlierPointError(backup)


Prepare = Callable[[Path], list[str]]
"""Changes the recovered copy, given its socket directory, and returns lines for the operator."""


def last_commit(own: Path) -> str:
    """Return a sentence about where the recovery of a private instance has ended."""
    commit = _LAST_COMMIT.search((own / "log").read_text(encoding="utf-8", errors="replace"))
    return f"The last commit is of {commit[1]}." if commit else "There is no commit after the backup."


def not_reached(planned: RestorePlan, error: NotReachedError) -> PghaError:
    """Return the error for the operator."""
    return PghaError(
        f"Recovery did not reach {planned.target}: {planned.reach.gap or 'the archive ends before'}. {UNTOUCHED}",
        said=error.said,
        next_step="check its spelling, or choose an earlier target or latest",
    )


def _recover_from(
    config: BackupConfig, tool: PgBackRest, planned: RestorePlan, prepare: Prepare, progress: Progress
) -> tuple[int, list[str]]:
    began, backup = time.monotonic(), planned.backups[0]
    with staged(config, tool, backup, progress) as scratch:
        scratch.restore(backup, planned.timeline)
        move_wal(scratch)
        target, notes = half_done.sound_target(scratch, planned)
        try:
            with scratch.recovered(planned.timeline, target.settings()) as own:
                planned.refuse_early_end(scratch.place)
                notes += half_done.reopen(scratch, planned, own)
                last, prepared = last_commit(own), [*notes, *prepare(own)]
        except NotReachedError:
            _search_earlier(scratch, planned)
            raise
        history = new_history(scratch.place)
        # The private instance archived nothing.
        (scratch.place / "pg_wal" / "archive_status" / f"{history.timeline:08X}.history.ready").touch()
    origin = {"stamp": utc_stamp(), "source": backup.label, "system_identifier": planned.system_identifier}
    seal(config.data, origin, wal_directory_of(config))
    end, seconds = history.switches[-1].lsn, time.monotonic() - began
    return history.timeline, [f"{backup.label} was recovered to LSN {end} in {seconds:.1f} s. {last}", *prepared]


def recover_beside(
    config: BackupConfig, tool: PgBackRest, planned: RestorePlan, prepare: Prepare, progress: Progress
) -> tuple[int, list[str]]:
    """Create ``<data>.pgha-checked``; return its timeline, and a line about it before those of ``prepare``."""
    try:
        try:
            return _recover_from(config, tool, planned, prepare, progress)
        except EarlierPointError as earlier:
            return _recover_from(config, tool, replace(planned, backups=[earlier.backup]), prepare, progress)
    except NotReachedError as error:
        raise not_reached(planned, error) from error


def _disable_subscriptions(own: Path) -> list[str]:
    with Session(**private_instance.login(own)) as session:
        return subscriptions.disable(session)


def recover(config: BackupConfig, tool: PgBackRest, target: Target, progress: Progress) -> list[str]:
    """Restore and recover beside the live data."""
    with locked(config.data):
        if journal_of(config).get("phase", RECOVERED) != RECOVERED:
            raise PghaError("Another restore is stopping or starting the cluster.", next_step="run restore.yml again")
        planned = plan(config, tool, target)
        timeline, lines = recover_beside(config, tool, planned, _disable_subscriptions, progress)
        known = {"timeline": timeline, "system_identifier": planned.system_identifier}
        _record(config, phase=RECOVERED, target=asdict(target), shown=str(target), subscriptions=lines[1:], **known)
    return lines


def _refuse_overtaken(config: BackupConfig, journal: dict[str, Any]) -> None:
    """Two timelines with one number could not be told apart, in the archive or by a standby."""
    control = pgdata.control(config.data, config.instance.binaries)
    same = control is not None and control.system_identifier == journal["system_identifier"]
    overtaken = same and control is not None and control.reached_timeline >= journal["timeline"]
    if overtaken or not pgdata.beside(config.data, "checked").exists():
        pgdata.beside(config.data, RESTORE_JOURNAL).unlink()
        raise PghaError(
            f"The cluster has changed its timeline or cloned this node since the copy was recovered. {UNTOUCHED}",
            next_step="check with the status playbook that archiving works, and run restore.yml again",
        )


def advance(config: BackupConfig, phase: str) -> list[str]:
    """Enter a phase; after ``started`` comes ``complete``, which removes the journal."""
    journal, lines = journal_of(config), []
    if phase == "complete":
        pgdata.beside(config.data, RESTORE_JOURNAL).unlink(missing_ok=True)
        return []
    if not journal:
        raise PghaError("No restored copy is ready on this node.", next_step="run restore.yml again")
    if phase == STOPPING and not pgdata.in_service(config.data):
        _refuse_overtaken(config, journal)
    if phase == SWAPPED:
        with locked(config.data):
            # New servers hold an empty cluster. The others keep the settings that they have now.
            control = pgdata.control(config.data, config.instance.binaries)
            if control is None or control.system_identifier != journal["system_identifier"]:
                old = put_backup_in_place(config.data, config.instance.config)
            else:
                old = put_in_place(config.data)
            if old:
                lines.append(f"The previous data is in {old}. Delete it when you no longer need it.")
    _record(config, phase=phase)
    return lines
