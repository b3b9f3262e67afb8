# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pings PostgreSQL at the protocol level, with an exchange that a TCP relay cannot fake.

A relay accepts a connection before it knows whether a server is behind it. PostgreSQL answers an SSLRequest with one
byte and a startup packet with a message, and only that counts as a response.
"""

from __future__ import annotations

import enum
import socket
import struct

SSL_REQUEST = struct.pack("!II", 8, 80877103)


class Answer(enum.Enum):
    """The result of a TCP ping."""

    POSTGRES = "postgres"
    """PostgreSQL itself responded."""
    CLOSED = "closed"
    """The connection was accepted, then closed without a response from PostgreSQL."""
    TAKEN = "taken"
    """The connection was accepted and nothing followed. A machine that hangs still accepts connections."""
    REFUSED = "refused"
    """The machine is up, and nothing listens on the port."""
    NONE = "none"
    """No sign of life."""


class StartupResponse(enum.Enum):
    """The server's response to a startup packet."""

    READY = "ready"
    STARTING = "starting"
    """It is running, but is starting or stopping."""
    FULL = "full"
    """It has no free connection slot."""
    ABSENT = "absent"
    """Nothing listens on the socket."""
    REFUSED = "refused"
    """It responds, and rejects this client."""
    SILENT = "silent"


def startup(user: str, database: str) -> bytes:
    """Return a startup packet (protocol 3.0)."""
    parameters = b"".join(word.encode() + b"\0" for word in ("user", user, "database", database)) + b"\0"
    return struct.pack("!II", len(parameters) + 8, 196608) + parameters


def code_of(message: bytes) -> str:
    """Return the SQLSTATE of an ErrorResponse, which is locale-independent; an empty string for other messages."""
    if message[:1] != b"E":
        return ""
    fields = (field.decode("ascii", "replace") for field in message[5:].split(b"\0") if field)
    return next((field[1:] for field in fields if field[0] == "C"), "")


def response_of(message: bytes) -> StartupResponse:
    """Interpret the server's first message."""
    if message[:1] == b"E":
        known = {"57P03": StartupResponse.STARTING, "53300": StartupResponse.FULL}
        return known.get(code_of(message), StartupResponse.REFUSED)
    return StartupResponse.READY if message[:1] == b"R" else StartupResponse.SILENT


def _message(opened: socket.socket) -> bytes:
    """Read one message: type byte, length and fields."""
    found = b""
    while len(found) < 5 or len(found) < 1 + struct.unpack("!I", found[1:5])[0]:
        part = opened.recv(4096)
        if not part:
            break
        found += part
    return found


def first_message(path: str, user: str, database: str, seconds: float) -> bytes | None:
    """Send a startup packet to a Unix socket. Return the response: None if nothing listens, empty on a timeout."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as opened:
        opened.settimeout(seconds)
        try:
            opened.connect(path)
        except (FileNotFoundError, ConnectionRefusedError):
            return None
        except OSError:
            # The listen backlog is full.
            return b""
        try:
            opened.sendall(startup(user, database))
            return _message(opened)
        except OSError:
            return b""


def ping_socket(path: str, user: str, database: str, seconds: float) -> StartupResponse:
    """Ping PostgreSQL on a Unix socket."""
    message = first_message(path, user, database, seconds)
    return StartupResponse.ABSENT if message is None else response_of(message)


def forks(path: str, seconds: float) -> bool:
    """Return whether the postmaster behind a Unix socket serves a new connection. This needs no connection slot."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as opened:
        opened.settimeout(seconds)
        try:
            opened.connect(path)
            opened.sendall(SSL_REQUEST)
            return bool(opened.recv(1))
        except OSError:
            return False


def ping_tcp(host: str, port: int, seconds: float) -> Answer:
    """Ping PostgreSQL over TCP. The timeout applies separately to connecting and to the response."""
    try:
        opened = socket.create_connection((host, port), timeout=seconds)
    except ConnectionRefusedError:
        return Answer.REFUSED
    except OSError:
        return Answer.NONE
    with opened:
        try:
            opened.settimeout(seconds)
            opened.sendall(SSL_REQUEST)
            said = opened.recv(1)
        except (ConnectionResetError, BrokenPipeError):
            return Answer.CLOSED
        except OSError:
            return Answer.TAKEN
    # S and N are the regular responses; E comes from a server that is out of resources.
    if said in (b"S", b"N", b"E"):
        return Answer.POSTGRES
    return Answer.TAKEN if said else Answer.CLOSED
