# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Network probes of the peer, its fence devices, the witness and the client network.

A missing response never permits an action (S3), and neither does a response from before the peer's last heartbeat.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from ...common.errors import PghaError
from ...common.runner import Runner
from ...postgres.local.ping import Answer, ping_tcp
from ..config import Config, Endpoint
from ..core.model import Witness
from .sessions import HELPER

TCP_PING_SECONDS = 0.5
RELAY_SECONDS = 1.5
"""Longer than the relay needs to close a connection to a lost primary (role vote_relay: 1.2 s)."""
RELAY_ROUTINE_SECONDS = 30.0
"""The interval of routine probes through the witness. PostgreSQL logs each one."""
PING_WAIT_SECONDS = 0.5
PING_SECONDS = 3.0
"""The timeout of the ping command, which has its own shorter one."""
SILENT_PEER_SECONDS = 0.5
"""The probe interval while the peer is silent."""
MISSED_HEARTBEAT_SECONDS = 0.7
"""Longer than the gap that one lost heartbeat leaves."""
ROUTINE_SECONDS = 4.0
"""The interval of routine pings of the client network. Each one costs a process."""
KEEPALIVED_CHECK_SECONDS = 2.0
"""The interval of routine checks that keepalived is running."""
DEVICES_ROUTINE_SECONDS = 60.0
"""The interval of routine fence device checks, as with Pacemaker's monitor operation."""
DEVICES_SECONDS = 300.0
"""The timeout of the whole check. Each device has its own shorter one."""
WATCH_INSTANCE = "watch"
KEEPALIVED = Path("/run/keepalived.pid")


def reachability(pings: Sequence[bool | None]) -> bool | None:
    """Return whether the client network is reachable; None without ping targets."""
    if any(pings):
        return True
    return False if pings else None


def witness_of_relay(answer: Answer) -> Witness:
    """Interpret a ping through the witness, which accepts a connection even if no primary is behind it.

    The witness reports a lost primary by closing the connection before the ping times out. A connection that stays
    open without a response means that the witness hangs.
    """
    return {Answer.POSTGRES: Witness.ALIVE, Answer.CLOSED: Witness.GONE}.get(answer, Witness.SILENT)


def witness_of_vrrp(state: str, keepalived: bool, clients_reachable: bool | None) -> Witness:
    """Derive the witness's report from VRRP and the ping targets.

    :param state: the last state of the VRRP instance that the nodes use only to watch each other.
    :param keepalived: keepalived is running; otherwise the state is stale.
    """
    if not keepalived or state not in ("BACKUP", "MASTER"):
        return Witness.SILENT
    if state == "BACKUP":
        return Witness.ALIVE
    # No advertisements from the peer: either it is down or this node is isolated. The ping targets decide which.
    return Witness.GONE if clients_reachable else Witness.SILENT


def answered(pings: Sequence[bool | None]) -> bool | None:
    """Return whether a node answered any ping; None if none could be sent."""
    if any(pings):
        return True
    return False if any(one is False for one in pings) else None


def ping(host: str, runner: Runner, count: int = 1) -> bool | None:
    """Ping one address; None if the ping could not be sent."""
    argv = ["ping", "-n", "-q", "-c", str(count), "-i", "0.2", "-W", f"{PING_WAIT_SECONDS:g}", host]
    try:
        done = runner(argv, timeout=PING_SECONDS)
    except PghaError:
        return None
    return {0: True, 1: False}.get(done.rc)


def runs(pid_file: Path, name: str, proc: Path = Path("/proc")) -> bool:
    """Return whether the process of a PID file is running and has this name."""
    try:
        pid = int(pid_file.read_text(encoding="ascii"))
        return (proc / str(pid) / "comm").read_text(encoding="utf-8").strip() == name
    except (OSError, ValueError):
        return False


class Probes:
    """Runs the probes in a thread pool, so that the main loop never waits for one.

    :param silent_for: returns the seconds since the peer's last heartbeat.
    :param wake: called when a result has changed.
    :ivar vrrp: the last state of the VRRP instance ``watch``; empty before the first.
    :ivar missed_by_peer: the peer reaches no ping target, so this node's own connectivity must be checked now.
    :ivar fence_device: whether the peer's fence devices respond: ``ok``, ``failed`` or ``unknown``.
    """

    def __init__(
        self,
        settings: Config,
        *,
        runner: Runner,
        silent_for: Callable[[], float],
        wake: Callable[[], None],
        clock: Callable[[], float] = time.monotonic,
        tcp_ping: Callable[[str, int, float], Answer] = ping_tcp,
        keepalived: Callable[[], bool] = lambda: runs(KEEPALIVED, "keepalived"),
    ) -> None:
        self._settings, self._runner, self._silent_for, self._wake = settings, runner, silent_for, wake
        self._clock, self._tcp_ping, self._keepalived = clock, tcp_ping, keepalived
        self._pool = ThreadPoolExecutor(max_workers=16, thread_name_prefix="probe")
        self._keepalived_seen = (float("-inf"), False)
        self._futures: dict[str, Future[None]] = {}
        self.vrrp, self.fence_device = "", "unknown"
        self.missed_by_peer = False
        self._devices_asked_at = float("-inf")
        # Each result is stored with the time at which its probe started.
        self._relay: tuple[float, Witness] = (float("-inf"), Witness.SILENT)
        self._routine_relay: tuple[float, Witness] = (float("-inf"), Witness.SILENT)
        self._pings: tuple[float, tuple[bool | None, ...]] = (float("-inf"), ())
        self._answers: tuple[float, bool] = (float("-inf"), True)

    def run_once(self) -> None:
        """Start the probes that are due, without blocking. Called on every tick."""
        for name, due, ask in (
            ("reach", self._reach_due, self.probe_client_network),
            ("peer", self._peer_due, self.probe_peer),
            ("relay", self._relay_due, self.probe_witness),
            ("devices", self._devices_due, self.probe_fence_devices),
        ):
            future = self._futures.get(name)
            if due() and (future is None or future.done()):
                self._futures[name] = self._pool.submit(self._ask, ask)

    def stop(self) -> None:
        """Stop probing."""
        self._pool.shutdown(wait=False)

    def _ask(self, ask: Callable[[], None]) -> None:
        before = self._significant()
        ask()
        if before != self._significant():
            self._wake()

    def _significant(self) -> tuple[object, ...]:
        return (self.clients_reachable, self._relay[1], self._answers[1])

    def note_vrrp(self, instance: str, state: str) -> None:
        """Record a VRRP state change."""
        if instance == WATCH_INSTANCE:
            self.vrrp = state
            self._wake()

    @property
    def silent(self) -> bool:
        """Whether a heartbeat is missing. The peer sends about three a second."""
        return self._silent_for() > MISSED_HEARTBEAT_SECONDS

    def _since_last_heartbeat(self, probed_at: float) -> bool:
        return probed_at >= self._clock() - self._silent_for()

    @property
    def clients_reachable(self) -> bool | None:
        """Whether this node reaches the client network; None without ping targets."""
        return reachability(self._pings[1])

    @property
    def witness(self) -> Witness:
        """The witness's report on the peer. While the peer is silent, only probes since its last heartbeat count."""
        if not self._settings.uses_vrrp:
            if not self.silent:
                return self._routine_relay[1]
            probed_at, witness = self._relay
            return witness if self._since_last_heartbeat(probed_at) else Witness.SILENT
        clients_reachable = self.clients_reachable if self._since_last_heartbeat(self._pings[0]) else None
        return witness_of_vrrp(self.vrrp, self._keepalived_runs(), clients_reachable)

    def _keepalived_runs(self) -> bool:
        """Return whether keepalived is running. The result is cached unless the peer is silent."""
        checked_at, now = self._keepalived_seen[0], self._clock()
        if self.silent or now - checked_at >= KEEPALIVED_CHECK_SECONDS:
            self._keepalived_seen = (now, self._keepalived())
        return self._keepalived_seen[1]

    @property
    def answers(self) -> bool:
        """Whether PostgreSQL on the peer responds. Assumed true until it was probed after the last heartbeat."""
        probed_at, answers = self._answers
        return answers or not self._since_last_heartbeat(probed_at)

    def peer_responds(self) -> bool | None:
        """Probe now whether the peer responds on any address; None if that cannot be determined."""
        results = self._pool.map(self._ping_peer, self._settings.peers)
        pings = list(self._pool.map(lambda peer: ping(peer[0], self._runner, 2), self._settings.peers))
        # Some networks block ICMP, and a machine that refuses a connection is up as well.
        return True if any(one is not Answer.NONE for one in results) else answered(pings)

    def _ping_peer(self, peer: Endpoint) -> Answer:
        return self._tcp_ping(peer[0], self._settings.instance.port, TCP_PING_SECONDS)

    def probe_client_network(self) -> None:
        """Ping the targets if due. While the first one responds, it is the only one pinged."""
        if not self._reach_due():
            return
        targets, now = self._settings.ping_targets, self._clock()
        found: tuple[bool | None, ...] = (ping(targets[0], self._runner),) if self._routine else ()
        if not any(found):
            found = tuple(self._pool.map(lambda target: ping(target, self._runner), targets))
        self._pings = (now, found)

    def probe_peer(self) -> None:
        """Probe the peer's PostgreSQL and the witness while the peer is silent."""
        if not self._peer_due():
            return
        relay, now = self._settings.relay, self._clock()
        through = self._pool.submit(self._tcp_ping, *relay, RELAY_SECONDS) if relay else None
        answers = [one is Answer.POSTGRES for one in self._pool.map(self._ping_peer, self._settings.peers)]
        self._answers = (now, any(answers))
        if through is not None:
            self._relay = (now, witness_of_relay(through.result()))

    def probe_witness(self) -> None:
        """Probe the witness routinely, so that its failure is known before it is needed."""
        relay, now = self._settings.relay, self._clock()
        if relay is not None and self._relay_due():
            self._routine_relay = (now, witness_of_relay(self._tcp_ping(*relay, RELAY_SECONDS)))

    def probe_fence_devices(self) -> None:
        """Check the peer's fence devices routinely, but not while it is silent and they may be needed."""
        if not self._devices_due():
            return
        self._devices_asked_at = self._clock()
        try:
            answer = self._runner([*HELPER, "fence", "ask"], timeout=DEVICES_SECONDS).rc == 0
        except (PghaError, OSError):
            # OSError: after a timeout, the unprivileged agent cannot kill the helper.
            answer = False
        self.fence_device = "ok" if answer else "failed"

    @property
    def _routine(self) -> bool:
        """Whether both nodes reach their ping targets and heartbeats arrive."""
        return any(self._pings[1][:1]) and not self.silent and not self.missed_by_peer

    def _reach_due(self) -> bool:
        probed_at = self._pings[0]
        outdated = self.silent and not self._since_last_heartbeat(probed_at)
        old = self._clock() - probed_at >= (ROUTINE_SECONDS if self._routine else SILENT_PEER_SECONDS)
        return bool(self._settings.ping_targets) and (old or outdated)

    def _peer_due(self) -> bool:
        probed_at = self._answers[0]
        old = self._clock() - probed_at >= SILENT_PEER_SECONDS
        return self.silent and (old or not self._since_last_heartbeat(probed_at))

    def _relay_due(self) -> bool:
        probed_at, witness = self._routine_relay
        pause = RELAY_ROUTINE_SECONDS if witness is Witness.ALIVE else ROUTINE_SECONDS
        return self._settings.relay is not None and not self.silent and self._clock() - probed_at >= pause

    def _devices_due(self) -> bool:
        old = self._clock() - self._devices_asked_at >= DEVICES_ROUTINE_SECONDS
        return self._settings.fencing and not self.silent and old
