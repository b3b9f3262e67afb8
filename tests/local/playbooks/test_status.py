# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The output options of status.yml, on a cluster whose nodes are all unreachable."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.local.unreachable import UNREACHABLE
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import primary


def status(directory, *options, callback="ansible.builtin.default", **variables):
    argv = Playbooks(PROJECT / "inventories" / "lab_pacemaker", UNREACHABLE | variables).argv("status", *options)
    program = str(Path(sys.executable).with_name(argv[0]))
    environment = Playbooks.environment() | {"ANSIBLE_STDOUT_CALLBACK": callback}
    environment["ANSIBLE_CALLBACK_RESULT_FORMAT"] = "json"
    return subprocess.run(
        [program, *argv[1:]], cwd=directory, env=environment, capture_output=True, text=True, check=False
    )


def test_the_status_file_is_relative_to_the_working_directory_and_the_table_has_lines(tmp_path):
    done = status(tmp_path, pgha_status_file="status.json")
    assert (tmp_path / "status.json").exists(), done.stdout
    assert json.loads((tmp_path / "status.json").read_text("utf-8"))["primary"] is None
    table = done.stdout.partition("TASK [Status]")[2].partition("TASK [")[0]
    assert len(table.splitlines()) > 8
    assert "\\n" not in table


@pytest.mark.slow
def test_a_query_prints_a_list_as_json(tmp_path):
    done = status(tmp_path, "-e", "pgha_status_query=servers[].name", callback="pgha.cluster.summary")
    assert (done.returncode, done.stdout) == (0, '["n1", "n2"]\n'), done.stderr


def test_a_node_that_accepts_the_login_and_then_hangs_counts_as_unreachable_and_a_query_prints_only_its_result(
    tmp_path,
):
    python = tmp_path / "python"
    python.write_text("#!/bin/sh\nsleep 60\nexit 1\n", "utf-8")
    python.chmod(0o755)
    interpreter = f"{{{{ '{sys.executable}' if inventory_hostname == 'localhost' else '{python}' }}}}"
    hangs = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": interpreter}
    done = status(tmp_path, "-e", "pgha_status_query=state", callback="pgha.cluster.summary", **hangs)
    assert (done.returncode, done.stdout) == (0, "unknown\n"), done.stderr


def test_an_invalid_query_is_refused_before_a_node_is_contacted(tmp_path):
    done = status(tmp_path, pgha_status_query="state[", callback="pgha.cluster.summary")
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr.count("Invalid JMESPath") == 1
    assert "unreachable" not in done.stderr


def test_a_run_fails_if_the_primary_that_it_found_stays_away(tmp_path):
    found = tmp_path / "found.yml"
    found.write_text(yaml.safe_dump({"all": {"hosts": {"n1": {"__pgha_found": vars(primary("n1"))}}}}))
    done = status(tmp_path, "-i", str(found), __pgha_recovery_seconds=3)
    assert done.returncode == 2, done.stdout
    assert "worse than it found it:\\nno node is reachable" in done.stdout


def test_the_user_names_the_level_at_which_it_fails(tmp_path):
    done = status(tmp_path, pgha_status_fail_on="down", pgha_status_file="status.json")
    assert done.returncode == 2 and "pgha_status_fail_on is down, and the status is: " in done.stdout, done.stdout
    assert (tmp_path / "status.json").exists()
