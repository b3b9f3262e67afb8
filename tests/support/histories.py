# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Histories of two simulated nodes: 30 seconds of random faults, then everything is repaired. One per seed."""

from __future__ import annotations

import random
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Postgres, Role
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.plan import WAITING
from ansible_collections.pgha.cluster.tests.support.simulated_rejoin import Rejoin
from ansible_collections.pgha.cluster.tests.support.simulation import LINKS, InvariantError, Server, World

FAULT_SECONDS = 30.0
RECOVERY_SECONDS = 60.0
CLIENT_TIMEOUT_SECONDS = 3.0
"""Clients cancel a commit that waits for longer."""


@dataclass
class Outcome:
    """The result of a history.

    :ivar broken: the violated invariant; empty if there was none.
    """

    world: World
    broken: str = ""

    def story(self) -> str:
        """Return the events, for debugging."""
        states = [f"{one.name}: {one.record} {one.postgres}" for one in self.world.servers.values()]
        return "\n".join([self.broken, *self.world.events[-80:], *states])


@dataclass
class Faults:
    """Injects faults and repairs them."""

    world: World
    rng: random.Random
    etcd: bool = False
    undo: list[tuple[float, Callable[[], None]]] = field(default_factory=list)
    heartbeats_missing_at: float = 0.0

    def inject(self) -> None:
        """Inject a random fault into one node."""
        kinds: list[Callable[[Server], None]] = [
            self.kill,
            self.power,
            self.freeze,
            self.agent,
            self.cables,
            self.all_cables,
            self.witness,
            self.device,
            self.disk,
            self.switchover,
            self.bad_network,
            self.clients,
            self.operator,
        ]
        if self.etcd:
            kinds += [
                self.one_way,
                self.split,
                self.split,
                self.etcd_down,
                self.etcd_slow,
                self.etcd_reset,
                self.deploy,
            ]
        server = self.world.servers[self.rng.choice(["n1", "n2"])]
        kind = self.rng.choice(kinds)
        self.world.events.append(f"{self.world.now:6.2f} FAULT {kind.__name__} {server.name}")
        kind(server)

    def later(self, repair: Callable[[], None]) -> None:
        """Schedule the repair, sometimes within the failure tolerance and sometimes after it."""
        longest = 4 + 2 * self.world.settings["n1"].timing.standby_timeout
        self.undo.append((self.world.now + self.rng.random() * longest, repair))

    def repair(self, now: float) -> None:
        """Run the repairs that are due."""
        for one in [one for one in self.undo if one[0] <= now]:
            self.undo.remove(one)
            one[1]()

    def cancel(self, now: float) -> None:
        """Cancel waiting commits, which clients then see succeed. The agents cover this while heartbeats arrive."""
        servers = self.world.servers.values()
        if not all(one.alive and one.engine is not None and one.engine.silent_for(now) <= 1 for one in servers):
            self.heartbeats_missing_at = now
        for server in servers:
            seen = server.engine.observation if server.engine is not None else None
            waited = min(now - self.heartbeats_missing_at, seen.not_streaming_for if seen is not None else 0)
            if server.postgres is Postgres.PRIMARY and waited > CLIENT_TIMEOUT_SECONDS:
                self.world.acknowledged |= set(server.pending)
                server.pending.clear()

    def kill(self, server: Server) -> None:
        if server.alive:
            server.stop(clean=False)

    def power(self, server: Server) -> None:
        server.lose_power()
        server.on_at = self.world.now + 1 + self.rng.random() * 10

    def freeze(self, server: Server) -> None:
        if server.on:
            server.frozen = True
            self.later(lambda: setattr(server, "frozen", False))

    def agent(self, server: Server) -> None:
        if server.engine is not None:
            self.world.stop_agent(server, self.rng.random() * 5)

    def cables(self, server: Server) -> None:
        some = set(self.rng.sample(LINKS, self.rng.randint(1, 4)))
        server.cut |= some
        self.later(lambda: server.cut.difference_update(some))

    def all_cables(self, server: Server) -> None:
        server.cut |= set(LINKS)
        self.later(server.cut.clear)

    def clients(self, server: Server) -> None:
        server.cut.add("clients")
        self.later(lambda: server.cut.discard("clients"))

    def witness(self, _server: Server) -> None:
        self.world.vote_on = False
        self.later(lambda: setattr(self.world, "vote_on", True))

    def device(self, server: Server) -> None:
        server.device = self.rng.choice(["refuses", "hangs", "lies"])
        self.later(lambda: setattr(server, "device", "good"))

    def disk(self, server: Server) -> None:
        server.healthy = False
        self.later(lambda: setattr(server, "healthy", True))

    def switchover(self, server: Server) -> None:
        server.requested = "switchover" if server.record.role is Role.PRIMARY else ""

    def operator(self, server: Server) -> None:
        """The operator sees that the peer is powered off and requests a failover, accepting any data loss."""
        if not self.world.peer(server).on and not self.world.accepts_writes(server):
            server.requested = "failover"
            self.later(lambda: setattr(server, "wanted", ""))

    def one_way(self, server: Server) -> None:
        server.deaf = True
        self.later(lambda: setattr(server, "deaf", False))

    def split(self, server: Server) -> None:
        """The nodes lose each other, and both reach etcd. The witness does not see this one, so both claim."""
        some = {"heartbeat", "replication", "relay"}
        server.cut |= some
        self.later(lambda: server.cut.difference_update(some))

    def etcd_down(self, _server: Server) -> None:
        self.world.etcd.on = False
        self.later(lambda: setattr(self.world.etcd, "on", True))

    def etcd_slow(self, _server: Server) -> None:
        self.world.etcd.latency = 5.0
        self.later(lambda: setattr(self.world.etcd, "latency", 0.1))

    def etcd_reset(self, _server: Server) -> None:
        self.rng.choice([self.world.etcd.wipe, self.world.etcd.roll_back])()

    def deploy(self, server: Server) -> None:
        """A deploy turns etcd off on one node, and later on again."""

        def configure(*, on: bool) -> None:
            self.world.settings[server.name] = replace(self.world.settings[server.name], uses_etcd=on)
            if server.engine is not None:
                self.world.stop_agent(server, 0.3)

        configure(on=False)
        self.later(lambda: configure(on=True))

    def bad_network(self, _server: Server) -> None:
        self.world.loss = 0.6
        self.later(lambda: setattr(self.world, "loss", 0.02))


def _run_faults(world: World, rng: random.Random, rejoins: list[Rejoin]) -> None:
    faults = Faults(world, rng, world.settings["n1"].uses_etcd)
    due = world.now
    for now in world.run(FAULT_SECONDS):
        if now >= due:
            due = now + rng.expovariate(1 / 3)
            for _number in range(rng.choice([1, 1, 1, 2])):
                faults.inject()
        faults.repair(now)
        faults.cancel(now)
        for rejoin in rejoins:
            rejoin.step()
        if rng.random() < 0.005:
            world.rebuild(world.servers[rng.choice(["n1", "n2"])])
    faults.repair(now=float("inf"))
    for server in world.servers.values():
        server.requested = ""


def _redundant(world: World) -> bool:
    """Return whether one node accepts writes, the other may take over, and no commit is missing."""
    primaries = [server for server in world.servers.values() if world.accepts_writes(server)]
    standbys = [server for server in world.servers.values() if server.record.eligible and server.engine is not None]
    key = world.etcd.past[-1].key
    if world.settings["n1"].uses_etcd and not all(
        key
        and key.store == one.record.store
        and not key.taken
        and (key.term, key.dropped) < (one.record.term, one.record.admission)
        for one in standbys
    ):
        return False
    return len(primaries) == 1 and len(standbys) == 1 and world.acknowledged <= set(primaries[0].log)


def play(seed: int, *, strict: bool, fencing: bool, vote: bool, etcd: bool = False) -> Outcome:
    """Run one history.

    Odd seeds have the default failure tolerance, even ones the lowest. Two in five have the automatic rejoin, and there
    the operator ends up rebuilding a former primary only if it asks for that.
    """
    world = World(seed, strict=strict, fencing=fencing, vote=vote, etcd=etcd, tolerance=5 if seed % 2 else 1)
    rejoins = [Rejoin(world, server) for server in world.servers.values() if seed % 5 in (2, 3)]
    try:
        for _now in world.run(5):
            pass
        _run_faults(world, random.Random(-seed - 1), rejoins)
        world.events.append(f"{world.now:6.2f} REPAIRED")
        for _now in world.run(RECOVERY_SECONDS):
            for rejoin in rejoins:
                rejoin.step()
            automatic = [one.server.name for one in rejoins if one.server.record.was_primary and one.state != WAITING]
            for server in world.servers.values():
                if server.record.role is Role.OUT and server.name not in automatic:
                    world.rebuild(server)
            if _redundant(world):
                return Outcome(world)
    except InvariantError as broken:
        return Outcome(world, str(broken))
    return Outcome(world, "the faults are repaired, and the cluster is not redundant")
