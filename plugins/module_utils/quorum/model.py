# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of the protocol by which several nodes elect a primary, and change the standbys that it waits for.

The resource agent runs it under Pacemaker (docs/adr/resource-agent.md), and pgha-agent with etcd
(docs/adr/more-than-two-nodes.md).

Pure. WAL positions are byte offsets.
"""

from __future__ import annotations

import enum
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from ..common.unknown import Unknown


class Postgres(enum.StrEnum):
    """The local PostgreSQL."""

    STOPPED = "stopped"
    STANDBY = "standby"
    PRIMARY = "primary"
    UNMANAGED = "unmanaged"
    """It runs, but the cluster manager has not started or probed it, or is stopping it."""


class Data(enum.StrEnum):
    """What a node's data directory proves in an election."""

    NEW = "new"
    """Nothing. The node is new or has lost its record, so it may have forgotten terms and votes."""
    REBUILT = "rebuilt"
    """It may lack WAL that the node has acknowledged, until a primary admits it again."""
    COMPLETE = "complete"


@dataclass(frozen=True)
class Quorum:
    """The standbys that confirm a primary's commits.

    :ivar waits: commits wait for them. In ``async`` mode they only take part in elections.
    """

    voters: tuple[str, ...] = ()
    waits: bool = False

    @property
    def size(self) -> int:
        """How many of them must have a commit. With the primary, that is a majority."""
        return (len(self.voters) + 1) // 2

    @property
    def setting(self) -> str:
        """The value of ``synchronous_standby_names``."""
        names = ", ".join(f'"{name.lower()}"' for name in self.voters)
        if not self.waits:
            return ""
        return names if len(self.voters) == 1 else f"ANY {self.size} ({names})"

    @classmethod
    def of(cls, setting: str | None, nodes: Iterable[str]) -> Quorum | Unknown:
        """Undo :attr:`setting`."""
        if setting is None:
            return Unknown("PostgreSQL does not answer")
        voters = tuple(name for name in sorted(nodes) if f'"{name.lower()}"' in setting.lower())
        quorum = cls(voters, waits=bool(voters))
        return quorum if quorum.setting.lower() == setting.lower() else Unknown(f"{setting} is not a quorum")


ALONE = Quorum()


@dataclass(frozen=True)
class Configuration:
    """What the primary of a term has announced. Only it changes this, and it raises ``serial`` each time.

    :ivar quorums: each acknowledged commit was confirmed by one of these. There are several during a change.
    :ivar admitted: the token of each standby that has caught up since its last start.
    :ivar start: where the term's WAL begins; 0 until PostgreSQL is promoted.
    :ivar parent: the term of the WAL before that.
    :ivar lossy_term: the last term whose primary may have lacked commits: it was forced, or promoted in async mode.
    """

    term: int = 0
    serial: int = 0
    primary: str = ""
    quorums: tuple[Quorum, ...] = (ALONE,)
    admitted: Mapping[str, str] = field(default_factory=dict)
    start: int = 0
    parent: int = 0
    lossy_term: int = 0

    @property
    def version(self) -> tuple[int, int]:
        """Orders configurations by age."""
        return self.term, self.serial

    @property
    def synchronous(self) -> bool:
        """Whether every commit has waited for a standby."""
        return all(quorum.waits for quorum in self.quorums)

    def includes(self, name: str) -> bool:
        """Return whether a node is the primary, or a voter of every quorum."""
        return name == self.primary or all(name in quorum.voters for quorum in self.quorums)


@dataclass(frozen=True)
class Ledger:
    """The value of the key in etcd. Each change is a compare-and-swap.

    :ivar term: the last term that a node has claimed.
    :ivar candidate: that node.
    :ivar config: the last configuration that a primary has registered while it held the last term.
    """

    term: int = 0
    candidate: str = ""
    config: Configuration = field(default_factory=Configuration)


@dataclass(frozen=True)
class Record:
    """What a node stores durably, before it acts on it or tells another node.

    :ivar term: the highest term that it has voted in or heard of.
    :ivar vote: whom it voted for in that term.
    :ivar promises: the last term in which it voted for each other node, while that node can still win it.
    :ivar config: the newest configuration that it knows.
    :ivar follows: the term whose primary it may stream from, because its WAL is a prefix of that primary's.
    :ivar follows_from: where the WAL of that term begins.
    :ivar wal_term: the term of its WAL until it reaches that position.
    :ivar enforced: the quorum in ``synchronous_standby_names`` while it is the primary, unless ``data`` is new.
    :ivar electors: the nodes that elected it, until they have stored its configuration.
    :ivar last_standby: the one standby that had every commit when this node was last primary; empty if commits did not
        wait, None if no single standby is known to have them.
    :ivar stray: its PostgreSQL has accepted writes without being elected.
    """

    term: int = 0
    vote: str = ""
    promises: Mapping[str, int] = field(default_factory=dict)
    config: Configuration = field(default_factory=Configuration)
    data: Data = Data.NEW
    follows: int = 0
    follows_from: int = 0
    wal_term: int = 0
    enforced: Quorum = ALONE
    electors: tuple[str, ...] = ()
    last_standby: str | None = None
    stray: bool = False

    @property
    def promised(self) -> int:
        """The term below which it supports no primary."""
        return max(self.promises.values(), default=0)

    @property
    def last_followed(self) -> int:
        """The newest term of which it may have WAL."""
        return max(self.follows, self.wal_term)

    def position(self, end: int) -> tuple[int, int]:
        """Return the term and the end of its WAL. Of two nodes, the higher one has every commit of the other."""
        return self.follows if self.follows and end >= self.follows_from else self.wal_term, end


@dataclass(frozen=True)
class Report:
    """What a node tells the others. It may arrive late, or never.

    :ivar token: identifies one run of its PostgreSQL. A stop or a reboot ends it, and with it the admission.
    :ivar candidate: it has been asked to become the primary.
    :ivar end: the end of its WAL; measured only while that matters.
    :ivar detached: it receives no WAL, so it can confirm no commit after ``end``.
    :ivar system: the system identifier of that WAL. Release 0.3.0 sends none.
    """

    name: str
    record: Record
    postgres: Postgres
    token: str = ""
    candidate: bool = False
    end: int | None = None
    detached: bool = False
    system: str = ""

    @property
    def position(self) -> tuple[int, int] | None:
        """As :meth:`Record.position`; None if it is unknown or proves nothing."""
        return None if self.end is None or self.record.data is not Data.COMPLETE else self.record.position(self.end)


@dataclass(frozen=True)
class Sender:
    """A standby as the primary's PostgreSQL sees it.

    :ivar flushed: None unless it is streaming.
    :ivar close: it lags so little that commits can wait for it.
    :ivar stalled_for: the seconds since it last kept up.
    :ivar caught_up: it has all WAL that existed when the primary first saw its token.
    :ivar keeps_place: its WAL sender is suspended, and has not read that another standby is the synchronous one.
    """

    flushed: int | None = None
    close: bool = False
    stalled_for: float = 0.0
    caught_up: bool = False
    keeps_place: bool = False


@dataclass(frozen=True)
class Policy:
    """What the inventory asks for.

    :ivar nodes: the database nodes.
    :ivar priority: this node's failover priority; 0 if it is never promoted.
    :ivar mode: ``sync``, ``strict`` or ``async``.
    :ivar tolerance: the seconds for which a standby may stall.
    :ivar etcd: a :class:`Ledger` names the candidates, and not Pacemaker. The mode is then ``strict``.
    :ivar zones: the zone of each of the nodes, in their order; empty without zones.
    """

    nodes: tuple[str, ...]
    priority: int = 1
    mode: str = "sync"
    tolerance: float = 5.0
    etcd: bool = False
    zones: tuple[str, ...] = ()

    @property
    def is_pair(self) -> bool:
        """Whether there is no third node. With etcd one may be joining, which this node does not know yet."""
        return len(self.nodes) == 2 and not self.etcd

    def share_zone(self, one: str, other: str) -> bool:
        """Return whether two nodes are known to be in one zone."""
        zones = dict(zip(self.nodes, self.zones, strict=False))
        return one in zones and zones[one] == zones.get(other)

    @property
    def uses_lease(self) -> bool:
        """Whether a primary may drop a standby that has lost Corosync's quorum, without telling it."""
        return self.is_pair and self.mode != "strict"

    @property
    def lease_seconds(self) -> float:
        """For how long a reading of Corosync's quorum keeps an admission valid: a stall, and the polls around it."""
        return max(self.tolerance, 3.0) + 2.0


@dataclass(frozen=True)
class Membership:
    """The cluster according to Pacemaker and Corosync. Empty without quorum.

    :ivar members: the nodes that have joined.
    :ivar gone: those that were fenced or shut down cleanly.
    :ivar needs_fencing: both halves of a partition keep quorum, and one of them is fenced.
    :ivar alone_for: the seconds for which Corosync is known to have had quorum without any other node.
    """

    members: frozenset[str] = frozenset()
    gone: frozenset[str] = frozenset()
    needs_fencing: bool = True
    alone_for: float = 0.0


@dataclass(frozen=True)
class Observation:
    """Everything that a decision depends on.

    :ivar own: this node's report.
    :ivar others: those of the other nodes, by name.
    :ivar locked: PGSQL.lock exists: it is, or was, a primary that did not shut down cleanly, or its WAL has diverged.
    :ivar candidate_for: the seconds since it was asked to become the primary.
    :ivar on_timeline: its WAL is a prefix of the primary's, by the timeline history; None if that is not known.
    :ivar streaming: it receives WAL, or did so within the tolerance.
    :ivar start: on a primary, where its timeline begins.
    :ivar setting: the ``synchronous_standby_names`` in effect; None if PostgreSQL does not answer.
    :ivar proof: every commit after this position was confirmed by the enforced quorum; None until that is proven.
    :ivar leased: Corosync has confirmed its quorum recently, and without a gap since its token was made.
    :ivar unpromoted: PostgreSQL has stopped, and is proven not to have been promoted since this node won the term.
    :ivar ledger: as last read from etcd, however long ago; None if it is missing or not trusted.
    """

    policy: Policy
    own: Report
    others: Mapping[str, Report] = field(default_factory=dict)
    membership: Membership = field(default_factory=Membership)
    locked: bool = False
    candidate_for: float = 0.0
    on_timeline: bool | None = None
    streaming: bool = False
    start: int = 0
    setting: str | None = None
    proof: int | None = None
    senders: Mapping[str, Sender] = field(default_factory=dict)
    leased: bool = False
    unpromoted: bool = False
    ledger: Ledger | None = None

    @property
    def name(self) -> str:
        """This node's name."""
        return self.own.name

    @property
    def record(self) -> Record:
        """This node's record."""
        return self.own.record

    @property
    def config(self) -> Configuration:
        """The newest configuration that this node has stored."""
        return self.own.record.config

    @property
    def registered(self) -> bool:
        """Whether etcd has taken this configuration, so that every later candidate starts from it."""
        return self.ledger is not None and self.ledger.config.version == self.config.version

    @property
    def primary_runs(self) -> bool:
        """Whether another node reports that it is the primary of the known term."""
        report = self.others.get(self.config.primary)
        return report is not None and report.postgres is Postgres.PRIMARY
