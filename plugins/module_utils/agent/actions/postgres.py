# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Actions on the local PostgreSQL: start, stop, promote, and turn synchronous replication on or off."""

from __future__ import annotations

import contextlib
import signal
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import Completed, Runner
from ...common.system import systemd
from ...common.wait import poll_until
from ...postgres.gateway import CHECKPOINT_SECONDS, QUERY_SECONDS
from ...postgres.local import promotion, slots
from ...postgres.local.link import Connect, Link, SqlSession, code_of, is_timeout
from ...postgres.local.ping import StartupResponse, ping_socket
from ...postgres.local.processes import Processes
from ...postgres.local.promotion import PROMOTE_RETRY_SECONDS, RECOVERING
from ...postgres.local.sync_proof import NAMES, SyncProof, SyncProofHolder, force_reload
from ...runtime import reserve
from ..config import Config
from ..core.model import Observation, Postgres
from ..monitor.health_query import standby_names
from ..monitor.sessions import HELPER, HELPER_SECONDS, NEEDS_RESTART, ROLE, NeedsRestartError

SYSTEMCTL = ["sudo", "-n", "/usr/bin/systemctl"]
POLL_SECONDS = 0.02
CONNECT_RETRY_SECONDS = 0.1
COMMAND_SECONDS = 20.0
BEGIN_SECONDS = 10.0
"""The timeout for the postmaster to appear after a start."""
JOB_SECONDS = 0.5
"""The interval at which systemd is asked meanwhile whether it is still starting the unit."""
OPEN_SECONDS = 600.0
"""The timeout for a starting server to accept connections; it may have a lot of WAL to replay."""
CLEAN_SHUTDOWN_SECONDS = 60.0
QUICK_SECONDS = 3.0
"""The timeout of a clean shutdown during an outage, when a quick takeover matters more."""
SIGQUIT_SECONDS = 2.0
END_SECONDS = 5.0
PROMOTE_SECONDS = 60.0
NO_SESSION_SECONDS = 5.0
"""A standby that answers no new connection for this long, or has no slot for one, is promoted without a session."""

RELOAD = "SELECT pg_reload_conf()"
RESET = "ALTER SYSTEM RESET synchronous_standby_names"
INSUFFICIENT_PRIVILEGE = "42501"
ALTER_SYSTEM_DISABLED = "0A000"
"""The SQLSTATE of ALTER SYSTEM with allow_alter_system = off."""
POSITION = "SELECT (pg_current_wal_lsn() - '0/0')::bigint"


class LockedOutError(PghaError):
    """The agent gets no session, or lacks a privilege.

    A standby keeps the catalog locks of a lost primary until it is promoted.
    """


class LocalPostgres:
    """The agent's access to the local PostgreSQL.

    :ivar changed: called after an action, so that the monitor polls immediately.
    :ivar start_request: the file by which PostgreSQL's unit recognises a start by the agent (S2).
    :ivar start_pending: systemd may be starting the unit, and no postmaster has been seen yet.
    """

    def __init__(
        self,
        settings: Config,
        processes: Processes,
        sync_proof: SyncProofHolder,
        *,
        runner: Runner,
        connect: Connect,
        changed: Callable[[], None] = lambda: None,
        start_request: Path | None = None,
    ) -> None:
        self.start_request, self.start_pending = start_request, False
        self.settings, self.processes, self.sync_proof, self.changed = settings, processes, sync_proof, changed
        self._runner, self.connect = runner, connect

    def run_helper(self, *arguments: str, seconds: float = HELPER_SECONDS) -> None:
        """Run a verb of the privileged helper."""
        done = self._runner([*HELPER, *arguments], timeout=seconds)
        if done.rc != 0:
            kind = NeedsRestartError if done.rc == NEEDS_RESTART else PghaError
            raise kind(f"pgha-agent-hand {' '.join(arguments)} failed.", said=done.stderr or done.stdout)

    def systemctl(self, *arguments: str) -> Completed:
        """Run systemctl on PostgreSQL's unit."""
        return self._runner([*SYSTEMCTL, *arguments, self.settings.instance.unit], timeout=COMMAND_SECONDS)

    def unit_is_idle(self) -> bool:
        """Return whether systemd is known to have no job for PostgreSQL's unit."""
        unit = self.settings.instance.unit
        with contextlib.suppress(PghaError):
            return not systemd.properties_of(unit, systemd.show(self._runner, unit, ["Job"]), ["Job"])["Job"]
        return False

    def kill_hung(self) -> None:
        """Kill a PostgreSQL that acts on no signal. This starts no program, which a hung disk might not deliver."""
        with contextlib.suppress(PermissionError):
            self.processes.signal_all(signal.SIGKILL)

    def request_start(self, *, permitted: bool) -> None:
        """Permit the next start of the unit, or revoke the permission. The unit removes the file."""
        if self.start_request is None:
            return
        try:
            if permitted:
                self.start_request.touch()
            else:
                self.start_request.unlink(missing_ok=True)
        except OSError as refused:
            raise PghaError(f"{self.start_request} cannot be written.", said=str(refused)) from refused

    @contextlib.contextmanager
    def session(self) -> Iterator[SqlSession]:
        """Open a short-lived session."""
        with contextlib.closing(self.connect()) as session:
            yield session

    def ping(self) -> StartupResponse:
        """Return how PostgreSQL responds to a login."""
        return ping_socket(self.settings.instance.socket, ROLE, "postgres", QUERY_SECONDS)

    def checkpoint(self) -> None:
        """Run a checkpoint. Errors are ignored, because they only make the shutdown slower."""
        with contextlib.suppress(PghaError), self.session() as session:
            session.ask("CHECKPOINT", seconds=CHECKPOINT_SECONDS)


class PostgresAction:
    """One running action. Each is idempotent, and returns when its goal is reached.

    :param preempted: set when another action has preempted this one; nothing more is then started or changed.
    """

    def __init__(self, server: LocalPostgres, preempted: threading.Event) -> None:
        self._server, self._settings, self._preempted = server, server.settings, preempted

    def _check_preempted(self) -> None:
        if self._preempted.is_set():
            raise PghaError("The action was preempted by another one.")

    def _until(self, condition: Callable[[], bool], seconds: float, what: str, pause: float = POLL_SECONDS) -> None:
        def holds() -> bool:
            self._check_preempted()
            return condition()

        def late() -> PghaError:
            return PghaError(f"Timed out waiting until {what}.", expected=f"within {seconds:g} seconds")

        # Preemption interrupts the sleep.
        poll_until(holds, time.monotonic() + seconds, late, pause, clock=time.monotonic, pause=self._sleep)

    def _sleep(self, seconds: float) -> None:
        self._preempted.wait(seconds)

    def _runs(self) -> bool:
        return self._server.processes.identify() is not None

    def _nothing_runs(self) -> bool:
        return not self._runs() and not self._server.processes.all()

    def start_standby(self) -> None:
        """Configure PGDATA to stream from the peer, and start PostgreSQL."""
        self._check_preempted()
        self._server.sync_proof.forget()
        self._server.run_helper("follow")
        self.start()

    def start_primary(self) -> None:
        """Start PostgreSQL in this node's own term. It is still a standby if its promotion was interrupted."""
        self._check_preempted()
        with contextlib.suppress(PghaError):
            self._server.run_helper("limits")
        self.start()

    def start(self) -> None:
        """Start PostgreSQL in the role that PGDATA is configured for."""
        self._check_preempted()
        self._server.start_pending = True
        self._server.request_start(permitted=True)
        try:
            # A stop that began since the last check may have revoked the request before it was made.
            self._check_preempted()
            done = self._server.systemctl("start", "--no-block")
            if done.rc != 0:
                raise PghaError(f"{self._settings.instance.unit} cannot be started.", said=done.stderr)
            self._await_postmaster()
            self._server.start_pending = False
        finally:
            # After preemption the request may belong to the other action.
            if not self._preempted.is_set():
                self._server.request_start(permitted=False)

    def _await_postmaster(self) -> None:
        """Give up as soon as systemd has: it merges a request into a start whose postmaster has just crashed."""
        asked_at = time.monotonic()

        def runs() -> bool:
            nonlocal asked_at
            if time.monotonic() - asked_at > JOB_SECONDS:
                asked_at = time.monotonic()
                if self._server.unit_is_idle() and not self._runs():
                    raise PghaError(f"The start of {self._settings.instance.unit} has ended without a postmaster.")
            return self._runs()

        self._until(runs, BEGIN_SECONDS, "the postmaster is running")

    def stop(self) -> None:
        """Stop every process of the local PostgreSQL."""
        with contextlib.suppress(PghaError):
            self._server.request_start(permitted=False)
        # A unit that has claimed the request starts PostgreSQL even if no process of it exists yet (S2).
        if self._server.start_pending and self._server.systemctl("stop", "--no-block").rc == 0:
            self._server.start_pending = False
        # systemd is already in memory, so this works even when the disk does not.
        for number, seconds in (("SIGQUIT", SIGQUIT_SECONDS), ("SIGKILL", END_SECONDS)):
            if self._nothing_runs():
                return
            self._server.systemctl("kill", "-s", number)
            with contextlib.suppress(PghaError):
                self._until(self._nothing_runs, seconds, "PostgreSQL has stopped")
                return
            self._check_preempted()
        # A manually started PostgreSQL is outside the unit.
        self._server.run_helper("kill")
        self._until(self._nothing_runs, END_SECONDS, "all PostgreSQL processes have exited")

    def offer(self, o: Observation) -> None:
        """Shut a healthy primary down cleanly, and any other immediately."""
        if o.postgres is Postgres.PRIMARY and o.healthy:
            with contextlib.suppress(PghaError):
                self._shut_down_cleanly(CLEAN_SHUTDOWN_SECONDS if o.requested == "switchover" else QUICK_SECONDS)
        self._check_preempted()
        self.stop()

    def _shut_down_cleanly(self, seconds: float) -> None:
        self._check_preempted()
        # A signal takes effect sooner than the unit's stop command.
        if self._server.systemctl("kill", "-s", "SIGINT", "--kill-who", "main").rc != 0:
            self._server.systemctl("stop", "--no-block")
        self._until(self._nothing_runs, seconds, "PostgreSQL has shut down cleanly")

    def enable_sync(self) -> None:
        """Turn synchronous replication on, and verify that it is in effect."""
        names, postmaster = standby_names(self._settings.peer), self._server.processes.identify()
        if postmaster is None:
            raise PghaError("PostgreSQL is not running.")
        with self._server.session() as session:
            if session.ask(RECOVERING)[0][0]:
                raise PghaError("This node is a standby.")
        # The first checkpoint can take minutes, during which synchronous replication could not be turned off again.
        self._check_preempted()
        self._server.checkpoint()
        self._set(names)
        with self._server.session() as session:
            force_reload(session, self._check_preempted)
            position = int(session.ask(POSITION)[0][0])
        self._check_preempted()
        if self._server.processes.identify() != postmaster:
            raise PghaError("PostgreSQL was restarted meanwhile.")
        self._server.sync_proof.proven(SyncProof(postmaster, names, position), self._preempted)

    def _set(self, names: str) -> None:
        """Set synchronous_standby_names, and wait until it is reloaded."""
        with self._server.session() as session:
            self._check_preempted()
            try:
                if not names:
                    session.ask(RESET)
                elif session.ask(NAMES)[0][0] != names:
                    session.ask("ALTER SYSTEM SET synchronous_standby_names = %s", (names,))
            except PghaError as refused:
                if code_of(refused) != ALTER_SYSTEM_DISABLED:
                    raise
                self._server.run_helper("sync", "on" if names else "off")
            session.ask(RELOAD)
        # A new session is forked from the postmaster. If it shows the value, the postmaster has already signalled all
        # other processes to reload.
        self._until(lambda: self._shows(names), QUICK_SECONDS, "PostgreSQL has reloaded its configuration")

    def _shows(self, names: str) -> bool:
        with self._server.session() as session:
            return bool(session.ask(NAMES)[0][0] == names)

    def disable_sync(self) -> None:
        """Turn synchronous replication off."""
        self._server.sync_proof.forget()
        self._set("")

    def promote(self) -> None:
        """Promote this node, with a replication slot that retains WAL for the peer.

        In strict mode synchronous replication is turned on first, so that it never acknowledges a commit alone.
        """
        names = standby_names(self._settings.peer) if self._settings.strict else ""
        self._server.sync_proof.forget()
        reserve.release(Path(self._settings.state_directory))
        if not self._runs():
            self.start_standby()
        try:
            self._promote(names)
        except LockedOutError:
            self._promote_by_helper()

    def _promote_by_helper(self) -> None:
        self._check_preempted()
        try:
            self._server.run_helper("promote")
        except NeedsRestartError:
            self._check_preempted()
            self.stop()
            self._server.run_helper("sync", "on")
            self.start_primary()
            self._check_preempted()
            self._server.run_helper("promote")

    def _notice_lockout(self, error: PghaError) -> bool:
        """Raise if PostgreSQL has started, and refuses the agent's role. Return whether it has no room for a login."""
        code = code_of(error)
        response = None if code or is_timeout(error) else self._server.ping()
        if code == INSUFFICIENT_PRIVILEGE or response in (StartupResponse.READY, StartupResponse.REFUSED):
            raise LockedOutError(error.message, said=error.said) from error
        return is_timeout(error) or response in (StartupResponse.FULL, StartupResponse.SILENT)

    def _promote(self, names: str) -> None:
        with contextlib.closing(Link(self._server.connect, QUERY_SECONDS)) as session:
            answered_at = time.monotonic()

            def answers() -> bool:
                nonlocal answered_at
                try:
                    return bool(session.ask(RECOVERING))
                except PghaError as error:
                    if not self._notice_lockout(error):
                        answered_at = time.monotonic()
                    elif time.monotonic() - answered_at > NO_SESSION_SECONDS:
                        raise LockedOutError(error.message, said=error.said) from error
                return False

            self._until(answers, OPEN_SECONDS, "PostgreSQL accepts connections", CONNECT_RETRY_SECONDS)
            self._check_preempted()
            # Before the promotion, whose checkpoint is past the point from which the peer needs WAL.
            with contextlib.suppress(PghaError):
                slots.create(session, [self._settings.peer_slot])
            recovering = session.ask(RECOVERING)[0][0]
            if recovering and session.ask(NAMES)[0][0] != names:
                self._set(names)
            if recovering and names:
                force_reload(session, self._check_preempted)

            def promoted() -> bool:
                if not session.ask(RECOVERING)[0][0]:
                    return True
                try:
                    promotion.request(session, lambda: self._server.run_helper("way"))
                except PghaError as error:
                    self._notice_lockout(error)
                return False

            self._until(promoted, PROMOTE_SECONDS, "this node is promoted", PROMOTE_RETRY_SECONDS)
            slots.create(session, [self._settings.peer_slot])
