# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of a move in one database: the DDL freeze, the write gate and the publications.

A closed database admits clients as read-only, because libpq tries no further host after a rejected login. That default
stops no client that overrides it, so a statement trigger on every table rejects the write, and the functions
that write without a table may not be executed.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from typing import NamedTuple

from ..common.errors import PghaError
from ..common.text.sql import literal, quoted
from ..common.wait import wait_until
from ..model.move import ROLE
from ..model.versions import Since
from ..postgres.gateway import Session
from ..postgres.local.link import code_of
from ..postgres.session import PINNED
from .side import LONG_SECONDS, SECONDS, Say, Side

LOCK_MILLISECONDS = (100, 200, *[400] * 10, *[1000] * 30)
"""The application waits behind a lock request, so each attempt is short, and a longer pause follows it."""
NO_LOCK = ("55P03", "40P01")
OF_APPLICATION = f"""nspname !~ '^pg_' AND nspname NOT IN ('information_schema', '{ROLE}')"""
RELATIONS = f"""
SELECT c.oid, c.oid::regclass::text AS name, relkind, relpersistence, relreplident,
       concat('"', replace(nspname, '"', '""'), '"."', replace(relname, '"', '""'), '"') AS portable,
       EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') AS added,
       relreplident = 'f' OR EXISTS (
           SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate
           AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END) AS identified
FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace WHERE {OF_APPLICATION}"""
"""``portable`` is a name for any version, whatever its keywords are; ``added`` by an extension; ``identified`` if it
has a replica identity."""
REPLICATED = "relkind = 'r' AND relpersistence = 'p' AND NOT added"
TABLES = f"""
SELECT name, {REPLICATED}, identified, relreplident, t.oid IS NOT NULL,
       nullif(encode(substr(tgargs, 1, 1), 'escape'), ''), portable, added, relkind = 'f'
FROM ({RELATIONS}) AS r LEFT JOIN pg_trigger AS t ON tgrelid = r.oid AND tgname = '{ROLE}'
WHERE relkind IN ('r', 'p', 'f') ORDER BY name COLLATE "C"
"""
ROWS_ONLY = f"{ROLE}_rows"
"""The publication of the tables in ``REFERENCED``. Their TRUNCATE travels as a row of the table ``truncated``."""
REFERENCED = "SELECT confrelid::regclass::text FROM pg_constraint WHERE contype = 'f'"
"""A subscriber truncates a table only together with all that refer to it. It is never told of a partitioned or an
unlogged one, and leaves out one that it has not copied yet."""
PUBLICATIONS = f"SELECT pubname FROM pg_publication WHERE pubname IN ('{ROLE}', '{ROWS_ONLY}') ORDER BY 1"
PUBLISHED = f"""SELECT prrelid::regclass::text FROM pg_publication_rel JOIN pg_publication AS p ON p.oid = prpubid
WHERE pubname IN ('{ROLE}', '{ROWS_ONLY}')"""
THIS_DATABASE = "(SELECT oid FROM pg_database WHERE datname = current_database())"
OPEN = f"""BEGIN
    IF tg_op <> 'TRUNCATE' THEN RETURN NULL; END IF;
    IF EXISTS (SELECT FROM pg_publication_rel JOIN pg_publication AS p ON p.oid = prpubid
               WHERE pubname = '{ROWS_ONLY}' AND prrelid = tg_relid) THEN
        INSERT INTO {ROLE}.truncated VALUES (tg_table_schema, tg_table_name);
        DELETE FROM {ROLE}.truncated WHERE (schema_name, table_name) = (tg_table_schema, tg_table_name);
    END IF;
    RETURN NULL;
END"""
REJECTION = "cannot write: this database is the read-only copy in a move"
REJECT = f"RAISE read_only_sql_transaction USING MESSAGE = '{REJECTION}', HINT = 'Connect to the other cluster.'"
CLOSED = f"""BEGIN
    IF session_user = '{ROLE}' OR {{restored}} THEN RETURN NULL; END IF;
    {REJECT};
END"""
IS_CLOSED = f"""EXISTS (SELECT FROM pg_proc WHERE oid = to_regprocedure('{ROLE}.gate()')
    AND strpos(prosrc, '{REJECTION}') > 0)"""
FUNCTION = f"""CREATE OR REPLACE FUNCTION {ROLE}.{{}}() RETURNS {{}} LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp AS $body${{}}$body$"""
FREEZE = rf"""
DECLARE
    harmless text[] := ARRAY['pg_temp', 'information_schema'];
    refused boolean;
    callers text;
BEGIN
    -- The last are the cluster's own sessions, such as those of a deploy.
    IF session_user = '{ROLE}' OR {{restored}} OR current_setting('session_replication_role') = 'replica'
        AND (SELECT reset_val FROM pg_settings WHERE name = 'search_path') = '{PINNED["search_path"]}' THEN
        RETURN;
    ELSIF tg_tag = 'REFRESH MATERIALIZED VIEW' AND {IS_CLOSED} THEN
        {REJECT};
    ELSIF tg_tag IN ('REFRESH MATERIALIZED VIEW', 'REINDEX') THEN
        RETURN;
    ELSIF tg_event = 'ddl_command_start' THEN
        -- These commit before their end. Each is the only statement of its query, and no other runs it.
        GET DIAGNOSTICS callers = PG_CONTEXT;
        refused := strpos(callers, chr(10)) = 0 AND regexp_replace(regexp_replace(current_query(),
            E'--[^\\n]*', ' ', 'g'), '/[*].*?[*]/', ' ', 'g') ~* (E'^\\s*((create(\\s+unique)?|drop)\\s+index\\s+'
            'concurrently\\M|alter\\s+table\\M.*\\mdetach\\s+partition\\M.*\\mconcurrently[\\s;]*$)');
    ELSIF tg_event = 'sql_drop' THEN
        refused := EXISTS (SELECT FROM pg_event_trigger_dropped_objects() WHERE original AND NOT is_temporary
            AND coalesce(schema_name, address_names[1], '') <> ALL (harmless));
    ELSE
        -- A trigger, rule or policy has no schema but that of its table.
        refused := EXISTS (SELECT FROM pg_event_trigger_ddl_commands() WHERE coalesce(schema_name,
            CASE WHEN object_type IN ('trigger', 'rule', 'policy')
            THEN (pg_identify_object_as_address(classid, objid, 0)).object_names[1] END, '') <> ALL (harmless));
    END IF;
    IF refused THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = tg_tag || ' is frozen while this database is moved',
            HINT = 'end_move.yml ends the freeze.';
    END IF;
END"""
EVENTS = {f"{ROLE}_start": "ddl_command_start", f"{ROLE}_drop": "sql_drop", f"{ROLE}_end": "ddl_command_end"}
TRUNCATE = f"""
DECLARE
    target regclass := to_regclass(format('%I.%I', new.schema_name, new.table_name));
    unready oid[] := ARRAY(SELECT srrelid FROM pg_subscription_rel JOIN pg_subscription AS s ON s.oid = srsubid
                           WHERE subname = '{ROLE}' AND srsubstate <> 'r');
BEGIN
    IF session_user <> '{ROLE}' OR pg_trigger_depth() > 1 OR target = ANY (unready) THEN
        RETURN new;
    END IF;
    EXECUTE format(CASE cardinality(unready) WHEN 0 THEN 'TRUNCATE ONLY %s CASCADE' ELSE 'DELETE FROM ONLY %s' END,
        target);
    RETURN new;
END"""
"""For the apply worker. It cascades only to tables that the same statement has truncated on the source. During the
first copy those may have later rows already."""
INSTALL = f"""
CREATE SCHEMA {ROLE};
CREATE TABLE {ROLE}.marker (token uuid PRIMARY KEY);
CREATE TABLE {ROLE}.definitions (name text, digest text);
ALTER TABLE {ROLE}.definitions REPLICA IDENTITY FULL;
CREATE TABLE {ROLE}.truncated (schema_name name, table_name name, PRIMARY KEY (schema_name, table_name));
{FUNCTION.format("truncate", "trigger", TRUNCATE)};
REVOKE EXECUTE ON FUNCTION {ROLE}.truncate() FROM PUBLIC;
CREATE TRIGGER {ROLE} BEFORE INSERT ON {ROLE}.truncated FOR EACH ROW EXECUTE FUNCTION {ROLE}.truncate();
ALTER TABLE {ROLE}.truncated ENABLE REPLICA TRIGGER {ROLE};
{FUNCTION.format("gate", "trigger", OPEN)};
{FUNCTION.format("freeze", "event_trigger", "BEGIN END")};
{"".join(f"CREATE EVENT TRIGGER {name} ON {on} EXECUTE FUNCTION {ROLE}.freeze();" for name, on in EVENTS.items())}
CREATE PUBLICATION {ROLE} FOR TABLE {ROLE}.marker, {ROLE}.truncated;
CREATE PUBLICATION {ROWS_ONLY} WITH (publish = 'insert, update, delete')"""
WRITERS = """
SELECT p.oid::regprocedure::text, grantee, is_grantable
FROM pg_proc AS p, aclexplode(coalesce(proacl, acldefault('f', proowner)))
WHERE pronamespace = 'pg_catalog'::regnamespace AND grantee <> proowner AND proname IN ('nextval', 'setval', 'lo_creat',
    'lo_create', 'lo_from_bytea', 'lo_import', 'lo_put', 'lowrite', 'lo_truncate', 'lo_truncate64', 'lo_unlink',
    'pg_logical_emit_message')"""
"""Who may execute the functions that write past every trigger."""
GRANTEES = "SELECT oid, quote_ident(rolname) FROM pg_authid UNION ALL SELECT 0, 'PUBLIC'"
REVOKED = f"SELECT obj_description(to_regprocedure('{ROLE}.gate()'), 'pg_proc')"
"""The comment lists what closing has revoked."""
READ_ONLY = "default_transaction_read_only"
ADDED, REPLACED = "tRue", "yEs"
"""A role's default outranks that of the database, so a closed database has one for that role. Its spelling of "on" says
whether the role had none there or had "off", so no second record has to be kept in step with ALTER ROLE."""
ROLE_DEFAULTS = f"""
SELECT rolname, max(value) FILTER (WHERE setdatabase <> 0), max(value) FILTER (WHERE setdatabase = 0)
FROM pg_db_role_setting JOIN pg_authid AS a ON a.oid = setrole, pg_options_to_table(setconfig) AS setting (name, value)
WHERE name = '{READ_ONLY}' AND setdatabase IN (0, {THIS_DATABASE}) AND rolname <> '{ROLE}' GROUP BY rolname"""
OWN_VALUE = f"""CASE WHEN name <> '{READ_ONLY}' THEN value WHEN value = '{ADDED}' THEN NULL
    WHEN value <> '{REPLACED}' AND value::bool THEN 'on' ELSE 'off' END"""
"""The value of a setting as it is without the gate; NULL if there is none."""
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
    :ivar portable: its name for the other side.
    :ivar added: it belongs to an extension.
    """

    name: str
    replicated: bool
    identified: bool
    identity: str
    gated: bool
    former_identity: str | None
    portable: str
    added: bool
    foreign: bool


def _all_tables(side: Side, database: str) -> list[Table]:
    return [Table(*row) for row in side.ask(TABLES, database=database)]


def tables(side: Side, database: str) -> list[Table]:
    """Return them, with quoted names, except foreign tables and those of extensions."""
    return [table for table in _all_tables(side, database) if not (table.added or table.foreign)]


def _attempt(session: Session, table: str, before: str, locking: str) -> None:
    for milliseconds in LOCK_MILLISECONDS:
        try:
            session.run(f"{before}; SET LOCAL lock_timeout = {milliseconds}; {locking}", seconds=SECONDS)
        except PghaError as error:
            if code_of(error) not in NO_LOCK:
                raise
            session.run("ROLLBACK")
            time.sleep(milliseconds / 500)
        else:
            return
    holder = "".join(f": {who} uses it" for (who,) in session.ask(HOLDERS, (table,)))
    raise PghaError(f"The table {table} could not be locked{holder}.", next_step="run this again when that has ended")


def lock(session: Session, table: str, mode: str) -> None:
    """Begin a transaction that has locked a table, without making its writers wait for long.

    The lock can be released by a rollback to the savepoint ``locked``. No snapshot is taken.
    """
    # The second lock waits for a vacuum, or cancels autovacuum, and no writer queues behind it.
    before = (
        f"BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL lock_timeout = '5s'; "
        f"LOCK ONLY {table} IN ACCESS SHARE MODE; SAVEPOINT locked; LOCK ONLY {table} IN SHARE UPDATE EXCLUSIVE MODE"
    )
    _attempt(session, table, before, f"LOCK ONLY {table} IN {mode} MODE")


def _alter(side: Side, database: str, table: Table, mode: str, statements: list[str]) -> None:
    change = "; ".join([*statements, "COMMIT"])
    if table.foreign:
        # LOCK does not take it.
        _attempt(side.session(database), table.name, "BEGIN", change)
    else:
        lock(side.session(database), table.name, mode)
        side.ask(change, database=database)


def _gating(side: Side, table: Table) -> Iterator[str]:
    former = ""
    if table.replicated and not table.identified:
        former = "'n'" if table.identity == "n" else "'d'"
        yield f"ALTER TABLE ONLY {table.name} REPLICA IDENTITY FULL"
    events = "INSERT OR UPDATE OR DELETE"
    if not table.foreign or side.version >= Since.FOREIGN_TRUNCATE_TRIGGERS:
        events += " OR TRUNCATE"
    yield f"CREATE TRIGGER {ROLE} BEFORE {events} ON {table.name} EXECUTE FUNCTION {ROLE}.gate({former})"
    yield f"ALTER TABLE ONLY {table.name} ENABLE ALWAYS TRIGGER {ROLE}"


def is_installed(side: Side, database: str) -> bool:
    """Return whether the database has the move's schema."""
    return bool(side.column(f"SELECT to_regnamespace('{ROLE}')", database=database)[0])


def _for_database(side: Side, database: str, body: str) -> str:
    """pg_dump cannot leave the triggers out, so they do nothing where a dump is restored."""
    [oid] = side.column(f"SELECT {THIS_DATABASE}", database=database)
    return body.format(restored=f"{THIS_DATABASE} <> {oid} OR to_regrole('{ROLE}') IS NULL")


def _freezing(side: Side, database: str) -> Iterator[str]:
    yield FUNCTION.format("freeze", "event_trigger", _for_database(side, database, FREEZE))
    yield from (f"ALTER EVENT TRIGGER {name} ENABLE ALWAYS" for name in EVENTS)
    # pg_dump and vacuumdb fail on a table that their user cannot read.
    yield f"GRANT USAGE ON SCHEMA {ROLE} TO PUBLIC; GRANT SELECT ON ALL TABLES IN SCHEMA {ROLE} TO PUBLIC"


def freeze(side: Side, database: str) -> None:
    """Install the move's schema if it is missing, and freeze the DDL."""
    missing = [] if is_installed(side, database) else [INSTALL]
    side.ask("; ".join([*missing, *_freezing(side, database)]), database=database)


def install(side: Side, database: str, say: Say) -> None:
    """Freeze the DDL, and gate and publish each table. A table is published only once it has a replica identity."""
    freeze(side, database)
    published, found = set(side.column(PUBLISHED, database=database)), _all_tables(side, database)
    # A move that 0.4.0 has begun has one publication.
    referenced = set(side.column(REFERENCED, database=database) if ROWS_ONLY in publications(side, database) else ())
    for number, table in enumerate(found):
        say(f"{database}: publishing table {number + 1} of {len(found)}")
        statements = [] if table.gated else list(_gating(side, table))
        if table.replicated and table.name not in published:
            publication = ROWS_ONLY if table.name in referenced else ROLE
            statements.append(f"ALTER PUBLICATION {publication} ADD TABLE ONLY {table.name}")
        if statements:
            mode = "ACCESS EXCLUSIVE" if table.replicated and not table.identified else "SHARE ROW EXCLUSIVE"
            _alter(side, database, table, mode, statements)


def publications(side: Side, database: str) -> list[str]:
    """Return those of the move."""
    return side.column(PUBLICATIONS, database=database)


def remove(side: Side, database: str, say: Say) -> None:
    """Remove all of that. The publications go first, or a table without a replica identity would reject updates."""
    first = [f"DROP PUBLICATION IF EXISTS {ROLE}, {ROWS_ONLY}", f"DROP EVENT TRIGGER IF EXISTS {', '.join(EVENTS)}"]
    side.ask("; ".join([*first, *_admitting(side, database)]), database=database)
    for table in (table for table in _all_tables(side, database) if table.gated):
        say(f"{database} on {side.name}: releasing {table.name}")
        statements = [f"DROP TRIGGER {ROLE} ON {table.name}"]
        if table.former_identity:
            identity = "NOTHING" if table.former_identity == "n" else "DEFAULT"
            statements.append(f"ALTER TABLE ONLY {table.name} REPLICA IDENTITY {identity}")
        _alter(side, database, table, "ACCESS EXCLUSIVE", statements)
    side.ask(f"DROP SCHEMA IF EXISTS {ROLE} CASCADE", database=database, seconds=LONG_SECONDS)


def is_closed(side: Side, database: str) -> bool:
    """Return whether the gate rejects writes."""
    return bool(side.column(f"SELECT {IS_CLOSED}", database=database)[0])


def _role_defaults(side: Side, database: str, *, closed: bool) -> Iterator[str]:
    for role, here, everywhere in side.ask(ROLE_DEFAULTS, database=database):
        alter = f"ALTER ROLE {quoted(role)} IN DATABASE {quoted(database)}"
        if closed and (here or everywhere).lower().startswith(("of", "f", "n", "0")):
            yield f"{alter} SET {READ_ONLY} = '{REPLACED if here else ADDED}'"
        elif not closed and here in (ADDED, REPLACED):
            yield f"{alter} RESET {READ_ONLY}" if here == ADDED else f"{alter} SET {READ_ONLY} = off"


def close_roles(side: Side) -> None:
    """Keep the closed databases read-only for roles whose settings have changed."""
    for database in (name for name in side.moved() if is_closed(side, name)):
        for statement in _role_defaults(side, database, closed=True):
            side.ask(statement)


def _revoked(side: Side, database: str) -> list[tuple[str, int, bool]]:
    return list(json.loads(side.column(REVOKED, database=database)[0] or "[]"))


def _barring(side: Side, database: str) -> Iterator[str]:
    yield from _role_defaults(side, database, closed=True)
    grants, names = side.ask(WRITERS, database=database), dict(side.ask(GRANTEES))
    for function, role, _passing in grants:
        yield f"REVOKE EXECUTE ON FUNCTION {function} FROM {names[role]} CASCADE"
    yield f"COMMENT ON FUNCTION {ROLE}.gate() IS {literal(json.dumps([*_revoked(side, database), *grants]))}"


def _admitting(side: Side, database: str) -> Iterator[str]:
    yield from _role_defaults(side, database, closed=False)
    if revoked := _revoked(side, database):
        names = dict(side.ask(GRANTEES))
        for function, role, passing in revoked:
            if role in names:
                option = " WITH GRANT OPTION" if passing else ""
                yield f"GRANT EXECUTE ON FUNCTION {function} TO {names[role]}{option}"
        yield f"COMMENT ON FUNCTION {ROLE}.gate() IS NULL"


def set_closed(side: Side, database: str, *, closed: bool) -> None:
    """Close or open the gate, in one commit. Sessions that exist keep their default."""
    if closed:
        # pg_dump has left out the triggers on the tables of extensions.
        for table in (table for table in _all_tables(side, database) if table.added and not table.gated):
            _alter(side, database, table, "SHARE ROW EXCLUSIVE", list(_gating(side, table)))
        default, body = f"SET {READ_ONLY} = on", _for_database(side, database, CLOSED)
        further = [*_freezing(side, database), *_barring(side, database)]
    else:
        default, body, further = f"RESET {READ_ONLY}", OPEN, [*_admitting(side, database)]
    statements = [f"ALTER DATABASE {quoted(database)} {default}", FUNCTION.format("gate", "trigger", body), *further]
    side.ask("; ".join(statements), database=database)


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
