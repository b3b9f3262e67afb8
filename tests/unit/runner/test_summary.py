# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary must never report a failed or incomplete run as good."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.runner import journal, parts, summary
from ansible_collections.pgha.cluster.tests.runner.catalog import ServerTest
from ansible_collections.pgha.cluster.tests.runner.journal import JOB, Entry
from ansible_collections.pgha.cluster.tests.runner.plan import Job


@pytest.mark.parametrize(
    ("outcome", "reason"),
    [("selected", "did not run"), (None, "did not run"), ("started", "interrupted"), ("skipped", "was skipped")],
)
def test_a_server_test_that_has_not_passed_has_failed(outcome, reason) -> None:
    entries = {JOB: Entry(JOB, "passed"), **({"t": Entry("t", outcome)} if outcome else {})}
    result, _job = summary.results_of(Job("lab", parts.LAB, [ServerTest("t")]), entries)
    assert (result.outcome, result.message.startswith(reason)) == ("failed", True)


def test_a_row_has_the_time_of_the_whole_job() -> None:
    entries = [Entry("t", "passed", seconds=60), Entry(JOB, "passed", seconds=30)]
    assert summary.lines({"vote": entries})[1].endswith(" 1.5 min")


@pytest.mark.parametrize(
    ("cases", "last"),
    [
        (["", "", "<skipped/>"], "2 passed, 0 failed"),
        (["", '<failure message="no"/>', '<error message="no"/>'], "1 passed, 2 failed"),
        ([], "0 passed, 1 failed"),
        (["<skipped/>"], "0 passed, 1 failed"),
    ],
)
def test_the_last_line_is_the_total_and_an_empty_run_fails(tmp_path, cases, last) -> None:
    path = tmp_path / "unit.xml"
    text = "".join(f'<testcase classname="a" name="b">{case}</testcase>' for case in cases)
    path.write_text(f"<testsuites><testsuite>{text}</testsuite></testsuites>")
    assert summary.lines({"checks": summary.read_junit([path])})[-1] == last


def test_a_failure_and_its_reason_follow_the_table_and_the_notes() -> None:
    report = summary.lines({"vote": [Entry("a_test", "failed", message="E the reason")]}, ["a note"])
    assert report[-4:] == ["a note", "failed in vote: a_test", "  E the reason", "0 passed, 1 failed"]


def test_the_journal_returns_the_latest_result_of_the_wanted_revision(tmp_path) -> None:
    path = tmp_path / "part.jsonl"
    assert journal.read(path) == {}
    for entry in (Entry("a", "passed", "old"), Entry("b", "passed", "old"), Entry("a", "failed", "new")):
        journal.append(path, entry)
    assert {name: entry.outcome for name, entry in journal.read(path).items()} == {"a": "failed", "b": "passed"}
    assert list(journal.read(path, "new")) == ["a"]
