# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is handed on to PostgreSQL's resource agent: everything, but that for which it would change nothing."""

from __future__ import annotations

import os
import subprocess
import time
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT

OURS = PROJECT / "roles/stack_pacemaker/files/pgsql"
META = "OCF_RESKEY_CRM_meta_"


class Agent:
    """The real one's place, with an agent in it that says how it was called and ends with 7."""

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

    def handed_on(self, action: str, **environment: str) -> bool:
        """Call ours; tell whether the real one was called. If not, all has to be well."""
        done = subprocess.run(
            ["/bin/sh", str(OURS), action],
            env={**self.environment, **environment}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, timeout=30, check=False,
        )  # fmt: skip
        if done.returncode == 7:
            assert done.stdout == f"1 {action}\n"
            return True
        assert (done.returncode, done.stdout) == (0, "")
        return False

    def notified(self, what: str, here: str, **more: str) -> bool:
        """Send a notification in a cluster of two whose primary n1 is demoted, and n2 promoted."""
        when, operation = what.split("-")
        given = {
            "type": when, "operation": operation, "demote_uname": "n1 ", "promote_uname": "n2 ", "master_uname": "n1 ",
            **{name: value for name, value in more.items() if name != "node_list"},
        }  # fmt: skip
        environment = {f"{META}notify_{name}": value for name, value in given.items()}
        nodes = {"OCF_RESKEY_node_list": more.get("node_list", "n1 n2"), f"{META}on_node": here}
        return self.handed_on("notify", **environment, **nodes)


@pytest.fixture(name="agent")
def _agent(tmp_path: Path) -> Agent:
    return Agent(tmp_path)


@pytest.mark.parametrize("action", ["start", "stop", "monitor", "promote", "demote", "meta-data", "validate-all"])
def test_every_action_is_handed_on_with_its_answer(agent: Agent, action: str) -> None:
    assert agent.handed_on(action)


@pytest.mark.parametrize(
    ("what", "here", "more", "handed_on"),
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
        # What nobody knows yet, and what is not said.
        ("pre-move", "n1", {}, True),
        ("-", "n1", {}, True),
        ("pre-stop", "", {}, True),
    ],
)
def test_a_notification_is_handed_on_where_the_agent_acts_upon_it(
    agent: Agent, what: str, here: str, more: dict[str, str], handed_on: bool
) -> None:
    assert agent.notified(what, here, **more) is handed_on


@pytest.mark.parametrize("what", ["post-start", "post-stop"])
@pytest.mark.parametrize("names", [{}, {"master_uname": " ", "promoted_uname": "n1 "}], ids=["2.1", "3.0"])
def test_a_primary_that_runs_looks_at_its_standbys(agent: Agent, what: str, names: dict[str, str]) -> None:
    pid = agent.data / "postmaster.pid"
    assert not agent.notified(what, "n1", **names), "it is stopped"
    pid.write_text(f"{os.getpid()}\n{agent.data}\n")
    assert agent.notified(what, "n1", **names)
    with subprocess.Popen(["true"]) as gone:
        gone.wait()
    pid.write_text(f"{gone.pid}\n{agent.data}\n")
    assert not agent.notified(what, "n1", **names), "it was killed"
    pid.write_text("")
    assert agent.notified(what, "n1", **names), "nobody knows"


@pytest.mark.parametrize("action", ["monitor", "stop"])
def test_a_number_that_another_program_has_since_the_boot_is_forgotten(agent: Agent, action: str) -> None:
    """The real agent asks whether a process has this number, and would stop it."""
    pid = agent.data / "postmaster.pid"
    pid.write_text(f"{os.getpid()}\n{agent.data}\n")
    agent.handed_on("monitor", **{f"{META}interval": "3000"})
    assert pid.exists(), "a server that runs is asked all the time, and that costs"
    agent.handed_on(action)
    assert not pid.exists()
    with subprocess.Popen(["sleep", "60"], cwd=agent.data) as server:
        pid.write_text(f"{server.pid}\n{agent.data}\n")
        agent.handed_on(action)
        assert pid.exists()
        server.kill()


FOLLOWED = "f|n2,4711,streaming,sync"


class Primary:
    """A server whose PostgreSQL says who follows it; the real agent calls it primary, and so it was a moment ago."""

    def __init__(self, place: Path) -> None:
        self.note = place / "pgha-followers"
        agent = place / "resource.d" / "heartbeat" / "pgsql"
        programs = {"runuser": 'shift 3; exec "$@"', "psql": 'echo "$SAYS"; exit "$FAILS"'}
        agent.parent.mkdir(parents=True)
        agent.write_text('#!/bin/sh\necho asked\nexit "$CODE"\n')
        agent.chmod(0o755)
        for name, text in programs.items():
            (place / name).write_text(f"#!/bin/sh\n{text}\n")
            (place / name).chmod(0o755)
        self.environment = {
            "PATH": f"{place}:{os.environ['PATH']}", "OCF_ROOT": str(place), "HA_RSCTMP": str(place), "CODE": "8",
            "OCF_RESKEY_pgdata": str(place), "OCF_RESKEY_psql": "psql", "OCF_RESKEY_rep_mode": "sync",
            "SAYS": FOLLOWED, "FAILS": "0", f"{META}interval": "1000",
        }  # fmt: skip

    def said(self, since: int, looked: int, answer: str = FOLLOWED) -> None:
        """Let it have said this for so many seconds, and the agent have looked so many seconds ago."""
        now = int(time.monotonic())
        self.note.write_text(f"{now - since} {now - looked} {answer}\n")

    def asks_the_agent(self, action: str = "monitor", **environment: str) -> bool:
        """Call ours; fail unless the answer is the agent's, or the one that the agent would give."""
        done = subprocess.run(
            ["/bin/sh", str(OURS), action],
            env={**self.environment, **environment}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, timeout=30, check=False,
        )  # fmt: skip
        assert done.returncode == int(environment.get("CODE", 8))
        assert done.stdout in ("", "asked\n")
        return done.stdout == "asked\n"


@pytest.fixture(name="primary")
def _primary(tmp_path: Path) -> Primary:
    return Primary(tmp_path)


def test_a_primary_with_the_same_standbys_is_not_looked_at_each_second(primary: Primary) -> None:
    primary.said(60, 8)
    assert not primary.asks_the_agent()


@pytest.mark.parametrize(
    ("mode", "answer", "looks"),
    [
        ("sync", "f|", True),
        ("sync", "f|n2,4711,streaming,async", True),
        ("sync", "f|n2,4711,catchup,async", True),
        ("async", "f|n2,4711,streaming,async", False),
        ("sync", "f|n2,4711,streaming,sync;n3,4712,streaming,potential", False),
        ("sync", "t|n2,4711,streaming,sync", True),
    ],
)
def test_a_primary_that_is_not_followed_as_it_should_be_is_looked_at_each_second(
    primary: Primary, mode: str, answer: str, looks: bool
) -> None:
    """It may wait for leave to go on alone, and the agent comes again for that."""
    primary.said(60, 8, answer)
    assert primary.asks_the_agent(SAYS=answer, OCF_RESKEY_rep_mode=mode) is looks


@pytest.mark.parametrize(
    ("since", "looked", "environment"),
    [
        (60, 8, {"SAYS": "f|"}),
        (60, 8, {"SAYS": "f|n2,4712,streaming,sync"}),
        (60, 8, {"SAYS": "t|n2,4711,streaming,sync"}),
        (60, 8, {"FAILS": "2"}),
        (60, 11, {}),
        (12, 8, {}),
        (60, 8, {f"{META}interval": "0"}),
        (60, 8, {f"{META}interval": ""}),
        (60, 8, {"OCF_RESKEY_pgdata": "/nowhere"}),
    ],
    ids=["lost", "came back", "standby", "no answer", "long ago", "new", "probe", "no interval", "no disk"],
)
def test_where_anything_may_be_new_the_agent_looks(
    primary: Primary, since: int, looked: int, environment: dict[str, str]
) -> None:
    primary.said(since, looked)
    assert primary.asks_the_agent(**environment)


def test_a_change_is_looked_at_for_a_while(primary: Primary) -> None:
    primary.said(60, 8, "f|")
    for _look in range(2):
        assert primary.asks_the_agent()
    since, looked, answer = primary.note.read_text().split()
    assert answer == FOLLOWED
    assert time.monotonic() - 10 < int(since) <= int(looked) <= time.monotonic()


def test_a_server_that_is_not_primary_is_always_asked(primary: Primary) -> None:
    primary.said(60, 8)
    assert primary.asks_the_agent(CODE="0", SAYS="t|")
    assert primary.note.read_text() == ""
    assert primary.asks_the_agent(CODE="0")


@pytest.mark.parametrize("action", ["start", "stop", "promote", "demote", "notify"])
def test_whatever_the_cluster_does_is_news(primary: Primary, action: str) -> None:
    primary.said(60, 8)
    assert primary.asks_the_agent(action)
    assert primary.asks_the_agent()
    primary.said(60, 8)
    assert primary.asks_the_agent(CODE="7", SAYS="")
    assert primary.note.read_text() == ""
