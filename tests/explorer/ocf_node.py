# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One node of the resource agent's model, and a poll of pgha-guard on it, which calls the real decisions."""

import functools
import itertools
from dataclasses import replace
from typing import NamedTuple

from ansible_collections.pgha.cluster.plugins.module_utils.ocf import attributes
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import decide, election
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import (
    Data,
    Ledger,
    Membership,
    Observation,
    Policy,
    Postgres,
    Quorum,
    Record,
    Report,
    Sender,
)

STOPPED, STANDBY, PRIMARY = Postgres.STOPPED, Postgres.STANDBY, Postgres.PRIMARY
LONG = 1000.0
"""Seconds beyond every timeout."""


class Sent(NamedTuple):
    """A hashable ``Report``."""

    name: str
    record: int
    postgres: Postgres
    token: str
    candidate: bool
    end: int | None
    detached: bool


class Conf(NamedTuple):
    """PostgreSQL's settings for replication."""

    upstream: str = ""
    confirms: bool = False
    synchronous: str = ""


class Node(NamedTuple):
    """One server.

    :ivar record: an index into :attr:`Guards.records`.
    :ivar wal: a digit for each commit.
    :ivar files: what pgha-guard has written; PostgreSQL acts on ``loaded``.
    :ivar report: what the other nodes see of it.
    :ivar lapsed: its lease has expired, and pgha-guard has not renewed it since.
    :ivar doomed: PostgreSQL will die when it is next asked to promote.
    :ivar unpromoted: it has died that way, and pgha-guard can still prove it.
    :ivar restarts: pgha-agent has stopped PostgreSQL, and starts or rewinds it as soon as it may.
    :ivar ledger: what it last read from etcd, as an index into :attr:`Guards.ledgers`.
    """

    name: str
    record: int = 0
    wal: str = ""
    locked: bool = False
    postgres: Postgres = STOPPED
    token: str = ""
    candidate: bool = False
    files: Conf = Conf()
    loaded: Conf = Conf()
    start: int = 0
    proof: int | None = None
    report: Sent | None = None
    lapsed: bool = False
    doomed: bool = False
    unpromoted: bool = False
    restarts: bool = False
    ledger: int = 0

    @property
    def end(self) -> int:
        """The end of its WAL. Position 0 is invalid."""
        return len(self.wal) + 1

    def stopped(self) -> Node:
        """Return it without PostgreSQL."""
        return Node(*self[:4], report=self.report, lapsed=self.lapsed, unpromoted=self.unpromoted, ledger=self.ledger)


class Inputs(NamedTuple):
    """What a poll reads from outside the node.

    :ivar membership: the arguments of ``Membership``.
    :ivar senders: each standby's name, and the arguments of its ``Sender``.
    :ivar primaries: the name and the WAL of each primary that it can connect to.
    """

    reports: tuple[Sent, ...]
    membership: tuple = ()
    senders: tuple[tuple, ...] = ()
    primaries: tuple[tuple[str, str], ...] = ()


class Guards:
    """Does what ``ocf.node.Node`` and the action ``start`` do, without I/O. The results are cached."""

    def __init__(self, policy: Policy) -> None:
        self.policy = policy
        self.records: list[Record] = []
        self.ledgers: list[Ledger | None] = [None]
        self._numbers: dict[str, int] = {}
        self.number(Record())
        for name in ("poll", "has_score", "running", "with_serial", "describe", "wins", "_report"):
            setattr(self, name, functools.cache(getattr(self, name)))

    def number(self, record: Record) -> int:
        """Return the index of a record, which is not hashable itself."""
        if (number := self._numbers.setdefault(repr(record), len(self.records))) == len(self.records):
            self.records.append(record)
        return number

    def with_serial(self, number: int, serial: int) -> int:
        """Return a record with another serial."""
        record = self.records[number]
        return self.number(replace(record, config=replace(record.config, serial=serial)))

    def describe(self, number: int) -> str:
        """Return the end of a history's line about a new record."""
        record = self.records[number]
        config, ballot = record.config, f"{record.vote or 'no vote'} in {record.term}"
        return (
            f": primary {config.primary} in {config.term}, quorums {[''.join(q.voters) for q in config.quorums]}, "
            f"admitted {list(config.admitted)}, {ballot}, data {record.data} of {record.last_followed}"
        )

    def is_locked_out(self, node: Node) -> bool:
        """Return whether the resource agent refuses to run it as a standby."""
        return decide.is_locked_out(self.records[node.record], node.name, locked=node.locked)

    def started(self, node: Node, token: str) -> Node:
        """Start PostgreSQL as a standby, unless it is locked out."""
        return node if self.is_locked_out(node) else self.running(node, token)

    def running(self, node: Node, token: str) -> Node:
        """Return it as a standby that has just started."""
        o = Observation(self.policy, Report(node.name, self.records[node.record], STANDBY))
        conf = Conf(synchronous=decide.standby_quorum(o).setting)
        return node._replace(postgres=STANDBY, token=token, files=conf, loaded=conf, lapsed=False, restarts=False)

    def _report(self, sent: Sent) -> Report:
        return Report(sent.name, self.records[sent.record], *sent[2:])

    def _observe(self, node: Node, inputs: Inputs) -> Observation:
        record = self.records[node.record]
        primary_wal = dict(inputs.primaries).get(record.config.primary)
        in_effect = node.postgres is PRIMARY and node.loaded.synchronous == record.enforced.setting
        runs = any(sent.name == record.config.primary and sent.postgres is PRIMARY for sent in inputs.reports)
        follows = runs and record.promised <= record.config.term == record.follows and not node.candidate
        detached = not (node.files.upstream or node.loaded.upstream)
        measured = () if node.postgres is PRIMARY or follows else (node.end, detached)
        return Observation(
            self.policy,
            Report(node.name, record, node.postgres, node.token, node.candidate, *measured),
            {sent.name: self._report(sent) for sent in inputs.reports},
            Membership(*inputs.membership),
            locked=node.locked,
            candidate_for=LONG,
            on_timeline=None if primary_wal is None else primary_wal.startswith(node.wal),
            start=node.start if not record.config.start or record.data is Data.NEW else 0,
            setting=node.loaded.synchronous,
            proof=(node.proof or node.end) if in_effect else None,
            senders={name: Sender(*sender) for name, *sender in inputs.senders},
            leased=not node.lapsed,
            unpromoted=node.unpromoted and node.postgres is STOPPED,
            ledger=self.ledgers[node.ledger],
        )

    def _apply(self, node: Node, o: Observation) -> Node:
        if node.postgres is PRIMARY and not decide.may_be_primary(o.record, node.name):
            return node.stopped()
        if node.postgres is STANDBY and (decide.has_diverged(o) or not decide.may_run(o)):
            return node.stopped()._replace(locked=True)
        files = node.files
        if node.postgres is STANDBY and not election.has_won(o):
            upstream = decide.upstream(o)
            files = Conf(upstream.name, upstream.confirms, files.synchronous)
        if isinstance(quorum := decide.quorum(o), Quorum):
            files = files._replace(synchronous=quorum.setting)
        if election.may_promote(o) and o.setting == files.synchronous:
            if node.doomed:
                return node.stopped()._replace(locked=True, unpromoted=True)
            conf = Conf(synchronous=files.synchronous)
            return node._replace(
                postgres=PRIMARY,
                candidate=False,
                locked=True,
                start=node.end,
                files=conf,
                loaded=conf,
                unpromoted=False,
            )
        return node._replace(files=files)

    def poll(self, node: Node, inputs: Inputs) -> Node:
        """Observe, decide, store the record, write PostgreSQL's files, and publish a report."""
        o = self._observe(node, inputs)
        record = decide.advance(o)
        number, proof = node.record, o.proof if record.enforced == o.record.enforced else None
        if record != o.record:
            number, o = self.number(record), replace(o, own=replace(o.own, record=record))
        runs = node.postgres is not STOPPED and record.config.term
        detached = o.own.detached and not (runs and decide.upstream(o).name)
        report = Sent(node.name, number, node.postgres, node.token, node.candidate, o.own.end, detached)
        node = node._replace(record=number, proof=proof, report=report)
        return self._apply(node, o) if runs else node

    def has_score(self, node: Node, inputs: Inputs) -> bool:
        """Return whether Pacemaker may choose it."""
        return attributes.score(self._observe(node, inputs)) != attributes.NEVER

    def wins(self, candidate: Node, voters: tuple[Node, ...]) -> bool:
        """Return whether a candidate is promoted with the WAL that it has, if only these other nodes are left."""
        # Pacemaker chooses no node before its first poll, which sets the score.
        polled = candidate if candidate.candidate else self.poll(candidate, Inputs(()))
        nodes = [polled._replace(candidate=True, report=None), *voters]
        while nodes[0].postgres is STANDBY:
            before = list(nodes)
            for place, node in enumerate(nodes):
                reports = tuple(other.report for other in nodes if other is not node and other.report)
                loaded = node if node.loaded == node.files else node._replace(loaded=node.files)
                nodes[place] = self.poll(loaded, Inputs(reports))
            if nodes == before:
                break
        return nodes[0].postgres is PRIMARY

    def electors(self, node: Node, others: list[Node]) -> list[str] | None:
        """Return other nodes with whose votes this one could be promoted now, whatever its score; None if none."""
        token = node.token if node.postgres is STANDBY else "new"
        # An election needs only the length of the WAL, so more results can be shared.
        own, *stopped = (Node(n.name, n.record, "x" * len(n.wal)) for n in (node, *others))
        candidate = Node(*own[:3], node.locked, STANDBY, token, node.candidate, lapsed=node.lapsed)
        groups = (group for size in range(len(others) + 1) for group in itertools.combinations(stopped, size))
        return next(([voter.name for voter in group] for group in groups if self.wins(candidate, group)), None)
