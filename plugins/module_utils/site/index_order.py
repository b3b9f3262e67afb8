# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks on a standby that a B-tree index is in the order of this node's collations.

A standby cannot create the functions of amcheck. But an index scan returns the entries as they are stored, so a query
can compare each with the one before. It has to be one scan: a scan that resumes at a key filters out the very entries
that are misplaced.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.unknown import Unknown
from ..postgres.disk_space import spare_bytes
from ..postgres.gateway import Session
from ..postgres.session import options

STEP_ENTRIES = 100_000
STEP_SECONDS = 3600.0
ATTEMPTS = 3
SETTINGS = {f"enable_{node}": "off" for node in ("seqscan", "bitmapscan", "sort", "incremental_sort")}
INDEX = """
SELECT indrelid::regclass::text, coalesce(pg_get_expr(indpred, indrelid), 'true'), indexprs IS NULL
FROM pg_index WHERE indexrelid = %s
"""
KEYS = """
SELECT '(' || pg_get_indexdef(indexrelid, n + 1, false) || ')'
           || coalesce(' COLLATE ' || nullif(indcollation[n], 0)::regcollation, ''),
       'OPERATOR(' || oprnamespace::regnamespace || '.' || oprname || ')',
       CASE indoption[n] & 2 WHEN 0 THEN 'LAST' ELSE 'FIRST' END
FROM pg_index CROSS JOIN generate_series(0, indnkeyatts - 1) AS n JOIN pg_opclass ON pg_opclass.oid = indclass[n]
     JOIN pg_amop ON (amopfamily, amoplefttype, amoprighttype) = (opcfamily, opcintype, opcintype)
                 AND amopstrategy = CASE indoption[n] & 1 WHEN 0 THEN 1 ELSE 5 END
     JOIN pg_operator ON pg_operator.oid = amopopr
WHERE indexrelid = %s ORDER BY n
"""
"""Each key, the operator for "comes before", and the place of nulls."""


def _query(table: str, predicate: str, keys: list[tuple[str, str, str]]) -> str:
    """Return a query for the entries that are out of order, and for one in every step."""
    columns, order, cases = [], [], []
    for number, (expression, before, nulls) in enumerate(keys, 1):
        key, last = f"k{number}", f"lag(k{number}) OVER ()"
        columns.append(f"{expression} AS {key}")
        order.append(f"{number} USING {before} NULLS {nulls}")
        cases.append(f"WHEN {last} {before} {key} OR num_nulls({last}, {key}) = 1 THEN false")
        cases.append(f"WHEN {key} {before} {last} THEN true")
    stored = f"SELECT {', '.join(columns)} FROM ONLY {table} WHERE {predicate} ORDER BY {', '.join(order)} OFFSET 0"
    compared = f"SELECT row_number() OVER () AS n, CASE {' '.join(cases)} END AS misplaced FROM ({stored}) AS stored"
    return f"SELECT n, misplaced FROM ({compared}) AS compared WHERE misplaced OR mod(n, {STEP_ENTRIES}) = 0"


@contextlib.contextmanager
def _replay_paused(login: Mapping[str, Any]) -> Iterator[None]:
    """WAL still arrives. A pause by the operator stays."""
    with Session(**login) as session:
        paused_here = session.ask("SELECT pg_wal_replay_pause() WHERE NOT pg_is_wal_replay_paused()")
        try:
            yield
        finally:
            if paused_here:
                session.ask("SELECT pg_wal_replay_resume()")


def _scan(
    login: Mapping[str, Any], oid: int, wal: Path, progress: Callable[[int], None], pause: bool
) -> bool | Unknown:
    with contextlib.ExitStack() as stack:
        session = stack.enter_context(Session(**login, options=options(SETTINGS)))
        if not (found := session.ask(INDEX, (oid,), seconds=STEP_SECONDS)):
            # The source has dropped it.
            return True
        ((table, predicate, plain),) = found
        query = _query(table, predicate, session.ask(KEYS, (oid,), seconds=STEP_SECONDS))
        # An expression has to be computed again, by this node's rules.
        session.ask(f"SET enable_indexonlyscan = {plain}; BEGIN")
        cursor = f"DECLARE entries NO SCROLL CURSOR FOR {query}".replace("%", "%%")
        plan = json.dumps(session.ask(f"EXPLAIN (FORMAT JSON) {cursor}", seconds=STEP_SECONDS))
        if '"Sort Key":' in plan or '"Index Name":' not in plan:
            return Unknown("PostgreSQL does not scan it in order")
        session.ask(cursor, seconds=STEP_SECONDS)
        if pause:
            # Not before the cursor has its locks, which replay may be holding.
            stack.enter_context(_replay_paused(login))
        while rows := session.ask("FETCH entries", seconds=STEP_SECONDS):
            ((entries, misplaced),) = rows
            if misplaced:
                return False
            if pause and spare_bytes(wal) < 0:
                return Unknown(f"the WAL that arrives during the scan would fill {wal}")
            progress(entries)
    return True


def in_order(login: Mapping[str, Any], oid: int, wal: Path, progress: Callable[[int], None]) -> bool | Unknown:
    """Scan an index up to its first misplaced entry. If replay cancels the scan, repeat it with replay paused.

    :param progress: gets the number of entries read.
    """
    said = ""
    for attempt in range(ATTEMPTS):
        progress(0)
        try:
            return _scan(login, oid, wal, progress, pause=attempt > 0)
        except PghaError as error:
            said = " ".join((error.said or error.message).split())
    return Unknown(said)
