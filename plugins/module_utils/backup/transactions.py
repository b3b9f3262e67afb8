# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the transactions of a time range that may have been a mistake, from the archived WAL.

This module util is private to the collection.
"""

from __future__ import annotations

import collections
import datetime
import functools
import heapq
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field

from ..common.errors import PghaError
from ..postgres.model import Lsn
from . import relation_names
from .config import BackupConfig
from .pgbackrest import PgBackRest, Progress
from .relation_names import Names
from .scratch import workplace
from .target import shown
from .wal_reader import COMMIT, DATABASE, Record, WalReader

MOST_REMOVALS, MOST_CHANGES, MOST_NAMES = 100, 20, 5
SLACK_SECONDS = 5.0
"""Commits reach the WAL only roughly in the order of their times."""
RUNNING = "desc: RUNNING_XACTS"
WANTED = f"^rmgr: Heap .*desc: (DELETE|(HOT_)?UPDATE)|^rmgr: Storage .*desc: CREATE|desc: ABORT|{COMMIT}|{DATABASE}"
_BLOCK = re.compile(r"blkref #0: rel \d+/(\d+/\d+)")
_FILE = re.compile(r"/(\d+/\d+)(?= |$)")


@dataclass
class Transaction:
    """What one has done. Files are written ``<database OID>/<filenode>``.

    :ivar rows: how many it has ``deleted`` or ``updated`` in each file.
    :ivar database: the record with which it has dropped one.
    """

    rows: collections.Counter[tuple[str, str]] = field(default_factory=collections.Counter)
    created: set[str] = field(default_factory=set)
    removed: set[str] = field(default_factory=set)
    database: Record | None = None


def _listed(record: Record, name: str) -> str:
    found = re.search(f"; {name}: ([^;]*)", record.text)
    return found[1].strip() if found else ""


def committed(
    records: Iterable[Record], on_create: Callable[[Record, str], None]
) -> Iterator[tuple[Record, Transaction]]:
    """Yield each commit, with the work of its transaction and of the subtransactions that were not rolled back."""
    running: dict[int, Transaction] = collections.defaultdict(Transaction)
    for record in records:
        if record.manager == "Heap" and (block := _BLOCK.search(record.text)):
            running[record.xid].rows["deleted" if record.text.startswith("DELETE") else "updated", block[1]] += 1
        elif record.manager == "Storage" and (file := _FILE.search(record.text)):
            running[record.xid].created.add(file[1])
            on_create(record, file[1])
        elif record.manager == "Database" and record.text.startswith("DROP"):
            running[record.xid].database = record
        elif record.manager == "Transaction":
            whole = running.pop(record.xid, None) or Transaction()
            for part in filter(None, (running.pop(int(xid), None) for xid in _listed(record, "subxacts").split())):
                whole.rows.update(part.rows)
                whole.created |= part.created
            if record.committed:
                whole.removed = set(_FILE.findall(_listed(record, "rels"))) - whole.created
                yield record, whole


def _table(file: str, names: Names) -> str:
    """Return an empty string for an index, a catalog and the like."""
    database, filenode = file.split("/")
    name = names.get(file, "" if int(filenode) < 16384 else f"the unknown file {filenode}")
    return name and f"{name} in {names.get(database, f'the database {database}')}"


def _some(texts: Iterable[str]) -> str:
    listed = list(dict.fromkeys(filter(None, texts)))
    return ", ".join(listed[:MOST_NAMES]) + f" and {len(listed) - MOST_NAMES} more" * (len(listed) > MOST_NAMES)


def _rows(transaction: Transaction, names: Names) -> collections.Counter[tuple[str, str]]:
    rows = collections.Counter[tuple[str, str]]()
    for (verb, file), count in transaction.rows.items():
        if table := _table(file, names):
            rows[verb, table] += count
    return rows


def _removal(transaction: Transaction, names: Names) -> str:
    if transaction.database:
        oid = transaction.database.text.rpartition("/")[2].strip()
        return f"dropped the database {names.get(oid, oid)}"
    tables = _some(sorted(_table(file, names) for file in transaction.removed))
    return tables and f"{'truncated or replaced' if transaction.created else 'dropped'} {tables}"


def _line(commit: Record, transaction: Transaction, what: str) -> str:
    moment = datetime.datetime.fromtimestamp(commit.committed, datetime.UTC)
    # The files of a database are removed before the commit.
    before = Lsn((transaction.database or commit).lsn)
    return f"{moment:%Y-%m-%d %H:%M:%S.%f} UTC  transaction {commit.xid}  {what}  (-e pgha_restore_to={before})"


def report(commits: Iterable[tuple[Record, Transaction]], names: Names) -> list[str]:
    """Return the removals in their order, and the largest changes."""
    removals, total = collections.deque[str](maxlen=MOST_REMOVALS), 0
    largest: list[tuple[int, int, str]] = []
    for commit, transaction in commits:
        if what := _removal(transaction, names):
            removals.append(_line(commit, transaction, what))
            total += 1
        rows = _rows(transaction, names)
        if rows.total() > (largest[0][0] if len(largest) == MOST_CHANGES else 0):
            what = _some(f"{verb} {count} rows of {table}" for (verb, table), count in rows.most_common())
            keep = heapq.heappushpop if len(largest) == MOST_CHANGES else heapq.heappush
            keep(largest, (rows.total(), -commit.lsn, _line(commit, transaction, what)))
    cut = f" (the last {len(removals)} of {total}; narrow the range)" * (total > len(removals))
    changes = [line for *_order, line in sorted(largest, reverse=True)]
    return [
        f"Dropped or truncated{cut}:",
        *(removals or ["none"]),
        "Most rows deleted or updated:",
        *(changes or ["none"]),
    ]


def _first_segment(reader: WalReader, since: float) -> int:
    """Return a segment before the first record of every transaction that commits after a moment."""

    @functools.cache
    def probe(start: int) -> tuple[int, int, float]:
        """Return the next and the oldest ID in the next list of running transactions, and the next commit's time."""
        ids = None
        for record in reader.records(f"{RUNNING}|{COMMIT}", start):
            if ids and record.committed:
                return int(ids[1]), int(ids[2]), record.committed
            ids = ids or re.search(r"nextXid (\d+) .*oldestRunningXid (\d+)", record.text)
        return 0, 0, float("inf")

    early = reader.last_start(lambda start: probe(start)[2] < since - SLACK_SECONDS)
    oldest = probe(early)[1]
    return reader.last_start(lambda start: start <= early and (oldest - probe(start)[0]) % 2**32 < 2**31)


def search(config: BackupConfig, tool: PgBackRest, since: float, until: float, progress: Progress) -> list[str]:
    """Return the lines for the operator. The option in each is the moment just before that transaction."""
    names, seen = relation_names.known(config), list[float]()
    with workplace(config, progress) as place:
        reader = WalReader(config, tool, 0, place, progress)
        first = next(reader.records(COMMIT), None)
        if first is None or first.committed > until:
            begins = f"begins at {shown(first.committed)}" if first else "has no commit"
            raise PghaError(f"The archived WAL {begins}.", next_step="choose a later time range")

        def note_name(record: Record, file: str) -> None:
            if (
                file not in names
                and (name := relation_names.in_segment(reader.content(record.lsn), int(file.split("/")[1]))) is not None
            ):
                names[file] = name

        def in_range(start: int) -> Iterator[tuple[Record, Transaction]]:
            reader.gaps.clear()
            for commit, transaction in committed(reader.records(WANTED, start), note_name):
                seen[:] = [commit.committed]
                if commit.committed > until + SLACK_SECONDS:
                    return
                if since <= commit.committed <= until:
                    yield commit, transaction

        lines = report(in_range(_first_segment(reader, since)), names)
    last = min([until, *seen])
    if last < since:
        raise PghaError(f"The archived WAL ends at {shown(last)}.", next_step="check the time zone")
    gaps = [f"INCOMPLETE: the archive has a gap from {name} on." for name in reader.gaps]
    return [f"Commits from {shown(max(since, first.committed))} to {shown(last)}.", *gaps, *lines]
