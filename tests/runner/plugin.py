# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pytest side of the runner: selects server tests by marker and records their results.

Molecule passes all of molecule/tests to each verify step. The environment decides which of them run:

MOLECULE_SCENARIO_NAME, PGHA_STACK, PGHA_FAULTS   matched against the markers
MOLECULE_STATE_FILE           tells whether the scenario has deployed yet
PGHA_SELECTION                a file of test ids; only these run
PGHA_STOP_AT                  seconds since the epoch; no test starts that is expected to end later
PGHA_EXPECTED                 a JSON file with the expected seconds by test id
PGHA_JOURNAL, PGHA_REVISION   where to record results, and for which source tree
PGHA_CATALOG                  write all tests with their markers to this file and select nothing
"""

from __future__ import annotations

import json
import os
import time
from collections.abc import Mapping
from pathlib import Path

import pytest
import yaml

from . import catalog, journal
from .catalog import ServerTest

OUT_OF_TIME = "it would end after the deadline of this run"


class Plugin:
    """The hooks.

    :param playbooks: the list to which the tests append each playbook that succeeded.
    """

    def __init__(self, environment: Mapping[str, str], playbooks: list[str]) -> None:
        self.environment = environment
        self.playbooks = playbooks
        self.reports: list[pytest.TestReport] = []
        self.deselected = False

    def _select(self, tests: list[ServerTest]) -> list[ServerTest]:
        get = self.environment.get
        scenario, stack = get("MOLECULE_SCENARIO_NAME"), get("PGHA_STACK") or "pacemaker"
        tests = [test for test in tests if test.applies(scenario, stack, get("PGHA_FAULTS", "full"))]
        if state := get("MOLECULE_STATE_FILE"):
            deployed = yaml.safe_load(Path(state).read_text(encoding="utf-8"))["converged"]
            tests = [test for test in tests if (test.order is None) == deployed]
        if selection := get("PGHA_SELECTION"):
            ids = set(Path(selection).read_text(encoding="utf-8").splitlines())
            tests = [test for test in tests if test.id in ids]
        return catalog.in_order(tests)

    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        """Keep the tests of this scenario and step."""
        tests = [ServerTest.of(item) for item in items]
        if path := self.environment.get("PGHA_CATALOG"):
            catalog.save(tests, Path(path))
            return
        remaining = {item.nodeid: item for item in items}
        items[:] = [remaining.pop(test.id) for test in self._select(tests)]
        self.deselected = bool(remaining)
        config.hook.pytest_deselected(items=list(remaining.values()))

    def pytest_sessionfinish(self, session: pytest.Session, exitstatus: int) -> None:
        """A verify step for which nothing is selected has not failed."""
        if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self.deselected:
            session.exitstatus = pytest.ExitCode.OK

    def _out_of_time(self, nodeid: str) -> bool:
        get = self.environment.get
        # A shorter test might still fit, but it may depend on the one that was left out.
        if (path := get("PGHA_JOURNAL")) and any(OUT_OF_TIME in e.message for e in journal.read(Path(path)).values()):
            return True
        expected = json.loads(Path(path).read_text(encoding="utf-8")) if (path := get("PGHA_EXPECTED")) else {}
        return bool(time.time() + expected.get(nodeid, 0) > float(get("PGHA_STOP_AT", "inf")))

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        """Start no test that would end after the deadline, except one without which the deploy would fail."""
        if self._out_of_time(item.nodeid) and not ServerTest.of(item).prepares_deploy:
            pytest.skip(OUT_OF_TIME)

    def pytest_runtest_logstart(self, nodeid: str) -> None:
        """Record the start, so that an interrupted test does not keep an earlier result."""
        self.reports.clear()
        self.playbooks.clear()
        self._record(nodeid, "started")

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Collect the reports of setup, call and teardown."""
        self.reports.append(report)

    def pytest_runtest_logfinish(self, nodeid: str) -> None:
        """Record the result; a failed setup or teardown fails the test."""
        outcomes = {report.outcome for report in self.reports}
        self._record(nodeid, "failed" if "failed" in outcomes else "skipped" if "skipped" in outcomes else "passed")

    def _record(self, nodeid: str, outcome: journal.Outcome) -> None:
        if path := self.environment.get("PGHA_JOURNAL"):
            entry = journal.Entry(
                nodeid,
                outcome,
                self.environment.get("PGHA_REVISION", ""),
                sum(report.duration for report in self.reports),
                "\n".join(report.longreprtext for report in self.reports if not report.passed),
                sorted(set(self.playbooks)),
            )
            journal.append(Path(path), entry)


def register(config: pytest.Config, playbooks: list[str]) -> None:
    """Register the markers and the hooks."""
    for marker in catalog.MARKERS:
        config.addinivalue_line("markers", marker)
    config.pluginmanager.register(Plugin(os.environ, playbooks), "pgha-server-tests")
