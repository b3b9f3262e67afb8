# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a data directory into a standby of the primary: inspect, plan, apply, and inspect again."""

from __future__ import annotations

import contextlib
import errno
import json
import os
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, TextIO

from ...common.errors import PghaError, one_line
from ...runtime import detached
from ...runtime.progress import last_line
from .. import gateway, pgdata
from ..config import auto_conf
from ..disk_space import kept_data, room_advice
from ..model import Control, Position, State
from ..wal import wal_directory, wal_supply
from ..wal.wal_supply import WalArchive
from . import tablespace_isolation
from .clone import (
    CloneOptions,
    clone,
    expected_bytes,
    has_leftovers,
    links,
    locked,
    remove_leftovers,
    report_of,
    utc_stamp,
)
from .pgdata_swap import drop_older, mark_standby, put_in_place
from .plan import CloneStep, Decision, Source, Target, clone_plan, position_of, refuse_source
from .rewind import (
    CLEAN_SHUTDOWN,
    InaccessibleFileError,
    Rewinder,
    RewindRefusedError,
    WalGoneError,
    is_full,
    is_passing,
)

CONNECTION = ("host", "port", "user", "sslmode", "sslrootcert")
NO_SLOT = "clients hold every connection slot of the primary, and pg_rewind needs one"
CLONE_BYTES_PER_SECOND = 100 * 2**20
OPERATOR_WAIT_SECONDS = 60.0
"""An operator's run counts as having waited this long for a connection slot."""

ARGUMENTS: dict[str, dict[str, Any]] = {
    "data_directory": {"type": "path", "required": True},
    "bin_directory": {"type": "path", "required": True},
    "host": {"type": "str", "required": True},
    "port": {"type": "int", "default": 5432},
    "user": {"type": "str", "required": True},
    "password": {"type": "str", "no_log": True},
    "catalog_user": {"type": "str", "default": ""},
    "expected_system_identifier": {"type": "str", "default": ""},
    "slot": {"type": "str", "default": ""},
    "sslmode": {"type": "str", "default": "verify-ca", "choices": ["require", "verify-ca", "verify-full"]},
    "sslrootcert": {"type": "path"},
    "checkpoint": {"type": "str", "default": "fast", "choices": ["fast", "spread"]},
    "max_rate": {"type": "int", "default": 0},
    "tablespace_mapping": {"type": "dict", "default": {}},
    "wal_directory": {"type": "path"},
    "timeout": {"type": "int", "default": 604800},
    "force": {"type": "bool", "default": False},
    "connection_elsewhere": {"type": "bool", "default": False},
    "replace_foreign": {"type": "bool", "default": False},
    "keep": {"type": "int", "default": 0},
}
"""The options of pg_basebackup and pg_standby, documented in the fragment C(standby)."""


Restorer = Callable[[Mapping[str, str], TextIO], str]
"""Creates ``<data>.pgha-checked`` from a backup, given the origin and the progress file; returns the backup's name."""


class CloneNotAllowedError(PghaError):
    """The data directory needs a clone, and the argument ``clone`` is false. The message is the reason."""


def check_options(given: Mapping[str, Any], data: Path) -> None:
    """Refuse options that would fail late, or produce an unusable clone."""
    if given["slot"] and not re.fullmatch("[a-z0-9_]{1,63}", given["slot"]):
        raise PghaError(f"{given['slot']!r} is not a valid replication slot name.", expected="a-z, 0-9 and _")
    if given["max_rate"] and not 32 <= given["max_rate"] <= 1048576:
        raise PghaError(f"max_rate cannot be {given['max_rate']}.", expected="0 for no limit, or 32 to 1048576 kB/s")
    place = data if data.exists() else data.parent
    if os.geteuid() == 0 and place.exists() and place.stat().st_uid != 0:
        raise PghaError(
            f"The task runs as root, but {place.owner()} owns {place}: PostgreSQL cannot start on files owned by root.",
            next_step=f"add 'become_user: {place.owner()}' to the task",
        )


@dataclass(frozen=True)
class Job:
    """One run of pg_basebackup or pg_standby.

    :ivar given: the module's arguments. The automatic rejoin adds ``clone``, whether any clone is allowed, and the
        seconds that it has ``waited``.
    :ivar log: writes a line to the node's system log, for the operator to watch during a long clone.
    :ivar estimate: report the size of a rewind, if it can be known in advance.
    :ivar restorer: makes the copy in place of pg_basebackup.
    :ivar archive: has the WAL that the primary has removed. Something must feed it to the standby once that runs.
    """

    given: Mapping[str, Any]
    data: Path
    binaries: Path
    log: Callable[[str], None]
    estimate: bool = False
    restorer: Restorer | None = None
    archive: WalArchive | None = None

    @property
    def connection(self) -> dict[str, Any]:
        """The parameters of a connection to the primary, without the password."""
        return {key: self.given[key] for key in CONNECTION if self.given[key] is not None}

    @property
    def login(self) -> dict[str, Any]:
        """The connection parameters with the password, if one was given."""
        password = self.given["password"]
        return self.connection | ({"password": password} if password is not None else {})

    @property
    def overrides(self) -> tuple[str, ...]:
        """The replication settings in postgresql.auto.conf that would override the cluster manager's."""
        found = auto_conf.names(auto_conf.read(self.data)) if self.given["connection_elsewhere"] else []
        return tuple(name for name in found if auto_conf.is_connection(name))

    @property
    def rewinder(self) -> Rewinder:
        """The pg_rewind wrapper for this data directory."""
        login = {**self.login, "user": self.given["catalog_user"]}
        given = self.given
        settings = given["config_file"] or "", given["timeout"], given["keep"]
        return Rewinder(self.data, self.binaries, login, *settings, archive=self.archive)

    def _source(self) -> Source:
        try:
            source = gateway.source(self.login, self.given["catalog_user"], self.given["slot"])
        except PghaError as failed:
            if not is_full(failed):
                raise
            # The rest needs only replication connections, and this node's own data stands in for the catalog.
            source = gateway.source(self.login, "", self.given["slot"])
        refuse_source(source, self.given["expected_system_identifier"])
        return source

    def plan(self, *, force: bool, blocker: str = "") -> tuple[CloneStep, Source, Target]:
        """Inspect both servers and decide.

        :param blocker: what an attempt to rewind has found to rule it out.
        """
        source = self._source()
        target = replace(pgdata.target(self.data, self.binaries), overrides=self.overrides, rewind_blocker=blocker)
        if target.running:
            # A standby of a busy primary has passed the position that was read first, and would count as diverged.
            source = self._source()

        def decide(found: Target) -> CloneStep:
            # Reading the primary's files requires the catalog user.
            rewind = self.given["rewind"] and self.given["catalog_user"] != ""
            return clone_plan(found, source, force=force, replace_foreign=self.given["replace_foreign"], rewind=rewind)

        step, position = decide(target), position_of(target)
        stays = step.decision in (Decision.KEEP, Decision.PREPARE)
        if stays and position and target.control and not target.running:
            first = self._first_needed(target, target.control, position)
            found = wal_supply.coverage(self.login, source, first, target.control.segment_bytes, self.archive)
            step = decide(replace(target, wal_gone=found.gone, wal_archived=found.archived_to is not None))
        elif step.decision is Decision.CLONE:
            self._refuse_mapping(source)
            self.wal_directory()
        elif step.decision is Decision.REWIND and target.control:
            blocker, cost = self._assess_rewind(target.control, source)
            step = decide(replace(target, rewind_blocker=blocker))
            if cost is not None:
                step = replace(step, reason=f"{step.reason}; {round(cost / 2**20)} MB to copy")
        # A clone that only takes the place of a possible rewind discards nothing more than that would have.
        allowed = self.given.get("clone", True) or target.half_rewound or blocker == NO_SLOT
        if step.decision is Decision.CLONE and not allowed:
            raise CloneNotAllowedError(step.reason)
        return step, source, target

    def _first_needed(self, target: Target, control: Control, position: Position) -> Position:
        """Return where the node needs WAL from. After a rewind its own ends before its minimum recovery point."""
        if target.backup is not None or control.state not in (State.STANDBY, State.STANDBY_STOPPED):
            return position
        last = pgdata.last_segment(self.data, control)
        return last if last.lsn.value + control.segment_bytes < position.lsn.value else position

    def _assess_rewind(self, control: Control, source: Source) -> tuple[str, int | None]:
        """Return what rules out a rewind, and its size if that can be known in advance."""
        try:
            blocker = self.rewinder.blocker(control, source, self.login)
            measurable = self.estimate and not blocker and control.state in CLEAN_SHUTDOWN
            return blocker, self.rewinder.cost() if measurable else None
        except PghaError as failed:
            if is_full(failed):
                return self._stop_waiting(failed), None
            if isinstance(failed, InaccessibleFileError) or is_passing(failed):
                raise
            return str(failed.said or failed), None

    def _stop_waiting(self, refused: BaseException) -> str:
        """Return the reason for a clone, which needs no slot, once the wait for one has cost as much time as a clone.

        :raises PghaError: it is too early for that.
        """
        seconds = sum(expected_bytes(self.data).values()) / CLONE_BYTES_PER_SECOND
        if self.given.get("waited", OPERATOR_WAIT_SECONDS) > seconds:
            return NO_SLOT
        raise PghaError(
            f"The rewind has to wait: {NO_SLOT}.",
            next_step="end some sessions and run this again, or clone with -e pgha_rebuild=clone, which needs no slot",
        ) from refused

    @property
    def mapping(self) -> dict[str, str]:
        """The tablespace mapping, with its keys normalised to the primary's spelling."""
        return {os.path.normpath(remote): local for remote, local in self.given["tablespace_mapping"].items()}

    def _refuse_mapping(self, source: Source) -> None:
        """Refuse a mapping that matches no tablespace. After a typo the clone might fill the wrong disk."""
        remote = source.tablespaces
        unknown = sorted(set(self.mapping) - set(remote)) if remote is not None else []
        if unknown:
            raise PghaError(
                f"The primary has no tablespace in {' or '.join(unknown)}, which tablespace_mapping names.",
                expected=", ".join(remote or ()) or "no mapping, because the primary has no tablespaces",
            )

    def wal_directory(self) -> Path | None:
        """Return the clone's WAL directory, if it is outside the data directory."""
        return wal_directory.for_clone(self.data, self.given.get("wal_directory"))

    def tablespaces(self, source: Source) -> dict[str, str]:
        """Map each tablespace directory on the primary to its directory on this node."""
        mapping = self.mapping
        if source.tablespaces is not None:
            return {directory: mapping.get(directory, directory) for directory in source.tablespaces}
        return {str(target): str(target) for target in links(self.data).values()} | mapping

    def clone(self, source: Source, progress: TextIO) -> dict[str, Any]:
        """Copy, verify and swap."""
        given = self.given
        origin = {"stamp": utc_stamp(), "source": given["host"], "system_identifier": source.system_identifier}
        if self.restorer:
            return {"backup": self.restorer(origin, progress), "moved_aside": put_in_place(self.data)}
        self.log(f"cloning {given['host']} for {self.data}; progress in {progress.name}")
        options = CloneOptions(
            connection={**gateway.KEEPALIVE, **self.connection},
            slot=given["slot"],
            checkpoint=given["checkpoint"],
            max_rate=given["max_rate"],
            tablespaces=self.tablespaces(source),
            timeout=given["timeout"],
            password=given["password"],
            wal_directory=self.wal_directory(),
        )
        copied = clone(self.data, self.binaries, options, origin, progress)
        moved = put_in_place(self.data)
        self.log(f"cloned {copied} bytes from {given['host']}; the old data directory is {moved or 'none'}")
        return {"copied_bytes": copied, "moved_aside": moved}

    def rewind(self, source: Source, target: Target, progress: TextIO) -> dict[str, Any]:
        """Rewind. Lost WAL or a failure inside pg_rewind is returned as a result, and the next plan chooses a clone.

        :raises PghaError, OSError: it failed before the data was modified; the next run can rewind.
        """
        if target.control is None:
            return {}
        self.log(f"rewinding {self.data} to {self.given['host']}; progress in {progress.name}")
        try:
            done = self.rewinder.rewind(target.control, source.history, utc_stamp(), progress)
        except (WalGoneError, RewindRefusedError) as gone:
            self.log(f"rewinding is impossible: {gone.message}")
            return {"rewind_failed": gone.message}
        except (PghaError, OSError) as failed:
            if pgdata.half_rewound(self.data):
                said = one_line(failed)
            elif is_full(failed):
                said = self._stop_waiting(failed)
            else:
                raise
            self.log(f"rewinding failed: {said}")
            return {"rewind_failed": said}
        self.log(f"rewound {self.data}; the diverged WAL is in {done['diverged_wal']}")
        return done

    def apply(self, decision: Decision, source: Source, target: Target, progress: TextIO) -> dict[str, Any]:
        """Apply one decision."""
        slot = self.given["slot"]
        made = bool(slot) and gateway.ensure_slot(self.login, slot)
        if decision is Decision.REWIND:
            return self.rewind(source, target, progress)
        if decision is Decision.CLONE:
            try:
                return self.clone(source, progress) | report_of(progress)
            except (PghaError, OSError):
                # Without a clone to use it, the slot would retain WAL until the primary's disk is full.
                if made and not pgdata.beside(self.data, "checked").exists():
                    with contextlib.suppress(PghaError):
                        gateway.drop_slot(self.login, slot)
                raise
        if decision is Decision.FINISH:
            return {"moved_aside": put_in_place(self.data)}
        # A running server writes this file itself, and keeps the values it has read until it stops.
        if self.overrides and not target.running:
            auto_conf.replace(self.data, auto_conf.without(auto_conf.read(self.data), auto_conf.is_connection))
        mark_standby(self.data)
        return {}

    def result(self, step: CloneStep, source: Source) -> dict[str, Any]:
        """Return the result fields that check mode and a real run share."""
        changed = step.decision is not Decision.KEEP or has_leftovers(self.data)
        after = {
            Decision.KEEP: "unchanged; the partial clone next to it is removed",
            Decision.PREPARE: "ready to stream",
            Decision.REWIND: "ready to stream; its changes after the divergence point are undone",
        }.get(step.decision, "a verified clone of the primary")
        return {
            "changed": changed,
            "decision": step.decision.value,
            "reason": step.reason,
            "size_bytes": source.size_bytes,
            "diff": {
                "before": f"{self.data}: {step.reason}\n" if changed else "",
                "after": f"{self.data}: {after}\n" if changed else "",
            },
        }

    def converge(self) -> dict[str, Any]:
        """Apply and plan again until nothing is left to do."""
        try:
            return self._converge()
        except (PghaError, OSError) as failed:
            if os.strerror(errno.ENOSPC) not in (said := one_line(failed)):
                raise
            # The automatic rejoin shows only the message.
            raise PghaError(f"A disk is full: {room_advice(kept_data(self.data))}.", said=said) from failed

    def _converge(self) -> dict[str, Any]:
        began = time.monotonic()
        with locked(self.data) as progress:
            tablespace_isolation.undo(self.data)
            # Plan again under the lock: another run may have finished in the meantime.
            step, source, target = self.plan(force=self.given["force"])
            result, pending, done = self.result(step, source), step, set[Decision]()
            aside = set[str]()
            if step.decision is not Decision.FINISH:
                # A rewind needs the disk space too, and so will the running server.
                remove_leftovers(self.data, self.tablespaces(source), utc_stamp())
            # A completed clone may be too old by now, and a rewind may fail. Either takes one more step.
            while pending.decision is not Decision.KEEP and pending.decision not in done:
                done.add(pending.decision)
                result |= self.apply(pending.decision, source, target, progress)
                aside.add(result.get("moved_aside", ""))
                pending, source, target = self.plan(force=False, blocker=result.get("rewind_failed", ""))
                if pending.decision is Decision.CLONE:
                    result |= self.result(_with_rewind_failure(pending, result.get("rewind_failed", "")), source)
        if pending.decision is not Decision.KEEP:
            raise PghaError(
                f"The data directory is in place but still cannot stream from the primary: {pending.reason}."
            )
        pgdata.beside(self.data, "rewind.json").unlink(missing_ok=True)
        if done & {Decision.CLONE, Decision.FINISH}:
            result["dropped"] = drop_older(self.data, keep, aside) if (keep := self.given["keep"]) > 0 else []
        return result | {"seconds": round(time.monotonic() - began, 1)}


def _with_rewind_failure(step: CloneStep, failed: str) -> CloneStep:
    """Return the step with a preceding rewind failure as its reason."""
    return replace(step, reason=f"a rewind failed ({failed.splitlines()[-1]})") if failed else step


def _followed(job: Job, converge: detached.Work) -> dict[str, Any]:
    """Run detached. The result of an interrupted run is taken over only if the primary has the same history."""
    base = pgdata.beside(job.data, "job")
    found, token = None, job.given.get("token", "")
    if detached.wait_for_end(base, job.given["wait"], token):
        source = gateway.source(job.login, "", "")
        request = {name: value for name, value in job.given.items() if name not in ("password", "wait", "token")}
        key = json.dumps([request, source.system_identifier, source.history.timeline], sort_keys=True, default=str)
        found = detached.follow(base, key, converge, job.given["wait"], token)
    if found is None:
        return {"changed": True, "finished": False, "progress": last_line(pgdata.beside(job.data, "progress"))}
    return {**found, "finished": True}


def work(
    given: Mapping[str, Any],
    *,
    check_mode: bool,
    log: Callable[[str], None],
    restorer: Restorer | None = None,
    archive: WalArchive | None = None,
) -> dict[str, Any]:
    """Run the module.

    :raises PghaError: anything that needs the operator's attention.
    """
    try:
        # Resolve links, or the link would be moved aside instead of the directory.
        data, binaries = Path(given["data_directory"]).resolve(), Path(given["bin_directory"])
        check_options(given, data)
        job = Job(given, data, binaries, log, estimate=check_mode, restorer=restorer, archive=archive)
        if given.get("wait") and not check_mode:
            return _followed(
                job, lambda: work({**given, "wait": 0}, check_mode=False, log=log, restorer=restorer, archive=archive)
            )
        step, source, _target = job.plan(force=given["force"])
        announced = job.result(step, source)
        if check_mode or not announced["changed"]:
            return announced
        return job.converge()
    except OSError as refused:
        raise PghaError(
            "A file operation failed.",
            said=str(refused),
            next_step="check that the task runs as the PostgreSQL user and the disk has space, then run this again",
        ) from refused
