# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Authenticated messages between the nodes, and the settings of pgha-control. See docs/adr/node-commands.md.

A message is one line: an HMAC and a JSON object. The HMAC covers a random number of each side, the called node,
the direction and the position in the conversation, so that no message is valid anywhere else.
"""

from __future__ import annotations

import contextlib
import hmac
import json
import os
import socket
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.settings_file import load_settings

PATH = Path("/etc/pgha/control.json")
CONNECT_SECONDS, ANSWER_SECONDS, WORK_SECONDS = 1.5, 30.0, 3600.0
MAX_BYTES = 1 << 22
KEEPALIVE = {"TCP_NODELAY": 1, "TCP_KEEPIDLE": 4, "TCP_KEEPINTVL": 2, "TCP_USER_TIMEOUT": 20000}
"""A node that loses power during a switchover is noticed within 20 seconds."""


@dataclass(frozen=True)
class Settings:
    """The content of :data:`PATH`, which only root may read.

    :ivar nodes: the addresses of each database node.
    :ivar facts: the arguments of ``stacks.survey.read``.
    :ivar expected: the value of ``pgha_config.expected``.
    :ivar vips: the ``address`` and ``prefix`` of each kind of VIP.
    """

    name: str
    key: str
    port: int
    nodes: dict[str, list[str]]
    facts: dict[str, Any]
    expected: dict[str, Any]
    poolers: list[dict[str, Any]]
    vips: dict[str, dict[str, Any]]

    @classmethod
    def load(cls, path: Path = PATH) -> Settings:
        """Read the file."""
        return load_settings(cls, path)


class Channel:
    """One end of a connection to pgha-control on a node."""

    def __init__(self, opened: socket.socket, settings: Settings, node: str, *, caller: bool) -> None:
        self.node, self._socket, self._caller = node, opened, caller
        self._buffer, self._sent, self._received = b"", 0, 0
        if opened.family != socket.AF_UNIX:
            opened.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option, value in KEEPALIVE.items():
                opened.setsockopt(socket.IPPROTO_TCP, getattr(socket, option), value)
        own = os.urandom(16).hex().encode()
        self._write(own)
        other = self._line(ANSWER_SECONDS)
        context = b"\n".join([node.encode(), *((own, other) if caller else (other, own))])
        self._key = hmac.digest(settings.key.encode(), context, "sha256")

    def _write(self, line: bytes) -> None:
        # A switchover goes on without its audience. Whoever needs an answer gets the error from the next read.
        with contextlib.suppress(OSError):
            self._socket.sendall(line + b"\n")

    def _line(self, seconds: float) -> bytes:
        deadline = time.monotonic() + seconds
        try:
            while b"\n" not in self._buffer:
                self._socket.settimeout(max(deadline - time.monotonic(), 0))
                if len(self._buffer) > MAX_BYTES or not (part := self._socket.recv(65536)):
                    raise ConnectionError("the connection was closed")
                self._buffer += part
        except OSError as error:
            step = f"pgha why; and on {self.node}: journalctl -t pgha-control"
            raise PghaError(f"pgha-control on {self.node} does not answer: {error}.", next_step=step) from error
        line, self._buffer = self._buffer.split(b"\n", 1)
        return line

    def _signature(self, text: bytes, number: int, *, caller: bool) -> bytes:
        return hmac.digest(self._key, b"%d %d %b" % (caller, number, text), "sha256").hex().encode()

    def send(self, **message: object) -> None:
        """Send a message."""
        text = json.dumps(message).encode()
        self._sent += 1
        self._write(self._signature(text, self._sent, caller=self._caller) + b" " + text)

    def receive(self, seconds: float = ANSWER_SECONDS) -> dict[str, Any]:
        """Return the next message.

        :raises PghaError: there is no valid one in time, or it is the other side's error.
        """
        signature, _space, text = self._line(seconds).partition(b" ")
        self._received += 1
        if not hmac.compare_digest(signature, self._signature(text, self._received, caller=not self._caller)):
            raise PghaError(
                f"pgha-control on {self.node} has another key than its caller.", next_step="run the deploy playbook"
            )
        message = dict(json.loads(text))
        if "error" in message:
            raise PghaError(**message["error"])
        return message

    def follow(self, report: Callable[[str], None]) -> dict[str, Any]:
        """Pass on the lines of progress, and return the message after them."""
        while "line" in (message := self.receive(WORK_SECONDS)):
            report(message["line"])
        return message

    def close(self) -> None:
        """End the conversation."""
        self._socket.close()


def connect(settings: Settings, node: str) -> Channel:
    """Call a node at the first of its addresses that answers."""
    if not settings.port:
        raise PghaError("pgha_control_port is 0, so pgha-control is turned off.", next_step="use the playbook")
    errors = []
    for address in settings.nodes[node]:
        try:
            return Channel(
                socket.create_connection((address, settings.port), CONNECT_SECONDS), settings, node, caller=True
            )
        except OSError as error:
            errors.append(f"{address}: {error.strerror or error}")
    raise PghaError(
        f"pgha-control on {node} is unreachable on TCP port {settings.port} ({'; '.join(errors)}).",
        next_step=f"on {node}: systemctl restart pgha-control.socket; and check the firewall",
    )
