# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies a database of a private instance into a new database of the live cluster, or into a dump file.

Either appears under its name only when it is complete, and never replaces anything.

This module util is private to the collection.
"""

from __future__ import annotations

import collections
import contextlib
import os
import re
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from ..common.errors import PghaError
from ..common.files import sync
from ..common.text.sql import quoted
from ..postgres import disk_space, pgdata
from ..postgres.config import private_instance
from ..postgres.gateway import Session
from . import long_command
from .config import BackupConfig
from .health import is_primary
from .pgbackrest import Progress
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

    def refuse_obstacles(self) -> None:
        """Refuse a name that is taken, or a place that cannot be written."""
        if self.file:
            taken, option = os.path.lexists(self.file), "pgha_recover_dump"
            if not os.access(directory := Path(self.file).parent, os.W_OK | os.X_OK) or not directory.is_dir():
                raise PghaError(f"{directory} is not a directory in which postgres may write. {UNTOUCHED}")
        elif not is_primary(self.config.data):
            raise PghaError(f"This node is not the primary any more. {UNTOUCHED}", next_step="run this again")
        else:
            with Session(**self.config.login) as live:
                taken = bool(live.ask("SELECT 1 FROM pg_database WHERE datname = %s", (self.database,)))
            option = "pgha_recover_into"
        if taken:
            raise PghaError(
                f"{self.file or f'The database {self.database}'} exists, and is never overwritten. {UNTOUCHED}",
                next_step=f"choose another name with -e {option}=...",
            )

    def _environment(self, host: Path | str, port: int, database: str) -> dict[str, str]:
        version = pgdata.major_version(self.config.binaries) or 0
        return {**private_instance.environment(host, port, version), "PGDATABASE": database, "LC_ALL": "C"}

    def _run(
        self, argv: list[str], environment: Mapping[str, str], watched: Sequence[Path], stdin: IO[bytes] | None = None
    ) -> None:
        errors: list[str] = []

        def read(line: str) -> None:
            if re.match(r"\w+: (error|detail):|vacuumdb: ", line):
                errors.append(line.strip())
            elif found := re.match(r"\w+: ((creating|processing data|dumping contents) .*)", line):
                self.progress(found[1])

        if long_command.follow(argv, read, watched, environment, stdin):
            raise PghaError(f"{Path(argv[0]).name} failed. {UNTOUCHED}", ran=argv, said="\n".join(errors[-3:]))

    def _to_file(self, dump: list[str], environment: Mapping[str, str], size: int) -> None:
        directory = Path(self.file).parent
        refuse_without_room(
            [(str(directory), size)], {"this node": {str(directory): disk_space.spare_bytes(directory)}}
        )
        with tempfile.NamedTemporaryFile(dir=directory, prefix=f".{DRAFT}") as draft:
            self._run([*dump, "--verbose", f"--file={draft.name}"], environment, [directory])
            os.link(draft.name, self.file)
        sync(directory)

    def _budget(self, sizes: Sequence[tuple[str, int]]) -> bool:
        """Return whether the live cluster has all of these tablespaces. If not, everything goes to the default one."""
        data = self.config.data
        with Session(**self.config.login) as live:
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
        with Session(**self.config.login) as live:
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

    def _to_database(self, dump: list[str], environment: Mapping[str, str], *, tablespaces: bool) -> None:
        config = self.config
        live, places = (
            self._environment(config.socket_directory, config.port, DRAFT),
            disk_space.data_places(config.data),
        )
        restore = [str(config.binaries / "pg_restore"), "--create", "--dbname=postgres", "--exit-on-error", "--verbose"]
        with (
            self._draft(),
            tempfile.TemporaryFile("w+", errors="replace") as said,
            subprocess.Popen(
                [*long_command.WITH_PARENT, *dump, "--compress=0"],
                stdout=subprocess.PIPE,
                stderr=said,
                env={**os.environ, **environment},
            ) as source,
        ):
            try:
                self._run([*restore, *["--no-tablespaces"] * (not tablespaces)], live, places, source.stdout)
            except PghaError:
                # A dump that has ended early is the cause, and one that still runs ends with its pipe.
                if not source.poll():
                    raise
            if source.wait():
                said.seek(0)
                raise PghaError(f"pg_dump failed. {UNTOUCHED}", said=said.read()[-1000:])
            self.progress("ANALYZE")
            self._run([str(config.binaries / "vacuumdb"), "--analyze-only"], live, places)

    def deliver(self, own: Path, database: str) -> list[str]:
        """Copy a database of the instance with this socket directory; return what differs from the original."""
        login = private_instance.login(own)
        with Session(**login, dbname=database) as session:
            sizes, ((encoding,),) = session.ask(SIZES, seconds=LONG_SECONDS), session.ask("SHOW server_encoding")
        dump = [
            str(self.config.binaries / "pg_dump"),
            "--format=custom",
            "--no-subscriptions",
            f"--encoding={encoding}",
        ]
        self.refuse_obstacles()
        if self.file:
            rows = sum(size for _name, index, size in sizes if not index)
            self._to_file(dump, self._environment(own, private_instance.PORT, database), rows)
            return []
        complete = self._budget([(name, size) for name, _index, size in sizes])
        # pg_restore then creates it with its locale, owner, privileges and settings.
        with Session(**login, dbname="template1" if database == "postgres" else "postgres") as session:
            session.ask(f"DROP DATABASE IF EXISTS {DRAFT}", seconds=LONG_SECONDS)
            session.run(f"ALTER DATABASE {quoted(database)} RENAME TO {DRAFT}", seconds=LONG_SECONDS)
        self._to_database(dump, self._environment(own, private_instance.PORT, DRAFT), tablespaces=complete)
        return ["A tablespace no longer exists, so everything is in the default one."] * (not complete)
