# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The failover agent's effects with hands that wait for the test."""

from __future__ import annotations

import threading
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.effects import EFFECTS, Effects, Ended
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Decision,
    Fenced,
    Observation,
    Postgres,
    Record,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.state_files import Note

SEEN = Observation(strict=False, fencing=True, boot="b", record=Record(), postgres=Postgres.STOPPED)


def to(action: Action) -> Decision:
    return Decision(action, "reason", "text")


class SlowHands:
    """Each effect waits until the test lets it go."""

    def __init__(self) -> None:
        self.begun: list[Action] = []
        self.gates = {action: threading.Event() for action in EFFECTS}
        self.overtaken: dict[Action, threading.Event] = {}
        self.error: Exception | None = None
        self.unable: Exception | None = None
        self.slowly: threading.Event | None = None
        self.powered = threading.Event()
        self.written = threading.Event()
        self.power = Fenced.ON

    def carry_out(self, decision: Decision, observation: Observation, overtaken: threading.Event) -> None:
        self.begun.append(decision.action)
        self.overtaken[decision.action] = overtaken
        assert self.gates[decision.action].wait(10)
        if self.error is not None:
            raise self.error

    def checkpoint(self) -> None:
        assert self.written.wait(10)
        if self.error is not None:
            raise self.error

    def fence(self, observation: Observation) -> Fenced:
        self.begun.append(Action.FENCE)
        assert self.gates[Action.FENCE].wait(10)
        if self.error is not None:
            raise self.error
        return Fenced.OFF

    def check_power(self) -> Fenced:
        self.begun.append(Action.CHECK_POWER)
        assert self.gates[Action.CHECK_POWER].wait(10)
        return self.power

    def power_on(self) -> None:
        if self.slowly is not None:
            assert self.slowly.wait(10)
        self.powered.set()
        if self.unable is not None:
            raise self.unable


class Bench:
    """Effects with slow hands and a clock that the test moves."""

    def __init__(self, directory: Path = Path("/nowhere")) -> None:
        self.hands, self.now, self.woken = SlowHands(), 100.0, threading.Event()
        self.effects = Effects(self.hands, self.woken.set, lambda: self.now, Note(directory, "owed"))

    def fenced(self) -> str:
        return self.effects.fenced.value

    def begin(self, action: Action) -> bool:
        return self.effects.begin(to(action), SEEN)

    def let_go(self, action: Action) -> list[Ended]:
        self.woken.clear()
        self.hands.gates[action].set()
        assert self.woken.wait(10), f"{action} woke nobody"
        return self.effects.ended()
