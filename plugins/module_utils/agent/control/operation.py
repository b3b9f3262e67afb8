# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests a switchover or failover and reports its progress until it ends.

The daemon does the work. This client only watches, so interrupting it is harmless.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from .client import NoResponseError, RefusedError

DONE, FAILED, TIMED_OUT = 0, 1, 2
POLL_SECONDS = 0.02
REFUSALS = {"cannot_hand", "may_start", "not_needed", "out", "paused"}
REFUSED_AFTER_SECONDS = 5.0
"""A standby that has just returned may be about to become eligible."""

Ask = Callable[..., dict[str, Any]]


class OperationTracker:
    """Tracks one request to its end.

    :param ask: sends a verb and its arguments to the agent.
    :param output: prints a line for the operator.
    """

    def __init__(
        self,
        ask: Ask,
        output: Callable[[str], None],
        *,
        clock: Callable[[], float] = time.monotonic,
        pause: Callable[[float], None] = time.sleep,
    ) -> None:
        self._ask, self._output, self._clock, self._pause = ask, output, clock, pause
        self._refused_since: float | None = None

    def track(self, requested: str, seconds: float, **more: object) -> int:
        """Send the request, watch until it ends, and return the exit code.

        :param more: further arguments of the request.
        """
        asked = self._ask(requested, seconds=seconds, **more)
        last_event, began, deadline = asked["since"], asked["at"], self._clock() + seconds
        while True:
            try:
                answer = self._ask("events", since=last_event)
            except NoResponseError:
                # A restarted agent resumes from its state file, and loses only the pending request.
                answer = {"events": [], "status": None}
            for event in answer["events"]:
                last_event = event["number"]
                self._phase(event, began)
            end = self._end(requested, asked["reign"], answer["status"], began)
            if end is not None:
                return end
            if self._clock() >= deadline:
                return self._abort("it timed out", TIMED_OUT)
            self._pause(POLL_SECONDS)

    def _phase(self, event: dict[str, Any], began: float) -> None:
        self._output(f"{round((event['at'] - began) * 1000):+6d} ms  {event['kind']}: {event['text']}")

    def _end(self, requested: str, term: int, status: dict[str, Any] | None, began: float) -> int | None:
        if status is None:
            return None
        won = _taken_here(status, term) if requested == "failover" else _taken_there(status, term)
        if won:
            milliseconds = round((status["at"] - began) * 1000)
            where = status["name"] if requested == "failover" else status["peer"]
            self._output(f"{milliseconds:+6d} ms  {where} is primary and accepts writes")
            return DONE
        if not status["wanted"] and not _changed(status, term):
            self._output(f"Aborted: {status['decision']['text']}.")
            return FAILED
        return self._refusal(status)

    def _refusal(self, status: dict[str, Any]) -> int | None:
        if status["decision"]["reason"] not in REFUSALS:
            self._refused_since = None
            return None
        if self._refused_since is None:
            self._refused_since = self._clock()
        if self._clock() - self._refused_since < REFUSED_AFTER_SECONDS:
            return None
        return self._abort(status["decision"]["text"], FAILED)

    def _abort(self, why: str, status: int) -> int:
        try:
            self._ask("cancel")
        except (NoResponseError, RefusedError) as error:
            why = f"{why}; the request could not be cancelled: {error}"
        self._output(f"Aborted: {why}.")
        return status


def _changed(status: dict[str, Any], term: int) -> bool:
    """Return whether the term of the request has ended or is about to."""
    return bool(status["reign"] != term or status["offered"] or status["yielded"])


def _taken_here(status: dict[str, Any], term: int) -> bool:
    return bool(status["write"] and status["reign"] > term)


def _taken_there(status: dict[str, Any], term: int) -> bool:
    peer_state = status["peer_state"]["heard"] if status["peer_state"]["fresh"] else None
    if peer_state is None or peer_state["role"] != "primary" or peer_state["reign"] <= term:
        return False
    return bool(peer_state["postgres"] == "primary")
