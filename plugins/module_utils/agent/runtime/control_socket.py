# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The control socket: each connection carries one line of JSON in each direction.

Anyone who can open the socket may read: root, the agent's user and the members of an otherwise unprivileged group.
Changes need root or the agent's user, verified with SO_PEERCRED. A client that is slow or sends too much is dropped,
so the main loop never waits.
"""

from __future__ import annotations

import contextlib
import functools
import json
import math
import os
import shutil
import socket
import struct
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...runtime.loop import READ, WRITE, Loop

NAME = "control"
MODE = 0o660
READERS = "pgha-monitor"
"""Not the agent's own group, which can read the secret that is enough to make a standby promote."""
MAX_REQUEST_BYTES = 65536
MAX_CLIENTS = 32
CLIENT_TIMEOUT_SECONDS = 2.0
CREDENTIALS = struct.Struct("3i")

Answer = dict[str, Any]
Verb = Callable[[dict[str, Any]], Answer]


class Client:
    """One connection."""

    def __init__(self, opened: socket.socket, user: int, until: float) -> None:
        self.socket, self.user, self.until = opened, user, until
        self.received = self.answer = b""


class ControlSocket:
    """The listening socket and its connections.

    :param read_verbs: the read-only verbs.
    :param write_verbs: the verbs that only root and the agent's user may use.
    """

    def __init__(self, run_directory: Path, read_verbs: dict[str, Verb], write_verbs: dict[str, Verb]) -> None:
        self._read_verbs, self._write_verbs = read_verbs, write_verbs
        self.path = run_directory / NAME
        # Remove the socket of a killed agent. systemd runs only one at a time.
        self.path.unlink(missing_ok=True)
        self.listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        before = os.umask(0o777 & ~MODE)
        try:
            self.listener.bind(str(self.path))
        finally:
            os.umask(before)
        with contextlib.suppress(LookupError, PermissionError):
            shutil.chown(self.path, group=READERS)
        self.listener.listen(MAX_CLIENTS)
        self._clients: dict[socket.socket, Client] = {}

    def accept(self, now: float) -> list[socket.socket]:
        """Accept the pending connections and return them."""
        fresh: list[socket.socket] = []
        while True:
            try:
                opened, _none = self.listener.accept()
            except OSError:
                return fresh
            opened.setblocking(False)
            raw = opened.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, CREDENTIALS.size)
            user = CREDENTIALS.unpack(raw)[1]
            # Read-only clients must not lock out privileged ones: keepalived checks here whether the VIP may stay.
            if len(self._clients) >= MAX_CLIENTS and user not in (0, os.geteuid()):
                opened.close()
                continue
            self._clients[opened] = Client(opened, user, now + CLIENT_TIMEOUT_SECONDS)
            fresh.append(opened)

    def serve(self, opened: socket.socket, *, busy: bool = False) -> int:
        """Read a request or write its response. Return the event to wait for next, or 0 when done.

        :param busy: a decision waits for its record, so a request for a change is put off.
        """
        client = self._clients[opened]
        try:
            return self._write(client) if client.answer else self._read(client, busy)
        except BlockingIOError:
            return WRITE if client.answer else READ
        except OSError:
            return 0

    def _read(self, client: Client, busy: bool) -> int:
        received = b"" if b"\n" in client.received else client.socket.recv(MAX_REQUEST_BYTES)
        client.received += received
        if b"\n" in client.received:
            if (answer := self._answer(client, busy)) is None:
                client.until = math.inf
                return WRITE
            client.answer = json.dumps(answer).encode() + b"\n"
            return self._write(client)
        return READ if received and len(client.received) < MAX_REQUEST_BYTES else 0

    def _write(self, client: Client) -> int:
        sent = client.socket.send(client.answer)
        client.answer = client.answer[sent:]
        return WRITE if client.answer else 0

    def _answer(self, client: Client, busy: bool) -> Answer | None:
        try:
            request = json.loads(client.received.split(b"\n", 1)[0])
            verb = str(request["verb"])
        except (ValueError, TypeError, KeyError, RecursionError):
            return {"refused": "Invalid request: expected one line of JSON with a verb."}
        if verb in self._read_verbs:
            return self._execute(self._read_verbs[verb], request)
        if verb not in self._write_verbs:
            return {"refused": f"Unknown verb {verb!r}."}
        if client.user not in (0, os.geteuid()):
            return {"refused": f"Only root and the user pgha-agent may run {verb}.", "denied": True}
        return None if busy else self._execute(self._write_verbs[verb], request)

    def _execute(self, verb: Verb, request: dict[str, Any]) -> Answer:
        try:
            return verb(request)
        except (PghaError, OSError) as error:
            received = error.as_result()["msg"] if isinstance(error, PghaError) else str(error)
            return {"refused": received}

    def drop(self, opened: socket.socket) -> None:
        """Close a connection."""
        del self._clients[opened]
        opened.close()

    def late(self, now: float) -> list[socket.socket]:
        """Return the connections that have timed out."""
        return [opened for opened, client in self._clients.items() if client.until < now]

    def close(self) -> None:
        """Close everything and remove the socket file, so that clients fail immediately."""
        for opened in list(self._clients):
            self.drop(opened)
        self.listener.close()
        self.path.unlink(missing_ok=True)


class ControlService:
    """Serves a control socket on a loop, also while that waits for a write.

    :param served: called after each request.
    """

    def __init__(
        self, control: ControlSocket, loop: Loop, clock: Callable[[], float], served: Callable[[], None] = lambda: None
    ) -> None:
        self._control, self._loop, self._clock, self._served = control, loop, clock, served
        loop.watch(control.listener.fileno(), self._accept, always=True)

    def _accept(self) -> None:
        for opened in self._control.accept(self._clock()):
            self._loop.watch(opened.fileno(), functools.partial(self._serve, opened), always=True)

    def _serve(self, opened: socket.socket) -> None:
        waits_for = self._control.serve(opened, busy=self._loop.waiting)
        self._served()
        if waits_for:
            serve = functools.partial(self._serve, opened)
            self._loop.watch(opened.fileno(), serve, waits_for, always=waits_for == READ)
        else:
            self._drop(opened)

    def _drop(self, opened: socket.socket) -> None:
        self._loop.forget(opened.fileno())
        self._control.drop(opened)

    def drop_late(self) -> None:
        """Close the connections that have timed out."""
        for opened in self._control.late(self._clock()):
            self._drop(opened)
