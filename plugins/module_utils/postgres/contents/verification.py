# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the data of a running primary or standby. Runs as postgres.

A base backup to nowhere reads every page from the disk and checks its checksum; a query would see the cached copy.
amcheck then checks tables and B-tree indexes. Its functions are created in ``information_schema`` and not as an
extension, which the owner of a database could not restore from a dump.
"""

from __future__ import annotations

import re
import subprocess
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...common.wait import wait_until
from ..conninfo import connection_string
from ..gateway import Session
from ..session import copy_options
from . import damage

PAGE_BYTES, CHUNK_PAGES = 8192, 2048
STATEMENT_SECONDS = 86400.0
REPLAY_SECONDS = 300.0
ATTEMPTS, MOST_FINDINGS = 3, 100
DAMAGE = ("XX001", "XX002", "58P01", "58030")
"""The SQLSTATEs of damaged data, a damaged index, a missing file and an I/O error."""
OPTIONS = "-c lock_timeout=5s -c session_replication_role=replica"
"""It must not queue behind DDL for long, and fires no event trigger."""
INSTALLED = "SELECT to_regproc('information_schema.pgha_check_index') IS NOT NULL"
INSTALL = """
CREATE FUNCTION information_schema.pgha_check_table(regclass, bool, bool, text, bigint, bigint,
    OUT page bigint, OUT item int, OUT attribute int, OUT message text)
RETURNS SETOF record LANGUAGE c AS '$libdir/amcheck', 'verify_heapam';
CREATE FUNCTION information_schema.pgha_check_index(regclass) RETURNS void
LANGUAGE c STRICT AS '$libdir/amcheck', 'bt_index_check';
REVOKE ALL ON FUNCTION information_schema.pgha_check_table, information_schema.pgha_check_index FROM PUBLIC
"""
DATABASES = "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY datname"
RELATIONS = """
SELECT c.oid, c.oid::regclass::text, relkind = 'i' FROM pg_class AS c JOIN pg_am ON pg_am.oid = relam
LEFT JOIN pg_index ON indexrelid = c.oid
WHERE (relkind IN ('r', 'm', 't') AND amname = 'heap' OR relkind = 'i' AND amname = 'btree' AND indisvalid)
  AND (relpersistence = 'p' OR relpersistence = 'u' AND NOT pg_is_in_recovery())
ORDER BY c.oid
"""
TABLE = "SELECT page, message FROM information_schema.pgha_check_table(%s::oid, false, true, 'none', %s, %s) LIMIT 1"
_BAD_PAGE = re.compile(r'(?:checksum verification failed|could not verify checksum) in file "\./([^"]+)", block (\d+)')


@dataclass
class Verification:
    """One run on one node.

    :ivar rate: kilobytes per second; 0 for no limit.
    :ivar unchecked: what could not be checked, and why. That is not damage.
    """

    binaries: Path
    login: Mapping[str, Any]
    rate: int
    progress: Callable[[str], None]
    damage: list[str] = field(default_factory=list)
    unchecked: list[str] = field(default_factory=list)

    def _session(self, database: str = "postgres") -> Session:
        return Session(**self.login, dbname=database, options=OPTIONS)

    def databases(self) -> list[str]:
        """Return those that accept connections."""
        with self._session() as session:
            return [name for (name,) in session.ask(DATABASES)]

    def install(self, *, check_mode: bool = False) -> bool:
        """On a primary, create the functions where they are missing; return whether any were."""
        changed = False
        for database in self.databases():
            with self._session(database) as session:
                if not session.ask(f"{INSTALLED} OR pg_is_in_recovery()")[0][0]:
                    changed = True
                    session.ask("SELECT" if check_mode else INSTALL, seconds=REPLAY_SECONDS)
        return changed

    def check_pages(self) -> None:
        """Check the checksum of every page."""
        source = connection_string(
            {**self.login, "application_name": "pgha_verify", "options": f"{copy_options()} -c lc_messages=C"}
        )
        argv = ["setpriv", "--pdeathsig", "TERM", str(self.binaries / "pg_basebackup"), f"--dbname={source}"]
        argv += ["--target=blackhole", "--wal-method=none", "--checkpoint=fast", "--no-manifest", "--progress"]
        if self.rate:
            argv.append(f"--max-rate={self.rate}k")
        said, bad, read_all = "", dict[str, str](), False
        with subprocess.Popen(
            argv,
            stdin=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            env={"PATH": "/usr/bin:/bin"},
            text=True,
            errors="replace",
        ) as process:
            for line in process.stderr or ():
                if found := _BAD_PAGE.search(line):
                    bad.setdefault(found[1], f"bad checksum in the file {found[1]}, block {found[2]}")
                elif found := re.search(r"\((\d+)%\)", line):
                    self.progress(f"page checksums: {found[1]} %")
                elif "waiting for required WAL" in line:
                    # That would last for as long as archiving fails.
                    read_all = True
                    process.terminate()
                else:
                    said = line.strip() if "error" in line else said
        self.damage += bad.values()
        if process.returncode and not read_all and not (bad and "checksum" in said):
            self.unchecked.append(f"the page checksums: {said}")

    def _throttled(self, session: Session, statement: str, values: tuple[int, ...], pages: int) -> list[Any]:
        due = time.monotonic() + (pages * PAGE_BYTES / 1024 / self.rate if self.rate else 0)
        rows = session.ask(statement, values, seconds=STATEMENT_SECONDS)
        time.sleep(max(due - time.monotonic(), 0))
        return rows

    def _damage_in(self, session: Session, oid: int, *, index: bool) -> str:
        """Return the first damage in a relation. One that has been dropped has no size."""
        ((size,),) = session.ask("SELECT pg_relation_size(%s::oid)", (oid,), seconds=STATEMENT_SECONDS)
        pages = (size or 0) // PAGE_BYTES
        if index and pages:
            self._throttled(session, "SELECT information_schema.pgha_check_index(%s::oid)", (oid,), pages)
        for first in () if index else range(0, pages, CHUNK_PAGES):
            count = min(CHUNK_PAGES, pages - first)
            for page, message in self._throttled(session, TABLE, (oid, first, first + count - 1), count):
                return f"block {page}: {message}"
        return ""

    def _check_database(self, database: str) -> None:
        with self._session(database) as session:
            deadline = time.monotonic() + REPLAY_SECONDS
            wait_until(lambda: session.ask(INSTALLED)[0][0], deadline, "the standby has the primary's functions", 0.1)
            pending = list(enumerate(session.ask(RELATIONS, seconds=STATEMENT_SECONDS), 1))[::-1]
        total, failures = len(pending), 0
        while pending and len(self.damage) < MOST_FINDINGS:
            # A conflict with replay may have ended the session.
            with self._session(database) as session:
                while pending:
                    number, (oid, name, index) = pending[-1]
                    self.progress(f"structure of {database}: relation {number} of {total}")
                    try:
                        found = self._damage_in(session, oid, index=index)
                    except PghaError as error:
                        found, failures = " ".join((error.said or error.message).split()), failures + 1
                        if failures < ATTEMPTS:
                            break
                        if getattr(error.__cause__, "pgcode", None) not in DAMAGE:
                            self.unchecked.append(f"{name} in the database {database}: {found}")
                            found = ""
                    if found:
                        self.damage.append(f"{name} in the database {database}: {found}")
                    pending.pop()
                    reconnect, failures = failures > 0, 0
                    if reconnect:
                        break

    def run(self, data: Path) -> dict[str, list[str]]:
        """Check everything and record the result. Only a complete run without damage clears known damage."""
        began, before = time.time(), damage.recorded(data)
        with self._session() as session:
            ((checksums,),) = session.ask("SELECT current_setting('data_checksums')::bool")
        if checksums:
            self.check_pages()
        for database in self.databases():
            try:
                self._check_database(database)
            except PghaError as error:
                self.unchecked.append(f"the database {database}: {error.said or error.message}")
        if self.damage or not self.unchecked:
            damage.record(data, damage.Record(self.damage, before.sound_at if self.damage else began))
        warnings = [] if checksums else ["data_checksums is off, so only the structure was checked."]
        return {"damage": self.damage, "unchecked": self.unchecked, "warnings": warnings}
