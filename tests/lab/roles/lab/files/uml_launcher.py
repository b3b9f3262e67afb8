# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Launches User Mode Linux for a lab server with its own kernel. It is PID 1 of the server's container.

It bridges the container's interfaces to the guest, boots the guest, boots it again on a reboot, and exits when it
powers off. Killing this process kills everything in the container, which simulates a power cut.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import shutil
import signal
import socket
import struct
import subprocess
import sys
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

LAB = Path("/lab")
CONTROL = Path("/run/uml")
SHUTDOWN_SIGNAL = signal.SIGRTMIN + 4
"""The power button's signal, the same that systemd as PID 1 treats as "power off"."""

# The header and maximum text length of a request to User Mode Linux's management console.
CONSOLE_MAGIC = 0xCAFEBABE
CONSOLE_VERSION = 2
CONSOLE_TEXT = 512
CONSOLE_SECONDS = 2.0

# Kernel messages. Any other ending, such as a panic or a sysrq reset, counts as a reboot.
BOOTED = "VFS: Mounted root"
ENDINGS = ("reboot: Power down", "reboot: System halted")
TAIL_BYTES = 4096
LARGE_JOURNAL = 16 * 2**20


@dataclass(frozen=True)
class Interface:
    """A network interface that podman gives the container and that is passed on to the guest."""

    name: str
    address: str
    mac: str


@dataclass(frozen=True)
class Disk:
    """An additional disk. A shared one is stored in a directory that other servers mount too."""

    name: str
    megabytes: int
    shared: bool

    @property
    def path(self) -> Path:
        """The file that holds it."""
        return LAB / ("shared" if self.shared else "own") / f"{self.name}.img"


def disk_of(text: str) -> Disk:
    """Read ``NAME:MEGABYTES:own`` or ``NAME:MEGABYTES:shared``."""
    name, megabytes, sharing = text.split(":")
    return Disk(name, int(megabytes), sharing == "shared")


def interfaces_of(addresses: str) -> list[Interface]:
    """Return the interfaces from ``ip -j address show``."""
    interfaces = []
    for item in json.loads(addresses):
        inet = [entry for entry in item.get("addr_info", []) if entry["family"] == "inet"]
        if item["ifname"].startswith("eth") and inet:
            interfaces.append(Interface(item["ifname"], f"{inet[0]['local']}/{inet[0]['prefixlen']}", item["address"]))
    return sorted(interfaces, key=lambda interface: interface.name)


def gateway_of(routes: str) -> str:
    """Return the default gateway from ``ip -j route show default dev eth0``; empty if there is none."""
    return next((str(route["gateway"]) for route in json.loads(routes) if "gateway" in route), "")


def bridge_batch(interface: Interface) -> list[str]:
    """Return the ip commands that bridge a container interface to the guest.

    The guest takes over the MAC address. The container's side needs another one, because a bridge does not forward
    frames addressed to one of its own ports.
    """
    tap, bridge = f"tap-{interface.name}", f"br-{interface.name}"
    return [
        f"address flush dev {interface.name}",
        f"link set dev {interface.name} address 06{interface.mac[2:]}",
        f"link add name {bridge} type bridge stp_state 0 forward_delay 0 mcast_snooping 0",
        f"tuntap add dev {tap} mode tap",
        f"link set dev {interface.name} master {bridge}",
        f"link set dev {tap} master {bridge}",
        *(f"link set dev {device} addrgenmode none" for device in (bridge, tap)),
        *(f"link set dev {device} up" for device in (interface.name, tap, bridge)),
    ]


def guest_batch(interfaces: Sequence[Interface], gateway: str) -> list[str]:
    """Return the ip commands that give the guest the interface names and addresses that a container would have."""
    lines = ["link set dev lo up"]
    for number, interface in enumerate(interfaces):
        lines += [
            f"link set dev vec{number} name {interface.name}",
            f"address add {interface.address} brd + dev {interface.name}",
            f"link set dev {interface.name} up",
        ]
    return [*lines, *([f"route add default via {gateway}"] if gateway else [])]


def kernel_argv(name: str, memory: int, interfaces: Sequence[Interface], disks: Sequence[Disk]) -> list[str]:
    """Return the command that boots the guest.

    Without gro, bulk traffic such as DRBD's is a hundred times slower. Without noreboot, the kernel would restart
    itself while processes of the previous boot still exist. Creating 500 legacy terminals would double the boot time.
    With seccomp, programs start four times faster than with ptrace, the fallback on hosts that forbid it.
    With nowayout, which this kernel defaults to, the watchdog would reset the guest after a clean stop of sbd.
    """
    return [
        *(f"{LAB}/base/linux", "umid=guest", f"uml_dir={CONTROL}", f"mem={memory}M"),
        *("root=/dev/ubda", "rw", f"ubd0={LAB}/own/root.cow,{LAB}/base/root.img"),
        *(
            f"ubd{number}{'c' if disk.shared else ''}={disk.path},,{disk.name}"
            for number, disk in enumerate(disks, start=1)
        ),
        *(
            f"vec{number}:transport=tap,ifname=tap-{interface.name},mac={interface.mac},depth=128,gro=1"
            for number, interface in enumerate(interfaces)
        ),
        *("con=null", "con0=null,fd:1", "con1=null,fd:1", f"hostfs={LAB}/guest"),
        *(f"systemd.hostname={name}", "audit=0", "panic=1", "noreboot", "pty.legacy_count=0", "seccomp=auto"),
        "softdog.nowayout=0",
    ]


def powered_off(output: str) -> bool:
    """Return whether the console output shows a power-off rather than a reboot.

    :raises RuntimeError: the guest never mounted its root file system, so another attempt would fail too.
    """
    if BOOTED not in output:
        raise RuntimeError("the guest did not boot")
    return any(ending in output[-TAIL_BYTES:] for ending in ENDINGS)


def send_to_console(command: str) -> None:
    """Send a command to the guest's management console; do nothing if it is not listening yet."""
    text = command.encode()
    request = struct.pack(f"=III{CONSOLE_TEXT}s", CONSOLE_MAGIC, CONSOLE_VERSION, len(text), text)
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as console, contextlib.suppress(OSError):
        console.bind("")
        console.settimeout(CONSOLE_SECONDS)
        console.sendto(request, str(CONTROL / "guest/mconsole"))
        console.recv(3 * 4 + CONSOLE_TEXT)


def press_button(_number: int, _frame: Any) -> None:
    """Forward the power button as Ctrl-Alt-Del, which the guest's systemd maps to "power off"."""
    send_to_console("cad")


def run(*argv: str, stdin: str = "") -> str:
    """Run a command and return its output."""
    return subprocess.run(argv, input=stdin, stdout=subprocess.PIPE, text=True, check=True).stdout


def batch(lines: Iterable[str]) -> str:
    """Return lines as ``ip -batch`` reads them."""
    return "".join(f"{line}\n" for line in lines)


def pin_to_cpu(number: int) -> None:
    """Pin this process and its children to one CPU.

    The guest's kernel and programs are host processes, and every guest system call switches between two of them. Across
    CPUs each switch needs a wake-up, which is several times slower.

    :param number: this machine's index in the lab, which spreads the machines over the CPUs.
    """
    processors = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, {processors[number % len(processors)]})


def make_disk(disk: Disk) -> None:
    """Create a disk file unless it exists. Several servers may create a shared one concurrently."""
    descriptor = os.open(disk.path, os.O_RDWR | os.O_CREAT, 0o600)
    try:
        if os.fstat(descriptor).st_size == 0:
            os.ftruncate(descriptor, disk.megabytes * 2**20)
    finally:
        os.close(descriptor)


def prepare_guest(name: str) -> list[Interface]:
    """Bridge the container's interfaces, and write the guest's name and network configuration."""
    interfaces = interfaces_of(run("ip", "-j", "address", "show"))
    gateway = gateway_of(run("ip", "-j", "route", "show", "default", "dev", "eth0"))
    guest = LAB / "guest"
    (guest / "network").write_text(batch(guest_batch(interfaces, gateway)))
    for directory in ("root", "root/.ssh"):
        (guest / "root" / directory).chmod(0o700)
    (guest / "root/etc/hostname").write_text(f"{name}\n")
    shutil.copyfile("/etc/resolv.conf", guest / "root/etc/resolv.conf")
    run("ip", "-batch", "-", stdin=batch(line for interface in interfaces for line in bridge_batch(interface)))
    return interfaces


def run_guest(argv: Sequence[str], journal: Path) -> str:
    """Boot the guest, reap orphans while it runs, and return its console output."""
    with journal.open("ab") as console:
        begin = console.seek(0, os.SEEK_END)
        kernel = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=console, stderr=console)
    while os.waitpid(-1, 0)[0] != kernel.pid:
        pass
    # Leftover guest processes would keep running on the host with the disks open.
    with contextlib.suppress(ProcessLookupError):
        os.kill(-1, signal.SIGKILL)
    with contextlib.suppress(ChildProcessError):
        while True:
            os.waitpid(-1, 0)
    with journal.open("rb") as console:
        console.seek(begin)
        return console.read().decode(errors="replace")


def main() -> int:
    """Run the guest until it powers off."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--memory", type=int, required=True)
    parser.add_argument("--number", type=int, required=True)
    parser.add_argument("--disk", type=disk_of, action="append", default=[])
    options = parser.parse_args()
    name = socket.gethostname()
    signal.signal(SHUTDOWN_SIGNAL, press_button)
    pin_to_cpu(options.number)
    journal = LAB / "journal/console.log"
    if journal.exists() and journal.stat().st_size > LARGE_JOURNAL:
        journal.rename(journal.with_suffix(".old"))
    (LAB / "own").mkdir(exist_ok=True)
    for disk in options.disk:
        make_disk(disk)
    argv = kernel_argv(name, options.memory, prepare_guest(name), options.disk)
    os.environ["TMPDIR"] = f"{LAB}/memory"
    while True:
        # A PID file left by a power cut could make the kernel mistake another process for a running instance.
        shutil.rmtree(CONTROL, ignore_errors=True)
        if powered_off(run_guest(argv, journal)):
            return 0


if __name__ == "__main__":
    sys.exit(main())
