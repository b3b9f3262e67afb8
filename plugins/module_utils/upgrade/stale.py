# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rebuilds the indexes and generated columns that the new version would compute differently. Runs as postgres.

Such an index is marked invalid before any node starts, so no query uses it, and is rebuilt while clients work. What
cannot be ignored that way is rebuilt before the primary takes clients (docs/adr/major-upgrade.md).
"""

from __future__ import annotations

import contextlib
import json
import signal
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.files import write_atomically
from ..common.wait import wait_until
from ..model.versions import Since
from ..postgres.config import private_instance
from ..postgres.contents.verification import DATABASES
from ..postgres.gateway import CHECKPOINT_SECONDS, Session, ask
from ..postgres.local.processes import Processes
from ..postgres.local.slots import SLOT
from ..postgres.session import without_event_triggers
from .catalogs import ANALYZE_SECONDS
from .places import Upgrade

SETTINGS = {
    "shared_buffers": "128MB",
    "huge_pages": "off",
    "autovacuum": "off",
    "max_worker_processes": "0",
    "max_slot_wal_keep_size": "-1",
}
STALE = r"""
WITH upgrade AS (
    SELECT %s::bool AS refolded, %s::bool AS recoded, datlocprovider, row ->> 'datlocale' AS locale,
           pg_encoding_max_length(encoding) > 1 AS multibyte,
           datcollversion <> pg_database_collation_actual_version(oid) AS resorted
    FROM pg_database, to_jsonb(pg_database) AS row WHERE datname = current_database()
), collations AS (
    -- The builtin provider takes its cases and classes of characters from the Unicode tables of each release.
    SELECT 100::oid AS oid, resorted, datlocprovider = 'b' AND locale <> 'C' AS recased FROM upgrade
    UNION ALL
    SELECT oid, collversion <> pg_collation_actual_version(oid), collprovider = 'b' AND row ->> 'colllocale' <> 'C'
    FROM pg_collation, to_jsonb(pg_collation) AS row
    WHERE oid IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass
                  UNION SELECT attcollation FROM pg_attribute) AND oid <> 100
), objects AS (
    SELECT indexrelid AS oid, 0 AS attnum, concat(indexprs, indpred) AS tree, indclass::oid[] AS classes,
           indcollation::oid[] AS keys, indisunique OR indisexclusion AS blocks FROM pg_index WHERE indisvalid
    UNION ALL
    SELECT adrelid, adnum, adbin::text, '{}', '{}', true
    FROM pg_attrdef JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) WHERE attgenerated = 's'
)
SELECT c.oid, c.oid::regclass::text, quote_ident(attname), blocks, pg_get_userbyid(relowner),
       pg_get_expr(adbin, adrelid), format_type(atttypid, atttypmod), relpages::int8 * 8192,
       (SELECT min(quote_ident(b.attname)) FROM regexp_matches(tree, ':varattno (\d+)', 'g') AS var
        JOIN pg_attribute AS b ON (b.attrelid, b.attnum, b.attidentity) = (c.oid, var[1]::int2, ''))
FROM upgrade, objects AS o JOIN pg_class AS c USING (oid)
     LEFT JOIN pg_attribute AS a ON (attrelid, a.attnum) = (c.oid, o.attnum)
     LEFT JOIN pg_attrdef ON (adrelid, adnum) = (c.oid, o.attnum)
WHERE c.oid >= 16384 AND relkind IN ('i', 'r') AND relpersistence <> 't' AND (
    keys && ARRAY(SELECT oid FROM collations WHERE collations.resorted)
    -- Text search: 18 and 19 have other stemmers, and fold case by the database's provider.
    OR refolded AND tree ~ ':(func|op)resulttype 361[45] '
    OR EXISTS (SELECT FROM pg_opclass WHERE oid = ANY (classes) AND (
        opcname ~ '_trgm_ops$' AND (recoded OR refolded AND datlocprovider <> 'c')
        OR opcname ~ 'ltree_ops$' AND refolded AND (datlocprovider <> 'c' OR multibyte)))
    OR EXISTS (
        SELECT FROM regexp_matches(tree, ':(?:op)?funcid (\d+) [^{}]*:inputcollid (\d+)', 'g') AS call
             JOIN pg_proc AS p ON p.oid = call[1]::oid LEFT JOIN collations AS used ON used.oid = call[2]::oid,
             concat_ws(' ', proname, prosrc, pg_get_function_sqlbody(p.oid)) AS source
        WHERE used.resorted
           OR used.recased AND (p.oid >= 16384 OR proname ~ '^(lower|upper|initcap|casefold)$|icn?like|regex')
           -- Their tables grow with each release.
           OR source ~* 'unaccent|\m(is_)?normalized?\M|unicode_assigned'
           OR refolded AND source ~* 'to_tsvector|to_tsquery|ts_lexize|show_trgm'
           OR recoded AND source ~* 'soundex|metaphone'))
ORDER BY relpages, 1, 3
"""
"""What the migration notes of each release name, and what depends on a collation whose version has changed."""
WRITTEN_BY_CLIENTS = """
SELECT attrelid::regclass::text || '.' || quote_ident(attname) FROM pg_attribute JOIN pg_class AS c ON c.oid = attrelid
WHERE atttypid = 'tsvector'::regtype AND attgenerated = '' AND NOT attisdropped AND relkind IN ('r', 'p', 'm')
  AND NOT relispartition ORDER BY 1
"""
LEFTOVERS = """
SELECT i.indexrelid::regclass::text FROM pg_index AS i JOIN pg_class AS c ON c.oid = i.indexrelid
WHERE NOT indisvalid AND relname ~ '_cc(new|old)[0-9]*$' AND indrelid = %s
"""


@dataclass(frozen=True)
class Repair:
    """One index or generated column.

    :ivar blocks: no client may connect before it is done.
    :ivar index: its OID; 0 for a column.
    :ivar size: the bytes of the index or the table.
    """

    database: str
    name: str
    statement: str
    blocks: bool
    index: int
    size: int
    owner: str


def find(login: Mapping[str, Any], new: int) -> list[Repair]:
    """Return the repairs, from a server of either version. Only the new one knows all changes of collations."""
    repairs, changes = [], (new >= Since.TEXT_FOLDED_BY_PROVIDER, new >= Since.TRIGRAMS_AND_PHONETICS_CHANGED)
    for (database,) in ask(login, DATABASES):
        rows = ask({**login, "dbname": database}, STALE, changes, seconds=CHECKPOINT_SECONDS)
        for oid, name, column, blocks, owner, expression, kind, size, base in rows:
            if column:
                # PostgreSQL computes it again only if a column that it reads is assigned.
                assignment = f"{base} = {base}" if base else f"{column} = DEFAULT"
                differs = f"{column}::text IS DISTINCT FROM ({expression})::{kind}::text"
                statement = f"UPDATE ONLY {name} SET {assignment} WHERE {differs}"
                repairs.append(Repair(database, f"{name}.{column}", statement, blocks, 0, size, owner))
            else:
                statement = f"REINDEX INDEX {'' if blocks else 'CONCURRENTLY '}{name}"
                repairs.append(Repair(database, name, statement, blocks, oid, size, owner))
    # An index may be on a generated column.
    return sorted(repairs, key=lambda repair: bool(repair.index))


def plan(login: Mapping[str, Any], new: int) -> list[str]:
    """Return what the operator should know before the upgrade."""
    repairs, lines = find(login, new), []
    for blocks, what in (
        (True, "The pause includes checking or rebuilding these, which PostgreSQL {} may compute differently"),
        (False, "PostgreSQL {} could miss rows in these indexes, so queries do without them until they are rebuilt"),
    ):
        if chosen := [repair for repair in repairs if repair.blocks == blocks]:
            names = ", ".join(f"{repair.name} in {repair.database}" for repair in chosen[-10:])
            more = f" and {len(chosen) - 10} more" if len(chosen) > 10 else ""
            size = sum(repair.size for repair in chosen)
            lines.append(f"{what.format(new)}: {names}{more} ({size // 2**20} MB).")
    return lines + _left_to_the_operator(login, new)


def _left_to_the_operator(login: Mapping[str, Any], new: int) -> list[str]:
    return [
        f"In the database {database}, {name} holds tsvector values whose expression PostgreSQL does not know. Version "
        f"{new} stems and folds some words differently, so searches can miss them until you compute them again."
        for (database,) in (ask(login, DATABASES) if new >= Since.TEXT_FOLDED_BY_PROVIDER else [])
        for (name,) in ask({**login, "dbname": database}, WRITTEN_BY_CLIENTS, seconds=CHECKPOINT_SECONDS)
    ]


def _store(upgrade: Upgrade, repairs: Sequence[Repair]) -> None:
    write_atomically(upgrade.repairs, json.dumps([asdict(repair) for repair in repairs]), 0o600)


def _pending(upgrade: Upgrade) -> list[Repair]:
    stored = json.loads(upgrade.repairs.read_text(encoding="utf-8")) if upgrade.repairs.exists() else []
    return [Repair(**repair) for repair in stored]


@contextlib.contextmanager
def _private(upgrade: Upgrade, data: Path, *words: str) -> Iterator[dict[str, Any]]:
    """Run the new version without clients and workers, and yield its login. It ends with this process."""
    settings = SETTINGS | without_event_triggers(upgrade.new.version)
    with private_instance.directory(upgrade.old.config) as own, (own / "log").open("wb") as log:
        argv = ["setpriv", "--pdeathsig", "QUIT", upgrade.new.program("postgres"), "-D", str(data), *words]
        argv += private_instance.options(own, settings, data)
        process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/")

        def settled() -> bool:
            return process.poll() is not None or Processes(data).status() == "ready"

        try:
            wait_until(settled, time.monotonic() + ANALYZE_SECONDS, "the new version has started", 0.02)
            if process.poll() is not None:
                raise PghaError("The new version does not start.", said=private_instance.errors(own / "log"))
            yield private_instance.login(own)
        finally:
            private_instance.stop(process, data, signal.SIGINT)
        if process.returncode != 0:
            raise PghaError("The new version did not shut down cleanly.", said=private_instance.errors(own / "log"))


def mark(upgrade: Upgrade) -> None:
    """Take the indexes out of use in the new catalogs, which the standbys then get.

    A rollback needs the files of the tables unchanged. With ``-b``, not even a vacuum against wraparound starts.
    """
    with _private(upgrade, upgrade.staging, "-b") as login:
        _store(upgrade, repairs := find(login, upgrade.new.version))
        for database in {repair.database for repair in repairs}:
            indexes = [repair.index for repair in repairs if repair.database == database]
            invalidate = "UPDATE pg_index SET indisvalid = false WHERE indexrelid = ANY (%s::oid[])"
            ask({**login, "dbname": database}, invalidate, (indexes,), seconds=CHECKPOINT_SECONDS)


def _run(login: Mapping[str, Any], repair: Repair) -> None:
    with Session(**login, dbname=repair.database, options="-c session_replication_role=replica") as session:
        if not repair.index:
            # The expression is the owner's code. Without row security, a policy fails it and hides no row.
            session.ask("SET ROLE %s; SET row_security = off; SET search_path = '$user', public", (repair.owner,))
            session.run(repair.statement, seconds=ANALYZE_SECONDS)
            return
        for (table,) in session.ask("SELECT indrelid FROM pg_index WHERE indexrelid = %s", (repair.index,)):
            before = session.ask(LEFTOVERS, (table,))
            try:
                session.run(repair.statement, seconds=ANALYZE_SECONDS)
            except PghaError:
                with contextlib.suppress(PghaError):
                    for (name,) in set(session.ask(LEFTOVERS, (table,))) - set(before):
                        session.run(f"DROP INDEX CONCURRENTLY {name}", seconds=ANALYZE_SECONDS)
                raise


def _repair(upgrade: Upgrade, login: Mapping[str, Any], chosen: Sequence[Repair]) -> list[str]:
    """One failure neither stops the others nor keeps the cluster down."""
    failures = []
    for repair in chosen:
        try:
            _run(login, repair)
            _store(upgrade, [other for other in _pending(upgrade) if other != repair])
        except PghaError as error:
            harm = "queries do without it" if repair.index else "searches can MISS ROWS"
            said = " ".join((error.said or error.message).split())
            failures.append(
                f"In the database {repair.database}, {repair.name} is NOT REBUILT, so {harm}: {said}. "
                f"Fix that, and run: {repair.statement}"
            )
    return failures


def before_clients(upgrade: Upgrade, slots: Sequence[str]) -> list[str]:
    """Rebuild the constraints and columns on the stopped primary, after the switch; return the failures."""
    if not (chosen := [repair for repair in _pending(upgrade) if repair.blocks]):
        return []
    with _private(upgrade, upgrade.new.data) as login:
        # The standbys need this WAL.
        for name in slots:
            ask(login, SLOT, (name, name))
        return _repair(upgrade, login, chosen)


def beside_clients(upgrade: Upgrade, login: Mapping[str, Any]) -> list[str]:
    """Rebuild the rest on the running primary; return what is left for the operator."""
    failures = _repair(upgrade, login, _pending(upgrade))
    upgrade.repairs.unlink(missing_ok=True)
    return failures + _left_to_the_operator(login, upgrade.new.version)
