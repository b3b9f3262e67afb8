# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tracking a switchover or failover: its phases, its success, and each way to fail."""

from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.agent.control.client import NoResponseError
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control.operation import (
    DONE,
    FAILED,
    TIMED_OUT,
    OperationTracker,
)
from ansible_collections.pgha.cluster.tests.support.fakes.agents import some_status

IN_PROGRESS = some_status(wanted="switchover")
OFFERED = some_status(wanted="switchover", offered=True, write=False)
YIELDED = some_status(role="standby", reign=4, write=False, postgres="stopped")
THERE = {"fresh": True, "silent_for": 0.0, "heard": {"role": "primary", "reign": 4, "postgres": "primary"}}
HANDED_OVER = some_status(role="standby", reign=4, write=False, peer_state=THERE, at=100.8)
CANNOT = some_status(wanted="switchover") | {
    "decision": {"action": "nothing", "reason": "cannot_hand", "text": "the standby is away"}
}


class Agent:
    """Returns the given statuses in turn; the last one repeats."""

    def __init__(self, *statuses: Any) -> None:
        self.statuses, self.asked, self.said, self.now = list(statuses), [], [], 0.0  # type: tuple[list[Any], list[str], list[str], float]

    def ask(self, verb: str, **more: Any) -> dict[str, Any]:
        self.asked.append(verb)
        if verb == "events":
            status = self.statuses.pop(0) if len(self.statuses) > 1 else self.statuses[0]
            if status is None:
                raise NoResponseError("gone")
            number = more["since"] + 1
            event = {"number": number, "at": 100.0 + number / 100, "kind": "decided", "text": f"step {number}"}
            return {"events": [event], "status": status}
        return {"since": 0, "at": 100.0, "reign": 3}

    def pause(self, seconds: float) -> None:
        self.now += seconds

    def track(self, requested: str = "switchover", seconds: float = 30.0) -> tuple[int, OperationTracker]:
        tracker = OperationTracker(self.ask, self.said.append, clock=lambda: self.now, pause=self.pause)
        return tracker.track(requested, seconds), tracker


def test_each_phase_is_printed_until_the_peer_accepts_writes() -> None:
    agent = Agent(IN_PROGRESS, OFFERED, YIELDED, HANDED_OVER)
    status, _tracker = agent.track()
    assert status == DONE
    assert agent.said[0] == "   +10 ms  decided: step 1"
    assert agent.said[-1] == "  +800 ms  n2 is primary and accepts writes"
    assert len(agent.said) == 5
    assert "cancel" not in agent.asked


def test_a_failover_ends_when_this_node_accepts_writes() -> None:
    won = some_status(reign=4, at=102.0)
    agent = Agent(some_status(wanted="failover", role="standby", write=False), won)
    status, _tracker = agent.track("failover")
    assert (status, agent.said[-1]) == (DONE, " +2000 ms  n1 is primary and accepts writes")


def test_an_unchanged_term_is_not_a_success() -> None:
    agent = Agent(some_status(wanted="failover"))
    assert agent.track("failover", 3)[0] == TIMED_OUT


def test_a_cancelled_offer_is_a_failure() -> None:
    agent = Agent(OFFERED, some_status(wanted=""))
    status, _tracker = agent.track()
    assert (status, agent.said[-1].split(":")[0]) == (FAILED, "Aborted")


def test_a_lasting_refusal_cancels_the_request() -> None:
    agent = Agent(CANNOT)
    status, _follower = agent.track()
    assert status == FAILED
    assert 4.9 < agent.now < 6
    assert agent.asked[-1] == "cancel"
    assert "the standby is away" in agent.said[-1]
    agent = Agent(CANNOT, CANNOT, OFFERED, HANDED_OVER)
    assert agent.track()[0] == DONE


def test_a_timeout_cancels_the_request() -> None:
    agent = Agent(IN_PROGRESS)
    status, _follower = agent.track(seconds=2)
    assert status == TIMED_OUT
    assert agent.asked[-1] == "cancel"


def test_a_restart_of_the_agent_is_tolerated() -> None:
    agent = Agent(OFFERED, None, None, HANDED_OVER)
    assert agent.track()[0] == DONE
