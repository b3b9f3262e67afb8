# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Polls the local PostgreSQL more than twice a second, and immediately when its postmaster exits.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import json
import threading
import time
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ...common.errors import PghaError
from ...common.runner import Runner
from ...postgres.switchover import SqlSession
from ...runtime import site_state
from ..core.model import Postgres, Timing
from .health_query import HEALTH_QUERY, LocalState, Progress, SyncProofHolder, of_primary, of_standby, row_of
from .postgres_ping import StartupResponse, ping_socket
from .processes import ExitWatcher, Postmaster, Processes
from .sessions import HELPER, HELPER_SECONDS, QUERY_SECONDS, ROLE, Connect, Instance, socket_of
from .write_probe import WriteProbe

PERIOD_SECONDS = 0.4
ENDING_SECONDS = 0.02
"""The poll interval while the last processes exit, because the peer is waiting to take over."""
RETRY_SECONDS = 1.0
"""The poll interval after the privileged helper gave no clear result."""
STALE_SECONDS = 5.0
"""An older result means that the poll hangs. Longer than a poll and a reconnect can take."""
CONTROL_DATA_SECONDS = 30.0
"""The control data of a stopped PostgreSQL is read again after this long, because a rebuild changes it."""
# STARTING triggers no action. UNKNOWN would make a freshly started agent stop a PostgreSQL that is not running.
NOT_POLLED = LocalState(Postgres.STARTING, problem="PostgreSQL has not been polled yet")


def of_control(text: str) -> LocalState:
    """Interpret the privileged helper's report on a PostgreSQL without visible processes.

    The helper can see more than the agent's user. PostgreSQL counts as stopped only if it finds no process either.
    """
    found = json.loads(text)
    if found["running"]:
        return LocalState(Postgres.UNKNOWN, healthy=False, problem="a PostgreSQL process still uses the data directory")
    return LocalState(
        Postgres.STOPPED,
        received=int(found["checkpoint"]),
        clean=bool(found["clean"]),
        ran_as_primary=found.get("primary") is True,
    )


def of_startup_response(response: StartupResponse, message: str) -> LocalState:
    """Interpret the state of a running PostgreSQL to which no session can be opened."""
    if response in (StartupResponse.STARTING, StartupResponse.ABSENT):
        return LocalState(Postgres.STARTING)
    return LocalState(Postgres.UNKNOWN, healthy=False, problem=message, slow=True)


class PostgresMonitor:
    """Keeps the state of the local PostgreSQL up to date.

    :param names: the names of this node and of the peer, which is also the peer's application_name.
    :param wake: called when the state has changed.
    :param slow_seconds: for how long a primary may be slow.
    """

    def __init__(
        self,
        instance: Instance,
        names: tuple[str, str],
        processes: Processes,
        sync_proof: SyncProofHolder,
        *,
        runner: Runner,
        connect: Connect,
        wake: Callable[[], None],
        clock: Callable[[], float] = time.monotonic,
        slow_seconds: float = Timing.slow_write_timeout,
    ) -> None:
        self._instance, self._peer, self._processes, self._sync_proof = instance, names[1], processes, sync_proof
        self._runner, self._connect, self._wake, self._clock = runner, connect, wake, clock
        self._write_probe = WriteProbe(
            names[0], connect, self._is_primary, self.poll_now, slow_seconds=slow_seconds, clock=clock
        )
        self._progress, self._exit_watcher = Progress(), ExitWatcher()
        self._session: SqlSession | None = None
        self._stopped: tuple[float, LocalState] | None = None
        self._latest: tuple[float, LocalState] = (clock(), NOT_POLLED)
        self._stopped_event = threading.Event()
        self._thread = threading.Thread(target=self._run, name="watch", daemon=True)

    def start(self) -> None:
        """Start polling."""
        self._thread.start()
        self._write_probe.start()

    def stop(self) -> None:
        """Stop polling."""
        self._stopped_event.set()
        self._write_probe.stop()
        self._exit_watcher.wake()

    def poll_now(self) -> None:
        """Poll immediately, because an action has changed PostgreSQL."""
        self._exit_watcher.wake()

    @property
    def local(self) -> LocalState:
        """The current state."""
        at, local = self._latest
        if self._clock() - at > STALE_SECONDS:
            return LocalState(Postgres.UNKNOWN, healthy=False, problem="the poll of PostgreSQL hangs", slow=True)
        if local.sync_active and self._sync_proof.proof is None:
            # The poll predates turning synchronous replication off.
            return replace(local, sync_active=None, caught_up=False)
        return local

    def _is_primary(self) -> bool:
        return self._latest[1].postgres is Postgres.PRIMARY

    def _run(self) -> None:
        while not self._stopped_event.is_set():
            self._exit_watcher.wait(self.run_once())

    def run_once(self) -> float:
        """Poll once, and return the seconds until the next poll."""
        postmaster, pause = self._postmaster(), PERIOD_SECONDS
        try:
            local, pause = (self._running(postmaster), PERIOD_SECONDS) if postmaster else self._not_running()
        except (PghaError, OSError, ValueError, KeyError, TypeError) as error:
            message = str(getattr(error, "said", None) or error).strip()
            local, pause = LocalState(Postgres.UNKNOWN, healthy=False, problem=message), RETRY_SECONDS
        before, self._latest = self._latest[1], (self._clock(), local)
        if _significant(before) != _significant(local):
            self._wake()
        return pause

    def _postmaster(self) -> Postmaster | None:
        """Return the postmaster. While the watched one is alive, there cannot be another."""
        living = self._exit_watcher.living
        if living is not None:
            return living
        found = self._processes.postmaster()
        self._exit_watcher.follow(found)
        if found is not None and self._processes.postmaster() != found:
            # It exited meanwhile, and the watched process may be another one that reused its PID.
            self._exit_watcher.follow(None)
        return found

    def _running(self, postmaster: Postmaster) -> LocalState:
        self._stopped = None
        if self._session is None and site_state.read().phase.unmanaged:
            # The data of a foreign source has no role for the agent, and each attempt would be logged.
            return LocalState(Postgres.STARTING, problem="this node belongs to a standby cluster")
        try:
            values = self._ask()
        except PghaError as silent:
            message = silent.said or silent.message
            return of_startup_response(
                ping_socket(socket_of(self._instance), ROLE, "postgres", QUERY_SECONDS / 2), message
            )
        row, now = row_of(values), self._clock()
        if row.recovering:
            return of_standby(row, self._progress, now)
        result = self._write_probe.last
        local = of_primary(row, postmaster, self._sync_proof.proof, self._progress, now)
        return replace(local, healthy=result.works, problem=result.message, slow=result.slow)

    def _ask(self) -> Any:
        """Run the health query. If the session was closed, reconnect and retry once."""
        fresh = self._session is None
        try:
            if self._session is None:
                self._session = self._connect()
            return self._session.ask(HEALTH_QUERY, (self._peer,), seconds=QUERY_SECONDS)[0]
        except PghaError as failed:
            self._drop()
            # An error without a driver cause is a timeout, and a server that hangs is not queried twice.
            if fresh or failed.__cause__ is None:
                raise
        return self._ask()

    def _drop(self) -> None:
        if self._session is not None:
            with contextlib.suppress(Exception):
                self._session.close()
        self._session = None

    def _not_running(self) -> tuple[LocalState, float]:
        self._drop()
        if self._processes.running():
            self._stopped = None
            left = LocalState(
                Postgres.UNKNOWN, healthy=False, problem="the postmaster has exited, its children have not"
            )
            return left, ENDING_SECONDS
        if self._stopped is not None and self._clock() - self._stopped[0] < CONTROL_DATA_SECONDS:
            return self._stopped[1], PERIOD_SECONDS
        done = self._runner([*HELPER, "control"], timeout=HELPER_SECONDS)
        if done.rc != 0:
            raise PghaError("The control data cannot be read.", said=done.stderr or done.stdout)
        local = of_control(done.stdout)
        if local.postgres is not Postgres.STOPPED:
            return local, RETRY_SECONDS
        self._stopped = (self._clock(), local)
        return local, PERIOD_SECONDS


def _significant(local: LocalState) -> tuple[object, ...]:
    """Return the fields whose change wakes the main loop. It sees the others on its next tick."""
    return (local.postgres, local.healthy, local.streaming, local.sync_active, local.caught_up, local.clean)
