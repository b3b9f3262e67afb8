# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates on the source's rows what the copy would evaluate when it receives them. It changes nothing.

The copy checks each row again: later, and with an empty search path. A valid constraint with only immutable built-in
functions must give the same answer, so most tables are not read at all.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator

from ..common.errors import PghaError
from ..common.text.sql import plain
from ..postgres.config.result_settings import of_role
from ..postgres.local.link import code_of
from .gate import RELATIONS
from .obstacles import Obstacle
from .side import LONG_SECONDS, Say, Side

MOVE_DAYS = 30
"""A row that expires within this time could do so before it is copied, or copied again."""
CLOCK = re.compile(r"\b((now|(clock|statement|transaction)_timestamp)\(\)|(CURRENT_|LOCAL)(DATE|TIMESTAMP)\b(\(\d\))?)")
UNDEFINED = ("42883", "42P01", "42704", "3F000")
"""A function, table, type or schema is not found."""


def _may_differ(tree: str) -> str:
    return f"""({tree}::text ~ 'SQLVALUEFUNCTION|COERCEVIAIO|COERCETODOMAIN ' OR EXISTS (
        SELECT FROM regexp_matches({tree}::text, 'funcid ([0-9]+)', 'g') AS used
        JOIN pg_proc ON pg_proc.oid = used[1]::oid JOIN pg_language ON pg_language.oid = prolang
        WHERE provolatile <> 'i' OR lanname NOT IN ('c', 'internal') AND pronamespace <> 11))"""


CONDITIONS = f"""
WITH RECURSIVE doubtful (type) AS (
    SELECT contypid FROM pg_constraint WHERE contypid <> 0 AND (NOT convalidated OR {_may_differ("conbin")})
    UNION SELECT t.oid FROM doubtful JOIN pg_type AS t ON type IN (typbasetype, typelem)
        OR typrelid IN (SELECT attrelid FROM pg_attribute WHERE atttypid = type)),
found (relation, what, broken) AS (
    SELECT conrelid, format('the constraint %I', conname), CASE contype WHEN 'c' THEN
        format('NOT (%s)', pg_get_expr(conbin, conrelid)) ELSE
        (SELECT format('num_nulls(%I) > 0', attname) FROM pg_attribute
         WHERE attrelid = conrelid AND attnum = conkey[1]) END
    FROM pg_constraint AS c WHERE contype IN ('c', 'n') AND to_jsonb(c) ->> 'conenforced' IS DISTINCT FROM 'false'
    AND (NOT convalidated OR {_may_differ("conbin")})
    UNION ALL SELECT indrelid, 'the index ' || indexrelid::regclass,
        format('CASE WHEN %s THEN pg_column_size(ROW(%s)) < 0 END', coalesce(pg_get_expr(indpred, indrelid), 'true'),
            pg_get_expr(indexprs, indrelid))
    FROM pg_index WHERE indisvalid AND ({_may_differ("indexprs")} OR {_may_differ("indpred")})
    UNION ALL SELECT relid, 'the partition bound', format('NOT (%s)', pg_get_partition_constraintdef(relid))
    FROM pg_partitioned_table, pg_partition_tree(partrelid)
    WHERE {_may_differ("partexprs")} AND pg_get_partition_constraintdef(relid) IS NOT NULL
    UNION ALL SELECT attrelid, format('the generated column %I', attname),
        format('%I::text IS DISTINCT FROM (%s)::%s::text', attname, pg_get_expr(adbin, adrelid),
            format_type(atttypid, atttypmod))
    FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum
    WHERE attgenerated = 's' AND {_may_differ("adbin")}
    UNION ALL SELECT attrelid, format('the type of the column %I', attname),
        format('pg_column_size(%I::text::%s) < 0', attname, atttypid::regtype)
    FROM pg_attribute WHERE atttypid IN (TABLE doubtful) AND NOT attisdropped)
SELECT name, (SELECT quote_ident(relname) FROM pg_class WHERE oid = relation),
    (SELECT string_agg(format('%L::%s AS %I', CASE WHEN typcategory IN ('N', 'S', 'B') THEN '1' WHEN typcategory = 'D'
        THEN 'now' WHEN typcategory = 'A' OR typname ~ '^jsonb?$' THEN '{{}}' END, atttypid::regtype, attname), ', ')
     FROM pg_attribute JOIN pg_type AS t ON t.oid = atttypid WHERE attrelid = relation AND attnum > 0), what, broken
FROM found JOIN ({RELATIONS}) AS r ON r.oid = relation WHERE relkind = 'r' AND relpersistence = 'p' AND NOT added
ORDER BY 1, what"""
"""Each table, its bare name and a made-up row; then an object, and the condition under which a row breaks it."""
DATABASE_SETTINGS = f"SELECT set_config(name, value, true) FROM {of_role('0', ['timezone'])} ORDER BY rank;"
"""Those that the apply worker has, and that a check may read."""
AS_THE_COPY = f"SET TRANSACTION READ ONLY; SET LOCAL constraint_exclusion = off; {DATABASE_SETTINGS}"


def first_line(error: PghaError) -> str:
    """Return the server's message without its details, which quote rows. Any other error is raised again."""
    if not code_of(error):
        raise error
    return (error.said or "").partition("\n")[0]


def _answer(source: Side, database: str, rows: str, broken: str) -> tuple[str, str]:
    """Return the SQLSTATE and how it fails; both empty if it does not."""
    try:
        query = f"{AS_THE_COPY} SELECT FROM {rows} WHERE {broken} LIMIT 1"
        return "", "does not hold for every row" if source.ask(query, database=database, seconds=LONG_SECONDS) else ""
    except PghaError as failed:
        return code_of(failed), f"fails ({first_line(failed)})"


def _with_later_clock(condition: str) -> str:
    return CLOCK.sub(rf"(\1 + interval '{MOVE_DAYS} days')", condition)


def _of_table(
    source: Side, database: str, table: str, made_up: str, conditions: list[tuple[str, str]]
) -> Iterator[tuple[str, str]]:
    """Read a sound table once."""
    rows = f"ONLY {table}"
    either = dict.fromkeys(f"({form})" for _what, broken in conditions for form in (broken, _with_later_clock(broken)))
    sound = not _answer(source, database, rows, " OR ".join(either))[1]
    for what, broken in conditions:
        # An empty table will get rows too.
        code, problem = _answer(source, database, made_up, broken)
        if code not in UNDEFINED:
            code, problem = ("", "") if sound else _answer(source, database, rows, broken)
        if code in UNDEFINED:
            yield what, f"{problem}, as replication has no search path: use ALTER FUNCTION ... SET search_path"
        elif problem:
            yield what, f"{problem}, and the copy would check each again: correct the rows, or drop it"
        elif not sound and CLOCK.search(broken) and _answer(source, database, rows, _with_later_clock(broken))[1]:
            yield what, f"will reject a row within {MOVE_DAYS} days, and the copy checks each again: drop it"


def failures(source: Side, database: str, say: Say) -> Iterator[Obstacle]:
    """Yield each object with which the copy would reject a row that the source has, or any row."""
    found = source.ask(CONDITIONS, database=database, seconds=LONG_SECONDS)
    for (table, alias, values), group in itertools.groupby(found, lambda row: tuple(row[:3])):
        say(f"{database}: checking the rows of {plain(table)}")
        made_up = f"(SELECT {values or ''}) AS {alias}"
        for what, problem in _of_table(source, database, table, made_up, [row[3:] for row in group]):
            yield Obstacle(f"in {database}, {what} on {table} {problem}")
