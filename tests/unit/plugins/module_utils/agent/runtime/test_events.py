# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The event log: one line per event, a decision only when it changes, and alerts to the hooks."""

from dataclasses import replace
from typing import Any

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
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.serialization import non_default_fields
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.events import MAX_EVENTS, EventLog, format_line

HEALTHY = Observation(
    strict=False,
    fencing=True,
    boot="b",
    record=StateRecord(3, Role.STANDBY, "b"),
    postgres=Postgres.STANDBY,
    peer_state=PeerState(3, Role.PRIMARY, Postgres.PRIMARY),
)
NO_ACTION = Decision(Action.NOTHING, "following", "pgha-agent on the peer responds")
PROMOTE = Decision(Action.PROMOTE, "primary_off", "the primary has no power", Proof.OFF)


class Recorder:
    """An event log and its output."""

    def __init__(self) -> None:
        self.lines: list[str] = []
        self.alerts: list[dict[str, Any]] = []
        self.event_log = EventLog(
            lambda _level, line: self.lines.append(line), self.alerts.append, clock=lambda: 5.0, wall=lambda: 9.0
        )


def test_a_decision_is_logged_once_until_it_changes() -> None:
    recorder = Recorder()
    for decision in (NO_ACTION, NO_ACTION, replace(NO_ACTION, text="another wording"), PROMOTE, PROMOTE, NO_ACTION):
        recorder.event_log.decided(decision, HEALTHY)
    assert len(recorder.lines) == 3
    assert [event["number"] for event in recorder.event_log.since()] == [1, 2, 3]


def test_a_line_has_the_action_reason_proof_and_observation() -> None:
    recorder = Recorder()
    recorder.event_log.decided(PROMOTE, HEALTHY)
    line = recorder.lines[0]
    assert line.startswith("decided action=promote reason=primary_off proof=off ")
    assert 'text="the primary has no power"' in line
    assert (
        "seen.record.role=standby seen.record.reign=3" in line or "seen.record.reign=3 seen.record.role=standby" in line
    )
    assert "seen.heard.postgres=primary" in line
    assert "\n" not in line


def test_important_actions_raise_an_alert() -> None:
    recorder = Recorder()
    recorder.event_log.decided(NO_ACTION, HEALTHY)
    assert recorder.alerts == []
    recorder.event_log.decided(PROMOTE, HEALTHY)
    assert [alert["action"] for alert in recorder.alerts] == ["promote"]
    assert recorder.alerts[0]["time"] == 9.0


def test_inaction_while_the_peer_is_lost_raises_an_alert() -> None:
    recorder = Recorder()
    recorder.event_log.decided(Decision(Action.NOTHING, "no_arbiter", "..."), replace(HEALTHY, silent_for=60.0))
    assert [alert["reason"] for alert in recorder.alerts] == ["no_arbiter"]


def test_only_the_latest_events_are_kept() -> None:
    recorder = Recorder()
    for number in range(MAX_EVENTS + 5):
        recorder.event_log.log("notice", str(number))
    assert len(recorder.event_log.since()) == MAX_EVENTS
    assert [event["text"] for event in recorder.event_log.since(MAX_EVENTS + 3)] == [
        str(MAX_EVENTS + 3),
        str(MAX_EVENTS + 4),
    ]


def test_default_values_are_omitted() -> None:
    found = non_default_fields(HEALTHY)
    assert found["heard"] == {"reign": 3, "role": "primary", "postgres": "primary"}
    assert "timing" not in found
    assert "boot" not in found["record"]
    assert "paused" not in found


@pytest.mark.parametrize("value", ["a b", 'a"b', "a\nb", "a=b", "", "ä"])
def test_no_value_can_break_a_line(value: str) -> None:
    line = format_line("kind", "text", {"name": value})
    assert "\n" not in line
    assert line.count("kind") == 1
    assert line.endswith("text=text")
