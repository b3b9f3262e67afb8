# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Pacemaker cluster around the decisions of the resource agent. Node a is the first primary. See docs/testing.md."""

import enum
import functools
import itertools
import math
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from ansible_collections.pgha.cluster.plugins.module_utils.quorum import decide, election
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Data, Policy, Record

from .ocf_node import LONG, PRIMARY, STANDBY, STOPPED, Guards, Inputs, Node
from .search import Step


class Fault(enum.StrEnum):
    """What can happen to a node."""

    CRASH = "has a crashed PostgreSQL"
    STOP = "has a stopped PostgreSQL"
    POWER = "has no power"
    BMC = "has no power, nor has its BMC"
    ISOLATED = "is isolated"
    UNLINKED = "has no replication link"
    UNWRITABLE = "cannot write its record"
    LOST = "has lost its record"
    REVERTED = "has an older record, and hears the other nodes"
    OLD_REPORT = "is seen with an old report"
    CLONED = "is being cloned"
    # Shows only together with another fault, so it has searches of its own.
    DOOMED = "will die before its promotion"
    # Outside the guarantee.
    REVERTED_UNSEEN = "boots with an older record"
    UNFENCED = "has left Corosync and counts as fenced, but runs"


FAULTS = tuple(fault for fault in Fault if fault not in (Fault.DOOMED, Fault.REVERTED_UNSEEN, Fault.UNFENCED))
FIRST_SERIAL = 100
"""Above those of the first deploy, to whose records a node can be reverted."""


@dataclass(frozen=True)
class Bounds:
    """What a search covers.

    :ivar interleaved: polls and reloads happen in every order, and any event between any two. Otherwise they run in a
        fixed order until nothing changes, before the next event.
    :ivar delays: how often a node's polls, reloads or reports are suspended, at any point and for any time.
    :ivar slow: the nodes to which that can happen.
    :ivar in_order: the first fault is of the first kind, and so on.
    :ivar repairs: how many boots, starts, rewinds and ends of other faults there are.
    """

    nodes: int
    witness: bool = False
    mode: str = "sync"
    commits: int = 2
    faults: int = 2
    delays: int = 0
    slow: str = "abcde"
    interleaved: bool = False
    kinds: tuple[enum.StrEnum, ...] = FAULTS
    in_order: bool = False
    repairs: float = math.inf


class World(NamedTuple):
    """A state. From ``off`` on, each field is a set of nodes, as sorted letters.

    :ivar commits: how many are left; likewise ``faults``, ``delays`` and ``repairs``.
    :ivar story: the faults so far; None once there are too many for writes to have to resume.
    :ivar stalled: has not streamed for longer than the tolerance.
    :ivar copying: lacks WAL that the primary had when this node was cloned or rewound.
    :ivar etcd: what only the model with etcd has.
    """

    nodes: tuple[Node, ...]
    commits: int = 0
    faults: int = 0
    delays: int = 0
    repairs: float = 0
    acknowledged: str = ""
    story: tuple[str, ...] | None = ()
    off: str = ""
    fenced: str = ""
    unfenceable: str = ""
    isolated: str = ""
    unlinked: str = ""
    unwritable: str = ""
    stalled: str = ""
    copying: str = ""
    late_polls: str = ""
    late_reloads: str = ""
    late_reports: str = ""
    etcd: Any = None

    def node(self, name: str) -> Node:
        """Return a node."""
        return self.nodes[ord(name) - ord("a")]

    def put(self, node: Node) -> World:
        """Replace a node."""
        place = ord(node.name) - ord("a")
        return World((*self.nodes[:place], node, *self.nodes[place + 1 :]), *self[1:])

    def add(self, name: str, *sets: str) -> World:
        """Add a node to sets."""
        return self._replace(**{key: "".join(sorted({*getattr(self, key), name})) for key in sets})

    def remove(self, name: str, *sets: str) -> World:
        """Remove a node from sets."""
        return self._replace(**{key: getattr(self, key).replace(name, "") for key in sets})

    def primaries(self) -> list[Node]:
        """Return the nodes whose PostgreSQL is promoted."""
        return [node for node in self.nodes if node.postgres is PRIMARY]

    def partition(self, node: Node) -> list[Node]:
        """Return the members of a running node's Corosync."""
        away = self.off + self.isolated + self.fenced
        return [node] if node.name in away else [other for other in self.nodes if other.name not in away]

    def connects(self, node: Node, source: Node) -> bool:
        """Return whether a replication connection works."""
        cut = self.isolated + self.unlinked
        parted = self.etcd and self.etcd.parts(node.name, source.name)
        return source.postgres is not STOPPED and node.name not in cut and source.name not in cut and not parted

    def streams(self, node: Node, source: Node) -> bool:
        """Return whether WAL can flow. PostgreSQL refuses a standby that has diverged."""
        return node.loaded.upstream == source.name and self.connects(node, source) and source.wal.startswith(node.wal)

    def confirms(self, primary: Node, commit: str = "") -> bool:
        """Return whether enough standbys have a commit; by default, whether enough are connected."""
        needed, names = _waits_for(primary.loaded.synchronous)
        standbys = [node for node in self.nodes if node.name in names and node.loaded.confirms and commit in node.wal]
        return sum(self.streams(node, primary) for node in standbys) >= needed

    def with_acknowledgements(self) -> World:
        """Acknowledge each commit as early as PostgreSQL can, which is the worst case."""
        new = [
            commit
            for node in self.primaries()
            for commit in node.wal[node.start - 1 :]
            if commit not in self.acknowledged and self.confirms(node, commit)
        ]
        return self._replace(acknowledged="".join(sorted([*self.acknowledged, *new]))) if new else self

    def powered_off(self, node: Node) -> World:
        """Keep only what is on a node's disk."""
        world = self.put(Node(*node[:4])).add(node.name, "off")
        return world.remove(node.name, "isolated", "late_polls", "late_reloads", "late_reports")


@functools.cache
def _waits_for(setting: str) -> tuple[int, list[str]]:
    names = setting.split('"')[1::2]
    return int(setting.split()[1]) if setting.startswith("ANY") else len(names), names


class Cluster:
    """The model."""

    def __init__(self, bounds: Bounds) -> None:
        self.bounds, self.policy = bounds, Policy(tuple("abcde"[: bounds.nodes]), mode=bounds.mode)
        self.guards = Guards(self.policy)
        self.records = self.guards.records
        self._renumbered, self._loss = functools.cache(self._renumbered), functools.cache(self._loss)
        nodes = [Node(name) for name in self.policy.nodes]
        nodes[0] = Node("a", self.guards.number(election.forced(Record(), "a", 0)), candidate=True)
        self._deploy = [World(tuple(self.guards.started(node, "0") for node in nodes))]
        while step := next(self._work(self._deploy[-1]), None):
            self._deploy.append(step.state)

    def initial(self) -> World:
        """Return the cluster after its first deploy."""
        bounds, nodes = self.bounds, self._renumbered(self._deploy[-1].nodes, 0)
        return World(nodes, bounds.commits, bounds.faults, bounds.delays, bounds.repairs)

    def _renumbered(self, nodes: tuple[Node, ...], lowest: int = FIRST_SERIAL) -> tuple[Node, ...]:
        """Only the order of a term's serials matters, so this makes equivalent states equal."""
        versions = {n: self.records[n].config.version for n in self._known_records(nodes)}
        ranked = {version for version in versions.values() if version >= (election.FORCED_STEP, lowest)}
        new = {number: number for number in versions}
        for number, version in versions.items():
            if version in ranked:
                rank = sum(other[0] == version[0] and other < version for other in ranked)
                new[number] = self.guards.with_serial(number, FIRST_SERIAL + rank)
        if all(before == after for before, after in new.items()):
            return nodes
        return tuple(
            node._replace(
                record=new[node.record], report=node.report and node.report._replace(record=new[node.report.record])
            )
            for node in nodes
        )

    @staticmethod
    def _known_records(nodes: tuple[Node, ...]) -> set[int]:
        return {node.record for node in nodes} | {node.report.record for node in nodes if node.report}

    def _new_token(self, world: World, node: Node) -> str:
        used = {self.records[number].config.admitted.get(node.name) for number in self._known_records(world.nodes)}
        used.add(node.report and node.report.token)
        return next(token for token in map(str, itertools.count(1)) if token not in used)

    def _start(self, world: World, node: Node) -> World:
        return world.put(self.guards.started(node, self._new_token(world, node)))

    def _is_quorate(self, world: World, node: Node) -> bool:
        if node.name in world.off + world.fenced:
            return False
        votes = len(world.partition(node)) + (self.bounds.witness and node.name not in world.isolated)
        expected = self.bounds.nodes + self.bounds.witness
        return expected == 2 or 2 * votes > expected

    def _membership(self, world: World, node: Node) -> tuple:
        if not self._is_quorate(world, node):
            return ()
        members, pair = frozenset(other.name for other in world.partition(node)), self.bounds.nodes == 2
        # The one assumption about time: the lease of a standby without quorum ends before the primary's wait.
        leased = any(self._can_lapse(world, other) for other in world.nodes)
        alone_for = 0.0 if len(members) > 1 else self.policy.lease_seconds if leased else LONG
        return members, frozenset(world.fenced), pair and not self.bounds.witness, alone_for

    def _can_lapse(self, world: World, node: Node) -> bool:
        holds = self.policy.uses_lease and node.postgres is STANDBY and not node.lapsed
        return holds and not self._is_quorate(world, node)

    def _heard(self, world: World, node: Node) -> list[Node]:
        return world.partition(node)

    def _inputs(self, world: World, node: Node) -> Inputs:
        reports = tuple(
            [other.report for other in self._heard(world, node) if other.name != node.name and other.report]
        )
        if node.postgres is not PRIMARY:
            primaries = [(other.name, other.wal) for other in world.primaries() if world.connects(node, other)]
            return Inputs(reports, primaries=tuple(primaries))
        senders = [
            (other.name, other.end, True, 0.0, other.name not in world.copying or other.wal == node.wal)
            if world.streams(other, node) and other.loaded.confirms
            else (other.name, None, False, LONG * (other.name in world.stalled))
            for other in world.nodes
            if other.name != node.name
        ]
        return Inputs(reports, self._membership(world, node), tuple(senders))

    def _guards_of(self, world: World, name: str) -> Guards:
        return self.guards

    def _polled(self, world: World, node: Node) -> Node:
        if node.lapsed and self._is_quorate(world, node):
            node = node._replace(lapsed=False, token=node.token and self._new_token(world, node))
        after = self._guards_of(world, node.name).poll(node, self._inputs(world, node))
        if node.name in world.unwritable and after.record != node.record:
            return node
        return after._replace(report=node.report) if node.name in world.late_reports else after

    def _work(self, world: World) -> Iterator[Step[World]]:
        """Yield the reloads and polls that change something, each followed by the ways to delay it."""
        interleaved = self.bounds.interleaved
        for node in world.nodes:
            name = node.name
            if node.loaded != node.files and name not in world.late_reloads:
                yield Step(f"PostgreSQL on {name} reloads", world.put(node._replace(loaded=node.files)))
                if not interleaved:
                    yield from self._delay(world, name, "reloads")
                    return
            if name not in world.off + world.late_polls and (after := self._polled(world, node)) != node:
                yield Step(self._describe(node, after), world.put(after))
                if after.report != node.report:
                    yield from self._delay(world, name, "reports")
                if not interleaved:
                    yield from self._delay(world, name, "polls")
                    return

    def _delay(self, world: World, name: str, what: str) -> Iterator[Step[World]]:
        if world.delays and name in self.bounds.slow:
            delayed = world.add(name, f"late_{what}")._replace(delays=world.delays - 1)
            yield Step(f"the {what} of {name} are suspended", delayed, unaided=False)

    def _describe(self, before: Node, after: Node) -> str:
        if before.postgres is not after.postgres:
            return f"{after.name} polls, and is now {after.postgres}"
        return f"{after.name} polls{self.guards.describe(after.record) if before.record != after.record else ''}"

    def _postgres(self, world: World, node: Node) -> Iterator[Step[World]]:
        name = node.name
        if node.postgres is PRIMARY and world.commits:
            commit = str(self.bounds.commits - world.commits + 1)
            written = world.put(node._replace(wal=node.wal + commit))._replace(commits=world.commits - 1)
            yield Step(f"{name} writes commit {commit}", written)
        for source in world.nodes:
            if world.streams(node, source):
                if (wal := source.wal[: node.end]) != node.wal:
                    received = world.put(node._replace(wal=wal))
                    yield Step(f"{name} receives commit {wal[-1]} from {source.name}", received)
            elif name not in world.stalled + world.fenced and self._is_awaited(node, source):
                yield Step(f"{name} has not streamed for the tolerance", world.add(name, "stalled"))

    def _is_awaited(self, node: Node, source: Node) -> bool:
        return source.postgres is PRIMARY and node.name in self.records[source.record].enforced.voters

    def _manager(self, world: World, node: Node) -> Iterator[Step[World]]:
        name = node.name
        if self._can_lapse(world, node):
            yield Step(f"the lease of {name} expires", world.put(node._replace(lapsed=True)))
        if not self._is_quorate(world, node):
            return
        members = world.partition(node)
        unclean = [other for other in world.nodes if other not in members and other.name not in world.fenced]
        for other in unclean:
            if other.name not in world.unfenceable and node is members[0]:
                yield Step(f"{name} fences {other.name}", world.powered_off(other).add(other.name, "fenced"))
        busy = unclean or any(other.candidate or other.postgres is PRIMARY for other in members)
        if not busy and self.guards.has_score(node, self._inputs(world, node)):
            yield Step(f"Pacemaker chooses {name}", world.put(node._replace(candidate=True)))

    def _copied(self, world: World, node: Node) -> Iterator[World]:
        """Clone or rewind a node. The copy is as old as it can be."""
        if node.name not in world.unwritable and any(
            other is not node and world.connects(node, other) for other in world.primaries()
        ):
            record = self.guards.number(decide.rebuilt(self.records[node.record]))
            yield self._start(world, Node(node.name, record, report=node.report)).add(node.name, "copying")

    def _repairs(self, world: World, node: Node) -> Iterator[tuple[str, World]]:
        name = node.name
        for key in ("isolated", "unlinked", "unwritable"):
            if name in getattr(world, key):
                yield f"{name} is no longer {key}", world.remove(name, key)
        if name in world.off:
            # Corosync's wait_for_all keeps two nodes from fencing each other in turns.
            if self.bounds.witness or self.bounds.nodes > 2 or not world.isolated:
                yield f"{name} boots", self._start(world.remove(name, "off", "fenced", "unfenceable"), node)
        elif node.postgres is STOPPED and self.guards.is_locked_out(node):
            yield from ((f"{name} is rewound", copied) for copied in self._copied(world, node))
        elif node.postgres is STOPPED:
            yield f"PostgreSQL on {name} starts", self._start(world, node)

    def _with_older_state(self, world: World, node: Node, fault: Fault) -> Iterator[World]:
        past = [earlier.nodes[world.nodes.index(node)] for earlier in self._deploy]
        if fault is Fault.OLD_REPORT:
            yield world.put(node._replace(report=past[-1].report)).add(node.name, "late_reports")
        agreed = len({self.records[number].config.version for number in self._known_records(world.nodes)}) == 1
        known = agreed and all(
            other.report and self.records[other.record].data is Data.COMPLETE for other in world.nodes
        )
        config = self.records[node.record].config
        named = node.name in (config.primary, *config.admitted)
        heard = known and named and not (world.off or world.isolated or world.unwritable)
        for record in dict.fromkeys(earlier.record for earlier in past):
            older = node._replace(record=record)
            if fault is Fault.REVERTED_UNSEEN:
                yield world.powered_off(older)
            elif fault is Fault.REVERTED and heard:
                yield world.put(self._polled(world, older))

    def _inject(self, world: World, node: Node, fault: enum.StrEnum) -> Iterator[World]:
        match fault:
            case Fault.CRASH:
                yield world.put(node.stopped())
            case Fault.STOP if node.postgres is PRIMARY:
                elected = decide.may_be_primary(self.records[node.record], node.name)
                yield world.put(node.stopped()._replace(locked=not elected))
            case Fault.DOOMED if node.postgres is STANDBY:
                yield world.put(node._replace(doomed=True))
            case Fault.POWER:
                yield world.powered_off(node)
            # For safety, this is a power cut whose fencing has not happened yet.
            case Fault.BMC if world.story == ():
                yield world.powered_off(node).add(node.name, "unfenceable")._replace(faults=1)
            case Fault.ISOLATED | Fault.UNLINKED | Fault.UNWRITABLE:
                yield world.add(node.name, fault.name.lower())
            case Fault.LOST:
                yield world.put(node._replace(record=0))
            case Fault.REVERTED | Fault.REVERTED_UNSEEN | Fault.OLD_REPORT:
                yield from self._with_older_state(world, node, fault)
            case Fault.CLONED:
                yield from self._copied(world, node)
            case Fault.UNFENCED if node.postgres is PRIMARY:
                yield world.add(node.name, "fenced")

    def _faults(self, world: World, node: Node) -> Iterator[Step[World]]:
        role = "the primary" if node.postgres is PRIMARY else "a standby"
        # A record that cannot be written shows only at the next fault, so that one still counts as single.
        single = world.story == () or (world.story is not None and len(world.story) == 1 and world.unwritable)
        if world.unwritable and role == "a standby" and world.story and world.story[0].startswith(role):
            role = "it" if node.name in world.unwritable else "another"
        kinds = self.bounds.kinds
        for fault in (kinds[-world.faults],) if self.bounds.in_order else kinds:
            story = (*world.story, f"{role} {fault}") if single else None
            for after in self._inject(world, node, fault):
                if after != world:
                    yield Step(f"{node.name} {fault}", after._replace(faults=after.faults - 1, story=story), False)

    def _has_twin(self, world: World, name: str) -> bool:
        """Before the first fault the standbys are interchangeable."""
        return name > "b" and world.story == ()

    def _events(self, world: World, node: Node) -> Iterator[Step[World]]:
        name = node.name
        yield from self._postgres(world, node)
        yield from self._manager(world, node)
        for what in ("polls", "reloads", "reports"):
            if name in getattr(world, f"late_{what}"):
                yield Step(f"the {what} of {name} resume", world.remove(name, f"late_{what}"))
        if world.repairs:
            for event, after in self._repairs(world, node):
                yield Step(event, after._replace(story=None, repairs=world.repairs - 1), unaided=False)
        if world.faults and name not in world.off and not self._has_twin(world, name):
            yield from self._faults(world, node)

    def _tidied(self, world: World) -> World:
        """Forget what no longer matters."""
        for node in world.nodes if world.stalled or world.copying else ():
            name, sources = node.name, world.primaries()
            if name in world.stalled and not any(
                self._is_awaited(node, s) and not world.streams(node, s) for s in sources
            ):
                world = world.remove(name, "stalled")
            newest = sorted(sources, key=lambda source: self.records[source.record].config.term)[-1:]
            if name in world.copying and any(node.wal == source.wal for source in newest):
                world = world.remove(name, "copying")
        return World(self._renumbered(world.nodes), *world[1:])

    def steps(self, state: World) -> Iterator[Step[World]]:
        """Yield what can happen next."""
        steps = list(self._work(state))
        if self.bounds.interleaved or not steps:
            steps += [step for node in state.nodes for step in self._events(state, node)]
        for event, world, unaided in steps:
            yield Step(event, self._tidied(world.with_acknowledgements()), unaided)

    def _loss(self, nodes: tuple[Node, ...], acknowledged: str) -> str:
        newest = max(self.records[node.record].config.term for node in nodes)
        for node in nodes:
            if lost := [commit for commit in acknowledged if commit not in node.wal]:
                if node.postgres is PRIMARY and self.records[node.record].config.term == newest:
                    return f"{node.name} is the primary without commit {lost[0]}"
                voters = self.guards.electors(node, [other for other in nodes if other is not node])
                if voters is not None:
                    return f"{node.name} could be promoted without commit {lost[0]}, with the votes of {voters}"
        return ""

    def violation(self, state: World) -> str:
        """No node that is promoted, or could be after any further crashes, lacks an acknowledged commit."""
        return self._loss(state.nodes, state.acknowledged) if state.acknowledged else ""

    def single_fault(self, state: World) -> str:
        """Describe the fault that persists."""
        return ", and ".join(state.story or ())

    def accepts_writes(self, state: World) -> bool:
        """Return whether a primary has the standbys that its commits wait for."""
        return any(state.confirms(node) for node in state.primaries())
