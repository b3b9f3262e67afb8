# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every server test runs in some part, and markers, placement and rules for changes are consistent with the parts."""

from __future__ import annotations

import ast
import fnmatch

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


def test_every_test_runs_in_some_part_and_names_only_existing_scenarios(catalog) -> None:
    assert {test.id for test in catalog} == {test.id for part in parts.ALL for test in part.tests(catalog)}
    assert {scenario for test in catalog for scenario in test.scenarios} <= {part.scenario for part in parts.ALL}


def test_a_placement_decides_about_some_test_and_names_only_parts_that_run_it(catalog) -> None:
    used = set()
    for part in parts.ALL:
        for test in part.tests(catalog):
            starts = [start for start in parts.placement() if test.id.startswith(start)]
            used.add((max(starts, key=len, default=""), part.name))
    assert not {(start, name) for start, names in parts.placement().items() for name in names} - used


def test_every_part_runs_a_test(catalog) -> None:
    assert [part for part in parts.ALL if not part.tests(catalog)] == [parts.LAB]


def test_every_journey_is_run() -> None:
    found = {path.stem.removeprefix("test_") for path in house.files("tests/journeys/test_*.py")}
    assert found <= set(parts.JOURNEYS)


def test_a_change_of_any_product_file_selects_a_job() -> None:
    paths = map(house.name_of, house.files("plugins", "roles", "playbooks", "inventories", "meta", "molecule"))
    assert not [path for path in paths if not plan.ONLY_CHECKED.search(path) and not plan.selectors(path)]


def test_every_rule_for_changes_names_existing_files_and_jobs(catalog) -> None:
    rules, jobs = house.load(plan.AFFECTED), plan.everything(catalog)
    paths = [house.name_of(path) for path in house.files("*")]
    assert not [pattern for rule in rules for pattern in rule["paths"] if not fnmatch.filter(paths, pattern)]
    assert not [name for rule in rules for name in rule["run"] if not plan.selected(jobs, {name})]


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
    labs = [(part.lab, part.prefix) for part in parts.ALL]
    assert len({name for name, _prefix in labs}) == len({prefix for _name, prefix in labs}) == len(labs)
    assert max(len(name) for name, _prefix in labs) <= 11
    # The journeys use the prefixes from there on.
    assert max(int(prefix.removeprefix("10.")) for _name, prefix in labs) < 150
