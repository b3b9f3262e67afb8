# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ordinary spellings give the canonical value, and ambiguous ones are not guessed at."""

import ipaddress
from typing import Any

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.pgha.cluster.plugins.filter.configuration import normalise
from ansible_collections.pgha.cluster.plugins.module_utils.common.text import spellings
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.schema import VARIABLES
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.conf_file import canonical_settings
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS
from hypothesis import given
from hypothesis import strategies as st

DEVICE = {"name": "fence-n1", "agent": "fence_ipmilan", "level": 2, "options": {"ip": "10.0.2.111"}}
SERVICE = {"unit": "nginx", "packages": ["nginx"], "directory": "/srv/www"}
SPELLINGS: list[tuple[str, Any, list[Any]]] = [
    ("firewall", False, ["no", "False", " OFF ", "0", 0, "n", None, ""]),
    ("firewall", True, ["yes", "True", "on\n", "1", 1]),
    ("keep_copy", True, [None, "", "YES"]),
    ("stack", "pacemaker", ["Pacemaker", " PACEMAKER ", "pacemaker\n"]),
    ("replication_mode", "sync", [None, "", "Sync"]),
    ("target", "n2", ["N2", " n2 ", ["n2"], "[n2]"]),
    ("target", "", [None, " ", []]),
    ("relay_port", 5434, ["5434", " 5434 ", 5434.0]),
    ("clone_max_rate", 2048, ["2048", "2048k", "2M", "2 MB/s"]),
    ("accept", ["restart", "long_transaction"], ["restart,long_transaction", "Restart long-transaction"]),
    ("accept", [], [None, "", "[]", [None]]),
    ("ping_targets", ["10.0.0.1"], ["10.0.0.1", " 10.0.0.1 ", ["10.0.0.1/24"], ["10.0.0.1", None]]),
    ("ping_targets", ["10.0.0.1", "10.0.0.2"], ["10.0.0.1, 10.0.0.2", "10.0.0.1 10.0.0.2", "[10.0.0.1,10.0.0.2]"]),
    ("ping_targets", ["fd00::1"], ["FD00:0:0:0:0:0:0:0001", "[fd00::1]"]),
    ("client_networks", ["10.0.0.0/8"], ["10.0.0.0/255.0.0.0", "10.0.0.0 255.0.0.0", [["10.1.2.3/8"]]]),
    ("client_networks", ["10.0.0.5/32", "fd00::5/128"], [["10.0.0.5", "FD00::5"]]),
    ("client_networks", ["0.0.0.0/0"], ["0.0.0.0/0.0.0.0"]),
    ("networks", {"public": "10.0.0.0/24"}, [{"Public": "10.0.0.11/255.255.255.0", "management": None}]),
    ("virtual_addresses", {"write": "10.0.0.100"}, [{"write": "10.0.0.100/24"}, '{"write": ["10.0.0.100/32"]}']),
    ("addresses", {"public": "fd00::11"}, [{"public": "FD00::0011/64"}, {"public": "[fd00::11]"}]),
    ("fence_devices", [], [None, ""]),
    (
        "fence_devices",
        [DEVICE],
        [DEVICE, [{**DEVICE, "level": "2", "secrets": None, "options": {"IP": "10.0.2.111/24 ", "plug": None}}]],
    ),
    ("poolers", [{"host": "p", "port": 6432, "password": " a "}], [{"host": "p ", "port": "6432", "password": " a "}]),
    ("hooks", {}, [None, {"mail": None}, []]),
    ("hooks", {"command": "tell 'a b'", "mail": "a@x, b@x"}, [{"command": ["tell", "a b"], "mail": ["a@x", "b@x"]}]),
    ("service", SERVICE, [{"unit": "nginx.service", "packages": "nginx", "directory": "/srv/www/"}]),
    ("service", "", [None, {}]),
    ("postgresql_settings", {"datestyle": "iso, mdy"}, [{"DateStyle": ["iso", "mdy"]}, '{"datestyle": "iso, mdy"}']),
    ("postgresql_settings", {}, [None, []]),
]


@pytest.mark.parametrize(("name", "clean", "others"), SPELLINGS)
def test_every_spelling_gives_the_clean_value(name: str, clean: Any, others: list[Any]) -> None:
    for written in (clean, *others):
        assert repr(normalise(written, name)) == repr(clean), written


@pytest.mark.parametrize(
    ("name", "written"),
    [
        ("client_networks", ["10.0.0.5/0.0.0.0"]),
        ("client_networks", ["10.0.0.0/0.0.0.255"]),
        ("client_networks", ["10.0.0.0/255.0.255.0"]),
        ("client_networks", ["010.0.0.0/8"]),
        ("ping_targets", ["10.0.0.0/24"]),
        ("networks", {"public": "10.0.0.0"}),
        ("addresses", {"public": "10.0.0.1", "Public": "10.0.0.2"}),
        ("relay_port", True),
        ("clone_max_rate", "10Mb"),
    ],
)
def test_an_ambiguous_value_is_left_for_validation(name: str, written: Any) -> None:
    assert canonical(name, written) == written


@pytest.mark.parametrize(
    ("name", "written"), [("keep_copy", "flase"), ("thorough", 2), ("stack", None), ("rebuild", "x")]
)
def test_an_invalid_boolean_or_keyword_names_its_variable(name: str, written: Any) -> None:
    with pytest.raises(AnsibleFilterError, match=f"for pgha_{name}\\."):
        normalise(written, name)


def test_the_keywords_are_those_that_validation_knows() -> None:
    assert set(VARIABLES["stack"].choices) == set(STACKS)
    assert set(VARIABLES["replication_mode"].choices) == {
        mode for stack in STACKS.values() for mode in stack.inventory_rules.modes
    }


@given(st.ip_addresses(), st.data())
def test_all_spellings_of_a_network_agree(
    ip: ipaddress.IPv4Address | ipaddress.IPv6Address, data: st.DataObject
) -> None:
    net = ipaddress.ip_network((ip.packed, data.draw(st.integers(1, ip.max_prefixlen))), strict=False)
    for written in (net.with_netmask, net.exploded.upper(), f" {ip}/{net.prefixlen}\n"):
        assert spellings.network(written) == str(net)


YAML = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text() | st.dates(),
    lambda inner: (
        st.lists(inner, max_size=3) | st.dictionaries(st.sampled_from([*DEVICE, *SERVICE, "ip", 1]), inner, max_size=3)
    ),
    max_leaves=6,
)


@given(YAML)
def test_no_yaml_value_crashes_before_validation_can_name_it(value: Any) -> None:
    assert len([canonical(name, value) for name in VARIABLES]) == len(VARIABLES)


def test_the_later_of_two_spellings_of_a_setting_wins() -> None:
    assert canonical_settings({"work_mem": "1MB", "Work_Mem": "2MB"}) == {"work_mem": "2MB"}
