# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The helpers that override those of the OCF shell library."""

import os
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

OVERRIDES = PROJECT / "roles/stack_drbd/files/ocf-shellfuncs"
PACKAGED = "action=$1; ocf_version_cmp() { return 9; }; ocf_local_nodename() { echo asked; }"


def output(place: Path, script: str, **environment: str) -> str:
    """Return the output of a resource agent that is called with `monitor`, sources the library and runs the script."""
    library = place / "lib/heartbeat/ocf-shellfuncs"
    library.parent.mkdir(parents=True, exist_ok=True)
    library.write_text(PACKAGED)
    given = {"PATH": os.environ["PATH"], "OCF_ROOT": str(place), **environment}
    argv = ["/bin/sh", "-c", f". {OVERRIDES}; {script}", "pgsql", "monitor"]
    return subprocess.check_output(argv, env=given, text=True, timeout=60).strip()


def test_the_packaged_library_gets_the_action_and_its_own_directory(tmp_path: Path) -> None:
    found = output(tmp_path, "echo $action $OCF_FUNCTIONS_DIR", OCF_FUNCTIONS_DIR=str(OVERRIDES.parent))
    assert found == f"monitor {tmp_path}/lib/heartbeat"


@pytest.mark.parametrize(
    ("first", "second", "answer"),
    [
        *[("15", "9.3", 2), ("9.3", "15", 0), ("12", "12", 1), ("3.16.2", "3.2.0", 2), ("3.2.0", "3.10.0", 0)],
        *[("3.1", "3.1.1", 0), ("3.1.1", "3.1", 2), ("", "12", 9), ("12", "", 9), ("18beta1", "12", 9)],
    ],
)
def test_numeric_versions_are_compared_and_others_passed_on(
    tmp_path: Path, first: str, second: str, answer: int
) -> None:
    assert output(tmp_path, f"ocf_version_cmp '{first}' '{second}'; echo $?") == str(answer)


def test_the_node_name_is_looked_up_only_if_pacemaker_did_not_pass_it(tmp_path: Path) -> None:
    assert output(tmp_path, "ocf_local_nodename", OCF_RESKEY_CRM_meta_on_node="n1") == "n1"
    assert output(tmp_path, "ocf_local_nodename") == "asked"


@pytest.mark.parametrize(
    ("call", "run"), [("runuser postgres -c true", "--shell /bin/sh postgres -c true"), ("sleep 2", "2")]
)
def test_runuser_and_sleep_call_the_real_programs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, call: str, run: str
) -> None:
    FakePrograms(tmp_path / "bin", monkeypatch).add(call.split(maxsplit=1)[0], 'echo "$*"')
    assert output(tmp_path, call) == run


def test_sleep_ends_with_the_background_job_and_keeps_its_exit_code(tmp_path: Path) -> None:
    assert output(tmp_path, "sh -c 'sleep 0.1; exit 5' & func_pid=$!; sleep 3600; wait $func_pid; echo $?") == "5"


def test_sleep_times_out_if_the_background_job_hangs(tmp_path: Path) -> None:
    """The resource agent counts these sleeps and then kills the job."""
    assert output(tmp_path, "tail -f /dev/null & func_pid=$!; sleep .1; kill $func_pid && echo killed") == "killed"
