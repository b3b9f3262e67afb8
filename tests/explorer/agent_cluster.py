# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What two nodes with pgha-agent do by themselves: PostgreSQL, the network, the witness, fencing and etcd.

Clients commit whenever a node would acknowledge it. That is the worst case for any number of commits, so a node's data
is two flags and not a log.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, NamedTuple

from ansible_collections.pgha.cluster.plugins.module_utils.agent import state_files
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.scheduler import (
    EXECUTED_ACTIONS,
    FENCING,
    PREEMPTING,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core import arbitration
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.arbitration import Entry, Kind, Reply, Seen
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    FenceStatus,
    PeerState,
    Postgres,
    Proof,
    Role,
    StateRecord,
    Witness,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown

from .agent_process import Process, Settings, Tick

NAMES = ("n1", "n2")
NOTHING, OLD, CURRENT = range(3)
"""Which recent datagram of its peer an agent has read: none, one from before the last revocation, or a later one."""
OFF, SET, IN_EFFECT, PROVEN = range(4)
"""The stages of synchronous replication."""
PRIMARY, STANDBY, STOPPED = Postgres.PRIMARY, Postgres.STANDBY, Postgres.STOPPED
LOST = Unknown("it is lost")


class Configuration(NamedTuple):
    """What the inventory chooses."""

    strict: bool = False
    fencing: bool = False
    vrrp: bool = False
    etcd: bool = False
    subscribes: bool = False


class Node(NamedTuple):
    """One node.

    :ivar past: the earlier contents of its state file, to which a fault can revert it.
    :ivar broken: the parts that the current faults affect.
    :ivar lacks: it lacks an acknowledged commit.
    :ivar ahead: it has WAL that the peer lacks.
    :ivar abandoned: that WAL has acknowledged commits, whose loss the operator has accepted.
    :ivar heartbeat: the last one that its agent sent, and what it had read by then.
    :ivar action: what its agent has started, and what has not had its effect yet. Likewise ``fencing``.
    """

    record: StateRecord
    promoted: bool
    past: frozenset[StateRecord] = frozenset()
    broken: frozenset[str] = frozenset()
    on: bool = True
    postgres: Postgres = STOPPED
    clean: bool = False
    sync: int = OFF
    lacks: bool = False
    ahead: bool = False
    abandoned: bool = False
    seen: Seen | Unknown = LOST
    agent: Process | None = None
    read: int = NOTHING
    heartbeat: tuple[PeerState, int] | None = None
    action: Action | None = None
    fencing: Action | None = None
    fenced: FenceStatus = FenceStatus.NOT_REQUESTED
    reply: Reply | None = None
    requested: str = ""
    rejoin_due: bool = False

    @property
    def alive(self) -> bool:
        return self.on and "cpu" not in self.broken

    @property
    def active(self) -> bool:
        """Its agent is running."""
        return self.agent is not None and "cpu" not in self.broken

    def stopped(self, *, clean: bool = False) -> Node:
        """Stop PostgreSQL. A primary that crashes leaves WAL that it has not sent."""
        if self.postgres is STOPPED:
            return self
        ahead = self.ahead or (self.postgres is PRIMARY and not clean)
        return self._replace(postgres=STOPPED, clean=clean, ahead=ahead, sync=IN_EFFECT if self.sync else OFF)

    def without_agent(self) -> Node:
        """Reset the fields from ``agent`` on."""
        return Node(*self[: self._fields.index("agent")])._replace(sync=min(self.sync, IN_EFFECT))

    def powered_off(self) -> Node:
        record, *past = (replace(one, boot="earlier") for one in (self.record, *self.past))
        node = self.stopped().without_agent()
        return node._replace(on=False, record=record, past=frozenset(past), broken=self.broken - {"cpu", "clock"})

    def storing(self, record: StateRecord | None) -> Node:
        if record is None or record == self.record:
            return self
        return self._replace(record=record, past=self.past and self.past | {self.record})


class World(NamedTuple):
    """Both nodes and etcd.

    :ivar enrolments: makes the identity of each store unique, as the session counter does.
    :ivar damage: the safety property that a step has broken.
    """

    n1: Node
    n2: Node
    etcd: Entry = Entry("cluster")
    enrolments: int = 0
    damage: str = ""

    def pair(self, side: int) -> tuple[Node, Node]:
        """Return a node and its peer."""
        return (self.n2, self.n1) if side else (self.n1, self.n2)

    def put(self, side: int, node: Node, peer: Node | None = None) -> World:
        peer = peer or self.pair(side)[1]
        return World(peer, node, *self[2:]) if side else World(node, peer, *self[2:])


Event = tuple[str, World]


def linked(node: Node, peer: Node, link: str) -> bool:
    return link not in node.broken and link not in peer.broken and node.alive and peer.alive


def streams(primary: Node, standby: Node) -> bool:
    roles = primary.postgres is PRIMARY and standby.postgres is STANDBY
    return roles and not standby.ahead and "data" not in standby.broken and linked(primary, standby, "replication")


def writes(node: Node) -> bool:
    return node.postgres is PRIMARY and node.alive and "data" not in node.broken


def acknowledges(node: Node, peer: Node) -> bool:
    return writes(node) and (node.sync < IN_EFFECT or (streams(node, peer) and not node.ahead))


def hears(node: Node, peer: Node) -> bool:
    return peer.heartbeat is not None and node.active and "input" not in node.broken and linked(node, peer, "heartbeat")


def commit(world: World) -> World:
    """Let the clients of each primary commit."""
    for side in (0, 1):
        node, peer = world.pair(side)
        if writes(node):
            alone = node.sync < IN_EFFECT
            if alone and not peer.lacks:
                world = world.put(side, node._replace(ahead=True), peer._replace(lacks=True))
            elif not node.ahead and (alone or not streams(node, peer)):
                world = world.put(side, node._replace(ahead=True))
    return world


class Cluster:
    """The steps that need neither a fault nor the operator."""

    def __init__(self, configuration: Configuration) -> None:
        self.configuration = configuration
        self._processes: dict[Any, Process] = {}

    def start_agent(self, world: World, side: int, found: StateRecord | None = None) -> World:
        """Start or restart an agent, and boot its node if that is off.

        :param found: what the state file holds in place of the last record.
        """
        (node, peer), name, given = world.pair(side), NAMES[side], self.configuration
        copy = state_files.Stored(node.record, name) if node.on else LOST
        record = state_files.current_record(state_files.Stored(found or node.record, name), copy, name)
        assert isinstance(record, StateRecord)
        settings = Settings(
            name, NAMES[1 - side], given.strict, given.fencing, given.etcd and "deploy" not in node.broken
        )
        agent = Process.start(self._processes, settings, record, world.enrolments)
        node = node.without_agent()._replace(on=True, record=record, agent=agent)
        return world.put(side, node, _has_read(peer, NOTHING))

    def events(self, world: World) -> Iterator[Event]:
        """Yield what can happen before more time passes, in the usual order."""
        for step in (
            self._tick,
            self._receive,
            self._execute,
            self._replicate,
            self._ask_etcd,
            self._fence,
            self._rejoin,
        ):
            for side in (0, 1):
                if event := step(world, side):
                    yield f"{NAMES[side]} {event[0]}", commit(event[1])

    def wait(self, world: World) -> World:
        """Let one period pass."""
        nodes = []
        for node, peer in (world.pair(0), world.pair(1)):
            if node.agent is None or "clock" in node.broken:
                nodes.append(_has_read(node, NOTHING))
                continue
            # pylint: disable-next=arguments-out-of-order
            contact = hears(node, peer) and hears(peer, node) and node.read > NOTHING and peer.read > NOTHING
            # A client cancels a commit that has waited for a whole period, and sees it succeed.
            cancelled = (
                contact and writes(peer) and peer.agent is not None and peer.agent.stalled and not streams(peer, node)
            )
            later = node._replace(
                agent=node.agent.wait(contact, not node.alive), lacks=node.lacks or (cancelled and not peer.lacks)
            )
            nodes.append(later if hears(node, peer) else _has_read(later, NOTHING))
        return world.put(0, *nodes)

    def boots(self, world: World) -> Iterator[Event]:
        """Yield the boot of a fenced node."""
        for side in (0, 1):
            node = world.pair(side)[0]
            if not node.on and not node.broken & {"power", "agent"}:
                yield f"{NAMES[side]} boots", self.start_agent(world, side)

    def _witness(self, node: Node, peer: Node) -> Witness:
        if "witness" in node.broken:
            return Witness.SILENT
        if self.configuration.vrrp:
            # keepalived advertises only while its agent passes the check.
            if linked(node, peer, "vrrp") and peer.agent is not None and (peer.heartbeat or writes(peer)):
                return Witness.ALIVE
            return Witness.SILENT if "clients" in node.broken else Witness.GONE
        reached = peer.alive and peer.postgres is not STOPPED and not peer.broken & {"witness", "relay"}
        return Witness.ALIVE if reached else Witness.GONE

    def _poll(self, agent: Process, node: Node, peer: Node) -> Tick:
        primary = node.postgres is PRIMARY
        streaming = streams(node, peer) if primary else streams(peer, node)
        sync = OFF if node.action is Action.DISABLE_SYNC else node.sync
        hangs = peer.postgres is PRIMARY and {"agent", "data"} <= peer.broken and linked(node, peer, "replication")
        tick: Tick = agent.tick(
            "state" not in node.broken,
            postgres=Postgres.STARTING if node.action is Action.START_PRIMARY else node.postgres,
            healthy=not (primary and "data" in node.broken),
            # Ping targets are optional with a witness host.
            clients_reachable="clients" not in node.broken if self.configuration.vrrp else None,
            streaming=streaming,
            sync_active=(False, None, None, True)[sync] if primary else None,
            caught_up=streaming and sync == PROVEN and not node.ahead,
            received=int(node.postgres is STANDBY and peer.clean and not peer.ahead),
            clean=node.clean,
            orphaned=self.configuration.subscribes and node.promoted and node.postgres is STOPPED and not node.clean,
            ran_as_primary=node.promoted and node.postgres is STOPPED,
            answers=peer.postgres is not STOPPED
            and (linked(node, peer, "heartbeat") or linked(node, peer, "replication")),
            peer_hangs_for=60.0 if hangs or "probe" in node.broken else 0.0,
            witness=self._witness(node, peer),
            fenced=node.fenced,
            requested=node.requested,
            reply=node.reply,
        )
        return tick

    def _tick(self, world: World, side: int) -> Event | None:
        node, peer = before = world.pair(side)
        if node.agent is None or not node.alive:
            return None
        tick = self._poll(node.agent, node, peer)
        heartbeat = (tick.heartbeat, node.read) if tick.heartbeat else None
        if (tick.process, heartbeat, tick.rejoin_due) != (node.agent, node.heartbeat, node.rejoin_due):
            node = node._replace(agent=tick.process, heartbeat=heartbeat, rejoin_due=tick.rejoin_due)
        node, peer = node.storing(tick.stored), _has_read(peer, OLD) if tick.revoked else peer
        decision = tick.decision
        if decision is not None and decision.action is not Action.NOTHING:
            node = _begin(node, peer, decision.action, tick.in_fence_delay)
            if decision.proof is Proof.OPERATOR and node.lacks:
                node, peer = node._replace(lacks=False), peer._replace(abandoned=True)
            if node.record.term != before[0].record.term or decision.action is Action.CANCEL_OFFER:
                node = node._replace(requested="")
        if (node, peer) == before:
            return None
        text = f"decides: {decision.action} ({decision.reason})" if decision else "cannot write its state file"
        return text, world.put(side, node, peer)

    def _receive(self, world: World, side: int) -> Event | None:
        node, peer = world.pair(side)
        if node.agent is None or peer.heartbeat is None or not hears(node, peer):
            return None
        heartbeat, answers = peer.heartbeat
        if answers == NOTHING:
            return None if node.read == CURRENT else ("reads a datagram", world.put(side, node._replace(read=CURRENT)))
        agent, stored = node.agent.receive(heartbeat, answers == CURRENT, "state" not in node.broken)
        if agent is node.agent and node.read == CURRENT:
            return None
        node = node._replace(
            agent=agent, read=CURRENT, fenced=node.fenced if node.fencing else FenceStatus.NOT_REQUESTED
        )
        return "accepts a heartbeat", world.put(side, node.storing(stored))

    def _execute(self, world: World, side: int) -> Event | None:
        node, peer = world.pair(side)
        if (action := node.action) is None or not node.alive:
            return None
        node = node._replace(action=None)
        if action in (Action.STOP, Action.OFFER):
            node = node.stopped(clean=action is Action.OFFER and writes(node))
        elif action is Action.START_PRIMARY:
            node = node._replace(postgres=PRIMARY if node.promoted else STANDBY, clean=False)
        elif action is Action.START_STANDBY:
            node = node._replace(postgres=STANDBY, promoted=False, clean=False, sync=OFF)
        elif action is Action.PROMOTE:
            sync = IN_EFFECT if self.configuration.strict else OFF
            node = node._replace(postgres=PRIMARY, promoted=True, clean=False, ahead=True, sync=sync)
        elif node.postgres is PRIMARY:
            node = node._replace(sync=OFF if action is Action.DISABLE_SYNC else PROVEN if node.sync else SET)
        return f"executes: {action}", world.put(side, node, peer)

    def _replicate(self, world: World, side: int) -> Event | None:
        node, peer = world.pair(side)
        if not peer.ahead or peer.sync < IN_EFFECT or not streams(peer, node):
            return None
        return "catches up", world.put(side, node._replace(lacks=peer.lacks), peer._replace(ahead=False))

    def _ask_etcd(self, world: World, side: int) -> Event | None:
        node, peer = world.pair(side)
        agent, entry = node.agent, world.etcd
        if agent is None or not agent.settings.uses_etcd or not node.alive or "etcd" in node.broken:
            return None
        if "witness" in node.broken and not linked(node, peer, "heartbeat"):
            return None
        request = agent.request
        if request.kind is Kind.ENROL and node.reply is not None and node.reply.request == request:
            return None
        seen = arbitration.baseline(request.store, node.seen, in_contact=agent.in_contact)
        reply, wanted = arbitration.resolve(request, entry, seen)
        if wanted is not None and wanted != entry.key:
            entry = Entry(entry.cluster, entry.revision + 1, wanted)
        seen = arbitration.after_reply(reply, entry.revision, node.seen)
        if "replies" not in node.broken and (reply, seen) != (node.reply, node.seen):
            node = node._replace(reply=reply, seen=seen)
        elif entry is world.etcd:
            return None
        world = world._replace(etcd=entry, enrolments=world.enrolments + (request.kind is Kind.ENROL))
        return f"asks etcd to {request.kind}: {reply.outcome}", world.put(side, node)

    def _fence(self, world: World, side: int) -> Event | None:
        node, peer = world.pair(side)
        if node.fencing is None or not node.alive:
            return None
        if node.fencing is Action.FENCE and peer.on and not peer.broken & {"bmc", "honesty"}:
            return "powers its peer off", world.put(side, node, peer.powered_off())
        failed = FenceStatus.FAILED if node.fencing is Action.FENCE else FenceStatus.NOT_REQUESTED
        fenced = FenceStatus.OFF if _seems_off(node, peer) else failed
        return f"has the fencing result: {fenced}", world.put(side, node._replace(fencing=None, fenced=fenced))

    def _rejoin(self, world: World, side: int) -> Event | None:
        node, peer = world.pair(side)
        if not node.rejoin_due or node.agent is None or node.postgres is not STOPPED or "state" in node.broken:
            return None
        if not writes(peer) or not linked(node, peer, "replication") or node.record.role is not Role.OUT:
            return None
        if node.abandoned or (peer.lacks and not node.lacks):
            world = world._replace(damage="the rejoin discards an acknowledged commit")
        agent = node.agent.join()
        node = node._replace(agent=agent, promoted=False, ahead=False, rejoin_due=False).storing(agent.record)
        return "is rewound", world.put(side, node)


def _has_read(node: Node, at_most: int) -> Node:
    if node.read <= at_most:
        return node
    return node._replace(
        read=at_most, heartbeat=node.heartbeat and (node.heartbeat[0], min(node.heartbeat[1], at_most))
    )


def _seems_off(node: Node, peer: Node) -> bool:
    responds = linked(node, peer, "heartbeat") or linked(node, peer, "replication")
    return "bmc" not in peer.broken and (not peer.on or ("honesty" in peer.broken and not responds))


def _begin(node: Node, peer: Node, action: Action, in_fence_delay: bool) -> Node:
    """Do what the scheduler does. A call of a fence device that would change nothing is left out."""
    if action in FENCING:
        queries = action is Action.CHECK_POWER or in_fence_delay
        futile = queries or (node.fenced is FenceStatus.FAILED and bool(peer.broken & {"bmc", "honesty"}))
        if node.fencing or (futile and not _seems_off(node, peer)):
            return node
        if queries:
            return node._replace(fencing=Action.CHECK_POWER)
        return node._replace(fencing=action, fenced=FenceStatus.IN_PROGRESS)
    preempts = action in PREEMPTING or (node.action, action) == (Action.ENABLE_SYNC, Action.DISABLE_SYNC)
    return node._replace(action=action) if action in EXECUTED_ACTIONS and (preempts or not node.action) else node
