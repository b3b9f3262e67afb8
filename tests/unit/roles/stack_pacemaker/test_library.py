# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The helpers that PostgreSQL's resource agent gets in place of its library's."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.programs import FakePrograms

OURS = PROJECT / "roles/stack_pacemaker/files/ocf-shellfuncs"
THEIRS = "action=$1; ocf_version_cmp() { return 9; }; ocf_local_nodename() { echo asked; }"


def said(place: Path, script: str, **environment: str) -> str:
    """Return what an agent prints that is called to monitor, reads the library and runs this."""
    library = place / "lib/heartbeat/ocf-shellfuncs"
    library.parent.mkdir(parents=True, exist_ok=True)
    library.write_text(THEIRS)
    given = {"PATH": os.environ["PATH"], "OCF_ROOT": str(place), **environment}
    argv = ["/bin/sh", "-c", f". {OURS}; {script}", "pgsql", "monitor"]
    return subprocess.check_output(argv, env=given, text=True, timeout=60).strip()


def test_the_library_learns_of_the_action_and_finds_its_other_files(tmp_path: Path) -> None:
    found = said(tmp_path, "echo $action $OCF_FUNCTIONS_DIR", OCF_FUNCTIONS_DIR=str(OURS.parent))
    assert found == f"monitor {tmp_path}/lib/heartbeat"


@pytest.mark.parametrize(
    ("first", "second", "answer"),
    [
        *[("15", "9.3", 2), ("9.3", "15", 0), ("12", "12", 1), ("3.16.2", "3.2.0", 2), ("3.2.0", "3.10.0", 0)],
        *[("3.1", "3.1.1", 0), ("3.1.1", "3.1", 2), ("", "12", 9), ("12", "", 9), ("18beta1", "12", 9)],
    ],
)
def test_numbers_are_compared_and_all_else_is_handed_on(tmp_path: Path, first: str, second: str, answer: int) -> None:
    assert said(tmp_path, f"ocf_version_cmp '{first}' '{second}'; echo $?") == str(answer)


def test_the_name_is_asked_for_only_where_pacemaker_has_not_said_it(tmp_path: Path) -> None:
    assert said(tmp_path, "ocf_local_nodename", OCF_RESKEY_CRM_meta_on_node="n1") == "n1"
    assert said(tmp_path, "ocf_local_nodename") == "asked"


@pytest.mark.parametrize(
    ("call", "run"), [("runuser postgres -c true", "--shell /bin/sh postgres -c true"), ("sleep 2", "2")]
)
def test_what_reaches_the_programs_of_the_same_name(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, call: str, run: str
) -> None:
    FakePrograms(tmp_path / "bin", monkeypatch).add(call.split(maxsplit=1)[0], 'echo "$*"')
    assert said(tmp_path, call) == run


def test_a_wait_for_a_program_ends_with_it_and_keeps_its_status(tmp_path: Path) -> None:
    assert said(tmp_path, "sh -c 'sleep 0.1; exit 5' & func_pid=$!; sleep 3600; wait $func_pid; echo $?") == "5"


def test_a_wait_for_a_program_that_hangs_ends_with_its_time(tmp_path: Path) -> None:
    """The agent counts these waits, and kills the program."""
    assert said(tmp_path, "tail -f /dev/null & func_pid=$!; sleep .1; kill $func_pid && echo killed") == "killed"
