# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the writes from one side to the other (docs/adr/logical-move.md).

One commit decides: that of the new side's record, with the next term. Before it, the old side opens again after any
failure. After it, the new side does. :func:`settle` does either, and can be repeated.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator, Sequence

from ..common.errors import PghaError
from ..common.wait import wait_until
from ..model.move import COPY_AGAIN, ROLE
from . import contents, gate, obstacles, shared_objects, stream
from .follow import Job, defects
from .obstacles import Obstacle
from .side import LONG_SECONDS, Side, publisher_first

CAUGHT_UP_SECONDS, CATCH_UP_ROUNDS = 0.5, 60
DRAIN_SECONDS = 10.0
BATCH = 500
AGAIN = f"copy again: deploy.yml -e pgha_accept={COPY_AGAIN}"
OF_KIND = f"SELECT name FROM ({gate.RELATIONS}) AS r WHERE NOT added AND "
GATES = f"SELECT sum(xmin::text::bigint) FROM pg_trigger WHERE tgname = '{ROLE}'"
PREPARED = "SELECT gid FROM pg_prepared_xacts WHERE database = ANY (%s::text[])"
UNCONFIRMED = """
SELECT FROM pg_stat_replication AS r WHERE state = 'streaming' AND flush_lsn < %s::pg_lsn
AND pid NOT IN (SELECT active_pid FROM pg_replication_slots WHERE slot_type = 'logical' AND active)
AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum'))"""


def is_unsettled(source: Side, copy: Side) -> bool:
    """Return whether a promotion was interrupted."""
    return source.record.switching or copy.record.switching or copy.record.writable


def _changes(source: Side, copy: Side) -> Iterator[Obstacle]:
    """Yield what differs beside the rows."""
    databases, record = source.databases(), copy.record
    for database in sorted({*databases, *copy.databases()}):
        if database not in databases:
            yield Obstacle(f"the database {database} exists only on {copy.name}")
        elif database not in record.copied:
            yield Obstacle(f"the database {database} has not been copied: run deploy.yml")
        else:
            yield from (Obstacle(f"{text}; {AGAIN}") for text in defects(source, copy, database))
    for gid in source.column(PREPARED, databases):
        yield Obstacle(f"the prepared transaction {gid} on {source.name} could commit after the promotion")


def check(job: Job, source: Side, copy: Side, further: Sequence[Obstacle]) -> None:
    """Refuse whatever is known without reading the rows. This changes nothing."""
    found = [*further, *obstacles.of_move(source, copy, None), *_changes(source, copy)]
    obstacles.refuse(found, job.accepted(source), f"{copy.name} is not promoted")


def _circumstances(source: Side, copy: Side) -> str:
    """Return what changes when a comparison ceases to hold: by a restart, a failover, a new copy or a lifted gate."""
    found = [side.ask("SELECT pg_postmaster_start_time()") for side in (source, copy)]
    for database in copy.record.copied:
        found += [copy.ask(GATES, database=database), [(stream.subscription(copy, database) or [0])[0]]]
    return str(found)


def _derive(job: Job, source: Side, copy: Side, database: str) -> None:
    """Fill in what is not replicated. A view that reads another fails until that one is populated."""
    for name in copy.column(f"{OF_KIND} relkind = 'r' AND relpersistence = 'u'", database=database):
        copy.ask(f"DELETE FROM ONLY {name}", database=database, seconds=LONG_SECONDS)
    populated = f"{OF_KIND} relkind = 'm' AND (SELECT relispopulated FROM pg_class WHERE oid = r.oid)"
    left = source.column(populated, database=database)
    for name in left:
        copy.ask(f"REFRESH MATERIALIZED VIEW {name} WITH NO DATA", database=database, seconds=LONG_SECONDS)
    while left:
        failures = {}
        for name in left:
            job.say(f"{database}: refreshing {name}")
            try:
                copy.ask(f"REFRESH MATERIALIZED VIEW {name}", database=database, seconds=LONG_SECONDS)
            except PghaError as failed:
                failures[name] = failed
        if len(failures) == len(left):
            raise PghaError(f"The materialized view {left[0]} cannot be refreshed.", said=failures[left[0]].said)
        left = list(failures)


def compare(job: Job, source: Side, copy: Side) -> str:
    """Compare the rows; return the circumstances under which they stay equal."""
    before, found = _circumstances(source, copy), []
    for database in source.databases():
        stream.catch_up(source, copy, database, job.say)
        if different := list(contents.differences(source, copy, database, job.say)):
            copy.note(different=sorted({*copy.record.different, database}))
            found += [Obstacle(f"{text}; {AGAIN}") for text in different]
    obstacles.refuse(found, (), f"{copy.name} is not promoted")
    for database in source.databases():
        _derive(job, source, copy, database)
    return before


def _copy_sequences(source: Side, copy: Side, database: str) -> None:
    """Exactly: a margin would overflow some, and break descending ones."""
    names = source.column(f"{OF_KIND} relkind = 'S'", database=database)
    for batch in (names[first : first + BATCH] for first in range(0, len(names), BATCH)):
        reads = (f"SELECT {number}, last_value, is_called FROM {name}" for number, name in enumerate(batch))
        _numbers, values, called = zip(*sorted(source.ask(" UNION ALL ".join(reads), database=database)), strict=True)
        write = "SELECT setval(n::regclass, v, c) FROM unnest(%s::text[], %s::bigint[], %s::bool[]) AS one (n, v, c)"
        copy.ask(write, batch, list(values), list(called), database=database)


def _wait_for_standbys(side: Side) -> None:
    """Without a synchronous standby, a failover could undo the last commits."""
    [position] = side.column("SELECT pg_current_wal_flush_lsn()")
    deadline = time.monotonic() + DRAIN_SECONDS
    wait_until(lambda: not side.ask(UNCONFIRMED, position), deadline, f"the standbys of {side.name} have caught up")


def _hand_over(job: Job, source: Side, copy: Side) -> None:
    """Stop the writes, prove that all have arrived, and point the stream backwards."""
    databases, token = source.moved(), stream.new_token()
    for database in databases:
        gate.set_closed(source, database, closed=True)
    for database in databases:
        gate.end_sessions(source, database)
    # Before the marker, so that a prepared transaction that commits meanwhile is ahead of it.
    found = [*obstacles.of_contents(source), *_changes(source, copy)]
    found += [
        Obstacle(f"{name} has just changed")
        for name, _sql in shared_objects.steps(source, copy, databases, job.own_roles)
    ]
    obstacles.refuse(found, job.accepted(source), f"{copy.name} is not promoted")
    for database in databases:
        stream.mark(source, database, token)
    wait_until(
        lambda: all(stream.has_arrived(copy, database, token) for database in databases),
        time.monotonic() + DRAIN_SECONDS,
        f"the last commits have arrived on {copy.name}",
    )
    _wait_for_standbys(source)
    for database in databases:
        _copy_sequences(source, copy, database)
        stream.disable(copy, database)
    # What was applied before this position is not sent back. Unlike that of a slot, an origin's position is in the WAL.
    [position] = copy.column("SELECT pg_current_wal_flush_lsn()")
    for database in databases:
        back = stream.subscription(source, database)
        source.ask("SELECT pg_replication_origin_advance(%s, %s)", f"pg_{back and back.oid}", position)
    source.note(copied=databases, different=[])


def settle(source: Side, copy: Side) -> float:
    """Let ``source`` take the writes and ``copy`` follow it; return when the gates had opened."""
    databases = source.moved()
    for database in databases:
        stream.disable(source, database)
        if not gate.is_closed(copy, database):
            gate.set_closed(copy, database, closed=True)
            gate.end_sessions(copy, database)
        if stream.subscription(copy, database):
            stream.enable(copy, database)
    for database in databases:
        gate.reopen(source, database)
    opened = time.monotonic()
    copy.note(term=source.record.term, writable=False)
    for database in databases:
        stream.unsubscribe(source, database)
        stream.drop_slots(copy, database, source.identifier)
    for side in (copy, source):
        side.note(switching=False)
    return opened


def recover(source: Side, copy: Side) -> None:
    """Settle an interrupted promotion. The higher term outranks a commit of the other side that is not yet visible."""
    source.note(term=source.record.term + 2, switching=True)
    settle(source, copy)


def reopen(side: Side) -> None:
    """Admit writes without the other side, which is known not to have taken over."""
    side.note(term=side.record.term + 2)
    for database in side.moved():
        gate.reopen(side, database)


def _prepare(job: Job, source: Side, copy: Side) -> None:
    """Do beforehand what may take long, or fail."""
    databases = source.databases()
    for database in databases:
        job.say(f"{database}: preparing the way back")
        stream.subscribe(copy, source, database, copy_data=False)
    for _round in range(CATCH_UP_ROUNDS):
        shared_objects.carry_over(source, copy, databases, job.own_roles)
        lag = sum(stream.catch_up(source, copy, name, job.say) for name in databases)
        if lag < CAUGHT_UP_SECONDS * len(databases):
            return
    raise PghaError(f"{copy.name} stays {lag:.1f} s behind.", next_step="run this again when there are fewer writes")


def switch(job: Job, source: Side, copy: Side, circumstances: str) -> float:
    """Promote the copy; return for how long no side took writes."""
    if circumstances != _circumstances(source, copy):
        raise PghaError("A server has restarted or was changed since the comparison.", next_step="run this again")
    check(job, source, copy, ())
    term, decided = source.record.term, False
    try:
        for side in (source, copy):
            side.note(switching=True)
        _prepare(job, source, copy)
        job.say("stopping the writes")
        stopped = time.monotonic()
        _hand_over(job, source, copy)
        decided = True
        copy.note(term=term + 1, writable=True)
        _wait_for_standbys(copy)
        return settle(source=copy, copy=source) - stopped
    except PghaError as failed:
        writable = ""
        # A session that has timed out is unusable.
        for side in (source, copy):
            side.close()
        with contextlib.suppress(PghaError):
            source.open()
            if not decided:
                reopen(source)
                writable = source.name
            copy.open()
            first, second = publisher_first(source, copy, starts_as_copy=False)
            recover(first, second)
            writable = first.name
        state = f"{writable} takes the writes." if writable else "WRITES MAY BE STOPPED ON BOTH SIDES: run this again."
        raise PghaError(f"{state} {failed.message}", said=failed.said, next_step=failed.next_step) from failed
