# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wrapper passes every call to the pgsql resource agent, except those that would change nothing."""

from __future__ import annotations

import os
import re
import subprocess
import time
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT

WRAPPER = PROJECT / "roles/stack_pacemaker/files/pgsql"
META = "OCF_RESKEY_CRM_meta_"


class Agent:
    """The wrapper, with a fake resource agent that prints its arguments and exits with 7."""

    def __init__(self, place: Path) -> None:
        self.data = place / "data"
        self.data.mkdir()
        real = place / "resource.d" / "heartbeat" / "pgsql"
        real.parent.mkdir(parents=True)
        real.write_text('#!/bin/sh\necho "$# $1"\nexit 7\n')
        real.chmod(0o755)
        self.environment = {
            "PATH": os.environ["PATH"], "OCF_ROOT": str(place), "HA_RSCTMP": str(place),
            "OCF_RESKEY_pgdata": str(self.data),
        }  # fmt: skip

    def passed_on(self, action: str, **environment: str) -> bool:
        """Run the wrapper and return whether it called the resource agent. If not, it must have succeeded."""
        done = subprocess.run(
            ["/bin/sh", str(WRAPPER), action],
            env={**self.environment, **environment}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, timeout=30, check=False,
        )  # fmt: skip
        if done.returncode == 7:
            assert done.stdout == f"1 {action}\n"
            return True
        assert (done.returncode, done.stdout) == (0, "")
        return False

    def notified(self, what: str, here: str, **more: str) -> bool:
        """Send a notification in a two-node cluster in which n1 is demoted and n2 promoted."""
        when, operation = what.split("-")
        given = {
            "type": when, "operation": operation, "demote_uname": "n1 ", "promote_uname": "n2 ", "master_uname": "n1 ",
            **{name: value for name, value in more.items() if name != "node_list"},
        }  # fmt: skip
        environment = {f"{META}notify_{name}": value for name, value in given.items()}
        nodes = {"OCF_RESKEY_node_list": more.get("node_list", "n1 n2"), f"{META}on_node": here}
        return self.passed_on("notify", **environment, **nodes)


@pytest.fixture(name="agent")
def _agent(tmp_path: Path) -> Agent:
    return Agent(tmp_path)


@pytest.mark.parametrize("action", ["start", "stop", "monitor", "promote", "demote", "meta-data", "validate-all"])
def test_every_action_is_passed_on_with_its_exit_code(agent: Agent, action: str) -> None:
    assert agent.passed_on(action)


@pytest.mark.parametrize(
    ("what", "here", "more", "passed_on"),
    [
        ("pre-demote", "n1", {}, False),
        ("pre-demote", "n2", {}, False),
        ("pre-stop", "n2", {}, False),
        ("pre-start", "n2", {}, False),
        ("pre-promote", "n2", {}, False),
        ("pre-promote", "n1", {"node_list": "n1 n2 n3"}, True),
        ("post-promote", "n1", {}, True),
        ("post-promote", "n2", {}, True),
        ("post-demote", "n1", {}, False),
        ("post-demote", "n2", {}, False),
        ("post-demote", "n1", {"node_list": "n1 n2 n3"}, False),
        ("post-demote", "n2", {"node_list": "n1 n2 n3"}, True),
        ("post-demote", "n1", {"node_list": "n1 n2 n11", "demote_uname": "n11 n1"}, True),
        ("post-start", "n2", {}, False),
        ("post-stop", "n2", {}, False),
        ("post-stop", "n1", {"master_uname": " ", "promoted_uname": " "}, False),
        ("post-stop", "n", {"master_uname": "n1"}, False),
        # Unknown or incomplete notifications.
        ("pre-move", "n1", {}, True),
        ("-", "n1", {}, True),
        ("pre-stop", "", {}, True),
    ],
)
def test_a_notification_is_passed_on_if_the_resource_agent_acts_on_it(
    agent: Agent, what: str, here: str, more: dict[str, str], passed_on: bool
) -> None:
    assert agent.notified(what, here, **more) is passed_on


@pytest.mark.parametrize("what", ["post-start", "post-stop"])
@pytest.mark.parametrize("names", [{}, {"master_uname": " ", "promoted_uname": "n1 "}], ids=["2.1", "3.0"])
def test_a_running_primary_checks_its_standbys(agent: Agent, what: str, names: dict[str, str]) -> None:
    pid = agent.data / "postmaster.pid"
    assert not agent.notified(what, "n1", **names), "it is stopped"
    pid.write_text(f"{os.getpid()}\n{agent.data}\n")
    assert agent.notified(what, "n1", **names)
    with subprocess.Popen(["true"]) as gone:
        gone.wait()
    pid.write_text(f"{gone.pid}\n{agent.data}\n")
    assert not agent.notified(what, "n1", **names), "it was killed"
    pid.write_text("")
    assert agent.notified(what, "n1", **names), "its state is unknown"


@pytest.mark.parametrize("action", ["monitor", "stop"])
def test_a_stale_pid_file_is_removed(agent: Agent, action: str) -> None:
    """The resource agent only checks that the PID exists, and would stop that process."""
    pid = agent.data / "postmaster.pid"
    pid.write_text(f"{os.getpid()}\n{agent.data}\n")
    agent.passed_on("monitor", **{f"{META}interval": "3000"})
    assert pid.exists(), "the recurring monitor skips this check to stay cheap"
    agent.passed_on(action)
    assert not pid.exists()
    with subprocess.Popen(["sleep", "60"], cwd=agent.data) as server:
        pid.write_text(f"{server.pid}\n{agent.data}\n")
        agent.passed_on(action)
        assert pid.exists()
        server.kill()


@pytest.mark.parametrize("action", ["monitor", "demote", "stop"])
@pytest.mark.parametrize(
    ("overtaken", "standby", "reset"), [("true", False, True), ("false", False, False), ("true", True, False)]
)
def test_an_overtaken_primary_resets_itself(
    agent: Agent, action: str, overtaken: str, standby: bool, reset: bool
) -> None:
    """Here sbd is installed but not running. The test runs a copy of the wrapper that cannot reboot this machine."""
    text = WRAPPER.read_text("utf-8")
    text = text.replace("/usr/sbin/sbd", "/bin/sh").replace("/usr/local/sbin/pgha-is-overtaken", overtaken)
    text, replaced = re.subn(r"\tlogger .*\n\treboot .*", "exit 99", text)
    assert replaced == 1
    wrapper = agent.data.parent / "wrapper"
    wrapper.write_text(text)
    if standby:
        (agent.data / "standby.signal").touch()
    with subprocess.Popen(["sleep", "60"], cwd=agent.data) as server:
        (agent.data / "postmaster.pid").write_text(f"{server.pid}\n{agent.data}\n")
        done = subprocess.run(["/bin/sh", wrapper, action], env=agent.environment, timeout=30, check=False)
        server.kill()
    assert done.returncode == (99 if reset else 7)


STREAMING = "f|n2,4711,streaming,sync"


class Primary:
    """A node that the resource agent reports as primary, with a fake pg_stat_replication."""

    def __init__(self, place: Path) -> None:
        self.state_file = place / "pgha-followers"
        agent = place / "resource.d" / "heartbeat" / "pgsql"
        programs = {"runuser": 'shift 3; exec "$@"', "psql": 'echo "$RESULT"; exit "$FAILS"'}
        agent.parent.mkdir(parents=True)
        agent.write_text('#!/bin/sh\necho asked\nexit "$CODE"\n')
        agent.chmod(0o755)
        for name, text in programs.items():
            (place / name).write_text(f"#!/bin/sh\n{text}\n")
            (place / name).chmod(0o755)
        self.environment = {
            "PATH": f"{place}:{os.environ['PATH']}", "OCF_ROOT": str(place), "HA_RSCTMP": str(place), "CODE": "8",
            "OCF_RESKEY_pgdata": str(place), "OCF_RESKEY_psql": "psql", "OCF_RESKEY_rep_mode": "sync",
            "RESULT": STREAMING, "FAILS": "0", f"{META}interval": "1000",
        }  # fmt: skip

    def record(self, since: int, polled: int, answer: str = STREAMING) -> None:
        """Record a result that has been unchanged for `since` seconds and was last polled `polled` seconds ago."""
        now = int(time.monotonic())
        self.state_file.write_text(f"{now - since} {now - polled} {answer}\n")

    def calls_resource_agent(self, action: str = "monitor", **environment: str) -> bool:
        """Run the wrapper, assert the resource agent's exit code, and return whether the resource agent ran."""
        done = subprocess.run(
            ["/bin/sh", str(WRAPPER), action],
            env={**self.environment, **environment}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, timeout=30, check=False,
        )  # fmt: skip
        assert done.returncode == int(environment.get("CODE", 8))
        assert done.stdout in ("", "asked\n")
        return done.stdout == "asked\n"


@pytest.fixture(name="primary")
def _primary(tmp_path: Path) -> Primary:
    return Primary(tmp_path)


def test_an_unchanged_primary_skips_the_resource_agent(primary: Primary) -> None:
    primary.record(60, 8)
    assert not primary.calls_resource_agent()


@pytest.mark.parametrize(
    ("mode", "answer", "called"),
    [
        ("sync", "f|", True),
        ("sync", "f|n2,4711,streaming,async", True),
        ("sync", "f|n2,4711,catchup,async", True),
        ("async", "f|n2,4711,streaming,async", False),
        ("sync", "f|n2,4711,streaming,sync;n3,4712,streaming,potential", False),
        ("sync", "t|n2,4711,streaming,sync", True),
    ],
)
def test_a_primary_without_a_standby_in_its_mode_always_runs_the_resource_agent(
    primary: Primary, mode: str, answer: str, called: bool
) -> None:
    """The resource agent may be retrying to disable synchronous replication."""
    primary.record(60, 8, answer)
    assert primary.calls_resource_agent(RESULT=answer, OCF_RESKEY_rep_mode=mode) is called


@pytest.mark.parametrize(
    ("since", "polled", "environment"),
    [
        (60, 8, {"RESULT": "f|"}),
        (60, 8, {"RESULT": "f|n2,4712,streaming,sync"}),
        (60, 8, {"RESULT": "t|n2,4711,streaming,sync"}),
        (60, 8, {"FAILS": "2"}),
        (60, 11, {}),
        (12, 8, {}),
        (60, 8, {f"{META}interval": "0"}),
        (60, 8, {f"{META}interval": ""}),
        (60, 8, {"OCF_RESKEY_pgdata": "/nowhere"}),
    ],
    ids=["lost", "came back", "standby", "no answer", "long ago", "new", "probe", "no interval", "no disk"],
)
def test_any_possible_change_runs_the_resource_agent(
    primary: Primary, since: int, polled: int, environment: dict[str, str]
) -> None:
    primary.record(since, polled)
    assert primary.calls_resource_agent(**environment)


def test_the_resource_agent_keeps_running_after_a_change(primary: Primary) -> None:
    primary.record(60, 8, "f|")
    for _poll in range(2):
        assert primary.calls_resource_agent()
    since, polled, answer = primary.state_file.read_text().split()
    assert answer == STREAMING
    assert time.monotonic() - 10 < int(since) <= int(polled) <= time.monotonic()


def test_a_standby_always_runs_the_resource_agent(primary: Primary) -> None:
    primary.record(60, 8)
    assert primary.calls_resource_agent(CODE="0", RESULT="t|")
    assert primary.state_file.read_text() == ""
    assert primary.calls_resource_agent(CODE="0")


@pytest.mark.parametrize("action", ["start", "stop", "promote", "demote", "notify"])
def test_every_action_invalidates_the_recorded_state(primary: Primary, action: str) -> None:
    primary.record(60, 8)
    assert primary.calls_resource_agent(action)
    assert primary.calls_resource_agent()
    primary.record(60, 8)
    assert primary.calls_resource_agent(CODE="7", RESULT="")
    assert primary.state_file.read_text() == ""


def test_the_monitors_of_a_standby_do_not_overlap(agent: Agent, tmp_path: Path) -> None:
    """The playbooks run monitors beside Pacemaker's own, and two at once can mark the newest data as DISCONNECT."""
    (agent.data / "standby.signal").touch()
    (tmp_path / "resource.d" / "heartbeat" / "pgsql").write_text(
        f"#!/bin/sh\nmkdir {tmp_path}/running || exit 1\nsleep 0.3\nrmdir {tmp_path}/running\nexit 7\n"
    )
    environment = {**agent.environment, "OCF_RESKEY_tmpdir": str(tmp_path)}
    monitors = [subprocess.Popen(["/bin/sh", str(WRAPPER), "monitor"], env=environment) for _run in range(4)]
    assert [monitor.wait(30) for monitor in monitors] == [7] * 4
