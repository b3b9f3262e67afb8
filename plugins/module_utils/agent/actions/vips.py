# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""VIP placement: through keepalived's track files, or by adding and removing the addresses directly.

The desired state is a pure function of the observation. Applying it changes only what differs.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import ipaddress
import json
import socket
import threading
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, Protocol

from ...common.errors import PghaError
from ...common.runner import Runner
from ..core.model import Observation, Postgres, Role
from ..core.state import holds_write_vip

IP_SECONDS = 5.0
ARPING_SECONDS = 10.0
ADVERTISEMENTS = 3
RECHECK_SECONDS = 5.0
"""A VIP that something else removed is added again after this long."""
READS_BEST, READS, READS_NOT = 100, 50, -100


class Address(Protocol):
    """A VIP."""

    @property
    def ip(self) -> str: ...
    @property
    def prefix(self) -> int: ...
    @property
    def kind(self) -> str: ...


def track_values(o: Observation) -> dict[str, int]:
    """Return the track file values: a fault (non-zero) for the write VIP, and a weight for the read VIP."""
    reads = READS_NOT
    if o.postgres is Postgres.STANDBY and o.streaming:
        reads = READS_BEST
    elif holds_write_vip(o):
        reads = READS
    return {"write": 0 if holds_write_vip(o) else 1, "read": reads}


def vips_to_hold(o: Observation) -> frozenset[str]:
    """Return the kinds of VIP that this node must hold."""
    peer_state = o.peer_state
    found = set()
    if holds_write_vip(o):
        found.add("write")
    # A standby whose heartbeat is missing or late still has the VIP, and would not announce it again.
    standby_reads = o.streaming and (peer_state is None or peer_state.postgres is Postgres.STANDBY)
    if (o.postgres is Postgres.STANDBY and o.streaming) or (holds_write_vip(o) and not standby_reads):
        found.add("read")
    return frozenset(found)


def vips_to_keep(o: Observation) -> frozenset[str]:
    """Return the kinds of VIP that this node may keep but must not add.

    A stopped primary keeps the write VIP until the peer has won the term: a refused client retries immediately, while
    one that gets no reply waits a full second. It keeps the VIP only while it receives heartbeats, and never adds it,
    because a rebooted node would then hold it alongside the new primary.
    """
    peer_state = o.peer_state
    handing_over = o.fresh and peer_state is not None and peer_state.role is not Role.PRIMARY
    was_primary = o.record.role is Role.PRIMARY or o.record.yielded
    serves = o.postgres in (Postgres.PRIMARY, Postgres.STANDBY)
    return frozenset({"write"} if was_primary and handing_over and not serves else ())


class TrackFiles:
    """The files that keepalived tracks. They are replaced atomically, and only on a change."""

    def __init__(self, directory: str) -> None:
        self._directory = Path(directory)
        self._written: dict[str, int] = {}

    def write(self, desired: dict[str, int]) -> None:
        """Write the values that have changed."""
        for name, value in desired.items():
            if self._written.get(name) != value:
                draft = self._directory / f".{name}.new"
                draft.write_text(f"{value}\n", encoding="ascii")
                draft.chmod(0o644)
                draft.replace(self._directory / name)
                self._written[name] = value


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


def _advertise(ip: str, interface: str) -> None:
    """Send neighbour advertisements. Linux sends them itself only after duplicate address detection."""
    for _time in range(ADVERTISEMENTS):
        with contextlib.suppress(OSError, ValueError):
            hardware = Path(f"/sys/class/net/{interface}/address").read_text(encoding="ascii").strip()
            with socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6) as method:
                method.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
                method.bind((ip, 0))
                method.sendto(advertisement(ip, hardware), ("ff02::1", 0, 0, socket.if_nametoindex(interface)))
        time.sleep(1)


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
                    self._change(one, prefix, location, take=False)
                    done.append(f"removed VIP {one.ip}")
        interface = interface_of(listing, self._node_address)
        for one in self._addresses:
            if one.kind in kinds and not interface and not interfaces[one.ip]:
                raise PghaError(f"No interface has {self._node_address}.", next_step="bring the client network up")
            if one.kind in kinds and interface and interface not in interfaces[one.ip]:
                self._change(one, one.prefix, interface, take=True)
                done.append(f"added VIP {one.ip}")
        return done

    def _change(self, one: Address, prefix: int, interface: str, *, take: bool) -> None:
        ipv6 = ipaddress.ip_address(one.ip).version == 6
        # Skip duplicate address detection, which costs time and proves less than the agent has. Deprecate the VIP, or
        # Linux would use it, the newest IPv6 address, as the source address, which the peer does not accept.
        more = ["nodad", "preferred_lft", "0"] if ipv6 and take else []
        self._ip("addr", "add" if take else "del", f"{one.ip}/{prefix}", "dev", interface, *more)
        if take:
            self._start_announcing(one.ip, interface)

    def announce_again(self) -> None:
        """Announce the VIPs that this node has, because another one may have answered for them."""
        listing = self._ip("-j", "addr", "show")
        for one in self._addresses:
            if interface := interface_of(listing, one.ip):
                self._start_announcing(one.ip, interface)

    def _start_announcing(self, ip: str, interface: str) -> None:
        method = _advertise if ipaddress.ip_address(ip).version == 6 else self._announce
        threading.Thread(target=method, args=(ip, interface), name="announce", daemon=True).start()

    def _announce(self, ip: str, interface: str) -> None:
        """Send gratuitous ARP repeatedly. A neighbour that misses it uses the old node until its cache expires."""
        for method in ("-U", "-A"):
            with contextlib.suppress(PghaError):
                self._runner(["arping", method, "-c", "2", "-I", interface, ip], timeout=ARPING_SECONDS)

    def _ip(self, *arguments: str) -> str:
        argv = ["ip", *arguments]
        done: Any = self._runner(argv, timeout=IP_SECONDS)
        if done.rc != 0:
            raise PghaError("A VIP could not be changed.", ran=argv, said=done.stderr)
        return str(done.stdout)


class VipManager:
    """Places the VIPs as the agent has decided, without blocking.

    :param addresses: adds and removes the VIPs; None where keepalived does that from the track files.
    :param log: called from a thread with each change or error.
    """

    def __init__(self, files: TrackFiles, addresses: InterfaceVips | None, log: Callable[[str], None]) -> None:
        self._files, self._addresses, self._log = files, addresses, log
        # None until the first poll, so that the first result is always applied: a stale VIP may have to be removed.
        self._desired: tuple[frozenset[str], frozenset[str]] | None = None
        self._last_logged = ""
        self._wake = threading.Event()
        self._stopped_event = self._peer_may_hold = self._announce = False
        if addresses is not None:
            self._thread = threading.Thread(target=self._run, args=(addresses,), name="addresses", daemon=True)
            self._thread.start()

    def update(self, o: Observation) -> None:
        """Update the desired state from an observation that has the state record after the last decision."""
        desired = vips_to_hold(o), vips_to_keep(o)
        if desired != self._desired:
            self._desired = desired
            self._wake.set()
        # A former primary that was not fenced has the VIPs from when it resumes until it has noticed the failover.
        peer_may_hold = o.peer_state is None or not o.fresh or o.peer_state.role is Role.PRIMARY
        if self._peer_may_hold and not peer_may_hold and o.record.store and holds_write_vip(o):
            self._announce = True
            self._wake.set()
        self._peer_may_hold = peer_may_hold
        self._files.write(track_values(o))

    def stop(self) -> None:
        """Stop. Like PostgreSQL, the VIPs stay as they are."""
        self._stopped_event = True
        self._wake.set()

    def _run(self, addresses: InterfaceVips) -> None:
        # Wait for the first decision, so that a restarted agent does not disturb a correct VIP.
        self._wake.wait()
        while not self._stopped_event:
            self._wake.clear()
            self.execute(addresses)
            self._wake.wait(RECHECK_SECONDS)

    def execute(self, addresses: InterfaceVips) -> None:
        """Apply the desired state."""
        if self._desired is None:
            return
        try:
            message = ", ".join(addresses.set(*self._desired))
            if self._announce:
                self._announce = False
                addresses.announce_again()
        except Exception as failed:
            # Any error, such as a failed fork, may be temporary, and the next attempt may succeed.
            message = f"{failed} {getattr(failed, 'said', None) or ''}".strip()
        if message and message != self._last_logged:
            self._log(message)
        self._last_logged = message
