# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stdout callback, as ansible-playbook runs it in the checkout."""

import subprocess
import sys

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.callback.summary import duration, error_text
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

PLAYS = """
- name: (1/3) Prepare
  hosts: all
  tasks:
    - {name: Read something, assert: {that: true}}
    - {name: Skip something, debug: {msg: skipped}, when: false}
    - name: Write the file
      lineinfile: {path: "{{ playbook_dir }}/{{ inventory_hostname }}", line: text, create: true}
    - block: [{name: Try it, fail: {msg: handled}}]
      rescue: [{name: Do it otherwise, assert: {that: true}}]
- {name: (2/3) Without hosts, hosts: all:!all, tasks: [{debug: {msg: never}}]}
- name: (3/3) Report
  hosts: all
  tasks:
    - {name: Show the table, debug: {msg: ["node  role", "n1    primary"]}}
"""


@pytest.fixture
def play(tmp_path):
    def run(plays, *options, **environment):
        (tmp_path / "play.yml").write_text(yaml.safe_dump([{"gather_facts": False} | one for one in plays]))
        inherited = {name: value for name, value in Playbooks.environment().items() if "CALLBACK" not in name}
        argv = [sys.executable, "-m", "ansible", "playbook", "-i", "n1,n2", "-c", "local", str(tmp_path / "play.yml")]
        environment = inherited | environment
        return subprocess.run(
            [*argv, *options], cwd=PROJECT, env=environment, capture_output=True, text=True, check=False
        )

    return run


def test_it_shows_phases_changes_messages_and_the_result(play):
    done = play(yaml.safe_load(PLAYS), PGHA_PROGRESS_SECONDS="600")
    *lines, result = done.stdout.splitlines()
    assert lines == [
        "(1/3) Prepare",
        "  changed: Write the file (n1, n2)",
        "(3/3) Report",
        "  node  role",
        "  n1    primary",
    ]
    assert result.startswith("Done in ")
    assert result.endswith("Changes: 1 on n1, 1 on n2.")
    assert done.stderr == ""


def test_check_mode_shows_diffs_and_claims_no_change(play):
    output = play(yaml.safe_load(PLAYS), "--check", "--diff").stdout
    assert "would change: Write the file (n1, n2)" in output
    assert "\n+text\n" in output


def test_verbose_output_is_that_of_ansible(play):
    output = play(yaml.safe_load(PLAYS), "-v").stdout
    assert "TASK [Read something]" in output
    assert "PLAY RECAP" in output


def test_an_error_appears_once_with_its_cause(play):
    task = {
        "block": [{"name": "Start", "fail": {"msg": "port in use"}}],
        "rescue": [{"name": "Explain", "fail": {"msg": "No start.\nNext: read the log"}}],
    }
    done = play([{"hosts": "all", "tasks": [task]}])
    assert done.returncode == 2
    *lines, result = done.stderr.splitlines()
    assert lines == [
        "ERROR in 'Start' (n1, n2):",
        "  port in use",
        "ERROR in 'Explain' (n1, n2):",
        "  No start.",
        "  Next: read the log",
    ]
    assert result.startswith("FAILED after ")
    assert "No start" not in done.stdout


def test_a_loop_says_why_its_items_failed(play):
    task = {"name": "Check", "assert": {"that": "item == 1", "fail_msg": "bad {{ item }}"}, "loop": [1, 2, 3, 2]}
    done = play([{"hosts": "all", "tasks": [task]}])
    assert done.stderr.splitlines()[:-1] == ["ERROR in 'Check' (n1, n2):", "  bad 2", "  bad 3"]


def test_long_work_reports_progress_warnings_are_shown_and_a_failure_under_no_log_shows_no_secret(play):
    tasks = [
        {"name": "Clone", "command": "sleep 1"},
        {"find": {"paths": "/nonexistent"}},
        {"name": "Log in", "fail": {"msg": "hunter2"}, "no_log": True},
    ]
    done = play([{"hosts": "n1", "tasks": tasks}], PGHA_PROGRESS_SECONDS="0.2")
    assert " s: Clone (n1)" in done.stdout
    assert "[WARNING]" in done.stderr and "ERROR in 'Log in'" in done.stderr
    assert "hunter2" not in done.stdout + done.stderr


@pytest.mark.parametrize(
    ("result", "text"),
    [
        ({"msg": "non-zero return code", "stderr": "no space\n", "stdout": "x"}, "non-zero return code\nno space"),
        ({"msg": "failed: no space", "stderr": "no space"}, "failed: no space"),
        ({"msg": "Assertion failed", "assertion": "a == b"}, "Assertion failed\na == b"),
    ],
)
def test_error_text(result, text):
    assert error_text(result) == text


def test_duration():
    assert [duration(seconds) for seconds in (0.2, 59.6, 125)] == ["0 s", "1 min 0 s", "2 min 5 s"]


def test_check_mode_does_not_claim_that_a_skipped_operation_would_change_nothing(play):
    done = play([{"hosts": "n1", "tasks": [{"command": "/bin/true"}]}], "--check")
    assert done.stdout.endswith("Nothing was changed.\n")
