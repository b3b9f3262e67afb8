# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The joint syntax check hides no error."""

import subprocess
import sys

import pytest
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

TASK = "{name: Misspelt, ansible.builtin.debog: {msg: x}}"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("file", "text", "target"),
    [
        ("playbooks/bad.yml", f"- {{name: Play, hosts: all, tasks: [{TASK}]}}", "playbooks/bad.yml"),
        ("roles/bad/tasks/main.yml", f"- {TASK}", "roles/bad"),
    ],
    ids=["playbook", "role"],
)
def test_an_unknown_module_is_reported(tmp_path, file, text, target):
    (tmp_path / file).parent.mkdir(parents=True)
    (tmp_path / file).write_text(f"---\n{text}\n")
    argv = [sys.executable, PROJECT / "tools/ansible_lint.py", "--offline", "--nocolor", target]
    done = subprocess.run(argv, cwd=tmp_path, env=Playbooks.environment(), capture_output=True, text=True, check=False)
    assert done.returncode == 2 and "syntax-check[unknown-module]" in done.stdout, done.stdout + done.stderr
