# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tests' view of a stack: which one is selected, and when it has settled."""

import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.stacks import (
    STACKS,
    pending_actions,
    unsettled,
)

SETTLED: dict[str, dict[str, Any]] = {
    "n1": {"role": "primary", "reign": 4, "redundant": True, "paused": False},
    "n2": {"role": "standby", "reign": 4, "redundant": True, "paused": False},
}


SIMULATED = """\
Current cluster status:
  * Node List:
    * Online: [ n1 n2 ]

Transition Summary:
{summary}
Executing Cluster Transition:
{actions}
Revised Cluster Status:
  * Node List:
    * Online: [ n1 n2 ]
"""
IDLE = SIMULATED.format(summary="", actions="")
MOVES = SIMULATED.format(
    summary="  * Move       write-address     ( n1 -> n2 )\n", actions="  * Resource action: write-address stop on n1\n"
)


@pytest.mark.parametrize(
    ("before", "simulated", "after", "left"),
    [
        ("S_IDLE", IDLE, "S_IDLE", ""),
        ("S_IDLE", MOVES, "S_IDLE", "* Resource action: write-address stop on n1"),
        ("S_TRANSITION_ENGINE", IDLE, "S_IDLE", "the controller is in S_TRANSITION_ENGINE, then in S_IDLE"),
        ("S_IDLE", IDLE, "S_POLICY_ENGINE", "the controller is in S_IDLE, then in S_POLICY_ENGINE"),
    ],
)
def test_pacemaker_has_settled_when_it_has_no_pending_action(
    before: str, simulated: str, after: str, left: str
) -> None:
    assert pending_actions(f"{before}\n{simulated}{after}\n") == left


def test_an_unresponsive_pacemaker_has_not_settled() -> None:
    assert pending_actions("")


def test_one_primary_whose_standby_may_take_over_is_settled() -> None:
    assert not unsettled(SETTLED, "n1")


@pytest.mark.parametrize(
    ("server", "change"),
    [
        ("n1", {"role": "standby"}),
        ("n1", {"redundant": False}),
        ("n1", {"paused": True}),
        ("n1", {"reign": 3}),
        ("n2", {"role": "out"}),
        ("n2", {"redundant": False}),
        ("n2", {"paused": True}),
    ],
)
def test_agents_in_any_other_state_have_not_settled(server: str, change: dict[str, Any]) -> None:
    assert unsettled({**SETTLED, server: SETTLED[server] | change}, "n1")


def test_the_wrong_primary_and_an_agent_that_does_not_answer_are_not_settled() -> None:
    assert unsettled(SETTLED, "n2")
    assert "n2" in unsettled({**SETTLED, "n2": {}}, "n1")


@pytest.mark.parametrize(
    ("postgres", "disk", "answer"),
    [
        (True, "Connected UpToDate/UpToDate Primary/Secondary", "f\nn2 streaming sync\n"),
        (True, "Connected UpToDate/Inconsistent Primary/Secondary", "f\n"),
        (True, "WFConnection UpToDate/Outdated Primary/Unknown", "f\n"),
        (False, "Connected UpToDate/UpToDate Secondary/Primary", "t\n"),
        (False, "Connected Inconsistent/UpToDate Secondary/Primary", ""),
        # Neither node is Primary, so this one is not a standby.
        (False, "Connected UpToDate/UpToDate Secondary/Secondary", ""),
    ],
)
def test_a_drbd_node_without_postgresql_is_a_standby_if_its_disk_is_in_sync(
    tmp_path: Path, postgres: bool, disk: str, answer: str
) -> None:
    connection, states, roles = disk.split()
    state = {"cstate": connection, "dstate": states, "role": roles}
    cases = "".join(f"{word}) echo {text};; " for word, text in state.items())
    programs = {"drbdadm": f"case $1 in {cases}esac", "pgrep": "true" if postgres else "false"}
    for name, text in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    asked = STACKS["drbd"].state_command("echo f", "n2")
    done = subprocess.run(
        ["sh", "-c", asked], capture_output=True, text=True, check=False, env={"PATH": f"{tmp_path}:/usr/bin:/bin"}
    )
    assert done.stdout == answer


@pytest.mark.parametrize(
    ("postgres", "reads", "answer"),
    [
        (True, True, "f\nn2 streaming sync\n"),
        (True, False, "f\n"),
        (False, True, "t\n"),
        (False, False, ""),
    ],
)
def test_a_node_without_postgresql_is_a_standby_if_it_reads_the_shared_disk(
    tmp_path: Path, postgres: bool, reads: bool, answer: str
) -> None:
    for name, works in (("pgrep", postgres), ("dd", reads)):
        (tmp_path / name).write_text(f"#!/bin/sh\n{'true' if works else 'false'}\n")
        (tmp_path / name).chmod(0o755)
    asked = STACKS["shared"].state_command("echo f", "n2")
    done = subprocess.run(
        ["sh", "-c", asked], capture_output=True, text=True, check=False, env={"PATH": f"{tmp_path}:/usr/bin:/bin"}
    )
    assert done.stdout == answer
