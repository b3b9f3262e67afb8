# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists what a logical move would not carry over, and what no rehearsal can show. It changes nothing."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from ..common.errors import PghaError
from ..model.move import ROLE
from ..model.settings import origins_limit
from ..model.versions import Since, decodes
from .gate import OF_APPLICATION, RELATIONS
from .shared_objects import ROLES
from .side import Side
from .stream import SLOT_PREFIX

FREEZE, FULL, LEFT_BEHIND = "ddl_freeze", "replica_identity_full", "left_behind"
SYNC_WORKERS = 2
_TABLES = f"({RELATIONS}) AS r"
_REPLICATED = "relkind = 'r' AND relpersistence = 'p' AND NOT added"
USER_SLOTS = f"FROM pg_replication_slots WHERE slot_name !~ '^({SLOT_PREFIX}|pg_[0-9]+_sync_)'"
EXTENSION_TABLES = """SELECT oid::regclass::text FROM pg_class WHERE relkind IN ('r', 'p', 'S') AND oid IN (
SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')"""
WITHOUT_EQUALITY = f"""
WITH RECURSIVE used (name, attname, type) AS (
    SELECT name, attname, atttypid FROM {_TABLES} JOIN pg_attribute ON attrelid = r.oid
    WHERE {_REPLICATED} AND (NOT identified OR relreplident = 'f') AND attnum > 0 AND NOT attisdropped
    UNION SELECT name, used.attname, part FROM used JOIN pg_type AS t ON t.oid = type, LATERAL (
        SELECT typbasetype UNION SELECT typelem WHERE typcategory = 'A'
        UNION SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0) AS parts (part))
SELECT DISTINCT format('%s.%I', name, attname) FROM used JOIN pg_type AS t ON t.oid = type
WHERE typtype = 'b' AND typcategory <> 'A' AND NOT EXISTS (
    SELECT FROM pg_opclass JOIN pg_am ON pg_am.oid = opcmethod WHERE opcdefault AND amname IN ('btree', 'hash')
    AND (opcintype = type OR opcintype IN (
        SELECT casttarget FROM pg_cast WHERE castsource = type AND castmethod = 'b' AND castcontext = 'i')))"""
IN_DATABASE = (
    (
        f"SELECT name FROM {_TABLES} WHERE {_REPLICATED} AND NOT identified",
        "the table {} has no replica identity: add a primary key, or let the move set FULL, which logs whole rows",
        FULL,
    ),
    (WITHOUT_EQUALITY, "the column {} has no equality, so its table needs a primary key as its replica identity", ""),
    (
        f"""SELECT name FROM {_TABLES} WHERE {_REPLICATED} AND (NOT identified OR relreplident = 'f')
        AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = r.oid AND attgenerated <> '')""",
        "the table {} has a generated column, so it needs a primary key as its replica identity",
        "",
    ),
    (
        f"""SELECT DISTINCT name FROM {_TABLES} JOIN pg_index ON indrelid = r.oid JOIN pg_attribute ON attrelid = r.oid
        WHERE {_REPLICATED} AND CASE relreplident WHEN 'd' THEN indisprimary ELSE indisreplident END
        AND attnum = ANY (indkey) AND attgenerated <> ''""",
        "the replica identity of {} has a generated column, which is not replicated",
        "",
    ),
    (
        "SELECT count(*) FROM pg_largeobject_metadata HAVING count(*) > 0",
        "{} large objects are not replicated: convert them to bytea, or unlink them",
        "",
    ),
    (
        f"SELECT name FROM {_TABLES} WHERE relkind = 'r' AND relpersistence = 'u' AND NOT added",
        "the unlogged table {} would arrive empty",
        LEFT_BEHIND,
    ),
    (
        f"SELECT name FROM {_TABLES} WHERE relkind = 'm' AND NOT added",
        "the materialized view {} would be refreshed before the promotion, and not copied",
        LEFT_BEHIND,
    ),
    (
        EXTENSION_TABLES,
        "{} belongs to an extension, and would have only what CREATE EXTENSION puts there",
        LEFT_BEHIND,
    ),
    (
        "SELECT extname FROM pg_extension WHERE extname IN ('timescaledb', 'citus', 'pglogical')",
        "the extension {} manages tables itself, which logical replication cannot follow",
        "",
    ),
    (
        f"""SELECT format('%I on %s', tgname, name) FROM {_TABLES} JOIN pg_trigger ON tgrelid = r.oid
        WHERE tgenabled IN ('A', 'R') AND tgname <> '{ROLE}'""",
        "the trigger {} would fire again on the copy: ENABLE it without ALWAYS or REPLICA",
        "",
    ),
    (
        f"SELECT evtname FROM pg_event_trigger WHERE evtenabled IN ('A', 'R') AND evtname !~ '^{ROLE}_'",
        "the event trigger {} would fire for the move's own statements: ENABLE it without ALWAYS or REPLICA",
        "",
    ),
    (
        f"""SELECT pubname FROM pg_publication WHERE puballtables
        AND EXISTS (SELECT {USER_SLOTS} AND database = current_database() AND plugin = 'pgoutput')""",
        "the publication {} would send the move's own tables, and stop its subscribers: let it list its tables",
        "",
    ),
    (
        """SELECT encode(bytes, 'escape') FROM (SELECT relname FROM pg_class UNION SELECT attname FROM pg_attribute
        UNION SELECT nspname FROM pg_namespace UNION SELECT proname FROM pg_proc UNION SELECT typname FROM pg_type
        UNION SELECT conname FROM pg_constraint) AS one (name), convert_to(name, 'SQL_ASCII') AS bytes
        WHERE getdatabaseencoding() = 'SQL_ASCII'
        AND encode(bytes, 'hex') !~ '^([0-7].|[cd].[89ab].|e.([89ab].){2}|f.([89ab].){3})*$'""",
        "the name {} is not UTF-8: rename it",
        "",
    ),
    (
        f"""SELECT indexrelid::regclass::text FROM {_TABLES} JOIN pg_index ON indrelid = r.oid
        WHERE NOT indisvalid AND relkind = 'r'""",
        "the index {} is invalid, and would be missing",
        LEFT_BEHIND,
    ),
    (
        f"""SELECT subname FROM pg_subscription WHERE subname <> '{ROLE}'
        AND subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())""",
        "the subscription {} would go on writing after the promotion: drop it, and create it again afterwards",
        "",
    ),
)
IN_CLUSTER = (
    (
        f"SELECT slot_name {USER_SLOTS} AND slot_type = 'logical' AND NOT temporary",
        "the client of the logical replication slot {} would have to start again",
        LEFT_BEHIND,
    ),
    (
        f"SELECT rolname FROM ({ROLES}) AS role WHERE rolcanlogin AND rolpassword ~ '^md5'",
        "the role {} has an MD5 password, and could not log in with SCRAM: set it again",
        LEFT_BEHIND,
    ),
)
OBJECTS = f"""
SELECT name FROM {_TABLES} WHERE relkind NOT IN ('i', 'I') AND NOT added
UNION ALL SELECT p.oid::regprocedure::text FROM pg_proc AS p JOIN pg_namespace AS n ON n.oid = pronamespace
WHERE {OF_APPLICATION}
AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype = 'e')"""
JOBS = "SELECT coalesce(jobname::text, jobid::text) FROM cron.job ORDER BY jobid"
CLOSED = "SELECT datname FROM pg_database WHERE NOT datallowconn OR datconnlimit = -2"
READ_ONLY = """SELECT datname FROM pg_db_role_setting JOIN pg_database ON pg_database.oid = setdatabase
WHERE setrole = 0 AND setconfig::text ~ 'default_transaction_read_only'"""
SLOTS = f"SELECT count(*) {USER_SLOTS}"


class Obstacle(NamedTuple):
    """One of them, with the value of ``pgha_accept`` that overrides it, if any."""

    text: str
    risk: str = ""


def _listed(side: Side, checks: Sequence[tuple[str, str, str]], database: str = "postgres") -> Iterator[Obstacle]:
    """One query, because this also runs while the writes are stopped."""
    place = "" if database == "postgres" else f"in {database}, "
    parts = (f"SELECT {number}, name::text FROM ({check[0]}) AS found (name)" for number, check in enumerate(checks))
    for number, name in sorted(side.ask(" UNION ALL ".join(parts), database=database)):
        _query, text, risk = checks[number]
        yield Obstacle(place + text.format(name), risk)


def of_contents(source: Side) -> Iterator[Obstacle]:
    """Yield what the application can add at any time. The cost depends only on the number of objects."""
    closed = source.column(CLOSED)
    yield from _listed(source, IN_CLUSTER)
    for database in source.databases():
        if database in closed:
            yield Obstacle(f"the database {database} on {source.name} allows no connections")
        else:
            yield from _listed(source, IN_DATABASE, database)
    for database in (name for name in ("postgres", "template1") if name not in closed):
        for name in source.column(f"{OBJECTS} UNION ALL {EXTENSION_TABLES}", database=database):
            yield Obstacle(f"{name} is in the database {database}, which is not moved", LEFT_BEHIND)
    # CREATE DATABASE needs it unused.
    source.release("template1")


def _of_settings(side: Side, count: int) -> Iterator[Obstacle]:
    """Each side publishes in its turn, and subscribes."""
    settings = dict(side.ask("SELECT name, setting FROM pg_settings"))
    workers, senders = count + SYNC_WORKERS, side.column(SLOTS)[0] + count + SYNC_WORKERS
    needed = {
        origins_limit(side.version): workers,
        "max_replication_slots": senders,
        "max_wal_senders": senders,
        "max_logical_replication_workers": workers,
        "max_worker_processes": workers + 1,
    }
    for name, least in needed.items():
        if int(settings[name]) < least:
            yield Obstacle(f"{name} is {settings[name]} on {side.name}, and {count} databases need {least}")
    if not decodes(side.version, settings["wal_level"]):
        yield Obstacle(f"wal_level is {settings['wal_level']} on {side.name}: set it to logical, and restart")
    if settings["max_slot_wal_keep_size"] == "-1":
        yield Obstacle(f"max_slot_wal_keep_size is unlimited on {side.name}, so a slot could fill its disk")
    if "*" in settings["synchronous_standby_names"]:
        yield Obstacle(f"synchronous_standby_names has * on {side.name}, so a subscription would count as a standby")


def _of_jobs(source: Side) -> Iterator[Obstacle]:
    """Those of pg_cron are in one database, and run in any."""
    scheduler = "SELECT datname FROM pg_database WHERE datname = current_setting('cron.database_name', true)"
    for database in source.column(f"{scheduler} EXCEPT {CLOSED}"):
        if source.ask("SELECT FROM pg_extension WHERE extname = 'pg_cron'", database=database):
            for name in source.column(JOBS, database=database):
                yield Obstacle(f"in {database}, the pg_cron job {name} would have to be scheduled again", LEFT_BEHIND)


def of_move(source: Side, copy: Side, directories: Sequence[str] | None) -> Iterator[Obstacle]:
    """Yield all of them.

    :param directories: those that the copy has for tablespaces; None if they are not known here.
    """
    if source.version < Since.MOVE_SOURCE:
        yield Obstacle(f"{source.name} runs PostgreSQL {source.version}, and a move needs at least {Since.MOVE_SOURCE}")
        return
    databases, moving = source.databases(), source.record.databases
    if not databases:
        yield Obstacle(f"{source.name} has no database but postgres, which is not moved")
    yield Obstacle("DDL fails on both sides until end_move.yml, also that of jobs which add partitions", FREEZE)
    for side in (source, copy):
        yield from _of_settings(side, len(databases))
    for name in (name for name in source.column(READ_ONLY) if name in databases and name not in moving):
        yield Obstacle(f"the database {name} sets default_transaction_read_only, as the move must: set it on its roles")
    for (place,) in source.ask("SELECT pg_tablespace_location(oid) FROM pg_tablespace WHERE spcname !~ '^pg_'"):
        if directories is not None and place not in directories:
            yield Obstacle(f"the tablespace in {place} is not in postgresql_tablespace_directories of {copy.name}")
    yield from of_contents(source)
    yield from _of_jobs(source)


def refuse(obstacles: Iterable[Obstacle], accepted: Collection[str], consequence: str) -> None:
    """Refuse all that are not accepted, in one message."""
    if left := [obstacle for obstacle in obstacles if obstacle.risk not in accepted]:
        lines = [f"- {text} [{risk}]" if risk else f"- {text}" for text, risk in left]
        risks = ",".join(sorted({risk for _text, risk in left if risk}))
        agree = f"; to agree to those with a name in brackets, add -e pgha_accept={risks}" if risks else ""
        raise PghaError("\n".join([f"{consequence}, because:", *lines]), next_step=f"remove the obstacles{agree}")
