# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a data directory can stream from the primary as it is, after a rewind, or only as a new clone.

Pure. Data is kept only if control data, WAL and timeline history prove that the primary has all of it, and the WAL
that comes next is available. A primary that did not shut down cleanly may hold WAL that it never sent.

pg_rewind is used only from a divergence point that both servers provably share. pg_rewind itself trusts timeline
numbers, but two servers that were promoted independently give the same number to different timelines.
"""

from __future__ import annotations

import enum
from dataclasses import dataclass, replace
from pathlib import Path

from ...common.errors import PghaError
from ..disk_space import room_advice
from ..model import HALF_REWOUND, Backup, Control, History, Lsn, Position, State

# States of a primary that did not shut down cleanly.
CRASHED_PRIMARY = frozenset({State.PRIMARY, State.CRASH_RECOVERY, State.STARTING, State.STOPPING})


class NoRoomError(PghaError):
    """A clone is needed, and does not fit beside the old data. Nothing was copied."""


class Decision(enum.Enum):
    """What the data directory needs."""

    KEEP = "keep"
    """It can stream as it is."""
    PREPARE = "prepare"
    """It can stream, but lacks standby.signal or its slot, or has conflicting settings in postgresql.auto.conf."""
    REWIND = "rewind"
    """Its changes after the divergence point must be undone."""
    FINISH = "finish"
    """It is a clone whose swap was interrupted."""
    CLONE = "clone"
    """It must be replaced."""


@dataclass(frozen=True)
class Target:
    """The data directory that is to become a standby.

    :ivar exists: it holds a database, not just the placeholder.
    :ivar running: a PostgreSQL process runs in it.
    :ivar control: its control data; None without a database or if they are unreadable.
    :ivar backup: the WAL range of a clone that has never been started. Its control data are still the primary's.
    :ivar wal_end: the end of the WAL of a stopped standby or clone, which may have received more than it replayed.
    :ivar wal_gone: the primary's error if it no longer has the next WAL.
    :ivar wal_archived: the primary no longer has the next WAL, but the backup repository does.
    :ivar history: the history of its timeline; None if there is no history file.
    :ivar half_rewound: pg_rewind started on it and did not finish.
    :ivar rewind_blocker: a finding that rules out pg_rewind.
    :ivar signal: it has a standby.signal.
    :ivar overrides: replication settings in postgresql.auto.conf that would override the cluster manager's.
    :ivar unfinished: it is a clone whose run was interrupted after the swap.
    :ivar obstacle: why it cannot be replaced; empty if it can.
    :ivar free_bytes: free space in its parent directory.
    :ivar kept: what earlier runs have kept.
    :ivar programs: the major version of the local binaries.
    """

    exists: bool
    running: bool = False
    control: Control | None = None
    backup: Backup | None = None
    wal_end: Position | None = None
    wal_gone: str = ""
    wal_archived: bool = False
    history: History | None = None
    half_rewound: bool = False
    rewind_blocker: str = ""
    signal: bool = True
    overrides: tuple[str, ...] = ()
    unfinished: bool = False
    obstacle: str = ""
    free_bytes: int | None = None
    kept: tuple[Path, ...] = ()
    programs: int | None = None


@dataclass(frozen=True)
class Source:
    """The server to stream from.

    :ivar primary: it is not in recovery.
    :ivar position: where its WAL ends now.
    :ivar version: its major version.
    :ivar synchronous_names: its setting synchronous_standby_names.
    :ivar slot_ready: the requested slot retains WAL, or no slot was requested.
    :ivar size_bytes: the size of a clone; None without a catalog user.
    :ivar tablespaces: its tablespace directories; None without a catalog user.
    """

    primary: bool
    system_identifier: str
    history: History
    position: Lsn
    version: int
    synchronous_names: str = ""
    slot_ready: bool = True
    size_bytes: int | None = None
    tablespaces: tuple[str, ...] | None = None


@dataclass(frozen=True)
class CloneStep:
    """A decision with its reason.

    :ivar undo: undoing the changes after the divergence point would be enough.
    """

    decision: Decision
    reason: str
    undo: bool = False


def position_of(target: Target) -> Position | None:
    """Return the furthest WAL position of the data directory, or None if it is unknown."""
    control = target.control
    if control is None:
        return None
    checkpoint = Position(control.timeline, control.checkpoint_lsn, is_end=False)
    if target.backup is not None:
        known = [Position(target.backup.timeline, target.backup.end), target.wal_end]
    elif control.state in (State.STANDBY, State.STANDBY_STOPPED):
        replayed = Position(control.min_recovery_timeline, control.min_recovery_end)
        known = [checkpoint, replayed, target.wal_end]
    else:
        known = [checkpoint]
    return max(
        (position for position in known if position),
        key=lambda position: (position.timeline, position.lsn, position.is_end),
    )


def _foreign(target: Target, source: Source) -> bool:
    return target.control is not None and target.control.system_identifier != source.system_identifier


def refuse_source(source: Source, expected_identifier: str) -> None:
    """Refuse a source that is not the primary of the expected cluster."""
    if not source.primary:
        raise PghaError(
            "The source server is in recovery: it is a standby.",
            expected="the primary",
            next_step="run the status playbook and use the primary's address",
        )
    if expected_identifier and source.system_identifier != expected_identifier:
        raise PghaError(
            f"The source server belongs to another cluster (system identifier {source.system_identifier}).",
            expected=f"the system identifier {expected_identifier}",
            next_step="check which server listens on that address",
        )


def _refuse_running(target: Target, reason: str) -> None:
    if target.running:
        raise PghaError(
            f"PostgreSQL is running in the data directory: {reason}.",
            expected="a stopped server",
            next_step="run the rebuild_standby playbook, which has the cluster manager stop PostgreSQL first",
        )


def _refuse_clone(target: Target, source: Source, reason: str, replace_foreign: bool) -> None:
    """Refuse a clone that could not be swapped in, before anything is copied."""
    if _foreign(target, source) and not replace_foreign and target.control:
        raise PghaError(
            f"The data directory belongs to another cluster (system identifier {target.control.system_identifier}, "
            f"the primary has {source.system_identifier}).",
            next_step="move that data directory aside, or set replace_foreign",
        )
    _refuse_running(target, reason)
    if target.obstacle:
        raise PghaError(f"A clone is needed ({reason}), but it could not be swapped in: {target.obstacle}.")
    if target.programs is not None and target.programs != source.version:
        raise PghaError(
            f"The primary runs PostgreSQL {source.version}, but the local binaries are version {target.programs}.",
            next_step=f"set bin_directory to the binaries of PostgreSQL {source.version}",
        )
    if "*" in source.synchronous_names:
        # pg_basebackup reports flush positions whatever its name, so an incomplete clone would acknowledge commits.
        raise PghaError(
            "synchronous_standby_names on the primary matches every standby (*), so the incomplete clone would "
            "acknowledge commits.",
            expected="a list of standby names",
            next_step="set synchronous_standby_names to the node names",
        )
    _refuse_low_space(target, source, reason)


def _refuse_low_space(target: Target, source: Source, reason: str) -> None:
    # With tablespaces the size is spread over several disks, so only ENOSPC during the copy is reliable.
    needed, free = source.size_bytes, target.free_bytes
    if needed and free is not None and free < needed and not source.tablespaces:
        raise NoRoomError(
            f"Not enough disk space for the clone: it needs {needed} bytes, {free} are free. A clone is needed because "
            f"{reason}.",
            expected="space for a second copy, because the old data directory is kept during the clone",
            next_step=room_advice(target.kept),
        )


def _assess_data(target: Target, source: Source) -> CloneStep:
    """Decide what a data directory of this cluster needs."""
    control, position = target.control, position_of(target)
    if control is None or position is None:
        return CloneStep(Decision.CLONE, "the control data cannot be read")
    if target.half_rewound:
        return CloneStep(Decision.CLONE, HALF_REWOUND)
    if target.history is not None and not source.history.shares_history(target.history):
        return CloneStep(
            Decision.CLONE, f"the history of its timeline {target.history.timeline} differs from the primary's"
        )
    if target.backup is None and control.state in CRASHED_PRIMARY:
        reason = "the server was a primary and did not shut down cleanly, so it may hold WAL that it never sent"
        return CloneStep(Decision.CLONE, reason, undo=True)
    if (
        target.backup is None
        and control.state is State.PRIMARY_STOPPED
        and position.timeline == source.history.timeline
    ):
        return CloneStep(
            Decision.CLONE,
            f"both servers were primary on timeline {position.timeline}, so their writes cannot be told apart",
        )
    ahead = position.timeline == source.history.timeline and position.lsn > source.position
    if ahead or not source.history.contains(position):
        return CloneStep(Decision.CLONE, f"it diverged: {position} is not in the primary's history", undo=True)
    if target.wal_gone:
        return CloneStep(Decision.CLONE, f"the primary no longer has the WAL after {position}: {target.wal_gone}")
    if not target.signal:
        return CloneStep(Decision.PREPARE, f"it can stream from the primary ({position}), but lacks standby.signal")
    if target.overrides and not target.running:
        names = " and ".join(target.overrides)
        reason = f"it can stream from the primary ({position}), but postgresql.auto.conf sets {names}"
        return CloneStep(Decision.PREPARE, reason)
    if not source.slot_ready:
        return CloneStep(
            Decision.PREPARE, f"it can stream from the primary ({position}), but no slot retains WAL for it"
        )
    return CloneStep(Decision.KEEP, f"it can stream from the primary: {position} is in the primary's history")


def _rewind_blocker(target: Target, source: Source) -> str:
    """Return why pg_rewind cannot or must not be used, or "" if there is no known reason."""
    control = target.control
    if control is None or source.history.switch_point(control.reached_timeline) is None:
        return "its timeline is not an ancestor of the primary's"
    if not (control.checksums or control.wal_log_hints):
        return "it has neither data checksums nor wal_log_hints"
    if target.backup is not None or control.state is State.STANDBY:
        return "it is a standby or a clone that was not shut down cleanly"
    if target.programs is not None and target.programs != source.version:
        return f"the local binaries are PostgreSQL {target.programs}"
    return target.rewind_blocker


def _prefer_rewind(target: Target, source: Source, step: CloneStep) -> CloneStep:
    """Turn a clone step into a rewind, or add the reason why that is impossible."""
    blocker = _rewind_blocker(target, source)
    if blocker:
        return CloneStep(Decision.CLONE, f"{step.reason}; it cannot be rewound: {blocker}")
    _refuse_running(target, step.reason)
    divergence = source.history.switch_point(target.control.reached_timeline) if target.control else None
    return CloneStep(Decision.REWIND, f"{step.reason}; the divergence point is {divergence}")


def clone_plan(
    target: Target, source: Source, *, force: bool = False, replace_foreign: bool = False, rewind: bool = False
) -> CloneStep:
    """Decide between keeping, rewinding (if allowed) and cloning.

    :raises PghaError: a clone is needed, but a running server, foreign data or the directory layout prevents it.
    """
    if target.unfinished:
        _refuse_running(target, "an interrupted clone must be completed")
        return CloneStep(Decision.FINISH, "an interrupted run swapped its clone in but did not move the old data aside")
    if not target.exists:
        step = CloneStep(Decision.CLONE, "there is no data yet")
    elif _foreign(target, source):
        step = CloneStep(Decision.CLONE, "the data belongs to another cluster, and replace_foreign is set")
    elif force:
        step = CloneStep(Decision.CLONE, "a new clone was requested")
    else:
        step = _assess_data(target, source)
        if target.wal_archived:
            step = replace(step, reason=f"{step.reason}; it first replays WAL from the backup repository")
        if step.undo and rewind:
            step = _prefer_rewind(target, source, step)
    if step.decision is Decision.CLONE:
        _refuse_clone(target, source, step.reason, replace_foreign)
    return step
