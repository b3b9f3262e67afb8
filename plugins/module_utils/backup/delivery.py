# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies a database of a private instance into a new database of the live cluster, or into a dump file.

Either appears under its name only when it is complete, and never replaces anything. What cannot be created in the
database is listed, and only superusers can connect to it.
"""

from __future__ import annotations

import collections
import contextlib
import os
import re
import subprocess
import tempfile
import urllib.parse
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import IO, NamedTuple

from ..common.errors import PghaError
from ..common.files import sync, write_atomically
from ..common.text.sql import quoted
from ..postgres import disk_space, pgdata
from ..postgres.config import private_instance
from ..postgres.gateway import Session
from . import isolation, long_command, selection
from .config import BackupConfig
from .database import Database
from .health import is_primary
from .pgbackrest import Progress
from .postponed import Step, Steps
from .put_back_rows import Source, columns_of
from .schema_dump import SchemaDump
from .scratch import LONG_SECONDS
from .target import UNTOUCHED

DRAFT = "unfinished_pgha_recovery"
SIZES = """
SELECT spcname, relkind = 'i', sum(pg_relation_size(c.oid))::bigint FROM pg_class AS c, pg_database, pg_tablespace AS t
WHERE datname = current_database() AND t.oid = coalesce(nullif(reltablespace, 0), dattablespace) AND NOT relisshared
    AND relname !~ '^pg_largeobject' GROUP BY 1, 2
UNION ALL SELECT spcname, false,
    (SELECT count(*) * 2048 FROM pg_largeobject JOIN pg_largeobject_metadata AS m ON m.oid = loid)
FROM pg_database JOIN pg_tablespace AS t ON t.oid = dattablespace WHERE datname = current_database()
"""
TABLESPACES = "SELECT spcname, pg_tablespace_location(oid) FROM pg_tablespace"
WAL_LIMIT = "SELECT pg_size_bytes(current_setting('max_wal_size'))"
SPARE_SCHEMA = "recovered_as_text"
CLOSE = """
UPDATE pg_database SET datconnlimit = 0, datistemplate = false WHERE datname = '{0}';
ALTER DATABASE {0} OWNER TO postgres
"""
"""Its owner could lift the limit, and a role that may create databases could copy a template."""
SALVAGE = """
SET zero_damaged_pages = on; SET session_replication_role = replica;
CREATE FUNCTION pg_temp.salvage(name regclass) RETURNS void LANGUAGE plpgsql AS $$
DECLARE place tid;
BEGIN
    FOR place IN EXECUTE format('SELECT ctid FROM ONLY %s', name) LOOP
        BEGIN
            EXECUTE format('SELECT length((r.*)::text) FROM ONLY %s AS r WHERE ctid = $1', name) USING place;
        EXCEPTION WHEN data_corrupted OR index_corrupted OR internal_error OR program_limit_exceeded THEN
            EXECUTE format('DELETE FROM ONLY %s WHERE ctid = $1', name) USING place;
        END;
    END LOOP;
END $$
"""
"""Deletes the rows of the private copy that cannot be read."""
POPULATE = "UPDATE pg_class SET relispopulated = true WHERE oid = %s RETURNING oid::regclass::text, relname::text"
ANALYZED = """
SELECT oid, oid::regclass::text FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'm') AND NOT relispartition
"""
BY_FILE = """
SELECT coalesce(owner.oid, c.oid)::regclass::text
FROM pg_class AS c LEFT JOIN pg_class AS owner ON owner.reltoastrelid = c.oid
WHERE pg_relation_filepath(c.oid) = ANY (%s)
"""
Rooms = Mapping[str, Mapping[str, int]]
"""By node, the bytes that each file system can spare, by its first directory. That of the data comes first."""


def refuse_without_room(sizes: Sequence[tuple[str, int]], rooms: Rooms) -> None:
    """Refuse bytes, each for a directory, that would not fit on one of the nodes."""
    for node, room in rooms.items():
        needed = collections.Counter[str]()
        for directory, size in sizes:
            needed[directory if directory in room else next(iter(room))] += size
        for directory, size in needed.items():
            if size > room[directory]:
                raise PghaError(
                    f"Not enough disk space in {directory} on {node}: the data needs {size // 2**20} MB there, and "
                    f"{max(room[directory], 0) // 2**20} MB can be spared. {UNTOUCHED}",
                    next_step="choose fewer tables, or a dump file on another disk",
                )


class Failure(NamedTuple):
    """An entry of the dump that pg_restore could not restore."""

    oid: int
    entry: str
    reason: str


class Loaded(NamedTuple):
    """One complete dump.

    :ivar warnings: those of pg_dump.
    """

    lines: list[str]
    warnings: str
    source: Source


class Delivered(NamedTuple):
    """The result.

    :ivar lines: what differs from the original.
    :ivar advice: how to open a new database.
    """

    lines: list[str]
    source: Source
    advice: list[str]


class DumpError(PghaError):
    """pg_dump has failed; ``said`` is all that it has written."""


def _reason(text: str) -> str:
    """The lines after the first can have the values of a row."""
    return re.sub(r"^.*?ERROR: +", "", text.strip().partition("\n")[0]).rstrip(".")


@dataclass(frozen=True)
class Delivery:
    """Where the data goes: to ``file``, or else to ``database``.

    :ivar rooms: those of the other nodes, to which a new database is replicated.
    """

    config: BackupConfig
    database: str
    file: str
    rooms: Rooms
    progress: Progress

    def __str__(self) -> str:
        return f"the file {self.file}" if self.file else f"the new database {self.database}"

    @property
    def _script(self) -> Path:
        name = urllib.parse.quote(self.database, safe="")
        return Path(f"{self.file}.sql") if self.file else self.config.shared_file(f"put_back_{name}.sql")

    def store(self, script: bytes) -> Path:
        """Write the script that puts the data back, and return its path."""
        write_atomically(self._script, script, 0o600)
        return self._script

    def refuse_obstacles(self) -> None:
        """Refuse a name that is taken, or a place that cannot be written."""
        if self.file:
            taken = next((str(path) for path in (self.file, self._script) if os.path.lexists(path)), "")
            option = "pgha_recover_dump"
            if not os.access(directory := Path(self.file).parent, os.W_OK | os.X_OK) or not directory.is_dir():
                raise PghaError(f"{directory} is not a directory in which postgres may write. {UNTOUCHED}")
        elif not is_primary(self.config.data):
            raise PghaError(f"This node is not the primary any more. {UNTOUCHED}", next_step="run this again")
        else:
            with Session(**self.config.instance.login()) as live:
                found = live.ask("SELECT 1 FROM pg_database WHERE datname = %s", (self.database,))
            taken, option = f"The database {self.database}" if found else "", "pgha_recover_into"
        if taken:
            raise PghaError(
                f"{taken} exists, and is never overwritten. {UNTOUCHED}",
                next_step=f"choose another name with -e {option}=...",
            )

    def _environment(self, host: Path | str, port: int, database: str) -> dict[str, str]:
        version = pgdata.major_version(self.config.instance.binaries) or 0
        return {**private_instance.environment(host, port, version), "PGDATABASE": database, "LC_ALL": "C"}

    def schema_of(self, own: Path, copy: Database, *options: str) -> SchemaDump:
        """Return the definitions of a database of the instance with this socket directory."""
        environment = self._environment(own, private_instance.PORT, copy.name)
        return SchemaDump(
            self.config.instance.binaries, environment, copy.codec, f"--encoding={copy.encoding}", *options
        )

    def _follow(
        self, argv: list[str], environment: Mapping[str, str], watched: Sequence[Path], stdin: IO[bytes] | None = None
    ) -> tuple[int, list[str]]:
        """Return the exit status, and the output other than progress."""
        lines: list[str] = []

        def read(line: str) -> None:
            if found := re.match(r"\w+: ((creating|processing data|dumping contents) .*)", line):
                self.progress(found[1])
            else:
                lines.append(line.rstrip("\n"))

        return long_command.follow(argv, read, watched, environment, stdin), lines

    def _to_file(self, dump: list[str], environment: Mapping[str, str], size: int) -> Loaded:
        directory = Path(self.file).parent
        refuse_without_room(
            [(str(directory), size)], {"this node": {str(directory): disk_space.spare_bytes(directory)}}
        )
        with tempfile.NamedTemporaryFile(dir=directory, prefix=f".{DRAFT}") as draft:
            status, lines = self._follow([*dump, f"--file={draft.name}"], environment, [directory])
            if status:
                raise DumpError(f"pg_dump failed. {UNTOUCHED}", said="\n".join(lines))
            os.link(draft.name, self.file)
        sync(directory)
        return Loaded([], "\n".join(lines), Source(self.config, "", self.file))

    def _budget(self, sizes: Sequence[tuple[str, int]]) -> bool:
        """Return whether the live cluster has all of these tablespaces. If not, everything goes to the default one."""
        data = self.config.data
        with Session(**self.config.instance.login()) as live:
            places, ((wal_limit,),) = dict(live.ask(TABLESPACES)), live.ask(WAL_LIMIT)
        complete = all(name in places for name, _size in sizes)
        needed = [(str(Path((complete and places[name]) or data).resolve()), size) for name, size in sizes]
        needed.append((str((data / "pg_wal").resolve()), min(sum(size for _name, size in sizes), wal_limit)))
        own = {
            one["directory"]: disk_space.spare_of(one["bytes"], one["free_bytes"])
            for one in disk_space.file_systems(data)
        }
        refuse_without_room(needed, {"this node": own, **self.rooms})
        return complete

    def _on_live(self, statement: str) -> None:
        with Session(**self.config.instance.login()) as live:
            live.run(statement, seconds=LONG_SECONDS)

    @contextlib.contextmanager
    def _draft(self) -> Iterator[None]:
        # That of a run which was killed. While another run uses it, this fails.
        self._on_live(f"DROP DATABASE IF EXISTS {DRAFT}")
        try:
            yield
            # An exporter may have connected to it.
            ended = f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{DRAFT}'"
            self._on_live(f"{ended}; ALTER DATABASE {DRAFT} RENAME TO {quoted(self.database)}")
        except BaseException:
            with contextlib.suppress(PghaError):
                self._on_live(f"DROP DATABASE IF EXISTS {DRAFT} (FORCE)")
            raise

    def _on_draft(self, argv: list[str], stdin: IO[bytes] | None = None, **environment: str) -> tuple[int, list[str]]:
        config = self.config
        live = {**self._environment(config.instance.socket_directory, config.instance.port, DRAFT), **environment}
        return self._follow(
            [config.instance.program(argv[0]), *argv[1:]], live, disk_space.data_places(config.data), stdin
        )

    def _pipe(
        self, dump: list[str], environment: Mapping[str, str], load: list[str], **further: str
    ) -> tuple[int, list[str], str]:
        """Return the exit status and the output of the program that loads, and the warnings of the other."""
        with (
            tempfile.TemporaryFile("w+", errors="replace") as said,
            subprocess.Popen(
                [*long_command.WITH_PARENT, *dump],
                stdout=subprocess.PIPE,
                stderr=said,
                env={**os.environ, **environment},
            ) as source,
        ):
            status, lines = self._on_draft(load, source.stdout, **further)
            if source.stdout:
                source.stdout.close()
            ended = source.wait()
            said.seek(0)
            warnings = said.read()
        # A dump that has ended early is the cause, and one that still runs ends with its pipe.
        if ended and not (status and (ended < 0 or "Broken pipe" in warnings)):
            raise DumpError(f"{Path(dump[0]).name} failed. {UNTOUCHED}", said=warnings)
        return status, lines, warnings

    def _create(self, own: Path, copy: Database, options: Sequence[str]) -> None:
        """Create the draft with its locale, privileges and settings. pg_restore would leave it open for a moment."""
        schema = self.schema_of(own, copy, "--create", "--exclude-schema=*")
        entries = [
            one for one in schema.entries if re.match("DATABASE |(ACL|COMMENT|SECURITY LABEL) - DATABASE ", one.text)
        ]
        create = f"CREATE DATABASE {DRAFT} WITH "
        script = schema.script(entries, "--create", *options).replace(create, f"{create}CONNECTION LIMIT 0 ", 1)
        with tempfile.NamedTemporaryFile() as file:
            file.write(script.encode(copy.codec))
            file.flush()
            status, lines = self._on_draft(
                ["psql", "-Xq", "--set=ON_ERROR_STOP=1", f"--file={file.name}"], PGDATABASE="postgres"
            )
        if status:
            raise PghaError(f"The new database could not be created. {UNTOUCHED}", said="\n".join(lines[-3:]))

    def _restore(
        self, dump: list[str], environment: Mapping[str, str], options: Sequence[str]
    ) -> tuple[list[Failure], str]:
        restore = ["pg_restore", f"--dbname={DRAFT}", "--verbose", *options]
        status, lines, warnings = self._pipe([*dump, "--compress=0"], environment, restore)
        failures, entry = dict[str, Failure](), (0, "")
        for line in lines:
            if found := re.match(r"pg_restore: from TOC entry \d+; \d+ (\d+) (.*)", line):
                entry = int(found[1]), found[2]
            elif line.startswith("pg_restore: error: "):
                failures.setdefault(entry[1], Failure(*entry, _reason(line)))
        errors = [line for line in lines if line.startswith("pg_restore: error: ")]
        # Without its session or its disk, it would list every remaining entry.
        if status and (
            not any("errors ignored on restore" in line for line in lines[-1:])
            or any("ERROR: " not in line or "No space left" in line for line in errors)
        ):
            raise PghaError(f"pg_restore failed. {UNTOUCHED}", ran=restore, said="\n".join(errors[-3:]))
        return list(failures.values()), warnings

    def _as_text(self, copy: Database, draft: Database, environment: Mapping[str, str], oid: int) -> tuple[str, str]:
        """Load the rows that their relation lacks into a table without types and constraints. Return both names."""
        ((table, name),) = copy.rows(POPULATE, oid)
        spare = f"{SPARE_SCHEMA}.{quoted(f'{name[:12]}_{oid}')}"
        columns = columns_of(copy, table, " text")
        draft.rows(f"CREATE SCHEMA IF NOT EXISTS {SPARE_SCHEMA}; CREATE TABLE {spare} ({columns})")
        statements = f"COPY (SELECT {columns_of(copy, table)} FROM ONLY {table}) TO STDOUT", f"COPY {spare} FROM STDIN"
        out, into = (os.fsdecode(statement.encode(copy.codec)) for statement in statements)
        client = ["-Xq", "--command", f"SET client_encoding = {copy.encoding}", "--command"]
        status, lines, _warnings = self._pipe(
            [self.config.instance.program("psql"), *client, out], environment, ["psql", *client, into]
        )
        if status:
            failed = f"The rows of {copy.shown(table)} could not be loaded. {UNTOUCHED}"
            raise PghaError(failed, said=_reason("\n".join(lines)))
        return table, spare

    def _try(self, draft: Database, steps: Sequence[Step]) -> dict[Step, str]:
        """Return a line for each that has failed."""
        failed = {}
        for step in steps:
            self.progress(draft.shown(step.sql.rpartition("\n")[2]))
            try:
                draft.rows(step.sql)
            except PghaError as error:
                failed[step] = draft.shown(f"FAILED: {step.what}: {_reason(error.said or '')}.")
        return failed

    def _to_database(
        self, own: Path, dump: list[str], environment: Mapping[str, str], steps: Steps, options: Sequence[str]
    ) -> Loaded:
        with self._draft(), Database(private_instance.login(own), DRAFT) as copy:
            self._create(own, copy, options)
            failures, warnings = self._restore(dump, environment, options)
            lines = [f"FAILED: {failure.entry}: {failure.reason}." for failure in failures]
            empty = [failure.oid for failure in failures if failure.entry.startswith("TABLE DATA ")]
            with Database(self.config.instance.login(), DRAFT) as draft:
                closed = [f"In the new database, {draft.shown(phrase)}." for phrase in isolation.close(draft)]
                with draft.without_event_triggers():
                    lines += self._try(draft, steps.first).values()
                    views = self._try(draft, steps.refreshes)
                    empty += [step.on[1] for step in views]
                    moved = dict(self._as_text(copy, draft, environment, oid) for oid in empty)
                    lines += views.values()
                    lines += [
                        copy.shown(f"The rows of {name} are in {spare}, as text.") for name, spare in moved.items()
                    ]
                    lines += self._try(
                        draft,
                        [
                            Step(("pg_class", oid), f"the statistics of {name}", f"ANALYZE {name}")
                            for oid, name in draft.rows(ANALYZED)
                        ],
                    ).values()
                    lines += self._try(draft, steps.last).values()
        source = Source(self.config, self.database, "", moved, [failure.oid for failure in failures])
        return Loaded([*lines, *closed], warnings, source)

    def _despite_damage(self, own: Path, database: str, attempt: Callable[[], Loaded]) -> Loaded:
        """Repeat a dump without the rows that it could not read. It skips a damaged page by itself, with a warning."""
        damaged, warnings, loaded = set[str](), "", None
        while loaded is None:
            try:
                loaded = attempt()
            except DumpError as error:
                warnings += (said := error.said or "")
                found = re.search(r"[Cc]ommand was: COPY (.*) \(.*\) TO stdout;", said)
                if not found or found[1] in damaged:
                    raise PghaError(error.message, said=said[-1000:]) from error
                damaged.add(found[1])
                self.progress(f"reading {found[1]} row by row")
                with Database(private_instance.login(own), database) as copy, copy.without_event_triggers():
                    copy.rows(SALVAGE)
                    copy.rows("SELECT pg_temp.salvage(%s)", copy.stored(found[1]))
        if files := re.findall(r'invalid page in block \d+ of relation "?([\w/]+)', warnings + loaded.warnings):
            with Database(private_instance.login(own), database) as copy:
                damaged |= set(map(copy.shown, copy.column(BY_FILE, files)))
        lost = selection.said("DAMAGED in the backup, so that rows are missing, are", damaged)
        return loaded._replace(lines=[*lost, *loaded.lines])

    def _close(self, own: Path, database: str) -> str:
        """Make it the draft in the private instance. Return the statements that give the new one its old access."""
        with Session(
            **private_instance.login(own), dbname="template1" if database == "postgres" else "postgres"
        ) as session:
            access = "SELECT datdba::regrole::text, datconnlimit FROM pg_database WHERE datname = %s"
            ((owner, limit),) = session.ask(access, (database,))
            session.ask(f"DROP DATABASE IF EXISTS {DRAFT}", seconds=LONG_SECONDS)
            session.run(f"ALTER DATABASE {quoted(database)} RENAME TO {DRAFT}", seconds=LONG_SECONDS)
            session.run(CLOSE.format(DRAFT), seconds=LONG_SECONDS)
        alter = f"ALTER DATABASE {quoted(self.database)}"
        return f"{alter} OWNER TO {owner}; {alter} CONNECTION LIMIT {limit};"

    def deliver(self, own: Path, database: str, steps: Steps) -> Delivered:
        """Copy a database of the instance with this socket directory."""
        with Database(private_instance.login(own), database) as copy:
            sizes = copy.rows(SIZES)
        dump = [
            self.config.instance.program("pg_dump"),
            "--format=custom",
            "--no-subscriptions",
            # Only then does it pass on the server's warnings.
            "--verbose",
            f"--encoding={copy.server_encoding}",
        ]
        dumped = database if self.file else DRAFT
        environment = self._environment(own, private_instance.PORT, dumped)
        environment["PGOPTIONS"] += " -c zero_damaged_pages=on"
        self.refuse_obstacles()
        if self.file:
            rows = sum(size for _name, index, size in sizes if not index)
            loaded = self._despite_damage(own, dumped, lambda: self._to_file(dump, environment, rows))
            return Delivered(loaded.lines, loaded.source, [])
        complete = self._budget([(name, size) for name, _index, size in sizes])
        options, opening = [] if complete else ["--no-tablespaces"], self._close(own, database)
        lines, _warnings, source = self._despite_damage(
            own, dumped, lambda: self._to_database(own, dump, environment, steps, options)
        )
        if not complete:
            lines.append("A tablespace no longer exists, so everything is in the default one.")
        advice = f"Only superusers can connect to {self.database}. To open it with the privileges of that time, run:"
        return Delivered(lines, source, [f"{advice} {opening}"])
