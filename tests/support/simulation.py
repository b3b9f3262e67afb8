# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two nodes with agents, a witness, fence devices and an unreliable network, in simulated time.

The engines are the real ones. Around them is a model of PostgreSQL's guarantee: a commit is acknowledged when it is in
the primary's WAL and, with synchronous replication, in the standby's WAL too.
"""

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import dataclass, field

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.engine import Engine
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    FenceStatus,
    Postgres,
    Proof,
    Role,
    Snapshot,
    StateRecord,
    Timing,
    Witness,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.timeouts import derive

from .simulated_etcd import Etcd

STEP = 0.05
LINKS = ("heartbeat", "replication", "vrrp", "witness", "device", "clients")


class InvariantError(AssertionError):
    """An invariant was violated."""


class AgentDiedError(Exception):
    """The agent's process dies at this point."""


@dataclass(frozen=True)
class Settings:
    """The agent's configuration."""

    name: str
    peer: str
    strict: bool
    fencing: bool
    timing: Timing = field(default_factory=Timing)
    off_means_no_power: bool = True
    uses_etcd: bool = False


@dataclass
class Server:
    """One node: its disk, PostgreSQL, agent and network links.

    :ivar names: synchronous replication is configured; it is in effect from ``force_at`` on.
    :ivar began: the WAL position at which the peer started streaming.
    :ivar off_at: when its BMC executes a requested power-off.
    :ivar owes_at: when it powers the peer on again; persistent.
    :ivar cut: the links that are down in both directions, such as ``heartbeat``.
    :ivar deaf: it receives no heartbeats, but its own arrive.
    """

    name: str
    on: bool = True
    boot: int = 1
    frozen: bool = False
    log: list[int] = field(default_factory=list)
    postgres: Postgres = Postgres.STOPPED
    clean: bool = True
    names: bool = False
    in_force: bool = False
    force_at: float | None = None
    proven: int | None = None
    began: int = 0
    healthy: bool = True
    due: list[tuple[float, str]] = field(default_factory=list)
    record: StateRecord = field(default_factory=StateRecord)
    sessions: int = 0
    engine: Engine | None = None
    next_tick: float = 0.0
    agent_back_at: float | None = None
    fence: FenceStatus = FenceStatus.NOT_REQUESTED
    fence_at: float = 0.0
    check_at: float | None = None
    off_at: float | None = None
    owes_at: float | None = None
    device: str = "good"
    cut: set[str] = field(default_factory=set)
    deaf: bool = False
    heard_vrrp_at: float = -9.0
    requested: str = ""
    pending: list[int] = field(default_factory=list)
    on_at: float | None = None

    @property
    def alive(self) -> bool:
        """It has power and is not frozen."""
        return self.on and not self.frozen

    def lose_power(self) -> None:
        """Lose everything but the disk."""
        if self.on:
            self.on, self.frozen, self.engine, self.agent_back_at = False, False, None, None
            self.fence, self.check_at = FenceStatus.NOT_REQUESTED, None
            self.stop(clean=False)

    def stop(self, *, clean: bool) -> None:
        """Stop PostgreSQL. A clean shutdown writes one more WAL record."""
        if self.postgres is Postgres.PRIMARY and clean:
            self.log.append(-len(self.log) - 1)
        if self.postgres is not Postgres.STOPPED:
            self.clean = clean
        self.postgres, self.due, self.pending = Postgres.STOPPED, [], []
        self.in_force, self.force_at, self.proven = False, None, None


class World:
    """The simulated cluster and its invariants.

    :param vote: the witness is a separate host; otherwise VRRP with a ping target.
    :param etcd: the agents are configured for etcd.
    :ivar acknowledged: every commit that a client saw succeed.
    :ivar given_up: the acknowledged commits whose loss the operator has accepted.
    :ivar loss: the share of heartbeats that are lost. ``slow`` is the share that is delayed, and ``sudden_deaths`` the
        share of state file writes just before or after which the agent dies.
    """

    def __init__(
        self, seed: int, *, strict: bool, fencing: bool, vote: bool, etcd: bool = False, tolerance: float = 1
    ) -> None:
        self.rng, self.now, self.vote, self.vote_on = random.Random(seed), 0.0, vote, True
        self.loss, self.slow, self.sudden_deaths = 0.02, 0.05, 0.002
        self.servers = {name: Server(name) for name in ("n1", "n2")}
        timing = Timing.from_stored(derive(tolerance).agent | ({"head_start": 0.0} if vote else {}))
        self.settings = {
            one: Settings(one, other, strict, fencing, timing, uses_etcd=etcd)
            for one, other in (("n1", "n2"), ("n2", "n1"))
        }
        self.etcd = Etcd(random.Random(f"etcd {seed}"))
        self.flying: list[tuple[float, str, bytes]] = []
        self.acknowledged: set[int] = set()
        self.given_up: set[int] = set()
        self.written = 0
        self.events: list[str] = []
        self.servers["n1"].record = StateRecord(1, Role.PRIMARY, "1")
        self.servers["n2"].record = StateRecord(1, Role.STANDBY, "1")
        for server in self.servers.values():
            self.start_agent(server)

    def peer(self, server: Server) -> Server:
        """Return the other node."""
        return self.servers[self.settings[server.name].peer]

    def linked(self, link: str) -> bool:
        """Return whether a link is up at both ends."""
        return not any(link in server.cut for server in self.servers.values())

    def start_agent(self, server: Server) -> None:
        """Start the agent's process, which knows only its state file."""
        server.sessions += 1
        server.agent_back_at = None
        self.etcd.clients[server.name].restart()

        def store(record: StateRecord) -> None:
            if self.rng.random() < self.sudden_deaths:
                if self.rng.random() < 0.5:
                    server.record = record
                raise AgentDiedError
            server.record = record

        server.engine = Engine(
            self.settings[server.name], server.record, boot=str(server.boot), session=server.sessions,
            secret=b"secret", store=store, now=self.now,
        )  # fmt: skip
        server.next_tick = self.now

    def stop_agent(self, server: Server, seconds: float) -> None:
        """Kill the agent's process; systemd starts it again."""
        server.engine, server.agent_back_at = None, self.now + seconds

    def streams(self, primary: Server, standby: Server) -> bool:
        """Return whether the standby streams from the primary."""
        running = primary.postgres is Postgres.PRIMARY and standby.postgres is Postgres.STANDBY
        linked = self.linked("replication") and primary.alive and standby.alive
        return running and linked and primary.log[: len(standby.log)] == standby.log

    def collect(self, server: Server) -> Snapshot:
        """Return the snapshot that an agent gets."""
        peer = self.peer(server)
        primary = server.postgres is Postgres.PRIMARY
        streaming = self.streams(server, peer) if primary else self.streams(peer, server)
        sync_active = None if server.names and server.proven is None else server.names
        # A stopped node reports the location of its last checkpoint.
        received = max(len(server.log) - 1, 0) if server.postgres is Postgres.STOPPED else len(server.log)
        server.began = (server.began or received) if streaming else 0
        return Snapshot(
            postgres=server.postgres,
            healthy=server.healthy or not primary,
            clients_reachable="clients" not in server.cut,
            streaming=streaming,
            sync_active=sync_active if primary else None,
            caught_up=streaming and server.proven is not None and len(peer.log) >= max(server.proven, server.began),
            received=received,
            clean=server.clean,
            answers=peer.alive and peer.postgres is not Postgres.STOPPED and self.linked("heartbeat"),
            witness=self.witness_report(server),
            fenced=server.fence,
            requested=server.requested,
            reply=self.etcd.clients[server.name].reply,
        )

    def witness_report(self, server: Server) -> Witness:
        """Return the witness's report on the peer."""
        peer = self.peer(server)
        if "witness" in server.cut or not self.vote_on:
            return Witness.SILENT
        if self.vote:
            seen = not peer.cut & {"witness", "relay"} and peer.alive and peer.postgres is not Postgres.STOPPED
            return Witness.ALIVE if seen else Witness.GONE
        return Witness.ALIVE if self.now - server.heard_vrrp_at < 0.5 else Witness.GONE

    def has_quorum(self, server: Server) -> bool:
        """Return whether a node reaches a second member of etcd: the witness, or its peer."""
        return ("witness" not in server.cut and self.vote_on) or (self.linked("heartbeat") and self.peer(server).alive)

    def step(self) -> None:
        """Advance by one step."""
        self.now += STEP
        for server in self.servers.values():
            self._postgres(server)
            self._machine(server)
        self._deliver()
        self.etcd.step(self.now)
        for server in self.servers.values():
            if server.engine is not None and server.alive and self.now >= server.next_tick:
                server.next_tick = self.now + 0.2 + self.rng.random() * 0.1
                self._agent(server, server.engine)
        self._clients()

    def _machine(self, server: Server) -> None:
        if server.on_at is not None and self.now >= server.on_at and not server.on:
            server.on, server.on_at, server.boot = True, None, server.boot + 1
            self.start_agent(server)
        if server.agent_back_at is not None and server.alive and self.now >= server.agent_back_at:
            self.start_agent(server)
        peer = self.peer(server)
        if peer.alive and self.linked("vrrp"):
            server.heard_vrrp_at = self.now
        _step_power(self, server, peer)

    def _postgres(self, server: Server) -> None:
        if not server.alive:
            return
        for when, what in [one for one in server.due if one[0] <= self.now]:
            server.due.remove((when, what))
            if what in ("stop", "clean stop"):
                server.stop(clean=what == "clean stop")
                return
            if what == "start" and server.postgres is Postgres.STARTING:
                server.postgres = Postgres.PRIMARY if server.record.role is Role.PRIMARY else Postgres.STANDBY
                server.in_force, server.clean = server.names, False
            if what == "promote" and server.postgres is Postgres.STANDBY:
                server.postgres = Postgres.PRIMARY
        if server.force_at is not None and self.now >= server.force_at:
            server.in_force, server.force_at = server.names, None
            server.proven = len(server.log) if server.names else None
        peer = self.peer(server)
        if self.streams(peer, server) and self.rng.random() < 0.8:
            server.log = list(peer.log)

    def _deliver(self) -> None:
        due = [one for one in self.flying if one[0] <= self.now]
        self.flying = [one for one in self.flying if one[0] > self.now]
        for _when, name, datagram in due:
            server = self.servers[name]
            if server.engine is not None and server.alive and not server.deaf:
                try:
                    if server.engine.receive(datagram, self.now) and server.fence is FenceStatus.OFF:
                        server.fence = FenceStatus.NOT_REQUESTED
                except AgentDiedError:
                    self.stop_agent(server, 0.3)

    def _agent(self, server: Server, engine: Engine) -> None:
        try:
            decision = engine.tick(self.collect(server), self.now)
            datagram = engine.message(self.now)
        except AgentDiedError:
            self.stop_agent(server, 0.3)
            return
        if decision.action is not Action.NOTHING:
            self.events.append(f"{self.now:6.2f} {server.name} {decision.action.value} ({decision.reason})")
        if decision.proof is Proof.OPERATOR:
            # The operator accepts the loss of what only the peer has.
            self.given_up |= self.acknowledged - set(server.log)
            self.acknowledged &= set(server.log)
        self.execute(server, decision.action)
        if self.settings[server.name].uses_etcd and self.has_quorum(server):
            self.etcd.ask(server.name, engine.claims.request, self.now)
        for _copy in range(2):
            if self.linked("heartbeat") and self.rng.random() >= self.loss:
                late = self.rng.random() * (2.5 if self.rng.random() < self.slow else 0.1)
                self.flying.append((self.now + late, self.settings[server.name].peer, datagram))

    def execute(self, server: Server, action: Action) -> None:
        """Execute a decision. The agent repeats it until it has had its effect."""
        later, busy = self.now + 0.1 + self.rng.random() * 0.4, {what for _when, what in server.due}
        if action in (Action.YIELD, Action.CANCEL_OFFER, Action.PROMOTE):
            server.requested = ""
        if action in (Action.START_PRIMARY, Action.START_STANDBY) and server.postgres is Postgres.STOPPED:
            server.names = server.names and action is Action.START_PRIMARY
            server.postgres = Postgres.STARTING
            server.due.append((later, "start"))
        elif action in (Action.STOP, Action.OFFER) and not busy & {"stop", "clean stop"}:
            planned = action is Action.OFFER and server.healthy
            server.due.append((later, "clean stop" if planned else "stop"))
        elif action is Action.PROMOTE and "promote" not in busy:
            server.names = server.in_force = self.settings[server.name].strict
            if server.postgres is Postgres.STOPPED:
                server.postgres = Postgres.STARTING
                server.due.append((later, "start"))
            server.due.append((later + 0.1, "promote"))
        elif action is Action.ENABLE_SYNC and (not server.names or server.proven is None):
            if not server.names or server.force_at is None:
                server.names, server.force_at = True, self.now + self.rng.random()
        elif action is Action.DISABLE_SYNC:
            server.names, server.force_at, server.proven = False, self.now + self.rng.random() * 0.3, None
        elif action in (Action.FENCE, Action.CHECK_POWER):
            (_start_fencing if action is Action.FENCE else _start_power_query)(self, server)

    def accepts_writes(self, server: Server) -> bool:
        """Return whether a commit on this node would be acknowledged now."""
        if not server.alive or server.postgres is not Postgres.PRIMARY or not server.healthy:
            return False
        return not server.in_force or self.streams(server, self.peer(server))

    def _clients(self) -> None:
        able = [server.name for server in self.servers.values() if self.accepts_writes(server)]
        if len(able) > 1:
            raise InvariantError(f"{self.now:.2f}: two nodes accept writes")
        for server in self.servers.values():
            if not server.alive or server.postgres is not Postgres.PRIMARY or not server.healthy:
                continue
            if self.rng.random() < 0.3:
                self.written += 1
                server.log.append(self.written)
                server.pending.append(self.written)
            peer = self.peer(server)
            for number in list(server.pending):
                if not server.in_force or (self.streams(server, peer) and number in peer.log):
                    server.pending.remove(number)
                    # In strict mode a takeover leaves no moment in which one node acknowledges a commit alone.
                    if self.settings[server.name].strict and server.record.term > 1 and number not in peer.log:
                        raise InvariantError(f"{self.now:.2f}: {server.name} commits alone in strict mode")
                    self._acknowledge(server, number)

    def _acknowledge(self, server: Server, number: int) -> None:
        self.acknowledged.add(number)
        lost = self.acknowledged - set(server.log)
        if lost:
            raise InvariantError(f"{self.now:.2f}: {server.name} has lost {len(lost)} acknowledged commits")

    def rebuild(self, server: Server) -> bool:
        """Do what rebuild_standby.yml does; return whether it could."""
        peer, engine = self.peer(server), server.engine
        primary = peer.alive and peer.postgres is Postgres.PRIMARY and peer.record.role is Role.PRIMARY
        able = server.alive and primary and self.linked("replication")
        if engine is None or not able or engine.record.role is Role.PRIMARY:
            return False
        try:
            engine.command("leave", self.now)
            server.stop(clean=True)
            server.log, server.clean, server.names = list(peer.log), True, False
            engine.command("join", self.now)
        except PghaError:
            return False
        except AgentDiedError:
            self.stop_agent(server, 0.3)
            return False
        return True

    def run(self, seconds: float) -> Iterator[float]:
        """Advance the simulation, yielding after each step."""
        end = self.now + seconds
        while self.now < end:
            self.step()
            yield self.now


def _start_fencing(world: World, server: Server) -> None:
    """Start to power the peer off."""
    server.fence = FenceStatus.IN_PROGRESS
    hangs = world.peer(server).device == "hangs"
    server.fence_at = world.now + (5.0 if hangs else 0.1 + world.rng.random() * 0.3)


def _start_power_query(world: World, server: Server) -> None:
    """Start a power status query, unless one is running."""
    if server.check_at is None:
        server.fence, server.check_at = FenceStatus.NOT_REQUESTED, world.now + 0.3 + world.rng.random()


def _check_answered(world: World, server: Server, peer: Server) -> None:
    server.check_at = None
    answers = "device" not in server.cut and peer.device != "hangs"
    lies = peer.device == "lies" and not (peer.alive and world.linked("heartbeat"))
    if server.fence is FenceStatus.NOT_REQUESTED and answers and (lies or not peer.on):
        server.fence, server.owes_at = FenceStatus.OFF, world.now + 0.5


def _step_power(world: World, server: Server, peer: Server) -> None:
    """Advance this node's power state and its requests to the peer's BMC by one step.

    A BMC executes a request even if the requesting node has lost power since, and only a running node restores power.
    """
    if server.off_at is not None and world.now >= server.off_at:
        server.off_at = None
        server.lose_power()
    if server.alive and server.check_at is not None and world.now >= server.check_at:
        _check_answered(world, server, peer)
    if server.alive and server.fence is FenceStatus.IN_PROGRESS and world.now >= server.fence_at:
        _device_answers(world, server, peer)
    if server.alive and server.owes_at is not None and world.now >= server.owes_at:
        server.owes_at = None
        if not peer.on and peer.on_at is None:
            # What it may do after its boot does not depend on how long it was off.
            peer.on_at = world.now + 3 + world.rng.random() * 5


def _device_answers(world: World, server: Server, peer: Server) -> None:
    seen = server.engine.observation if server.engine is not None else None
    if seen is not None and seen.in_fence_delay and peer.on:
        server.fence = FenceStatus.ON
    elif "device" in server.cut or peer.device in ("refuses", "hangs"):
        server.fence = FenceStatus.FAILED
    elif peer.device == "lies":
        # The device reports off, so the agent probes whether the peer still responds.
        server.fence = FenceStatus.FAILED if peer.alive and world.linked("heartbeat") else FenceStatus.OFF
    elif not peer.on:
        server.fence, server.owes_at = FenceStatus.OFF, world.now + 0.5
    elif peer.off_at is None:
        peer.off_at, server.owes_at = world.now + 0.2 + world.rng.random() * 0.8, world.now + 2.0
