# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Polls the local PostgreSQL more than twice a second, and immediately when its postmaster exits."""

from __future__ import annotations

import contextlib
import functools
import json
import subprocess
import time
from collections.abc import Callable
from dataclasses import replace

from ...common.errors import PghaError
from ...common.runner import Runner
from ...postgres.local import disk_probe, slots
from ...postgres.local.backlog import Backlog
from ...postgres.local.link import QUERY_SECONDS, Connect
from ...postgres.local.locks import LoginLockedError, noticing_locks
from ...postgres.local.ping import StartupResponse, ping_socket
from ...postgres.local.poll import Poller
from ...postgres.local.processes import SUBSCRIBES, ExitWatcher, Postmaster, Processes
from ...postgres.local.sync_proof import SyncProofHolder
from ...postgres.local.upstream_probe import PATIENCE_SECONDS, UpstreamWatch
from ...postgres.local.write_probe import PROBE_QUERY, WriteProbe
from ...runtime import site_state
from ...runtime.loop import Worker
from ..config import Config
from ..core.model import Postgres, Timing
from .health_query import LocalState, Progress, of_primary, of_standby
from .sessions import DATABASE, HELPER, HELPER_SECONDS, ROLE

WAITING_HELPER = [*HELPER, "control", "wait"]
PERIOD_SECONDS = 0.4
ENDING_SECONDS = 0.01
"""The poll interval while the last processes exit, because the peer is waiting to take over. It grows, because
they may hang, and a standby cluster's PostgreSQL looks the same for as long as it runs."""
RETRY_SECONDS = 1.0
"""The poll interval after the privileged helper gave no clear result."""
STALE_SECONDS = 5.0
"""An older result means that the poll hangs. Longer than a poll and a reconnect can take."""
CONTROL_DATA_SECONDS = 30.0
"""The control data of a stopped PostgreSQL is read again after this long, because a rebuild changes it."""
# STARTING triggers no action. UNKNOWN would make a freshly started agent stop a PostgreSQL that is not running.
NOT_POLLED = LocalState(Postgres.STARTING, problem="PostgreSQL has not been polled yet")
FIRST_POLL = replace(NOT_POLLED, late=True)
"""A postmaster runs. A lock can delay the first answer, and the health endpoints must not close a route meanwhile."""
POLL_HANGS = LocalState(Postgres.UNKNOWN, healthy=False, problem="the poll of PostgreSQL hangs", slow=True)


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
    # Any response is progress, even if it is that the login is refused, or that clients hold every connection slot.
    stalled_for = None if response is StartupResponse.SILENT else 0.0
    return LocalState(Postgres.UNKNOWN, healthy=False, problem=message, slow=True, stalled_for=stalled_for, late=True)


class PostgresMonitor:
    """Keeps the state of the local PostgreSQL up to date.

    :param names: the names of this node and of the peer, which is also the peer's application_name.
    :param wake: called when the state has changed.
    :param slow_seconds: for how long a primary may be slow.
    :ivar peer_is_standby: the peer's PostgreSQL runs as one, and so needs its slot here.
    """

    def __init__(
        self,
        config: Config,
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
        self._config, self._peer, self._processes, self._sync_proof = config, names[1], processes, sync_proof
        connect = noticing_locks(connect, processes, config.instance.socket)
        self._runner, self._link, self._wake, self._clock = runner, Poller(connect), wake, clock
        self._write_probe = WriteProbe(
            (PROBE_QUERY, names[:1]),
            functools.partial(connect, DATABASE),
            self._is_primary,
            self.poll_now,
            slow_seconds=slow_seconds,
            clock=clock,
        )
        self._progress, self._exit_watcher = Progress(), ExitWatcher()
        self._helper: subprocess.Popen[str] | None = None
        self.peer_is_standby, self._ending_polls = False, 0
        self._stopped: tuple[float, LocalState] | None = None
        self._latest: tuple[float, LocalState] = (clock(), NOT_POLLED)
        self._worker = Worker("watch", self.run_once, self._exit_watcher.handles)
        self._name, self._last_state, self._backlog = names[0], Postgres.UNKNOWN, Backlog(slow_seconds)
        self.disks: list[disk_probe.Disk] = []
        self.note_flushed = self._write_probe.note_flushed
        ask = functools.partial(runner, [*HELPER, "probe"], timeout=3 * PATIENCE_SECONDS)
        self.upstream = UpstreamWatch(ask, slow_seconds, clock)
        self.workers = (self._worker, self._write_probe.worker, self.upstream.worker)

    def poll_now(self) -> None:
        """Poll immediately, because an action has changed PostgreSQL."""
        self._worker.wake()

    def expect_shutdown(self) -> None:
        """Start the privileged helper that will read the control data, so that clients do not wait for its start."""
        if self._helper is None:
            with contextlib.suppress(OSError):
                pipe = subprocess.PIPE
                self._helper = subprocess.Popen(WAITING_HELPER, stdin=pipe, stdout=pipe, text=True)

    def _control_data(self) -> str:
        helper, self._helper = self._helper, None
        with contextlib.suppress(subprocess.TimeoutExpired):
            if helper and (text := helper.communicate("\n", HELPER_SECONDS)[0].strip()):
                return text
        done = self._runner([*HELPER, "control"], timeout=HELPER_SECONDS)
        if done.rc != 0:
            raise PghaError("The control data cannot be read.", said=done.stderr or done.stdout)
        return done.stdout

    @property
    def polled(self) -> bool:
        """Whether the first poll has finished, or is known to hang."""
        at, local = self._latest
        return local not in (NOT_POLLED, FIRST_POLL) or self._clock() - at > STALE_SECONDS

    @property
    def local(self) -> LocalState:
        """The current state."""
        at, local = self._latest
        if self._clock() - at > STALE_SECONDS:
            late = local.late or local.postgres in (Postgres.PRIMARY, Postgres.STANDBY)
            local = replace(POLL_HANGS, late=late)
        if local.late:
            local = replace(local, was_standby=self._last_state is Postgres.STANDBY)
        unanswered = local.late or local.postgres is Postgres.STARTING
        if self._is_primary() or (unanswered and not disk_probe.are_sound(self.disks)):
            local = self._with_health(local)
        if local.sync_active and self._sync_proof.proof is None:
            # The poll predates turning synchronous replication off.
            return replace(local, sync_active=None, caught_up=False)
        return local

    def _is_primary(self) -> bool:
        return self._last_state is Postgres.PRIMARY

    def _with_health(self, local: LocalState) -> LocalState:
        """Only the probes make a primary sick. A poll also fails under overload, or for a refused login."""
        disks = disk_probe.write_result(self.disks, self._name, self._clock())
        result = self._write_probe.last if disks.works else disks
        if result.works:
            return replace(local, problem=local.problem or result.message, stalled_for=0.0)
        return replace(local, healthy=False, problem=result.message, slow=result.slow, stalled_for=result.stalled_for)

    def run_once(self) -> float:
        """Poll once, and return the seconds until the next poll."""
        postmaster, pause = self._exit_watcher.postmaster(self._processes), PERIOD_SECONDS
        if postmaster and self._latest[1] is NOT_POLLED:
            self._latest = (self._latest[0], FIRST_POLL)
            self._wake()
        try:
            local, pause = (self._running(postmaster), PERIOD_SECONDS) if postmaster else self._not_running()
        except (PghaError, OSError, ValueError, KeyError, TypeError) as error:
            message = str(getattr(error, "said", None) or error).strip()
            local, pause = LocalState(Postgres.UNKNOWN, healthy=False, problem=message), RETRY_SECONDS
        if not (postmaster or local.clean) and SUBSCRIBES.exists():
            local = replace(local, orphaned=True)
        if local.postgres is not Postgres.UNKNOWN or not postmaster:
            self._last_state = local.postgres
        self.disks = disk_probe.published()
        before, self._latest = self._latest[1], (self._clock(), local)
        if _significant(before) != _significant(local):
            self._wake()
        return pause

    def _running(self, postmaster: Postmaster) -> LocalState:
        self._stopped = None
        if self._link.session is None and site_state.read().phase.unmanaged:
            # The data of a foreign source has no role for the agent, and each attempt would be logged.
            return LocalState(Postgres.STARTING, problem="this node belongs to a standby cluster")
        try:
            row = self._link.poll()
        except LoginLockedError as locked:
            return of_startup_response(StartupResponse.REFUSED, locked.message)
        except PghaError as silent:
            message = silent.said or silent.message
            return of_startup_response(
                ping_socket(self._config.instance.socket, ROLE, "postgres", QUERY_SECONDS / 2), message
            )
        now = self._clock()
        if row.recovering:
            self.upstream.look_for_lock(self._link)
            return of_standby(row, self._progress, now)
        if self.peer_is_standby:
            with contextlib.suppress(PghaError):
                slots.create(self._link, [self._config.peer_slot], row.slots)
        self.note_flushed(row.position)
        self._backlog.observe(row.position, row.confirmed(self._peer), now)
        local = of_primary(row, postmaster, self._sync_proof.proof, self._progress, now, peer=self._peer)
        return replace(local, lagging=self._backlog.blocks)

    def _not_running(self) -> tuple[LocalState, float]:
        self._link.close()
        if self._processes.all():
            self._stopped = None
            left = LocalState(
                Postgres.UNKNOWN, healthy=False, problem="the postmaster has exited, its children have not"
            )
            self._ending_polls = self._ending_polls + 1 if self._latest[1].problem == left.problem else 0
            return left, min(ENDING_SECONDS * (1 + self._ending_polls // 10), PERIOD_SECONDS)
        if self._stopped is not None and self._clock() - self._stopped[0] < CONTROL_DATA_SECONDS:
            return self._stopped[1], PERIOD_SECONDS
        local = of_control(self._control_data())
        if local.postgres is not Postgres.STOPPED:
            return local, RETRY_SECONDS
        self._stopped = (self._clock(), local)
        return local, PERIOD_SECONDS


def _significant(local: LocalState) -> tuple[object, ...]:
    """Return the fields whose change wakes the main loop. It sees the others on its next tick."""
    return (local.postgres, local.healthy, local.streaming, local.sync_active, local.caught_up, local.clean)
