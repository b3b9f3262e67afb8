# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory rules of each stack."""

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.validation import problems, summary, warnings
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS, stack_named


def server(name: str, last: int, role: str = "database") -> dict[str, Any]:
    device = {
        "name": f"fence-{name}",
        "agent": "fence_ipmilan",
        "options": {"ip": f"10.0.2.{last}"},
        "secrets": {"password": "s3cret"},
    }
    return {
        "name": name,
        "role": role,
        "addresses": {"public": f"10.0.0.{last}", "replication": f"10.0.1.{last}"},
        "fence_devices": [device] if role == "database" else [],
    }


def good(stack: str) -> tuple[list[dict[str, Any]], dict[str, Any]]:
    servers = [server("n1", 11), server("n2", 12)] + ([server("v1", 19, "vote")] if stack == "vote" else [])
    values = {
        "stack": stack,
        "cluster_name": "demo",
        "primary": "n1",
        "replication_mode": "sync",
        "networks": {"public": "10.0.0.0/24", "replication": "10.0.1.0/24"},
        "virtual_addresses": {"write": "10.0.0.100", "read": "10.0.0.101"},
        "ping_targets": ["10.0.0.1"],
        "client_networks": ["10.0.0.0/24"],
        "accept_split_brain": False,
        "relay_port": 5433,
    }
    return servers, values


def remove_fencing(servers: list[dict[str, Any]], *names: str) -> None:
    for one in servers:
        if one["name"] in names:
            one["fence_devices"] = []


def witness_on_management(servers: list[dict[str, Any]], values: dict[str, Any]) -> None:
    values["networks"]["management"] = "10.0.2.0/24"
    servers[2]["addresses"] = {"management": "10.0.2.19"}


@pytest.mark.parametrize("stack", ["keepalived", "vote"])
def test_two_nodes_two_vips_and_a_witness_are_enough(stack: str) -> None:
    servers, values = good(stack)
    assert problems(servers, values) == []
    assert warnings(values, servers) == []
    assert "VIPs: write 10.0.0.100, read 10.0.0.101" in summary(values, servers)


def test_the_summary_names_the_witness() -> None:
    servers, values = good("keepalived")
    assert "witness: VRRP and 10.0.0.1" in summary(values, servers)[2]
    servers, values = good("vote")
    assert "witness: v1" in summary(values, servers)[2]


Change = Callable[[list[dict[str, Any]], dict[str, Any]], Any]
BOTH = ("keepalived", "vote")
WRONG: list[tuple[tuple[str, ...], Change, str]] = [
    (("vote",), lambda s, v: s.append(server("n3", 13)), "any number but two needs pgha_etcd"),
    (("keepalived",), lambda s, v: s.append(server("n3", 13)), "has 3 node(s); the stack {} has exactly two"),
    (BOTH, lambda s, v: s[0].update(zone="a"), "pgha_zone: has an effect only on the stack vote with pgha_etcd"),
    (("keepalived",), lambda s, v: s.pop(1), "none can be added or removed"),
    (BOTH, lambda s, v: v.update(replication_mode="async"), "async is refused on the stack {}"),
    (BOTH, lambda s, v: v.update(replication_mode="quick"), "'quick' is unknown; valid values are sync, strict"),
    (BOTH, lambda s, v: v.update(replication_mode=["sync"]), "is unknown; valid values are sync, strict"),
    (BOTH, lambda s, v: remove_fencing(s, "n2"), "n2 cannot be powered off"),
    (BOTH, lambda s, v: remove_fencing(s, "n1", "n2"), "n1, n2 cannot be powered off"),
    (
        BOTH,
        lambda s, v: v.update(replication_mode="strict") or s[1].update(fence_devices=[]),
        "on both nodes or on neither",
    ),
    (BOTH, lambda s, v: v.update(accept_split_brain=True), "pgha_accept_split_brain: is not supported"),
    (BOTH, lambda s, v: v["virtual_addresses"].update(replication="10.0.1.100"), "valid keys are write, read"),
    (BOTH, lambda s, v: v.update(ping_targets=["10.0.0.12"]), "10.0.0.12 belongs to the cluster itself"),
    (BOTH, lambda s, v: v.update(ping_targets=["10.0.0.100"]), "10.0.0.100 belongs to the cluster itself"),
    (("vote",), lambda s, v: v.update(ping_targets=["10.0.0.19"]), "10.0.0.19 belongs to the cluster itself"),
    (("keepalived",), lambda s, v: v.update(ping_targets=[]), "pgha_ping_targets: is empty"),
    (("keepalived",), lambda s, v: s.append(server("v1", 19, "vote")), "pgha_vote: is not used"),
    (("vote",), lambda s, v: s.pop(2), "pgha_vote: has 0 host(s)"),
    (
        ("vote",),
        lambda s, v: v.update(relay_port=5403),
        "pgha_relay_port: 5403 is reserved for corosync-qnetd",
    ),
    (("vote",), lambda s, v: v.update(relay_port=433), "pgha_relay_port: 433 is not a port from 1024 to 65535"),
    (("vote",), lambda s, v: v.update(relay_port=65536), "pgha_relay_port: 65536 is not a port"),
    (("vote",), lambda s, v: v.update(relay_port="5433/tcp"), "pgha_relay_port: '5433/tcp' is not a port"),
    (("vote",), lambda s, v: v.update(relay_port="5403"), "reserved for corosync-qnetd"),
    (("vote",), lambda s, v: v.update(relay_port=True), "pgha_relay_port: True is not a port"),
    (
        ("vote",),
        witness_on_management,
        "n1: pgha_addresses: has no address in the network management",
    ),
    (("vote",), lambda s, v: s[2].update(addresses=None), "v1: pgha_addresses: must map"),
    (("vote",), lambda s, v: s.append(server("v2", 20, "vote")), "pgha_vote: has 2 host(s)"),
]


@pytest.mark.parametrize(
    ("stack", "change", "expected"),
    [(stack, change, expected) for stacks, change, expected in WRONG for stack in stacks],
)
def test_each_mistake_is_reported(stack: str, change: Change, expected: str) -> None:
    servers, values = good(stack)
    change(servers, values)
    found = [str(problem) for problem in problems(servers, values)]
    assert any(expected.format(stack) in problem for problem in found), found


@pytest.mark.parametrize("stack", BOTH)
def test_strict_needs_no_fence_device_and_gives_a_warning(stack: str) -> None:
    servers, values = good(stack)
    remove_fencing(servers, "n1", "n2")
    values["replication_mode"] = "strict"
    assert problems(servers, values) == []
    assert "writes wait until it is back" in warnings(values, servers)[0]


def test_the_relay_port_may_be_a_string() -> None:
    servers, values = good("vote")
    assert problems(servers, values | {"relay_port": "5433"}) == []


def test_the_vote_stack_needs_no_ping_target() -> None:
    servers, values = good("vote")
    values["ping_targets"] = []
    assert problems(servers, values) == []
    assert "is not detected" in warnings(values, servers)[0]


def elected(nodes: int, witnesses: int = 0, **each: Any) -> tuple[list[dict[str, Any]], dict[str, Any]]:
    """Return an inventory with etcd. Each further argument has one value for each host."""
    servers = [server(f"n{number}", 10 + number) for number in range(1, nodes + 1)]
    servers += [server(f"v{number}", 20 + number, "vote") for number in range(1, witnesses + 1)]
    for key, written in each.items():
        for host, value in zip(servers, written, strict=False):
            host[key] = value
    return servers, good("vote")[1] | {"etcd": {"port": 2479, "peer_port": 2480}}


@pytest.mark.parametrize(
    ("layout", "said"),
    [
        *((elected(nodes, 1 - nodes % 2), "") for nodes in range(1, 8)),
        (elected(8, 1), "has 8 nodes; the stack vote takes 1 to 7"),
        (elected(4), "4 nodes need exactly one witness"),
        (elected(6, 3), "6 nodes need exactly one witness"),
        (elected(3, 1), "must be empty with 3 node(s)"),
        (elected(1, 2), "must be empty with 1 node(s)"),
        (elected(3, fence_devices=[[]]), ""),
        (elected(3, failover_priority=[0, 0, 50]), ""),
        (elected(3, failover_priority=[0, 0, 0]), "is 0 on every node"),
        (elected(2, 1, failover_priority=[2]), "has no effect on the stack vote with two nodes"),
        (elected(3, zone="abc"), ""),
        (elected(3, zone="aaa"), ""),
        (elected(2, 1, zone="abc"), ""),
        (elected(4, 1, zone="aabbc"), ""),
        (elected(4, 1, zone="aabb"), "is missing on v1"),
        (elected(3, zone="aab"), "a has 2 of the 3 members of etcd"),
        (elected(4, 1, zone="abbcb"), "b has 3 of the 5 members of etcd"),
        (elected(3, zone=["a", "b", ["c"]]), "n3: pgha_zone: ['c'] is not a valid name"),
    ],
)
def test_the_layouts_of_etcd(layout: tuple[list[dict[str, Any]], dict[str, Any]], said: str) -> None:
    assert [said in str(problem) for problem in problems(*layout)] == [True] * bool(said)


def test_a_single_node_has_a_warning_and_cannot_be_strict() -> None:
    servers, values = elected(1)
    assert warnings(values, servers) == ["There is only one node, so nothing takes over when it fails."]
    assert "strict needs a standby" in str(*problems(servers, values | {"replication_mode": "strict"}))


def test_an_unknown_stack_gets_the_default_rules() -> None:
    assert stack_named("galera") is stack_named(None) is stack_named(["keepalived"]) is STACKS["pacemaker"]


def on_disk() -> tuple[list[dict[str, Any]], dict[str, Any]]:
    servers, values = good("vote")
    values |= {"stack": "drbd", "virtual_addresses": {"write": "10.0.0.100"}}
    for one in servers[:2]:
        one["disk"] = "/dev/disk/by-id/wwn-0x5000c500a1b2c3d4"
    return servers, values


def test_two_nodes_with_a_disk_and_one_vip_are_enough() -> None:
    servers, values = on_disk()
    assert problems(servers, values) == []
    said = summary(values, servers)
    assert "one disk, replicated by DRBD" in said[0]
    assert said[1] == "VIPs: write 10.0.0.100"


@pytest.mark.parametrize(
    ("change", "said"),
    [
        (lambda s, v: s.insert(0, s[0] | server("n3", 13)), "has 3 nodes; the stack drbd has two"),
        (lambda s, v: s.pop(1), "a cluster needs two or more"),
        (lambda s, v: s[0].update(disk=None), "n1: pgha_disk: None is not a device"),
        (lambda s, v: s[0].update(disk="sdb"), "'sdb' is not a device"),
        (lambda s, v: v.update(replication_mode="async"), "async is refused on the stack drbd"),
        (lambda s, v: v["virtual_addresses"].update(read="10.0.0.101"), "read: is unknown; valid keys are write"),
        (lambda s, v: remove_fencing(s, "n1"), "cannot be powered off by another node"),
        (lambda s, v: v.update(ping_targets=["10.0.0.11"]), "10.0.0.11 belongs to the cluster itself"),
    ],
)
def test_each_mistake_on_the_drbd_stack_is_reported(change: Change, said: str) -> None:
    servers, values = on_disk()
    change(servers, values)
    assert said in "\n".join(str(problem) for problem in problems(servers, values))


def on_shared_disk() -> tuple[list[dict[str, Any]], dict[str, Any]]:
    servers, values = on_disk()
    return servers, values | {"storage": "shared"}


@pytest.mark.parametrize("device", ["/dev/disk/by-id/wwn-0x5000c500a1b2c3d4", "/dev/mapper/mpatha"])
def test_one_shared_disk_for_two_nodes_is_enough(device: str) -> None:
    servers, values = on_shared_disk()
    for one in servers[:2]:
        one["disk"] = device
    assert problems(servers, values) == []
    assert "one shared disk" in summary(values, servers)[0]
    assert problems([one for one in servers if one["role"] == "database"], values) == []


def disks(servers: list[dict[str, Any]], device: str) -> None:
    for one in servers[:2]:
        one["disk"] = device


@pytest.mark.parametrize(
    ("change", "said"),
    [
        (lambda s, v: v.update(storage="san"), "pgha_storage: 'san' is unknown; valid values are replicated, shared"),
        (lambda s, v: v.update(stack="pacemaker"), "shared is for the stack drbd"),
        (lambda s, v: disks(s, "/dev/sdb"), "n1: pgha_disk: /dev/sdb may be another disk after the next boot"),
        (lambda s, v: disks(s, "/dev/disk/by-id/"), "may be another disk"),
        (lambda s, v: disks(s, "/dev/disk/by-uuid/b244f42f"), "names a file system, and an empty disk has none"),
        (lambda s, v: s[1].update(disk="/dev/mapper/mpatha"), "same name on both nodes, but they have 2"),
        (lambda s, v: s[0].update(disk=None), "n1: pgha_disk: None is not a device"),
        (lambda s, v: remove_fencing(s, "n1"), "n1 cannot be powered off by another node. Only fencing"),
        (lambda s, v: v.update(accept_split_brain=True), "pgha_accept_split_brain: is always refused"),
    ],
)
def test_each_mistake_with_a_shared_disk_is_reported(change: Change, said: str) -> None:
    servers, values = on_shared_disk()
    change(servers, values)
    assert said in "\n".join(str(problem) for problem in problems(servers, values))


def test_nothing_can_be_accepted_in_place_of_fencing_on_a_shared_disk() -> None:
    servers, values = on_shared_disk()
    remove_fencing(servers, "n1")
    values["accept_split_brain"] = True
    said = [str(problem) for problem in problems(servers, values)]
    assert len(said) == 2
    assert not any("pgha_accept_split_brain: true" in one for one in said)
    servers, values = on_disk()
    remove_fencing(servers, "n1")
    assert problems(servers, values | {"accept_split_brain": True}) == []


def add_fence_scsi(servers: list[dict[str, Any]], *names: str, **changes: Any) -> None:
    """Give nodes a fence_scsi device as their second level."""
    for one in servers:
        if one["name"] in names:
            device = {
                "name": f"disk-{one['name']}",
                "agent": "fence_scsi",
                "level": 2,
                "options": {"devices": one["disk"]},
            }
            one["fence_devices"].append(device | changes)


def test_fence_scsi_may_be_the_second_level_or_the_only_device() -> None:
    servers, values = on_shared_disk()
    add_fence_scsi(servers, "n1", "n2")
    assert problems(servers, values) == []
    servers, values = on_shared_disk()
    remove_fencing(servers, "n1")
    remove_fencing(servers, "n2")
    add_fence_scsi(servers, "n1", "n2", level=1)
    assert problems(servers, values) == []


@pytest.mark.parametrize(
    ("change", "said"),
    [
        (lambda s, v: add_fence_scsi(s, "n1"), "n2: pgha_fence_devices: has no fence_scsi, but n1 has"),
        (
            lambda s, v: add_fence_scsi(s, "n1", "n2", options={"devices": "/dev/sdb"}),
            "fences the node from '/dev/sdb'",
        ),
        (lambda s, v: add_fence_scsi(s, "n1", "n2", options={}), "fences the node from None"),
        (lambda s, v: add_fence_scsi(s, "n1", "n2", level=1), "fence_scsi needs a level of its own"),
        (lambda s, v: add_fence_scsi(s, "n1", "n2", options={"devices": s[0]["disk"], "key": "1"}), "has key: omit it"),
    ],
)
def test_each_mistake_with_fence_scsi_is_reported(change: Change, said: str) -> None:
    servers, values = on_shared_disk()
    change(servers, values)
    assert said in "\n".join(str(problem) for problem in problems(servers, values))


@pytest.mark.parametrize(("servers", "values"), [good("vote"), on_disk()], ids=["streaming", "drbd"])
def test_fence_scsi_is_refused_without_a_shared_disk(servers: list[dict[str, Any]], values: dict[str, Any]) -> None:
    add_fence_scsi([one | {"disk": one.get("disk")} for one in servers], "n1", "n2")
    found = [str(problem) for problem in problems(servers, values)]
    assert len(found) == 2
    assert all("fence_scsi is for pgha_storage: shared" in one for one in found)


def test_pacemaker_accepts_strict() -> None:
    servers, values = good("vote")
    values.update(stack="pacemaker", replication_mode="strict")
    assert problems(servers, values) == []


def test_a_wrong_failover_priority_is_a_problem_of_the_inventory() -> None:
    servers, values = good("vote")
    servers[0]["failover_priority"] = "high"
    assert ["pgha_failover_priority" in str(one) for one in problems(servers, values)] == [True]
