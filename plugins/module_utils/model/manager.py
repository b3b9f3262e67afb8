# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the cluster manager knows, whichever product that is."""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

from ..common.settings_file import known_fields
from .config import Mode


class Membership(enum.StrEnum):
    """A node's state in the cluster. The values appear in the status JSON."""

    ONLINE = "online"
    OFFLINE = "offline"
    """Fenced, shut down cleanly, or without a lease."""
    LOST = "unclean"
    """Out of contact, and not proven to be off."""
    PENDING = "pending"
    MAINTENANCE = "maintenance"
    DRAINED = "standby"
    """The operator has told the cluster manager to run nothing there."""
    UNKNOWN = "unknown"
    """Not a member, or no cluster manager answered."""


class Admission(enum.Enum):
    """Whether the cluster manager accepts a node's data as the cluster's."""

    NONE = enum.auto()
    PENDING = enum.auto()
    VERIFIED = enum.auto()


class Commits(enum.Enum):
    """Which acknowledged commits a node has, as the cluster manager recorded it."""

    ALL = enum.auto()
    """It was the last primary, or the synchronous standby."""
    QUORUM = enum.auto()
    """It is one of several standbys that together have them all."""
    ASYNCHRONOUS = enum.auto()
    CANDIDATE = enum.auto()
    """It would become the synchronous standby if the present one failed.

    With the election of pgha-agent it is in the primary's zone, and gets what it lacks from the others if it wins.
    """
    BEHIND = enum.auto()
    UNKNOWN = enum.auto()


class Lockout(enum.Enum):
    """Why the cluster manager refuses to start the service on a node."""

    NONE = enum.auto()
    CRASHED_AS_PRIMARY = enum.auto()
    AHEAD_OF_PRIMARY = enum.auto()


_DATA_STATUS = {
    Commits.ALL: "STREAMING|SYNC",
    Commits.QUORUM: "STREAMING|QUORUM",
    Commits.CANDIDATE: "STREAMING|POTENTIAL",
    Commits.ASYNCHRONOUS: "STREAMING|ASYNC",
    Commits.BEHIND: "DISCONNECT",
}
_ENUMS: Mapping[str, type[enum.Enum]] = {
    "membership": Membership,
    "admission": Admission,
    "commits": Commits,
    "lockout": Lockout,
}


@dataclass(frozen=True)
class Member:
    """The cluster manager's record of one node.

    :ivar connected: the cluster manager is in contact with it, even if it is drained or in maintenance mode.
    :ivar has_record: the cluster manager has recorded anything at all about it.
    :ivar data_status: the cluster manager's own term for ``commits``, for messages.
    :ivar current: ``commits`` cannot date from before the node was away.
    :ivar streaming: the cluster manager sees it streaming.
    :ivar claims_primary: it has itself on record as primary, which blocks another node's promotion.
    :ivar hold_reason: why the cluster manager keeps PostgreSQL stopped or writes blocked until the operator decides.
    :ivar leaving: its removal has started.
    :ivar needed_because: why it cannot be removed from the cluster; empty if it can.
    :ivar isolated: it reaches none of the ping targets.
    :ivar fenced_before_promotion: its peer powers it off before it promotes itself.
    :ivar failures: recent failures of the service on it.
    :ivar priority: its failover priority; 0 if it is never promoted.
    :ivar vetoed: a rule of the cluster manager's own keeps it from being promoted now.
    """

    name: str
    membership: Membership = Membership.UNKNOWN
    connected: bool = False
    promoted: bool = False
    has_record: bool = False
    admission: Admission = Admission.NONE
    commits: Commits = Commits.UNKNOWN
    data_status: str = ""
    current: bool = True
    streaming: bool = False
    claims_primary: bool = False
    hold_reason: str = ""
    lockout: Lockout = Lockout.NONE
    leaving: bool = False
    needed_because: str = ""
    isolated: bool = False
    fenced_before_promotion: bool = False
    failures: tuple[str, ...] = ()
    priority: int = 1
    vetoed: bool = False

    def as_data(self) -> dict[str, Any]:
        """Return it as plain data."""
        return asdict(self) | {key: getattr(self, key).name for key in _ENUMS}

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> Member:
        """Read that data, which a newer release may have written."""
        typed: dict[str, Any] = {key: kind[data[key]] for key, kind in _ENUMS.items()}
        typed["failures"] = tuple(data["failures"])
        return cls(**known_fields(cls, data) | typed)

    @property
    def online(self) -> bool:
        """Whether it is a member in service."""
        return self.membership is Membership.ONLINE

    @property
    def out_of_service(self) -> bool:
        """Whether the operator has taken it out of service."""
        return self.membership in (Membership.DRAINED, Membership.MAINTENANCE)

    @property
    def verified(self) -> bool:
        """Whether its data is accepted as the cluster's."""
        return self.admission is Admission.VERIFIED

    @property
    def has_all_commits(self) -> bool:
        """Whether a current record shows that it has every acknowledged commit."""
        return self.commits is Commits.ALL and self.current

    @property
    def commits_label(self) -> str:
        """The documented name for ``commits``, which is that of Pacemaker's ``pgsql-data-status``."""
        if self.commits is Commits.ALL and (self.claims_primary or self.promoted):
            return "LATEST"
        return _DATA_STATUS.get(self.commits, "")

    @property
    def promotable(self) -> bool:
        """Whether the cluster manager would promote it, provided that it has the commits."""
        return self.online and self.current and self.priority > 0 and not self.vetoed

    def has_caught_up(self, mode: Mode, *, election: bool = False) -> bool:
        """Return whether the record shows all the commits that a replication mode promises."""
        if election and self.commits is Commits.CANDIDATE:
            return True
        if mode is Mode.ASYNC:
            return self.commits not in (Commits.BEHIND, Commits.UNKNOWN)
        return self.commits in (Commits.ALL, Commits.QUORUM)


@dataclass(frozen=True)
class Votes:
    """The quorum votes."""

    expected: int
    present: int

    @property
    def missing(self) -> int:
        """The number of votes that are absent."""
        return self.expected - self.present


@dataclass(frozen=True)
class ManagerState:
    """The cluster manager's view, taken from a node with quorum if there is one.

    :ivar running: it answered on at least one node.
    :ivar members: the nodes that it knows, whether or not the inventory lists them.
    :ivar unlisted: members that the inventory does not list, and that a deploy would therefore evict.
    :ivar promotes_on_request: it accepts a manual failover now, even without quorum.
    :ivar maintenance_until: the end of the maintenance window of a switchover.
    :ivar fencing_pending: the nodes that are being fenced.
    :ivar fencing_failed: the nodes with a failed fencing action.
    :ivar failures: failed operations that it still lists, for display.
    :ivar resources: the names of what it is configured to run.
    :ivar etcd: whether each member of etcd is in a quorum; likewise ``zookeeper``.
    :ivar etcd_problems: why a node cannot use the etcd key, by node.
    """

    running: bool = False
    quorum: bool = False
    votes: Votes | None = None
    members: tuple[Member, ...] = ()
    unlisted: tuple[str, ...] = ()
    promotes_on_request: bool = False
    maintenance: bool = False
    maintenance_until: str = ""
    fencing_enabled: bool = True
    fencing_pending: tuple[str, ...] = ()
    fencing_failed: frozenset[str] = frozenset()
    failures: tuple[str, ...] = ()
    resources: tuple[str, ...] = ()
    etcd: Mapping[str, bool] = field(default_factory=dict)
    zookeeper: Mapping[str, bool] = field(default_factory=dict)
    etcd_problems: Mapping[str, str] = field(default_factory=dict)

    @property
    def paused(self) -> bool:
        """Whether the operator has suspended failover, for the cluster or for a node."""
        return self.maintenance or any(one.membership is Membership.MAINTENANCE for one in self.members)

    @property
    def connected(self) -> list[str]:
        """The names of the members that it is in contact with."""
        return [one.name for one in self.members if one.connected]
