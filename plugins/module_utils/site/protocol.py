# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What two clusters tell each other, and the rules that follow from it (docs/adr/standby-cluster.md).

Pure. All of it travels over PostgreSQL's own connections. A managed node announces itself in the application_name of
a local session, a released one in the setting ``pgha.site``, and a request is the application_name of a session.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ..postgres.model import History, Lsn, Position
from ..runtime.site_state import Phase

APPLICATION = "pgha-site "
READY, BUSY = "ready", "busy"
"""The states of a managed node: it could hand over, or it could not."""
_ANNOUNCEMENT = re.compile(r"(?:pgha-site )?([a-z0-9-]+) (\d+)/(\d+) ([a-z]+)(?: (\d+):(\d+))?")
_TERM = re.compile(r"pgha\.cluster: site term (\d+)")


def request(cluster: str) -> str:
    """Return the application_name that asks a node of a cluster to hand over."""
    return f"pgha-release {cluster}"


def term_comment(term: int) -> str:
    """Return the comment on the replication role. So the term reaches every copy of the data."""
    return f"pgha.cluster: site term {term}"


def term_of(comment: str | None) -> int:
    """Read what :func:`term_comment` returned; 0 for any other comment."""
    found = _TERM.fullmatch(comment or "")
    return int(found[1]) if found else 0


@dataclass(frozen=True)
class Announcement:
    """What a node says of itself.

    :ivar count: the nodes of its cluster, of which it is the one at ``number``.
    :ivar end: where its WAL ended when it was released.
    """

    cluster: str
    number: int
    count: int
    state: str
    end: Position | None = None

    def __str__(self) -> str:
        end = f" {self.end.timeline}:{self.end.lsn.value}" if self.end else ""
        return f"{self.cluster} {self.number}/{self.count} {self.state}{end}"

    @classmethod
    def parse(cls, text: str | None) -> Announcement | None:
        """Read one; None for anything else."""
        if not (found := _ANNOUNCEMENT.fullmatch(text or "")):
            return None
        end = Position(int(found[5]), Lsn(int(found[6]))) if found[5] else None
        return cls(found[1], int(found[2]), int(found[3]), found[4], end)


@dataclass(frozen=True)
class Answer:
    """One server, as a query has found it.

    :ivar error: why it did not answer; empty if it did.
    :ivar position: the end of its WAL.
    :ivar bounded: ``max_slot_wal_keep_size`` limits what a slot retains.
    :ivar logical_slots: those that are not copies.
    :ivar receives: its WAL receiver is connected.
    """

    host: str
    error: str = ""
    primary: bool = False
    position: int = 0
    system_identifier: str = ""
    synchronous_names: str = ""
    bounded: bool = True
    term: int = 0
    announcement: Announcement | None = None
    logical_slots: tuple[str, ...] = ()
    receives: bool = False
    next_xid: int = 0

    @property
    def summary(self) -> str:
        """Its host and its role, or why it did not answer, for a message."""
        return f"{self.host}: {self.error or ('a primary' if self.primary else 'a standby')}"

    @property
    def state(self) -> str:
        """The state that it announces; empty if it does not."""
        return self.announcement.state if self.announcement else ""

    @property
    def released(self) -> bool:
        """Whether it is a standby that nothing but promote_cluster.yml will promote."""
        return not self.primary and self.state == Phase.FOLLOWING

    def would_wait_for(self, application_name: str) -> bool:
        """Return whether a standby of that name could count as its synchronous standby."""
        return bool({"*", application_name} & set(re.findall(r"[\w.*-]+", self.synchronous_names.lower())))


def primary_of(answers: Iterable[Answer], system_identifier: str | None = None) -> Answer | None:
    """Return the only primary with this data, or with any; None while there are two."""
    found = [one for one in answers if one.primary and system_identifier in (None, one.system_identifier)]
    return found[0] if len(found) == 1 else None


def strangers(answers: Iterable[Answer], system_identifier: str) -> str:
    """Return which host has other data, and so says nothing about the source; empty if none has."""
    others = (one for one in answers if not one.error and one.system_identifier != system_identifier)
    return next((f"{one.host} has another database (system identifier {one.system_identifier})" for one in others), "")


def supersedes(answers: Iterable[Answer], system_identifier: str, term: int) -> bool:
    """Return whether the peer was promoted after this cluster."""
    return any(one.primary and one.system_identifier == system_identifier and one.term > term for one in answers)


def incomplete(answers: Sequence[Answer], cluster: str) -> str:
    """Return why these are not provably all nodes of a cluster; empty if they are. A missing one could take over."""
    for one in answers:
        if one.error:
            return f"{one.host} does not answer: {one.error}"
        if one.announcement is None:
            return f"pgha-site does not run on {one.host}: deploy {cluster} with pgha_standby_cluster"
        if one.announcement.cluster != cluster:
            return f"{one.host} belongs to the cluster {one.announcement.cluster}, and not to {cluster}"
    announced = [one.announcement for one in answers if one.announcement]
    count = max((one.count for one in announced), default=1)
    if sorted(one.number for one in announced) != list(range(1, count + 1)):
        return f"{cluster} has {count} nodes, and the hosts in the inventory are not the address of each, once"
    return ""


def not_ready(answers: Sequence[Answer], cluster: str) -> str:
    """Return why a cluster cannot hand over, or complete an interrupted handover; empty if it can."""
    if why := incomplete(answers, cluster):
        return why
    for one in answers:
        if one.state not in (READY, Phase.FOLLOWING):
            what = "degraded, in maintenance mode or not completely promoted" if one.state == BUSY else one.state
            return f"{one.host} is {what}: run the status playbook on {cluster}"
    return ""


def not_released(answers: Sequence[Answer], cluster: str) -> str:
    """Return why a cluster may still acknowledge a commit, now or after a reboot; empty if it cannot (S1)."""
    kept = (f"{one.host} has not been retired" for one in answers if not one.released)
    return incomplete(answers, cluster) or next(kept, "")


def furthest(answers: Iterable[Answer], system_identifier: str) -> tuple[int, str]:
    """Return the highest end of WAL, and its host. A released node may not have replayed all of its own yet."""
    ends = (
        (max(one.position, one.announcement.end.lsn.value if one.announcement and one.announcement.end else 0), one)
        for one in answers
        if not one.error and one.system_identifier == system_identifier
    )
    return max(((end, one.host) for end, one in ends), default=(0, ""))


def lacking(answers: Sequence[Answer], history: History, end: Lsn) -> str:
    """Return which WAL of a released cluster is not in a history that ends at a position; empty if all is."""
    for one in answers:
        theirs = one.announcement.end if one.announcement else None
        if theirs and not (history.contains(theirs) and theirs.lsn <= end):
            return f"the WAL of {one.host} ends at {theirs}, and this node's at {Position(history.timeline, end)}"
        if one.position > end.value:
            return f"the WAL of {one.host} ends at {Lsn(one.position)}, and this node's at {end}"
    return ""
