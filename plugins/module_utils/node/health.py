# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-health: answers one HTTP request per connection from the published state, in a single thread.

It reads only the request line. ``http.server`` would need a thread per connection, and cannot bound a request's time.
"""

from __future__ import annotations

import contextlib
import errno
import functools
import ipaddress
import logging
import socket
import time
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import NoReturn

from ..runtime.loop import Loop
from ..runtime.sd_notify import keep_alive
from .config import load
from .monitoring.endpoints import Response, refusal, respond
from .state import snapshot

LOG = logging.getLogger("pgha-health")
MAX_REQUEST_BYTES = 8192
MAX_CONNECTIONS = 128
REQUEST_SECONDS = 2.0
BIND_SECONDS = IDLE_SECONDS = 5.0
LOOPBACK = ("127.0.0.0/8", "::1")


@dataclass
class Client:
    """A connection whose request is incomplete."""

    address: str
    deadline: float
    received: bytes = b""


def encode(response: Response, *, with_body: bool) -> bytes:
    """Return a response as it is sent."""
    body = response.body.encode() if with_body else b""
    head = [f"HTTP/1.1 {response.status.value} {response.status.phrase}", f"Content-Type: {response.content_type}"]
    head += [f"Content-Length: {len(body)}"] if with_body else []
    return "\r\n".join([*head, "Cache-Control: no-store", "Connection: close", "", ""]).encode() + body


def listen(port: int) -> socket.socket:
    """Listen on every address, with IPv6 if the kernel has it."""
    if socket.has_dualstack_ipv6():
        return socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True, backlog=MAX_CONNECTIONS)
    return socket.create_server(("", port), backlog=MAX_CONNECTIONS)


def _member_of(sources: Iterable[str]) -> Callable[[str], bool]:
    """Return a test of whether an address is one of these, or in one of these networks."""
    networks = [ipaddress.ip_network(one, strict=False) for one in sources]

    @functools.lru_cache(maxsize=256)
    def is_member(text: str) -> bool:
        address = ipaddress.ip_address(text.partition("%")[0])
        address = getattr(address, "ipv4_mapped", None) or address
        return any(address in network for network in networks)

    return is_member


class HealthServer:
    """The server.

    :param allowed: addresses and networks. A connection from elsewhere is closed unread.
    :param monitors: those of them that may read the metrics.
    """

    def __init__(
        self,
        listener: socket.socket,
        allowed: Iterable[str],
        path: Path = snapshot.PATH,
        clock: Callable[[], float] = time.monotonic,
        monitors: Iterable[str] = (),
    ) -> None:
        self._listener, self._path, self._clock = listener, path, clock
        self._clients: dict[socket.socket, Client] = {}
        self._state: snapshot.Snapshot | None = None
        # Each HAProxy repeats the same few requests ten times a second.
        self._response = functools.lru_cache(maxsize=16)(self._render)
        self._admits, self._is_monitor = _member_of(allowed), _member_of(monitors)
        self._loop = Loop()
        listener.setblocking(False)
        self._loop.watch(listener.fileno(), self._accept)

    def _accept(self) -> None:
        try:
            opened, (address, *_rest) = self._listener.accept()
        except OSError:
            return
        if not self._admits(address):
            opened.close()
            return
        if len(self._clients) >= MAX_CONNECTIONS:
            # The address with the most connections loses its oldest, so a flood cannot lock out a load balancer.
            worst = Counter(one.address for one in self._clients.values()).most_common(1)[0][0]
            self._drop(next(one for one, client in self._clients.items() if client.address == worst))
        opened.setblocking(False)
        self._clients[opened] = Client(address, self._clock() + REQUEST_SECONDS)
        self._loop.watch(opened.fileno(), lambda: self._receive(opened))

    def _drop(self, opened: socket.socket) -> None:
        del self._clients[opened]
        self._loop.forget(opened.fileno())
        opened.close()

    def _answer(self, request: bytes, address: str) -> bytes:
        if len(request) > MAX_REQUEST_BYTES:
            return encode(refusal(HTTPStatus.REQUEST_HEADER_FIELDS_TOO_LARGE), with_body=True)
        words = request.partition(b"\n")[0].decode("ascii", "replace").split()
        if len(words) != 3 or not words[2].startswith("HTTP/1."):
            return encode(refusal(HTTPStatus.BAD_REQUEST), with_body=True)
        return self._route(words[0], words[1], address)

    def _route(self, method: str, target: str, address: str) -> bytes:
        if (state := snapshot.read(self._clock(), self._path)) is not self._state:
            self._state = state
            self._response.cache_clear()
        return self._response(method, target, self._is_monitor(address))

    def _render(self, method: str, target: str, is_monitor: bool) -> bytes:
        response = respond(method, target, self._state, with_metrics=is_monitor)
        return encode(response, with_body=method == "GET" or response.status is HTTPStatus.METHOD_NOT_ALLOWED)

    def _receive(self, opened: socket.socket) -> None:
        client = self._clients[opened]
        with contextlib.suppress(OSError):
            part = opened.recv(2 * MAX_REQUEST_BYTES)
            client.received += part
            if len(client.received) > MAX_REQUEST_BYTES or b"\n\n" in client.received.replace(b"\r", b""):
                # A response fits into the socket's buffer.
                opened.send(self._answer(client.received, client.address))
            elif part:
                return
        self._drop(opened)

    def step(self) -> None:
        """Wait for the next event or deadline, and handle it."""
        oldest = next(iter(self._clients.values()), None)
        self._loop.sleep(IDLE_SECONDS if oldest is None else oldest.deadline - self._clock())
        now = self._clock()
        for late in [one for one, client in self._clients.items() if client.deadline <= now]:
            self._drop(late)


def listen_when_free(port: int) -> socket.socket:
    """Another program may have had the port before this release was deployed, which must not fail that deploy."""
    logged = False
    while True:
        try:
            return listen(port)
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise
            if not logged:
                LOG.error("port %d is in use: stop the other program, or set pgha_health_port", port)
            logged = True
        keep_alive()
        time.sleep(BIND_SECONDS)


def serve(server: HealthServer) -> NoReturn:
    """Answer requests, and reset the watchdog."""
    while True:
        keep_alive()
        until = time.monotonic() + IDLE_SECONDS
        while time.monotonic() < until:
            server.step()


def main(_arguments: Sequence[str]) -> int:
    """Run until killed."""
    logging.basicConfig(format="%(message)s")
    config = load()
    listener = listen_when_free(config.health_port)
    serve(HealthServer(listener, [*LOOPBACK, *config.allowed], monitors=[*LOOPBACK, *config.monitors]))
