# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The safety rules, checked against many thousands of reproducible random observations."""

import functools
import random
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.arbitration import Outcome
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.decide import decide
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Arbitration,
    Decision,
    FenceStatus,
    Observation,
    PeerState,
    Postgres,
    Proof,
    Role,
    StateRecord,
    Witness,
)

COUNT = 20_000
BOTH = (True, False)
SECONDS = (0.0, 0.5, 1.2, 2.2, 4.0, 6.2, 8.0, 60.0)
RECORD: Mapping[str, tuple[Any, ...]] = {
    "term": (2, 3, 4, 5),
    "role": tuple(Role),
    "boot": ("b", "before"),
    **dict.fromkeys(("sync_required", "eligible", "offered", "yielded"), BOTH),
    "store": ("", "", "store"),
}
PEER_STATE: Mapping[str, tuple[Any, ...]] = {
    "term": (2, 3, 4, 5),
    "role": tuple(Role),
    "postgres": tuple(Postgres),
    **dict.fromkeys(
        ("sync_required", "eligible", "offered", "yielded", "wants_takeover", "grants_takeover", "revocation_acked"),
        BOTH,
    ),
    **dict.fromkeys(("healthy", "paused", "clean", "strict"), BOTH),
    "clients_reachable": (None, True, False),
    "received": (0, 1, 2, 3),
}
OWN: Mapping[str, tuple[Any, ...]] = {
    "postgres": tuple(Postgres),
    **dict.fromkeys(("strict", "fencing", "healthy", "streaming", "caught_up", "answers", "was_isolated"), BOTH),
    **dict.fromkeys(("paused", "takeover_granted", "clean", "slow", "off_means_no_power"), BOTH),
    **dict.fromkeys(("unhealthy_for", "unreachable_for", "not_streaming_for", "silent_for"), SECONDS),
    **dict.fromkeys(("offered_for", "isolated_for"), SECONDS),
    "clients_reachable": (None, True, False),
    "sync_active": (None, True, False),
    "witness": tuple(Witness),
    "fenced": tuple(FenceStatus),
    "etcd": tuple(Arbitration(True, "store", outcome, claimed) for outcome in Outcome for claimed in BOTH),
    "won_for": SECONDS,
    "requested": ("", "", "switchover", "failover", "failover_seen_off"),
    "received": (0, 1, 2, 3),
}
LOST: Mapping[str, Any] = {
    "term": 3,
    "role": Role.STANDBY,
    "boot": "b",
    "eligible": True,
    "postgres": Postgres.STANDBY,
    "clients_reachable": True,
    "streaming": False,
    "witness": Witness.GONE,
    "fenced": FenceStatus.OFF,
    "requested": "",
    "healthy": True,
    "answers": False,
    "was_isolated": False,
    "paused": False,
    "silent_for": 60.0,
}
"""A standby whose primary is lost. Independent random values would hardly ever lead to a promotion."""


@functools.cache
def observations() -> list[Observation]:
    """Return observations; every second one is close to a takeover."""
    rng = random.Random(1)

    def some(values: Mapping[str, tuple[Any, ...]], near: Mapping[str, Any]) -> dict[str, Any]:
        return {
            name: near[name] if name in near and rng.random() < 0.9 else rng.choice(drawn)
            for name, drawn in values.items()
        }

    def draw(near: Mapping[str, Any]) -> Observation:
        peer_state = PeerState(**some(PEER_STATE, near)) if rng.random() < 0.8 else None
        return Observation(boot="b", record=StateRecord(**some(RECORD, near)), peer_state=peer_state, **some(OWN, near))

    return [draw(LOST if number % 2 else {}) for number in range(COUNT)]


def test_the_observations_lead_to_every_proof() -> None:
    assert {decide(o).proof for o in observations()} == {*Proof, None}


def takes_over(decision: Decision) -> bool:
    """Return whether the decision makes the node primary."""
    return decision.action in (Action.PROMOTE, Action.START_PRIMARY)


def proven(o: Observation, decision: Decision) -> bool:
    """Verify the proof independently of the decision's own logic (S1)."""
    peer_state, fresh = o.peer_state, o.fresh
    if decision.proof is Proof.STOPPED:
        return peer_state is not None and fresh and peer_state.yielded and peer_state.term == o.record.term + 1
    if decision.proof in (Proof.OFF, Proof.CANNOT_ACKNOWLEDGE) and o.record.store:
        return False
    if decision.proof is Proof.TAKEN:
        return (o.etcd.claimed, o.etcd.outcome, o.record.eligible, o.record.boot) == (True, "granted", True, o.boot)
    if decision.proof is Proof.OFF:
        return o.fencing and o.fenced is FenceStatus.OFF and o.record.eligible and o.record.boot == o.boot
    if decision.proof is Proof.CANNOT_ACKNOWLEDGE:
        bound = peer_state is not None and peer_state.strict
        return (
            o.strict
            and bound
            and o.record.eligible
            and o.record.boot == o.boot
            and o.silent_for > o.timing.primary_timeout
        )
    if decision.proof is Proof.OWN_TERM:
        own = o.record.role is Role.PRIMARY and not o.record.offered
        return own and (
            o.record.boot == o.boot or (fresh and peer_state is not None and peer_state.role is not Role.PRIMARY)
        )
    if decision.proof is Proof.OPERATOR:
        seen = o.requested == "failover_seen_off"
        return seen or (o.requested == "failover" and (not o.fencing or o.fenced is FenceStatus.OFF or fresh))
    # The state record shows that it was proven earlier.
    return decision.reason == "unfinished" and o.record.role is Role.PRIMARY and o.record.boot == o.boot


def test_s1_no_node_becomes_primary_without_a_proof() -> None:
    for o in observations():
        decision = decide(o)
        if takes_over(decision):
            assert proven(o, decision)


def test_s1_no_node_becomes_primary_while_the_peer_is() -> None:
    for o in observations():
        peer_state = o.peer_state
        if (
            peer_state is not None
            and o.fresh
            and peer_state.role is Role.PRIMARY
            and peer_state.postgres is Postgres.PRIMARY
        ):
            decision = decide(o)
            assert not takes_over(decision) or (o.record.role is Role.PRIMARY and o.record.term >= peer_state.term)


def test_s2_a_rebooted_primary_needs_its_peer_or_the_operator() -> None:
    for drawn in observations():
        o = replace(drawn, record=replace(drawn.record, role=Role.PRIMARY, boot="before"), requested="")
        decision = decide(o)
        if takes_over(decision):
            assert o.fresh


def test_s2_a_node_without_the_primary_role_accepts_no_writes() -> None:
    for drawn in observations():
        o = replace(drawn, record=replace(drawn.record, role=Role.STANDBY), postgres=Postgres.PRIMARY, paused=False)
        assert decide(o).action in (Action.STOP, Action.NOTHING, Action.PROMOTE)
        if not o.fresh:
            assert decide(o).action is Action.STOP


def test_s3_a_silent_node_is_not_replaced_without_the_witness() -> None:
    for drawn in observations():
        o = replace(drawn, witness=Witness.SILENT, requested="")
        decision = decide(o)
        if not o.fresh:
            assert decision.action not in (Action.FENCE, Action.PROMOTE) or decision.reason == "unfinished"
            assert decision.reason != "standby_off"


def test_s7_nothing_is_fenced_or_replaced_for_a_silence_within_the_tolerance() -> None:
    for drawn in observations():
        o = replace(drawn, requested="", silent_for=min(drawn.silent_for, 5.0))
        decision = decide(o)
        assert decision.action is not Action.FENCE
        assert decision.action is not Action.CLAIM or (o.fenced is FenceStatus.OFF and o.off_means_no_power)
        assert decision.reason not in ("cut_off", "primary_gone")
        if decision.reason in ("primary_off", "standby_off"):
            assert (o.fenced, o.off_means_no_power, o.was_isolated) == (FenceStatus.OFF, True, False)


def test_commits_are_released_only_when_the_standby_cannot_take_over() -> None:
    for o in observations():
        decision = decide(o)
        if decision.action is Action.DISABLE_SYNC and o.record.sync_required:
            peer_state = o.peer_state
            acknowledged = (
                peer_state is not None
                and o.fresh
                and peer_state.revocation_acked
                and not peer_state.eligible
                and not o.takeover_granted
            )
            off = o.fencing and o.fenced is FenceStatus.OFF and not o.fresh and not o.was_isolated
            if o.record.store:
                off = o.etcd.claimed and o.etcd.outcome is Outcome.GRANTED
            assert not o.strict
            ordered = decision.proof is Proof.OPERATOR and not o.fresh and proven(o, decision)
            assert acknowledged or off or ordered
