# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The VIP observer: sends ARP requests for each address and records every node that replies.

The nodes' own configuration would be seconds old; two ARP replies are what actually breaks a client. Needs root and a
local address on that network.

Only replies to the same request show that two nodes hold an address at once. So the requests are ARP probes (RFC 5227),
whose replies differ from those to this machine's kernel and from the announcement of a node that has just taken over.
"""

import argparse
import errno
import signal
import socket
import struct
import subprocess
import time
from collections.abc import Iterable, Sequence
from ipaddress import IPv4Address
from pathlib import Path
from types import FrameType

from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import to_line

from .records import Holding

ETHERTYPE_ARP = 0x0806
REQUEST, REPLY = 1, 2
BROADCAST, NO_ADDRESS = b"\xff" * 6, bytes(4)
FRAME = struct.Struct("!6s6sH HHBBH 6s4s6s4s")


def question(hardware: bytes, wanted: str) -> bytes:
    """Return an ARP probe for an address."""
    header = (BROADCAST, hardware, ETHERTYPE_ARP, 1, 0x0800, 6, 4, REQUEST)
    return FRAME.pack(*header, hardware, NO_ADDRESS, bytes(6), IPv4Address(wanted).packed)


def answer(frame: bytes) -> tuple[str, str] | None:
    """Return the IP and MAC address in a reply to a probe, or None for any other frame."""
    if len(frame) < FRAME.size:
        return None
    fields = FRAME.unpack(frame[: FRAME.size])
    ethertype, (operation, hardware, address, _asker, target) = fields[2], fields[7:]
    if ethertype != ETHERTYPE_ARP or operation != REPLY or target != NO_ADDRESS:
        return None
    return str(IPv4Address(address)), hardware.hex(":")


def interface_to(address: str) -> str:
    """Return this machine's interface toward an address."""
    words = subprocess.run(
        ["ip", "-o", "route", "get", address], capture_output=True, text=True, check=True
    ).stdout.split()
    return words[words.index("dev") + 1]


class Wire:
    """One network: sends ARP requests and collects the replies."""

    def __init__(self, interface: str) -> None:
        self.interface = interface
        self._open()

    def _open(self) -> None:
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETHERTYPE_ARP))
        self.socket.bind((self.interface, ETHERTYPE_ARP))
        self.hardware: bytes = self.socket.getsockname()[4]

    def ask(self, addresses: Iterable[str], seconds: float) -> dict[str, set[str]]:
        """Return the MAC addresses that replied for each address within this time."""
        found: dict[str, set[str]] = {address: set() for address in addresses}
        end = time.monotonic() + seconds
        try:
            for address in found:
                self.socket.send(question(self.hardware, address))
            while (left := end - time.monotonic()) > 0:
                self.socket.settimeout(left)
                reply = answer(self.socket.recv(2048))
                if reply and reply[0] in found:
                    found[reply[0]].add(reply[1])
        except TimeoutError:
            return found
        except OSError as gone:
            # All nodes on this network are off, so the bridge is down or gone.
            if gone.errno not in (errno.ENETDOWN, errno.ENXIO, errno.ENODEV):
                raise
            self.socket.close()
            time.sleep(max(end - time.monotonic(), 0))
            self._reopen()
        return found

    def _reopen(self) -> None:
        """Reopen the socket as soon as the network is back."""
        while True:
            try:
                self._open()
            except OSError as gone:
                self.socket.close()
                if gone.errno not in (errno.ENETDOWN, errno.ENODEV):
                    raise
                time.sleep(0.1)
            else:
                return


class Watcher:
    """Determines which nodes hold the VIPs on one network."""

    def __init__(self, servers: dict[str, str], virtual: Sequence[str]) -> None:
        self.servers = servers
        self.virtual = virtual
        self.wire = Wire(interface_to(virtual[0]))
        self.names: dict[str, str] = {}

    def poll(self, seconds: float) -> list[Holding]:
        """Query all addresses once. The nodes' own addresses map MAC addresses to names."""
        at = time.monotonic()
        found = self.wire.ask([*self.servers.values(), *self.virtual], seconds)
        for name, address in self.servers.items():
            self.names.update(dict.fromkeys(found[address], name))
        return [
            Holding(address, at, tuple(sorted(self.names.get(one, one) for one in found[address])))
            for address in self.virtual
        ]


def main() -> None:
    """Run the observer as a program."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", action="append", required=True, help="name=address on this network")
    parser.add_argument("--address", action="append", required=True, help="a VIP")
    parser.add_argument("--record", type=Path, required=True)
    parser.add_argument("--interval", type=float, default=0.25)
    parser.add_argument("--seconds", type=float, default=600.0)
    arguments = parser.parse_args()
    stopped = False

    def stop(_signal: int, _frame: FrameType | None) -> None:
        nonlocal stopped
        stopped = True

    signal.signal(signal.SIGTERM, stop)
    watcher = Watcher(dict(one.split("=", 1) for one in arguments.server), arguments.address)
    end = time.monotonic() + arguments.seconds
    with arguments.record.open("x", encoding="utf-8") as record:
        while not stopped and time.monotonic() < end:
            record.writelines(to_line(holding) for holding in watcher.poll(arguments.interval))
            record.flush()


if __name__ == "__main__":
    main()
