# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where clients find the servers: files that keepalived reads, or addresses that the agent takes by itself.

What is wanted follows from what the agent has observed and recorded, and is pure; carrying it out changes only what
differs.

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
from ..control.report import holds_write
from ..core.model import Observation, Postgres, Role

IP_SECONDS = 5.0
ARPING_SECONDS = 10.0
ADVERTISEMENTS = 3
AGAIN_SECONDS = 5.0
"""An address that somebody else took away is taken again after this long."""
READS_BEST, READS, READS_NOT = 100, 50, -100


class Address(Protocol):
    """An address that clients use."""

    @property
    def ip(self) -> str: ...
    @property
    def prefix(self) -> int: ...
    @property
    def kind(self) -> str: ...


def tracks(o: Observation) -> dict[str, int]:
    """Return what keepalived is to read: a fault (not 0) of the write address, a weight of the read address."""
    reads = READS_NOT
    if o.postgres is Postgres.STANDBY and o.follows:
        reads = READS_BEST
    elif holds_write(o):
        reads = READS
    return {"write": 0 if holds_write(o) else 1, "read": reads}


def holds(o: Observation) -> frozenset[str]:
    """Return the kinds of addresses that this server is to hold."""
    heard = o.heard
    found = set()
    if holds_write(o):
        found.add("write")
    # One that has said nothing yet, or for a moment, still has the address, and would not announce it again.
    standby_reads = o.follows and (heard is None or heard.postgres is Postgres.STANDBY)
    if (o.postgres is Postgres.STANDBY and o.follows) or (holds_write(o) and not standby_reads):
        found.add("read")
    return frozenset(found)


def keeps(o: Observation) -> frozenset[str]:
    """Return the kinds of addresses that this server need not give up yet, and must not take either.

    A primary whose PostgreSQL is down keeps the write address, and refuses, until the other server has won the reign: a
    client that is refused tries again at once, and one that finds nobody waits a whole second. It keeps it only while
    the other agent is heard. Seen: one that took it for the same reason, after a boot, had it beside the new primary.
    """
    heard = o.heard
    handing_over = o.fresh and heard is not None and heard.role is not Role.PRIMARY
    was_primary = o.record.role is Role.PRIMARY or o.record.yielded
    serves = o.postgres in (Postgres.PRIMARY, Postgres.STANDBY)
    return frozenset({"write"} if was_primary and handing_over and not serves else ())


class TrackFiles:
    """The files that keepalived watches. Written only when something changes, and never half."""

    def __init__(self, directory: str) -> None:
        self._directory = Path(directory)
        self._written: dict[str, int] = {}

    def write(self, wanted: dict[str, int]) -> None:
        """Let the files say what is wanted."""
        for name, value in wanted.items():
            if self._written.get(name) != value:
                draft = self._directory / f".{name}.new"
                draft.write_text(f"{value}\n", encoding="ascii")
                draft.chmod(0o644)
                draft.replace(self._directory / name)
                self._written[name] = value


def places_of(listing: str, address: str) -> dict[str, int]:
    """Return who carries an address, from ``ip -j addr show``: each interface, with the length of its network part."""
    return {
        str(link["ifname"]): int(one["prefixlen"])
        for link in json.loads(listing)
        for one in link.get("addr_info", [])
        if _same(one.get("local", ""), address)
    }


def interface_of(listing: str, address: str) -> str:
    """Return the interface that carries an address; nothing when none does."""
    return next(iter(places_of(listing, address)), "")


def advertisement(ip: str, hardware: str) -> bytes:
    """Return the message that tells neighbours where an address of IPv6 is now (RFC 4861, 4.4), without its checksum.

    Of type 136, with the flag "override", the address, and as its only option that of the interface.
    """
    place = bytes.fromhex(hardware.replace(":", ""))
    return b"\x88\0\0\0\x20\0\0\0" + ipaddress.IPv6Address(ip).packed + b"\x02\x01" + place


def _advertise(ip: str, interface: str) -> None:
    """Say it at once and again. Linux does so by itself only for an address that it was allowed to doubt."""
    for _time in range(ADVERTISEMENTS):
        with contextlib.suppress(OSError, ValueError):
            hardware = Path(f"/sys/class/net/{interface}/address").read_text(encoding="ascii").strip()
            with socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6) as way:
                way.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
                way.bind((ip, 0))
                way.sendto(advertisement(ip, hardware), ("ff02::1", 0, 0, socket.if_nametoindex(interface)))
        time.sleep(1)


def _same(one: str, other: str) -> bool:
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(one) == ipaddress.ip_address(other)
    return False


class Addresses:
    """The addresses of clients on this server's own interface.

    :param beside: an address of this server in the clients' network: the others go to its interface.
    """

    def __init__(self, addresses: Sequence[Address], beside: str, runner: Runner) -> None:
        self._addresses, self._beside, self._runner = tuple(addresses), beside, runner

    def set(self, kinds: frozenset[str], keep: frozenset[str] = frozenset()) -> list[str]:
        """Hold the addresses of these kinds and no others; return what was done. Blocks for a moment.

        :param keep: kinds of which one that is held may stay.

        An address is given up before another one is taken.
        """
        listing = self._ip("-j", "addr", "show")
        # Wherever it is: this server's own address, which tells where to take one, may be gone by now.
        places = {one.ip: places_of(listing, one.ip) for one in self._addresses}
        done = []
        for one in self._addresses:
            if one.kind not in kinds | keep:
                # As it is held: somebody may have set it by hand, or corrected its network since.
                for place, prefix in places[one.ip].items():
                    self._change(one, prefix, place, take=False)
                    done.append(f"gave up {one.ip}")
        interface = interface_of(listing, self._beside)
        for one in self._addresses:
            if one.kind in kinds and not interface and not places[one.ip]:
                raise PghaError(f"No interface carries {self._beside}.", next_step="bring the clients' network up")
            if one.kind in kinds and interface and interface not in places[one.ip]:
                self._change(one, one.prefix, interface, take=True)
                done.append(f"took {one.ip}")
        return done

    def _change(self, one: Address, prefix: int, interface: str, *, take: bool) -> None:
        six = ipaddress.ip_address(one.ip).version == 6
        # Nobody may wait until it is proven that nobody else has it: the agent has proven more than that.
        # And of the addresses of IPv6 Linux speaks from the newest, which the other server does not admit.
        more = ["nodad", "preferred_lft", "0"] if six and take else []
        self._ip("addr", "add" if take else "del", f"{one.ip}/{prefix}", "dev", interface, *more)
        if take:
            way = _advertise if six else self._announce
            threading.Thread(target=way, args=(one.ip, interface), name="announce", daemon=True).start()

    def _announce(self, ip: str, interface: str) -> None:
        """Tell the neighbours, at once and again: whoever missed it asks the old server until its memory fades."""
        for way in ("-U", "-A"):
            with contextlib.suppress(PghaError):
                self._runner(["arping", way, "-c", "2", "-I", interface, ip], timeout=ARPING_SECONDS)

    def _ip(self, *words: str) -> str:
        argv = ["ip", *words]
        done: Any = self._runner(argv, timeout=IP_SECONDS)
        if done.rc != 0:
            raise PghaError("An address could not be changed.", ran=argv, said=done.stderr)
        return str(done.stdout)


class Announcer:
    """Lets clients find the servers as the agent has decided; never blocks.

    :param addresses: what takes addresses; None where keepalived does, by the files.
    :param tell: called, in a thread, with what was done or what hinders it.
    """

    def __init__(self, files: TrackFiles, addresses: Addresses | None, tell: Callable[[str], None]) -> None:
        self._files, self._addresses, self._tell = files, addresses, tell
        # Nothing is known before the first look: an address from before a restart may have to go.
        self._wanted: tuple[frozenset[str], frozenset[str]] | None = None
        self._told = ""
        self._wake = threading.Event()
        self._over = False
        if addresses is not None:
            self._thread = threading.Thread(target=self._run, args=(addresses,), name="addresses", daemon=True)
            self._thread.start()

    def settle(self, o: Observation) -> None:
        """Take note of what is so now, with the record as it is after the last decision."""
        wanted = holds(o), keeps(o)
        if wanted != self._wanted:
            self._wanted = wanted
            self._wake.set()
        self._files.write(tracks(o))

    def stop(self) -> None:
        """End; the addresses stay as they are, for PostgreSQL does so, too."""
        self._over = True
        self._wake.set()

    def _run(self, addresses: Addresses) -> None:
        # Not before the first decision: an agent that starts anew changes nothing that is right.
        self._wake.wait()
        while not self._over:
            self._wake.clear()
            self.carry_out(addresses)
            self._wake.wait(AGAIN_SECONDS)

    def carry_out(self, addresses: Addresses) -> None:
        """Hold what is wanted now."""
        if self._wanted is None:
            return
        try:
            said = ", ".join(addresses.set(*self._wanted))
        except Exception as failed:
            # Whatever it was, such as a machine that could start no program for a moment: the next time may do.
            said = f"{failed} {getattr(failed, 'said', None) or ''}".strip()
        if said and said != self._told:
            self._tell(said)
        self._told = said
