# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The properties of an observation: when a standby requests the offered takeover."""

from dataclasses import replace
from typing import Any, get_type_hints

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.arbitration import Reply
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Observation,
    PeerState,
    Postgres,
    Role,
    Snapshot,
    StateRecord,
)

OFFERS = PeerState(3, Role.PRIMARY, Postgres.STOPPED, offered=True, clean=True, received=90)
OBSERVATION = Observation(
    strict=False,
    fencing=True,
    boot="b",
    record=StateRecord(3, Role.STANDBY, "b", eligible=True),
    postgres=Postgres.STANDBY,
    peer_state=OFFERS,
    received=100,
    silent_for=0.2,
)


def test_a_standby_with_every_commit_accepts_the_offer() -> None:
    assert OBSERVATION.wants_takeover


@pytest.mark.parametrize(
    "values",
    [
        {"peer_state": None},
        {"silent_for": 1.5},
        {"paused": True},
        {"healthy": False},
        {"clients_reachable": False},
        {"postgres": Postgres.STARTING},
        {"record": StateRecord(3, Role.STANDBY, "b")},
        {"record": StateRecord(3, Role.STANDBY, "before", eligible=True)},
        {"record": StateRecord(3, Role.OUT, "b", eligible=True)},
        {"record": StateRecord(2, Role.STANDBY, "b", eligible=True)},
        {"peer_state": replace(OFFERS, offered=False)},
        {"peer_state": replace(OFFERS, postgres=Postgres.STARTING)},
        {"peer_state": replace(OFFERS, role=Role.OUT)},
    ],
)
def test_a_standby_that_cannot_take_over_does_not_accept(values: dict[str, Any]) -> None:
    assert not replace(OBSERVATION, **values).wants_takeover


def test_a_standby_waits_briefly_for_the_last_wal_of_a_clean_shutdown() -> None:
    behind = replace(OBSERVATION, received=90)
    assert not behind.wants_takeover
    assert replace(behind, not_streaming_for=2.0).wants_takeover
    assert replace(behind, peer_state=replace(OFFERS, clean=False)).wants_takeover


def test_each_snapshot_field_is_an_observation_field() -> None:
    known = {**get_type_hints(Observation), "polled": bool, "reply": Reply | None, "stalled_for": float | None}
    assert {name: known.get(name) for name in get_type_hints(Snapshot)} == get_type_hints(Snapshot)
