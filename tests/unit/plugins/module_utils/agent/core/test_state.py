# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Transitions of the state record."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Decision,
    Observation,
    PeerState,
    Postgres,
    Proof,
    Role,
    StateRecord,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.state import (
    MANUAL_FAILOVER_STEP,
    after_decision,
    after_heartbeat,
)

ON_PRIMARY = StateRecord(3, Role.PRIMARY, "b", sync_required=True)
ON_STANDBY = StateRecord(3, Role.STANDBY, "b", eligible=True)
OFFERING = replace(ON_PRIMARY, offered=True)
CANDIDATE = PeerState(3, Role.STANDBY, Postgres.STANDBY, eligible=True, wants_takeover=True, received=100)


def observation(record: StateRecord, **values: object) -> Observation:
    """Return an observation with this record."""
    o = Observation(strict=False, fencing=True, boot="b", record=record, postgres=Postgres.STOPPED)
    return replace(o, **values)  # type: ignore[arg-type]


def done(action: Action, proof: Proof | None = None) -> Decision:
    """Return a decision."""
    return Decision(action, "reason", "text", proof)


@pytest.mark.parametrize(
    ("record", "decision", "expected"),
    [
        (replace(ON_PRIMARY, sync_required=False), done(Action.ENABLE_SYNC), ON_PRIMARY),
        (ON_PRIMARY, done(Action.DISABLE_SYNC), replace(ON_PRIMARY, sync_required=False)),
        (
            ON_PRIMARY,
            done(Action.DISABLE_SYNC, Proof.OPERATOR),
            StateRecord(3 + MANUAL_FAILOVER_STEP, Role.PRIMARY, "b", forced=True),
        ),
        (ON_PRIMARY, done(Action.OFFER), OFFERING),
        (OFFERING, done(Action.CANCEL_OFFER), ON_PRIMARY),
        (ON_PRIMARY, done(Action.GRANT_TAKEOVER), ON_PRIMARY),
        (replace(ON_PRIMARY, boot="before"), done(Action.START_PRIMARY, Proof.OWN_TERM), ON_PRIMARY),
        (
            ON_PRIMARY,
            done(Action.START_PRIMARY, Proof.OPERATOR),
            StateRecord(3 + MANUAL_FAILOVER_STEP, Role.PRIMARY, "b", forced=True),
        ),
        (ON_STANDBY, done(Action.PROMOTE, Proof.OFF), StateRecord(4, Role.PRIMARY, "b")),
        (
            ON_STANDBY,
            done(Action.PROMOTE, Proof.OPERATOR),
            StateRecord(3 + MANUAL_FAILOVER_STEP, Role.PRIMARY, "b", forced=True),
        ),
        (ON_PRIMARY, done(Action.PROMOTE), ON_PRIMARY),
        (ON_STANDBY, done(Action.STOP), ON_STANDBY),
        (ON_PRIMARY, done(Action.STOP), ON_PRIMARY),
    ],
)
def test_a_decision_changes_the_record(record: StateRecord, decision: Decision, expected: StateRecord) -> None:
    assert after_decision(record, decision, observation(record)) == expected


def test_a_manual_failover_exceeds_every_term_the_peer_has_reported() -> None:
    """Otherwise the returning peer would treat this node as stale."""
    o = observation(StateRecord(), peer_state=PeerState(25, Role.PRIMARY, Postgres.STOPPED))
    assert after_decision(StateRecord(), done(Action.PROMOTE, Proof.OPERATOR), o).term == 25 + MANUAL_FAILOVER_STEP


@pytest.mark.parametrize(
    ("clean", "received", "role"),
    [(True, 90, Role.STANDBY), (True, 100, Role.OUT), (True, 110, Role.OUT), (False, 90, Role.OUT)],
)
def test_an_old_primary_becomes_a_standby_only_if_the_peer_has_all_its_wal(
    clean: bool, received: int, role: Role
) -> None:
    o = observation(OFFERING, clean=clean, received=received, peer_state=CANDIDATE)
    expected = StateRecord(4, role, "b", yielded=True, was_primary=role is Role.OUT, may_rejoin=role is Role.OUT)
    assert after_decision(OFFERING, done(Action.YIELD), o) == expected


@pytest.mark.parametrize(("record", "role"), [(ON_PRIMARY, Role.OUT), (ON_STANDBY, Role.STANDBY)])
def test_a_newer_term_is_adopted_and_an_old_primary_is_out(record: StateRecord, role: Role) -> None:
    o = observation(record, peer_state=PeerState(7, Role.PRIMARY, Postgres.PRIMARY))
    assert after_decision(record, done(Action.ADOPT_TERM), o) == StateRecord(7, role, "b", was_primary=role is Role.OUT)


@pytest.mark.parametrize(
    ("record", "term", "forced", "may_rejoin"),
    [
        (ON_PRIMARY, 4, False, True),
        (ON_PRIMARY, 4, True, False),
        (ON_PRIMARY, 5, False, False),
        (replace(ON_PRIMARY, sync_required=False), 4, False, False),
        (StateRecord(3, Role.OUT, "b", was_primary=True, may_rejoin=True), 4, False, False),
    ],
)
def test_only_a_regular_takeover_from_a_synchronous_primary_permits_the_rejoin(
    record: StateRecord, term: int, forced: bool, may_rejoin: bool
) -> None:
    o = observation(record, peer_state=PeerState(term, Role.PRIMARY, Postgres.PRIMARY, forced=forced))
    assert after_decision(record, done(Action.ADOPT_TERM), o).may_rejoin is may_rejoin


def test_a_standby_that_accepted_writes_is_out() -> None:
    o = observation(ON_STANDBY, postgres=Postgres.PRIMARY)
    assert after_decision(ON_STANDBY, done(Action.STOP), o).role is Role.OUT


@pytest.mark.parametrize(
    ("record", "peer_state", "eligible"),
    [
        (ON_STANDBY, PeerState(3, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=False), False),
        (replace(ON_STANDBY, eligible=False), PeerState(3, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=True), True),
        (ON_STANDBY, PeerState(2, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=False), True),
        (
            replace(ON_STANDBY, eligible=False),
            PeerState(4, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=True),
            False,
        ),
        (ON_STANDBY, PeerState(3, Role.OUT, Postgres.STOPPED), True),
        (ON_PRIMARY, PeerState(3, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=True), False),
        (StateRecord(3, Role.OUT, "b"), PeerState(3, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=True), False),
    ],
)
def test_only_the_primary_of_the_same_term_grants_the_takeover(
    record: StateRecord, peer_state: PeerState, eligible: bool
) -> None:
    assert after_heartbeat(record, peer_state, "b").eligible is eligible


def test_a_grant_is_bound_to_the_current_boot() -> None:
    admitted = after_heartbeat(
        replace(ON_STANDBY, eligible=False), PeerState(3, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=True), "later"
    )
    assert admitted.boot == "later"
