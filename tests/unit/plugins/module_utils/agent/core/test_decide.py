# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The failover decision as a table: observation, action and reason."""

from dataclasses import fields, replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.decide import decide
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    FenceStatus,
    Observation,
    PeerState,
    Postgres,
    Role,
    StateRecord,
    Witness,
)

STANDBY = PeerState(3, Role.STANDBY, Postgres.STANDBY, eligible=True)
PRIMARY = PeerState(3, Role.PRIMARY, Postgres.PRIMARY, sync_required=True, grants_takeover=True)
NO_STATE = PeerState(0, Role.OUT, Postgres.STOPPED)
OFFERS = replace(PRIMARY, postgres=Postgres.STOPPED, offered=True)

ON_PRIMARY = Observation(
    strict=False,
    fencing=True,
    boot="b",
    record=StateRecord(3, Role.PRIMARY, "b", sync_required=True),
    postgres=Postgres.PRIMARY,
    clients_reachable=True,
    streaming=True,
    sync_active=True,
    caught_up=True,
    peer_state=STANDBY,
    takeover_granted=True,
    witness=Witness.GONE,
    was_isolated=False,
)
ON_STANDBY = replace(
    ON_PRIMARY,
    record=StateRecord(3, Role.STANDBY, "b", eligible=True),
    postgres=Postgres.STANDBY,
    sync_active=None,
    caught_up=False,
    peer_state=PRIMARY,
    takeover_granted=False,
)
LOST = replace(ON_STANDBY, streaming=False, silent_for=13.0, not_streaming_for=13.0)
ALONE = replace(ON_PRIMARY, streaming=False, silent_for=9.0, not_streaming_for=9.0)
DOWN = replace(ON_PRIMARY, postgres=Postgres.STOPPED, streaming=False, not_streaming_for=0.1)
HANDED_OVER = replace(LOST, record=StateRecord(4, Role.OUT, "b", yielded=True))
RETURNED = replace(DOWN, record=StateRecord(3, Role.PRIMARY, "before", sync_required=True))
WITHDRAWN = replace(
    ON_PRIMARY,
    streaming=False,
    takeover_granted=False,
    peer_state=replace(STANDBY, eligible=False, revocation_acked=True),
)
SOON = {"silent_for": 2.1, "off_means_no_power": True}


def change(o: Observation, **values: Any) -> Observation:
    """Return a modified observation. The prefixes record_ and peer_state_ address the nested values."""
    own = {one.name for one in fields(Observation)}
    record = {key[7:]: value for key, value in values.items() if key.startswith("record_")}
    peer_state = {
        key.removeprefix("peer_state_"): value for key, value in values.items() if key.startswith("peer_state_")
    }
    assert len(own & set(values)) + len(record) + len(peer_state) == len(values), "a key names no field"
    o = replace(o, **{key: value for key, value in values.items() if key in own})
    if record:
        o = replace(o, record=replace(o.record, **record))
    if peer_state:
        assert o.peer_state is not None
        o = replace(o, peer_state=replace(o.peer_state, **peer_state))
    return o


@pytest.mark.parametrize(
    ("o", "values", "action", "reason"),
    [
        # A primary and its standby.
        (ON_PRIMARY, {}, Action.NOTHING, "redundant"),
        (ON_PRIMARY, {"paused": True, "record_boot": "x"}, Action.NOTHING, "paused"),
        (
            ON_PRIMARY,
            {"record_sync_required": False, "sync_active": False, "takeover_granted": False},
            Action.ENABLE_SYNC,
            "followed",
        ),
        (ON_PRIMARY, {"sync_active": None, "takeover_granted": False}, Action.ENABLE_SYNC, "followed"),
        (ON_PRIMARY, {"caught_up": False, "takeover_granted": False}, Action.NOTHING, "catching_up"),
        (ON_PRIMARY, {"takeover_granted": False}, Action.GRANT_TAKEOVER, "caught_up"),
        (ON_PRIMARY, {"peer_state_role": Role.OUT}, Action.REVOKE_TAKEOVER, "not_its_standby"),
        (ON_PRIMARY, {"silent_for": 9.0}, Action.NOTHING, "deaf"),
        (ON_PRIMARY, {"record_boot": "x"}, Action.STOP, "started_by_itself"),
        (ON_PRIMARY, {"peer_state_role": Role.PRIMARY, "peer_state_term": 4}, Action.STOP, "superseded"),
        (ON_PRIMARY, {"peer_state_term": 9}, Action.NOTHING, "unknown_reign"),
        (ON_PRIMARY, {"peer_state_term": 9, "requested": "failover"}, Action.NOTHING, "unknown_reign"),
        (DOWN, {"peer_state_term": 9, "requested": "failover"}, Action.START_PRIMARY, "by_order"),
        (ON_STANDBY, {"peer_state": replace(STANDBY, term=9), "requested": "failover"}, Action.PROMOTE, "by_order"),
        (ON_PRIMARY, {"postgres": Postgres.STANDBY}, Action.PROMOTE, "unfinished"),
        (ON_PRIMARY, {"postgres": Postgres.STARTING}, Action.NOTHING, "starting"),
        # Reasons to hand over.
        (ON_PRIMARY, {"requested": "switchover"}, Action.OFFER, "switchover"),
        (ON_PRIMARY, {"requested": "switchover", "peer_state_eligible": False}, Action.NOTHING, "cannot_hand"),
        (ON_PRIMARY, {"requested": "switchover", "peer_state_paused": True}, Action.NOTHING, "cannot_hand"),
        (ON_PRIMARY, {"requested": "switchover", "silent_for": 2.0}, Action.NOTHING, "cannot_hand"),
        (ON_PRIMARY, {"healthy": False, "unhealthy_for": 9.0}, Action.OFFER, "ailing"),
        (ON_PRIMARY, {"healthy": False, "unhealthy_for": 1.0}, Action.NOTHING, "redundant"),
        (ON_PRIMARY, {"clients_reachable": False, "unreachable_for": 9.0}, Action.OFFER, "unreachable"),
        (
            ON_PRIMARY,
            {"clients_reachable": False, "unreachable_for": 9.0, "peer_state_clients_reachable": False},
            Action.NOTHING,
            "redundant",
        ),
        (ON_PRIMARY, {"postgres": Postgres.UNKNOWN, "healthy": False, "unhealthy_for": 9.0}, Action.OFFER, "ailing"),
        (ON_PRIMARY, {"postgres": Postgres.UNKNOWN, "healthy": False}, Action.NOTHING, "hanging"),
        (ON_PRIMARY, {"record_offered": True}, Action.OFFER, "stopping"),
        # The standby is down.
        (ALONE, {}, Action.FENCE, "standby_lost"),
        (ALONE, {"fenced": FenceStatus.IN_PROGRESS}, Action.NOTHING, "fencing"),
        (ALONE, {"fenced": FenceStatus.FAILED}, Action.FENCE, "standby_lost"),
        (ALONE, {"fenced": FenceStatus.OFF}, Action.DISABLE_SYNC, "standby_off"),
        (ALONE, {"fenced": FenceStatus.OFF, "was_isolated": True}, Action.NOTHING, "doubtful"),
        (ALONE, {"was_isolated": True, "requested": "failover"}, Action.FENCE, "by_order"),
        (
            ALONE,
            {"was_isolated": True, "requested": "failover", "fenced": FenceStatus.OFF},
            Action.DISABLE_SYNC,
            "by_order",
        ),
        (ALONE, {"fenced": FenceStatus.FAILED, "requested": "failover_seen_off"}, Action.DISABLE_SYNC, "by_order"),
        (ALONE, {"strict": True, "requested": "failover_seen_off"}, Action.NOTHING, "strict"),
        (ALONE, {"silent_for": 0.1, "requested": "failover_seen_off"}, Action.REVOKE_TAKEOVER, "not_following"),
        (ALONE, {"silent_for": 1.5}, Action.NOTHING, "patience"),
        (ALONE, {"witness": Witness.SILENT, "isolated_for": 2.1}, Action.STOP, "cut_off"),
        # One lost ping must not force the last node through crash recovery.
        (ALONE, {"witness": Witness.SILENT}, Action.NOTHING, "no_arbiter"),
        # The setting was reset externally, or the poll predates it.
        (ON_PRIMARY, {"sync_active": False}, Action.REVOKE_TAKEOVER, "not_waiting"),
        (ALONE, {"strict": True}, Action.NOTHING, "strict"),
        (ALONE, {"strict": True, "silent_for": 0.1}, Action.REVOKE_TAKEOVER, "not_following"),
        (ALONE, {"strict": True, "silent_for": 0.1, "not_streaming_for": 0.5}, Action.NOTHING, "patience"),
        (ALONE, {"strict": True, "silent_for": 0.1, "takeover_granted": False}, Action.NOTHING, "strict"),
        (ALONE, {"record_sync_required": False, "sync_active": True}, Action.DISABLE_SYNC, "alone"),
        (ALONE, {"record_sync_required": False, "sync_active": False}, Action.NOTHING, "alone"),
        (ALONE, {"silent_for": 0.1, "not_streaming_for": 0.5}, Action.NOTHING, "patience"),
        (
            ALONE,
            {"silent_for": 0.1, "not_streaming_for": 0.5, "peer_state_postgres": Postgres.STOPPED},
            Action.REVOKE_TAKEOVER,
            "not_following",
        ),
        (ALONE, {"silent_for": 0.1}, Action.REVOKE_TAKEOVER, "not_following"),
        (ALONE, {"silent_for": 0.1, "takeover_granted": False}, Action.NOTHING, "withdrawing"),
        (
            ALONE,
            {"silent_for": 0.1, "takeover_granted": False, "peer_state_revocation_acked": True},
            Action.NOTHING,
            "withdrawing",
        ),
        (
            ALONE,
            {"silent_for": 0.1, "takeover_granted": False, "peer_state_eligible": False},
            Action.NOTHING,
            "withdrawing",
        ),
        (
            ALONE,
            {
                "silent_for": 0.1,
                "takeover_granted": False,
                "peer_state_eligible": False,
                "peer_state_revocation_acked": True,
            },
            Action.DISABLE_SYNC,
            "withdrawn",
        ),
        # PostgreSQL on the primary is down.
        (DOWN, {}, Action.OFFER, "stopped"),
        (DOWN, {"peer_state_eligible": False}, Action.START_PRIMARY, "own_reign"),
        (DOWN, {"silent_for": 9.0}, Action.START_PRIMARY, "own_reign"),
        (DOWN, {"silent_for": 9.0, "witness": Witness.SILENT}, Action.NOTHING, "cut_off"),
        (DOWN, {"silent_for": 9.0, "was_isolated": True, "witness": Witness.ALIVE}, Action.NOTHING, "doubtful"),
        (DOWN, {"silent_for": 9.0, "was_isolated": True, "witness": Witness.GONE}, Action.NOTHING, "doubtful"),
        (
            DOWN,
            {"silent_for": 9.0, "was_isolated": True, "record_sync_required": False},
            Action.START_PRIMARY,
            "own_reign",
        ),
        (DOWN, {"silent_for": 9.0, "was_isolated": True, "requested": "failover"}, Action.FENCE, "by_order"),
        (DOWN, {"record_offered": True}, Action.NOTHING, "offering"),
        (DOWN, {"record_offered": True, "offered_for": 9.0}, Action.CANCEL_OFFER, "not_taken"),
        (DOWN, {"record_offered": True, "peer_state_eligible": False}, Action.CANCEL_OFFER, "not_taken"),
        (DOWN, {"record_offered": True, "peer_state_wants_takeover": True}, Action.YIELD, "taken"),
        (
            DOWN,
            {"record_offered": True, "peer_state_wants_takeover": True, "silent_for": 2.0},
            Action.NOTHING,
            "offering",
        ),
        (RETURNED, {}, Action.OFFER, "stopped"),
        (RETURNED, {"peer_state_eligible": False}, Action.START_PRIMARY, "own_reign"),
        (RETURNED, {"silent_for": 9.0}, Action.NOTHING, "returned"),
        (RETURNED, {"peer_state": None}, Action.NOTHING, "returned"),
        (RETURNED, {"peer_state_role": Role.PRIMARY}, Action.NOTHING, "two_records"),
        (RETURNED, {"peer_state": NO_STATE}, Action.NOTHING, "forgotten"),
        (RETURNED, {"peer_state": NO_STATE, "record_sync_required": False}, Action.NOTHING, "forgotten"),
        (RETURNED, {"peer_state": NO_STATE, "requested": "failover"}, Action.START_PRIMARY, "by_order"),
        (DOWN, {"peer_state": NO_STATE}, Action.NOTHING, "forgotten"),
        (DOWN, {"peer_state": NO_STATE, "record_sync_required": False}, Action.START_PRIMARY, "own_reign"),
        (RETURNED, {"peer_state_role": Role.PRIMARY, "peer_state_term": 4}, Action.ADOPT_TERM, "newer_reign"),
        (RETURNED, {"silent_for": 9.0, "requested": "failover"}, Action.FENCE, "by_order"),
        (
            RETURNED,
            {"silent_for": 9.0, "requested": "failover", "fenced": FenceStatus.OFF},
            Action.START_PRIMARY,
            "by_order",
        ),
        # A standby.
        (ON_STANDBY, {}, Action.NOTHING, "following"),
        (ON_STANDBY, {"postgres": Postgres.PRIMARY}, Action.STOP, "not_its_reign"),
        (ON_STANDBY, {"postgres": Postgres.STOPPED}, Action.START_STANDBY, "standby_down"),
        (ON_STANDBY, {"peer_state": OFFERS}, Action.NOTHING, "taking"),
        (ON_STANDBY, {"peer_state": OFFERS, "record_eligible": False}, Action.NOTHING, "following"),
        (
            ON_STANDBY,
            {"peer_state": PeerState(4, Role.OUT, Postgres.STOPPED, yielded=True)},
            Action.PROMOTE,
            "yielded",
        ),
        (
            ON_STANDBY,
            {"peer_state": PeerState(5, Role.OUT, Postgres.STOPPED, yielded=True)},
            Action.NOTHING,
            "unknown_reign",
        ),
        (LOST, {}, Action.FENCE, "primary_lost"),
        (LOST, {"fenced": FenceStatus.OFF}, Action.PROMOTE, "primary_off"),
        (LOST, {"fenced": FenceStatus.FAILED}, Action.FENCE, "primary_lost"),
        (LOST, {"fenced": FenceStatus.IN_PROGRESS}, Action.NOTHING, "fencing"),
        (LOST, {"fenced": FenceStatus.ON, "silent_for": 9.4}, Action.NOTHING, "gives_way"),
        (LOST, {"fenced": FenceStatus.OFF, "silent_for": 7.0}, Action.PROMOTE, "primary_off"),
        (LOST, {"fenced": FenceStatus.ON, "silent_for": 9.6}, Action.FENCE, "primary_lost"),
        (LOST, {"fenced": FenceStatus.ON, "silent_for": 7.0, "strict": True}, Action.FENCE, "primary_lost"),
        (LOST, {"fenced": FenceStatus.ON, "silent_for": 3.0, "requested": "failover"}, Action.FENCE, "by_order"),
        (LOST, {"fencing": False}, Action.NOTHING, "no_fencing"),
        (LOST, {"fencing": False, "strict": True, "peer_state_strict": True}, Action.PROMOTE, "primary_gone"),
        # The mode change has reached only this node, so the primary may still drop its standby.
        (LOST, {"fencing": False, "strict": True}, Action.NOTHING, "not_strict"),
        (LOST, {"silent_for": 2.0}, Action.NOTHING, "patience"),
        (LOST, {"streaming": True}, Action.NOTHING, "receives"),
        (LOST, {"answers": True}, Action.NOTHING, "answers"),
        (LOST, {"clients_reachable": False}, Action.NOTHING, "unreachable"),
        (LOST, {"witness": Witness.SILENT}, Action.NOTHING, "no_arbiter"),
        (LOST, {"witness": Witness.ALIVE}, Action.NOTHING, "seen_by_arbiter"),
        (LOST, {"was_isolated": True}, Action.NOTHING, "doubtful"),
        (LOST, {"healthy": False}, Action.NOTHING, "not_ready"),
        (LOST, {"record_eligible": False}, Action.NOTHING, "not_admitted"),
        (LOST, {"record_boot": "before"}, Action.NOTHING, "not_admitted"),
        (LOST, {"record_eligible": False, "requested": "failover"}, Action.FENCE, "by_order"),
        (
            LOST,
            {"record_eligible": False, "requested": "failover", "fenced": FenceStatus.OFF},
            Action.PROMOTE,
            "by_order",
        ),
        (ON_STANDBY, {"requested": "failover"}, Action.NOTHING, "not_needed"),
        (ON_STANDBY, {"requested": "failover_seen_off"}, Action.NOTHING, "not_needed"),
        (ON_STANDBY, {"requested": "failover", "peer_state_postgres": Postgres.STOPPED}, Action.NOTHING, "may_start"),
        (LOST, {"record_eligible": False, "requested": "failover_seen_off"}, Action.PROMOTE, "by_order"),
        (RETURNED, {"silent_for": 9.0, "requested": "failover_seen_off"}, Action.START_PRIMARY, "by_order"),
        # S7: within the failure tolerance, only a confirmed power-off counts.
        (ALONE, {"silent_for": 2.1, "witness": Witness.ALIVE}, Action.NOTHING, "patience"),
        (ALONE, {"silent_for": 5.9, "fenced": FenceStatus.OFF}, Action.NOTHING, "patience"),
        (ALONE, {**SOON}, Action.CHECK_POWER, "standby_silent"),
        (ALONE, {**SOON, "silent_for": 4.1}, Action.NOTHING, "patience"),
        (ALONE, {**SOON, "fenced": FenceStatus.OFF}, Action.DISABLE_SYNC, "standby_off"),
        (ALONE, {**SOON, "fenced": FenceStatus.OFF, "was_isolated": True}, Action.NOTHING, "patience"),
        (LOST, {**SOON, "streaming": True}, Action.CHECK_POWER, "primary_silent"),
        (LOST, {**SOON, "answers": True}, Action.CHECK_POWER, "primary_silent"),
        (LOST, {**SOON, "answers": True, "fenced": FenceStatus.OFF}, Action.NOTHING, "patience"),
        (LOST, {**SOON, "fenced": FenceStatus.OFF}, Action.PROMOTE, "primary_off"),
        (LOST, {**SOON, "fenced": FenceStatus.OFF, "streaming": True}, Action.NOTHING, "receives"),
        (LOST, {**SOON, "fenced": FenceStatus.OFF, "witness": Witness.ALIVE}, Action.NOTHING, "patience"),
        (LOST, {**SOON, "fenced": FenceStatus.OFF, "witness": Witness.SILENT}, Action.NOTHING, "patience"),
        (LOST, {**SOON, "fenced": FenceStatus.OFF, "off_means_no_power": False}, Action.NOTHING, "patience"),
        (ON_PRIMARY, {"healthy": False, "slow": True, "unhealthy_for": 14.0}, Action.NOTHING, "hanging"),
        (ON_PRIMARY, {"healthy": False, "slow": True, "unhealthy_for": 16.0}, Action.OFFER, "ailing"),
        (ON_PRIMARY, {"healthy": False, "unhealthy_for": 5.1}, Action.OFFER, "ailing"),
        (ON_PRIMARY, {"streaming": False, "not_streaming_for": 1.6}, Action.REVOKE_TAKEOVER, "not_following"),
        (WITHDRAWN, {"not_streaming_for": 5.4}, Action.NOTHING, "patience"),
        (WITHDRAWN, {"not_streaming_for": 5.4, "peer_state_postgres": Postgres.UNKNOWN}, Action.NOTHING, "patience"),
        (WITHDRAWN, {"not_streaming_for": 5.6}, Action.DISABLE_SYNC, "withdrawn"),
        (
            WITHDRAWN,
            {"not_streaming_for": 0.1, "peer_state_postgres": Postgres.STOPPED},
            Action.DISABLE_SYNC,
            "withdrawn",
        ),
        # Unverified data.
        (ON_STANDBY, {"record_role": Role.OUT}, Action.NOTHING, "out"),
        (LOST, {"record_role": Role.OUT}, Action.NOTHING, "out"),
        (ON_STANDBY, {"record": StateRecord()}, Action.NOTHING, "out"),
        (ON_STANDBY, {"record": StateRecord(), "peer_state_sync_required": False}, Action.ADOPT_TERM, "newer_reign"),
        (ON_STANDBY, {"record": StateRecord(), "peer_state_postgres": Postgres.STOPPED}, Action.NOTHING, "out"),
        (ON_STANDBY, {"record_role": Role.OUT, "postgres": Postgres.PRIMARY}, Action.STOP, "not_proven"),
        (ON_STANDBY, {"record_role": Role.OUT, "requested": "failover"}, Action.NOTHING, "not_needed"),
        (HANDED_OVER, {"postgres": Postgres.STOPPED}, Action.NOTHING, "out"),
        (HANDED_OVER, {"requested": "failover", "postgres": Postgres.STOPPED}, Action.FENCE, "by_order"),
        (
            HANDED_OVER,
            {"requested": "failover_seen_off", "postgres": Postgres.STOPPED},
            Action.START_STANDBY,
            "by_order",
        ),
        (HANDED_OVER, {"requested": "failover_seen_off", "postgres": Postgres.STARTING}, Action.NOTHING, "starting"),
        (HANDED_OVER, {"requested": "failover_seen_off"}, Action.PROMOTE, "by_order"),
        (HANDED_OVER, {"requested": "failover_seen_off", "postgres": Postgres.PRIMARY}, Action.STOP, "not_proven"),
    ],
)
def test_decision_table(o: Observation, values: dict[str, Any], action: Action, reason: str) -> None:
    decision = decide(change(o, **values))
    assert (decision.action, decision.reason) == (action, reason)
    assert decision.text
