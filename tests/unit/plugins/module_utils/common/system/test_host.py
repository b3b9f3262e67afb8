# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packages and services, as dpkg and systemd list them."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.system import host

SHOWN = """\
Id=corosync.service
UnitFileState=enabled

Id=dbus.service
UnitFileState=static

Id=user@0.service
UnitFileState=

UnitFileState=enabled
Id=pgha-rules.service
"""


def test_a_removed_but_unpurged_package_is_not_installed() -> None:
    listed = "installed:corosync config-files:pacemaker installed:libc6 half-installed:dlm "
    assert host.installed(listed) == ["corosync", "libc6"]
    assert host.installed("") == []


SHOWN_ADDRESSES = """[{}, {"ifindex": 2, "addr_info": [{"local": "10.0.0.11", "prefixlen": 24}, {"family": "inet6"}]},
    {"ifindex": 3, "addr_info": [{"local": "192.0.2.11", "prefixlen": 24}]}, {"ifindex": 4, "addr_info": []}]"""


@pytest.mark.parametrize(("moving", "files"), [("10.0.0.100", ["10-netplan-eth0.network"]), ("10.9.9.9", [])])
def test_the_networkd_files_of_a_vip_are_found(moving: str, files: list[str]) -> None:
    links = {
        2: "ADMIN_STATE=configured\nNETWORK_FILE=/run/systemd/network/10-netplan-eth0.network\n",
        3: "NETWORK_FILE=/x\n",
    }
    assert host.network_files(links, SHOWN_ADDRESSES, [moving]) == files
    assert host.network_files({}, SHOWN_ADDRESSES, [moving]) == []


@pytest.mark.parametrize(
    ("options", "group"),
    [
        ("rw,nosuid,nodev,noexec,relatime", ""),
        ("rw,hidepid=off", ""),
        ("rw,relatime,hidepid=invisible", "0"),
        ("rw,relatime,gid=105,hidepid=2", "105"),
    ],
)
def test_the_hidepid_group_is_found(options: str, group: str) -> None:
    mounts = f"sysfs /sys sysfs rw 0 0\nproc /proc proc rw,gid=9,hidepid=1 0 0\nproc /proc proc {options} 0 0\n"
    assert host.sees_processes(mounts + "proc /srv/proc proc rw,hidepid=2 0 0\n") == group


def test_only_active_and_enabled_services_count_as_running() -> None:
    assert host.running(SHOWN) == ["corosync.service", "pgha-rules.service"]
    assert host.running("") == []
