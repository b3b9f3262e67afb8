# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The human-readable output of ``status`` and ``why``."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control.text import status_text, why_text
from ansible_collections.pgha.cluster.tests.support.fakes.agents import some_status


def test_the_status_of_a_healthy_pair_is_four_lines() -> None:
    lines = status_text(some_status()).splitlines()
    assert lines[0] == "n1: primary in term 3, PostgreSQL primary"
    assert lines[1] == "n2: standby in term 3, PostgreSQL standby"
    assert lines[2] == "redundant: yes   lag: 10 bytes   may hold the write VIP: yes"
    assert lines[3] == "decision: all is well (redundant, for 5.0 s)"
    assert len(lines) == 4


@pytest.mark.parametrize(
    ("changes", "text"),
    [
        ({"paused": True}, "PAUSED"),
        ({"error": "disk full"}, "ERROR: disk full"),
        ({"missing_addresses": ["10.0.0.11"]}, "NOT LISTENING on 10.0.0.11"),
        ({"fencing": False}, "NO FENCING"),
        ({"role": "out"}, "rebuild_standby.yml"),
        ({"healthy": False}, "(unhealthy)"),
        ({"running": ["promote"]}, "running: promote"),
        ({"lag_bytes": None}, "lag: unknown"),
        ({"peer_state": {"fresh": False, "silent_for": 9.0, "heard": None}}, "n2: no heartbeat yet"),
        (
            {"peer_state": {"fresh": False, "silent_for": 9.0, "heard": some_status()["peer_state"]["heard"]}},
            "n2: not responding; 9.0 s ago it was standby",
        ),
    ],
)
def test_warnings_are_shown(changes: dict[str, Any], text: str) -> None:
    assert text in status_text(some_status(**changes))


def test_why_shows_the_observation_and_the_events() -> None:
    events = [
        {"time": 1700000000.5, "kind": "begun", "text": "fence"},
        {
            "time": 1700000001.0,
            "kind": "decided",
            "action": "promote",
            "reason": "primary_off",
            "text": "it has no power",
            "seen": {"heard": {"role": "primary"}, "fenced": "off"},
        },
        {"time": 1700000002.0, "kind": "done", "text": "promote"},
    ]
    decision = {
        "action": "promote",
        "reason": "primary_off",
        "text": "it has no power",
        "proof": "off",
        "for_seconds": 300,
    }
    text = why_text({"events": events, "status": some_status(decision=decision)})
    assert text.startswith("promote: it has no power (primary_off, proof: off, for 5 min)\n")
    assert "  heard.role: primary\n  fenced: off\n" in text
    assert "promote (primary_off): it has no power" in text
    assert ".500  begun" in text


def test_why_of_an_agent_that_has_just_started() -> None:
    assert "Recent events:" in why_text({"events": [], "status": some_status()})
