# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two local servers for a logical move. With PGHA_TEST_POSTGRES, the new one has that version."""

import contextlib
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.move import ROLE
from ansible_collections.pgha.cluster.plugins.module_utils.move.follow import Job
from ansible_collections.pgha.cluster.plugins.module_utils.move.run import Move
from ansible_collections.pgha.cluster.plugins.module_utils.move.side import Side
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import load_driver

from ..servers.lab import wait_until
from .postgres import LocalPostgres, binaries, local_postgres

SETTINGS = (
    "wal_level = logical",
    "max_slot_wal_keep_size = 1GB",
    "max_prepared_transactions = 2",
    "wal_retrieve_retry_interval = 50ms",
    "wal_writer_delay = 10ms",
)
HEALTHY = {"cluster": "new", "redundant": True, "backup": {"label": "full"}, "findings": []}
SHOP = (
    "CREATE TABLE ledger (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, writer int)",
    "CREATE TABLE balance (id int PRIMARY KEY, amount int)",
    "INSERT INTO balance VALUES (1, 0)",
)


@dataclass
class Pair:
    """The servers ``old`` and ``new``, and the operations as the inventory of either would run them."""

    old: LocalPostgres
    new: LocalPostgres

    def move(self, *accept: str, back: bool = False, check: bool = False) -> Move:
        """Return the move, as the new side sees it, or else the old."""
        sides = {}
        for name, server in (("old", self.old), ("new", self.new)):
            address = {**server.login, "user": ROLE}
            sides[name] = Side(name, server.login if (name == "old") == back else address, address)
        own, peer, server = (sides["old"], sides["new"], self.old) if back else (sides["new"], sides["old"], self.new)
        return Move(Job(own, server.bin, server.data, accept, (), (), lambda _text: None), peer, not back, check)

    def follow(self, *accept: str, **options: bool) -> dict[str, Any]:
        """Do what a deploy does."""
        return self.move("ddl_freeze", *accept, **options).follow()

    def compare(self, *, back: bool = False) -> str:
        """Return the proof."""
        move = self.move(back=back)
        return str(move.compare(move.job.own, HEALTHY)["proof"])

    def promote(self, proof: str = "", *, back: bool = False) -> dict[str, Any]:
        """Do what promote_cluster.yml does."""
        move = self.move(back=back)
        return move.promote(move.job.own, proof or self.compare(back=back))

    @contextlib.contextmanager
    def sides(self) -> Iterator[tuple[Side, Side]]:
        """Provide the sessions of a move on the old and the new side."""
        move = self.move()
        with contextlib.closing(move.peer) as source, contextlib.closing(move.job.own) as copy:
            yield source, copy

    def by_hand(self, server: LocalPostgres, *statements: str, database: str = "shop") -> str:
        """Run statements past the gate and the freeze."""
        lifted = ("SET default_transaction_read_only = off", "SET session_replication_role = replica")
        return server.sql(*lifted, f"SET SESSION AUTHORIZATION {ROLE}", *statements, database=database)

    def writable(self) -> list[str]:
        """Return the sides on which a superuser can write, overriding the default."""
        statement = "BEGIN READ WRITE; SET session_replication_role = replica; UPDATE balance SET id = 1; ROLLBACK"
        sides = {"old": self.old, "new": self.new}
        return [name for name, server in sides.items() if not error_of(server, statement)]


def error_of(server: LocalPostgres, statement: str, database: str = "shop") -> str:
    """Return the error of a statement, if any."""
    with server.spawn("psql", "-Xqc", statement, PGDATABASE=database) as process:
        errors = process.communicate(timeout=60)[1]
    return errors if process.returncode else ""


def refusal(operation: Any, *arguments: Any, **options: Any) -> str:
    """Return the text with which an operation fails."""
    try:
        operation(*arguments, **options)
    except PghaError as error:
        return str(error.as_result()["msg"])
    raise AssertionError("it was not refused")


@dataclass
class Writers:
    """Clients that know both sides, and override a read-only default.

    :ivar acknowledged: the rows of the ledger whose commit has returned.
    """

    pair: Pair
    acknowledged: list[int] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)
    ended: threading.Event = field(default_factory=threading.Event)

    def _write(self, number: int) -> None:
        driver, servers = load_driver(), [self.pair.old, self.pair.new]
        while not self.ended.wait(0.01):
            try:
                with contextlib.closing(driver.connect(**{**servers[0].login, "user": "app"}, dbname="shop")) as opened:
                    opened.set_session(readonly=False)
                    while not self.ended.wait(0.005):
                        with opened, opened.cursor() as cursor:
                            cursor.execute("UPDATE balance SET amount = amount + 1")
                            cursor.execute("INSERT INTO ledger (writer) VALUES (%s) RETURNING id", (number,))
                            (written,) = cursor.fetchone()
                        self.acknowledged.append(written)
            except driver.Error as error:
                self.errors.append(str(error))
                servers.reverse()

    def wait(self) -> None:
        """Wait for further commits."""
        count = len(self.acknowledged)
        wait_until(lambda: len(self.acknowledged) > count + 20, 60, f"the clients commit: {self.errors[-1:]}")

    @contextlib.contextmanager
    def running(self) -> Iterator[Writers]:
        """Write meanwhile."""
        threads = [threading.Thread(target=self._write, args=(number,)) for number in range(3)]
        for thread in threads:
            thread.start()
        try:
            self.wait()
            yield self
        finally:
            self.ended.set()
            for thread in threads:
                thread.join()

    def must_be_kept(self, server: LocalPostgres) -> None:
        """Fail unless the server has each acknowledged commit, once and whole."""
        rows = [int(row) for row in server.sql("SELECT id FROM ledger", database="shop").split()]
        assert len(set(self.acknowledged)) == len(self.acknowledged) and set(self.acknowledged) <= set(rows)
        assert server.sql("SELECT amount FROM balance", database="shop") == str(len(rows))


@contextlib.contextmanager
def pair_with(*statements: str, settings: tuple[str, ...] = (), same_version: bool = False) -> Iterator[Pair]:
    """Provide an empty new server, and an old one with the database ``shop``, in which its owner has run these."""
    newest = binaries()
    oldest = newest if same_version else min(Path("/usr/lib/postgresql").glob("*/bin/initdb")).parent
    with local_postgres(*SETTINGS, *settings, programs=oldest) as old, local_postgres(*SETTINGS, *settings) as new:
        for server in (old, new):
            server.sql(f"CREATE ROLE {ROLE} SUPERUSER LOGIN")
        old.sql("CREATE ROLE app LOGIN PASSWORD 'secret'", "CREATE DATABASE shop OWNER app")
        old.sql("SET ROLE app", *SHOP, *statements, database="shop")
        yield Pair(old, new)
