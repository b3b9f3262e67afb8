# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the transactions of a time range that may have been a mistake, from the archived WAL."""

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
from .delivery import DRAFT
from .pgbackrest import PgBackRest, Progress
from .relation_names import FIRST_OWN_OID, Named, Names
from .scratch import workplace
from .target import shown
from .wal_reader import COMMIT, DATABASE, SLACK_SECONDS, Record, WalReader

LIMIT = 100
RUNNING = "desc: RUNNING_XACTS"
WANTED = (
    "^rmgr: Heap .*desc: (DELETE|(HOT_)?UPDATE)|^rmgr: Storage .*desc: CREATE|desc: (ABORT|LOCK xid)"
    f"|{COMMIT}|{DATABASE}"
)
PG_TYPE, PG_PARTITIONED_TABLE = 1247, 3350
DROPPED, TRUNCATED, REWROTE = "dropped", "truncated", "rewrote"
AGENT_DATABASE = "pgha"
_OWN_DATABASE = re.compile(f"pgha_drill|pgha_move_.*|{DRAFT}")
_OWN_TABLE = re.compile(r"pgha_(move|proxy|site_drill)\..*")
_BLOCK = re.compile(r"blkref #0: rel \d+/(\d+/\d+)")
_FILE = re.compile(r"(\S+)/(\d+/\d+)(?:_[a-z]+)?(?= |$)")
"""The directory and the file. Of an unlogged table, only the creation of the fork ``_init`` is in the WAL."""
_LOCK = re.compile(r"db (\d+) rel (\d+)")
_TRANSIENT = re.compile(r"(?:.*\.)?pg_temp_(\d+)")


@dataclass
class Transaction:
    """What one has done. Files and relations are written ``<database OID>/<filenode or OID>``.

    :ivar rows: how many it has ``deleted`` or ``updated`` in each file.
    :ivar created: for each file the position of that, its directory, and its row of pg_class if that is in the WAL.
    :ivar removed: the directory of each file, in the order of their removal.
    :ivar locked: the relations that it has locked exclusively.
    :ivar replacing: the created files that an existing relation has got, in their order.
    :ivar database: the record with which it has dropped one.
    """

    rows: collections.Counter[tuple[str, str]] = field(default_factory=collections.Counter)
    created: dict[str, tuple[int, str, Named | None]] = field(default_factory=dict)
    removed: dict[str, str] = field(default_factory=dict)
    locked: set[str] = field(default_factory=set)
    replacing: list[str] = field(default_factory=list)
    database: Record | None = None

    @property
    def rewritten(self) -> dict[str, str]:
        """The table for each new file into which one was copied."""
        rows = ((file, _TRANSIENT.fullmatch(row.name)) for file, (_lsn, _where, row) in self.created.items() if row)
        return {file: _beside(file, found[1]) for file, found in rows if found}

    @property
    def only_replaces(self) -> bool:
        """Whether each removed file has a successor, as after TRUNCATE."""
        return len(self.replacing) == len(self.removed)


def _beside(file: str, number: int | str) -> str:
    return f"{file.partition('/')[0]}/{number}"


def _number(file: str) -> int:
    return int(file.rpartition("/")[2])


def _listed(record: Record, name: str) -> str:
    found = re.search(f"; {name}: ([^;]*)", record.text)
    return found[1].strip() if found else ""


def committed(
    records: Iterable[Record], row_of: Callable[[Record, str], Named | None]
) -> Iterator[tuple[Record, Transaction]]:
    """Yield each commit, with the work of its transaction and of the subtransactions that were not rolled back."""
    running: dict[int, Transaction] = collections.defaultdict(Transaction)
    for record in records:
        if record.manager == "Heap" and (block := _BLOCK.search(record.text)):
            running[record.xid].rows["deleted" if record.text.startswith("DELETE") else "updated", block[1]] += 1
        elif record.manager == "Storage" and (file := _FILE.search(record.text)):
            running[record.xid].created.setdefault(file[2], (record.lsn, file[1], row_of(record, file[2])))
        elif record.manager == "Standby" and record.xid:
            running[record.xid].locked |= {"/".join(lock) for lock in _LOCK.findall(record.text)}
        elif record.manager == "Database" and record.text.startswith("DROP"):
            running[record.xid].database = record
        elif record.manager == "Transaction":
            whole = running.pop(record.xid, None) or Transaction()
            for part in filter(None, (running.pop(int(xid), None) for xid in _listed(record, "subxacts").split())):
                whole.rows.update(part.rows)
                whole.created |= part.created
                whole.locked |= part.locked
            if record.committed:
                whole.removed = {file: where for where, file in reversed(_FILE.findall(_listed(record, "rels")))}
                # The first file of a relation has the number of its OID, and the commit lists the changed relations.
                changed = set(map(int, re.findall(r"relcache (\d+)", record.text)))
                later = (file for file in whole.created if _number(file) not in changed)
                whole.replacing = sorted(later, key=lambda file: whole.created[file][0])
                yield record, whole


def _learn(transaction: Transaction, names: Names) -> None:
    """Give the new files the names of their tables."""
    for file, table in transaction.rewritten.items():
        unknown = f"the unknown table {_number(table)}" if _number(table) >= FIRST_OWN_OID else ""
        names.setdefault(file, names.get(table, Named(unknown, _number(table))))
    for file, (_lsn, _where, row) in transaction.created.items():
        if row:
            names.setdefault(file, names.setdefault(_beside(file, row.oid), row))
    for pair in zip(transaction.removed, transaction.replacing, strict=True) if transaction.only_replaces else ():
        for file, other in (pair, pair[::-1]):
            if other in names:
                names.setdefault(file, names[other])


def _table(file: str, names: Names, *, whole: bool = False) -> str:
    """Return an empty string for an index, a catalog and the like, and for what pgha itself writes.

    :param whole: name a partition by its table.
    """
    number = file.partition("/")[0]
    database, named = names.get(number, Named(f"the database {number}")).name, names.get(file)
    # The write probe of an earlier release made a new file every second.
    if _OWN_DATABASE.fullmatch(database) or (database == AGENT_DATABASE and (not named or named.name[:5] == "pgha.")):
        return ""
    if not named:
        unknown = number != "0" and _number(file) >= FIRST_OWN_OID
        return f"the unknown file {_number(file)} in {database}" if unknown else ""
    if not named.name or _OWN_TABLE.fullmatch(named.name):
        return ""
    if root := names.get(_beside(file, named.root)) if named.root else None:
        return f"{root.name if whole else f'{named.name} (a partition of {root.name})'} in {database}"
    return f"{named.name} in {database}"


def _rows(transaction: Transaction, names: Names) -> collections.Counter[tuple[str, str]]:
    rows = collections.Counter[tuple[str, str]]()
    for (verb, file), count in transaction.rows.items():
        if table := _table(file, names, whole=True):
            rows[verb, table] += count
    return rows


class _Removal:
    """Tells what a transaction has done to the tables whose files it has removed. The WAL has no statements."""

    def __init__(self, transaction: Transaction, names: Names) -> None:
        self._done, self._names = transaction, names
        self._rewritten = set(transaction.rewritten.values())
        self._kept = sum(map(self._is_live, transaction.removed))

    def _relation(self, file: str) -> str:
        return _beside(file, named.oid) if (named := self._names.get(file)) and named.oid else file

    def _is_live(self, file: str) -> bool:
        return self._names.get(self._relation(file), Named("")).live

    def _deleted_from(self, catalog: int) -> int:
        deleted = ((file, count) for (verb, file), count in self._done.rows.items() if verb == "deleted")
        return sum(count for file, count in deleted if _number(self._relation(file)) == catalog)

    def _verb(self, file: str) -> str:
        done, directories = self._done, {where for _lsn, where, _row in self._done.created.values()}
        if self._relation(file) in self._rewritten:
            return REWROTE
        if done.only_replaces:
            return TRUNCATED if file not in done.removed or done.removed[file] in directories else REWROTE
        # A compressed image of its page hides the row of a rewrite.
        hidden = any(not row and new not in done.replacing for new, (_lsn, _where, row) in done.created.items())
        if done.created and (self._is_live(file) or not self._deleted_from(PG_TYPE)):
            return f"{TRUNCATED} or {REWROTE}" if hidden else TRUNCATED
        if hidden:
            return f"{DROPPED} or {REWROTE}"
        return DROPPED if self._kept >= len(done.replacing) else f"{DROPPED} or {TRUNCATED}"

    def _files(self) -> list[str]:
        """Return the removed files. The locks tell whose an unknown one was, if they leave no doubt."""
        done, names = self._done, self._names
        files = [file for file in done.removed if file not in done.created]
        known = [file for file in files if file in names]
        if known == files or not done.locked or not all(one in names for one in done.locked):
            return files
        others = {self._relation(one) for one in done.locked - done.created.keys()} - set(map(self._relation, known))
        tables = [one for one in others if names[one].name and not names[one].partitioned]
        if not done.only_replaces:
            dropped = [one for one in tables if one not in self._rewritten and not names[one].live]
            tables = [one for one in tables if one in self._rewritten]
            if self._deleted_from(PG_TYPE):
                tables += dropped
            if len(dropped) > 1 or (done.replacing and not self._rewritten):
                return files
        return known + tables

    def _partitioned(self) -> list[str]:
        """Return those that were dropped, which have no file. The drop of a partition locks its table too."""
        gone = [one for one in self._done.locked if (named := self._names.get(one)) and named.partitioned]
        gone = [one for one in gone if not self._is_live(one)]
        return gone if len(gone) <= self._deleted_from(PG_PARTITIONED_TABLE) else []

    def __str__(self) -> str:
        if self._done.database:
            oid = self._done.database.text.rpartition("/")[2].strip()
            name = self._names.get(oid, Named(oid)).name
            return "" if _OWN_DATABASE.fullmatch(name) else f"dropped the database {name}"
        tables, whole = collections.defaultdict[str, set[str]](set), self._partitioned()
        for file, verb in [*((one, DROPPED) for one in whole), *((one, self._verb(one)) for one in self._files())]:
            with_root = _beside(file, self._names.get(file, Named("")).root) in whole
            if table := _table(file, self._names, whole=with_root):
                tables[verb].add(table)
        return "; ".join(f"{verb} {', '.join(sorted(tables[verb]))}" for verb in sorted(tables))


def _line(commit: Record, transaction: Transaction, what: str) -> str:
    moment = datetime.datetime.fromtimestamp(commit.committed, datetime.UTC)
    # The files of a database are removed before the commit.
    before = Lsn((transaction.database or commit).lsn)
    return f"{moment:%Y-%m-%d %H:%M:%S.%f} UTC  transaction {commit.xid}  {what}  (-e pgha_restore_to={before})"


def _chosen(removals: list[tuple[str, str]], limit: int) -> list[str]:
    """Return the last lines in their order. Those that repeat a later one, as a job's do, are left out first."""
    seen, ranked = collections.Counter[str](), []
    for age, (what, line) in enumerate(reversed(removals)):
        ranked.append((seen[what], age, line))
        seen[what] += 1
    return [line for _repeats, _age, line in sorted(sorted(ranked)[: limit or None], key=lambda one: -one[1])]


def _section(title: str, lines: list[str], total: int) -> list[str]:
    cut = f" ({len(lines)} of {total}; for more, narrow the range or add -e pgha_search_limit={total})"
    return [f"{title}{cut if total > len(lines) else ''}:", *(lines or ["none"])]


def report(commits: Iterable[tuple[Record, Transaction]], names: Names, limit: int = LIMIT) -> list[str]:
    """Return the removals in their order, and the largest changes.

    :param limit: the most lines of each list; 0 for all.
    """
    removals, largest, changes = list[tuple[str, str]](), list[tuple[int, int, str]](), 0
    for commit, transaction in commits:
        has_ddl = transaction.removed or transaction.locked or transaction.database
        if has_ddl and (what := str(_Removal(transaction, names))):
            removals.append((what, _line(commit, transaction, what)))
        rows, full = _rows(transaction, names), 0 < limit == len(largest)
        changes += bool(rows)
        if rows.total() > (largest[0][0] if full else 0):
            what = ", ".join(f"{verb} {count} rows of {table}" for (verb, table), count in rows.most_common())
            keep = heapq.heappushpop if full else heapq.heappush
            keep(largest, (rows.total(), -commit.lsn, _line(commit, transaction, what)))
    return [
        *_section("Dropped or truncated", _chosen(removals, limit), len(removals)),
        *_section("Most rows deleted or updated", [line for *_order, line in sorted(largest, reverse=True)], changes),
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


def search(
    config: BackupConfig, tool: PgBackRest, since: float, until: float, progress: Progress, *, limit: int = LIMIT
) -> list[str]:
    """Return the lines for the operator. The option in each is the moment just before that transaction."""
    names, layout, seen = relation_names.known(config), relation_names.offsets(config), list[float]()
    with workplace(config, progress) as place:
        reader = WalReader(config, tool, 0, place, progress)
        first = next(reader.records(COMMIT), None)
        if first is None or first.committed > until:
            begins = f"begins at {shown(first.committed)}" if first else "has no commit"
            raise PghaError(f"The archived WAL {begins}.", next_step="choose a later time range")

        def row_of(record: Record, file: str) -> Named | None:
            return relation_names.relation_in(reader.around(record.lsn), file, layout, names)

        def records(start: int) -> Iterator[Record]:
            for record in reader.records(WANTED, start):
                if record.manager == "Database" and record.text.startswith("CREATE"):
                    oid = _number(record.text)
                    if named := relation_names.database_in(reader.around(record.lsn), oid):
                        names.setdefault(str(oid), named)
                yield record

        def in_range(start: int) -> Iterator[tuple[Record, Transaction]]:
            reader.gaps.clear()
            for commit, transaction in committed(records(start), row_of):
                _learn(transaction, names)
                seen[:] = [commit.committed]
                if commit.committed > until + SLACK_SECONDS:
                    return
                if since <= commit.committed <= until:
                    yield commit, transaction

        lines = report(in_range(_first_segment(reader, since)), names, limit)
    last = min([until, *seen])
    if last < since:
        raise PghaError(f"The archived WAL ends at {shown(last)}.", next_step="check the time zone")
    gaps = [f"INCOMPLETE: the archive has a gap from {name} on." for name in reader.gaps]
    return [f"Commits from {shown(max(since, first.committed))} to {shown(last)}.", *gaps, *lines]
