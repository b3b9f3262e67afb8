# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays random histories of a Pacemaker cluster against the decisions of the resource agent.

PostgreSQL is a list of WAL records. Each node runs the steps of pgha-guard one at a time, and may die or freeze between
any two. Reports arrive late, out of order or never. Pacemaker may choose any node, whatever its score.
"""

from __future__ import annotations

import random
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace

from ansible_collections.pgha.cluster.plugins.module_utils.ocf.core import attributes, decide, election
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.core.model import (
    Data,
    Membership,
    Observation,
    Policy,
    Postgres,
    Record,
    Report,
    Sender,
)

FAULTS = (
    "crash",
    "crash",
    "stop",
    "power cut",
    "power cut",
    "freeze",
    "cut",
    "guard dies",
    "rebuild",
    "boot",
    "boot",
    "heal",
    "heal",
)
STEPS = 6
"""Of one poll of pgha-guard."""
Wal = list[int]
"""Each record has a number of its own."""


class ViolationError(AssertionError):
    """An acknowledged commit is missing on a primary."""


@dataclass
class Node:
    """One server. A power cut keeps its record, WAL and lock."""

    name: str
    record: Record = field(default_factory=Record)
    wal: Wal = field(default_factory=lambda: [0])
    locked: bool = False
    on: bool = True
    frozen: bool = False
    postgres: Postgres = Postgres.STOPPED
    token: str = ""
    candidate: bool = False
    upstream: decide.Upstream = field(default_factory=decide.Upstream)
    setting: str = ""
    loaded: str = ""
    """What the backends act on, some time after the setting was written."""
    start: int = 0
    promoted_at: int = 0
    waiting: list[int] = field(default_factory=list)
    confirmed: dict[str, int] = field(default_factory=dict)
    proof: tuple[str, int] | None = None
    since: dict[tuple[str, str], int] = field(default_factory=dict)
    stalled: dict[str, int] = field(default_factory=dict)
    steps: Iterator[None] | None = None
    score: str = attributes.NEVER
    published: list[Report] = field(default_factory=list)


def waits_for(setting: str) -> tuple[int, list[str]]:
    """Parse synchronous_standby_names."""
    names = setting.split('"')[1::2]
    return int(setting.split()[1]) if setting.startswith("ANY") else len(names), names


class Simulation:
    """One history.

    :param fenced: Pacemaker promotes only after the old primary is off or stopped, and reports nodes that are off.
        Otherwise it promotes at any time, as without fence devices.
    """

    def __init__(self, seed: int, count: int, mode: str, *, fenced: bool) -> None:
        self.random, self.fenced = random.Random(seed), fenced
        self.nodes = {name: Node(name) for name in "abcde"[:count]}
        self.policy = Policy(tuple(self.nodes), mode=mode)
        self.acknowledged: dict[int, int] = {}
        self.cut: set[frozenset[str]] = set()
        self.clock, self.promotions, self.calm = 0, 0, False
        self.stale = 0.0
        self.history: list[str] = []
        first = self.nodes["a"]
        first.record = election.forced(first.record, "a", 0)
        self.settle()

    def fail(self, text: str) -> None:
        """End the history."""
        raise ViolationError(f"{text} after: {', '.join(self.history[-40:])}")

    def reaches(self, one: Node, other: Node) -> bool:
        """Return whether a connection works."""
        return other.on and not other.frozen and frozenset((one.name, other.name)) not in self.cut

    def primaries(self) -> list[Node]:
        """Return the nodes that accept writes."""
        return [node for node in self.nodes.values() if node.postgres is Postgres.PRIMARY]

    def streams(self, standby: Node, source: Node) -> bool:
        """Return whether WAL flows. PostgreSQL refuses a standby that has diverged."""
        connected = standby.postgres is Postgres.STANDBY and standby.upstream.name == source.name
        running = source.postgres is not Postgres.STOPPED and self.reaches(standby, source) and not standby.frozen
        return connected and running and source.wal[: len(standby.wal)] == standby.wal

    def run_postgres(self, node: Node) -> None:
        """Reload, receive some WAL, or commit."""
        if self.calm or self.random.random() < 0.5:
            node.loaded = node.setting
        source = self.nodes.get(node.upstream.name)
        if source and self.streams(node, source):
            node.wal = source.wal[: len(source.wal) if self.calm else len(node.wal) + self.random.randint(1, 4)]
            if node.upstream.confirms:
                source.confirmed[node.name] = len(node.wal)
        if node.postgres is Postgres.PRIMARY:
            self.acknowledge(node)
            self.clock += 1
            node.wal = [*node.wal, self.clock]
            node.waiting.append(len(node.wal))
            self.acknowledge(node)

    def acknowledge(self, node: Node) -> None:
        """Release the commits that enough standbys have confirmed."""
        needed, names = waits_for(node.loaded)
        for end in [end for end in node.waiting if sum(node.confirmed.get(one, 0) >= end for one in names) >= needed]:
            node.waiting.remove(end)
            self.acknowledged[end - 1] = node.wal[end - 1]
            for later in (one for one in self.primaries() if one.promoted_at > node.promoted_at):
                self.must_have_all(later)

    def must_have_all(self, node: Node) -> None:
        """Check the promise."""
        lost = [place for place, number in self.acknowledged.items() if node.wal[place : place + 1] != [number]]
        if lost and self.policy.mode != "async":
            self.fail(f"{node.name} lacks the commits at {lost[:3]}")

    def reports(self, node: Node) -> dict[str, Report]:
        """Return the newest report of each node, or any older one, or none."""
        found = {}
        for other in (one for one in self.nodes.values() if one is not node and one.published):
            if not self.calm and self.random.random() < self.stale:
                found[other.name] = self.random.choice(other.published[-8:])
            elif self.reaches(node, other):
                found[other.name] = other.published[-1]
        return found

    def senders(self, node: Node, others: dict[str, Report]) -> dict[str, Sender]:
        """Return pg_stat_replication. Each poll takes three seconds."""
        found = {}
        for other in (one for one in self.nodes.values() if one is not node):
            if not (self.streams(other, node) and other.upstream.confirms):
                found[other.name] = Sender(stalled_for=node.stalled.setdefault(other.name, 0))
                node.stalled[other.name] += 3
                continue
            node.stalled[other.name] = 0
            token = others[other.name].token if other.name in others else ""
            since, flushed = node.since.setdefault((other.name, token), len(node.wal)), len(other.wal)
            found[other.name] = Sender(flushed, close=True, caught_up=flushed >= since)
        return found

    def observe(self, node: Node) -> Observation:
        """Do what pgha-guard does before a decision."""
        others, primary = self.reports(node), self.nodes.get(node.record.config.primary)
        enforced = node.record.enforced.setting
        if node.postgres is not Postgres.PRIMARY or node.loaded != enforced or node.setting != enforced:
            node.proof = None
        elif node.proof is None or node.proof[0] != repr(node.record.enforced):
            node.proof = repr(node.record.enforced), len(node.wal)
        members = frozenset(one.name for one in self.nodes.values() if one is node or self.reaches(node, one))
        gone = frozenset(one.name for one in self.nodes.values() if self.fenced and not one.on)
        asked = primary is not None and primary.postgres is Postgres.PRIMARY and self.reaches(node, primary)
        end = None if node.postgres is Postgres.PRIMARY else len(node.wal)
        return Observation(
            self.policy,
            Report(node.name, node.record, node.postgres, node.token, node.candidate, end, not node.upstream.name),
            others,
            Membership(members, gone),
            locked=node.locked,
            candidate_for=self.random.choice((0, 0, 0, 9)),
            on_timeline=primary.wal[: len(node.wal)] == node.wal if primary and asked else None,
            start=node.start,
            leased=True,
            setting=node.loaded,
            proof=node.proof[1] if node.proof else None,
            senders=self.senders(node, others) if node.postgres is Postgres.PRIMARY else {},
        )

    def guard(self, node: Node) -> Iterator[None]:
        """Run pgha-guard, with a pause after each of its steps."""
        while True:
            o = self.observe(node)
            yield
            o = replace(o, own=replace(o.own, record=decide.advance(o)))
            node.record = o.record
            yield
            stale = node.postgres is Postgres.PRIMARY and not decide.may_be_primary(o.record, node.name)
            if stale or decide.has_diverged(o):
                node.locked = True
                self.stop(node)
                return
            node.upstream = decide.upstream(o) if node.postgres is Postgres.STANDBY else decide.Upstream()
            yield
            node.setting = decide.quorum(o).setting
            yield
            if election.may_promote(o) and node.loaded == node.setting:
                self.promote(node)
            yield
            report = replace(o.own, detached=o.own.detached and not node.upstream.name)
            if node.published[-1:] != [report]:
                node.published.append(report)
            node.score = attributes.score(o)
            yield

    def promote(self, node: Node) -> None:
        """Promote PostgreSQL."""
        self.promotions += 1
        self.history.append(f"{node.name} promoted in term {node.record.term}")
        node.postgres, node.candidate, node.locked, node.upstream = Postgres.PRIMARY, False, True, decide.Upstream()
        node.start, node.promoted_at, node.confirmed, node.since = len(node.wal), self.promotions, {}, {}
        node.stalled = {}
        self.must_have_all(node)

    def stop(self, node: Node) -> None:
        """Stop PostgreSQL; pgha-guard notices that at its next observation."""
        node.postgres, node.token, node.candidate, node.steps = Postgres.STOPPED, "", False, None
        node.upstream, node.waiting, node.score = decide.Upstream(), [], attributes.NEVER

    def start(self, node: Node) -> None:
        """Start PostgreSQL, after a rewind if it is locked out and there is a primary."""
        if decide.is_locked_out(node.record, node.name, locked=node.locked):
            self.rebuild(node)
        elif node.postgres is Postgres.STOPPED:
            self.clock += 1
            node.postgres, node.token, node.steps, node.start = Postgres.STANDBY, str(self.clock), None, 0

    def rebuild(self, node: Node, *, replaced: bool = False) -> None:
        """Copy the primary as it was some time ago."""
        source = max(self.primaries(), key=lambda one: one.promoted_at, default=node)
        if source is not node and source.promoted_at == self.promotions and source.record.config.start:
            self.stop(node)
            node.record = Record() if replaced else decide.rebuilt(node.record)
            node.wal, node.locked = source.wal[: self.random.randint(1, len(source.wal))], False

    def step(self, node: Node) -> None:
        """Run one step of a node's pgha-guard."""
        node.steps = node.steps or self.guard(node)
        next(node.steps, None)

    def choose(self, node: Node) -> None:
        """Ask a node to become the primary."""
        busy = self.primaries() or any(one.candidate for one in self.nodes.values())
        if node.postgres is Postgres.STANDBY and not (busy and self.fenced):
            node.candidate = True

    def fault(self, node: Node, kind: str) -> None:
        """Do something to a node."""
        self.history.append(f"{kind} {node.name}")
        if kind in ("crash", "stop", "power cut"):
            node.locked = node.locked and not (kind == "stop" and node.postgres is Postgres.PRIMARY)
            self.stop(node)
            node.on = node.on and kind != "power cut"
        elif kind == "freeze":
            node.frozen = True
        elif kind == "cut":
            others = self.random.sample(sorted(self.nodes), self.random.randint(1, len(self.nodes)))
            self.cut |= {frozenset((node.name, other)) for other in others}
        elif kind == "guard dies":
            node.steps, node.proof, node.since = None, None, {}
        elif kind == "rebuild" and node.on:
            self.rebuild(node)
        elif kind == "boot":
            for one in (one for one in self.nodes.values() if one is not node):
                one.on, one.frozen = True, False
        elif kind == "heal":
            self.heal()

    def heal(self) -> None:
        """End all faults."""
        self.cut.clear()
        for node in self.nodes.values():
            node.on, node.frozen = True, False

    def run_guard(self, node: Node) -> None:
        """Run one whole poll of a node's pgha-guard, or a part of it."""
        for _step in range(STEPS if self.calm or self.random.random() < 0.8 else self.random.randrange(STEPS)):
            self.step(node)

    def run(self, rounds: int, *, slow: Collection[str] = (), lagging: Collection[str] = ()) -> None:
        """Let every node work.

        :param slow: the nodes whose pgha-guard does not get to run.
        :param lagging: the standbys that receive no WAL, although they are connected.
        """
        for _round in range(rounds):
            for node in self.random.sample(list(self.nodes.values()), len(self.nodes)):
                if node.on and not node.frozen:
                    if node.name not in lagging or node.postgres is Postgres.PRIMARY:
                        self.run_postgres(node)
                    if node.name not in slow:
                        self.run_guard(node)

    def play(self, phases: int) -> None:
        """Alternate between random faults, random actions of Pacemaker, and some time in which parts are slow."""
        nodes, chance = list(self.nodes.values()), self.random.random
        for _phase in range(phases):
            for _number in range(self.random.choice((1, 1, 2))):
                self.fault(self.random.choice([*nodes, *self.primaries()]), self.random.choice(FAULTS))
            for node in self.random.sample(nodes, len(nodes)):
                node.candidate = node.candidate and chance() < 0.5
                if node.on and not node.frozen and chance() < 0.7:
                    self.start(node)
                    if chance() < (0.15 if self.primaries() else 0.8):
                        self.choose(node)
            self.stale = self.random.choice((0, 0, 0.3))
            slow, lagging = ([one.name for one in nodes if chance() < share] for share in (0.15, 0.3))
            self.run(self.random.choice((1, 4, 8, 8)), slow=slow, lagging=lagging)

    def is_redundant(self) -> bool:
        """Return whether there is one primary, which has admitted all others."""
        if len(self.primaries()) != 1:
            return False
        config = self.primaries()[0].record.config
        complete = all(node.record.data is Data.COMPLETE for node in self.nodes.values())
        return complete and len(config.quorums) == 1 and len(config.admitted) == len(self.nodes) - 1

    def settle(self, rounds: int = 80) -> bool:
        """Run without faults, with a Pacemaker that goes by the scores; return whether it ends redundant."""
        self.heal()
        self.calm = True
        for number in range(rounds):
            for node in self.nodes.values():
                self.start(node)
                self.run_postgres(node)
                self.run_guard(node)
                # The promotion times out.
                node.candidate = node.candidate and number % 20 != 0
            scored = [node for node in self.nodes.values() if node.score != attributes.NEVER]
            if scored and not self.primaries() and not any(node.candidate for node in self.nodes.values()):
                max(scored, key=lambda node: int(node.score)).candidate = True
            if number > 4 and self.is_redundant():
                break
        self.calm = False
        return self.is_redundant()
