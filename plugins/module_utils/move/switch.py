# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the writes from one side to the other (docs/adr/logical-move.md).

One commit decides: that of the new side's record, with the next term. Before it, the old side opens again after any
failure. After it, the new side does. :func:`settle` does either, and can be repeated.
"""

from __future__ import annotations

import contextlib
import hashlib
import time
from collections.abc import Collection, Iterator, Mapping, Sequence

from ..common.errors import PghaError
from ..common.wait import wait_until
from ..model.move import COPY_AGAIN, ROLE
from . import contents, derived, gate, obstacles, settings, shared_objects, stream
from .follow import Job, defects
from .obstacles import Obstacle
from .side import Side, publisher_first

CAUGHT_UP_SECONDS, CATCH_UP_ROUNDS = 0.5, 60
DRAIN_SECONDS = 10.0
AGAIN = f"copy again: deploy.yml -e pgha_accept={COPY_AGAIN}"
CATALOG = f"""
SELECT sum(hashtextextended(version COLLATE "C", 0)) FROM (
    SELECT concat_ws(' ', portable, attnum, a.xmin) FROM ({gate.RELATIONS}) AS r
    JOIN pg_attribute AS a ON attrelid = r.oid WHERE {gate.REPLICATED} AND attnum > 0
    UNION ALL SELECT xmin::text FROM pg_enum
    UNION ALL SELECT xmin::text FROM pg_trigger WHERE tgname = '{ROLE}'
    UNION ALL SELECT concat_ws(' ', p.xmin, r.xmin) FROM pg_publication AS p
    LEFT JOIN pg_publication_rel AS r ON prpubid = p.oid WHERE pubname IN ('{ROLE}', '{gate.ROWS_ONLY}')
) AS found (version)"""
"""Changes with whatever lets rows change unseen by the stream, also if the schema is afterwards as it was."""
SUBSCRIPTIONS = f"SELECT oid, xmin::text FROM pg_subscription WHERE subname = '{ROLE}' ORDER BY oid"
LARGE_OBJECTS = "SELECT FROM pg_largeobject_metadata LIMIT 1"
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
            yield from map(Obstacle, settings.differences(source, copy, database))
            if copy.ask(LARGE_OBJECTS, database=database):
                yield Obstacle(f"{database} on {copy.name} has large objects of its own: unlink them")
    for gid in source.column(PREPARED, databases):
        yield Obstacle(f"the prepared transaction {gid} on {source.name} could commit after the promotion")


def check(job: Job, source: Side, copy: Side, further: Sequence[Obstacle]) -> None:
    """Refuse whatever is known without reading the rows. This changes nothing."""
    found = [*further, *obstacles.of_move(source, copy, None), *_changes(source, copy)]
    obstacles.refuse(found, job.accepted(source), f"{copy.name} is not promoted")


def _token(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def _circumstances(source: Side, copy: Side) -> str:
    """Return what changes when a comparison ceases to hold: by a restart, a new copy, or a lifted gate or freeze."""
    found = [copy.ask(SUBSCRIPTIONS)]
    for side in (source, copy):
        found.append(side.ask("SELECT pg_postmaster_start_time()"))
        found += [side.ask(CATALOG, database=database) for database in copy.record.copied]
    return _token(str(found))


def _must_hold(source: Side, copy: Side, proven: Collection[str]) -> None:
    if _circumstances(source, copy) not in proven:
        raise PghaError("A server has restarted or was changed since the comparison.", next_step="run this again")


def _outdated(versions: Mapping[str, str], proven: Collection[str]) -> list[str]:
    return [name for name, version in versions.items() if _token(version) not in proven]


def _refresh(job: Job, source: Side, copy: Side, proven: set[str], deadline: float = 0) -> None:
    """Refresh the materialized views, except those that the source has not refreshed since the last time."""
    for database in source.databases():
        versions = derived.versions(source, database)
        if names := _outdated(versions, proven):
            if not deadline:
                stream.catch_up(source, copy, database, job.say)
            derived.refresh(source, copy, database, names, job.say, deadline=deadline)
            proven.update(map(_token, versions.values()))


def _refuse_different(copy: Side, different: Mapping[str, Sequence[str]]) -> None:
    found = [Obstacle(f"{text}; {AGAIN}") for texts in different.values() for text in texts]
    if found:
        copy.note(different=sorted({*copy.record.different, *(name for name, texts in different.items() if texts)}))
    obstacles.refuse(found, (), f"{copy.name} is not promoted")


def compare(job: Job, source: Side, copy: Side) -> str:
    """Compare the rows; return the proof: a word for the circumstances, and one for each object that can drift."""
    for database in source.databases():
        # Replaces the functions and grants of a move that release 0.4.0 has begun.
        gate.freeze(source, database)
        gate.set_closed(copy, database, closed=True)
    proven, different = {_circumstances(source, copy)}, {}
    for database in source.databases():
        proven.update(map(_token, contents.versions(source, database).values()))
        stream.catch_up(source, copy, database, job.say)
        different[database] = list(contents.differences(source, copy, database, job.say))
    _refuse_different(copy, different)
    for database in source.databases():
        derived.empty_unlogged(copy, database)
    _refresh(job, source, copy, proven)
    return "-".join(["proof", *sorted(proven)])


def _compare_again(job: Job, source: Side, copy: Side, proven: set[str]) -> None:
    """With the writes stopped, go over what has changed in a way that the stream does not carry exactly."""
    deadline, different = time.monotonic() + DRAIN_SECONDS, {}
    for database in source.databases():
        if names := _outdated(contents.versions(source, database), proven):
            different[database] = contents.differences_at_rest(source, copy, database, names, deadline)
    _refuse_different(copy, different)
    _refresh(job, source, copy, proven, deadline)


def _wait_for_standbys(side: Side) -> None:
    """Without a synchronous standby, a failover could undo the last commits."""
    [position] = side.column("SELECT pg_current_wal_flush_lsn()")
    deadline = time.monotonic() + DRAIN_SECONDS
    wait_until(lambda: not side.ask(UNCONFIRMED, position), deadline, f"the standbys of {side.name} have caught up")


def _hand_over(job: Job, source: Side, copy: Side, proven: set[str]) -> None:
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
    _must_hold(source, copy, proven)
    for database in databases:
        stream.mark(source, database, token)
    wait_until(
        lambda: all(stream.has_arrived(copy, database, token) for database in databases),
        time.monotonic() + DRAIN_SECONDS,
        f"the last commits have arrived on {copy.name}",
    )
    _compare_again(job, source, copy, proven)
    _wait_for_standbys(source)
    for database in databases:
        derived.copy_sequences(source, copy, database)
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


def _prepare(job: Job, source: Side, copy: Side, proven: set[str]) -> None:
    """Do beforehand what may take long, or fail."""
    databases = source.databases()
    for database in databases:
        job.say(f"{database}: preparing the way back")
        stream.subscribe(copy, source, database, copy_data=False)
    for _round in range(CATCH_UP_ROUNDS):
        shared_objects.carry_over(source, copy, databases, job.own_roles)
        _refresh(job, source, copy, proven)
        lag = sum(stream.catch_up(source, copy, name, job.say) for name in databases)
        if lag < CAUGHT_UP_SECONDS * len(databases):
            return
    raise PghaError(f"{copy.name} stays {lag:.1f} s behind.", next_step="run this again when there are fewer writes")


def switch(job: Job, source: Side, copy: Side, proof: str) -> float:
    """Promote the copy; return for how long no side took writes."""
    proven = set(proof.split("-"))
    _must_hold(source, copy, proven)
    check(job, source, copy, ())
    term, decided = source.record.term, False
    try:
        for side in (source, copy):
            side.note(switching=True)
        _prepare(job, source, copy, proven)
        job.say("stopping the writes")
        stopped = time.monotonic()
        _hand_over(job, source, copy, proven)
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
