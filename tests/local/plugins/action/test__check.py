# SPDX-License-Identifier: GPL-3.0-or-later
"""The action that calls a function on the controller."""

import pytest
from ansible_collections.pgha.cluster.tests.support.local.module_process import ask_ansible
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show

ROTATION = {"call": "operations.rotate_secrets.check"}


def test_a_function_gets_the_state_of_the_nodes_without_a_connection(tmp_path):
    task = {"pgha.cluster._check": ROTATION, "register": "result", "ignore_errors": True}
    fact = {"ansible.builtin.set_fact": {"stack_vote_discovered": {"postgres": {"role": "none", "problem": ""}}}}
    tasks = [fact | {"when": "inventory_hostname == 'n1'"}]
    tasks += [task, show("result.msg"), task | {"vars": {"pgha_leaving": "n2"}}, show("result.msg")]
    hosts = {name: {"ansible_python_interpreter": "/nonexistent"} for name in ("n1", "n2")}
    play = {"vars": {"pgha_config": {"stack": "vote"}}, "tasks": tasks}
    shown = evaluate(tmp_path, play, hosts=hosts, group="pgha_database")
    assert "Unreachable: n2." in shown[0]
    assert "There is not exactly one primary." in shown[-1]


@pytest.mark.parametrize(
    ("option", "message"),
    [("pgha_targt=n2", "Did you mean pgha_target?"), ("pgha_status_query=problems | length(@)", "at its first space")],
)
def test_a_misspelt_or_truncated_option_is_refused(tmp_path, option, message):
    result, _started = ask_ansible("_check", ROTATION, tmp_path, ("-e", option))
    assert result["failed"] and message in result["msg"]
