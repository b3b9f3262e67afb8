# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The same nodes without Pacemaker and fencing, around one key in etcd. See docs/testing.md."""

import enum
import functools
import itertools
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ansible_collections.pgha.cluster.plugins.module_utils.quorum import election
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import ALONE, Data, Policy, Record

from . import ocf_model
from .etcd_node import MISSING, Agents
from .ocf_model import FIRST_SERIAL, Fault, World
from .ocf_node import PRIMARY, STANDBY, STOPPED, Inputs, Node
from .search import Step

ETCD = "*"
"""Its name in a link."""
BUDGETS = ("commits", "faults", "delays", "repairs", "story")


class Trouble(enum.StrEnum):
    """Further faults."""

    PARTED = "is cut off from another node"
    DEAF = "hears no heartbeats"
    MUTE = "sends no heartbeats"
    NO_ETCD = "cannot reach etcd"
    ONLY_ETCD = "reaches only etcd"
    WIPED = "sees etcd wiped"
    OVERRIDDEN = "has an emptied synchronous_standby_names"
    ZONE = "is lost with its zone"
    ZONE_PARTED = "is in a zone that reaches only etcd"
    # Outside the guarantee.
    ROLLED_BACK = "sees etcd rolled back"


FAULTS = (
    *(Fault.CRASH, Fault.POWER, Fault.ISOLATED, Fault.UNLINKED, Fault.UNWRITABLE, Fault.LOST, Fault.CLONED),
    *(trouble for trouble in Trouble if trouble not in (Trouble.ZONE, Trouble.ZONE_PARTED, Trouble.ROLLED_BACK)),
)


@dataclass(frozen=True)
class Bounds(ocf_model.Bounds):
    """What a search covers.

    :ivar late: what a delay can hold up. The last two are the replies from etcd, and the writes to it.
    :ivar whims: how often a standby claims a term, or a candidate gives up, for no reason.
    :ivar zones: a letter for each node.
    :ivar becomes: the number of nodes in the new policy, which they get one at a time; 0 if there is none.
    :ivar given: further faults, each with its node, that have happened before the search begins.
    """

    mode: str = "strict"
    commits: int = 1
    kinds: tuple[enum.StrEnum, ...] = FAULTS
    late: tuple[str, ...] = ("polls", "reloads", "reports", "replies", "writes")
    whims: int = 0
    zones: str = ""
    becomes: int = 0
    given: tuple[tuple[str, enum.StrEnum], ...] = ()


class Etcd(NamedTuple):
    """The rest of a state.

    :ivar key: its value, as an index into :attr:`Agents.ledgers`.
    :ivar cut: the links that are down, each as two sorted letters. Heartbeats also need ``deaf`` and ``mute``.
    :ivar held: the writes on their way: the node, the value that it expects, and the new one.
    :ivar outdated: the nodes that are still to get the new policy.
    :ivar newest: the last term whose primary the key has ever named.
    :ivar joined: a primary has had a quorum of standbys, and no other.
    :ivar broken: the property that the last acknowledgement broke.
    """

    key: int = MISSING
    whims: int = 0
    cut: frozenset[str] = frozenset()
    deaf: str = ""
    mute: str = ""
    late_reads: str = ""
    held: tuple[tuple[str, int, int], ...] = ()
    outdated: str = ""
    newest: int = 0
    joined: bool = False
    broken: str = ""

    def parts(self, one: str, other: str) -> bool:
        """Return whether a link is down."""
        return one + other in self.cut or other + one in self.cut


def _with(world: World, **changes: object) -> World:
    return world._replace(etcd=world.etcd._replace(**changes))


def _unbounded(world: World) -> World:
    """Leave out what no poll depends on, so that more results can be shared."""
    return _with(world._replace(**dict.fromkeys(BUDGETS, 0)), whims=0)


class Cluster(ocf_model.Cluster):
    """The model."""

    def __init__(self, bounds: Bounds) -> None:
        self.bounds, names = bounds, "abcde"[: max(bounds.nodes, bounds.becomes)]
        self.policy, new = (
            Policy(tuple(names[:count]), mode=bounds.mode, etcd=True, zones=tuple(bounds.zones[:count]))
            for count in (bounds.nodes, bounds.becomes or bounds.nodes)
        )
        self._old = Agents(self.policy)
        self.guards = Agents(new, self._old) if bounds.becomes else self._old
        self.records, self.ledgers = self.guards.records, self.guards.ledgers
        for name in ("_serials", "_loss", "_promotes", "_senders_heard", "_run"):
            setattr(self, name, functools.cache(getattr(self, name)))
        first = Node("a", self.guards.number(election.forced(Record(), "a", 0)), candidate=True)
        nodes = (first, *map(Node, names[1:]))
        etcd = Etcd(outdated=names if bounds.becomes else "")
        world = World(nodes, off=names[bounds.nodes :], etcd=etcd)
        for node in nodes[: bounds.nodes]:
            world = world.put(self._old.started(node, "0"))
        self._first = self._finished(self._settled(world)[1])

    def initial(self) -> World:
        """Return the cluster after its first deploy."""
        bounds, world = self.bounds, self._first
        for name, fault in bounds.given:
            world = self._settled(next(self._inject(world._replace(story=None), world.node(name), fault)))[1]
        world = world._replace(
            commits=bounds.commits, faults=bounds.faults, delays=bounds.delays, repairs=bounds.repairs
        )
        return self._finished(_with(world, whims=bounds.whims))

    def _serials(self, records: frozenset[int], ledgers: frozenset[int]) -> tuple[dict[int, int], dict[int, int]]:
        """Only the order of a term's serials matters, so this makes equivalent states equal."""
        configs = [self.records[n].config for n in records] + [self.ledgers[n].config for n in ledgers]
        versions = {config.version for config in configs}
        serials = {v: v[0] and FIRST_SERIAL + sum(o[0] == v[0] and o < v for o in versions) for v in versions}
        # A candidate's win always has the serial 0.
        serials |= {version: 0 for version in versions if not version[1]}
        return (
            {n: self.guards.with_serial(n, serials[self.records[n].config.version]) for n in records},
            {n: self.guards.ledger_with_serial(n, serials[self.ledgers[n].config.version]) for n in ledgers},
        )

    def _renumbered_world(self, world: World) -> World:
        etcd = world.etcd
        used = {etcd.key, *(node.ledger for node in world.nodes), *(n for write in etcd.held for n in write[1:])}
        records, ledgers = self._serials(frozenset(self._known_records(world.nodes)), frozenset(used - {MISSING}))
        if all(old == new for numbers in (records, ledgers) for old, new in numbers.items()):
            return world
        ledgers = ledgers | {MISSING: MISSING}
        nodes = tuple(
            node._replace(
                record=records[node.record],
                ledger=ledgers[node.ledger],
                report=node.report and node.report._replace(record=records[node.report.record]),
            )
            for node in world.nodes
        )
        held = tuple((name, ledgers[old], ledgers[new]) for name, old, new in etcd.held)
        return _with(world._replace(nodes=nodes), key=ledgers[etcd.key], held=held)

    def _renumbered(self, nodes: tuple[Node, ...], lowest: int = FIRST_SERIAL) -> tuple[Node, ...]:
        return nodes

    def _start(self, world: World, node: Node) -> World:
        return world.put(node._replace(restarts=True))

    def _delay(self, world: World, name: str, what: str) -> Iterator[Step[World]]:
        if what in self.bounds.late:
            yield from super()._delay(world, name, what)

    def _guards_of(self, world: World, name: str) -> Agents:
        return self._old if name in world.etcd.outdated else self.guards

    def _reaches(self, world: World, one: str, other: str) -> bool:
        away = world.off + world.isolated
        return one not in away and other not in away and not world.etcd.parts(one, other)

    def _senders_heard(self, name: str, away: str, etcd: Etcd) -> frozenset[str]:
        """Return the nodes whose heartbeats one gets, with itself. Each must be in the other's policy."""
        world = World((), off=away, etcd=etcd)
        listed = () if name in etcd.deaf else self._guards_of(world, name).policy.nodes
        sending = (one for one in listed if one not in etcd.mute and name in self._guards_of(world, one).policy.nodes)
        return frozenset({name, *(one for one in sending if self._reaches(world, name, one))})

    def _heard(self, world: World, node: Node) -> list[Node]:
        (heard,) = self._membership(world, node)
        return [other for other in world.nodes if other.name in heard]

    def _membership(self, world: World, node: Node) -> tuple:
        return (self._senders_heard(node.name, world.off + world.isolated, world.etcd),)

    def _can_lapse(self, world: World, node: Node) -> bool:
        return False

    def _request(self, world: World, node: Node) -> int:
        """Return what it writes to etcd now, if the key has the value that it has read."""
        inputs = self._inputs(world, node)
        if node.ledger == MISSING:
            # The one assumption about time: no report from before the loss of the key is used to create it again.
            inputs = inputs._replace(reports=self._reports_since_wipe(world, inputs))
        return self._guards_of(world, node.name).request(node, inputs)

    def _reports_since_wipe(self, world: World, inputs: Inputs) -> tuple:
        return tuple(report for report in inputs.reports if report.name not in world.late_reports)

    def _exchange(self, world: World, node: Node) -> Iterator[Step[World]]:
        """Yield its next read or write of the key, and the way to delay that."""
        name, etcd = node.name, world.etcd
        if not self._reaches(world, name, ETCD):
            return
        may_delay = world.delays and name in self.bounds.slow
        if node.ledger != etcd.key:
            if name not in etcd.late_reads:
                yield Step(f"{name} reads etcd", world.put(node._replace(ledger=etcd.key)))
                if may_delay and "replies" in self.bounds.late:
                    late = _with(world, late_reads=etcd.late_reads + name)._replace(delays=world.delays - 1)
                    yield Step(f"the replies of etcd to {name} are suspended", late, unaided=False)
        elif not any(write[0] == name for write in etcd.held) and (value := self._request(world, node)):
            yield Step(f"{name} writes to etcd", _with(world, key=value))
            if may_delay and "writes" in self.bounds.late:
                held = _with(world, held=(*etcd.held, (name, etcd.key, value)))._replace(delays=world.delays - 1)
                yield Step(f"a write of {name} to etcd is held up", held, unaided=False)

    def _work(self, world: World) -> Iterator[Step[World]]:
        """Yield the polls and reloads, or if there are none, the first start of PostgreSQL or request to etcd."""
        steps = list(super()._work(world))
        for node in world.nodes:
            if steps and not self.bounds.interleaved:
                break
            if node.name in world.off + world.late_polls:
                continue
            if node.restarts and self.guards.may_run(node, self._inputs(world, node)):
                running = self._guards_of(world, node.name).running(node, self._new_token(world, node))
                steps.append(Step(f"{node.name} starts as a standby", world.put(running)))
            else:
                steps += self._exchange(world, node)
        yield from steps

    def _settled(self, world: World) -> tuple[list[str], World]:
        """Run the polls, reloads and requests until nothing changes."""
        events, after = self._run(_unbounded(world))
        budgets = {name: getattr(world, name) for name in BUDGETS}
        return events, _with(after._replace(**budgets), whims=world.etcd.whims)

    def _run(self, world: World) -> tuple[list[str], World]:
        events = []
        while step := next(self._work(world), None):
            events.append(step.event)
            if len(events) > 1000:
                raise OverflowError("\n".join(["the nodes never settle:", *events[-20:]]))
            world = self._acknowledged(step.state)
        return events, world

    def _claimed(self, world: World, node: Node) -> World | None:
        """Return the state after its claim. One whose reply is lost is one that the candidate gives up at once."""
        name, key = node.name, world.etcd.key
        able = node.postgres is STANDBY and not node.candidate and name not in world.late_polls
        if not able or node.ledger != key or not self._reaches(world, name, ETCD):
            return None
        value = self._guards_of(world, name).claim(node, self._inputs(world, node))
        return _with(world.put(node._replace(candidate=True, ledger=value)), key=value) if value else None

    def _promotes(self, world: World, name: str) -> bool:
        """Return whether a candidate is promoted if nothing more goes wrong."""
        while True:
            world = self._settled(world)[1]
            node = world.node(name)
            donors = [other for other in world.nodes if world.streams(node, other) and other.wal != node.wal]
            if not (node.candidate and donors):
                return node.postgres is PRIMARY
            world = world.put(node._replace(wal=donors[0].wal))

    def _would_win(self, world: World, name: str) -> bool:
        return self._promotes(_unbounded(world), name)

    def _awaits_rewind(self, world: World, node: Node) -> bool:
        """Return whether it is locked out, and a node that it hears still has a primary."""
        near = (other for peer in self._heard(world, node) for other in self._heard(world, peer))
        return self.guards.is_locked_out(node) and any(other.postgres is PRIMARY for other in near)

    def _manager(self, world: World, node: Node) -> Iterator[Step[World]]:
        """Yield the claims, and what else pgha-agent or a deploy does at a time of its own.

        A claim is no whim if commits wait, the node has no primary, and it wins. That keeps the terms finite.
        """
        name, etcd = node.name, world.etcd
        whim = None
        if node.candidate and name not in world.off:
            event, after = f"{name} gives up", world.put(node._replace(candidate=False))
            if self._would_win(world, name):
                whim = after
            else:
                yield Step(event, after)
        elif claimed := self._claimed(world, node):
            event = f"{name} claims term {self.ledgers[claimed.etcd.key].term}"
            idle = not self.accepts_writes(world) and not any(other.candidate for other in world.nodes)
            orphan = idle and not any(world.streams(node, other) for other in world.primaries())
            if orphan and not self._awaits_rewind(world, node) and self._would_win(claimed, name):
                yield Step(event, claimed)
            elif not self._has_twin(world, name):
                whim = claimed
        if whim and etcd.whims:
            yield Step(f"{event}, for no reason", _with(whim, whims=etcd.whims - 1), unaided=False)
        if node.restarts and self.guards.is_locked_out(node) and name not in world.late_polls:
            yield from (Step(f"{name} is rewound", copied) for copied in self._copied(world, node))
        if name in etcd.late_reads:
            yield Step(f"the replies to {name} resume", _with(world, late_reads=etcd.late_reads.replace(name, "")))
        for write in (write for write in etcd.held if write[0] == name):
            rest = tuple(other for other in etcd.held if other != write)
            key = write[2] if write[1] == etcd.key else etcd.key
            yield Step(f"the write of {name} reaches etcd", _with(world, held=rest, key=key))
        # pgha-agent refuses to leave while its PostgreSQL is a primary.
        if name in etcd.outdated and (name in self.guards.policy.nodes or node not in world.primaries()):
            yield self._deployed(_with(world, outdated=etcd.outdated.replace(name, "")), node)

    def _deployed(self, world: World, node: Node) -> Step[World]:
        name = node.name
        if name not in self.policy.nodes:
            return Step(f"{name} is added", self._start(world.remove(name, "off"), node))
        if name not in self.guards.policy.nodes:
            return Step(f"{name} is removed", world.powered_off(node))
        return Step(f"{name} gets the new nodes", world.put(node._replace(candidate=False, ledger=MISSING)))

    def _repairs(self, world: World, node: Node) -> Iterator[tuple[str, World]]:
        name, etcd = node.name, world.etcd
        if name == "a" and (etcd.cut or etcd.deaf or etcd.mute):
            yield "the network is repaired", _with(world, cut=frozenset(), deaf="", mute="")
        if name not in world.off and node.postgres is STOPPED and not node.restarts:
            yield f"PostgreSQL on {name} is repaired", self._start(world, node)
        if name in self._guards_of(world, name).policy.nodes:
            # pgha-agent starts and rewinds PostgreSQL itself.
            yield from super()._repairs(world, node if name in world.off else node._replace(postgres=STANDBY))

    def _cuts(self, world: World, name: str, fault: enum.StrEnum) -> list[set[str]]:
        """Return each set of links that a fault can take down."""
        others = [other.name for other in world.nodes if other.name != name]
        if fault is Trouble.PARTED:
            return [{name + other} for other in others if other > name]
        if fault is Trouble.NO_ETCD:
            return [{ETCD + name}]
        side = [name, *(one for one in others if fault is Trouble.ZONE_PARTED and self.policy.share_zone(name, one))]
        return [{min(one + other, other + one) for one in side for other in others if other not in side}]

    def _inject(self, world: World, node: Node, fault: enum.StrEnum) -> Iterator[World]:
        name, etcd = node.name, world.etcd
        zone = [other for other in self.policy.nodes if self.policy.share_zone(name, other)]
        match fault:
            case Trouble.PARTED | Trouble.ONLY_ETCD | Trouble.NO_ETCD | Trouble.ZONE_PARTED:
                yield from (_with(world, cut=etcd.cut | links) for links in self._cuts(world, name, fault))
            case Trouble.DEAF if name not in etcd.deaf:
                yield _with(world, deaf=etcd.deaf + name)
            case Trouble.MUTE if name not in etcd.mute:
                yield _with(world, mute=etcd.mute + name)
            case Trouble.WIPED if name == min(set(self.policy.nodes) - set(world.off), default=""):
                yield _with(world, key=MISSING)
            case Trouble.ROLLED_BACK:
                yield _with(world, key=self._first.etcd.key)
            case Trouble.OVERRIDDEN if node.postgres is PRIMARY and name not in world.late_polls + world.unwritable:
                emptied = node.files._replace(synchronous="")
                # Until its next poll commits do not wait, and no protocol can prevent that.
                if not world.late_reloads and all(commit in world.acknowledged for commit in node.wal):
                    noticed = self._polled(world, node._replace(files=emptied, loaded=emptied))
                    yield world.put(noticed._replace(loaded=noticed.files))
            case Trouble.ZONE:
                yield functools.reduce(World.powered_off, map(world.node, zone), world)
            case Fault.LOST:
                yield world.put(node._replace(record=0, ledger=MISSING, candidate=False))
            case _:
                yield from super()._inject(world, node, fault)

    def _has_twin(self, world: World, name: str) -> bool:
        untouched = world.nodes[0].postgres is PRIMARY and world.etcd.whims == self.bounds.whims
        alike = not (self.bounds.zones or self.bounds.becomes or self.bounds.delays)
        return alike and untouched and super()._has_twin(world, name)

    def _acknowledged(self, world: World) -> World:
        """Acknowledge commits, and check the order of their terms and the number of their copies."""
        value = self.ledgers[world.etcd.key]
        if value and value.config.term > world.etcd.newest:
            world = _with(world, newest=value.config.term)
        after = world.with_acknowledgements()
        if after is world:
            return world
        for commit in set(after.acknowledged) - set(world.acknowledged):
            (node,) = (node for node in world.primaries() if commit in node.wal[node.start - 1 :])
            # The term is 0 if its record is lost.
            if 0 < self.records[node.record].config.term < after.etcd.newest:
                return _with(after, broken=f"{node.name} acknowledges commit {commit} after a later term was won")
            if after.etcd.joined and sum(commit in other.wal for other in world.nodes) < 2:
                return _with(after, broken=f"{node.name} acknowledges commit {commit} alone")
        return after

    def _finished(self, world: World) -> World:
        if not world.etcd.joined and len(self.guards.policy.nodes) > 1:
            world = _with(world, joined=any(node.loaded.synchronous for node in world.primaries()))
        return self._renumbered_world(self._tidied(world))

    def steps(self, state: World) -> Iterator[Step[World]]:
        """Yield what can happen next. Where no delay is left, the work that follows is part of the same step."""
        steps = list(self._work(state))
        if self.bounds.interleaved or not steps:
            steps += [step for node in state.nodes for step in self._events(state, node)]
        for event, world, unaided in steps:
            events, after = [], self._acknowledged(world)
            if not (after.delays or self.bounds.interleaved):
                events, after = self._settled(after)
            yield Step("\n      ".join([event, *events]), self._finished(after), unaided)

    def _loss(self, nodes: tuple[Node, ...], acknowledged: str, key: int = MISSING) -> str:
        newest = max(self.records[node.record].config.term for node in nodes)
        for node in nodes:
            if lost := [commit for commit in acknowledged if commit not in node.wal]:
                if node.postgres is PRIMARY and self.records[node.record].config.term == newest:
                    return f"{node.name} is the primary without commit {lost[0]}"
                voters = self.guards.electors_with(key, node, tuple(other for other in nodes if other is not node))
                if voters is not None:
                    return f"{node.name} could be promoted without commit {lost[0]}, with the votes of {voters}"
        return ""

    def violation(self, state: World) -> str:
        """Also, no commit is acknowledged after a later term was won, or with one copy."""
        if state.etcd.broken or not state.acknowledged:
            return state.etcd.broken
        return self._loss(tuple(Node(*node[:5]) for node in state.nodes), state.acknowledged, state.etcd.key)

    def _is_well(self, world: World, node: Node) -> bool:
        runs = node.postgres is not STOPPED or node.restarts
        troubled = world.unlinked + world.unwritable + world.etcd.deaf + world.etcd.mute
        complete = self.records[node.record].data is Data.COMPLETE
        return runs and complete and node.name not in troubled and self._reaches(world, node.name, ETCD)

    def single_fault(self, state: World) -> str:
        """Describe the fault that persists. With three nodes, any number do not matter while two nodes are well."""
        if state.story == ():
            return "nothing has failed"
        if min(len(self.policy.nodes), len(self.guards.policy.nodes)) < 3:
            return ""
        if state.story and len(state.story) == 1:
            return state.story[0]
        if len(state.nodes) != 3 or state.etcd.key == MISSING:
            return ""
        newest = max((self.records[node.record].config for node in state.nodes), key=lambda config: config.version)
        well = [node.name for node in state.nodes if self._is_well(state, node)]
        pair = any(self._reaches(state, one, other) for one, other in itertools.combinations(well, 2))
        return "two nodes are well" if pair and ALONE not in newest.quorums else ""
