# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's event log: one line per event, with the observation, the decision and the reason.

Every event goes to the journal, the latest are kept for ``pgha-agent why``, and alerts go to the hooks. A decision is
logged when it changes, not on every tick.
"""

from __future__ import annotations

import json
import re
import time
from collections import deque
from collections.abc import Callable
from typing import Any

from ...runtime.journal import INFO, WARNING
from ..core.model import Action, Decision, Observation, Proof
from ..core.serialization import non_default_fields

MAX_EVENTS = 200
PLAIN = re.compile(r"[\w.:/+%-]+\Z")
ALERT_ACTIONS = {
    Action.STOP,
    Action.GRANT_TAKEOVER,
    Action.REVOKE_TAKEOVER,
    Action.DISABLE_SYNC,
    Action.OFFER,
    Action.CANCEL_OFFER,
    Action.YIELD,
    Action.FENCE,
    Action.PROMOTE,
}
"""Actions that raise an alert."""


def format_line(kind: str, text: str, more: dict[str, Any]) -> str:
    """Format an event as one line of ``name=value`` pairs; values with special characters are quoted as JSON."""
    parts = [kind]
    for name, value in _flat("", {**more, "text": text}):
        rendered = value if isinstance(value, str) else json.dumps(value)
        parts.append(f"{name}={rendered if PLAIN.match(rendered) else json.dumps(rendered, ensure_ascii=False)}")
    return " ".join(parts)


def _flat(prefix: str, data: dict[str, Any]) -> list[tuple[str, Any]]:
    found: list[tuple[str, Any]] = []
    for name, value in data.items():
        if value in (None, ""):
            continue
        if isinstance(value, dict):
            found += _flat(f"{prefix}{name}.", value)
        else:
            found.append((prefix + name, value))
    return found


class EventLog:
    """Logs events and keeps the latest.

    :param write: writes a line to the journal.
    :param alert: passes an event to the hooks without blocking.
    :ivar number: the sequence number of the last event; a reader requests the events after the last one it has.
    """

    def __init__(
        self,
        write: Callable[[int, str], None],
        alert: Callable[[dict[str, Any]], None],
        *,
        clock: Callable[[], float] = time.monotonic,
        wall: Callable[[], float] = time.time,
    ) -> None:
        self._write, self._alert, self._clock, self._wall = write, alert, clock, wall
        self._kept: deque[dict[str, Any]] = deque(maxlen=MAX_EVENTS)
        self._last: tuple[Action, str, Proof | None] | None = None
        self.number = 0
        self.decided_at = clock()

    def log(self, kind: str, text: str, *, level: int = INFO, alert: bool = False, **more: Any) -> None:
        """Log an event. Its key ``time`` is Unix time, for display; ``at`` is monotonic time, for durations.

        :param kind: a stable keyword.
        :param alert: the event is passed to the alert hooks.
        """
        self.number += 1
        stamp = {"number": self.number, "time": round(self._wall(), 3), "at": round(self._clock(), 4)}
        event = {**stamp, "kind": kind, "text": text, "alert": alert, **more}
        self._kept.append(event)
        self._write(level, format_line(kind, text, more))
        if alert:
            self._alert(event)

    def decided(self, decision: Decision, observation: Observation | None) -> None:
        """Log a decision if it differs from the previous one."""
        now = (decision.action, decision.reason, decision.proof)
        if now == self._last:
            return
        self._last, self.decided_at = now, self._clock()
        is_alert = decision.action in ALERT_ACTIONS or (observation is not None and _peer_lost(observation))
        self.log(
            "decided",
            decision.text,
            level=WARNING if is_alert else INFO,
            alert=is_alert,
            action=decision.action.value,
            reason=decision.reason,
            proof=decision.proof.value if decision.proof else None,
            seen=non_default_fields(observation) if observation else {},
        )

    def paused(self, *, on: bool) -> None:
        """Log the beginning or the end of a pause."""
        text = "pgha-agent takes no action until it is resumed" if on else "pgha-agent is active again"
        self.log("paused" if on else "resumed", text, alert=True)

    def since(self, number: object = 0) -> list[dict[str, Any]]:
        """Return the kept events that come after this sequence number; all if a client has sent something else."""
        number = number if isinstance(number, int) else 0
        return [event for event in self._kept.copy() if event["number"] > number]


def _peer_lost(observation: Observation) -> bool:
    """Return whether the peer is lost, in which case every new reason not to act raises an alert."""
    return observation.silent_for > observation.timing.primary_timeout
