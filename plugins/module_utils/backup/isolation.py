# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Closes every way in which a copy of a database would act on other servers (docs/adr/copy-isolation.md).

It writes to the catalogs, because DDL would fire the application's event triggers.
"""

from __future__ import annotations

import re
import struct
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ..postgres.contents import subscriptions
from ..postgres.gateway import Session
from .scratch import LONG_SECONDS, roll_back_prepared

CLOSED = "pgha: other servers are unreachable from this copy"
"""No connection service and no access method has this name, and PostgreSQL quotes it in the error."""
SETTING = "default_table_access_method"
"""A function that sets it to :data:`CLOSED` fails before its first statement, in any language and for any role."""
JOBS = {
    "cron.job": "active",
    "pgagent.pga_job": "jobenabled",
    "timetable.chain": "live",
    "_timescaledb_config.bgw_job": "scheduled",
    "_timescaledb_catalog.bgw_job": "scheduled",
    "pglogical.subscription": "sub_enabled",
}
"""The tables from which background workers and schedulers take their work, with the column that enables a row."""
CLOSED_OTHERWISE = re.compile(r"postgres_fdw|pg_cron|timescaledb.*")
"""The libraries that reach out only through a foreign server or a job."""
CONNECTING = re.compile(
    r"connect|sendto|PQconnect\w+|PQsetdbLogin|curl_easy_init|SQL\w*ConnectW?|popen|OpenPipeStream|system|exec[lv]p?e?"
)
"""What a library imports in order to open a connection or to run a program."""

DETACH = f"UPDATE pg_subscription SET subenabled = false, subslotname = NULL, subconninfo = 'service=''{CLOSED}'''"
"""DROP SUBSCRIPTION on the copy would drop the slots that the source still uses, also those of a first table copy."""
DATABASES = """
SELECT datname, datallowconn FROM pg_database WHERE datname <> 'template0' AND datconnlimit <> -2 ORDER BY datname
"""
ALLOW = "UPDATE pg_database SET datallowconn = %s WHERE datname = %s"
SERVERS = """
UPDATE pg_foreign_server
SET srvoptions = ARRAY(SELECT o FROM unnest(srvoptions) AS o WHERE o NOT LIKE 'service=%%') || %s::text
WHERE srvfdw IN (SELECT w.oid FROM pg_foreign_data_wrapper AS w JOIN pg_proc AS p ON p.oid = fdwhandler
                 WHERE prosrc = 'postgres_fdw_handler')
RETURNING quote_ident(srvname)
"""
LIBRARIES = """
SELECT probin, (SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'),
       bool_or(EXISTS (SELECT FROM pg_foreign_data_wrapper WHERE p.oid IN (fdwhandler, fdwvalidator)))
FROM pg_proc AS p WHERE probin IS NOT NULL AND oid >= 16384 GROUP BY probin
"""
PROGRAMS = "SELECT 1 FROM pg_foreign_table, unnest(ftoptions) AS o WHERE o LIKE 'program=%%'"
FUNCTIONS = r"""
UPDATE pg_proc AS p
SET proconfig = ARRAY(SELECT c FROM unnest(proconfig) AS c WHERE split_part(c, '=', 1) <> %s) || %s::text
FROM pg_language AS l
WHERE l.oid = prolang AND p.oid >= 16384 AND (provolatile <> 'i' OR prorettype = 'fdw_handler'::regtype)
  AND (probin = ANY (%s::text[]) OR lanispl AND NOT lanpltrusted OR prosrc ~* '\mCOPY\M.*\m(TO|FROM)\s+PROGRAM\M')
  -- PostgreSQL itself calls these, for types, indexes, languages and DDL.
  AND NOT (proargtypes::oid[] || prorettype)
          && '{internal,cstring,language_handler,index_am_handler,table_am_handler,tsm_handler}'::regtype[]::oid[]
  AND p.oid NOT IN (SELECT fdwvalidator FROM pg_foreign_data_wrapper UNION SELECT lanvalidator FROM pg_language)
RETURNING p.oid, coalesce((SELECT 'those of ' || quote_ident(extname) FROM pg_depend JOIN pg_extension AS e
                           ON e.oid = refobjid WHERE (classid, objid, deptype) = (p.tableoid, p.oid, 'e')),
                          p.oid::regproc::text)
"""
EVENT_TRIGGERS = "UPDATE pg_event_trigger SET evtenabled = 'D' WHERE evtfoid = ANY (%s::oid[]) RETURNING evtname"
"""With a closed function, they would fail all DDL."""


def _imports(library: bytes) -> Iterator[str]:
    """Yield the undefined symbols of a 64-bit, little-endian ELF file."""
    start, size, count = struct.unpack_from("<Q10xHH", library, 0x28)
    sections = [struct.unpack_from("<4xI16xQQI", library, start + n * size) for n in range(count)]
    ((_kind, symbols, length, link),) = (section for section in sections if section[0] == 11)  # SHT_DYNSYM
    for name, defined_in in struct.iter_unpack("<I2xH16x", library[symbols : symbols + length]):
        if not defined_in:
            first = sections[link][1] + name
            yield library[first : library.index(0, first)].decode()


def _may_connect(library: Path) -> bool:
    """One that cannot be read may."""
    try:
        file = library if library.is_file() else Path(f"{library}.so")
        return any(map(CONNECTING.fullmatch, _imports(file.read_bytes())))
    except (OSError, ValueError, IndexError, struct.error):
        return True


def _reaching_libraries(session: Session) -> Iterator[str]:
    for name, directory, wrapper in session.ask(LIBRARIES, seconds=LONG_SECONDS):
        library = Path(directory, name.removeprefix("$libdir/"))
        if library.stem == "file_fdw":
            reaches = bool(session.ask(PROGRAMS, seconds=LONG_SECONDS))
        else:
            reaches = not CLOSED_OTHERWISE.fullmatch(library.stem) and (wrapper or _may_connect(library))
        if reaches:
            yield name


def close(session: Session) -> list[str]:
    """Close the foreign servers, functions and jobs of one database, as a superuser; return a phrase for each kind."""

    def ask(statement: str, *values: Any) -> list[Any]:
        return session.ask(statement, values, seconds=LONG_SECONDS)

    servers = ask(SERVERS, f"service={CLOSED}")
    functions = ask(FUNCTIONS, SETTING, f"{SETTING}={CLOSED}", list(_reaching_libraries(session)))
    triggers = ask(EVENT_TRIGGERS, [oid for oid, _name in functions])
    kinds = {
        "foreign servers are CLOSED": servers,
        "functions are CLOSED": functions,
        "event triggers are OFF": triggers,
    }
    lines = [f"these {kind}: {', '.join(sorted({row[-1] for row in rows}))}" for kind, rows in kinds.items() if rows]
    # The trigger on pg_cron's table needs a library that may not be loaded.
    ask("SET session_replication_role = replica")
    for table, column in JOBS.items():
        if ask("SELECT 1 FROM pg_class WHERE oid = to_regclass(%s) AND relkind = 'r'", table):
            jobs = ask(f"UPDATE {table} SET {column} = false WHERE {column} RETURNING 1")
            if jobs:
                lines.append(f"{len(jobs)} scheduled jobs in {table} are OFF")
    ask("RESET session_replication_role")
    return lines


def isolate(login: Mapping[str, Any]) -> list[str]:
    """Close all databases of an instance that runs no scheduler yet; return the lines for the operator."""
    with Session(**login) as shared:
        lines = []
        for database, allowed in shared.ask(DATABASES):
            if not allowed:
                shared.ask(ALLOW, (True, database))
            with Session(**login, dbname=database) as session:
                done = [f"the prepared transaction {name} was rolled back" for name in roll_back_prepared(session)]
                lines += [f"In the database {database}, {line}." for line in (*done, *close(session))]
            if not allowed:
                shared.ask(ALLOW, (False, database))
        shared.ask(DETACH)
        detached = [f"The subscription {name} is OFF, and has no slot." for (name,) in shared.ask(subscriptions.LISTED)]
    return [*detached, *lines]
