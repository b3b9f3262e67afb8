# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``cluster_*`` modules give the same result in Ansible's process as in a separate one."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.local.module_process import ask_ansible, start_module
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

SERVERS = [{"name": "n1", "postgres": {"role": "none", "problem": ""}}]


def test_every_cluster_module_is_routed_to_the_action() -> None:
    routing = yaml.safe_load((PROJECT / "meta/runtime.yml").read_text("utf-8"))["plugin_routing"]["modules"]
    routing = {name: route for name, route in routing.items() if "redirect" not in route}
    modules = PROJECT / "plugins/modules"
    there = {path.stem for pattern in ("cluster_*.py", "_*_check.py") for path in modules.glob(pattern)}
    assert {*routing, "cluster_check"} == there
    assert {one["action_plugin"] for one in routing.values()} == {"pgha.cluster.cluster_check"}


@pytest.mark.parametrize("primary", ["n1", "n9"])
def test_the_action_and_the_module_give_the_same_result(tmp_path: Path, primary: str) -> None:
    arguments = {"primary": primary, "servers": SERVERS}
    result, started = ask_ansible("cluster_data_plan", arguments, tmp_path)
    alone = start_module("cluster_data_plan", arguments)
    assert bool(alone.get("failed")) is (primary == "n9")
    assert result.get("msg") == alone.get("msg")
    assert result.get("actions") == alone.get("actions")
    assert started == []


def test_wrong_arguments_are_refused(tmp_path: Path) -> None:
    result, _started = ask_ansible("cluster_data_plan", {"servers": SERVERS}, tmp_path)
    assert "missing required arguments: primary" in result["msg"]


def test_a_misspelt_option_is_refused(tmp_path: Path) -> None:
    arguments = {"primary": "n1", "servers": SERVERS}
    result, _started = ask_ansible("cluster_data_plan", arguments, tmp_path, ("--extra-vars", "pgha_targt=n2"))
    assert result["failed"]
    assert "Did you mean pgha_target?" in result["msg"]


@pytest.mark.parametrize(
    ("expression", "message"), [("problems[", "Invalid JMESPath"), ("problems | length(@)", "at its first space")]
)
def test_an_invalid_or_truncated_status_query_is_refused(tmp_path: Path, expression: str, message: str) -> None:
    arguments, options = {"primary": "n1", "servers": SERVERS}, ("--extra-vars", f"pgha_status_query={expression}")
    result, _started = ask_ansible("cluster_data_plan", arguments, tmp_path, options)
    assert message in result["msg"]
