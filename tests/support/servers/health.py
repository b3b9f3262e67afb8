# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to the health endpoints of lab nodes, and the events that the nodes have recorded."""

import http.client
import json
from typing import Any

from .lab import Server, patient

PORT = 8008


def request(server: Server, path: str, method: str = "GET", network: str = "public") -> tuple[int, str]:
    """Return the status code and the body; 0 if there is no answer."""
    connection = http.client.HTTPConnection(server.addresses[network], PORT, timeout=patient(2))
    try:
        connection.request(method, path)
        response = connection.getresponse()
        return response.status, response.read().decode()
    except OSError, http.client.HTTPException:
        return 0, ""
    finally:
        connection.close()


def metrics(server: Server) -> str:
    """Return the metrics, which the node gives to itself but not to a client."""
    fetch = f"import urllib.request as r; print(r.urlopen('http://127.0.0.1:{PORT}/metrics').read().decode())"
    return server.must(f'python3 -c "{fetch}"')


def code(server: Server, path: str) -> int:
    """Return the status code."""
    return request(server, path)[0]


def state(server: Server) -> dict[str, Any]:
    """Return ``/status``; empty if it is stale or there is no answer."""
    status, body = request(server, "/status")
    return json.loads(body) if status == 200 else {}


def events(server: Server, since: float = 0.0) -> list[dict[str, Any]]:
    """Return the node's events after a Unix time."""
    return [one for one in json.loads(server.must("pgha events --json -n 500")) if one["time"] > since]


def kinds(server: Server, since: float = 0.0) -> list[str]:
    """Return the kinds of those events."""
    return [one["kind"] for one in events(server, since)]
