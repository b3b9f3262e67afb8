# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The answers of the health service. The paths and status codes are those of Patroni's REST API.

Pure.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from urllib.parse import parse_qs

from ...common.text.sizes import size_in_bytes
from ..state.snapshot import PRIMARY, STANDBY, Snapshot
from . import metrics

METHODS = ("GET", "HEAD", "OPTIONS")
"""HAProxy's ``option httpchk`` sends OPTIONS by default."""

Condition = Callable[[Snapshot], bool]
_CONDITIONS: Mapping[tuple[str, ...], Condition] = {
    ("/", "/primary", "/master", "/leader", "/read-write"): lambda state: state.routed_role == PRIMARY,
    ("/replica",): lambda state: state.routed_role == STANDBY,
    ("/sync", "/synchronous"): lambda state: state.synchronous,
    ("/async", "/asynchronous"): lambda state: state.role == STANDBY and not state.synchronous,
    ("/read-only",): lambda state: bool(state.routed_role),
    ("/health",): lambda state: state.service.state in (PRIMARY, STANDBY),
    ("/status",): lambda _state: True,
}
CHECKS = {path: condition for paths, condition in _CONDITIONS.items() for path in paths}


@dataclass(frozen=True)
class Response:
    """One HTTP response."""

    status: HTTPStatus
    body: str
    content_type: str = "application/json"


def lag_limit(text: str) -> int:
    """Read a size such as ``1048576`` or ``10MB``.

    :raises ValueError: it is not a size.
    """
    found = size_in_bytes(text)
    if found is None:
        raise ValueError("expected a size such as 1048576, 512kB or 10MB")
    return found


def refusal(status: HTTPStatus, why: str = "") -> Response:
    """Return the response to an invalid request. It quotes nothing of the request."""
    return Response(status, json.dumps({"error": why or status.phrase}) + "\n")


def respond(method: str, target: str, state: Snapshot | None, *, with_metrics: bool = True) -> Response:
    """Answer one request.

    :param state: None if the published state is missing or stale.
    """
    path, _mark, query = target.partition("?")
    path = path.rstrip("/") or "/"
    if method not in METHODS:
        return refusal(HTTPStatus.METHOD_NOT_ALLOWED)
    if path == "/metrics":
        if not with_metrics:
            return refusal(HTTPStatus.FORBIDDEN, "this address is not in pgha_monitors")
        return Response(HTTPStatus.OK, metrics.render(state), "text/plain; version=0.0.4; charset=utf-8")
    if path not in CHECKS:
        return refusal(HTTPStatus.NOT_FOUND)
    try:
        limits = [lag_limit(one) for one in parse_qs(query, keep_blank_values=True).get("lag", ())]
    except ValueError as error:
        return refusal(HTTPStatus.BAD_REQUEST, f"lag: {error}")
    if state is None:
        return Response(HTTPStatus.SERVICE_UNAVAILABLE, json.dumps({"stale": True, "role": None}) + "\n")
    passes = CHECKS[path](state)
    if limits and state.routed_role == STANDBY:
        # A standby that does not stream cannot know its lag.
        passes = passes and state.routed_lag_bytes is not None and state.routed_lag_bytes <= min(limits)
    return Response(HTTPStatus.OK if passes else HTTPStatus.SERVICE_UNAVAILABLE, state.report_line)
