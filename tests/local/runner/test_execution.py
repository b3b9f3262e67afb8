# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole runs, with a fake `molecule`, a fake `make`, and small journeys in a real pytest."""

from __future__ import annotations

import json
import os
import signal
import threading
import time

import pytest
from ansible_collections.pgha.cluster.tests.runner import __main__ as runner
from ansible_collections.pgha.cluster.tests.runner import execution, journal, parts, plan, summary
from ansible_collections.pgha.cluster.tests.runner.catalog import PROJECT, ServerTest
from ansible_collections.pgha.cluster.tests.runner.execution import Executor
from ansible_collections.pgha.cluster.tests.runner.journal import JOB
from ansible_collections.pgha.cluster.tests.runner.plan import Job
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

PARTS = {part.name: Job(part.name, part) for part in parts.ALL}
HANGS = """
import pathlib, signal, sys
def test_a():
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        pathlib.Path("lab").touch()
        signal.pause()
    finally:
        pathlib.Path("lab").unlink()
def test_b(): pass
"""


@pytest.fixture(name="programs")
def _programs(tmp_path, monkeypatch):
    """A project in tmp_path, as seen by root, whose checks pass and whose journeys have one step."""
    monkeypatch.setattr(execution, "PROJECT", tmp_path)
    for module in (execution, runner, summary):
        monkeypatch.setattr(module, "BUILD", tmp_path)
    monkeypatch.setattr(runner, "LATEST", tmp_path / "latest")
    monkeypatch.setattr(runner, "HISTORY", tmp_path / "history")
    monkeypatch.setattr(runner, "revision", lambda: "r")
    monkeypatch.setattr(runner, "git", lambda *_arguments: b"%d" % (len(parts.ROTATION) + 2))
    monkeypatch.setattr(runner, "collect", lambda: [ServerTest("molecule/tests/service/test_web.py::t", ("web",))])
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(signal, "signal", lambda _number, _handler: None)
    monkeypatch.setenv("PYTHONPATH", str(PROJECT / ".collections"))
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    (tmp_path / "tests" / "journeys").mkdir(parents=True)
    for name in parts.JOURNEYS:
        write_journey(tmp_path, name, "def test_step(): pass")
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add("make", "nice")
    # Only root may raise a priority.
    programs.add("nice", '[ $# = 0 ] || { shift 2; exec "$@"; }')
    return programs


def write_journey(project, name, text):
    (project / "tests" / "journeys" / f"test_{name}.py").write_text(text)


def ran(project):
    return {path.stem.removeprefix("journey-") for path in project.glob("*.log")}


def last_line(project):
    return (project / "summary.txt").read_text().splitlines()[-1]


@pytest.mark.parametrize(
    ("options", "expected", "passed"),
    [
        ([], {"checks", "minimal", "vote", "patroni"}, 7),
        (["--journey", "vote"], {"checks", "minimal", "vote"}, 5),
        (["--only", "core"], {"minimal", "vote"}, 4),
        (["--only", "slice", "--slice", str(len(parts.ROTATION) + 1)], {"drbd"}, 2),
    ],
)
def test_the_default_run_has_the_checks_and_the_journeys(tmp_path, programs, options, expected, passed) -> None:
    assert runner.main(["default", *options]) == 0
    assert (ran(tmp_path), last_line(tmp_path)) == (expected, f"{passed} passed, 0 failed")
    assert ("-n 19 make -k check" in programs.calls("nice")) == ("checks" in expected)


@pytest.mark.usefixtures("programs")
def test_without_root_only_the_checks_run_and_the_first_line_says_so(tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    assert runner.main(["default"]) == 0
    first = capsys.readouterr().out.splitlines()[0]
    assert first == "Left out, because a lab needs root: journey-minimal, journey-vote, journey-patroni"
    assert runner.main(["default", "--only", "core"]) == 1
    assert (ran(tmp_path), last_line(tmp_path)) == ({"checks"}, "0 passed, 1 failed")


@pytest.mark.usefixtures("programs")
@pytest.mark.parametrize(
    ("text", "last"),
    [
        ("import pytest\ndef test_a(): pass\ndef test_b(): pytest.skip()", "2 passed, 1 failed"),
        ("import pytest\ndef test_a(): pytest.exit('enough', 0)\ndef test_b(): pass", "1 passed, 2 failed"),
        ("def test_a(): pass\ndef test_b(): assert False", "1 passed, 2 failed"),
        ("import missing", "0 passed, 1 failed"),
        ("", "0 passed, 1 failed"),
    ],
)
def test_a_step_that_has_not_passed_fails_the_run(tmp_path, text, last) -> None:
    write_journey(tmp_path, "drbd", text)
    assert runner.main(["default", "--only", "slice", "--journey", "drbd"]) == 1
    assert last_line(tmp_path) == last


@pytest.mark.usefixtures("programs")
@pytest.mark.parametrize(("options", "status"), [([], 0), (["--journey=patroni"], 1)])
def test_only_the_journey_in_rotation_may_run_out_of_time(tmp_path, monkeypatch, options, status) -> None:
    write_journey(tmp_path, "patroni", HANGS)
    monkeypatch.setattr(plan, "durations", dict)
    monkeypatch.setattr(Executor, "_must_stop", lambda _executor: (tmp_path / "lab").exists())
    assert runner.main(["default", "--labs=1", *options]) == status
    assert ("NOT FINISHED" in (tmp_path / "summary.txt").read_text()) == (status == 0)


@pytest.mark.usefixtures("programs")
def test_a_terminated_journey_removes_its_lab_and_no_other_job_starts(tmp_path) -> None:
    write_journey(tmp_path, "vote", HANGS)
    executor, job = Executor(tmp_path, "r"), Job("journey-vote")
    running = threading.Thread(target=executor.run_all, args=([job, Job("checks")], 1))
    running.start()
    try:
        wait_until((tmp_path / "lab").exists, 120, "the journey runs")
    finally:
        executor.limit = time.time()
        running.join()
    assert (ran(tmp_path), (tmp_path / "lab").exists()) == ({"vote"}, False)
    assert [entry.outcome for entry in summary.results_of(job, journal.read(executor.journal_of(job)))] == [
        "failed"
    ] * 3


@pytest.mark.parametrize(("status", "expected", "cleanup"), [(0, "passed", []), (2, "failed", ["destroy -s vote"])])
def test_the_exit_status_of_molecule_is_recorded(tmp_path, programs, status, expected, cleanup) -> None:
    programs.add("molecule", f'[ "$1" = destroy ] || {{ echo "$PGHA_LAB"; exit {status}; }}')
    Executor(tmp_path, "r").run(PARTS["vote"])
    assert journal.read(tmp_path / "vote.jsonl")[JOB].outcome == expected
    assert programs.calls("molecule") == ["destroy -s vote", "test -s vote", *cleanup]
    assert (tmp_path / "vote.log").read_text() == "tvote\n"


def test_a_part_that_runs_alone_overlaps_with_no_other_lab(tmp_path, programs) -> None:
    log = tmp_path / "order"
    programs.add("molecule", f'[ "$1" = destroy ] || {{ echo "$3" >>{log}; sleep 0.5; echo "$3" >>{log}; }}')
    Executor(tmp_path, "r").run_all([PARTS[name] for name in ("vote", "watchdog", "web")], 2)
    assert log.read_text().split() == ["vote", "vote", "watchdog", "watchdog", "web", "web"]


def test_the_full_run_resumes_and_its_durations_are_recorded(tmp_path, programs, monkeypatch) -> None:
    everything = ["all", "checks", "journey-drbd"]
    programs.add("make", "exit 2")
    assert runner.main(everything) == 1
    (tmp_path / "journey-drbd.log").unlink()
    programs.add("make", "")
    assert runner.main(everything) == 0
    assert (ran(tmp_path), last_line(tmp_path)) == ({"checks"}, "3 passed, 0 failed")
    assert runner.main(["all", "nothing"]) == 1

    monkeypatch.setattr(plan, "durations", dict)
    monkeypatch.setattr(plan, "DURATIONS", tmp_path / "durations.json")
    runner.main(["durations"])
    recorded = json.loads(plan.DURATIONS.read_text())
    assert {name: list(seconds) for name, seconds in recorded.items() if seconds} == {
        "checks": [JOB],
        "journey-drbd": [JOB],
    }


def test_a_change_is_listed_or_run_after_the_part_that_prepares_the_host(programs, monkeypatch, capsys) -> None:
    monkeypatch.setattr(runner, "changed_paths", lambda base: [base])
    programs.add("molecule", "")
    assert runner.main(["changed", "--base", "README.md"]) == 0
    assert runner.main(["changed", "--base", "molecule/web/converge.yml", "--list"]) == 0
    assert "    molecule/tests/service/test_web.py::t\n" in capsys.readouterr().out
    assert not programs.calls("molecule")
    # The fake runs no test.
    assert runner.main(["changed", "--base", "molecule/web/converge.yml"]) == 1
    assert [call for call in programs.calls("molecule") if call.startswith("test")] == [
        "test -s default",
        "test -s web",
    ]
