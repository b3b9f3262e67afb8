# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the rows of each table on both sides, at one point of the stream, while the application writes.

A SHARE lock waits for a table's writers. Under it the source takes its snapshot and commits a marker. The copy takes
its snapshot while the apply worker waits to insert that marker. Both then hold exactly the same commits to the table.

This module util is private to the collection.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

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


def _digest(reader: Session, table: str, say: Say) -> tuple[int, int]:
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
        time.sleep((time.monotonic() - began) * (1 / DUTY - 1))
    reader.run("ROLLBACK")
    return rows, total


def _take_snapshots(source: Side, copy: Side, database: str, readers: list[Session], *, table: str, say: Say) -> None:
    token, (there, here) = stream.new_token(), readers
    # The apply worker's insert of the same key waits for this transaction.
    copy.ask(f"BEGIN; INSERT INTO {ROLE}.marker VALUES (%s)", token, database=database)
    gate.lock(there, table, "SHARE")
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
    here.run(f"BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK ONLY {table} IN ACCESS SHARE MODE; SELECT", seconds=SECONDS)
    copy.ask("ROLLBACK", database=database)


def differences(source: Side, copy: Side, database: str, say: Say) -> Iterator[str]:
    """Yield each table whose rows differ."""
    names = [table.name for table in gate.tables(source, database) if table.replicated]
    with source.connect(database) as there, copy.connect(database) as here, ThreadPoolExecutor(1) as pool:
        for reader in (there, here):
            reader.run("SET enable_seqscan = off")
        for number, name in enumerate(names):

            def tell(
                text: str, what: str = f"{database}: comparing {name}, table {number + 1} of {len(names)}"
            ) -> None:
                say(f"{what}: {text}")

            _take_snapshots(source, copy, database, [there, here], table=name, say=tell)
            copied = pool.submit(_digest, here, name, lambda _text: None)
            if (original := _digest(there, name, tell)) != copied.result():
                counts = f"{original[0]} rows on {source.name}, {copied.result()[0]} on {copy.name}"
                yield f"the rows of {name} in {database} differ ({counts})"
