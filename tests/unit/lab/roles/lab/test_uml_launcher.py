# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pure parts of the User Mode Linux launcher."""

import importlib
import json
import socket
import struct
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType

import pytest

PROJECT = Path(__file__).parents[5]
ADDRESSES = json.dumps(
    [
        {"ifname": "lo", "address": "00:00:00:00:00:00", "addr_info": [{"family": "inet", "local": "127.0.0.1"}]},
        {
            "ifname": "eth1",
            "address": "02:aa:00:00:00:02",
            "addr_info": [{"family": "inet", "local": "10.78.1.11", "prefixlen": 24}, {"family": "inet6"}],
        },
        {
            "ifname": "eth0",
            "address": "02:aa:00:00:00:01",
            "addr_info": [{"family": "inet", "local": "10.78.0.11", "prefixlen": 24}],
        },
    ]
)
BOOT = "VFS: Mounted root (ext4 filesystem) on device 98:0.\n"


@pytest.fixture(scope="module")
def launcher() -> Iterator[ModuleType]:
    """Import the script."""
    sys.path.insert(0, str(PROJECT / "tests/lab/roles/lab/files"))
    yield importlib.import_module("uml_launcher")
    sys.path.pop(0)


def test_the_guest_gets_the_interfaces_of_the_container(launcher: ModuleType) -> None:
    interfaces = launcher.interfaces_of(ADDRESSES)
    assert [(interface.name, interface.address) for interface in interfaces] == [
        ("eth0", "10.78.0.11/24"),
        ("eth1", "10.78.1.11/24"),
    ]
    lines = launcher.guest_batch(interfaces, "10.78.0.1")
    assert lines.index("link set dev vec1 name eth1") < lines.index("address add 10.78.1.11/24 brd + dev eth1")
    assert lines[-1] == "route add default via 10.78.0.1"
    argv = launcher.kernel_argv("n1", 768, interfaces, [])
    assert "vec0:transport=tap,ifname=tap-eth0,mac=02:aa:00:00:00:01,depth=128,gro=1" in argv
    assert "mem=768M" in argv


def test_the_container_gives_up_its_ip_and_mac_addresses(launcher: ModuleType) -> None:
    """With a duplicate MAC address the bridge would not forward the guest's frames."""
    lines = launcher.bridge_batch(launcher.interfaces_of(ADDRESSES)[0])
    assert "address flush dev eth0" in lines
    assert "link set dev eth0 address 06:aa:00:00:00:01" in lines


def test_a_network_without_a_gateway(launcher: ModuleType) -> None:
    assert launcher.gateway_of("[]") == ""
    assert launcher.gateway_of('[{"dst": "default", "gateway": "10.78.0.1"}]') == "10.78.0.1"
    assert not [line for line in launcher.guest_batch([], "") if "route" in line]


def test_machines_are_spread_over_the_cpus(launcher: ModuleType, monkeypatch: pytest.MonkeyPatch) -> None:
    chosen: list[set[int]] = []
    monkeypatch.setattr(launcher.os, "sched_getaffinity", lambda _pid: {4, 2})
    monkeypatch.setattr(launcher.os, "sched_setaffinity", lambda _pid, processors: chosen.append(processors))
    for number in range(3):
        launcher.pin_to_cpu(number)
    assert chosen == [{2}, {4}, {2}]


def test_disks_come_in_their_order_and_a_shared_one_is_not_locked(launcher: ModuleType) -> None:
    disks = [launcher.disk_of("data:256:own"), launcher.disk_of("all:64:shared")]
    argv = launcher.kernel_argv("n1", 768, [], disks)
    assert "ubd1=/lab/own/data.img,,data" in argv
    assert "ubd2c=/lab/shared/all.img,,all" in argv


def test_a_disk_is_created_once_and_keeps_its_data(
    launcher: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(launcher, "LAB", tmp_path)
    (tmp_path / "own").mkdir()
    disk = launcher.disk_of("data:2:own")
    launcher.make_disk(disk)
    assert disk.path.stat().st_size == 2 * 2**20
    disk.path.write_bytes(b"data")
    launcher.make_disk(disk)
    assert disk.path.read_bytes() == b"data"


@pytest.mark.parametrize(
    ("words", "off"),
    [
        ("reboot: Power down\n", True),
        ("reboot: System halted\n", True),
        ("reboot: Restarting system\n", False),
        ("sysrq: Resetting\n", False),
        ("Kernel panic - not syncing: VFS\nRebooting in 1 seconds..\n", False),
    ],
)
def test_a_guest_that_powers_off_stays_off_and_any_other_end_is_a_restart(
    launcher: ModuleType, words: str, off: bool
) -> None:
    assert launcher.powered_off(BOOT + words) is off


def test_a_kernel_that_does_not_boot_is_not_retried(launcher: ModuleType) -> None:
    with pytest.raises(RuntimeError, match="did not boot"):
        launcher.powered_off("Kernel panic - not syncing: VFS: Unable to mount root fs\n")


def test_the_power_button_is_ignored_before_the_console_exists(
    launcher: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(launcher, "CONTROL", tmp_path)
    launcher.press_button(38, None)
    assert list(tmp_path.iterdir()) == []


def test_the_power_button_sends_ctrl_alt_del(
    launcher: ModuleType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(launcher, "CONTROL", tmp_path)
    (tmp_path / "guest").mkdir()
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as console:
        console.bind(str(tmp_path / "guest/mconsole"))
        received: list[bytes] = []

        def answer() -> None:
            request, origin = console.recvfrom(1024)
            received.append(request)
            console.sendto(b"ok", origin)

        kernel = threading.Thread(target=answer)
        kernel.start()
        launcher.press_button(38, None)
        kernel.join()
    magic, version, length, text = struct.unpack("=III512s", received[0])
    assert (magic, version, text[:length]) == (0xCAFEBABE, 2, b"cad")
