# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The safety rules, held against many thousand observations of the failover agent, drawn the same way each time."""

from __future__ import annotations

import random
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.decide import decide
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Arbiter,
    Decision,
    Fenced,
    Heard,
    Observation,
    Postgres,
    Proof,
    Record,
    Role,
)

COUNT = 20_000
BOTH = (True, False)
SECONDS = (0.0, 0.5, 1.2, 2.2, 4.0, 6.2, 8.0, 60.0)
RECORD: Mapping[str, tuple[Any, ...]] = {
    "reign": (2, 3, 4, 5),
    "role": tuple(Role),
    "boot": ("b", "before"),
    **dict.fromkeys(("waits", "eligible", "offered", "yielded"), BOTH),
}
HEARD: Mapping[str, tuple[Any, ...]] = {
    "reign": (2, 3, 4, 5),
    "role": tuple(Role),
    "postgres": tuple(Postgres),
    **dict.fromkeys(("waits", "eligible", "offered", "yielded", "taking", "granting", "knows_withdrawn"), BOTH),
    **dict.fromkeys(("healthy", "paused", "clean", "strict"), BOTH),
    "reach": (None, True, False),
    "received": (0, 1, 2, 3),
}
OWN: Mapping[str, tuple[Any, ...]] = {
    "postgres": tuple(Postgres),
    **dict.fromkeys(("strict", "fencing", "healthy", "follows", "caught_up", "answers", "doubtful"), BOTH),
    **dict.fromkeys(("paused", "handing", "clean", "slow", "off_means_no_power"), BOTH),
    **dict.fromkeys(("unhealthy_for", "unreached_for", "unfollowed_for", "silent_for"), SECONDS),
    **dict.fromkeys(("offered_for", "alone_for"), SECONDS),
    "reach": (None, True, False),
    "waiting": (None, True, False),
    "arbiter": tuple(Arbiter),
    "fenced": tuple(Fenced),
    "wanted": ("", "", "switchover", "failover", "failover_seen_off"),
    "received": (0, 1, 2, 3),
}
LOST: Mapping[str, Any] = {
    "reign": 3, "role": Role.STANDBY, "boot": "b", "eligible": True, "postgres": Postgres.STANDBY, "reach": True,
    "follows": False, "arbiter": Arbiter.GONE, "fenced": Fenced.OFF, "wanted": "", "healthy": True, "answers": False,
    "doubtful": False, "paused": False, "silent_for": 60.0,
}  # fmt: skip
"""A standby whose primary is gone. Of values that are drawn one by one, hardly any lead to a promotion."""


def observations() -> Iterator[Observation]:
    """Draw observations; every second one is near a takeover."""
    rng = random.Random(1)

    def some(values: Mapping[str, tuple[Any, ...]], near: Mapping[str, Any]) -> dict[str, Any]:
        return {
            name: near[name] if name in near and rng.random() < 0.9 else rng.choice(drawn)
            for name, drawn in values.items()
        }

    for number in range(COUNT):
        near = LOST if number % 2 else {}
        heard = Heard(**some(HEARD, near)) if rng.random() < 0.8 else None
        yield Observation(boot="b", record=Record(**some(RECORD, near)), heard=heard, **some(OWN, near))


def test_the_observations_lead_to_every_proof() -> None:
    assert {decide(o).proof for o in observations()} == {*Proof, None}


def takes_over(decision: Decision) -> bool:
    """Whether the server becomes primary by this."""
    return decision.action in (Action.PROMOTE, Action.START_PRIMARY)


def proven(o: Observation, decision: Decision) -> bool:
    """Derive anew, in other words than the decision's, that the proof is there (S1)."""
    heard, fresh = o.heard, o.fresh
    if decision.proof is Proof.STOPPED:
        return heard is not None and fresh and heard.yielded and heard.reign == o.record.reign + 1
    if decision.proof is Proof.OFF:
        return o.fencing and o.fenced is Fenced.OFF and o.record.eligible and o.record.boot == o.boot
    if decision.proof is Proof.CANNOT_ACKNOWLEDGE:
        bound = heard is not None and heard.strict
        return o.strict and bound and o.record.eligible and o.record.boot == o.boot and o.silent_for > o.timing.silent
    if decision.proof is Proof.UNTOUCHED:
        own = o.record.role is Role.PRIMARY and not o.record.offered
        return own and (o.record.boot == o.boot or (fresh and heard is not None and heard.role is not Role.PRIMARY))
    if decision.proof is Proof.OPERATOR:
        seen = o.wanted == "failover_seen_off"
        return seen or (o.wanted == "failover" and (not o.fencing or o.fenced is Fenced.OFF or fresh))
    # The record on disk says that it was proven before.
    return decision.reason == "unfinished" and o.record.role is Role.PRIMARY and o.record.boot == o.boot


def test_s1_nobody_becomes_primary_without_a_proof() -> None:
    for o in observations():
        decision = decide(o)
        if takes_over(decision):
            assert proven(o, decision)


def test_s1_nobody_becomes_primary_while_another_server_is() -> None:
    for o in observations():
        heard = o.heard
        if heard is not None and o.fresh and heard.role is Role.PRIMARY and heard.postgres is Postgres.PRIMARY:
            decision = decide(o)
            assert not takes_over(decision) or (o.record.role is Role.PRIMARY and o.record.reign >= heard.reign)


def test_s2_a_returned_primary_needs_the_word_of_the_other_server_or_of_an_operator() -> None:
    for drawn in observations():
        o = replace(drawn, record=replace(drawn.record, role=Role.PRIMARY, boot="before"), wanted="")
        decision = decide(o)
        if takes_over(decision):
            assert o.fresh


def test_s2_a_server_without_the_reign_takes_no_writes() -> None:
    for drawn in observations():
        o = replace(drawn, record=replace(drawn.record, role=Role.STANDBY), postgres=Postgres.PRIMARY, paused=False)
        assert decide(o).action in (Action.STOP, Action.NOTHING, Action.PROMOTE)
        if not o.fresh:
            assert decide(o).action is Action.STOP


def test_s3_without_an_answer_of_the_arbiter_a_silent_server_is_not_replaced() -> None:
    for drawn in observations():
        o = replace(drawn, arbiter=Arbiter.SILENT, wanted="")
        decision = decide(o)
        if not o.fresh:
            assert decision.action not in (Action.FENCE, Action.PROMOTE) or decision.reason == "unfinished"
            assert decision.reason != "standby_off"


def test_s7_nothing_is_fenced_or_replaced_for_a_silence_within_the_tolerance() -> None:
    for drawn in observations():
        o = replace(drawn, wanted="", silent_for=min(drawn.silent_for, 5.0))
        decision = decide(o)
        assert decision.action is not Action.FENCE
        assert decision.reason not in ("cut_off", "primary_gone")
        if decision.reason in ("primary_off", "standby_off"):
            assert (o.fenced, o.off_means_no_power, o.doubtful) == (Fenced.OFF, True, False)


def test_writes_are_released_only_when_nobody_can_take_over() -> None:
    for o in observations():
        decision = decide(o)
        if decision.action is Action.GO_ON_ALONE and o.record.waits:
            heard = o.heard
            told = heard is not None and o.fresh and heard.knows_withdrawn and not heard.eligible and not o.handing
            off = o.fencing and o.fenced is Fenced.OFF and not o.fresh and not o.doubtful
            assert not o.strict
            ordered = decision.proof is Proof.OPERATOR and not o.fresh and proven(o, decision)
            assert told or off or ordered
