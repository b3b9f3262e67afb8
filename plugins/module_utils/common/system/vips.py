# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds, announces and removes VIPs."""

from __future__ import annotations

import contextlib
import ipaddress
import json
import socket
import struct
import threading
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Protocol

from ..errors import PghaError
from ..runner import Runner, output_of

IP_SECONDS = 5.0
ANNOUNCEMENT_PAUSES = (0.0, 0.2, 0.8, 1.0, 1.0)
ETHERTYPE_ARP, BROADCAST = 0x0806, b"\xff" * 6


class Address(Protocol):
    """A VIP."""

    @property
    def ip(self) -> str: ...
    @property
    def prefix(self) -> int: ...
    @property
    def kind(self) -> str: ...


def interfaces_of(listing: str, address: str) -> dict[str, int]:
    """Return each interface that has the address, with its prefix length, from ``ip -j addr show``."""
    return {
        str(link["ifname"]): int(one["prefixlen"])
        for link in json.loads(listing)
        for one in link.get("addr_info", [])
        if _same(one.get("local", ""), address)
    }


def interface_of(listing: str, address: str) -> str:
    """Return the interface that has the address; an empty string if none does."""
    return next(iter(interfaces_of(listing, address)), "")


def advertisement(ip: str, hardware: str) -> bytes:
    """Return an IPv6 neighbour advertisement (RFC 4861, 4.4) without its checksum.

    It has type 136, the override flag, the target address, and the link-layer address as its only option.
    """
    location = bytes.fromhex(hardware.replace(":", ""))
    return b"\x88\0\0\0\x20\0\0\0" + ipaddress.IPv6Address(ip).packed + b"\x02\x01" + location


def gratuitous_arp(ip: str, hardware: str) -> list[bytes]:
    """Return an ARP request and an ARP reply for the address (RFC 5227, 3), because some neighbours heed only one."""
    location, address = bytes.fromhex(hardware.replace(":", "")), socket.inet_aton(ip)
    return [
        struct.pack("!HHBBH6s4s6s4s", 1, 0x0800, 6, 4, operation, location, address, target, address)
        for operation, target in ((1, BROADCAST), (2, location))
    ]


def announce(ip: str, interface: str) -> None:
    """Tell the neighbours repeatedly. One that misses it uses the old node until its cache expires."""
    for pause in ANNOUNCEMENT_PAUSES:
        time.sleep(pause)
        with contextlib.suppress(OSError, ValueError):
            hardware = Path(f"/sys/class/net/{interface}/address").read_text(encoding="ascii").strip()
            if ":" in ip:
                with socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6) as raw:
                    raw.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
                    raw.bind((ip, 0))
                    raw.sendto(advertisement(ip, hardware), ("ff02::1", 0, 0, socket.if_nametoindex(interface)))
                continue
            with (
                socket.socket(type=socket.SOCK_DGRAM) as own,
                socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as raw,
            ):
                # This fails once the node has given the address up again.
                own.bind((ip, 0))
                for packet in gratuitous_arp(ip, hardware):
                    raw.sendto(packet, (interface, ETHERTYPE_ARP, 0, 0, BROADCAST))


def _same(one: str, other: str) -> bool:
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(one) == ipaddress.ip_address(other)
    return False


class InterfaceVips:
    """The VIPs on this node's interface.

    :param node_address: this node's address in the client network; the VIPs are added to its interface.
    """

    def __init__(self, addresses: Sequence[Address], node_address: str, runner: Runner) -> None:
        self._addresses, self._node_address, self._runner = tuple(addresses), node_address, runner

    def set(self, kinds: frozenset[str], keep: frozenset[str] = frozenset()) -> list[str]:
        """Hold exactly the VIPs of these kinds, and return the changes. Blocks briefly.

        VIPs are removed before others are added.

        :param keep: kinds that may stay if they are already present.
        """
        listing = self._ip("-j", "addr", "show")
        # Search every interface: the node's own address, which identifies the usual one, may be gone.
        interfaces = {one.ip: interfaces_of(listing, one.ip) for one in self._addresses}
        done = []
        for one in self._addresses:
            if one.kind not in kinds | keep:
                # Use the actual prefix: the VIP may have been added manually, or its prefix reconfigured since.
                for location, prefix in interfaces[one.ip].items():
                    self.change(one.ip, prefix, location, take=False)
                    done.append(f"removed VIP {one.ip}")
        interface = interface_of(listing, self._node_address)
        for one in self._addresses:
            if one.kind in kinds and not interface and not interfaces[one.ip]:
                raise PghaError(f"No interface has {self._node_address}.", next_step="bring the client network up")
            if one.kind in kinds and interface and interface not in interfaces[one.ip]:
                self.change(one.ip, one.prefix, interface, take=True)
                done.append(f"added VIP {one.ip}")
        return done

    def held(self) -> list[str]:
        """Return the kinds of VIP that this node has."""
        listing = self._ip("-j", "addr", "show") if self._addresses else ""
        return [one.kind for one in self._addresses if interface_of(listing, one.ip)]

    def change(self, ip: str, prefix: int, interface: str, *, take: bool) -> None:
        """Add and announce one address, or remove it."""
        ipv6 = ipaddress.ip_address(ip).version == 6
        # Skip duplicate address detection, which costs time and proves less than a promotion. Deprecate the VIP, or
        # Linux would use it, the newest IPv6 address, as the source address, which the peer does not accept.
        more = ["nodad", "preferred_lft", "0"] if ipv6 and take else []
        self._ip("addr", "add" if take else "del", f"{ip}/{prefix}", "dev", interface, *more)
        if take:
            self._start_announcing(ip, interface)

    def announce_again(self) -> None:
        """Announce the VIPs that this node has, because another one may have answered for them."""
        listing = self._ip("-j", "addr", "show")
        for one in self._addresses:
            if interface := interface_of(listing, one.ip):
                self._start_announcing(one.ip, interface)

    def _start_announcing(self, ip: str, interface: str) -> None:
        threading.Thread(target=announce, args=(ip, interface), name="announce", daemon=True).start()

    def _ip(self, *arguments: str) -> str:
        return output_of(["ip", *arguments], "A VIP could not be changed.", timeout=IP_SECONDS, runner=self._runner)
