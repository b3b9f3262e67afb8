# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of one node: its next record, and what PostgreSQL must look like under it.

Pure. The caller stores the record before it changes PostgreSQL or publishes a report.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..common.unknown import Unknown
from . import election, primary
from .model import ALONE, Configuration, Data, Observation, Postgres, Quorum, Record


@dataclass(frozen=True)
class Upstream:
    """Where a standby gets WAL from.

    :ivar confirms: it connects under its own name, so commits can wait for it.
    """

    name: str = ""
    confirms: bool = False


def may_be_primary(record: Record, name: str) -> bool:
    """Return whether a node holds the newest term that it knows of."""
    return record.config.primary == name and record.promised <= record.config.term


def is_locked_out(record: Record, name: str, *, locked: bool) -> bool:
    """Return whether a node needs a rewind or a clone before it runs again (S2)."""
    config = record.config
    return locked and (record.stray or not config.term or (config.primary != name and config.start > 0))


def doubt(record: Record) -> str:
    """Return why a node that has diverged may hold acknowledged commits that the primary lacks; empty if it cannot."""
    if record.stray or record.data is Data.NEW:
        return "this node was a primary outside the cluster's terms, so only it may have some commits"
    if record.config.lossy_term > record.last_followed:
        return "the primary was promoted by the operator or in async mode, so only this node may have some commits"
    return ""


def may_run(o: Observation) -> bool:
    """Return whether PostgreSQL may run as a standby.

    With etcd, a node that is locked out may do so while it hears other nodes, but no primary to rewind it from. It can
    be the last one with some commits, and its lock keeps it from following any primary.
    """
    needed = o.policy.etcd and bool(o.others) and not o.primary_runs and o.record.data is Data.COMPLETE
    return needed or not is_locked_out(o.record, o.name, locked=o.locked)


def rebuilt(record: Record) -> Record:
    """Return the record of a node whose data directory is being replaced or rewound."""
    data = Data.NEW if record.data is Data.NEW else Data.REBUILT
    return replace(record, data=data, follows=0, follows_from=0, wal_term=record.last_followed)


def is_bound_by_vote(o: Observation) -> bool:
    """Return whether this node has voted in a term above the primary's, and so must confirm no commit of it."""
    return o.record.promised > o.config.term


def _may_have_forgotten_vote(o: Observation) -> bool:
    """Return whether this node has lost its record, and etcd has not shown since that no election is under way."""
    unproven = o.policy.etcd and o.record.data is Data.NEW and o.record.follows != o.config.term
    return unproven and (o.ledger is None or o.ledger.term > o.config.term)


def _may_follow(o: Observation) -> bool:
    bound = is_bound_by_vote(o) or _may_have_forgotten_vote(o)
    return o.config.primary != o.name and o.config.start > 0 and not bound and not o.locked


def changes_term(o: Observation) -> bool:
    """Return whether this standby has yet to find out whether it can stream from the primary."""
    return o.own.postgres is Postgres.STANDBY and _may_follow(o) and o.record.follows != o.config.term


def fits(o: Observation) -> bool | None:
    """Return whether this standby's WAL is a prefix of the primary's; None if that is not known yet."""
    config, position = o.config, o.own.position
    if o.record.data is not Data.COMPLETE:
        # Its WAL counts for nothing until it has streamed from the primary and is admitted.
        return True
    if position is None or not o.own.detached:
        return None
    if position[0] > config.parent:
        # Its timeline was abandoned, and another one may have the same ID.
        return False
    if position[0] == config.parent and position[1] <= config.start and config.lossy_term != config.term:
        return True
    return o.on_timeline


def has_diverged(o: Observation) -> bool:
    """Return whether this standby has WAL that the primary lacks."""
    return changes_term(o) and fits(o) is False


def _follow(o: Observation) -> Record:
    record, config = o.record, o.config
    if changes_term(o) and fits(o):
        wal_term = o.own.position[0] if o.own.position else record.wal_term
        # After a term that it missed, only streaming proves that no two timelines had the same ID.
        record = rebuilt(record) if wal_term < config.parent else record
        return replace(record, follows=config.term, follows_from=config.start, wal_term=wal_term)
    if record.data is not Data.COMPLETE and record.follows == config.term and election.is_admitted(config, o.own):
        return replace(record, data=Data.COMPLETE, stray=False)
    return record


def _is_own_win(o: Observation, config: Configuration) -> bool:
    """Return whether this is what this node has written to etcd as a candidate, and not yet stored itself."""
    return o.policy.etcd and config.primary == o.name and not config.serial and o.record.term >= config.term


def _learn(o: Observation) -> Record:
    record = o.record
    known = [one.record.config for one in o.others.values()] + ([o.ledger.config] if o.ledger else [])
    newest = max(known, key=lambda one: one.version, default=o.config)
    if newest.version <= o.config.version:
        return record
    if _is_own_win(o, newest):
        current = record.term == newest.term and record.data is Data.COMPLETE
        return election.as_primary(record, newest) if current else replace(record, config=newest)
    if newest.primary == o.name or (o.name in newest.admitted and record.last_followed < newest.term):
        # It stored that term before it led or followed it, so its record has been replaced by an older one.
        record = replace(record, data=Data.NEW)
    if newest.term > record.term:
        record = replace(record, term=newest.term, vote="")
    return replace(record, config=newest, electors=())


def advance(o: Observation) -> Record:
    """Return the next record; the same one if there is nothing to do."""
    if (learned := _learn(o)) is not o.record:
        o = replace(o, own=replace(o.own, record=learned))
    record, postgres = o.record, o.own.postgres
    if postgres is Postgres.PRIMARY:
        if not may_be_primary(record, o.name) or record.data is Data.REBUILT:
            return record
        return primary.recover(o) if record.data is Data.NEW else primary.lead(o)
    if postgres is Postgres.UNMANAGED or not record.config.term:
        return record
    if o.own.candidate:
        return election.campaign(o) if postgres is Postgres.STANDBY else record
    if (yielded := election.give_way(o)) is not record:
        return yielded
    voted = election.vote(o)
    return _follow(o) if voted == record else voted


def upstream(o: Observation) -> Upstream:
    """Return where this standby must get WAL from."""
    if o.own.candidate:
        elected = o.policy.etcd and election.sufficient_votes(o) is not None
        return Upstream("" if elected else election.donor(o))
    return Upstream(o.config.primary, confirms=True) if _may_follow(o) and not changes_term(o) else Upstream()


def standby_quorum(o: Observation) -> Quorum:
    """Return the quorum that a standby needs at a promotion.

    It has that in advance, because a change takes effect only when the checkpointer has read it.
    """
    if election.has_won(o):
        return o.record.enforced
    return election.first_quorums(o)[0] if election.may_stand(o) else ALONE


def quorum(o: Observation) -> Quorum | Unknown:
    """Return the quorum for ``synchronous_standby_names``. While it is unknown, the setting must stay as it is."""
    if o.own.postgres is not Postgres.PRIMARY:
        return standby_quorum(o)
    return Unknown("the primary has lost its record") if o.record.data is Data.NEW else o.record.enforced
