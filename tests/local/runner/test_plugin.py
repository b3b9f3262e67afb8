# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selection and recording in a real pytest process, with the environment that Molecule provides."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest
from ansible_collections.pgha.cluster.tests.runner import journal
from ansible_collections.pgha.cluster.tests.runner.catalog import PROJECT

CONFTEST = """
from ansible_collections.pgha.cluster.tests.runner import plugin
def pytest_configure(config):
    config.pluginmanager.register(plugin)
"""
TESTS = """
import pytest
pytestmark = pytest.mark.scenarios("vote")
@pytest.fixture
def broken():
    yield
    raise RuntimeError
@pytest.mark.before_deploy(order=2)
def test_second(): pass
@pytest.mark.prepares_deploy
@pytest.mark.before_deploy(order=1)
def test_first(): pass
def test_after(): pass
@pytest.mark.full_only
def test_teardown(broken): pass
@pytest.mark.stacks("keepalived")
def test_other_stack(): pass
@pytest.mark.scenarios("web")
def test_other_scenario(): pass
"""


@pytest.mark.parametrize(
    ("converged", "environment", "status", "expected"),
    [
        (False, {}, 0, [("first", "passed"), ("second", "passed")]),
        (True, {}, 1, [("after", "passed"), ("teardown", "failed")]),
        (True, {"PGHA_FAULTS": "short"}, 0, [("after", "passed")]),
        (False, {"PGHA_SELECTION": "selection.txt"}, 0, []),
    ],
)
def test_a_verify_step_runs_and_records_its_own_tests(tmp_path, converged, environment, status, expected) -> None:
    files = {
        "conftest.py": CONFTEST,
        "test_x.py": TESTS,
        "state.yml": f"converged: {converged}",
        "selection.txt": "test_x.py::test_after\n",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "--strict-markers"],
        cwd=tmp_path,
        env={
            "PATH": os.environ["PATH"],
            "PYTHONPATH": str(PROJECT / ".collections"),
            "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
            "MOLECULE_SCENARIO_NAME": "vote",
            "MOLECULE_STATE_FILE": "state.yml",
            "PGHA_STACK": "vote",
            "PGHA_JOURNAL": "journal.jsonl",
            **environment,
        },
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == status, done.stdout + done.stderr
    entries = journal.read(tmp_path / "journal.jsonl").values()
    assert [(entry.id.removeprefix("test_x.py::test_"), entry.outcome) for entry in entries] == expected
