# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary must never report a failed or incomplete run as good."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.runner import journal, parts, summary
from ansible_collections.pgha.cluster.tests.runner.catalog import ServerTest
from ansible_collections.pgha.cluster.tests.runner.journal import SCENARIO, Entry
from ansible_collections.pgha.cluster.tests.runner.plan import Job
from ansible_collections.pgha.cluster.tests.runner.plugin import OUT_OF_TIME
from ansible_collections.pgha.cluster.tests.runner.summary import Summary

VOTE = parts.PARTS["vote"]


@pytest.mark.parametrize(
    ("entry", "scenario", "in_core", "in_slice"),
    [
        (Entry("t", "passed"), "passed", "1 passed", "1 passed"),
        (Entry("t", "failed"), "failed", "failed", "failed"),
        pytest.param(Entry("t", "skipped", message="skipif"), "passed", "failed", "failed", id="skipped"),
        pytest.param(None, "passed", "failed", "failed", id="deselected"),
        pytest.param(None, "failed", "failed", "failed", id="scenario-failed"),
        pytest.param(None, None, "failed", "left out", id="never-started"),
        pytest.param(Entry("t", "skipped", message=OUT_OF_TIME), "passed", "failed", "left out", id="deadline"),
        pytest.param(Entry("t", "started"), "started", "failed", "left out", id="terminated"),
    ],
)
def test_only_a_slice_may_leave_a_test_out_and_only_for_lack_of_time(entry, scenario, in_core, in_slice) -> None:
    entries = {**({"t": entry} if entry else {}), **({SCENARIO: Entry(SCENARIO, scenario)} if scenario else {})}
    for optional, expected in ((False, in_core), (True, in_slice)):
        results = summary.results_of(Job("vote", VOTE, [ServerTest("t")], optional), entries)
        failed = any(result.outcome == "failed" for result in results)
        assert expected == ("failed" if failed else "1 passed" if results[0].outcome == "passed" else "left out")


def test_only_core_tests_on_streaming_stacks_cover_an_operation() -> None:
    ran = [Entry("t", "passed", playbooks=parts.OPERATIONS)]
    assert summary.operations_covered([(Job("vote", VOTE, []), ran)]).outcome == "passed"
    for job in (Job("slice", VOTE, [], optional=True), Job("drbd", parts.PARTS["drbd"], [])):
        assert summary.operations_covered([(job, ran)]).outcome == "failed"
    partly = [Entry("t", "passed", playbooks=parts.OPERATIONS[:-1])]
    assert summary.operations_covered([(Job("vote", VOTE, []), partly)]).message.endswith(f": {parts.OPERATIONS[-1]}")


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
    assert Summary({"checks": summary.read_junit([path])}).lines()[-1] == last


def test_a_failure_and_its_reason_follow_the_table_and_the_notes() -> None:
    report = Summary({"vote": [Entry("a_test", "failed", message="E the reason")]}, ["a note"])
    assert report.lines()[-4:] == ["a note", "failed in vote: a_test", "  E the reason", "0 passed, 1 failed"]


def test_the_journal_returns_the_latest_result_of_the_wanted_revision(tmp_path) -> None:
    path = tmp_path / "part.jsonl"
    assert journal.read(path) == {}
    journal.append(path, Entry("a", "passed", "old"), Entry("b", "passed", "old"), Entry("a", "failed", "new"))
    assert {name: entry.outcome for name, entry in journal.read(path).items()} == {"a": "failed", "b": "passed"}
    assert list(journal.read(path, "new")) == ["a"]
