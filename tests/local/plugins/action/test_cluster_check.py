# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``cluster_*`` modules give the same result in Ansible's process as in a separate one."""

from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.local.module_process import ask_ansible, run_module
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

SERVERS = [{"name": "n1", "postgres": {"role": "none", "problem": ""}}]


def test_every_cluster_module_is_routed_to_the_action() -> None:
    routing = yaml.safe_load((PROJECT / "meta/runtime.yml").read_text("utf-8"))["plugin_routing"]["modules"]
    routing = {name: route for name, route in routing.items() if "redirect" not in route}
    modules = PROJECT / "plugins/modules"
    there = {path.stem for pattern in ("cluster_*.py", "_*_check.py") for path in modules.glob(pattern)}
    assert {*routing, "cluster_check"} == there
    assert {one["action_plugin"] for one in routing.values()} == {"pgha.cluster.cluster_check"}


def test_the_action_gives_the_result_of_the_module_and_starts_no_python(tmp_path: Path) -> None:
    cases = [{"primary": "n1", "servers": SERVERS}, {"primary": "n9", "servers": SERVERS}, {"servers": SERVERS}]
    tasks = []
    for arguments in cases:
        task = {"pgha.cluster.cluster_data_plan": arguments, "register": "result", "ignore_errors": True}
        tasks += [task, show("[result.actions | default(none), result.msg | default(none)]")]
    hosts = {"n1": {"ansible_python_interpreter": "/nonexistent"}}
    planned, refused, incomplete = evaluate(tmp_path, {"tasks": tasks}, hosts=hosts)
    assert planned == [run_module("cluster_data_plan", cases[0])["actions"], None]
    assert refused == [None, run_module("cluster_data_plan", cases[1])["msg"]]
    assert "missing required arguments: primary" in incomplete[1]


@pytest.mark.parametrize(
    ("option", "message"),
    [("pgha_targt=n2", "Did you mean pgha_target?"), ("pgha_status_query=problems | length(@)", "at its first space")],
)
def test_a_misspelt_or_truncated_option_is_refused(tmp_path: Path, option: str, message: str) -> None:
    result, _started = ask_ansible("cluster_data_plan", {"primary": "n1", "servers": SERVERS}, tmp_path, ("-e", option))
    assert result["failed"] and message in result["msg"]
