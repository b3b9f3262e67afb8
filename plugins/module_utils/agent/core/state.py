# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Transitions of the state record, and the conditions on it that decide where the VIPs belong."""

from __future__ import annotations

from dataclasses import replace

from .model import Action, Decision, Observation, PeerState, Postgres, Proof, Role, StateRecord

MANUAL_FAILOVER_STEP = 10
"""A manual failover raises the term by this much, to stay above any term that the lost node may have started."""


def after_heartbeat(record: StateRecord, peer_state: PeerState, boot: str) -> StateRecord:
    """Return the record after an accepted heartbeat, from which a standby learns whether it may take over."""
    if record.role is not Role.STANDBY or peer_state.role is not Role.PRIMARY or peer_state.term != record.term:
        return record
    if peer_state.grants_takeover:
        return replace(record, eligible=True, boot=boot, store=peer_state.store, admission=peer_state.admission)
    return replace(record, eligible=False)


def after_decision(record: StateRecord, decision: Decision, o: Observation) -> StateRecord:
    """Return the record after a decision. The store outlasts the term, so that a new primary can record its own."""
    if decision.action is Action.FORGET:
        return StateRecord()
    if decision.action is Action.ADOPT_STORE:
        return replace(record, store=o.etcd.store)
    if decision.action is Action.GRANT_TAKEOVER:
        # A reverted record must not reuse a number that counts as given up, even if it has no store yet.
        last = max(record.admission, o.peer_state.admission if o.peer_state else 0)
        return replace(record, admission=last + 1 if record.store else last)
    return replace(_after_decision(record, decision, o), store=record.store)


def _after_decision(record: StateRecord, decision: Decision, o: Observation) -> StateRecord:
    if decision.proof is Proof.OPERATOR:
        known = max(record.term, o.etcd.term, o.peer_state.term if o.peer_state is not None else 0)
        return StateRecord(known + MANUAL_FAILOVER_STEP, Role.PRIMARY, o.boot, forced=True)
    if decision.action in (Action.ENABLE_SYNC, Action.DISABLE_SYNC):
        return replace(record, sync_required=decision.action is Action.ENABLE_SYNC)
    if decision.action in (Action.OFFER, Action.CANCEL_OFFER):
        return replace(record, offered=decision.action is Action.OFFER)
    if decision.action is Action.START_PRIMARY:
        return replace(record, boot=o.boot, offered=False)
    if decision.action is Action.PROMOTE and record.role is not Role.PRIMARY:
        return StateRecord(record.term + 1, Role.PRIMARY, o.boot)
    if decision.action is Action.YIELD:
        return _yielded(record, o)
    if decision.action is Action.ADOPT_TERM and o.peer_state is not None:
        return _adopted(record, o.peer_state, o.boot)
    if decision.action is Action.STOP and record.role is Role.STANDBY and o.postgres is Postgres.PRIMARY:
        return replace(record, role=Role.OUT, eligible=False)
    return record


def _adopted(record: StateRecord, peer_state: PeerState, boot: str) -> StateRecord:
    """A primary may rejoin by itself only if its commits waited for the peer, and the peer took over by the rules."""
    if record.role is Role.STANDBY:
        return StateRecord(peer_state.term, Role.STANDBY, boot)
    primary = record.role is Role.PRIMARY
    automatic = peer_state.term == record.term + 1 and not peer_state.forced
    proven = primary and record.sync_required and automatic
    return StateRecord(peer_state.term, Role.OUT, boot, was_primary=primary or record.was_primary, may_rejoin=proven)


def _yielded(record: StateRecord, o: Observation) -> StateRecord:
    """The old primary is a valid standby only if the peer has received its shutdown checkpoint."""
    has_all_wal = o.clean and o.peer_state is not None and o.peer_state.received > o.received
    if has_all_wal:
        return StateRecord(record.term + 1, Role.STANDBY, o.boot, yielded=True)
    return StateRecord(record.term + 1, Role.OUT, o.boot, yielded=True, was_primary=True, may_rejoin=True)


def may_hold_write_vip(record: StateRecord, postgres: Postgres) -> bool:
    """Return whether this node is the primary and accepts writes."""
    return record.role is Role.PRIMARY and postgres is Postgres.PRIMARY and not (record.offered or record.yielded)


def holds_write_vip(o: Observation) -> bool:
    """As :func:`may_hold_write_vip`, but false for a stale primary, which would attract clients until it is stopped."""
    peer_state = o.peer_state if o.fresh else None
    superseded = peer_state is not None and peer_state.role is Role.PRIMARY and peer_state.term > o.record.term
    return may_hold_write_vip(o.record, o.postgres) and o.record.boot == o.boot and not (superseded or o.overtaken)


def is_only_slow(o: Observation) -> bool:
    """Return whether the poll is late, without the evidence that makes PostgreSQL sick (S7, S11)."""
    return o.late and not o.is_sick()


def serves_writes(o: Observation) -> bool:
    """Return whether this node is the primary for its clients. While it is slow it keeps its VIPs, but gains none."""
    presumed = is_only_slow(o) and not o.was_standby
    return holds_write_vip(replace(o, postgres=Postgres.PRIMARY) if presumed else o)


def _is_awaited(o: Observation) -> bool:
    """Return whether commits wait for this standby. That outlasts its admission, which a short stall ends."""
    peer = o.peer_state
    waits = peer is not None and peer.role is Role.PRIMARY and peer.term == o.record.term and peer.sync_required
    return o.record.role is Role.STANDBY and (o.may_take_over or waits)


def serves_reads(o: Observation) -> bool:
    """Return whether this node is a standby for its clients.

    An idle primary sends no WAL while its write probe is late or its agent is down, so the lack of WAL is no evidence.
    """
    if o.postgres is not Postgres.STANDBY:
        return _is_awaited(o) and is_only_slow(o)
    if o.streaming or not _is_awaited(o):
        return o.streaming
    tolerance = o.timing.sync_standby_timeout
    if o.peer_state is None or not o.fresh:
        # The primary takes the read VIP only after primary_timeout, which is longer.
        return o.silent_for <= min(tolerance, o.timing.standby_timeout) or (o.connected and o.answers)
    # A primary whose own poll is late grants no admission.
    unjudged = o.connected and o.peer_state.postgres is not Postgres.PRIMARY
    return o.may_take_over or unjudged or o.not_streaming_for <= tolerance
