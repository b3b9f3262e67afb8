# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations of a logical move, from the primary of either side."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..common.errors import UNCHANGED, PghaError
from ..common.text.sql import quoted
from ..model.move import COPY_AGAIN, ROLE
from . import follow, gate, rehearsal, shared_objects, stream, switch
from .follow import UNFINISHED, Job, drop_database
from .obstacles import Obstacle
from .side import Say, Side, publisher_first

UNPROTECTED, PEER_DOWN = "unprotected", "source_down"


def weaknesses(status: Mapping[str, Any]) -> Iterator[Obstacle]:
    """Yield why the cluster with this status JSON is not fit to take the writes."""
    name = status["cluster"]
    if not status["redundant"]:
        yield Obstacle(f"{name} is not redundant", UNPROTECTED)
    if not (status["backup"] or {}).get("label"):
        yield Obstacle(f"{name} has no backup", UNPROTECTED)
    for finding in status["findings"]:
        if finding["severity"] != "warning" and finding["code"] not in ("source_not_streaming", "promotion_incomplete"):
            yield Obstacle(f"the status of {name} says: {finding['message']}", UNPROTECTED)


def _retire(side: Side, database: str, say: Say) -> None:
    """Without its gate, a client that was left running would write to it."""
    alter = f"ALTER DATABASE {quoted(database)}"
    side.ask(f"{alter} SET default_transaction_read_only = on; {alter} ALLOW_CONNECTIONS true")
    side.session(database)
    side.ask(f"{alter} ALLOW_CONNECTIONS false")
    gate.end_sessions(side, database)
    stream.unsubscribe(side, database)
    gate.remove(side, database, say)
    side.ask(f"{alter} RESET default_transaction_read_only")


def clean(side: Side, say: Say) -> None:
    """Remove everything but the role."""
    record = side.record
    for database in side.moved():
        if record.writable:
            stream.unsubscribe(side, database)
            gate.remove(side, database, say)
        else:
            _retire(side, database, say)
        stream.drop_slots(side, database, record.partner)
    drop_database(side, UNFINISHED)


def _drop_role(side: Side) -> None:
    """Drop it, and with it the record. A session cannot drop its own user."""
    [first] = side.column("SELECT oid::regrole::text FROM pg_authid WHERE oid = 10")
    side.ask(f"SET SESSION AUTHORIZATION {first}; DROP ROLE IF EXISTS {ROLE}")


@dataclass(frozen=True)
class Move:
    """Both sides. Each operation returns a module's result.

    :ivar starts_as_copy: the inventory names the peer as the source.
    """

    job: Job
    peer: Side
    starts_as_copy: bool
    check_mode: bool = False

    @contextlib.contextmanager
    def _sides(self) -> Iterator[tuple[Side, Side, list[str]]]:
        """Yield the source and the copy, once an interrupted promotion is settled, and what was done about it."""
        own, lines = self.job.own, []
        with contextlib.closing(own), contextlib.closing(self.peer):
            for side in (own, self.peer):
                side.open(exclusive=not self.check_mode)
            source, copy = publisher_first(own, self.peer, starts_as_copy=self.starts_as_copy)
            if switch.is_unsettled(source, copy):
                lines.append(f"A promotion was interrupted. {source.name} takes the writes once that is settled.")
                if not self.check_mode:
                    switch.recover(source, copy)
            yield source, copy, lines

    def is_copy(self) -> bool:
        """Return whether this cluster's roles and databases come from its peer."""
        with contextlib.closing(self.job.own) as own:
            return not own.record.writable if own.record.term else self.starts_as_copy

    def follow(self) -> dict[str, Any]:
        """Start or repair the copy. The side that takes the writes does so only if it is asked to."""
        job = self.job
        with contextlib.closing(job.own):
            if (
                not self.is_copy()
                and not job.own.record.switching
                and not (job.own.record.term and COPY_AGAIN in job.accept)
            ):
                return {"changed": False, "copied": [], "lines": []}
        with self._sides() as (source, copy, lines):
            if self.check_mode:
                copied = follow.plan(job, source, copy, rehearsal.rehearse)
                changed = bool(copied or shared_objects.steps(source, copy, source.databases(), job.own_roles))
                said = f"There is no obstacle. To be copied from {source.name}: {', '.join(copied) or 'nothing'}."
            else:
                changed, copied = follow.follow(job, source, copy, rehearsal.rehearse)
                said = f"{copy.name} follows {source.name}, and is read-only until promote_cluster.yml."
            return {
                "changed": changed or bool(lines),
                "copied": copied if copy is job.own else [],
                "lines": [*lines, said],
            }

    def compare(self, target: Side, status: Mapping[str, Any]) -> dict[str, Any]:
        """Check that the target can be promoted. ``proof`` is empty if there is nothing to do."""
        with self._sides() as (source, copy, lines):
            if not source.record.term:
                raise PghaError("No move has begun.", next_step=f"deploy the cluster with pgha_standby_of. {UNCHANGED}")
            if source is target:
                return {"changed": bool(lines), "proof": "", "lines": [*lines, f"{source.name} takes the writes."]}
            switch.check(self.job, source, copy, list(weaknesses(status)) if copy is self.job.own else [])
            proof = "" if self.check_mode else switch.compare(self.job, source, copy)
            equal = "The rows are compared without --check." if self.check_mode else "So are the rows of every table."
            plan = f"{copy.name} takes over the writes, the sessions on {source.name} end, and it becomes the copy."
            return {"changed": bool(lines), "proof": proof, "lines": [*lines, f"The schemas are equal. {equal}", plan]}

    def promote(self, target: Side, proof: str) -> dict[str, Any]:
        """Promote it, if the comparison still holds."""
        with self._sides() as (source, copy, lines):
            if source is not target:
                seconds = switch.switch(self.job, source, copy, proof)
                lines.append(
                    f"{copy.name} takes the writes, after a pause of {seconds:.2f} s. {source.name} follows it."
                )
            return {"changed": bool(lines), "lines": [*lines, "When you no longer need the way back: end_move.yml."]}

    def _reached(self) -> list[Side]:
        own = self.job.own
        own.open(exclusive=not self.check_mode)
        try:
            self.peer.open(exclusive=not self.check_mode)
        except PghaError as failed:
            if self.peer.identifier:
                raise
            if own.record.term and not own.record.ended and PEER_DOWN not in self.job.accept:
                lost = f"if it is lost for good, clean only this side with -e pgha_accept={PEER_DOWN}"
                raise PghaError(failed.message, said=failed.said, next_step=f"{lost}. {UNCHANGED}") from failed
            return [own]
        return [self.peer, own]

    def end(self) -> dict[str, Any]:
        """End or abandon the move."""
        own, say = self.job.own, self.job.say
        with contextlib.closing(own), contextlib.closing(self.peer):
            sides = self._reached()
            records, source, copy = {side: side.record for side in sides}, None, None
            if len(sides) > 1 and all(
                records[side].partner == other.identifier for side, other in (sides, sides[::-1])
            ):
                source, copy = publisher_first(own, self.peer, starts_as_copy=self.starts_as_copy)
            lines = [f"{self.peer.name} cannot be reached, and stays as it is."] if len(sides) == 1 else []
            for side in (side for side in sides if records[side].term):
                names = ", ".join(side.moved())
                if side is source or (not source and records[side].writable):
                    lines.append(f"{side.name} keeps the writes to {names}, and DDL works again.")
                else:
                    lines.append(
                        f"{names} on {side.name} will refuse connections: take it out of every client's hosts."
                    )
            changed = any(record.term for record in records.values())
            if self.check_mode:
                return {"changed": changed, "lines": lines if changed else [*lines, "There is no move."]}
            if source and copy and switch.is_unsettled(source, copy):
                switch.recover(source, copy)
            for side in sorted((side for side in sides if records[side].term), key=lambda side: side.record.writable):
                if side.record.writable:
                    switch.reopen(side)
                clean(side, say)
            if records[own].term:
                own.note(ended=True)
            for side in sides:
                _drop_role(side)
            after = "Remove pgha_standby_of or pgha_standby_cluster from the inventory, and deploy."
            return {"changed": changed, "lines": [*lines, after]}
