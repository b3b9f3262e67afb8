# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters that read the inventory and the registered results."""

from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.pgha.cluster.plugins.filter.configuration import cluster_topology, how_to_call
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import (
    discovered_of,
    observed_of,
    servers_of,
)
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Membership, Votes
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import read_cluster


def test_servers_keeps_what_the_operator_wrote() -> None:
    hostvars = {"n1": {"pgha_addresses": "nonsense"}, "v1": {}}
    found = servers_of(hostvars, ["n1"], ["v1"])
    assert [(one["name"], one["role"], one["addresses"]) for one in found] == [
        ("n1", "database", "nonsense"),
        ("v1", "vote", {}),
    ]


def test_topology_names_the_server_that_has_no_address() -> None:
    servers = [
        {"name": "n1", "role": "database", "addresses": {"public": "10.0.0.11"}, "fence_devices": []},
        {"name": "v1", "role": "vote", "addresses": {}, "fence_devices": []},
    ]
    with pytest.raises(AnsibleFilterError, match="v1"):
        cluster_topology(servers, {"public": "10.0.0.0/24"}, {})


FAILURES = [
    {"node": "n1", "resource": "postgresql:0", "task": "monitor", "reason": "timeout"},
    {"node": "n1", "resource": "fence-n2", "task": "monitor", "reason": "no answer"},
    # The mount failed. Whatever the cause, the service must not be moved to this node now.
    {"node": "n1", "resource": "filesystem", "task": "start", "reason": "not mounted"},
]


def test_attributes_come_from_a_node_on_which_the_cluster_runs() -> None:
    attributes = {"n1": {"pgha-data": "ready"}}
    nodes = [{"name": "n1", "online": True}, {"name": "n2", "online": True}, {"name": "n3", "unclean": True}]
    answering: dict[str, Any] = {"nodes": nodes, "node_attributes": attributes, "window": "10:00", "failures": FAILURES}
    answering |= {"cluster_running": True, "with_quorum": True, "votes": {"expected": 4, "total": 3}}
    said: dict[str, Any] = {"postgres": {"role": "primary"}, "settings": {"max_connections": 200}, "version": "15"}
    hostvars: dict[str, Any] = {
        "n1": {
            "stack_pacemaker_discovered": {**said, "crm": {"cluster_running": False, "configured_resources": ["disk"]}}
        },
        "n2": {"stack_pacemaker_discovered": {"crm": answering}},
        "n3": {},
    }
    cluster = read_cluster(discovered_of(hostvars, ["n1", "n2", "n3"], "pacemaker"))
    manager, (n1, n2, n3) = cluster.manager, cluster.nodes
    assert (cluster.stack, n1.name, n1.is_primary, n1.disk) == ("pacemaker", "n1", True, None)
    assert (n1.settings.wanted, n1.package_version, n1.updates_available) == ({"max_connections": 200}, "15", False)
    assert (n1.member.verified, n1.member.online) == (True, True)
    assert (n1.member.failures, n2.member.failures) == (("monitor: timeout", "start: not mounted"), ())
    assert (manager.quorum, manager.votes, manager.unlisted, manager.resources) == (True, Votes(4, 3), (), ("disk",))
    assert (manager.maintenance_until, manager.maintenance) == ("10:00", False)
    assert read_cluster(discovered_of(hostvars, ["n1", "n2"], "pacemaker")).manager.unlisted == ("n3",)
    assert (n3.member.membership, n3.reached, n3.member.has_record) == (Membership.LOST, False, False)


def test_a_node_without_a_result_is_unreachable() -> None:
    seen = {"server": {"postgres": {"role": "none"}, "addresses": ["10.0.0.11"]}}
    hostvars = {"n1": {"stack_pacemaker_observed": seen}, "n2": {"stack_pacemaker_observed": {"unreachable": True}}}
    cluster = read_cluster(observed_of(hostvars, ["n1", "n2"], "pacemaker"))
    assert [(node.name, node.reached, list(node.addresses)) for node in cluster.nodes] == [
        ("n1", True, ["10.0.0.11"]),
        ("n2", False, []),
    ]


@pytest.mark.parametrize(
    ("program", "sources", "options", "expected"),
    [
        ("/srv/pgha/.venv/bin/ansible-playbook", ["/srv/pgha/inventories/mine"], "", "-i inventories/mine playbooks/"),
        ("/usr/bin/ansible-playbook", ["/etc/hosts.yml"], " -e a=b ", "-i /etc/hosts.yml -e a=b playbooks/"),
    ],
)
def test_a_command_uses_the_shorter_form_of_each_path(
    program: str, sources: list[str], options: str, expected: str
) -> None:
    called = how_to_call("/srv/pgha/playbooks", program, sources, options, "/srv/pgha")
    assert called == f"{min(program, program.removeprefix('/srv/pgha/'), key=len)} {expected}"


def test_an_installed_collection_is_called_by_its_name(tmp_path: Path) -> None:
    (tmp_path / "MANIFEST.json").touch()
    called = how_to_call(str(tmp_path / "playbooks"), "/bin/ansible-playbook", ["/srv/mine"], "", "/srv")
    assert called == "/bin/ansible-playbook -i mine pgha.cluster."
