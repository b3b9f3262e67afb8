# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The failover decision: a table of what is to be done when."""

from __future__ import annotations

from dataclasses import fields, replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.decide import decide
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Arbiter,
    Fenced,
    Heard,
    Observation,
    Postgres,
    Record,
    Role,
)

STANDBY = Heard(3, Role.STANDBY, Postgres.STANDBY, eligible=True)
PRIMARY = Heard(3, Role.PRIMARY, Postgres.PRIMARY, waits=True, granting=True)
FORGETS = Heard(0, Role.OUT, Postgres.STOPPED)
OFFERS = replace(PRIMARY, postgres=Postgres.STOPPED, offered=True)

REIGNS = Observation(
    strict=False,
    fencing=True,
    boot="b",
    record=Record(3, Role.PRIMARY, "b", waits=True),
    postgres=Postgres.PRIMARY,
    reach=True,
    follows=True,
    waiting=True,
    caught_up=True,
    heard=STANDBY,
    handing=True,
    arbiter=Arbiter.GONE,
    doubtful=False,
)
FOLLOWS = replace(
    REIGNS,
    record=Record(3, Role.STANDBY, "b", eligible=True),
    postgres=Postgres.STANDBY,
    waiting=None,
    caught_up=False,
    heard=PRIMARY,
    handing=False,
)
LOST = replace(FOLLOWS, follows=False, silent_for=13.0, unfollowed_for=13.0)
ALONE = replace(REIGNS, follows=False, silent_for=9.0, unfollowed_for=9.0)
DOWN = replace(REIGNS, postgres=Postgres.STOPPED, follows=False, unfollowed_for=0.1)
GIVEN_UP = replace(LOST, record=Record(4, Role.OUT, "b", yielded=True))
RETURNED = replace(DOWN, record=Record(3, Role.PRIMARY, "before", waits=True))
WITHDRAWN = replace(REIGNS, follows=False, handing=False, heard=replace(STANDBY, eligible=False, knows_withdrawn=True))
SOON = {"silent_for": 2.1, "off_means_no_power": True}


def change(o: Observation, **values: Any) -> Observation:
    """Return an observation with other values, those of the record and of what was heard included."""
    own = {one.name for one in fields(Observation)}
    record = {key[7:]: value for key, value in values.items() if key.startswith("record_")}
    heard = {key[6:]: value for key, value in values.items() if key.startswith("heard_")}
    o = replace(o, **{key: value for key, value in values.items() if key in own})
    if record:
        o = replace(o, record=replace(o.record, **record))
    if heard:
        assert o.heard is not None
        o = replace(o, heard=replace(o.heard, **heard))
    return o


@pytest.mark.parametrize(
    ("o", "values", "action", "reason"),
    [
        # A primary and its standby.
        (REIGNS, {}, Action.NOTHING, "redundant"),
        (REIGNS, {"paused": True, "record_boot": "x"}, Action.NOTHING, "paused"),
        (REIGNS, {"record_waits": False, "waiting": False, "handing": False}, Action.WAIT_FOR_PEER, "followed"),
        (REIGNS, {"waiting": None, "handing": False}, Action.WAIT_FOR_PEER, "followed"),
        (REIGNS, {"caught_up": False, "handing": False}, Action.NOTHING, "catching_up"),
        (REIGNS, {"handing": False}, Action.ADMIT, "caught_up"),
        (REIGNS, {"heard_role": Role.OUT}, Action.WITHDRAW, "not_its_standby"),
        (REIGNS, {"silent_for": 9.0}, Action.NOTHING, "deaf"),
        (REIGNS, {"record_boot": "x"}, Action.STOP, "started_by_itself"),
        (REIGNS, {"heard_role": Role.PRIMARY, "heard_reign": 4}, Action.STOP, "superseded"),
        (REIGNS, {"heard_reign": 9}, Action.NOTHING, "unknown_reign"),
        (REIGNS, {"heard_reign": 9, "wanted": "failover"}, Action.NOTHING, "unknown_reign"),
        (DOWN, {"heard_reign": 9, "wanted": "failover"}, Action.START_PRIMARY, "by_order"),
        (FOLLOWS, {"heard": replace(STANDBY, reign=9), "wanted": "failover"}, Action.PROMOTE, "by_order"),
        (REIGNS, {"postgres": Postgres.STANDBY}, Action.PROMOTE, "unfinished"),
        (REIGNS, {"postgres": Postgres.STARTING}, Action.NOTHING, "starting"),
        # Reasons to hand over.
        (REIGNS, {"wanted": "switchover"}, Action.OFFER, "switchover"),
        (REIGNS, {"wanted": "switchover", "heard_eligible": False}, Action.NOTHING, "cannot_hand"),
        (REIGNS, {"wanted": "switchover", "heard_paused": True}, Action.NOTHING, "cannot_hand"),
        (REIGNS, {"wanted": "switchover", "silent_for": 2.0}, Action.NOTHING, "cannot_hand"),
        (REIGNS, {"healthy": False, "unhealthy_for": 9.0}, Action.OFFER, "ailing"),
        (REIGNS, {"healthy": False, "unhealthy_for": 1.0}, Action.NOTHING, "redundant"),
        (REIGNS, {"reach": False, "unreached_for": 9.0}, Action.OFFER, "unreachable"),
        (REIGNS, {"reach": False, "unreached_for": 9.0, "heard_reach": False}, Action.NOTHING, "redundant"),
        (REIGNS, {"postgres": Postgres.UNKNOWN, "healthy": False, "unhealthy_for": 9.0}, Action.OFFER, "ailing"),
        (REIGNS, {"postgres": Postgres.UNKNOWN, "healthy": False}, Action.NOTHING, "hanging"),
        (REIGNS, {"record_offered": True}, Action.OFFER, "stopping"),
        # The standby is away.
        (ALONE, {}, Action.FENCE, "standby_lost"),
        (ALONE, {"fenced": Fenced.UNDER_WAY}, Action.NOTHING, "fencing"),
        (ALONE, {"fenced": Fenced.FAILED}, Action.FENCE, "standby_lost"),
        (ALONE, {"fenced": Fenced.OFF}, Action.GO_ON_ALONE, "standby_off"),
        (ALONE, {"fenced": Fenced.OFF, "doubtful": True}, Action.NOTHING, "doubtful"),
        (ALONE, {"doubtful": True, "wanted": "failover"}, Action.FENCE, "by_order"),
        (ALONE, {"doubtful": True, "wanted": "failover", "fenced": Fenced.OFF}, Action.GO_ON_ALONE, "by_order"),
        (ALONE, {"fenced": Fenced.FAILED, "wanted": "failover_seen_off"}, Action.GO_ON_ALONE, "by_order"),
        (ALONE, {"strict": True, "wanted": "failover_seen_off"}, Action.NOTHING, "strict"),
        (ALONE, {"silent_for": 0.1, "wanted": "failover_seen_off"}, Action.WITHDRAW, "not_following"),
        (ALONE, {"silent_for": 1.5}, Action.NOTHING, "patience"),
        (ALONE, {"arbiter": Arbiter.SILENT, "alone_for": 2.1}, Action.STOP, "cut_off"),
        # One ping was lost: the last server would have to recover from a crash for it.
        (ALONE, {"arbiter": Arbiter.SILENT}, Action.NOTHING, "no_arbiter"),
        # Somebody has taken the setting back, or the look is older than that.
        (REIGNS, {"waiting": False}, Action.WITHDRAW, "not_waiting"),
        (ALONE, {"strict": True}, Action.NOTHING, "strict"),
        (ALONE, {"strict": True, "silent_for": 0.1}, Action.WITHDRAW, "not_following"),
        (ALONE, {"strict": True, "silent_for": 0.1, "unfollowed_for": 0.5}, Action.NOTHING, "patience"),
        (ALONE, {"strict": True, "silent_for": 0.1, "handing": False}, Action.NOTHING, "strict"),
        (ALONE, {"record_waits": False, "waiting": True}, Action.GO_ON_ALONE, "alone"),
        (ALONE, {"record_waits": False, "waiting": False}, Action.NOTHING, "alone"),
        (ALONE, {"silent_for": 0.1, "unfollowed_for": 0.5}, Action.NOTHING, "patience"),
        (
            ALONE,
            {"silent_for": 0.1, "unfollowed_for": 0.5, "heard_postgres": Postgres.STOPPED},
            Action.WITHDRAW,
            "not_following",
        ),
        (ALONE, {"silent_for": 0.1}, Action.WITHDRAW, "not_following"),
        (ALONE, {"silent_for": 0.1, "handing": False}, Action.NOTHING, "withdrawing"),
        (ALONE, {"silent_for": 0.1, "handing": False, "heard_knows_withdrawn": True}, Action.NOTHING, "withdrawing"),
        (ALONE, {"silent_for": 0.1, "handing": False, "heard_eligible": False}, Action.NOTHING, "withdrawing"),
        (
            ALONE,
            {"silent_for": 0.1, "handing": False, "heard_eligible": False, "heard_knows_withdrawn": True},
            Action.GO_ON_ALONE,
            "withdrawn",
        ),
        # PostgreSQL of the primary is down.
        (DOWN, {}, Action.OFFER, "stopped"),
        (DOWN, {"heard_eligible": False}, Action.START_PRIMARY, "own_reign"),
        (DOWN, {"silent_for": 9.0}, Action.START_PRIMARY, "own_reign"),
        (DOWN, {"silent_for": 9.0, "arbiter": Arbiter.SILENT}, Action.NOTHING, "cut_off"),
        (DOWN, {"record_offered": True}, Action.NOTHING, "offering"),
        (DOWN, {"record_offered": True, "offered_for": 9.0}, Action.RESUME, "not_taken"),
        (DOWN, {"record_offered": True, "heard_eligible": False}, Action.RESUME, "not_taken"),
        (DOWN, {"record_offered": True, "heard_taking": True}, Action.YIELD, "taken"),
        (DOWN, {"record_offered": True, "heard_taking": True, "silent_for": 2.0}, Action.NOTHING, "offering"),
        (RETURNED, {}, Action.OFFER, "stopped"),
        (RETURNED, {"heard_eligible": False}, Action.START_PRIMARY, "own_reign"),
        (RETURNED, {"silent_for": 9.0}, Action.NOTHING, "returned"),
        (RETURNED, {"heard": None}, Action.NOTHING, "returned"),
        (RETURNED, {"heard_role": Role.PRIMARY}, Action.NOTHING, "two_records"),
        (RETURNED, {"heard": FORGETS}, Action.NOTHING, "forgotten"),
        (RETURNED, {"heard": FORGETS, "record_waits": False}, Action.NOTHING, "forgotten"),
        (RETURNED, {"heard": FORGETS, "wanted": "failover"}, Action.START_PRIMARY, "by_order"),
        (DOWN, {"heard": FORGETS}, Action.NOTHING, "forgotten"),
        (DOWN, {"heard": FORGETS, "record_waits": False}, Action.START_PRIMARY, "own_reign"),
        (RETURNED, {"heard_role": Role.PRIMARY, "heard_reign": 4}, Action.FOLLOW, "newer_reign"),
        (RETURNED, {"silent_for": 9.0, "wanted": "failover"}, Action.FENCE, "by_order"),
        (RETURNED, {"silent_for": 9.0, "wanted": "failover", "fenced": Fenced.OFF}, Action.START_PRIMARY, "by_order"),
        # A standby.
        (FOLLOWS, {}, Action.NOTHING, "following"),
        (FOLLOWS, {"postgres": Postgres.PRIMARY}, Action.STOP, "not_its_reign"),
        (FOLLOWS, {"postgres": Postgres.STOPPED}, Action.START_STANDBY, "standby_down"),
        (FOLLOWS, {"heard": OFFERS}, Action.NOTHING, "taking"),
        (FOLLOWS, {"heard": OFFERS, "record_eligible": False}, Action.NOTHING, "following"),
        (
            FOLLOWS,
            {"heard": Heard(4, Role.OUT, Postgres.STOPPED, yielded=True)},
            Action.PROMOTE,
            "yielded",
        ),
        (
            FOLLOWS,
            {"heard": Heard(5, Role.OUT, Postgres.STOPPED, yielded=True)},
            Action.NOTHING,
            "unknown_reign",
        ),
        (LOST, {}, Action.FENCE, "primary_lost"),
        (LOST, {"fenced": Fenced.OFF}, Action.PROMOTE, "primary_off"),
        (LOST, {"fenced": Fenced.FAILED}, Action.FENCE, "primary_lost"),
        (LOST, {"fenced": Fenced.UNDER_WAY}, Action.NOTHING, "fencing"),
        (LOST, {"fenced": Fenced.ON, "silent_for": 9.4}, Action.NOTHING, "gives_way"),
        (LOST, {"fenced": Fenced.OFF, "silent_for": 7.0}, Action.PROMOTE, "primary_off"),
        (LOST, {"fenced": Fenced.ON, "silent_for": 9.6}, Action.FENCE, "primary_lost"),
        (LOST, {"fenced": Fenced.ON, "silent_for": 7.0, "strict": True}, Action.FENCE, "primary_lost"),
        (LOST, {"fenced": Fenced.ON, "silent_for": 3.0, "wanted": "failover"}, Action.FENCE, "by_order"),
        (LOST, {"fencing": False}, Action.NOTHING, "no_fencing"),
        (LOST, {"fencing": False, "strict": True, "heard_strict": True}, Action.PROMOTE, "primary_gone"),
        # A change of the mode has come to this server only: the other one goes on alone as it did before.
        (LOST, {"fencing": False, "strict": True}, Action.NOTHING, "not_strict"),
        (LOST, {"silent_for": 2.0}, Action.NOTHING, "patience"),
        (LOST, {"follows": True}, Action.NOTHING, "receives"),
        (LOST, {"answers": True}, Action.NOTHING, "answers"),
        (LOST, {"reach": False}, Action.NOTHING, "unreachable"),
        (LOST, {"arbiter": Arbiter.SILENT}, Action.NOTHING, "no_arbiter"),
        (LOST, {"arbiter": Arbiter.ALIVE}, Action.NOTHING, "seen_by_arbiter"),
        (LOST, {"doubtful": True}, Action.NOTHING, "doubtful"),
        (LOST, {"healthy": False}, Action.NOTHING, "not_ready"),
        (LOST, {"record_eligible": False}, Action.NOTHING, "not_admitted"),
        (LOST, {"record_boot": "before"}, Action.NOTHING, "not_admitted"),
        (LOST, {"record_eligible": False, "wanted": "failover"}, Action.FENCE, "by_order"),
        (LOST, {"record_eligible": False, "wanted": "failover", "fenced": Fenced.OFF}, Action.PROMOTE, "by_order"),
        (FOLLOWS, {"wanted": "failover"}, Action.NOTHING, "not_needed"),
        (FOLLOWS, {"wanted": "failover_seen_off"}, Action.NOTHING, "not_needed"),
        (FOLLOWS, {"wanted": "failover", "heard_postgres": Postgres.STOPPED}, Action.NOTHING, "may_start"),
        (LOST, {"record_eligible": False, "wanted": "failover_seen_off"}, Action.PROMOTE, "by_order"),
        (RETURNED, {"silent_for": 9.0, "wanted": "failover_seen_off"}, Action.START_PRIMARY, "by_order"),
        # S7: within the failure tolerance, only proof of death counts.
        (ALONE, {"silent_for": 2.1, "arbiter": Arbiter.ALIVE}, Action.NOTHING, "patience"),
        (ALONE, {"silent_for": 5.9, "fenced": Fenced.OFF}, Action.NOTHING, "patience"),
        (ALONE, {**SOON}, Action.CHECK_POWER, "standby_silent"),
        (ALONE, {**SOON, "silent_for": 4.1}, Action.NOTHING, "patience"),
        (ALONE, {**SOON, "fenced": Fenced.OFF}, Action.GO_ON_ALONE, "standby_off"),
        (ALONE, {**SOON, "fenced": Fenced.OFF, "doubtful": True}, Action.NOTHING, "patience"),
        (LOST, {**SOON, "follows": True}, Action.CHECK_POWER, "primary_silent"),
        (LOST, {**SOON, "answers": True}, Action.CHECK_POWER, "primary_silent"),
        (LOST, {**SOON, "answers": True, "fenced": Fenced.OFF}, Action.NOTHING, "patience"),
        (LOST, {**SOON, "fenced": Fenced.OFF}, Action.PROMOTE, "primary_off"),
        (LOST, {**SOON, "fenced": Fenced.OFF, "follows": True}, Action.NOTHING, "receives"),
        (LOST, {**SOON, "fenced": Fenced.OFF, "arbiter": Arbiter.ALIVE}, Action.NOTHING, "patience"),
        (LOST, {**SOON, "fenced": Fenced.OFF, "arbiter": Arbiter.SILENT}, Action.NOTHING, "patience"),
        (LOST, {**SOON, "fenced": Fenced.OFF, "off_means_no_power": False}, Action.NOTHING, "patience"),
        (REIGNS, {"healthy": False, "slow": True, "unhealthy_for": 29.0}, Action.NOTHING, "redundant"),
        (REIGNS, {"healthy": False, "slow": True, "unhealthy_for": 31.0}, Action.OFFER, "ailing"),
        (REIGNS, {"healthy": False, "unhealthy_for": 5.1}, Action.OFFER, "ailing"),
        (REIGNS, {"follows": False, "unfollowed_for": 1.6}, Action.WITHDRAW, "not_following"),
        (WITHDRAWN, {"unfollowed_for": 5.4}, Action.NOTHING, "patience"),
        (WITHDRAWN, {"unfollowed_for": 5.4, "heard_postgres": Postgres.UNKNOWN}, Action.NOTHING, "patience"),
        (WITHDRAWN, {"unfollowed_for": 5.6}, Action.GO_ON_ALONE, "withdrawn"),
        (WITHDRAWN, {"unfollowed_for": 0.1, "heard_postgres": Postgres.STOPPED}, Action.GO_ON_ALONE, "withdrawn"),
        # Data that nobody has proven.
        (FOLLOWS, {"record_role": Role.OUT}, Action.NOTHING, "out"),
        (LOST, {"record_role": Role.OUT}, Action.NOTHING, "out"),
        (FOLLOWS, {"record": Record()}, Action.FOLLOW, "newer_reign"),
        (FOLLOWS, {"record": Record(), "heard_postgres": Postgres.STOPPED}, Action.NOTHING, "out"),
        (FOLLOWS, {"record_role": Role.OUT, "postgres": Postgres.PRIMARY}, Action.STOP, "not_proven"),
        (FOLLOWS, {"record_role": Role.OUT, "wanted": "failover"}, Action.NOTHING, "not_needed"),
        (GIVEN_UP, {"postgres": Postgres.STOPPED}, Action.NOTHING, "out"),
        (GIVEN_UP, {"wanted": "failover", "postgres": Postgres.STOPPED}, Action.FENCE, "by_order"),
        (GIVEN_UP, {"wanted": "failover_seen_off", "postgres": Postgres.STOPPED}, Action.START_STANDBY, "by_order"),
        (GIVEN_UP, {"wanted": "failover_seen_off", "postgres": Postgres.STARTING}, Action.NOTHING, "starting"),
        (GIVEN_UP, {"wanted": "failover_seen_off"}, Action.PROMOTE, "by_order"),
        (GIVEN_UP, {"wanted": "failover_seen_off", "postgres": Postgres.PRIMARY}, Action.STOP, "not_proven"),
    ],
)
def test_what_is_done_when(o: Observation, values: dict[str, Any], action: Action, reason: str) -> None:
    decision = decide(change(o, **values))
    assert (decision.action, decision.reason) == (action, reason)
    assert decision.text
