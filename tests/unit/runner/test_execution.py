# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Running jobs against a fake `molecule`: results, time limits, and removing the lab."""

from __future__ import annotations

import json
import time
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.tests.runner import execution, journal, parts, plan
from ansible_collections.pgha.cluster.tests.runner.catalog import ServerTest
from ansible_collections.pgha.cluster.tests.runner.execution import Executor
from ansible_collections.pgha.cluster.tests.runner.journal import SCENARIO, Entry
from ansible_collections.pgha.cluster.tests.runner.plan import Job
from ansible_collections.pgha.cluster.tests.support.programs import FakePrograms

JOB = Job("vote", parts.PARTS["vote"], [])


@pytest.fixture(name="programs")
def _programs(tmp_path, monkeypatch):
    monkeypatch.setattr(execution, "PROJECT", tmp_path)
    monkeypatch.setattr(execution, "BUILD", tmp_path)
    return FakePrograms(tmp_path / "bin", monkeypatch)


def outcome(executor):
    return journal.read(executor.journal_of("vote"))[SCENARIO].outcome


@pytest.mark.parametrize(("status", "expected", "cleanup"), [(0, "passed", []), (2, "failed", ["destroy -s vote"])])
def test_the_exit_status_of_molecule_is_recorded(tmp_path, programs, status, expected, cleanup) -> None:
    programs.add("molecule", f'[ "$1" = destroy ] || {{ echo "$PGHA_LAB"; exit {status}; }}')
    executor = Executor(tmp_path, "r")
    executor.run_all([JOB], labs=2, checks=False)
    assert outcome(executor) == expected
    assert programs.calls("molecule") == ["destroy -s vote", "test -s vote", *cleanup]
    assert (tmp_path / "vote.log").read_text() == f"{JOB.part.lab}\n"


def test_a_job_is_terminated_at_the_limit_and_its_lab_is_removed(tmp_path, programs) -> None:
    programs.add("molecule", '[ "$1" = destroy ] || sleep 600')
    executor = Executor(tmp_path, "r", limit=time.time() + 2)
    executor.run_all([JOB], labs=1, checks=False)
    assert outcome(executor) == "started"
    assert programs.calls("molecule")[-1] == "destroy -s vote"


def test_a_part_that_runs_alone_overlaps_with_no_other_lab(tmp_path, programs) -> None:
    log = tmp_path / "order"
    programs.add("molecule", f'[ "$1" = destroy ] || {{ echo "$3" >>{log}; sleep 0.5; echo "$3" >>{log}; }}')
    jobs = [Job(name, parts.PARTS[name], []) for name in ("vote", "watchdog", "web")]
    Executor(tmp_path, "r").run_all(jobs, labs=2, checks=False)
    assert log.read_text().split() == ["vote", "vote", "watchdog", "watchdog", "web", "web"]


def test_the_deadline_holds_back_a_slice_but_not_the_core(tmp_path, programs) -> None:
    programs.add("molecule", "")
    executor = Executor(tmp_path, "r", deadline=time.time())
    executor.run_all([Job("slice", parts.PARTS["web"], [], optional=True), JOB], labs=1, checks=False)
    assert programs.calls("molecule") == ["destroy -s vote", "test -s vote"]


def test_a_slice_starts_only_if_its_first_test_fits_before_the_deadline(tmp_path, programs, monkeypatch) -> None:
    monkeypatch.setattr(plan, "load_durations", lambda: {"web": {"long": 7200}, "vote": {"short": 60}})
    programs.add("molecule", '[ "$1" = destroy ] || cat "$PGHA_EXPECTED"')
    jobs = [
        Job("web", parts.PARTS["web"], [ServerTest("long")], optional=True),
        Job("vote", parts.PARTS["vote"], [ServerTest("short")], optional=True),
    ]
    Executor(tmp_path, "r", deadline=time.time() + 3600).run_all(jobs, labs=1, checks=False)
    assert programs.calls("molecule") == ["destroy -s vote", "test -s vote"]
    assert json.loads((tmp_path / "vote.log").read_text()) == {"short": 60}


@pytest.mark.parametrize(("core_seconds", "expected"), [(180, {"short": 60}), (720, {"short": 120}), (3600, None)])
def test_a_slice_expects_to_be_as_much_slower_as_the_core_was(tmp_path, programs, monkeypatch, core_seconds, expected):
    monkeypatch.setattr(plan, "load_durations", lambda: {"web": {"short": 60}})
    monkeypatch.setattr(execution, "Entry", lambda *fields: replace(Entry(*fields), seconds=core_seconds))
    programs.add("molecule", '[ "$1" = destroy ] || cat "$PGHA_EXPECTED"')
    jobs = [JOB, Job("web", parts.PARTS["web"], [ServerTest("short")], optional=True)]
    Executor(tmp_path, "r", deadline=time.time() + 3600).run_all(jobs, labs=1, checks=False)
    log = tmp_path / "web.log"
    assert (json.loads(log.read_text()) if log.exists() else None) == expected
