# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A link with a delay between two labs. The kernel has no netem, so the packets pass a TUN device and this process.

Run as a program, with the device's name and the delay of one direction in seconds.
"""

import collections
import contextlib
import fcntl
import os
import select
import struct
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from .lab import run, wait_until

ROUND_TRIP_SECONDS = 0.030
TUNSETIFF, TUNSETOFFLOAD = 0x400454CA, 0x400454D0
FLAGS = 0x0001 | 0x1000 | 0x4000
"""IFF_TUN, IFF_NO_PI and IFF_VNET_HDR."""
OFFLOADS = 0x01 | 0x02
"""Checksums and TCP segmentation, so that one packet carries up to 64 kB."""


def _must(command: str) -> None:
    answer = run(command.split(), timeout=30)
    assert answer.rc == 0, f"{command}: {answer.stderr}"


@contextlib.contextmanager
def between(first: str, second: str, round_trip: float = ROUND_TRIP_SECONDS) -> Iterator[None]:
    """Route between the labs of two prefixes, without NAT."""
    table = first.replace(".", "")
    device, undo = f"pgha-wan{table}", []
    argv = [sys.executable, "-m", __name__, device, str(round_trip / 2)]
    with subprocess.Popen(argv, env={**os.environ, "PYTHONPATH": os.pathsep.join(filter(None, sys.path))}) as process:
        try:
            wait_until(Path("/sys/class/net", device).exists, 30, "the TUN device exists")
            _must(f"ip link set {device} txqueuelen 10000 up")
            _must(f"ip route add default dev {device} table {table}")
            rules = [f"ip rule {{}} iif {device} lookup main priority 100"]
            # This machine's own replies would come back from the device with a local source, and be dropped.
            rules.append(f"ip rule {{}} iif lo from {first}.0.0/16 lookup main priority 100")
            for source, target in ((first, second), (second, first)):
                rules.append(f"ip rule {{}} from {source}.0.0/16 to {target}.0.0/16 lookup {table} priority 101")
                networks = f"-s {source}.0.0/16 -d {target}.0.0/16"
                rules += [f"iptables -t raw {{}} {chain} {networks} -j NOTRACK" for chain in ("PREROUTING", "OUTPUT")]
                rules.append(f"iptables {{}} FORWARD {networks} -j ACCEPT")
            for rule in rules:
                verbs = ("add", "del") if rule.startswith("ip ") else ("-I", "-D")
                # A killed run may have left it.
                run(rule.format(verbs[1]).split(), timeout=30)
                _must(rule.format(verbs[0]))
                undo.append(rule.format(verbs[1]))
            Path(f"/proc/sys/net/ipv4/conf/{device}/rp_filter").write_text("0", encoding="ascii")
            yield
        finally:
            process.kill()
            for command in undo:
                _must(command)


def _forward(name: str, delay: float) -> None:
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), FLAGS))
    fcntl.ioctl(device, TUNSETOFFLOAD, OFFLOADS)
    queue: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        if select.select([device], [], [], max(queue[0][0] - time.monotonic(), 0) if queue else None)[0]:
            queue.append((time.monotonic() + delay, os.read(device, 1 << 17)))
        while queue and queue[0][0] <= time.monotonic():
            with contextlib.suppress(OSError):
                os.write(device, queue.popleft()[1])


if __name__ == "__main__":
    _forward(sys.argv[1], float(sys.argv[2]))
