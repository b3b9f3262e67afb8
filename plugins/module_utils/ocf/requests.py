# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to pgha-guard: one line each way, on a socket that only root can open."""

from __future__ import annotations

import os
import socket

RUN_DIRECTORY, DEMOTED, FENCED = "/run/pgha-guard", "demoted", "fenced.json"
OK = "ok"
PROMOTE = "promote"
"""Win an election and promote PostgreSQL. With a term as argument, only while no later one has begun."""
REFRESH = "refresh"
"""Read the other nodes' reports, and bring the record and the node attributes up to date."""
STOPPED = "PostgreSQL is stopped"
"""The refusal of a promotion during which the postmaster has exited."""


def ask(place: str | os.PathLike[str], request: str, seconds: float | None) -> str | None:
    """Return ``ok`` or the reason for a refusal; None without an answer. Closing the socket withdraws the request."""
    try:
        with socket.socket(socket.AF_UNIX) as client:
            client.settimeout(seconds)
            client.connect(str(place))
            client.sendall(f"{request}\n".encode())
            return client.recv(4096).decode() or None
    except OSError:
        return None


def wake(place: os.PathLike[str]) -> None:
    """Make pgha-guard observe now, if it runs."""
    with socket.socket(socket.AF_UNIX) as client:
        client.setblocking(False)
        client.connect_ex(str(place))
