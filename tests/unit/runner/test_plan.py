# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selecting tests: prerequisites, the core, the slices, and resuming."""

from __future__ import annotations

from ansible_collections.pgha.cluster.tests.runner import parts, plan
from ansible_collections.pgha.cluster.tests.runner.__main__ import resume
from ansible_collections.pgha.cluster.tests.runner.catalog import ServerTest, with_prerequisites
from ansible_collections.pgha.cluster.tests.runner.journal import SCENARIO, Entry

WEB = parts.PARTS["web"]


def web_test(name, **markers):
    return ServerTest(f"test_x.py::{name}", scenarios=("web",), **markers)


def names(tests):
    return [test.function for test in tests]


CHAIN = [
    web_test("login", prepares_deploy=True),
    web_test("add"),
    web_test("other"),
    web_test("remove", requires=("add",)),
    web_test("boot", requires=("remove",)),
]


def test_prerequisites_are_selected_transitively_and_in_order() -> None:
    assert names(with_prerequisites([CHAIN[4]], CHAIN)) == ["login", "add", "remove", "boot"]
    assert names(with_prerequisites([CHAIN[2]], CHAIN)) == ["login", "other"]


def test_the_core_has_the_marked_tests_and_the_slices_have_the_rest() -> None:
    catalog = [web_test("a", core=("web",)), *(web_test(name) for name in "bcdef")]
    durations = {"web": {test.id: plan.SLICE_SECONDS / 2 for test in catalog}}
    assert [(job.name, names(job.tests), job.optional) for job in plan.core(catalog)] == [
        ("lab", [], False),
        ("web", ["a"], False),
    ]
    slices = plan.slices(catalog, durations)
    assert [[names(job.tests) for job in jobs] for jobs in slices] == [[["b", "c"], ["f"]], [["d", "e"]]]
    assert [(job.part.lab, job.part.prefix) for job in slices[0]] == list(parts.SLICE_LABS)
    assert all(job.optional for jobs in slices for job in jobs)


def test_a_marked_test_of_an_extra_part_is_optional_and_in_no_slice() -> None:
    catalog = [ServerTest("t.py::a", scenarios=("drbd",), core=("drbd",)), ServerTest("t.py::b", scenarios=("drbd",))]
    assert [job.name for job in plan.core(catalog)] == ["lab"]
    assert [(job.name, names(job.tests), job.optional) for job in plan.extra(catalog)] == [("drbd", ["a"], True)]
    assert [names(job.tests) for jobs in plan.slices(catalog, {}) for job in jobs] == [["b"]]


def test_a_test_longer_than_a_slice_gets_its_own_lab() -> None:
    catalog = [web_test("long"), web_test("short")]
    slices = plan.slices(catalog, {"web": {catalog[0].id: 2 * plan.SLICE_SECONDS}})
    assert [names(job.tests) for job in slices[0]] == [["long"], ["short"]]


def test_a_test_that_is_left_out_counts_once_per_part() -> None:
    both = ServerTest("t.py::t", scenarios=("web", "san"))
    assert plan.left_out([both], [("web", both.id)]) == (1, 2)


def test_resuming_skips_a_passed_part_and_repeats_a_failed_one() -> None:
    job = plan.Job("web", WEB, CHAIN)
    entries = {name: Entry(name, "passed") for name in (SCENARIO, *(test.id for test in CHAIN))}
    assert resume(job, entries, remaining=False) is None
    entries[CHAIN[3].id] = Entry(CHAIN[3].id, "failed")
    assert resume(job, entries, remaining=False) == job
    assert names(resume(job, entries, remaining=True).tests) == ["login", "add", "remove"]
