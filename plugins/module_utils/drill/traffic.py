# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the writer and the observers of a drill in the background, between the tasks of the playbook.

They end by themselves when the playbook no longer renews their lease.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import shutil
import signal
import time
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.wait import wait_until
from ..runtime import detached
from . import history, observer, writer
from .client import Client, Login, Timeouts, reason_of
from .history import Outcome, State
from .measure import Window, measure

NAME = "pgha_drill"
"""The scratch database, and the role that owns it."""
WRITE_INTERVAL, SAMPLE_INTERVAL = 0.02, 0.2
LEASE_SECONDS = 3600.0
START_SECONDS = 20.0
SLOW = Timeouts(connect=10.0, answer=60.0)
REACH = "add this host to pgha_client_networks and deploy, or name one that is in them with -e pgha_drill_client"


def _fork(work: Callable[[], None]) -> int:
    """Run work in a child process that never returns to its caller."""
    if pid := os.fork():
        return pid
    try:
        work()
    finally:
        os._exit(0)


class Traffic:
    """The traffic of one cluster's drill. Its files are in a directory of their own.

    :param address: the clients' endpoint.
    """

    def __init__(self, directory: Path, address: str, login: Login, lease_seconds: float = LEASE_SECONDS) -> None:
        # A detached process has another working directory.
        directory = directory.absolute()
        self._directory, self._address, self._login, self._lease_seconds = directory, address, login, lease_seconds
        self._lease, self._ledger, self._windows = (directory / name for name in ("lease", "ledger", "windows"))

    def _query(self, *statements: str) -> list[tuple[Any, ...]]:
        client = Client(self._address, self._login, SLOW, "pgha-drill")
        said = "it is a standby"
        # Without a write VIP the address lists all nodes, and each connection takes the next.
        for _host in self._address.split(","):
            try:
                client.connect()
                if client.execute("SELECT pg_is_in_recovery()") == [(False,)]:
                    return [client.execute(statement) for statement in statements][-1]
            except client.errors as error:
                said = reason_of(error)
            finally:
                client.close()
        raise PghaError(f"The drill's client cannot use PostgreSQL at {self._address}.", said=said, next_step=REACH)

    def _write(self) -> None:
        with self._ledger.open("a", encoding="utf-8") as ledger:
            one = writer.Writer(Client(self._address, self._login, Timeouts(), "pgha-drill"), NAME, ledger)
            signal.signal(signal.SIGTERM, one.stop)
            one.run(WRITE_INTERVAL, float("inf"))

    def _observe(self, name: str, address: str) -> None:
        with (self._directory / f"{name}.samples").open("a", encoding="utf-8") as record:
            one = observer.Observer(name, [address], self._login)
            signal.signal(signal.SIGTERM, one.stop)
            one.run(record, SAMPLE_INTERVAL, float("inf"))

    def _leased(self) -> bool:
        with contextlib.suppress(FileNotFoundError):
            return time.time() - self._lease.stat().st_mtime < self._lease_seconds
        return False

    def _supervise(self, nodes: Mapping[str, str]) -> None:
        os.closerange(3, 1024)
        with (self._directory / "running").open("a", encoding="utf-8") as running:
            fcntl.flock(running, fcntl.LOCK_EX)
            children = [_fork(self._write), *(_fork(partial(self._observe, *one)) for one in nodes.items())]
            # A verdict needs all of them, so the end of one ends the others.
            while self._leased() and not os.waitpid(-1, os.WNOHANG)[0]:
                time.sleep(SAMPLE_INTERVAL)
            for pid in children:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGTERM)

    def is_running(self) -> bool:
        """Return whether the writer or an observer runs."""
        try:
            with (self._directory / "running").open(encoding="utf-8") as running:
                fcntl.flock(running, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
        except FileNotFoundError:
            pass
        return False

    def _attempts(self) -> list[history.Attempt]:
        return history.attempts(self._ledger.read_text(encoding="utf-8"))

    def _samples(self) -> list[history.Sample]:
        paths = self._directory.glob("*.samples")
        return [one for path in paths for one in history.samples(path.read_text(encoding="utf-8"))]

    def start(self, nodes: Mapping[str, str], *, standbys_answer: bool) -> None:
        """Create the tables, and return when commits are acknowledged and every node is observed.

        :param nodes: the address of each node.
        """
        self.stop()
        self._query(writer.TABLE, observer.TABLE)
        self._directory.mkdir(mode=0o700, parents=True)
        for path in (self._lease, self._ledger, self._windows):
            path.touch()
        detached.spawn(partial(self._supervise, nodes))
        good = {State.ACCEPTS, State.STANDBY} | (set() if standbys_answer else {State.DOWN})

        def unobserved() -> set[str]:
            return set(nodes) - {one.server for one in self._samples() if one.state in good}

        def ready() -> bool:
            return not unobserved() and any(one.outcome is Outcome.ACKNOWLEDGED for one in self._attempts())

        try:
            wait_until(ready, time.monotonic() + START_SECONDS, "", SAMPLE_INTERVAL)
        except PghaError:
            missing = " and ".join(sorted(unobserved()))
            self.stop()
            why = f"observe {missing}, so it could not rule out a second primary" if missing else "commit in time"
            raise PghaError(f"The drill's client cannot {why}.", next_step=REACH) from None

    def begin(self, fault: str, node: str) -> None:
        """Note that a fault is about to be injected."""
        self._lease.touch()
        with self._windows.open("a", encoding="utf-8") as windows:
            windows.write(history.to_line(Window(fault, node, time.monotonic())))

    def _rows(self) -> Sequence[int] | None:
        with contextlib.suppress(PghaError):
            return [number for (number,) in self._query("SELECT number FROM written")]
        return None

    def measure(self) -> dict[str, Any]:
        """Compare the ledger so far with the rows on the primary; empty if the traffic was never started."""
        if not self._lease.exists():
            return {}
        running, ledger, seen = self.is_running(), self._attempts(), self._samples()
        self._lease.touch()
        windows = [Window(**record) for record in history.records(self._windows.read_text(encoding="utf-8"))]
        figures = measure(windows, ledger, seen, self._rows(), time.time() - time.monotonic())
        return {**figures, "verified": figures["verified"] and running}

    def stop(self) -> None:
        """End the traffic, also that of an earlier drill, and remove its files."""
        self._lease.unlink(missing_ok=True)
        wait_until(lambda: not self.is_running(), time.monotonic() + START_SECONDS, "the drill's client has ended", 0.1)
        if self._directory.exists():
            shutil.rmtree(self._directory)
