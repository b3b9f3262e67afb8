# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way from two servers as they are to a data directory that can follow: look, decide, act, look again.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import os
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, TextIO

from ..common.errors import PghaError
from . import auto_conf, gateway, pgdata, wal_directory
from .clone import CloneOptions, claimed, clone, left_over, links, sweep
from .model import Control
from .pgdata_swap import drop_older, mark_standby, put_in_place
from .plan import CloneStep, Decision, Source, Target, clone_plan, position_of, refuse_source
from .request import CONNECTION, refuse
from .rewind import IN_ORDER, Rewinder


@dataclass(frozen=True)
class Job:
    """Where, from whom, and how.

    :ivar given: the module's arguments.
    :ivar log: writes a line to the server's system log, where a person looks while a clone takes its hours.
    :ivar estimate: say what a rewind would cost, where that can be told before.
    """

    given: Mapping[str, Any]
    data: Path
    binaries: Path
    log: Callable[[str], None]
    estimate: bool = False

    @property
    def connection(self) -> dict[str, Any]:
        """The parameters of a connection to the primary, without the password."""
        return {key: self.given[key] for key in CONNECTION if self.given[key] is not None}

    @property
    def login(self) -> dict[str, Any]:
        """The same with the password, where one was given."""
        password = self.given["password"]
        return self.connection | ({"password": password} if password is not None else {})

    @property
    def misled(self) -> tuple[str, ...]:
        """What the data directory itself says of whom it follows, where something else has to say it."""
        found = auto_conf.names(auto_conf.read(self.data)) if self.given["connection_elsewhere"] else []
        return tuple(name for name in found if auto_conf.is_connection(name))

    @property
    def rewinder(self) -> Rewinder:
        """What undoes writes."""
        login = {**self.login, "user": self.given["catalog_user"]}
        given = self.given
        return Rewinder(self.data, self.binaries, login, given["config_file"] or "", given["timeout"], given["keep"])

    def plan(self, *, force: bool) -> tuple[CloneStep, Source, Target]:
        """Look at both servers and decide."""
        source = gateway.source(self.login, self.given["catalog_user"], self.given["slot"])
        refuse_source(source, self.given["expected_system_identifier"])
        target = replace(pgdata.target(self.data, self.binaries), misled=self.misled)

        def decide(found: Target) -> CloneStep:
            # Reading the primary's files takes a role for it.
            rewind = self.given["rewind"] and self.given["catalog_user"] != ""
            return clone_plan(found, source, force=force, replace_foreign=self.given["replace_foreign"], rewind=rewind)

        step, place = decide(target), position_of(target)
        stays = step.decision in (Decision.KEEP, Decision.PREPARE)
        if stays and place and target.control and not target.running:
            gone = gateway.missing_wal(self.login, place, target.control.segment_bytes, source.position)
            step = decide(replace(target, wal_gone=gone))
        elif step.decision is Decision.CLONE:
            self._refuse_mapping(source)
            self.wal_directory()
        elif step.decision is Decision.REWIND and target.control:
            against, cost = self._weigh_rewind(target.control, source)
            step = decide(replace(target, against_rewind=against))
            if cost is not None:
                step = replace(step, reason=f"{step.reason}; {round(cost / 2**20)} MB to copy")
        return step, source, target

    def _weigh_rewind(self, control: Control, source: Source) -> tuple[str, int | None]:
        """Return what speaks against a rewind, and what it would copy where that can be told before."""
        try:
            against = self.rewinder.against(control, source, self.login)
            told = self.estimate and not against and control.state in IN_ORDER
            return against, self.rewinder.cost() if told else None
        except PghaError as failed:
            return str(failed.said or failed), None

    @property
    def mapping(self) -> dict[str, str]:
        """Where a person wants the tablespaces, by the names that the primary itself has for them."""
        return {os.path.normpath(there): here for there, here in self.given["tablespace_mapping"].items()}

    def _refuse_mapping(self, source: Source) -> None:
        """Refuse a word that is for no tablespace: its copy would go to the primary's path, on another disk perhaps."""
        there = source.tablespaces
        unknown = sorted(set(self.mapping) - set(there)) if there is not None else []
        if unknown:
            raise PghaError(
                f"The primary has no tablespace in {' or '.join(unknown)}, which tablespace_mapping names.",
                expected=", ".join(there or ()) or "no mapping: it has none",
            )

    def wal_directory(self) -> Path | None:
        """Return where a clone's WAL goes, if not into the data directory."""
        return wal_directory.for_clone(self.data, self.given.get("wal_directory"))

    def tablespaces(self, source: Source) -> dict[str, str]:
        """Return each directory of a tablespace on the primary with the one that it gets here."""
        mapping = self.mapping
        if source.tablespaces is not None:
            return {directory: mapping.get(directory, directory) for directory in source.tablespaces}
        return {str(target): str(target) for target in links(self.data).values()} | mapping

    def clone(self, source: Source, progress: TextIO) -> dict[str, Any]:
        """Copy, check and replace."""
        given = self.given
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
        origin = {"stamp": _stamp(), "source": given["host"], "system_identifier": source.system_identifier}
        copied = clone(self.data, self.binaries, options, origin, progress)
        moved = put_in_place(self.data)
        self.log(f"cloned {copied} bytes from {given['host']}; the old data directory is {moved or 'none'}")
        return {"copied_bytes": copied, "moved_aside": moved, "progress_file": progress.name}

    def rewind(self, source: Source, target: Target, progress: TextIO) -> dict[str, Any]:
        """Undo what the server wrote; when that fails half-way, say so, and the next look finds that a clone is due.

        :raises PghaError, OSError: it failed before anything was undone; the next run can rewind.
        """
        if target.control is None:
            return {}
        self.log(f"rewinding {self.data} to {self.given['host']}; progress in {progress.name}")
        try:
            done = self.rewinder.rewind(target.control, source.history, _stamp(), progress)
        except (PghaError, OSError) as failed:
            if not pgdata.half_rewound(self.data):
                raise
            said = f"{failed} {getattr(failed, 'said', None) or ''}".strip()
            self.log(f"rewinding failed, cloning instead: {said}")
            return {"rewind_failed": said}
        self.log(f"rewound {self.data}; the WAL of what was undone is in {done['diverged_wal']}")
        return done

    def apply(self, decision: Decision, source: Source, target: Target, progress: TextIO) -> dict[str, Any]:
        """Take one step."""
        slot = self.given["slot"]
        made = bool(slot) and gateway.ensure_slot(self.login, slot)
        if decision is Decision.REWIND:
            return self.rewind(source, target, progress)
        if decision is Decision.CLONE:
            try:
                return self.clone(source, progress)
            except (PghaError, OSError):
                # For a copy that nobody has it would keep the primary's WAL until the disk there is full.
                if made and not pgdata.beside(self.data, "checked").exists():
                    with contextlib.suppress(PghaError):
                        gateway.drop_slot(self.login, slot)
                raise
        if decision is Decision.FINISH:
            return {"moved_aside": put_in_place(self.data)}
        # A running server writes this file itself, and what it has read of it counts until it stops.
        if self.misled and not target.running:
            auto_conf.replace(self.data, auto_conf.without(auto_conf.read(self.data), auto_conf.is_connection))
        mark_standby(self.data)
        return {}

    def result(self, step: CloneStep, source: Source) -> dict[str, Any]:
        """Return what check mode and a real run report alike."""
        changed = step.decision is not Decision.KEEP or left_over(self.data)
        after = {
            Decision.KEEP: "the same, without the half copy beside it",
            Decision.PREPARE: "it can follow",
            Decision.REWIND: "it can follow, and its own writes after the fork are undone",
        }.get(step.decision, "a checked clone of the primary")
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

    def carry_out(self) -> dict[str, Any]:
        """Do what is due, and look again until nothing is."""
        began = time.monotonic()
        with claimed(self.data) as progress:
            # Planned again under the lock: another run may have come first.
            step, source, target = self.plan(force=self.given["force"])
            result, due, done = self.result(step, source), step, set[Decision]()
            aside = set[str]()
            if step.decision is not Decision.FINISH:
                # A rewind needs its room, too, and a server that just goes on will.
                sweep(self.data, self.tablespaces(source), _stamp())
            # The clone that an interrupted run left may be too old by now, and a rewind may fail: one more step then.
            while due.decision is not Decision.KEEP and due.decision not in done:
                done.add(due.decision)
                result |= self.apply(due.decision, source, target, progress)
                aside.add(result.get("moved_aside", ""))
                due, source, target = self.plan(force=False)
                if due.decision is Decision.CLONE:
                    result |= self.result(_after(due, result.get("rewind_failed", "")), source)
        if due.decision is not Decision.KEEP:
            raise PghaError(f"The data is in place and still could not follow: {due.reason}.")
        pgdata.beside(self.data, "rewind.json").unlink(missing_ok=True)
        if done & {Decision.CLONE, Decision.FINISH}:
            result["dropped"] = drop_older(self.data, max(self.given["keep"], 1), aside)
        return result | {"seconds": round(time.monotonic() - began, 1)}


def _after(step: CloneStep, failed: str) -> CloneStep:
    """Return the same step with what became of a rewind before it."""
    return replace(step, reason=f"a rewind failed ({failed.splitlines()[-1]})") if failed else step


def _stamp() -> str:
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())


def work(given: Mapping[str, Any], *, check_mode: bool, log: Callable[[str], None]) -> dict[str, Any]:
    """Do the module's work.

    :raises PghaError: whatever a person has to act on.
    """
    try:
        # The real directory: a link would be moved aside in its place.
        data, binaries = Path(given["data_directory"]).resolve(), Path(given["bin_directory"])
        refuse(given, data)
        job = Job(given, data, binaries, log, estimate=check_mode)
        step, source, _target = job.plan(force=given["force"])
        announced = job.result(step, source)
        if check_mode or not announced["changed"]:
            return announced
        return job.carry_out()
    except OSError as refused:
        raise PghaError(
            "The system refused a file operation.",
            said=str(refused),
            next_step="see that this runs as the user of PostgreSQL and that the disk has room, then run this again",
        ) from refused
