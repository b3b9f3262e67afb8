# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that each decision runs, and what proves that the peer is powered off."""

import threading
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.executor import POWER_ON_TRIES, ActionExecutor
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.postgres import (
    NAMES,
    POSITION,
    RECOVERING,
    LocalPostgres,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Action, FenceStatus, Postgres, Role
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.postgres_monitor import WAITING_HELPER
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Postmaster
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.sync_proof import SyncProofHolder

from tests.support.fakes.server import (
    FakeProcesses,
    FakeRunner,
    FakeSession,
    Settings,
    decided,
    observed,
    use_fake_clock,
)

PRIVILEGES = Path(__file__).parents[6] / "roles/failover_agent/vars/privileges.yml"
HELPER = "sudo -n /usr/lib/pgha/pgha-agent-hand"
HERE = Postmaster(100, 5000)
FAILED = Completed(1, "", "bmc-n2: the power is on")


@pytest.fixture(autouse=True)
def _time(monkeypatch: pytest.MonkeyPatch) -> None:
    use_fake_clock(monkeypatch)


class Harness:
    """An executor on a fake node where every command succeeds."""

    def __init__(self, *postmasters: Postmaster | None, answers: bool | None = False) -> None:
        self.names, self.changes = "", 0
        self.runner = FakeRunner()
        server = LocalPostgres(
            Settings(),
            FakeProcesses(*postmasters),  # type: ignore[arg-type]
            SyncProofHolder(),
            runner=self.runner,
            connect=lambda: FakeSession(self.answer),
            changed=self.changed,
        )
        self.executor = ActionExecutor(server, lambda: answers)

    def answer(self, statement: str, values: tuple[Any, ...]) -> Any:
        if statement.startswith("ALTER SYSTEM"):
            self.names = values[0] if values else ""
        return {NAMES: [(self.names,)], RECOVERING: [(False,)], POSITION: [(1,)]}.get(statement, [])

    def changed(self) -> None:
        self.changes += 1

    def do(self, action: Action, **changes: Any) -> list[str]:
        self.executor.execute(decided(action), observed(**changes), threading.Event())
        return self.runner.ran


@pytest.mark.parametrize(
    ("action", "postmasters", "commands"),
    [
        (Action.START_PRIMARY, [None, HERE], ["limits", "start"]),
        (Action.START_STANDBY, [None, HERE], ["follow", "start"]),
        (Action.STOP, [HERE, None], ["SIGQUIT"]),
        (Action.OFFER, [HERE, None], ["SIGINT"]),
        (Action.ENABLE_SYNC, [HERE], []),
        (Action.DISABLE_SYNC, [HERE], []),
        (Action.PROMOTE, [HERE], []),
    ],
)
def test_each_action_runs_its_commands_and_triggers_a_poll(
    action: Action, postmasters: list[Postmaster | None], commands: list[str]
) -> None:
    harness = Harness(*postmasters)
    ran = harness.do(action)
    assert len(ran) == len(commands)
    assert all(word in command for word, command in zip(commands, ran, strict=True))
    assert harness.changes == 1


def test_a_peer_that_is_off_and_unresponsive_is_confirmed_off() -> None:
    harness = Harness(HERE)
    assert harness.executor.fence(observed()) is FenceStatus.OFF
    assert harness.runner.ran == [f"{HELPER} fence off"]


@pytest.mark.parametrize(("answer", "fenced"), [(Completed(0, "", ""), FenceStatus.OFF), (FAILED, FenceStatus.ON)])
def test_a_standby_only_queries_the_power_during_the_fence_delay(answer: Completed, fenced: FenceStatus) -> None:
    harness = Harness(HERE)
    harness.runner.answers = {"fence status": answer}
    assert harness.executor.fence(observed(Postgres.STANDBY, Role.STANDBY, silent_for=7.0)) is fenced
    assert harness.runner.ran == [f"{HELPER} fence status"]
    assert harness.executor.fence(observed(Postgres.STANDBY, Role.STANDBY, silent_for=10.0)) is FenceStatus.OFF
    assert harness.runner.ran[1:] == [f"{HELPER} fence off"]


@pytest.mark.parametrize("answers", [True, None])
def test_the_fence_device_alone_is_no_proof(answers: bool | None) -> None:
    with pytest.raises(PghaError, match="as off, but it"):
        Harness(HERE, answers=answers).executor.fence(observed())


def test_a_failed_power_off_is_an_error() -> None:
    harness = Harness(HERE)
    harness.runner.answers = {"fence off": FAILED}
    with pytest.raises(PghaError, match="fence off failed"):
        harness.executor.fence(observed())


@pytest.mark.parametrize("action", [Action.DISABLE_SYNC, Action.PROMOTE])
def test_actions_after_fencing_do_not_switch_the_power(action: Action) -> None:
    assert Harness(HERE).do(action, fenced=FenceStatus.OFF) == []


def test_a_failed_power_on_is_retried_and_reported() -> None:
    harness = Harness(HERE)
    harness.runner.answers = {"fence on": FAILED}
    with pytest.raises(PghaError, match="could not be powered on"):
        harness.executor.power_on()
    assert len(harness.runner.ran) == POWER_ON_TRIES


def test_sudoers_allows_exactly_the_commands_that_the_agent_runs() -> None:
    allowed = {
        command.replace("{{ failover_agent_unit }}", Settings().instance.unit)
        for command in yaml.safe_load(PRIVILEGES.read_text(encoding="utf-8"))["__failover_agent_sudo_commands"]
    }
    others = (
        "control",
        "limits",
        "promote",
        "way",
        "probe",
        "expedite",
        "sync on",
        "sync off",
        "fence status",
        "fence ask",
    )
    needed = {f"/usr/lib/pgha/pgha-agent-hand {arguments}" for arguments in others}
    for action in (Action.START_STANDBY, Action.OFFER, Action.STOP, Action.PROMOTE):
        harness = Harness(None, HERE) if action is Action.START_STANDBY else Harness(*[HERE] * 5, None)
        harness.runner.answers = {"--kill-who main postgresql@15-main.service": FAILED}
        harness.do(action, fenced=FenceStatus.OFF)
        needed |= set(harness.runner.ran)
    stubborn = Harness(HERE)
    stubborn.runner.then = lambda command: None if "hand kill" not in command else _end(stubborn)
    stubborn.executor.fence(observed())
    stubborn.executor.power_on()
    stubborn.do(Action.STOP)
    needed |= {*stubborn.runner.ran, " ".join(WAITING_HELPER)}
    assert {command.removeprefix("sudo -n ") for command in needed} == allowed


def _end(harness: Harness) -> None:
    harness.executor._server.processes.postmasters = [None]  # type: ignore[attr-defined]
