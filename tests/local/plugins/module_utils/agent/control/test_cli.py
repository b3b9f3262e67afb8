# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line, against running agents."""

import json
import subprocess
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import cli, client
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control.client import RefusedError
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers.agent import AgentManager
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers.base import Switchover
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pooler import Poolers
from ansible_collections.pgha.cluster.tests.support.fakes.agents import RunningAgent, agents, settings, wait_until

SLOW_TO_LOAD = {"psycopg2", "urllib.request", "dataclasses", "subprocess", "email", "typing", "ssl", "threading"}


@pytest.fixture
def pair(tmp_path: Path) -> Iterator[list[RunningAgent]]:
    with agents(tmp_path) as running:
        for agent in running:
            wait_until(partial(has_peer, agent), "it has polled")
        yield running


def has_peer(agent: RunningAgent) -> bool:
    try:
        return bool(agent.status()["peer_state"]["fresh"])
    except RefusedError:
        return False


def call(agent: RunningAgent, *arguments: str) -> int:
    return cli.main([*arguments, "--run-directory", agent.run_directory])


def manager(agent):
    return AgentManager(NodeConfig("demo", "", "vote"), agent.run_directory)


def test_status_as_text_and_as_json(pair: list[RunningAgent], capsys: pytest.CaptureFixture[str]) -> None:
    assert call(pair[0], "status") == 0
    assert "n1: out in term 0, PostgreSQL stopped" in capsys.readouterr().out
    assert call(pair[0], "status", "--json") == 0
    assert json.loads(capsys.readouterr().out)["name"] == "n1"


def test_init_join_and_switchover(pair: list[RunningAgent], capsys: pytest.CaptureFixture[str]) -> None:
    one, two = pair
    assert call(one, "init") == 0
    wait_until(lambda: one.status()["write"], "n1 is primary")
    wait_until(lambda: (two.status()["peer_state"]["heard"] or {})["role"] == "primary", "n2 knows it")
    assert call(two, "join") == 0
    wait_until(lambda: one.status()["redundant"] and two.status()["redundant"], "both have every commit")
    assert call(one, "init") == 1
    assert call(one, "check", "redundancy") == 0
    capsys.readouterr()
    order = Switchover("n1", "n2", Poolers([]), [], print)
    manager(one).hand_over(order)
    assert " ms  n2 is primary and accepts writes" in capsys.readouterr().out
    with pytest.raises(PghaError, match="This node is not the primary"):
        manager(one).hand_over(order)
    assert call(two, "leave") == 1
    with pytest.raises(PghaError, match="primary"):
        manager(two).stop_standby(whole_node=False)
    manager(two).wait_until_admitted("n1")
    assert manager(one).wait_for_primary() == "n2"


def test_pause_resume_and_why(pair: list[RunningAgent], capsys: pytest.CaptureFixture[str]) -> None:
    manager(pair[0]).set_paused(True)
    wait_until(lambda: pair[0].status()["decision"]["reason"] == "paused", "it is paused")
    assert call(pair[0], "why") == 0
    message = capsys.readouterr().out
    assert message.startswith("nothing: pgha-agent is paused")
    assert "Observation at that decision" in message
    assert call(pair[0], "check", "agent") == 1
    manager(pair[0]).set_paused(False)
    assert call(pair[0], "why", "--json") == 0


def test_only_the_primary_may_hold_the_write_vip(
    pair: list[RunningAgent], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(client, "RUN_DIRECTORY", pair[0].run_directory)
    assert cli.main(["check", "write"]) == 2
    call(pair[0], "init")
    wait_until(lambda: pair[0].status()["write"], "n1 is primary")
    assert cli.main(["check", "write"]) == 0
    assert "PGHA write OK" in capsys.readouterr().out


@pytest.mark.parametrize("options", [[], ["--run-directory", "HERE"]])
def test_an_agent_that_responds_is_alive_in_any_role(
    pair: list[RunningAgent],
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    options: list[str],
) -> None:
    here = pair[1].run_directory
    monkeypatch.setattr(client, "RUN_DIRECTORY", here)
    assert cli.main(["check", "alive", *(option.replace("HERE", here) for option in options)]) == 0
    assert "PGHA alive OK" in capsys.readouterr().out


def test_without_an_agent(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setattr(client, "RUN_DIRECTORY", str(tmp_path))
    assert cli.main(["check", "write"]) == 2
    assert cli.main(["check", "alive"]) == 2
    there = ["--run-directory", str(tmp_path)]
    assert cli.main(["check", *there]) == 2
    assert "CRITICAL - pgha-agent does not respond" in capsys.readouterr().out
    assert cli.main(["status", *there]) == cli.NO_RESPONSE
    assert cli.main(["leave", *there]) == cli.NO_RESPONSE


def test_the_daemon_exits_on_an_unusable_configuration(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert cli.main(["run", "--config", str(tmp_path / "none.json")]) == 1
    assert "none.json" in capsys.readouterr().err


def test_a_configuration_can_be_validated(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """An invalid one would stop both agents, and no node would have the write VIP."""
    path = tmp_path / "agent.json"
    path.write_text(json.dumps(settings()), "utf-8")
    assert cli.main(["run", "--check-config", "--config", str(path)]) == 0
    path.write_text(json.dumps(settings(timing={"standby_timeout": 30, "primary_timeout": 20})), "utf-8")
    assert cli.main(["run", "--check-config", "--config", str(path)]) == 1
    assert "standby_timeout < primary_timeout" in capsys.readouterr().err


def test_check_alive_imports_no_slow_module(tmp_path: Path) -> None:
    code = (
        "import sys; sys.path.insert(0, sys.argv.pop(1));"
        "from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import cli, client;"
        "client.RUN_DIRECTORY = '/nowhere'; cli.main(['check', 'alive']); print(*sys.modules)"
    )
    root = next(path for path in sys.path if (Path(path) / "ansible_collections" / "pgha").exists())
    argv = [sys.executable, "-I", "-S", "-c", code, root]
    done = subprocess.run(argv, capture_output=True, text=True, check=True, timeout=30, cwd=tmp_path)
    assert not SLOW_TO_LOAD & set(done.stdout.split())
