# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pytest plugin that selects server tests. Molecule passes all of molecule/tests to each verify step.

MOLECULE_SCENARIO_NAME, PGHA_STACK, PGHA_FAULTS   matched against the markers
MOLECULE_STATE_FILE   tells whether the scenario has deployed yet
PGHA_SELECTION        a file of test ids; only these run
PGHA_CATALOG          write all tests with their markers to this file and select nothing
"""

from __future__ import annotations

import json
import os
from dataclasses import asdict
from pathlib import Path

import pytest
import yaml

from . import catalog, journal
from .catalog import ServerTest

DESELECTED = pytest.StashKey[bool]()


def _select(tests: list[ServerTest]) -> list[ServerTest]:
    get = os.environ.get
    scenario, stack = get("MOLECULE_SCENARIO_NAME"), get("PGHA_STACK") or "pacemaker"
    tests = [test for test in tests if test.applies(scenario, stack, get("PGHA_FAULTS", "full"))]
    if state := get("MOLECULE_STATE_FILE"):
        deployed = yaml.safe_load(Path(state).read_text(encoding="utf-8"))["converged"]
        tests = [test for test in tests if (test.order is None) == deployed]
    if selection := get("PGHA_SELECTION"):
        ids = set(Path(selection).read_text(encoding="utf-8").splitlines())
        tests = [test for test in tests if test.id in ids]
    return catalog.in_order(tests)


def pytest_configure(config: pytest.Config) -> None:
    """Register the markers and the journal."""
    for marker in catalog.MARKERS:
        config.addinivalue_line("markers", marker)
    config.pluginmanager.register(journal)


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Keep the tests of this scenario and step."""
    tests = [ServerTest.of(item) for item in items]
    if path := os.environ.get("PGHA_CATALOG"):
        Path(path).write_text(json.dumps([asdict(test) for test in tests]), encoding="utf-8")
        return
    remaining = {item.nodeid: item for item in items}
    items[:] = [remaining.pop(test.id) for test in _select(tests)]
    config.stash[DESELECTED] = bool(remaining)
    config.hook.pytest_deselected(items=list(remaining.values()))


def pytest_sessionfinish(session: pytest.Session, exitstatus: int) -> None:
    """A verify step for which nothing is selected has not failed."""
    if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and session.config.stash.get(DESELECTED, False):
        session.exitstatus = pytest.ExitCode.OK
