# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of a move in one database: the DDL freeze, the write gate and the publication.

A closed database admits clients as read-only, because libpq tries no further host after a rejected login. That default
stops no client that overrides it, so a statement trigger on every table rejects the write.

This module util is private to the collection.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import NamedTuple

from ..common.errors import PghaError
from ..common.text.sql import quoted
from ..common.wait import wait_until
from ..model.move import ROLE
from ..postgres.gateway import Session
from ..postgres.local.link import code_of
from .side import LONG_SECONDS, SECONDS, Say, Side

LOCK_MILLISECONDS = (100, 200, *[400] * 10, *[1000] * 30)
"""The application waits behind a lock request, so each attempt is short, and a longer pause follows it."""
NO_LOCK = ("55P03", "40P01")
OF_APPLICATION = f"""nspname !~ '^pg_' AND nspname NOT IN ('information_schema', '{ROLE}')"""
RELATIONS = f"""
SELECT c.oid, c.oid::regclass::text AS name, relkind, relpersistence, relreplident,
       EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') AS added,
       relreplident = 'f' OR EXISTS (
           SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate
           AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END) AS identified
FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace WHERE {OF_APPLICATION}"""
"""``added`` by an extension; ``identified`` if it has a replica identity."""
TABLES = f"""
SELECT name, relkind = 'r' AND relpersistence = 'p', identified, relreplident, t.oid IS NOT NULL,
       nullif(encode(substr(tgargs, 1, 1), 'escape'), '')
FROM ({RELATIONS}) AS r LEFT JOIN pg_trigger AS t ON tgrelid = r.oid AND tgname = '{ROLE}'
WHERE relkind IN ('r', 'p') AND NOT added ORDER BY name COLLATE "C"
"""
OPEN = "BEGIN RETURN NULL; END"
CLOSED = f"""BEGIN
    IF session_user = '{ROLE}' THEN RETURN NULL; END IF;
    RAISE read_only_sql_transaction USING MESSAGE = 'cannot write: this database is the read-only copy in a move',
        HINT = 'Connect to the other cluster.';
END"""
GATE = f"CREATE OR REPLACE FUNCTION {ROLE}.gate() RETURNS trigger LANGUAGE plpgsql AS %s"
INSTALL = f"""
CREATE SCHEMA {ROLE};
CREATE TABLE {ROLE}.marker (token uuid PRIMARY KEY);
CREATE TABLE {ROLE}.definitions (name text, digest text);
CREATE FUNCTION {ROLE}.gate() RETURNS trigger LANGUAGE plpgsql AS '{OPEN}';
CREATE FUNCTION {ROLE}.freeze() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    harmless text[] := '{{pg_temp,information_schema}}';
    refused boolean;
BEGIN
    IF tg_tag IN ('REFRESH MATERIALIZED VIEW', 'REINDEX') THEN
        RETURN;
    ELSIF tg_event = 'ddl_command_start' THEN
        -- These commit before their end.
        refused := tg_tag IN ('CREATE INDEX', 'DROP INDEX', 'ALTER TABLE') AND current_query() ~* 'concurrently';
    ELSIF tg_event = 'sql_drop' THEN
        refused := EXISTS (SELECT FROM pg_event_trigger_dropped_objects()
                           WHERE original AND NOT is_temporary AND coalesce(schema_name, '') <> ALL (harmless));
    ELSE
        refused := EXISTS (SELECT FROM pg_event_trigger_ddl_commands() WHERE coalesce(schema_name,
            '') <> ALL (harmless));
    END IF;
    IF refused THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = tg_tag || ' is frozen while this database is moved',
            HINT = 'end_move.yml ends the freeze.';
    END IF;
END$$;
CREATE EVENT TRIGGER {ROLE}_start ON ddl_command_start EXECUTE FUNCTION {ROLE}.freeze();
CREATE EVENT TRIGGER {ROLE}_drop ON sql_drop EXECUTE FUNCTION {ROLE}.freeze();
CREATE EVENT TRIGGER {ROLE}_end ON ddl_command_end EXECUTE FUNCTION {ROLE}.freeze();
CREATE PUBLICATION {ROLE} FOR TABLE {ROLE}.marker"""
PUBLISHED = f"""SELECT prrelid::regclass::text FROM pg_publication_rel JOIN pg_publication AS p ON p.oid = prpubid
WHERE pubname = '{ROLE}'"""
CLIENTS = f"""
SELECT pid FROM pg_stat_activity WHERE datname = %s AND usename IS DISTINCT FROM '{ROLE}'
AND pid <> pg_backend_pid() AND backend_type <> 'autovacuum worker'"""
HOLDERS = """SELECT format('%%s (PID %%s, for %%s)', coalesce(usename, backend_type), pid,
date_trunc('second', now() - xact_start)) FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE relation = %s::regclass AND datname = current_database() AND granted ORDER BY xact_start LIMIT 1"""


class Table(NamedTuple):
    """A table of the application.

    :ivar replicated: it has rows of its own, and they are in the WAL.
    :ivar former_identity: its replica identity before the move has set FULL.
    """

    name: str
    replicated: bool
    identified: bool
    identity: str
    gated: bool
    former_identity: str | None


def tables(side: Side, database: str) -> list[Table]:
    """Return them, with quoted names."""
    return [Table(*row) for row in side.ask(TABLES, database=database)]


def lock(session: Session, table: str, mode: str) -> None:
    """Begin a transaction that has locked a table, without making its writers wait for long.

    The lock can be released by a rollback to the savepoint ``locked``. No snapshot is taken.
    """
    for milliseconds in LOCK_MILLISECONDS:
        try:
            # The second lock waits for a vacuum, or cancels autovacuum, and no writer queues behind it.
            session.run(
                f"BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL lock_timeout = '5s'; "
                f"LOCK ONLY {table} IN ACCESS SHARE MODE; SAVEPOINT locked; "
                f"LOCK ONLY {table} IN SHARE UPDATE EXCLUSIVE MODE; SET LOCAL lock_timeout = {milliseconds}; "
                f"LOCK ONLY {table} IN {mode} MODE",
                seconds=SECONDS,
            )
        except PghaError as error:
            if code_of(error) not in NO_LOCK:
                raise
            session.run("ROLLBACK")
            time.sleep(milliseconds / 500)
        else:
            return
    holder = "".join(f": {who} uses it" for (who,) in session.ask(HOLDERS, (table,)))
    raise PghaError(f"The table {table} could not be locked{holder}.", next_step="run this again when that has ended")


def _alter(side: Side, database: str, table: str, mode: str, statements: list[str]) -> None:
    lock(side.session(database), table, mode)
    side.ask("; ".join([*statements, "COMMIT"]), database=database)


def _gating(table: Table) -> Iterator[str]:
    former = ""
    if table.replicated and not table.identified:
        former = "'n'" if table.identity == "n" else "'d'"
        yield f"ALTER TABLE ONLY {table.name} REPLICA IDENTITY FULL"
    yield (
        f"CREATE TRIGGER {ROLE} BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON {table.name} "
        f"EXECUTE FUNCTION {ROLE}.gate({former})"
    )
    yield f"ALTER TABLE ONLY {table.name} ENABLE ALWAYS TRIGGER {ROLE}"


def is_installed(side: Side, database: str) -> bool:
    """Return whether the database has the move's schema."""
    return bool(side.column(f"SELECT to_regnamespace('{ROLE}')", database=database)[0])


def install(side: Side, database: str, say: Say) -> None:
    """Freeze the DDL, and gate and publish each table. A table is published only once it has a replica identity."""
    if not is_installed(side, database):
        side.ask(INSTALL, database=database)
    published, found = set(side.column(PUBLISHED, database=database)), tables(side, database)
    for number, table in enumerate(found):
        say(f"{database}: publishing table {number + 1} of {len(found)}")
        statements = [] if table.gated else list(_gating(table))
        if table.replicated and table.name not in published:
            statements.append(f"ALTER PUBLICATION {ROLE} ADD TABLE ONLY {table.name}")
        if statements:
            mode = "ACCESS EXCLUSIVE" if table.replicated and not table.identified else "SHARE ROW EXCLUSIVE"
            _alter(side, database, table.name, mode, statements)


def remove(side: Side, database: str, say: Say) -> None:
    """Remove all of that. The publication goes first, or a table without a replica identity would reject updates."""
    side.ask(f"DROP PUBLICATION IF EXISTS {ROLE}", database=database)
    for table in (table for table in tables(side, database) if table.gated):
        say(f"{database} on {side.name}: releasing {table.name}")
        statements = [f"DROP TRIGGER {ROLE} ON {table.name}"]
        if table.former_identity:
            identity = "NOTHING" if table.former_identity == "n" else "DEFAULT"
            statements.append(f"ALTER TABLE ONLY {table.name} REPLICA IDENTITY {identity}")
        _alter(side, database, table.name, "ACCESS EXCLUSIVE", statements)
    side.ask(f"DROP SCHEMA IF EXISTS {ROLE} CASCADE", database=database, seconds=LONG_SECONDS)


def is_closed(side: Side, database: str) -> bool:
    """Return whether the gate rejects writes."""
    source = side.column(f"SELECT prosrc FROM pg_proc WHERE oid = to_regprocedure('{ROLE}.gate()')", database=database)
    return source not in ([], [OPEN])


def set_closed(side: Side, database: str, *, closed: bool) -> None:
    """Close or open the gate, in one commit. Sessions that exist keep their default."""
    default = "SET default_transaction_read_only = on" if closed else "RESET default_transaction_read_only"
    name = quoted(database).replace("%", "%%")
    side.ask(f"ALTER DATABASE {name} {default}; {GATE}", CLOSED if closed else OPEN, database=database)


def end_sessions(side: Side, database: str) -> None:
    """End the sessions and background workers that exist now, and wait until they are gone."""
    pids = side.column(CLIENTS, database, database=database)
    side.ask("SELECT pg_terminate_backend(pid) FROM unnest(%s::int[]) AS pid", pids)
    wait_until(
        lambda: not side.ask("SELECT FROM pg_stat_activity WHERE pid = ANY (%s::int[])", pids),
        time.monotonic() + SECONDS,
        f"the sessions in {database} on {side.name} have ended",
    )


def reopen(side: Side, database: str) -> None:
    """Open the gate if it is closed, and end the read-only sessions, which a pool would keep."""
    if is_closed(side, database):
        set_closed(side, database, closed=False)
        side.ask(f"SELECT pg_terminate_backend(pid) FROM ({CLIENTS}) AS client", database, database=database)
