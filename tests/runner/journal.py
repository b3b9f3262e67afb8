# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test results, appended to a file one by one so that they survive an interrupted run.

As a pytest plugin, this module records a session in the file PGHA_JOURNAL, for the source tree PGHA_REVISION.
"""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Literal

import pytest

Outcome = Literal["selected", "started", "passed", "failed", "skipped"]

JOB = "the job"
"""The id under which the exit status of a job counts as one test. It covers linters, the lab and the deploy,
and its seconds are those that the job spent outside of the tests in its journal."""

_reports: list[pytest.TestReport] = []


@dataclass(frozen=True)
class Entry:
    """The result of one test on the source tree ``revision``."""

    id: str
    outcome: Outcome
    revision: str = ""
    seconds: float = 0.0
    message: str = ""


def append(path: Path, entry: Entry) -> None:
    """Add an entry to a journal."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a", encoding="utf-8") as file:
        file.write(json.dumps(asdict(entry)) + "\n")


def read(path: Path, revision: str | None = None) -> dict[str, Entry]:
    """Return the latest entry of each test, for one revision or (None) for any."""
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    entries = (Entry(**json.loads(line)) for line in lines)
    return {entry.id: entry for entry in entries if revision in (None, entry.revision)}


def _record(test: str, outcome: Outcome, seconds: float = 0.0, message: str = "") -> None:
    if path := os.environ.get("PGHA_JOURNAL"):
        append(Path(path), Entry(test, outcome, os.environ.get("PGHA_REVISION", ""), seconds, message))


def pytest_collection_finish(session: pytest.Session) -> None:
    """Record the selection, so that a test that never starts is noticed."""
    for item in session.items:
        _record(item.nodeid, "selected")


def pytest_runtest_logstart(nodeid: str) -> None:
    """Record the start, so that the summary can name an interrupted test."""
    _reports.clear()
    _record(nodeid, "started")


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Record the result after the teardown; a failed setup or teardown fails the test."""
    _reports.append(report)
    if report.when == "teardown":
        outcomes = {phase.outcome for phase in _reports}
        _record(
            report.nodeid,
            "failed" if "failed" in outcomes else "skipped" if "skipped" in outcomes else "passed",
            sum(phase.duration for phase in _reports),
            "\n".join(phase.longreprtext for phase in _reports if not phase.passed),
        )
