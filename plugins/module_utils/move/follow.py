# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes one side a logical copy of the other. Every step can be repeated."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from ..common.errors import PghaError, one_line
from ..common.text.sizes import rounded_size
from ..common.text.sql import quoted
from ..model.move import COPY_AGAIN, ROLE
from ..model.versions import Since
from ..postgres.disk_space import mounts_of, spare_bytes
from . import definitions, gate, obstacles, schema, settings, shared_objects, stream
from .obstacles import Obstacle
from .side import LONG_SECONDS, Say, Side

UNFINISHED = f"{ROLE}_new"
"""The name of a database until it is closed, so that no client can write to it."""
COPIED = f"""SELECT count(*) FILTER (WHERE srsubstate = 'r'), count(*), pg_database_size(current_database())
FROM pg_subscription_rel JOIN pg_subscription AS s ON s.oid = srsubid WHERE subname = '{ROLE}'"""
NOT_COPIED = f"""SELECT srrelid::regclass::text FROM pg_subscription_rel JOIN pg_subscription AS s ON s.oid = srsubid
WHERE subname = '{ROLE}' AND srsubstate = 'd' ORDER BY 1"""
"""The tables whose copy has begun, and has not ended."""
WORKERS = f"""SELECT
    EXISTS (SELECT FROM pg_subscription_rel WHERE srsubid = s.oid AND srsubstate = 'i')
        AND NOT EXISTS (SELECT FROM pg_stat_subscription WHERE subid = s.oid AND relid IS NOT NULL),
    (SELECT min(backend_xid::text) FROM pg_stat_subscription JOIN pg_stat_activity USING (pid) WHERE subid = s.oid)
FROM pg_subscription AS s WHERE subname = '{ROLE}' AND subdbid = {gate.THIS_DATABASE}"""
"""Whether tables wait while none is being copied, and the transaction that is being applied."""
IDLE_SECONDS = 300.0


@dataclass(frozen=True)
class Job:
    """What the node that runs a move knows.

    :ivar own: its side.
    :ivar own_roles: the roles of its cluster that are not named ``pgha_*``.
    :ivar directories: those for its tablespaces.
    """

    own: Side
    binaries: Path
    data: Path
    accept: Collection[str]
    own_roles: Collection[str]
    directories: Sequence[str]
    say: Say

    def accepted(self, source: Side) -> set[str]:
        """Return what was agreed to in this run or at the beginning."""
        return {*self.accept, *source.record.accepted}

    def can_dump(self, source: Side, copy: Side) -> bool:
        """Return whether this node's pg_dump can give the copy its schema."""
        return copy is self.own and copy.version >= source.version


class Rehearsal(Protocol):
    """Tries the move of databases that the source has not frozen yet, and returns what fails."""

    def __call__(self, job: Job, source: Side, databases: Sequence[str], *, blocked: bool) -> list[Obstacle]: ...


def drop_database(side: Side, database: str) -> None:
    """Drop it if it exists, and end its sessions."""
    side.release(database)
    if side.ask("SELECT FROM pg_database WHERE datname = %s AND datistemplate", database):
        side.ask(f"ALTER DATABASE {quoted(database)} IS_TEMPLATE false")
    side.ask(f"DROP DATABASE IF EXISTS {quoted(database)} WITH (FORCE)", seconds=LONG_SECONDS)


def _create(job: Job, source: Side, copy: Side, database: str) -> None:
    job.say(f"{database}: copying the schema")

    def rename() -> None:
        copy.release(UNFINISHED)
        drop_database(copy, database)
        copy.ask(f"ALTER DATABASE {UNFINISHED} RENAME TO {quoted(database)}")

    drop_database(copy, UNFINISHED)
    schema.create_database(source, copy, database, UNFINISHED)
    name = UNFINISHED
    # An extension such as pg_cron can be created only in the database that its setting names.
    if copy.ask("SELECT FROM pg_settings WHERE name ~ '[.]' AND setting = %s", database):
        copy.ask(f"ALTER DATABASE {UNFINISHED} SET default_transaction_read_only = on")
        rename()
        name = database
    schema.Transfer(job.binaries, source, copy, database, name).run()
    gate.set_closed(copy, name, closed=True)
    if name == UNFINISHED:
        rename()
    # Its workers need its settings.
    shared_objects.carry_over(
        source, copy, [name for name in copy.moved() if name in source.databases()], job.own_roles, drop_roles=False
    )


def _begin(job: Job, source: Side, copy: Side, database: str) -> None:
    """Give the copy an empty database and a subscription, which is enabled last."""
    record = copy.record
    copied, different = ([name for name in names if name != database] for names in (record.copied, record.different))
    copy.note(copied=copied, different=different, databases=sorted({*record.databases, database}))
    stream.unsubscribe(copy, database)
    if database not in (record := source.record).databases:
        source.note(databases=sorted([*record.databases, database]), tentative=[*record.tentative, database])
    gate.install(source, database, job.say)
    definitions.remember(source, database)
    if job.can_dump(source, copy):
        _create(job, source, copy, database)
    else:
        names = [*(table.name for table in gate.tables(copy, database)), f"{ROLE}.marker"]
        copy.ask(f"TRUNCATE {', '.join(names)}", database=database, seconds=LONG_SECONDS)
    definitions.remember(copy, database)
    found = map(Obstacle, definitions.differences(source, copy, database))
    obstacles.refuse(found, (), f"{database} is not copied")
    job.say(f"{database}: waiting for the transactions that run on {source.name}")
    stream.subscribe(source, copy, database, copy_data=True)
    stream.enable(copy, database)


def _wait_copied(job: Job, source: Side, copy: Side, database: str) -> None:
    [size] = source.column("SELECT pg_database_size(%s)", database)
    finished, copied, applied, moved_at = False, 0, None, time.monotonic()

    def tell(_lag: int) -> None:
        nonlocal finished, copied, applied, moved_at
        [(ready, count, arrived)] = copy.ask(COPIED, database=database)
        [(idle, transaction)] = copy.ask(WORKERS, database=database)
        # PostgreSQL starts no copy while it applies one long transaction, and counts no error if it cannot start one.
        if not idle or ready > copied or (transaction and transaction == applied):
            moved_at = time.monotonic()
        elif time.monotonic() - moved_at > IDLE_SECONDS:
            raise PghaError(
                f"{copy.name} has started no worker to copy {database} for {IDLE_SECONDS:.0f} s.",
                next_step="raise max_worker_processes, max_logical_replication_workers or "
                "max_sync_workers_per_subscription there",
            )
        finished, copied, applied = ready == count, ready, transaction
        job.say(f"{database}: {ready} of {count} tables copied, {rounded_size(arrived)} of {rounded_size(size)}")

    try:
        stream.wait(source, copy, database, lambda: finished, tell)
    except PghaError as failed:
        with contextlib.suppress(PghaError):
            tables = ", ".join(copy.column(NOT_COPIED, database=database))
            failed.message += f" It was copying {tables}." if tables else ""
        raise
    job.say(f"{database}: collecting statistics")
    copy.ask("ANALYZE", database=database, seconds=LONG_SECONDS)
    copy.note(copied=sorted({*copy.record.copied, database}))


def defects(source: Side, copy: Side, database: str) -> list[str]:
    """Return why a database that was copied needs a new copy, as far as that is known without reading rows."""
    if damage := stream.damage(source, copy, database):
        return [damage]
    opened = [] if gate.is_closed(copy, database) else [f"{database} on {copy.name} is open for writes"]
    return [*opened, *definitions.differences(source, copy, database)]


def _unknown(copy: Side, database: str) -> Iterator[Obstacle]:
    """A database that the move has not made is replaced only if it is empty, or the remains of an earlier move."""
    if not copy.column("SELECT datallowconn FROM pg_database WHERE datname = %s", database)[0]:
        yield Obstacle(f"the closed database {database} on {copy.name} would be dropped", COPY_AGAIN)
    elif copy.column(obstacles.OBJECTS, database=database):
        yield Obstacle(f"{copy.name} has a database {database} of its own: drop it, if it is not needed")


def plan(job: Job, source: Side, copy: Side, rehearse: Rehearsal | None = None) -> list[str]:
    """Return the databases to copy from the start.

    :raises PghaError: with every obstacle.
    """
    found = list(obstacles.of_move(source, copy, job.directories if copy is job.own else None))
    record, wanted, present, todo = copy.record, source.databases(), copy.databases(), []
    found += [Obstacle(f"the database {name} exists only on {copy.name}") for name in present if name not in wanted]
    for database in wanted:
        if database in present and database not in record.databases:
            found += _unknown(copy, database)
        elif database in record.copied and database in present:
            if not (defect := "; ".join(defects(source, copy, database)) or _stalled(job, copy, database)):
                continue
            found.append(Obstacle(f"{defect}, so {database} on {copy.name} must be erased and copied", COPY_AGAIN))
        elif database in present and not stream.damage(source, copy, database) and not _stalled(job, copy, database):
            continue
        todo.append(database)
        if database not in present and not job.can_dump(source, copy):
            found.append(Obstacle(f"the schema of {database} cannot be copied from {source.name} to an older version"))
    sizes = "SELECT coalesce(sum(pg_database_size(oid)), 0)::bigint FROM pg_database WHERE datname = ANY (%s::text[])"
    needed = source.column(sizes, todo)[0] - copy.column(sizes, todo)[0]
    places = mounts_of([job.data, *map(Path, job.directories)])
    if copy is job.own and todo and needed > (free := sum(map(spare_bytes, places.values()))):
        found.append(Obstacle(f"the copy needs {rounded_size(needed)}, and {copy.name} has {rounded_size(free)} free"))
    if rehearse and job.can_dump(source, copy) and source.version >= Since.MOVE_SOURCE:
        frozen, closed = source.record.databases, source.column(obstacles.CLOSED)
        if first := [name for name in todo if name not in frozen and name not in closed]:
            found += rehearse(job, source, first, blocked=not all(obstacle.risk for obstacle in found))
            found += [Obstacle(text) for name in first for text in settings.differences(source, copy, name)]
    obstacles.refuse(found, job.accepted(source), f"{copy.name} does not follow {source.name}")
    return todo


def _stalled(job: Job, copy: Side, database: str) -> str:
    """A worker that is not connected may only be restarting, so this counts only if a new copy was asked for."""
    found = stream.subscription(copy, database)
    return "its worker fails" if COPY_AGAIN in job.accept and found and found.errors and found.behind is None else ""


def _forget(side: Side, databases: Sequence[str]) -> None:
    record = side.record
    left, copied = ([name for name in names if name not in databases] for names in (record.databases, record.copied))
    side.note(databases=left, copied=copied, tentative=[])


def _withdraw(job: Job, source: Side, copy: Side) -> None:
    """Release the databases whose first copy has failed. The source does not depend on a copy that is lost."""
    # A session that has timed out is unusable.
    for side in (source, copy):
        side.close()
    source.open()
    databases, partner, cleaned = source.record.tentative, source.record.partner, False
    with contextlib.suppress(PghaError):
        copy.open()
        for database in databases:
            stream.unsubscribe(copy, database)
        cleaned = True
    for database in (name for name in databases if name in source.databases()):
        stream.drop_slots(source, database, partner)
        gate.remove(source, database, job.say)
    _forget(source, databases)
    if cleaned:
        for database in (UNFINISHED, *databases):
            drop_database(copy, database)
        _forget(copy, databases)
        for side in () if source.record.databases else (copy, source):
            side.ask(f"COMMENT ON ROLE {ROLE} IS NULL; ALTER ROLE {ROLE} RESET ALL")


def follow(job: Job, source: Side, copy: Side, rehearse: Rehearsal | None = None) -> tuple[bool, list[str]]:
    """Return whether anything was changed, and the databases whose copy this run has completed."""
    todo = plan(job, source, copy, rehearse)
    first = source.record.tentative or not {*todo} <= {*source.record.databases}
    try:
        changed, finished = _copy(job, source, copy, todo)
    except PghaError as failed:
        if not first:
            raise
        try:
            _withdraw(job, source, copy)
            state = f"The first copy has failed, and was undone on {source.name}."
        except PghaError as also:
            state = f"DDL MAY STILL BE FROZEN ON {source.name} ({one_line(also)}): run this again, or end_move.yml."
        raise PghaError(f"{state} {failed.message}", said=failed.said, next_step=failed.next_step) from failed
    if first:
        source.note(tentative=[])
    return shared_objects.carry_over(source, copy, source.databases(), job.own_roles) or changed, finished


def _copy(job: Job, source: Side, copy: Side, todo: Sequence[str]) -> tuple[bool, list[str]]:
    accepted = sorted(job.accepted(source) & {obstacles.FREEZE, obstacles.FULL, obstacles.LEFT_BEHIND})
    changed, term = bool(todo), source.record.term or 1
    if todo or accepted != source.record.accepted:
        for side, other in ((source, copy), (copy, source)):
            side.note(term=term, writable=side is source, peer=other.name, partner=other.identifier, accepted=accepted)
            stream.prepare_role(side)
    changed |= shared_objects.carry_over(source, copy, [], job.own_roles, drop_roles=False)
    finished = [name for name in source.databases() if name in todo or name not in copy.record.copied]
    for database in source.databases():
        if database in todo:
            _begin(job, source, copy, database)
        found = stream.subscription(copy, database)
        if copy is job.own and found and found.conninfo != stream.address_of(source, database):
            copy.ask(f"ALTER SUBSCRIPTION {ROLE} CONNECTION %s", stream.address_of(source, database), database=database)
            changed = True
        if database in finished:
            _wait_copied(job, source, copy, database)
    return changed or bool(finished), finished
