# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs of a deploy: the collection's files, and every variable that a role takes."""

import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.action import deploy_record
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy.phases import SHARED_SETTINGS
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.failover import timeout_rules
from ansible_collections.pgha.cluster.plugins.plugin_utils.variable_references import references
from ansible_collections.pgha.cluster.tests.meta import house
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show

CASES: list[tuple[dict[str, Any], bool]] = [
    ({"postgresql_port": 5001}, True),
    ({"postgresql_port": "{{ 5001 }}", "pgha_accept": "restart", "somebody_elses": 1, "lab_shares": 2}, True),
    ({"postgresql_port": 5002}, False),
    ({}, False),
    ({"postgresql_port": 5001, "pgha_firewall": True}, False),
]
"""Variables, and whether they are the same inputs as the recorded ones."""


def test_a_changed_variable_changes_the_inputs(tmp_path: Path) -> None:
    task = {"path": str(tmp_path / "record"), "trees": []}
    tasks = [
        {
            "pgha.cluster.deploy_record": {"call": "stacks.deploy_record.write", "with": task},
            "vars": {"postgresql_port": "{{ 5000 + 1 }}"},
        }
    ]
    for variables, _same in CASES:
        compare = {
            "pgha.cluster.deploy_record": {"call": "stacks.deploy_record.differences", "with": task},
            "vars": variables,
            "register": "found",
        }
        tasks += [compare, show("found.differences")]
    # Without the programs that would ask the services of this machine.
    differences = evaluate(tmp_path, {"tasks": tasks, "environment": {"PATH": str(tmp_path)}})
    assert [(variables, found == []) for (variables, _same), found in zip(CASES, differences, strict=True)] == CASES


def test_an_untemplated_value_includes_the_variables_it_refers_to() -> None:
    result = {
        "rule": "{{ role_knows }} {{ mine }}",
        "mine": "{{ hers }}",
        "hers": "10.0.0.1",
        "hostvars": 1,
        "other": 2,
    }
    before = references(result["rule"], result, deploy_record.MAGIC)
    assert set(before) == {"", "mine", "hers"}
    assert references(result["rule"], {**result, "other": 3, "hostvars": 2}, deploy_record.MAGIC) == before
    assert references(result["rule"], {**result, "hers": "10.0.0.2"}, deploy_record.MAGIC) != before


def test_a_changed_collection_changes_the_inputs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for part in deploy_record.PARTS:
        (tmp_path / part).mkdir()
    monkeypatch.setattr(deploy_record, "HERE", tmp_path)
    digest = deploy_record.own_digest.__wrapped__
    before = digest()
    (tmp_path / "roles/__pycache__").mkdir()
    (tmp_path / "roles/__pycache__/x").touch()
    assert digest() == before
    (tmp_path / "roles/x").touch()
    assert digest() != before


def test_a_setting_needs_only_a_reload_unless_other_files_are_derived_from_it(tmp_path):
    task = {"path": str(tmp_path / "record"), "trees": []}

    def call(function, settings):
        action = {"call": f"stacks.deploy_record.{function}", "with": task}
        return {
            "pgha.cluster.deploy_record": action,
            "vars": {"pgha_postgresql_settings": settings},
            "register": "found",
        }

    tasks = [call("write", {"work_mem": "4MB"})]
    for settings in (
        {"work_mem": "8MB"},
        {"work_mem": "4MB", "WAL_level": "logical"},
        {"work_mem": "{{ only_a_role }}"},
    ):
        tasks += [call("differences", settings), show("found.phases")]
    ordinary, shared, unknown = evaluate(tmp_path, {"tasks": tasks, "environment": {"PATH": str(tmp_path)}})
    assert (ordinary, "services" in shared, "services" in unknown) == (["settings"], True, True)


def test_every_setting_that_a_role_or_a_timeout_reads_is_known_as_shared():
    text = " ".join(path.read_text() for path in house.files("roles/*.yml", "roles/*.j2", "playbooks/*.yml"))
    read = set(re.findall(r"(?:postgresql_settings|__postgresql_wanted|_agent_settings)(?:\.|\[')(\w+)", text))
    assert read | set(timeout_rules.SETTINGS) == set(SHARED_SETTINGS)
