# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the rows of each table on both sides, at one point of the stream, while the application writes.

A SHARE lock waits for a table's writers. Under it the source takes its snapshot and commits a marker. The copy takes
its snapshot while the apply worker waits to insert that marker. Both then hold exactly the same commits to the table.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from ..common.errors import PghaError
from ..model.move import ROLE
from ..postgres.gateway import Session
from . import gate, stream
from .side import LONG_SECONDS, SECONDS, Say, Side

CHUNK_BYTES = 32 * 2**20
DUTY = 0.5
"""The share of the time in which a scan reads."""
COLUMNS = """SELECT string_agg(quote_ident(attname), ', ' ORDER BY attname COLLATE "C") FROM pg_attribute
WHERE attrelid = %s::regclass AND attnum > 0 AND NOT attisdropped"""
SIZE = "SELECT pg_relation_size(%s::regclass) / current_setting('block_size')::int, pg_table_size(%s::regclass)"
WAITING = "SELECT FROM pg_locks WHERE NOT granted AND transactionid = pg_current_xact_id()::xid"
AMBIGUOUS = f"""
SELECT portable, concat_ws(' ', r.oid, pg_stat_get_tuples_updated(r.oid), pg_stat_get_tuples_deleted(r.oid),
    pg_stat_get_db_stat_reset_time({gate.THIS_DATABASE}),
    CASE WHEN NOT current_setting('track_counts')::bool THEN clock_timestamp() END)
FROM ({gate.RELATIONS}) AS r WHERE {gate.REPLICATED} AND relreplident = 'f'
AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = r.oid AND indisprimary AND indimmediate)
AND EXISTS (
    SELECT FROM pg_attribute JOIN pg_type AS t ON t.oid = atttypid LEFT JOIN pg_collation AS c ON c.oid = attcollation
    WHERE attrelid = r.oid AND attnum > 0 AND NOT (coalesce(collisdeterministic, true) AND (typtype = 'e'
        OR atttypid = ANY ('{{bool,int2,int4,int8,oid,money,date,time,timestamp,timestamptz,uuid,bytea,text,varchar}}'
            ::regtype[])
        OR atttypid = ANY ('{{numeric,bpchar}}'::regtype[]) AND atttypmod >= 0)))"""
"""The tables without a key in which two rows can be equal and yet differ, such as 1.0 and 1.00, and what changes with
each update or delete. The apply worker takes the first equal row, so these can diverge after a comparison."""


def _digest(reader: Session, table: str, say: Say, duty: float) -> tuple[int, int]:
    """Return the number of rows and the sum of their hashes, which depend on neither order nor collation."""
    [(columns,)], [(blocks, size)] = reader.ask(COLUMNS, (table,)), reader.ask(SIZE, (table, table))
    step, rows, total = max(blocks * CHUNK_BYTES // max(size, 1), 1), 0, 0
    for first in range(0, blocks, step):
        say(f"{first * 100 // blocks} %")
        began = time.monotonic()
        [(count, hashes)] = reader.run(
            f"""SELECT count(*), coalesce(sum(hashtextextended(ROW({columns or ""})::text COLLATE "C", 0)), 0)
            FROM ONLY {table} WHERE ctid >= '({first},0)' AND ctid < '({first + step},0)'""",
            seconds=LONG_SECONDS,
        )
        rows, total = rows + count, total + int(hashes)
        time.sleep((time.monotonic() - began) * (1 / duty - 1))
    reader.run("ROLLBACK")
    return rows, total


def _take_snapshots(
    source: Side, copy: Side, database: str, readers: list[Session], *, table: gate.Table, say: Say
) -> None:
    token, (there, here) = stream.new_token(), readers
    # The apply worker's insert of the same key waits for this transaction.
    copy.ask(f"BEGIN; INSERT INTO {ROLE}.marker VALUES (%s)", token, database=database)
    gate.lock(there, table.name, "SHARE")
    there.run("SELECT")
    stream.mark(source, database, token)
    there.run("ROLLBACK TO locked")
    stream.wait(
        source,
        copy,
        database,
        lambda: bool(copy.ask(WAITING, database=database)),
        lambda lag: say(f"waiting for {lag // 2**20} MB of WAL"),
    )
    begin = f"BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK ONLY {table.portable} IN ACCESS SHARE MODE; SELECT"
    here.run(begin, seconds=SECONDS)
    copy.ask("ROLLBACK", database=database)


@contextlib.contextmanager
def _readers(source: Side, copy: Side, database: str) -> Iterator[list[Session]]:
    with source.connect(database) as there, copy.connect(database) as here:
        for reader in (there, here):
            reader.run("SET enable_seqscan = off")
        yield [there, here]


def _unequal(sides: Sequence[Side], readers: Sequence[Session], table: str, says: Sequence[Say], duty: float) -> str:
    """Return the numbers of rows if they differ in any way."""
    with ThreadPoolExecutor(1) as pool:
        copied = pool.submit(_digest, readers[1], table, says[1], duty)
        original = _digest(readers[0], table, says[0], duty)
    counts = f"{original[0]} rows on {sides[0].name}, {copied.result()[0]} on {sides[1].name}"
    return "" if original == copied.result() else counts


def differences(source: Side, copy: Side, database: str, say: Say) -> Iterator[str]:
    """Yield each table whose rows differ."""
    tables = [table for table in gate.tables(source, database) if table.replicated]
    with _readers(source, copy, database) as readers:
        for number, table in enumerate(tables):

            def tell(
                text: str, what: str = f"{database}: comparing {table.name}, table {number + 1} of {len(tables)}"
            ) -> None:
                say(f"{what}: {text}")

            _take_snapshots(source, copy, database, readers, table=table, say=tell)
            if counts := _unequal((source, copy), readers, table.portable, (tell, lambda _text: None), DUTY):
                yield f"the rows of {table.name} in {database} differ ({counts})"


def versions(source: Side, database: str) -> dict[str, str]:
    """Return those of the tables that can diverge. A session's changes count at the latest when it has ended."""
    return {name: f"{database} {version}" for name, version in source.ask(AMBIGUOUS, database=database)}


def differences_at_rest(source: Side, copy: Side, database: str, names: Sequence[str], deadline: float) -> list[str]:
    """Return which of these tables differ, while neither side changes."""
    found = []
    with _readers(source, copy, database) as readers:
        for table in (table for table in gate.tables(source, database) if table.portable in names):

            def hurry(_text: str, name: str = table.name) -> None:
                if time.monotonic() > deadline:
                    raise PghaError(
                        f"The table {name} in {database} has no key, and is too large to compare again in the pause.",
                        next_step="run this again, and do not update or delete its rows until the promotion",
                    )

            if counts := _unequal((source, copy), readers, table.portable, (hurry, hurry), 1):
                found.append(f"the rows of {table.name} in {database} differ ({counts})")
    return found
