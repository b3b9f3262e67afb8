# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selecting tests: prerequisites, placement, changed paths and resuming; and the order and duration of jobs."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.runner import parts, plan
from ansible_collections.pgha.cluster.tests.runner.__main__ import resume
from ansible_collections.pgha.cluster.tests.runner.catalog import TESTS, ServerTest
from ansible_collections.pgha.cluster.tests.runner.journal import JOB, Entry
from ansible_collections.pgha.cluster.tests.runner.plan import Job

PARTS = {part.name: part for part in parts.ALL}


def server_test(name, **markers):
    return ServerTest(f"{TESTS}x/test_x.py::{name}", scenarios=("web", "san"), **markers)


def names(tests):
    return [test.function for test in tests]


CHAIN = [
    server_test("login", prepares_deploy=True),
    server_test("add"),
    server_test("other"),
    server_test("remove", requires=("add",)),
    server_test("boot", requires=("remove",)),
]
WEB = Job("web", PARTS["web"], CHAIN)


def test_prerequisites_are_selected_transitively_and_in_order() -> None:
    assert names(plan.narrowed(WEB, [CHAIN[4].id]).tests) == ["login", "add", "remove", "boot"]
    assert names(plan.narrowed(WEB, [CHAIN[2].id]).tests) == ["login", "other"]


def test_the_longest_placement_counts_and_prerequisites_follow(monkeypatch) -> None:
    monkeypatch.setattr(parts, "placement", lambda: {CHAIN[3].id: ["san"], f"{TESTS}x/": ["web"]})
    assert names(PARTS["san"].tests(CHAIN)) == ["login", "add", "remove"]


def test_resuming_skips_a_passed_part_and_repeats_a_failed_one() -> None:
    entries = {name: Entry(name, "passed") for name in (JOB, *(test.id for test in CHAIN))}
    assert resume(WEB, entries, remaining=False) is None
    entries[CHAIN[3].id] = Entry(CHAIN[3].id, "failed")
    assert resume(WEB, entries, remaining=False) == WEB
    assert names(resume(WEB, entries, remaining=True).tests) == ["login", "add", "remove"]


def test_what_was_never_measured_is_estimated(monkeypatch) -> None:
    monkeypatch.setattr(plan, "durations", lambda: {"web": {CHAIN[0].id: 10, CHAIN[2].id: 1000}})
    assert Job("web", PARTS["web"], CHAIN[:2]).seconds() == (10, 720 + 75)


def test_the_longest_jobs_start_first_and_one_that_runs_alone_takes_both_lanes(monkeypatch) -> None:
    seconds = {"watchdog": 100, "checks": 8, "journey-vote": 15, "web": 12, "san": 20, "lab": 1}
    monkeypatch.setattr(plan, "durations", lambda: {name: {JOB: value} for name, value in seconds.items()})
    jobs = [Job(name, PARTS.get(name)) for name in seconds]
    assert [job.name for job in plan.in_order(jobs)] == ["lab", "san", "journey-vote", "web", "checks", "watchdog"]
    assert plan.wall_seconds(jobs, 2) == 1 + 20 + 8 + 100


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        ("roles/keepalived/tasks/main.yml", {"journey-keepalived", "agent/test_vrrp.py"}),
        ("molecule/tests/backups/test_restore.py", {"backups/test_restore.py"}),
        ("molecule/watchdog/molecule.yml", {"watchdog", "watchdog-drbd"}),
        ("tests/journeys/test_drbd.py", {"journey-drbd"}),
        ("tests/support/servers/s3.py", {"backups/test_shared_repositories.py", "journey-deleted_data"}),
        ("roles/keepalived/README.md", set()),
        ("tests/unit/roles/test_keepalived.py", set()),
    ],
)
def test_a_changed_path_selects_its_tests(path, expected) -> None:
    assert plan.selectors(path) == expected


def test_a_selector_names_whole_jobs_or_some_tests() -> None:
    other = ServerTest(f"{TESTS}y/test_y.py::y")
    jobs = [Job("journey-vote"), Job("vote", PARTS["vote"]), Job("web", PARTS["web"], [*CHAIN, other])]
    found = plan.selected(jobs, {"journey-*", "y/"})
    assert [(job.name, names(job.tests)) for job in found] == [("journey-vote", []), ("web", ["login", "y"])]
