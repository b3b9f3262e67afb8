# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every server test is selected by a tier, and the markers are consistent with the scenarios and parts."""

from __future__ import annotations

import ast

import pytest
from ansible_collections.pgha.cluster.tests.runner import parts, plan
from ansible_collections.pgha.cluster.tests.runner.catalog import collect

from . import house


@pytest.fixture(name="catalog", scope="module")
def _catalog():
    return collect()


def test_every_test_function_under_molecule_is_collected(catalog) -> None:
    defined = {
        f"{house.name_of(path)}::{node.name}"
        for path in house.files("molecule/*.py")
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8")))
        if isinstance(node, ast.FunctionDef) and node.name.startswith("test_")
    }
    assert defined == {test.id.partition("[")[0] for test in catalog}


def test_every_test_runs_in_each_scenario_that_it_names(catalog) -> None:
    selected = {(test.id, part.scenario) for part in parts.ALL for test in part.tests(catalog)}
    assert {test.id for test in catalog} == {test for test, _scenario in selected}
    # A test that is limited to one stack names the scenarios of all stacks.
    named = {(test.id, scenario) for test in catalog if not test.stacks for scenario in test.scenarios}
    assert not named - selected


def test_the_tiers_together_select_every_test_of_every_part(catalog) -> None:
    sliced = [job for jobs in plan.slices(catalog, plan.load_durations()) for job in jobs]
    jobs = plan.core(catalog) + plan.extra(catalog) + sliced
    missing, total = plan.left_out(catalog, [(job.part.name, test.id) for job in jobs for test in job.tests])
    assert (missing, total >= len(catalog)) == (0, True)


def test_a_core_marker_names_only_parts_that_run_the_test(catalog) -> None:
    selected = {(job.part.name, test.id) for job in plan.core(catalog) + plan.extra(catalog) for test in job.tests}
    assert not {(part, test.id) for test in catalog for part in test.core} - selected


def test_the_core_covers_pacemaker_the_agent_both_debian_releases_and_an_upgrade(catalog) -> None:
    core = {(job.part.scenario, job.part.stack, job.part.release) for job in plan.core(catalog)}
    assert {("pacemaker", "pacemaker", "bookworm"), ("vote", "vote", "trixie"), ("upgrade", "vote", "bookworm")} <= core


def test_the_extra_tier_deploys_keepalived_and_drbd(catalog) -> None:
    assert {job.part.scenario for job in plan.extra(catalog)} == {"keepalived", "drbd"}


@pytest.mark.parametrize("part", parts.ALL, ids=lambda part: part.name)
def test_a_required_test_runs_earlier_in_the_same_part(catalog, part) -> None:
    earlier = set()
    for test in part.tests(catalog):
        assert set(test.requires) <= earlier, test.id
        earlier.add(test.function)


@pytest.mark.parametrize("part", parts.ALL, ids=lambda part: part.name)
def test_a_scenario_has_a_verify_step_for_each_of_its_tests(catalog, part) -> None:
    steps = house.load(house.ROOT / "molecule" / part.scenario / "molecule.yml")["scenario"]["test_sequence"]
    phases = {"converge" in steps[:index] for index, step in enumerate(steps) if step == "verify ../tests"}
    assert {test.order is None for test in part.tests(catalog)} <= phases


def test_every_scenario_has_a_part() -> None:
    assert {path.parent.name for path in house.files("molecule/*/molecule.yml")} == {p.scenario for p in parts.ALL}


def test_no_two_labs_share_a_name_or_a_prefix() -> None:
    labs = [*((part.lab, part.prefix) for part in parts.ALL), *parts.SLICE_LABS]
    assert len({name for name, _prefix in labs}) == len({prefix for _name, prefix in labs}) == len(labs)
    assert max(len(name) for name, _prefix in labs) <= 11
