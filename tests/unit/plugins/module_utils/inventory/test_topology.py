# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The topology that the roles get from the inventory."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import (
    known_ids,
    numbered,
    servers_of,
    topology,
)

NETWORKS = {"public": "10.78.0.0/24", "replication": "10.78.1.0/25", "management": "10.78.2.0/24"}
VIRTUAL = {"write": "10.78.0.100", "read": "10.78.0.101", "replication": "10.78.1.100"}


def hostvars() -> dict[str, Any]:
    def host(last: int, device: bool) -> dict[str, Any]:
        addresses = {"public": f"10.78.0.{last}", "replication": f"10.78.1.{last}", "management": f"10.78.2.{last}"}
        devices = [{"name": f"fence-{last}", "agent": "fence_ipmilan", "options": {"ip": "10.78.2.200"}}]
        return {"ansible_host": addresses["management"], "pgha_addresses": addresses} | (
            {"pgha_fence_devices": devices} if device else {}
        )

    return {"n1": host(11, True), "n2": host(12, True), "v1": host(19, False)}


def made(variables: dict[str, Any] | None = None, vote: list[str] | None = None) -> dict[str, Any]:
    servers = servers_of(variables or hostvars(), ["n1", "n2"], ["v1"] if vote is None else vote)
    return topology(servers, NETWORKS, VIRTUAL)


def test_corosync_links_start_with_replication() -> None:
    result = made()
    assert result["links"] == ["replication", "public", "management"]
    assert result["nodes"] == [
        {"name": "n1", "id": 1, "addresses": ["10.78.1.11", "10.78.0.11", "10.78.2.11"]},
        {"name": "n2", "id": 2, "addresses": ["10.78.1.12", "10.78.0.12", "10.78.2.12"]},
    ]


def test_a_network_that_one_node_lacks_is_not_a_link() -> None:
    variables = hostvars()
    del variables["n2"]["pgha_addresses"]["management"]
    assert made(variables)["links"] == ["replication", "public"]


def test_extra_networks_become_links_in_inventory_order() -> None:
    """The order must not depend on the node order: a running cluster cannot renumber a link."""
    further = [f"cable{number}" for number in (6, 5, 4, 3, 2, 1)]
    networks = {further[0]: "10.79.0.0/24", **NETWORKS, **{name: f"10.79.{name[-1]}.0/24" for name in further[1:]}}
    variables = hostvars()
    for last, names in (("n1", further), ("n2", further[::-1])):
        variables[last]["pgha_addresses"] |= {name: f"10.79.{name[-1]}.1{last[-1]}" for name in names}
    del variables["n2"]["pgha_addresses"]["cable5"]
    made_of = topology(servers_of(variables, ["n1", "n2"], []), networks, VIRTUAL)
    assert made_of["links"] == ["replication", "public", "management", "cable6", "cable4", "cable3", "cable2", "cable1"]
    assert made_of["nodes"][1]["addresses"][3] == "10.79.6.12"


def test_at_most_eight_links_are_used() -> None:
    variables = hostvars()
    further = {f"cable{number}": f"10.79.{number}.0/24" for number in range(9)}
    for name in ("n1", "n2"):
        variables[name]["pgha_addresses"] |= {cable: f"10.79.{cable[-1]}.1{name[-1]}" for cable in further}
    assert len(topology(servers_of(variables, ["n1", "n2"], []), NETWORKS | further, VIRTUAL)["links"]) == 8


def test_virtual_addresses_take_the_prefix_of_their_network() -> None:
    assert made()["virtual"]["replication"] == {"address": "10.78.1.100", "prefix": 25}
    assert made()["virtual"]["write"] == {"address": "10.78.0.100", "prefix": 24}


def test_the_witness_is_reached_over_the_management_network() -> None:
    assert made()["vote_address"] == "10.78.2.19"
    apart = hostvars()
    for name in ("n1", "n2"):
        del apart[name]["pgha_addresses"]["management"]
    assert made(apart)["vote_address"] == "10.78.0.19", "only the witness and the BMCs are in the management network"
    assert made(vote=[])["vote"] is None
    assert made(vote=[])["vote_address"] is None


def test_a_certificate_lists_every_name_and_address_of_its_node() -> None:
    names = made()["certificate_names"]["n1"]
    assert {"DNS:n1", "IP:10.78.0.11", "IP:10.78.0.100", "IP:10.78.0.101", "IP:10.78.1.100"} <= set(names)
    assert "IP:10.78.0.12" not in names


def test_a_node_that_is_being_removed_is_omitted() -> None:
    listed = servers_of(hostvars() | {"n3": hostvars()["n2"]}, ["n1", "n2", "n3"], ["v1"], "n2")
    assert [one["name"] for one in listed] == ["n1", "n3", "v1"]
    assert topology(listed, NETWORKS, VIRTUAL)["database"] == ["n1", "n3"]


@pytest.mark.parametrize(
    ("names", "known", "numbers"),
    [
        (["n1", "n2"], {}, {"n1": 1, "n2": 2}),
        (["n1", "n2", "n3"], {"n1": 1, "n2": 2}, {"n1": 1, "n2": 2, "n3": 3}),
        (["n1", "n3"], {"n1": 1, "n3": 3}, {"n1": 1, "n3": 3}),
        (["n0", "n1", "n3"], {"n1": 1, "n3": 3}, {"n0": 4, "n1": 1, "n3": 3}),
    ],
    ids=["a new cluster", "one more", "the second one gone", "one more in front"],
)
def test_a_node_keeps_its_id(names: list[str], known: dict[str, int], numbers: dict[str, int]) -> None:
    assert numbered(names, known) == numbers
    listed = servers_of({name: hostvars()["n1"] for name in names}, names, [])
    made_of = topology(listed, NETWORKS, VIRTUAL, known)["nodes"]
    assert {one["name"]: one["id"] for one in made_of} == numbers


def test_the_ids_of_a_running_cluster_override_a_stale_file() -> None:
    def told(running: bool, **numbers: int) -> dict[str, Any]:
        return {"stack_x_discovered": {"crm": {"cluster_running": running, "configured_nodes": numbers}}}

    variables = {
        "n1": told(True, n1=1, n4=3),
        "n3": told(False, n1=1, n2=2, n3=3),
        "n4": told(True, n1=1, n4=3),
        "n5": told(False, n5=1),
        "n6": {},
    }
    assert known_ids(variables, list(variables), "x") == {"n1": 1, "n4": 3}
