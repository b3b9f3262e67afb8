# SPDX-License-Identifier: GPL-3.0-or-later
"""What the inventory of the stack patroni may hold."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.validation import problems
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical
from ansible_collections.pgha.cluster.plugins.module_utils.model.inventory import Inventory
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.inventory_rules.patroni import PatroniRules


def found(nodes=2, witnesses=1, devices=(), **values):
    roles = [("database", f"n{n + 1}") for n in range(nodes)] + [("vote", f"v{n + 1}") for n in range(witnesses)]
    servers = [
        {"name": name, "role": role, "addresses": {"public": f"10.0.0.{n + 1}"}, "fence_devices": list(devices)}
        for n, (role, name) in enumerate(roles)
    ]
    usual = {"stack": "patroni", "cluster_name": "c", "primary": "n1", "networks": {"public": "10.0.0.0/24"}}
    given = {name: canonical(name, value) for name, value in {**usual, "secrets_file": "/s", **values}.items()}
    return " | ".join(map(str, problems(servers, given)))


@pytest.mark.parametrize(
    "given",
    [
        {},
        {"nodes": 3, "witnesses": 0},
        {"nodes": 4, "witnesses": 0, "replication_mode": "strict"},
        {"patroni": {"ttl": "20 s", "loop_wait": "1", "retry_timeout": 3, "failsafe_mode": "no", "port": "8010"}},
        {"nodes": 3, "patroni": '{"zookeeper": "n3, n1 v1"}'},
    ],
)
def test_accepted(given):
    assert found(**given) == ""


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"witnesses": 0}, "ZooKeeper needs three different hosts"),
        ({"patroni": {"zookeeper": ["n1", "n1", "v1"]}}, "three different hosts"),
        ({"patroni": {"zookeeper": ["n1", "n2", "x"]}}, "must name nodes or the witness"),
        ({"nodes": 3, "patroni": {"zookeeper": ["n1", "n2", "n3"]}}, "a witness runs nothing else"),
        ({"patroni": {"ttl": 20}}, "less than loop_wait + 2 * retry_timeout = 30"),
        ({"patroni": {"ttl": 10}}, "not a number from 20"),
        ({"patroni": {"loop_wait": True}}, "not a number"),
        ({"patroni": {"port": 8008}}, "is used by the health endpoints"),
        ({"patroni": {"tll": 30}}, "is unknown"),
        ({"patroni": [1]}, "is not a mapping"),
        ({"virtual_addresses": {"write": "10.0.0.100"}}, "moves no VIP"),
        ({"devices": [{"name": "a", "agent": "fence_dummy"}]}, "is not used by the stack patroni"),
        ({"watchdog": True}, "lease replaces fencing"),
        ({"rejoin": "clone"}, "would delete the old data"),
        ({"stack": "vote", "patroni": {"ttl": 30}}, "has no effect on the stack vote"),
    ],
)
def test_refused(given, message):
    assert message in found(**given)


def test_a_retry_timeout_below_the_failure_tolerance_is_a_warning():
    values = {"replication_mode": "sync", "failure_tolerance_seconds": 5, "patroni": {"retry_timeout": 3}}
    [warning] = PatroniRules().warnings(Inventory([], values))
    assert "retry_timeout is 3" in warning
