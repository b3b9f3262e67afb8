# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults, bounds and properties of the search for pgha-agent. See docs/testing.md.

The cluster takes its steps in a fixed order until it has settled, and then any fault or repair can happen. A *race*
departs from that at any step: a fault or repair strikes early, or another step goes first.
"""

import functools
from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.arbitration import Entry
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.decide import FAILOVER, SWITCHOVER
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Action, Role, StateRecord

from .agent_cluster import (
    IN_EFFECT,
    LOST,
    NAMES,
    OFF,
    Cluster,
    Configuration,
    Event,
    Node,
    World,
    acknowledges,
    commit,
    writes,
)
from .agent_process import BOOT
from .search import Step

LASTING = {
    "power cut": "power",
    "freeze": "cpu",
    "freeze with a stopped clock": "cpu clock",
    "stopped agent": "agent",
    "failing state writes": "state",
    "failing data disk": "data",
    "hung disk": "agent data",
    "probe that wrongly finds a hang": "probe",
    "isolation": "heartbeat replication vrrp witness clients",
    "partition": "heartbeat replication vrrp",
    "partition with a blind witness": "heartbeat replication vrrp relay",
    "lost heartbeats": "input",
    "lost replication": "replication",
    "lost witness": "witness",
    "lost public network": "clients vrrp",
    "dead BMC": "bmc",
    "lying BMC": "honesty",
    "lost etcd": "etcd",
    "lost etcd replies": "replies",
    "deploy without etcd": "deploy",
}
"""The faults that last until their repair, and the parts of a node that each one breaks."""
MOMENTARY = (
    "crash",
    "lost record",
    "reverted record",
    "lost etcd.json",
    "wiped etcd",
    "reverted etcd",
    SWITCHOVER,
    FAILOVER,
)
SYMMETRIC = ("partition", "lost replication", "wiped etcd", "reverted etcd")
LONGEST_RUN = 500
TRIAL = frozenset({"power", "trial"})


def faults_of(configuration: Configuration) -> tuple[str, ...]:
    """Return the faults that apply. A lying BMC is a documented limit, and only some searches have it."""
    needs = {"etcd": configuration.etcd, "BMC": configuration.fencing, "public": configuration.vrrp}
    needs |= {"blind": not configuration.vrrp, "lying": False}
    return tuple(kind for kind in (*LASTING, *MOMENTARY) if all(has for word, has in needs.items() if word in kind))


class State(NamedTuple):
    """A world, and what is left of the bounds.

    :ivar lasting: each fault that is not repaired, with its node.
    :ivar only: describes the fault while there has been just one.
    """

    world: World
    faults: int
    races: int
    lasting: frozenset[tuple[str, int]] = frozenset()
    only: str = ""


class AgentModel:
    """Implements :class:`.search.Model`, from a redundant cluster with the primary n1.

    :param kinds: only these faults. One that ends with "on n1" strikes only there.
    """

    def __init__(self, configuration: Configuration, faults: int, races: int, kinds: tuple[str, ...] = ()) -> None:
        self._cluster, self._strict = Cluster(configuration), configuration.strict
        places = (kind.partition(" on ") for kind in kinds or faults_of(configuration))
        self._kinds = {
            kind: (NAMES.index(name),) if name else (0,) if kind in SYMMETRIC else (0, 1) for kind, _at, name in places
        }
        self._next = functools.cache(self._usual_step)
        self._settled: dict[World, Event] = {}
        records = [StateRecord(1, role, BOOT) for role in (Role.PRIMARY, Role.STANDBY)]
        first, second = (Node(record, record.role is Role.PRIMARY, frozenset({record})) for record in records)
        world = World(first._replace(sync=IN_EFFECT if self._strict else OFF), second)
        # The primary's agent starts twice, so that there is an earlier admission.
        for side in (1, 0, 0):
            world = self.settle(self._cluster.start_agent(world, side))[1]
        # The primary rewrites the key after this snapshot, and both nodes see that.
        self._snapshot = world.etcd
        world = self.settle(world._replace(etcd=replace(world.etcd, revision=world.etcd.revision + 1)))[1]
        assert world.n2.record.eligible
        self._initial = State(world, faults, races)

    def _usual_step(self, world: World) -> Event | None:
        if event := next(self._cluster.events(world), None):
            return event
        later = self._cluster.wait(world)
        return ("time passes", later) if later != world else next(self._cluster.boots(world), None)

    def settle(self, world: World) -> Event:
        """Take the usual steps until nothing changes, the steps repeat, or a property is broken."""
        path: dict[World, str] = {}
        while (known := self._settled.get(world)) is None:
            if world in path or self._problem(world) or (event := self._usual_step(world)) is None:
                known = "", world
                break
            path[world], world = event
            assert len(path) < LONGEST_RUN, list(path.values())
        for earlier, text in reversed(path.items()):
            if "decides: nothing" not in text:
                known = f"{text}; {known[0]}", known[1]
            self._settled[earlier] = known
        return known

    def initial(self) -> State:
        return self._initial

    def steps(self, state: State) -> Iterator[Step[State]]:
        world = state.world
        text, settled = self.settle(world)
        if settled == world:
            yield from self._interventions(state)
        elif not state.races:
            yield Step(text, state._replace(world=settled))
        if state.races and (usual := self._next(world)):
            yield Step(usual[0], state._replace(world=usual[1]))
            raced = state._replace(races=state.races - 1)
            yield from self._interventions(raced)
            for text, other in (*self._cluster.events(world), *self._cluster.boots(world)):
                if other != usual[1]:
                    yield Step(text, raced._replace(world=other))

    def _interventions(self, state: State) -> Iterator[Step[State]]:
        for kind, side in sorted(state.lasting):
            lasting = state.lasting - {(kind, side)}
            world = commit(self.repair(state.world, kind, side, lasting))
            only = state.only and f"{state.only}, repaired"
            yield Step(
                f"REPAIR: {kind} on {NAMES[side]}", state._replace(world=world, lasting=lasting, only=only), False
            )
        for kind in self._kinds if state.faults else ():
            for side in self._kinds[kind]:
                lasting = state.lasting | {(kind, side)} if kind in LASTING else state.lasting
                only = f"{('primary', 'standby')[side]}: {kind}" if state.faults == self._initial.faults else ""
                for detail, world in self.inject(state.world, kind, side):
                    after = State(
                        commit(self._pruned(world, state.faults - 1)), state.faults - 1, state.races, lasting, only
                    )
                    yield Step(f"FAULT: {kind} on {NAMES[side]} {detail}", after, False)

    def _pruned(self, world: World, faults: int) -> World:
        """Without a fault that could revert to them, the earlier records only keep equal states apart."""
        if faults and "reverted record" in self._kinds:
            return world
        return world.put(0, *(node._replace(past=frozenset()) for node in world.pair(0)))

    def inject(self, world: World, kind: str, side: int) -> Iterator[Event]:
        """Yield each way in which a fault can strike."""
        node, peer = world.pair(side)
        if kind in LASTING:
            yield from self._break(world, frozenset(LASTING[kind].split()), side)
        elif kind in ("wiped etcd", "reverted etcd"):
            yield "", world._replace(etcd=self._snapshot if kind == "reverted etcd" else Entry(world.etcd.cluster))
        elif kind in ("lost record", "reverted record", "lost etcd.json"):
            yield from self._replace_file(world, kind, side)
        elif kind == "crash" and node.alive:
            yield "", world.put(side, node.stopped())
        elif node.active and (writes(node) if kind == SWITCHOVER else not (peer.on or acknowledges(node, peer))):
            yield "", world.put(side, node._replace(requested=kind))

    def _break(self, world: World, parts: frozenset[str], side: int) -> Iterator[Event]:
        node = world.pair(side)[0]
        if parts <= node.broken or ("cpu" in parts and not node.alive):
            return
        node = node.powered_off() if "power" in parts else node.without_agent() if "agent" in parts else node
        world = world.put(side, node._replace(broken=node.broken | parts))
        yield "", self._cluster.start_agent(world, side) if "deploy" in parts and node.active else world

    def repair(self, world: World, kind: str, side: int, lasting: frozenset[tuple[str, int]]) -> World:
        """End every fault of a node except the lasting ones, and start what they had stopped."""
        node = world.pair(side)[0]
        broken = node.broken & {part for other, on in lasting if on == side for part in LASTING[other].split()}
        node = node._replace(broken=broken)
        starts = (node.agent is None or "deploy" in kind) and not broken & {"power", "agent", "cpu"}
        return self._cluster.start_agent(world.put(side, node), side) if starts else world.put(side, node)

    def _replace_file(self, world: World, kind: str, side: int) -> Iterator[Event]:
        """An agent reads its files when it starts, so the fault includes its restart, or a reboot."""
        before, start = world.pair(side)[0], self._cluster.start_agent
        if before.broken & {"power", "agent", "cpu"}:
            return
        for how, node in (("and a restart of its agent", before), ("and a reboot", before.powered_off())):
            if kind == "lost etcd.json":
                yield how, start(world.put(side, node._replace(seen=LOST)), side)
            elif kind == "lost record":
                yield how, start(world.put(side, node.storing(StateRecord())), side)
            else:
                for record in sorted(node.past, key=repr):
                    yield f"to {record} {how}", start(world.put(side, node), side, record)

    def _without_peer(self, world: World, side: int) -> World:
        """Return where the cluster settles if a node's peer loses power now, and all else is repaired."""
        node, peer = world.pair(side)
        world = world.put(side, node, peer.powered_off()._replace(broken=TRIAL))
        return self.settle(self.repair(self._pruned(world, 0), "", side, frozenset()))[1]

    def _problem(self, world: World) -> str:
        for side in (0, 1):
            node, peer = world.pair(side)
            if self._strict and node.sync < IN_EFFECT and writes(node):
                return "a primary commits alone in strict mode"
            if not node.lacks:
                continue
            if node.action is Action.PROMOTE:
                return "a node is promoted without an acknowledged commit"
            if acknowledges(node, peer):
                return (
                    "two nodes accept writes"
                    if acknowledges(peer, node)  # pylint: disable=arguments-out-of-order
                    else "the primary lacks an acknowledged commit"
                )
            if node.record.eligible and peer.broken != TRIAL and self._problem(self._without_peer(world, side)):
                return "a node that could be promoted lacks an acknowledged commit"
        return world.damage

    def violation(self, state: State) -> str:
        return self._problem(state.world)

    def single_fault(self, state: State) -> str:
        return state.only

    def accepts_writes(self, state: State) -> bool:
        """Only a settled cluster counts, with one primary that clients reach.

        In strict mode its commits may wait while the fault lasts. Afterwards the next failover must work too.
        """
        world = state.world
        if not state.only or writes(world.n1) == writes(world.n2) or self.settle(world)[1] != world:
            return False
        side = int(writes(world.n1))
        standby, primary = world.pair(side)
        if state.lasting:
            return "clients" not in primary.broken and (self._strict or acknowledges(primary, standby))
        return acknowledges(primary, standby) and writes(self._without_peer(world, side).pair(side)[0])

    @property
    def worlds(self) -> int:
        """The number of checked worlds, including those that the usual steps only pass through."""
        return len(self._settled)
