# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries a move before it changes the source (docs/adr/logical-move.md).

Two private servers on the copy's node stand in for the sides. The first gets the source's schema and a few rows of each
table. The move's own code then copies it to the second, compares, promotes, and replicates back.
"""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from ..common.errors import PghaError, one_line
from ..common.runner import output_of
from ..common.text.sql import QUOTE_ALL, plain, quoted
from ..common.wait import wait_until
from ..model.move import ROLE
from ..model.versions import COLUMN_VERSION_OPTION
from ..postgres import pgdata
from ..postgres.config import auto_conf, private_instance
from ..postgres.gateway import SUPERUSER
from ..postgres.local.link import code_of
from ..postgres.local.processes import Processes
from . import definitions, derived, follow, gate, obstacles, row_checks, schema, shared_objects, stream, switch
from .follow import Job
from .obstacles import Obstacle
from .row_checks import first_line
from .side import LOCK_KEY, LONG_SECONDS, Side

START_SECONDS = 300.0
SAMPLE_ROWS, SAMPLE_BYTES = 10, 2**20
SETTINGS = {
    **private_instance.SETTINGS,
    "fsync": "off",
    "full_page_writes": "off",
    "autovacuum": "off",
    "shared_buffers": "32MB",
    "max_wal_size": "64MB",
    "min_wal_size": "32MB",
    "huge_pages": "off",
    "wal_level": "logical",
    "max_slot_wal_keep_size": "1GB",
    "wal_retrieve_retry_interval": "50ms",
    "wal_writer_delay": "10ms",
    "log_min_error_statement": "panic",
}
LIKE_THE_COPY = """
SELECT name, reset_val FROM pg_settings
WHERE source IN ('configuration file', 'command line') AND name ~ '[.]' OR name IN (
    'shared_preload_libraries', 'dynamic_library_path', 'extension_control_path', 'max_locks_per_transaction',
    'max_connections', 'max_worker_processes', 'max_logical_replication_workers', 'max_replication_slots',
    'max_active_replication_origins', 'max_wal_senders')"""
CLUSTER_ROLES = "SELECT rolname FROM pg_roles WHERE rolname ~ '^pgha_' OR rolname = ANY (%s::text[])"
WRITABLE_COLUMNS = f"""{QUOTE_ALL}
SELECT name, string_agg(quote_ident(attname), ', ') FROM ({gate.RELATIONS}) AS r JOIN pg_attribute ON attrelid = r.oid
WHERE relkind = 'r' AND relpersistence = 'p' AND NOT added AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
GROUP BY name ORDER BY name"""
NEEDS_OTHER_ROWS = ("23514", "P0001")
"""A check may look into another table, of which the sample has too little. It has been tried on the source."""
REFRESH_SECONDS = 10.0
OF_THE_SAMPLE = ("21", "22", "23", "55", "57", "P0")
"""The classes of errors that a materialized view may owe to missing rows or to the time limit."""
TRY_SUBSCRIPTION = f"""BEGIN; CREATE SUBSCRIPTION {ROLE} CONNECTION %s PUBLICATION {ROLE}
WITH (create_slot = false, enabled = false, slot_name = NONE)"""
ANYTHING = (obstacles.FREEZE, obstacles.FULL, obstacles.LEFT_BEHIND)


@contextlib.contextmanager
def _server(name: str, job: Job, data: Path, as_owner: list[str]) -> Iterator[Side]:
    """Run one that has no TCP port, and ends with this process."""
    with tempfile.TemporaryDirectory(prefix="pgha-") as sockets:
        shutil.chown(sockets, job.data.owner())
        settings = {**SETTINGS, **dict(job.own.ask(LIKE_THE_COPY)), "unix_socket_directories": sockets}
        argv = ["setpriv", "--pdeathsig", "QUIT", *as_owner, str(job.binaries / "postgres"), "-D", str(data)]
        with (data / "postgresql.conf").open("w", encoding="utf-8") as conf, data.with_suffix(".log").open("wb") as log:
            conf.write(auto_conf.assigned("", settings))
            conf.flush()
            process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/")
        try:
            deadline = time.monotonic() + START_SECONDS
            wait_until(lambda: process.poll() is not None or Processes(data).status() == "ready", deadline, "it starts")
            if process.returncode is not None:
                said = private_instance.errors(data.with_suffix(".log"))
                raise PghaError("The server for the trial move does not start.", said=said)
            login = private_instance.login(Path(sockets))
            with contextlib.closing(Side(name, login, {**login, "user": ROLE})) as side:
                for role in {ROLE, *job.own.column(CLUSTER_ROLES, list(job.own_roles))} - {SUPERUSER}:
                    side.ask(f"CREATE ROLE {quoted(role)} {'SUPERUSER LOGIN' if role == ROLE else ''}")
                side.open()
                yield side
        finally:
            private_instance.stop(process, data, signal.SIGQUIT)


@contextlib.contextmanager
def _stand_ins(job: Job, source: Side, place: Path) -> Iterator[tuple[Side, Side]]:
    # Check mode does not have the lock yet.
    if not job.own.column("SELECT pg_try_advisory_lock(%s)", LOCK_KEY)[0]:
        raise PghaError(f"Another run of the move is at work on {job.own.name}.", next_step="wait")
    owner = job.data.owner()
    as_owner = [f"--reuid={owner}", f"--regid={job.data.group()}", "--init-groups"] if os.geteuid() == 0 else []
    first, second = place / "source", place / "copy"
    initdb = [str(job.binaries / "initdb"), "--no-sync", "--auth=trust", f"--username={SUPERUSER}", "--encoding=UTF8"]
    # That of a run that was killed.
    shutil.rmtree(place, ignore_errors=True)
    try:
        place.mkdir(mode=0o700)
        shutil.chown(place, owner)
        for argv in ([*initdb, str(first)], ["cp", "--archive", str(first), str(second)]):
            failure = "The servers for the trial move cannot be created."
            output_of(["setpriv", *as_owner, "--", "env", "--chdir=/", *argv], failure, timeout=START_SECONDS)
        with (
            _server(f"the stand-in for {source.name}", job, first, as_owner) as old,
            _server(f"the stand-in for {job.own.name}", job, second, as_owner) as new,
        ):
            yield old, new
    except OSError as failed:
        raise PghaError(f"The trial move cannot use {place}.", said=str(failed)) from failed
    finally:
        shutil.rmtree(place, ignore_errors=True)


def _connections(source: Side, copy: Side) -> Iterator[Obstacle]:
    """Let each real server subscribe to the other, in a transaction that is rolled back."""
    # Check mode may not have created it.
    if copy.column("SELECT to_regrole(%s)", ROLE) == [None]:
        return
    for publisher, subscriber in ((source, copy), (copy, source)):
        try:
            subscriber.ask(TRY_SUBSCRIPTION, stream.address_of(publisher, "postgres"))
        except PghaError as failed:
            yield Obstacle(
                f"{subscriber.name} cannot subscribe to {publisher.name} ({first_line(failed)}): "
                "let each side connect to the other's port, and see the key networks"
            )
        finally:
            subscriber.ask("ROLLBACK")


def _restore(job: Job, source: Side, old: Side, databases: Sequence[str]) -> Iterator[Obstacle]:
    """Give the first stand-in the roles, settings and schemas, and compare them with the source's."""
    shared_objects.carry_over(source, old, [], job.own_roles, tablespaces=False)
    restored = []
    for database in databases:
        job.say(f"{database}: trying the restore")
        try:
            schema.create_database(source, old, database, database, tablespaces=False)
            schema.Transfer(job.binaries, source, old, database, database, tablespaces=False).run()
            different = list(definitions.differences(source, old, database, remembered=False))
        except PghaError as failed:
            said = one_line(failed, 1000)
            fix = (
                f"install a minor version of PostgreSQL on {job.own.name} that is not older than the source's"
                if f'"{COLUMN_VERSION_OPTION}"' in said
                else "correct that object, or give the inventory the package, setting or locale that it needs"
            )
            yield Obstacle(f"{database} cannot be restored on {job.own.name}: {said} ({fix})")
        else:
            restored.append(database)
            yield from (Obstacle(f"after a dump and restore, {text}: rewrite or drop it") for text in different)
    shared_objects.carry_over(source, old, restored, job.own_roles, tablespaces=False)


def _fill(source: Side, side: Side, database: str) -> Iterator[Obstacle]:
    """Insert the first rows of each table. They travel as bytes, because SQL_ASCII cannot be converted."""
    for table, columns in source.ask(WRITABLE_COLUMNS, database=database):
        read = f"""SELECT line FROM (SELECT convert_to(ROW(t.*)::text, getdatabaseencoding()) FROM ONLY {table} AS t
            LIMIT {SAMPLE_ROWS}) AS sample (line) WHERE length(line) < {SAMPLE_BYTES}"""
        if not (rows := source.ask(read, database=database, seconds=LONG_SECONDS)):
            continue
        values = ", ".join(
            f"(convert_from('\\x{bytes(row).hex()}', getdatabaseencoding())::{table})" for (row,) in rows
        )
        write = f"INSERT INTO {table} ({columns}) OVERRIDING SYSTEM VALUE SELECT {columns} FROM unnest(ARRAY[{values}])"
        try:
            side.ask(f"{row_checks.DATABASE_SETTINGS} {write}", database=database)
        except PghaError as failed:
            if code_of(failed) not in NEEDS_OTHER_ROWS:
                yield Obstacle(f"in {database}, the copy would reject rows of {plain(table)}: {first_line(failed)}")


def _refresh(job: Job, source: Side, old: Side, database: str) -> Iterator[Obstacle]:
    """The promotion must compute each materialized view on this node."""
    for name in source.column(f"{derived.OF_KIND} relkind = 'm' ORDER BY oid", database=database):
        try:
            derived.refresh(source, old, database, [name], job.say, deadline=time.monotonic() + REFRESH_SECONDS)
        except PghaError as failed:
            if not code_of(failed).startswith(OF_THE_SAMPLE):
                yield Obstacle(
                    f"in {database}, the materialized view {plain(name)} cannot be refreshed: {first_line(failed)}"
                )


def _there_and_back(job: Job, source: Side, old: Side, new: Side) -> Iterator[Obstacle]:
    databases = old.databases()
    if rejected := [
        one for name in databases for one in (*_fill(source, old, name), *_refresh(job, source, old, name))
    ]:
        yield from rejected
        return
    say = job.say
    job = replace(job, own=new, accept=ANYTHING, directories=(), say=lambda text: say(f"trial: {text}"))
    follow.follow(job, old, new)
    switch.switch(job, old, new, switch.compare(job, old, new))
    for database in databases:
        # The subscriber must find each row.
        for table in (table for table in gate.tables(new, database) if table.replicated):
            new.ask(f"DELETE FROM ONLY {table.name}", database=database)
        yield from _fill(source, new, database)
    switch.compare(job, new, old)


def _worker_errors(place: Path) -> str:
    """Return the last error of a subscription, with its table and without the row."""
    logs = "".join(log.read_text(encoding="utf-8", errors="replace") for log in place.glob("*.log"))
    found = re.findall(
        r"ERROR:  (.*)(?:\n(?!.*ERROR:).*){0,9}?(COPY .*?(?=, line)|replication target relation \S+)", logs
    )
    return "".join(f" ({where}: {error})" for error, where in found[-1:])


def rehearse(job: Job, source: Side, databases: Sequence[str], *, blocked: bool) -> list[Obstacle]:
    """Return what fails. Nothing is left on either side.

    :param blocked: an obstacle is known that cannot be accepted, so only the rows and the restore are tried.
    """
    found = list(_connections(source, job.own))
    for database in databases:
        found += row_checks.failures(source, database, job.say)
    place = pgdata.beside(job.data, "rehearsal")
    with _stand_ins(job, source, place) as (old, new):
        try:
            found += _restore(job, source, old, databases)
            if not found and not blocked:
                found += _there_and_back(job, source, old, new)
        except PghaError as failed:
            found.append(Obstacle(f"the trial move has failed: {one_line(failed)}{_worker_errors(place)}"))
    return found
