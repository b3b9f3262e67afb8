# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a node gives its primary up, stands for election, and holds a VIP. See docs/adr/more-than-two-nodes.md.

Pure. A wrong answer here can cause or delay a failover, but only :mod:`...quorum` permits a promotion.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ...quorum import decide, election, ledger
from ...quorum.model import Data, Observation, Postgres
from ..core.model import Timing
from .heartbeats import Beat

DEFER_SECONDS = 2.0
"""For how long a node that could win leaves the election to a better one."""
CLAIM_SECONDS = 1.0
"""For how long a claim in etcd counts without a heartbeat that confirms it."""
HEAD_START_SECONDS = 0.1
"""By this much an isolated primary stops before its standbys give it up."""
HANG_MARGIN_SECONDS = 2.0
"""A primary that hangs, or has lost only one network, usually says so itself."""


@dataclass(frozen=True)
class Contact:
    """What a standby knows of the primary's PostgreSQL, apart from the heartbeats. Durations are in seconds.

    :ivar without_wal_for: for how long no WAL has arrived.
    :ivar answers: it has answered the last ping, or none was sent yet.
    :ivar unrouted_for: for how long not even its host has answered.
    :ivar hangs_for: for how long it has answered no write.
    :ivar connected: the WAL receiver is streaming.
    """

    without_wal_for: float = 0.0
    answers: bool = True
    unrouted_for: float = 0.0
    hangs_for: float = 0.0
    connected: bool = True


@dataclass(frozen=True)
class View:
    """The cluster as one node sees it.

    :ivar o: its last observation, and ``own`` its last heartbeat.
    :ivar last: the last heartbeat of each other node, and ``fresh`` the recent ones among them.
    :ivar silences: the seconds since each.
    """

    o: Observation
    own: Beat
    last: Mapping[str, Beat] = field(default_factory=dict)
    fresh: Mapping[str, Beat] = field(default_factory=dict)
    silences: Mapping[str, float] = field(default_factory=dict)
    timing: Timing = field(default_factory=Timing)


def _has_resigned(view: View, contact: Contact) -> str:
    """Return what the primary has said of its own end."""
    name, term = view.o.config.primary, view.o.config.term
    beat = view.last.get(name)
    if beat is None or beat.report.record.config.term < term or beat.paused or beat.restarting:
        return ""
    if beat.failure and (name in view.fresh or contact.without_wal_for > view.timing.message_max_age):
        return f"{name} is sick: {beat.failure}"
    stopped = beat.report.postgres is not Postgres.PRIMARY and not beat.report.candidate
    # The stream ends with the shutdown checkpoint, with which the old primary needs no rewind.
    sending = beat.yielding and contact.connected
    return f"PostgreSQL on {name} has stopped" if (stopped or beat.yielding) and not sending else ""


def why_primary_is_lost(view: View, contact: Contact) -> str:
    """Return why this node would take part in an election; empty if it would not (S7, S11)."""
    o, timing, name = view.o, view.timing, view.o.config.primary
    if not o.config.term or view.own.paused:
        return ""
    if ledger.term_has_ended(o) or decide.is_bound_by_vote(o):
        return f"an election has ended the term of {name}"
    if name == o.name:
        leads = o.own.postgres is Postgres.PRIMARY or o.own.candidate or view.own.restarting
        return "" if leads else "this node was the primary"
    if resigned := _has_resigned(view, contact):
        return resigned
    if name in view.fresh and view.fresh[name].paused:
        return ""
    limit = timing.sync_standby_timeout
    silent = view.silences.get(name, limit + 1) > limit or contact.unrouted_for > limit + HANG_MARGIN_SECONDS
    if silent and not contact.answers and contact.without_wal_for > limit:
        return f"{name} does not respond"
    hangs = contact.hangs_for > timing.slow_write_timeout + HANG_MARGIN_SECONDS
    return f"PostgreSQL on {name} completes no commit" if hangs else ""


def is_eligible(o: Observation) -> bool:
    """Return whether this node's data and priority let it become the primary."""
    wanted = o.policy.priority > 0 or o.config.primary == o.name
    usable = o.record.data is Data.COMPLETE and decide.may_run(o)
    return o.own.postgres is Postgres.STANDBY and wanted and usable


def could_win(view: View) -> bool:
    """Predict an election among the nodes that have given the primary up. One that is cut off alone starts none."""
    o = view.o
    voters = [beat.report for beat in view.fresh.values() if beat.misses and beat.report.record.data is not Data.NEW]
    covered = {
        voter.name
        for voter in voters
        if voter.record.data is Data.COMPLETE
        and (None in (voter.position, o.own.position) or election.is_covered(o, voter) or election.can_supply(o, voter))
    }
    return view.own.fit and bool(view.own.misses) and election.is_elected(o, {one.name for one in voters}, covered)


def _rank(view: View, beat: Beat) -> tuple[object, ...]:
    """After a restart of all nodes the last primary continues, which needs no rewind."""
    primary, name = view.o.config.primary, beat.report.name
    named = view.last[primary].successor if primary in view.last else view.own.successor
    order = -view.o.policy.nodes.index(name)
    return (
        *(name == named, beat.reach is not False, name == primary, beat.priority),
        *(beat.report.record.last_followed, beat.received, order),
    )


def successors(view: View) -> list[Beat]:
    """Return the other nodes that could become the primary, the best one first."""
    fit = (beat for beat in view.fresh.values() if beat.fit and beat.report.postgres is Postgres.STANDBY)
    return sorted(fit, key=lambda beat: _rank(view, beat), reverse=True)


def _is_returning(primary: Beat) -> bool:
    """Return whether the last primary is starting as a standby, and so may soon stand for election."""
    starts = primary.state in ("starting", "standby") and primary.report.postgres is not Postgres.PRIMARY
    return starts and primary.role != "out" and not primary.paused


def rival(view: View, able_for: float, claimed_for: float) -> str:
    """Return the node to which this one leaves the election for now.

    :param able_for: the seconds for which this node could have won.
    :param claimed_for: the seconds since the last claim in etcd.
    """
    o = view.o
    if o.ledger and ledger.term_has_ended(o) and (name := o.ledger.candidate) in view.silences:
        stands = name in view.last and view.last[name].report.candidate
        if claimed_for < CLAIM_SECONDS or (stands and view.silences[name] <= view.timing.sync_standby_timeout):
            return name
    others = successors(view)
    if (last := view.fresh.get(o.config.primary)) and _is_returning(last):
        others.append(last)
    better = [beat.report.name for beat in others if _rank(view, beat) > _rank(view, view.own)]
    return better[0] if better and able_for < DEFER_SECONDS else ""


def is_beaten(o: Observation, term: int) -> bool:
    """Return whether this candidate can no longer win the term that it has claimed."""
    records = [one.record for one in (o.own, *o.others.values())]
    if any(one.term > term for one in records) or (o.ledger is not None and o.ledger.term > term):
        return True
    return o.config.term < term and any(one.term == term and one.vote != o.name for one in records)


def is_ordered(o: Observation) -> bool:
    """Return whether the operator has made this node the primary, and PostgreSQL is not yet."""
    return election.has_won(o) and o.config.lossy_term == o.config.term and not ledger.term_has_ended(o)


def why_primary_must_stop(view: View, without_etcd_for: float) -> str:
    """Return why this primary would only keep its clients waiting."""
    o, limit = view.o, view.timing.sync_standby_timeout - HEAD_START_SECONDS
    # The primary of a pair has no term here yet, and etcd may still have the key from before it was a pair.
    if o.config.term and ledger.term_has_ended(o):
        return "another node has started an election"
    silent = all(seconds > limit for seconds in view.silences.values()) and without_etcd_for > limit / 2
    unconfirmed = all(sender.stalled_for > limit / 2 for sender in o.senders.values())
    isolated = o.record.enforced.waits and silent and unconfirmed
    return "the other nodes and etcd are unreachable, and may elect another primary" if isolated else ""


def switchover_blocker(view: View, target: str) -> str:
    """Return why this primary cannot hand over to a node now; empty if it can."""
    o, beat = view.o, view.fresh.get(target)
    if beat is None:
        return f"pgha-agent on {target or 'the standbys'} does not respond"
    if not election.is_admitted(o.config, beat.report):
        return f"{target} has not caught up"
    if not beat.fit:
        return f"{target} is paused or unwell, has the priority 0, or cannot use etcd"
    present = {name for name, one in view.fresh.items() if not one.paused and one.report.record.data is Data.COMPLETE}
    if any(len(present.intersection(quorum.voters)) < quorum.size for quorum in o.config.quorums):
        return "too few standbys could vote"
    return ""


def _readers(view: View) -> list[str]:
    """Return the other standbys with the read VIP. A silent one keeps it for as long as its admission."""
    admitted = view.o.config.admitted
    return [name for name, beat in view.last.items() if beat.reads and (name in view.fresh or name in admitted)]


def serves_reads(view: View) -> bool:
    """Return whether this standby is the one for the read VIP. That stays where it is, also through a failover."""
    o, readers = view.o, _readers(view)
    if o.own.postgres is not Postgres.STANDBY or min(view.silences.values(), default=0) > o.policy.tolerance:
        return False
    admitted = election.is_admitted(o.config, o.own)
    if view.own.reads:
        return (admitted or (o.streaming and not o.config.admitted)) and not any(name < o.name for name in readers)
    heard = all(name in view.last for name in o.config.admitted if name != o.name)
    return admitted and heard and not readers and o.name == min(o.config.admitted)


def vips(view: View) -> tuple[frozenset[str], frozenset[str]]:
    """Return the kinds of VIP that this node must hold, and those that it may keep but must not add.

    A stopped primary keeps the write VIP until another node has won: a refused client retries immediately, while
    one that gets no reply waits a full second. The winner adds it only after its promotion.
    """
    o, own = view.o, view.own
    hold, keep = {"read"} if own.reads else set(), set()
    if own.write:
        hold |= {"write"} if o.config.admitted or _readers(view) else {"write", "read"}
    elif view.fresh and o.own.postgres is not Postgres.STANDBY and not own.failure:
        latest = max((beat.report.record.config for beat in (own, *view.fresh.values())), key=lambda one: one.term)
        keep = {"write"} if latest.primary == o.name else set()
    return frozenset(hold), frozenset(keep)
