# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The health service of a replica. It fails the checks for a node, so that ordinary reads never come here."""

from __future__ import annotations

import json
import logging
import socket
from collections.abc import Iterable, Sequence
from dataclasses import asdict
from http import HTTPStatus
from urllib.parse import parse_qs

from ..model.replica import ReplicaView
from ..node import health
from ..node.monitoring.endpoints import CHECKS, METHODS, Response, lag_limit, refusal
from .config import load, published

ROUTE = "/read-replica"


def respond(method: str, target: str, view: ReplicaView) -> Response:
    """Answer one request."""
    path, _mark, query = target.partition("?")
    path = path.rstrip("/") or "/"
    if method not in METHODS:
        return refusal(HTTPStatus.METHOD_NOT_ALLOWED)
    if path not in (ROUTE, *CHECKS):
        return refusal(HTTPStatus.NOT_FOUND)
    try:
        limits = [lag_limit(one) for one in parse_qs(query, keep_blank_values=True).get("lag", ())]
    except ValueError as error:
        return refusal(HTTPStatus.BAD_REQUEST, f"lag: {error}")
    caught_up = all(view.lag_bytes is not None and view.lag_bytes <= limit for limit in limits)
    passes = {ROUTE: view.takes_reads and caught_up, "/health": view.serves, "/status": True}.get(path, False)
    # The problem may quote the server log.
    report = {**asdict(view), "problem": None, "role": "read-replica", "state": view.state}
    return Response(HTTPStatus.OK if passes else HTTPStatus.SERVICE_UNAVAILABLE, json.dumps(report) + "\n")


class _Server(health.HealthServer):
    def __init__(self, listener: socket.socket, allowed: Iterable[str], name: str) -> None:
        super().__init__(listener, allowed)
        self._name = name

    def _route(self, method: str, target: str, address: str) -> bytes:
        return health.encode(respond(method, target, published(self._name)), with_body=method != "HEAD")


def main(_arguments: Sequence[str]) -> int:
    """Run until killed."""
    logging.basicConfig(format="%(message)s")
    config = load()
    health.serve(_Server(health.listen_when_free(config.health_port), [*health.LOOPBACK, *config.allowed], config.name))
