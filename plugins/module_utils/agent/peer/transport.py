# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's UDP sockets, one for each network that the nodes share. Nothing here blocks or raises."""

from __future__ import annotations

import contextlib
import ipaddress
import socket
from collections.abc import Sequence

from ..config import Endpoint

DATAGRAM_BYTES = 4096
MAX_BATCH = 32
"""The most datagrams read per wake-up, so that a flood cannot delay the main loop's ticks."""
BIND_RETRY_SECONDS = 1.0


class Transport:
    """Sockets bound to this node's addresses, each paired with a peer's address in the same network.

    An address can appear late, after a NIC or bond comes up. Its socket is bound then.
    """

    def __init__(self, listen: Sequence[Endpoint], *peers: Sequence[Endpoint]) -> None:
        self._listen, self._peers = listen, peers
        self._known = {ipaddress.ip_address(endpoint[0]) for peer in peers for endpoint in peer}
        self._open: dict[Endpoint, socket.socket] = {}
        self._bind_at = 0.0
        self._last = b""

    def missing(self) -> list[str]:
        """Return the local addresses that are not bound yet."""
        return [listen[0] for listen in self._listen if listen not in self._open]

    def bind(self, now: float) -> list[socket.socket]:
        """Try to bind the missing addresses, and return the new sockets."""
        if now < self._bind_at or not self.missing():
            return []
        self._bind_at = now + BIND_RETRY_SECONDS
        fresh = []
        for listen in self._listen:
            if listen not in self._open and (opened := _bound(listen)) is not None:
                self._open[listen] = opened
                fresh.append(opened)
        return fresh

    def send(self, message: bytes, to: int = 0) -> None:
        """Send the message to one peer on every network. Errors are ignored, because another network may be up."""
        for listen, peer in zip(self._listen, self._peers[to], strict=True):
            if listen in self._open:
                with contextlib.suppress(OSError):
                    self._open[listen].sendto(message, peer)

    def receive(self, source: socket.socket) -> list[bytes]:
        """Return the pending datagrams from the peer's addresses.

        Each message arrives on every network; only the first copy is returned.
        """
        found: list[bytes] = []
        for _number in range(MAX_BATCH):
            try:
                datagram, sender = source.recvfrom(DATAGRAM_BYTES)
            except BlockingIOError:
                break
            except OSError:
                # An ICMP error about a datagram that we sent earlier.
                continue
            if datagram != self._last and ipaddress.ip_address(sender[0].split("%")[0]) in self._known:
                self._last = datagram
                found.append(datagram)
        return found

    def close(self) -> None:
        """Close the sockets."""
        for opened in self._open.values():
            opened.close()
        self._open.clear()


def _bound(listen: Endpoint) -> socket.socket | None:
    """Return a socket bound to the address; None while this node does not have it."""
    family = socket.AF_INET6 if ":" in listen[0] else socket.AF_INET
    opened = socket.socket(family, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    try:
        opened.bind(listen)
    except OSError:
        opened.close()
        return None
    return opened
