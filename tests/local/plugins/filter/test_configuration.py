# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration for a playbook that has not run the action, and what is derived in it."""

import pytest
from ansible_collections.pgha.cluster.plugins.filter import configuration
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.network import ports
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.postgresql import instance_rules
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

NODES = [{"name": "n3", "id": 1}, {"name": "n1", "id": 2}]
SHARED = {"pgha_networks": {"public": "10.78.0.0/24"}, "pgha_virtual_addresses": {}, "pgha_cluster_name": "shop"}


def shown_on_n1(tmp_path, expression, **variables):
    hosts = {
        f"n{number}": {"pgha_addresses": {"public": f"10.78.0.1{number}"}, **SHARED, **variables} for number in (1, 2)
    }
    play = {"hosts": "n1", "vars_files": [str(PROJECT / "playbooks/vars/cluster.yml")], "tasks": [show(expression)]}
    return evaluate(tmp_path, play, hosts=hosts, group="pgha_database")[0]


def test_a_variable_may_refer_to_the_topology_which_keeps_the_node_ids_and_a_wrong_one_fails_only_itself(tmp_path):
    variables = {
        "pgha_stack": "pacemaker",
        "pgha_monitors": "{{ pgha_topology.all_addresses }}",
        "pgha_rejoin": "wrong",
        "stack_pacemaker_discovered": {"crm": {"cluster_running": True, "configured_nodes": {"n1": 3, "n2": 1}}},
    }
    asked = "[pgha_config.monitors, pgha_config.rejoin is defined, pgha_topology.nodes]"
    monitors, has_rejoin, nodes = shown_on_n1(tmp_path, asked, **variables)
    assert (monitors, has_rejoin) == (["10.78.0.11/32", "10.78.0.12/32"], False)
    assert {node["name"]: node["id"] for node in nodes} == {"n1": 3, "n2": 1}


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("stack", "expected"),
    [
        ("pacemaker", {5405}),
        ("vote", {ports.AGENT}),
        ("drbd", {5405, ports.DRBD}),
        ("patroni", {8009, 2281, 2888, 3888}),
    ],
)
def test_the_ports_of_a_node(tmp_path, stack, expected):
    found = shown_on_n1(tmp_path, "pgha_config.ports", pgha_stack=stack, pgha_haproxy=True, postgresql_port=5555)
    assert {port["number"] for port in found if port["host"] == "n2"} == {5555, 8008, 5481, 5000, 5001, *expected}


def test_what_the_cib_takes_from_the_inventory(tmp_path):
    variables = {
        "pgha_stack": "pacemaker",
        "pgha_virtual_addresses": {"write": "10.78.0.100"},
        "pgha_fence_devices": [{"name": "vm-{{ inventory_hostname }}", "agent": "fence_pve"}],
    }
    keys = ("fence_delay", "fence_topology", "safety_constraints", "export_primitives", "corosync_nodes")
    asked = f"{list(keys)} | map('extract', pgha_config)"
    delay, levels, constraints, exports, nodes = shown_on_n1(tmp_path, asked, **variables)
    assert (delay, exports, [node["id"] for node in nodes]) == (15, [], [1, 2])
    assert levels == {
        "without_watchdog": [],
        "with_watchdog": [{"server": name, "levels": [[f"vm-{name}"], ["watchdog"]]} for name in ("n1", "n2")],
    }
    assert "colocation write-with-primary inf: write-address postgresql-clone:Promoted" in constraints.splitlines()


def test_a_drbd_cluster_has_the_constraints_of_its_disk_and_a_resource_for_each_export(tmp_path):
    service = {"directory": "/srv/nfs", "exports": [{"path": "/srv/nfs/home", "clients": ["10.78.0.0/24"]}]}
    asked = "[pgha_config.safety_constraints, pgha_config.export_primitives]"
    constraints, exports = shown_on_n1(tmp_path, asked, pgha_stack="drbd", pgha_service=service)
    assert "colocation service-with-disk inf: service disk-clone:Promoted" in constraints.splitlines()
    assert [(one["directory"], one["clientspec"]) for one in exports] == [("/srv/nfs/home", "10.78.0.0/24")]


def test_a_discovered_node_keeps_its_corosync_id():
    known = {"stack_pacemaker_discovered": {"crm": {"configured_nodes": {"n1": 1, "n3": 3}}}}
    assert [node["id"] for node in configuration.with_known_ids(NODES, {"n1": known, "n3": {}}, "pacemaker")] == [3, 1]
    assert configuration.with_known_ids(NODES, {}, "pacemaker") == NODES


def test_the_repository_host_opens_only_the_port_of_pgbackrest():
    topology = {"database": ["n1"], "backup": "b1", "addresses": {"n1": ["10.0.0.1"], "b1": ["10.0.0.9"]}}
    values = {"health_port": 8008, "monitoring": False, "backup": {"port": 8432}}
    opened = {host: ports.firewall(topology, host, values, [], []) for host in ("n1", "b1", "v1")}
    assert [[rule["ports"] for rule in rules] for rules in opened.values()] == [[["8008"], ["8432"]], [["8432"]], []]


@pytest.mark.parametrize(
    ("data", "wal", "role", "problem"),
    [
        ("/srv/main", "/wal/", "a", None),
        ("/srv/main/", "", "a", "postgresql_data_directory"),
        ("/srv/main", "/srv", "a", "postgresql_wal_directory"),
        ("/srv/main", "/srv//main/wal", "a", "postgresql_wal_directory"),
        ("/srv/main", "", "a all", "The"),
    ],
)
def test_the_layout_of_an_instance(data, wal, role, problem):
    assert [text.split()[0] for text in instance_rules.layout_problems("17", data, wal, [role])] == [problem] * bool(
        problem
    )
