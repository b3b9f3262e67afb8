# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validating a lab, and planning its creation and removal."""

import ipaddress
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.parse import Container
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.plan import (
    Observed,
    ServerTemplate,
    absent_plan,
    collisions,
    create_argv,
    differences,
    drop_plan,
    lab_problems,
    present_plan,
)
from ansible_collections.pgha.cluster.tests.support.fakes.labs import server, some_lab

LAB = some_lab()
NAMES = [one.name for one in LAB.servers]
TEMPLATE = ServerTemplate("image", "crun", 1024)
NOTHING = Observed(containers={}, bmc_addresses=None, power={}, bmc={})
ALL_ADDRESSES = frozenset(one.bmc_address for one in LAB.servers)
CONTAINERS = {LAB.container(one): Container(LAB.container(one), "id") for one in LAB.servers}


def complete(**changes: Any) -> Observed:
    """Return the state of a complete lab, with changes."""
    values: dict[str, Any] = {
        "containers": CONTAINERS,
        "bmc_addresses": ALL_ADDRESSES,
        "power": dict.fromkeys(NAMES, ("on",)),
        "bmc": dict.fromkeys(NAMES, "on"),
    }
    return Observed(**values | changes)


def todo(observed: Observed) -> list[str]:
    """Return the titles of the steps."""
    return [step.title for step in present_plan(LAB, observed, TEMPLATE)]


def test_without_a_management_network_the_bmcs_are_in_the_public_one() -> None:
    servers = [{"name": "db1", "addresses": {"public": "10.78.0.11"}, "bmc_address": "10.78.0.111"}]
    assert lab_problems(some_lab(networks={"public": "10.78.0.0/24"}, servers=servers)) == []


@pytest.mark.parametrize("name", ["", "Demo", "1lab", "my-lab", "abcdefghijkl", "a/b", "..", "demo\n"])
def test_a_name_that_would_break_an_interface_or_a_path(name: str) -> None:
    assert any("lab_name" in problem for problem in lab_problems(some_lab(name)))


@pytest.mark.parametrize(
    ("changes", "problem"),
    [
        ({"release": "sid"}, "lab_release 'sid'"),
        ({"servers": []}, "no servers"),
        ({"networks": {"public": "10.999.0.0/24"}}, "is not an IPv4 network"),
        ({"networks": {"public": "10.78.0.1/24"}}, "is not an IPv4 network"),
        ({"networks": {"public": "10.78.0.0/16", "replication": "10.78.1.0/24"}}, "overlap"),
        ({"servers": [server("n1", 11), server("n1", 12)]}, "two servers are named n1"),
        ({"servers": [server("N_1", 11)]}, "'N_1' is not a valid server name"),
        ({"servers": [server("n1", 11), server("n2", 11)]}, "10.78.0.11 is used twice: by n1 (public) and by n2"),
        ({"servers": [server("n1", 1)]}, "10.78.0.1 is used twice: by this host"),
        (
            {"servers": [server("n1", 11) | {"addresses": {"public": "10.79.0.11"}}]},
            "not a usable address of 10.78.0.0",
        ),
        ({"servers": [server("n1", 11) | {"addresses": {"public": "10.78.0.255"}}]}, "not a usable address"),
        ({"servers": [server("n1", 11) | {"addresses": {"public": "n1"}}]}, "'n1' is not an IPv4 address"),
        ({"servers": [server("n1", 11) | {"addresses": {"backup": "10.78.0.11"}}]}, "not a network of the lab"),
        ({"servers": [server("n1", 11) | {"bmc_address": "10.78.0.50"}]}, "10.78.0.50 of n1's BMC is not a usable"),
    ],
)
def test_invalid_settings_are_reported(changes: dict[str, Any], problem: str) -> None:
    assert [text for text in lab_problems(some_lab(**changes)) if problem in text]


@pytest.mark.parametrize("route", ["10.78.1.0/24", "10.78.1.128/25", "10.0.0.0/8"])
def test_a_subnet_is_taken_by_any_overlapping_route(route: str) -> None:
    assert any(f"route to {route}" in text for text in collisions(LAB, [], [ipaddress.IPv4Network(route)], {}))


def test_a_subnet_of_a_podman_network_is_taken_unless_it_is_our_own() -> None:
    taken = [ipaddress.IPv4Network("10.78.0.0/16")]
    assert len(collisions(LAB, [], [], {"podman": taken})) == 3
    assert collisions(LAB, [], [], {"pgha-demo-public": [ipaddress.IPv4Network("10.78.0.0/24")]}) == []


def test_differences_from_an_existing_lab_are_reported() -> None:
    assert differences(LAB, LAB) == []
    assert differences(LAB, some_lab(release="trixie")) == ["its release is bookworm, not trixie"]
    assert len(differences(LAB, some_lab(prefix="10.79"))) == 2


def test_single_servers_can_be_removed() -> None:
    assert [step.title for step in drop_plan(LAB, complete(), ["n2", "n9"])] == [
        "stop the BMC of n2",
        "remove pgha-demo-n2",
        "remove the address 10.78.2.112",
    ]
    assert drop_plan(LAB, NOTHING, ["n2"]) == []


@pytest.mark.parametrize(
    ("changes", "titles"),
    [
        ({"power": {"n1": ("off",), "n2": ("on",), "v1": ("on",)}}, ["power on n1"]),
        ({"power": {"n1": ("on", "frozen"), "n2": ("on",), "v1": ("on",)}}, ["thaw n1"]),
        (
            {"power": {"n1": ("off", "cut:public"), "n2": ("on",), "v1": ("on",)}},
            ["plug n1 into public", "power on n1"],
        ),
        ({"bmc": {"n1": "silent", "n2": "on", "v1": "on"}}, ["start the BMC of n1"]),
        (
            {"bmc": {"n1": "stale", "n2": "on", "v1": "on"}},
            ["stop the outdated BMC of n1", "start the BMC of n1"],
        ),
        ({"bmc_addresses": ALL_ADDRESSES - {"10.78.2.112"}}, ["add the address 10.78.2.112 to bmc-demo"]),
    ],
)
def test_a_partial_or_broken_lab_is_repaired(changes: dict[str, Any], titles: list[str]) -> None:
    assert todo(complete(**changes)) == titles


def test_with_runc_each_server_has_a_top_level_cgroup() -> None:
    """Under podman's parent cgroup all servers together would have the CPU weight of one host session."""

    argv = {
        runtime: create_argv(LAB, LAB.servers[0], ServerTemplate("image", runtime, 2048))
        for runtime in ("runc", "crun")
    }
    assert argv["runc"][argv["runc"].index("--cgroup-parent") + 1] == "/"
    assert "--cgroup-parent" not in argv["crun"]


@pytest.mark.parametrize(
    ("release", "runtime", "mounts"), [("forky", "runc", True), ("forky", "crun", False), ("trixie", "runc", False)]
)
def test_only_a_systemd_without_cgroup_v1_mounts_the_unified_hierarchy(release, runtime, mounts):
    argv = create_argv(replace(LAB, release=release), LAB.servers[0], ServerTemplate("image", runtime, 1024))
    assert ("mount -t cgroup2" in argv[-1]) is mounts


def test_a_partial_lab_is_removed() -> None:
    partial = Observed(
        containers={"pgha-demo-n1": Container("pgha-demo-n1", "id")}, bmc_addresses=frozenset(), power={}, bmc={}
    )
    assert [step.title for step in absent_plan(LAB, partial)] == ["remove pgha-demo-n1", "remove bmc-demo"]
    assert absent_plan(LAB, NOTHING) == []


def test_bmcs_are_stopped_before_their_servers_are_removed() -> None:
    titles = [step.title for step in absent_plan(LAB, complete())]
    assert titles[:3] == [f"stop the BMC of {name}" for name in NAMES]
    assert titles[-1] == "remove bmc-demo"
