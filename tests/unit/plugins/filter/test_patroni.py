# SPDX-License-Identifier: GPL-3.0-or-later
"""From the topology to Patroni's addresses and configuration."""

import pytest
from ansible_collections.pgha.cluster.plugins.filter.role_arguments import patroni_settings
from ansible_collections.pgha.cluster.plugins.module_utils.common import calls
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import patroni_layout

NODES = ["n1", "n2", "n3"]
TOPOLOGY = {
    "database": NODES,
    "vote": "v1",
    "hosts": [{"name": name, "address": f"10.0.0.{number}"} for number, name in enumerate([*NODES, "v1"], 1)],
    "slots": {name: f"pgha_{name}" for name in NODES},
}


def check_ensemble(host, found):
    """Return the refusal, if any. Each character stands for a line."""
    lines = {name: list(characters) for name, characters in found.items()}
    arguments = {"host": host, "wanted": {"a": "1", "b": "2", "c": "3"}, "found": lines}
    return calls.call("patroni.settings.check_ensemble", arguments, {"check_mode": False}).get("msg")


def test_a_further_node_does_not_change_the_ensemble():
    assert patroni_layout({}, TOPOLOGY)["zookeeper"] == {"n1": "10.0.0.1", "n2": "10.0.0.2", "v1": "10.0.0.4"}
    assert list(patroni_layout({}, {**TOPOLOGY, "vote": None})["zookeeper"]) == NODES


def test_patroni_leaves_the_slots_of_clones_alone_and_obeys_a_manual_rejoin():
    found = patroni_settings({}, TOPOLOGY, mode="sync", tolerance=5, rejoin="manual", postgresql={})
    assert {"name": "pgha_n3", "type": "physical"} in found["ignore_slots"]
    assert not found["postgresql"]["use_pg_rewind"]


@pytest.mark.parametrize(
    ("found", "allowed"),
    [
        ({"a": "", "b": "", "c": ""}, True),
        ({"a": "123", "b": "123", "c": ""}, True),
        ({"a": "12x", "b": "12x", "c": "12x"}, True),
        ({"a": "123", "b": "12x", "c": "123"}, True),
        # The machine at the old address may still run.
        ({"a": "12x", "b": "12x", "c": ""}, False),
        ({"a": "12x", "b": "12x"}, False),
        ({"a": "1xy", "b": "1xy", "c": "1xy"}, False),
        ({"a": "12", "b": "12", "c": ""}, False),
    ],
)
def test_only_one_existing_server_of_zookeeper_may_get_a_new_address(found, allowed):
    assert (check_ensemble("a", found) is None) is allowed


def test_a_host_outside_the_ensemble_is_refused():
    assert "must include d" in check_ensemble("d", {})
