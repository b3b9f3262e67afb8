# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may become the primary: a node that is proven to have every acknowledged commit.

Pacemaker chooses the candidate, once the old primary is stopped or fenced. With etcd, a node claims the term. Pure.
"""

from __future__ import annotations

from collections.abc import Set as AbstractSet
from dataclasses import replace

from .model import ALONE, Configuration, Data, Observation, Postgres, Quorum, Record, Report

CATCH_UP_SECONDS = 3.0
"""How long a candidate that could win fetches WAL from a node that is ahead, which would otherwise need a rewind."""
FORCED_STEP = 1000
"""A forced promotion raises the term by this much, to stay above any term that the lost nodes may have started."""


def is_admitted(config: Configuration, report: Report) -> bool:
    """Return whether a standby has been admitted since its last start."""
    return bool(report.token) and config.admitted.get(report.name) == report.token


def holds_admission(o: Observation) -> bool:
    """Return whether this standby is admitted, and the primary cannot have withdrawn that without telling it."""
    return is_admitted(o.config, o.own) and (o.leased or not o.policy.uses_lease)


def _elects(o: Observation, quorum: Quorum, voted: AbstractSet[str], covered: AbstractSet[str]) -> bool:
    """Return whether these nodes overlap every set that can have confirmed a commit, or can win another election.

    etcd rules out the other election. So there the last primary's companions need not be of its quorum.
    """
    companions = voted - {o.config.primary} if o.policy.etcd else voted & set(quorum.voters)
    if o.config.primary in covered and len(companions) >= quorum.size:
        return True
    return len(covered & set(quorum.voters)) > len(quorum.voters) - quorum.size


def may_have_been_dropped(o: Observation) -> bool:
    """Return whether this is the only standby, and was away: a primary drops a fenced one without telling it."""
    single = any(len(quorum.voters) == 1 for quorum in o.config.quorums)
    return single and not o.policy.etcd and not holds_admission(o)


def may_stand(o: Observation) -> bool:
    """Return whether this node can be a candidate. With etcd that includes a standby that commits do not wait for."""
    return o.policy.etcd or o.config.includes(o.name)


def is_elected(o: Observation, voted: AbstractSet[str] = frozenset(), covered: AbstractSet[str] = frozenset()) -> bool:
    """Return whether these votes, and this node's own, elect it.

    :param covered: the voters that have no WAL that this node lacks.
    """
    config = o.config
    if o.record.data is not Data.COMPLETE or not may_stand(o):
        return False
    voted, covered = {o.name, *voted}, {o.name, *covered}
    if config.primary not in covered and may_have_been_dropped(o):
        return False
    return all(_elects(o, quorum, voted, covered) for quorum in config.quorums)


def _votes(o: Observation) -> list[Report]:
    """Return the reports of the nodes that have voted for this one in its current term."""
    ballot = (o.record.term, o.name)
    voters = (one for one in o.others.values() if (one.record.term, one.record.vote) == ballot)
    return [one for one in voters if o.record.vote == o.name and one.record.data is not Data.NEW]


def comparable_position(o: Observation, other: Report) -> tuple[int, int] | None:
    """Return another node's position; None if it is unknown, or the two data directories are of different clusters."""
    return other.position if other.system in ("", o.own.system) else None


def is_covered(o: Observation, voter: Report) -> bool:
    """Return whether this node has all of a voter's WAL."""
    mine, theirs = o.own.position, comparable_position(o, voter)
    return mine is not None and theirs is not None and theirs <= mine


def can_supply(o: Observation, other: Report) -> bool:
    """Return whether a node is ahead of this one on the same history, and can send the rest."""
    mine, theirs = o.own.position, comparable_position(o, other)
    if mine is None or theirs is None or other.postgres is not Postgres.STANDBY:
        return False
    return theirs[0] == mine[0] and theirs > mine


def donor(o: Observation) -> str:
    """Return the voter with the newest WAL, if a candidate should fetch WAL from it."""
    ahead = [one for one in _votes(o) if o.own.candidate and can_supply(o, one)]
    return max(ahead, key=lambda one: one.end or 0).name if ahead else ""


def _in_other_zones(o: Observation, first: Quorum) -> tuple[Quorum, ...]:
    """Return a quorum of the running standbys in other zones, if this node's own zone could satisfy the first one."""
    near = {name for name in o.policy.nodes if o.policy.share_zone(o.name, name)}
    running = (one.name for one in o.others.values() if one.postgres is Postgres.STANDBY and is_admitted(o.config, one))
    far = tuple(sorted(set(running) - near))
    return (Quorum(far, waits=True),) if far and len(near.intersection(first.voters)) >= max(first.size, 1) else ()


def first_quorums(o: Observation) -> tuple[Quorum, ...]:
    """Return the quorums with which this node would begin its term: those that elect it, with the roles exchanged."""
    config = o.config
    if config.primary == o.name:
        return config.quorums
    # Every election includes the only standby, so its own record keeps the others from winning one.
    if [quorum.voters for quorum in config.quorums] == [(o.name,)] and o.policy.mode != "strict":
        return (ALONE,)
    exchanged = tuple(
        Quorum(tuple(sorted({config.primary, *quorum.voters} - {o.name})), quorum.waits or o.policy.etcd)
        for quorum in config.quorums
    )
    return (*_in_other_zones(o, exchanged[0]), *exchanged)


def _without_unaware_standbys(o: Observation, electors: AbstractSet[str]) -> tuple[Quorum, ...]:
    """Return the first quorums, behind one without the standbys that may still have this node as their upstream.

    Those would confirm commits of a term that their record does not know of, and then lose an election to a node that
    lacks them. They join when they follow the new term.
    """
    quorums, old = first_quorums(o), o.config
    elsewhere = () if old.primary == o.name else (old.primary, *old.admitted)
    first = replace(quorums[0], voters=tuple(name for name in quorums[0].voters if name in (*electors, *elsewhere)))
    if o.policy.etcd and not first.voters and any(quorum.waits for quorum in quorums):
        first = Quorum(tuple(sorted(electors)), waits=True)
    return tuple(dict.fromkeys((first, *quorums)))


def as_primary(record: Record, config: Configuration) -> Record:
    """Return the record of a node that holds the term of a configuration."""
    term = config.term
    return replace(
        record, term=term, vote=config.primary, config=config, follows=term, follows_from=0, wal_term=term,
        enforced=config.quorums[0], data=Data.COMPLETE, electors=(), stray=False,
    )  # fmt: skip


def _won(o: Observation, electors: AbstractSet[str]) -> Configuration:
    record, old = o.record, o.config
    lossy = old.primary != o.name and not (old.synchronous or o.policy.etcd)
    return Configuration(
        record.term,
        primary=o.name,
        quorums=_without_unaware_standbys(o, electors),
        parent=o.own.position[0] if o.own.position else record.last_followed,
        lossy_term=record.term if lossy else old.lossy_term,
    )


def forced(record: Record, name: str, highest_term: int) -> Record:
    """Return the record of a node that the operator, or the first deploy, makes the primary without an election."""
    term = max(record.term, highest_term) + FORCED_STEP
    return as_primary(record, Configuration(term, primary=name, parent=record.last_followed, lossy_term=term))


def adopted(record: Record, config: Configuration, in_effect: Quorum) -> Record:
    """Return the record of a running primary that has none.

    It changes the setting only with the consent of the standbys in it. Which of them have its earlier commits is not
    known, so none can win an election until it has caught up.
    """
    config = replace(config, quorums=tuple(dict.fromkeys((in_effect, ALONE))), admitted={})
    return replace(as_primary(record, config), last_standby="")


def has_won(o: Observation) -> bool:
    """Return whether this node holds the newest term, and PostgreSQL is still to be promoted in it."""
    config = o.config
    newest = all(one.record.term <= config.term for one in (o.own, *o.others.values()))
    return config.primary == o.name and not config.start and newest and o.record.data is Data.COMPLETE


def may_promote(o: Observation) -> bool:
    """Return whether this node has won, and its electors know that. With etcd it has learnt of its win from there."""
    return o.own.candidate and has_won(o) and not o.record.electors


def _knows_result(o: Observation, elector: str) -> bool:
    return elector in o.others and o.others[elector].record.config.term == o.config.term


def has_open_ballot(record: Record, name: str) -> bool:
    """Return whether a node has voted for itself in a term that has no primary yet."""
    return record.vote == name and record.term > record.config.term


def _with_ballot(o: Observation) -> Record:
    """Start a new term, unless this node's last ballot is still open."""
    record, others = o.record, [one.record for one in o.others.values()]
    contested = any(one.term > record.term or (one.term == record.term and one.vote != o.name) for one in others)
    if has_open_ballot(record, o.name) and not contested:
        return record
    return replace(record, term=max(one.term for one in (record, *others)) + 1, vote=o.name)


def _has_stopped_streaming(o: Observation, voter: Report) -> bool:
    """Return whether a voter can confirm no commit, of the old term or the new one, that its report does not show."""
    # With two nodes there is no third that its report could mislead, and release 0.3.0 does not always tell.
    return voter.detached or (o.policy.is_pair and o.config.primary == o.name)


def sufficient_votes(o: Observation) -> frozenset[str] | None:
    """Return the other nodes whose votes elect this candidate; None while it needs more votes or more WAL."""
    votes = [one for one in _votes(o) if _has_stopped_streaming(o, one)]
    voted, covered = frozenset(one.name for one in votes), {one.name for one in votes if is_covered(o, one)}
    waits = donor(o) and o.candidate_for < CATCH_UP_SECONDS
    return voted if is_elected(o, voted, covered) and not waits else None


def result(o: Observation) -> Configuration | None:
    """Return the configuration that a candidate may write to etcd; None unless it is elected.

    The old primary may still run, so the candidate too must have stopped streaming.
    """
    stands = o.own.candidate and o.own.postgres is Postgres.STANDBY and has_open_ballot(o.record, o.name)
    voted = sufficient_votes(o) if stands and o.own.detached else None
    return None if voted is None else _won(o, voted)


def _voting_for(record: Record, candidate: str, term: int) -> Record:
    if term <= record.term:
        return record
    return replace(record, term=term, vote=candidate, promises={**record.promises, candidate: term})


def campaign(o: Observation) -> Record:
    """Return the record of a candidate after its next step.

    With etcd that is only its ballot. It stores its win when it reads it there, so that no node hears of a win that
    etcd has refused.
    """
    if o.policy.etcd:
        return _voting_for(o.record, o.name, o.ledger.term if o.ledger and o.ledger.candidate == o.name else 0)
    if has_won(o):
        known = all(_knows_result(o, elector) for elector in o.record.electors)
        return replace(o.record, electors=()) if known else o.record
    o = replace(o, own=replace(o.own, record=_with_ballot(o)))
    if (voted := sufficient_votes(o)) is None:
        return o.record
    return replace(as_primary(o.record, _won(o, voted)), electors=tuple(sorted(voted)))


def give_way(o: Observation) -> Record:
    """Return the record of one of two nodes after its PostgreSQL has died between the win and the promotion.

    It has no WAL of its own term. So the other node may win the next one, with this one's vote and all of its WAL.
    """
    record, config = o.record, o.config
    holds = config.primary == o.name and not config.start and record.follows == config.term
    if not (holds and o.unpromoted and o.policy.is_pair):
        return record
    record = replace(record, follows=0, wal_term=config.parent, electors=())
    before = replace(o, own=replace(o.own, record=record))
    heirs = tuple(one.name for one in o.others.values() if one.postgres is Postgres.STANDBY and _has_all(before, one))
    if not heirs:
        return o.record
    quorum = Quorum(heirs, waits=o.policy.mode != "async")
    record = replace(record, config=replace(config, serial=config.serial + 1, quorums=(quorum,)))
    return record if record.term > config.term else replace(record, term=record.term + 1, vote="")


def _has_all(o: Observation, other: Report) -> bool:
    """Return whether another node has all of this one's WAL."""
    mine, theirs = o.own.position, comparable_position(o, other)
    return mine is not None and theirs is not None and theirs >= mine


def _is_open(o: Observation, candidate: str, term: int) -> bool:
    """Return whether a candidate may still win a term. One that has given up may have its win on the way to etcd."""
    theirs = o.others[candidate].record if candidate in o.others else Record()
    given_up = theirs.term > term or (theirs.term == term and theirs.vote != candidate)
    return term > o.config.term and (o.policy.etcd or not given_up)


def vote(o: Observation) -> Record:
    """Return the record of a node that is neither primary nor candidate, after it has seen the open ballots."""
    record = replace(
        o.record, promises={name: term for name, term in o.record.promises.items() if _is_open(o, name, term)}
    )
    # The voters may elect another node meanwhile, so a win does not keep until the next request to promote.
    unused = has_won(o) and o.config.quorums != (ALONE,)
    if not o.policy.etcd and (unused or record.electors or has_open_ballot(record, o.name)):
        # Its own promotion was given up, which releases its voters.
        return replace(record, term=record.term + 1, vote="", electors=())
    ballots = [
        (one.record.term, one.name) for one in o.others.values() if one.candidate and one.record.vote == one.name
    ]
    term, candidate = max(ballots, default=(0, ""))
    return _voting_for(record, candidate, term)
