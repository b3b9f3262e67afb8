# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gets a database, or some of its tables, back from the backups while the cluster keeps running.

See docs/adr/backups.md.
"""

from __future__ import annotations

import itertools
import re
import shutil
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ..common.errors import PghaError, one_line
from ..postgres.config import private_instance
from ..postgres.gateway import Session
from ..postgres.model import Lsn
from . import half_done, selection
from .catalog import databases_in
from .config import BackupConfig
from .database import Database
from .delivery import Delivery
from .pgbackrest import PgBackRest, Progress
from .postponed import SERVER_SETTINGS, Postponed, Steps
from .pruning import Pruning
from .put_back import Script
from .restore import last_commit, not_reached
from .restore_plan import RestorePlan, plan
from .scratch import NotReachedError, Scratch, refuse_without_space, roll_back_prepared, workplace
from .target import LSN, NAME, TIME, UNTOUCHED, XID, Target, shown
from .wal_reader import COMMIT, DATABASE, Record, WalReader

FIRST_OWN_OID = 16384
ALWAYS_RESTORED = ("postgres", "template0", "template1")
SETTINGS = {"fsync": "off", "max_locks_per_transaction": "1024"}
OPEN = "UPDATE pg_database SET datallowconn = true, datconnlimit = greatest(datconnlimit, -1) WHERE oid = %s"
"""DROP DATABASE marks its row as invalid first, and no rollback undoes that."""


def _drops(record: Record, oid: int | None = None) -> bool:
    return record.manager == "Database" and bool(re.fullmatch(f"DROP .*/{oid or '[0-9]+'}", record.text.strip()))


def locate(reader: WalReader, planned: RestorePlan) -> Lsn:
    """Return the position of a restore point or just before a transaction. The newest backup's WAL is read first."""
    target, points = planned.target, dict[str, None]()
    pattern = "desc: RESTORE_POINT" if target.kind == NAME else f"{COMMIT}|{DATABASE}"
    starts = [backup.start.value for backup in planned.backups]
    for end, start in itertools.pairwise([float("inf"), *starts]):
        for record in reader.records(pattern, int(start), end):
            if target.kind == NAME:
                points[record.text.removeprefix("RESTORE_POINT ")] = None
            if target.value in points or (str(record.xid) == target.value and (record.committed or _drops(record))):
                return Lsn(record.lsn)
    since = f"since the backup of {shown(planned.backups[-1].finished)}. {UNTOUCHED}"
    if target.kind == NAME:
        expected = f"one of {', '.join(list(points)[: selection.MOST_SHOWN])}" if points else None
        raise PghaError(f"The archived WAL has no restore point '{target.value}' {since}", expected=expected)
    raise PghaError(
        f"The archived WAL has no commit of transaction {target.value} {since}", next_step="run find_transactions.yml"
    )


def drop_before(records: Iterable[Record], target: Target, oid: int) -> tuple[Record | None, bool]:
    """Return the record before the target that removes a database's files, and whether its commit is before it too."""
    drop = None
    for record in records:
        if target.kind == TIME and record.committed > target.moment:
            break
        if target.kind == LSN and record.lsn >= Lsn.parse(target.value).value:
            break
        if drop and record.committed and record.xid == drop.xid:
            return drop, True
        drop = record if _drops(record, oid) else drop
    return drop, False


class AgainError(Exception):
    """The copy lacks the files of the database, which has this OID."""

    def __init__(self, oid: int) -> None:
        super().__init__(oid)
        self.oid = oid


@dataclass(frozen=True)
class Request:
    """What the operator has typed."""

    target: Target
    database: str
    tables: Sequence[str] = ()
    schemas: Sequence[str] = ()


class Recovery:
    """One request."""

    def __init__(self, tool: PgBackRest, request: Request, delivery: Delivery) -> None:
        self._config: BackupConfig = delivery.config
        self._progress: Progress = delivery.progress
        self._tool, self._request, self._delivery = tool, request, delivery
        self._where = f"at {request.target}".replace("at just", "just")
        with Session(**self._config.instance.login()) as live:
            self._live: dict[str, int] = dict(live.ask("SELECT datname, oid FROM pg_database"))
            self._roles = [name for (name,) in live.ask("SELECT rolname FROM pg_roles")]
            self._settings: dict[str, str] = dict(live.ask(SERVER_SETTINGS))

    def _plan_to(self, position: Lsn) -> RestorePlan:
        return plan(self._config, self._tool, Target(LSN, str(position), self._request.target.timeline))

    def _reader(self, place: Path) -> WalReader:
        return WalReader(self._config, self._tool, self._request.target.timeline, place, self._progress)

    def _databases(self, planned: RestorePlan) -> dict[str, tuple[int, int]]:
        return databases_in(self._tool.manifest(planned.backups[0]))

    def _guess(self, planned: RestorePlan, place: Path) -> int:
        """Return the OID that the name has in the backup, or else now; 0 for a database that only the WAL knows."""
        oids: dict[selection.Name, int] = {(name,): oid for name, oid in self._live.items()}
        oids |= {(name,): oid for name, (oid, _size) in self._databases(planned).items()}
        typed, start = self._request.database, planned.backups[0].start.value
        if not selection.match(typed, oids) and next(self._reader(place).records(DATABASE, start), None):
            return 0
        return oids[selection.resolve(typed, oids, "database", f"in {planned.backups[0].label} or since")]

    def _before_its_drop(self, planned: RestorePlan, oid: int, place: Path) -> RestorePlan:
        """Recovery to a time runs on to the next commit, and DROP DATABASE removes the files before its own."""
        if not oid or oid in self._live.values():
            return planned
        records = self._reader(place).records(f"{COMMIT}|{DATABASE}", planned.backups[0].start.value)
        drop, committed = drop_before(records, planned.target, oid)
        if drop and committed and not selection.match(self._request.database, [(name,) for name in self._live]):
            raise PghaError(
                f"The database {self._request.database} had already been dropped {self._where}. {UNTOUCHED}",
                next_step=f"for the moment before that, use -e pgha_restore_to={Lsn(drop.lsn)}",
            )
        return self._plan_to(Lsn(drop.lsn)) if drop and not committed else planned

    def _prepare(self, place: Path) -> tuple[RestorePlan, int]:
        self._delivery.refuse_obstacles()
        planned = plan(self._config, self._tool, self._request.target)
        if planned.target.kind in (NAME, XID):
            planned = self._plan_to(locate(self._reader(place), planned))
        oid = self._guess(planned, place)
        return self._before_its_drop(planned, oid, place), oid

    def _others(self, planned: RestorePlan, oid: int) -> dict[int, int]:
        """Return the bytes of each database that need not be restored, by its OID."""
        own = (one for name, one in self._databases(planned).items() if name not in ALWAYS_RESTORED)
        return {other: size for other, size in own if other != oid and other >= FIRST_OWN_OID and size}

    def _extract(self, own: Path, oid: int, without: Iterable[int]) -> list[str]:
        login = private_instance.login(own)
        with Session(**login) as session:
            oids = {(name,): number for name, number in session.ask("SELECT datname, oid FROM pg_database")}
            (name,) = selection.resolve(self._request.database, oids, "database", self._where)
            session.ask(OPEN, (actual := oids[name,],))
        try:
            copy = Database(login, name)
        except PghaError as error:
            # It had another name, or it was copied from a template that was left out.
            if actual != oid or without:
                raise AgainError(actual) from error
            raise
        with copy:
            roll_back_prepared(copy)
            lines, script, steps = self._reduce(own, copy)
        delivered = self._delivery.deliver(own, name, steps)
        lines += delivered.lines
        if script:
            title = f"Puts data back into {name} as it was {self._where}, from {self._delivery}."
            path = self._delivery.store(script.content(title, delivered.source))
            lines += [
                f"To put the data back, read {path} on this node, and run it as postgres with psql -X -f.",
                *map(copy.shown, script.notes),
            ]
        return lines + delivered.advice

    def _reduce(self, own: Path, copy: Database) -> tuple[list[str], Script | None, Steps]:
        """Leave in the copy what can be dumped. Return what differs from the original, and what follows the dump."""
        request, delivery = self._request, self._delivery
        pruning = Pruning(copy, f"in the database {copy.name} {self._where}", self._progress)
        choice, script = pruning.choose(request.tables, request.schemas), None
        with copy.without_event_triggers():
            lines, postponed = pruning.fit(self._roles), Postponed(copy, self._settings)
        if choice.whole:
            self._progress("comparing the tables with the live ones")
            try:
                with Database(self._config.instance.login(), copy.name) as live:
                    script = Script(delivery.schema_of(own, copy), copy, live, choice, postponed)
            except PghaError as error:
                lines.append(copy.stored(f"NO SCRIPT puts the data back into {copy.name}: {one_line(error)}"))
        with copy.without_event_triggers():
            lines += pruning.keep_only(choice) if choice.whole else []
            if script:
                script.finish(from_file=bool(delivery.file))
            steps, differences = postponed.for_a_file() if delivery.file else postponed.for_a_database()
        return [copy.shown(line) for line in (*lines, *pruning.without_rows(), *differences)], script, steps

    def _attempt(self, planned: RestorePlan, oid: int, without: dict[int, int], place: Path) -> list[str]:
        for leftover in place.iterdir():
            shutil.rmtree(leftover)
        backup = planned.backups[0]
        backup = replace(backup, size=backup.size - sum(without.values()))
        scratch = Scratch.within(place, self._config, self._tool, backup, self._progress)
        scratch.restore(backup, planned.timeline, without=without)
        target, notes = half_done.sound_target(scratch, planned)
        try:
            with scratch.recovered(planned.timeline, {**SETTINGS, **target.settings()}) as own:
                planned.refuse_early_end(scratch.place)
                restored = f"{backup.size // 2**20} MB of {backup.label} were restored. {last_commit(own)}"
                return [restored, *notes, *self._tool.bad_pages(backup), *self._extract(own, oid, without)]
        except NotReachedError as error:
            raise not_reached(planned, error) from error

    def describe(self) -> list[str]:
        """Check what can be checked without a copy."""
        with workplace(self._config, self._progress) as place:
            planned, oid = self._prepare(place)
            backup = planned.backups[0]
            size = backup.size - sum(self._others(planned, oid).values())
            refuse_without_space(replace(backup, size=size), place, {})
        return [f"{size // 2**20} MB of {backup.label} would be recovered to {planned.target}, for {self._delivery}."]

    def run(self) -> list[str]:
        """Recover a private copy, deliver the data, and remove the copy."""
        began, lines = time.monotonic(), None
        with workplace(self._config, self._progress) as place:
            planned, oid = self._prepare(place)
            without = self._others(planned, oid)
            while lines is None:
                try:
                    lines = self._attempt(planned, oid, without, place)
                except AgainError as again:
                    planned = self._before_its_drop(planned, again.oid, place)
                    oid, without = again.oid, self._others(planned, again.oid) if again.oid != oid else {}
        seconds = time.monotonic() - began
        return [f"The data {self._where} is in {self._delivery}, after {seconds:.1f} s.", *lines]
