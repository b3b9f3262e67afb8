# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby finds out whether its primary hangs, which needs nothing of ours on that node (S11)."""

from __future__ import annotations

import contextlib
import math
import time
from collections.abc import Callable, Mapping
from typing import Any

from ...common.errors import PghaError
from ...runtime.loop import Worker
from .link import QUERY_SECONDS, SqlSession, open_session
from .locks import catalog_is_locked
from .ping import Answer, ping_tcp
from .write_probe import OPTIONS, PLAIN_QUERY

PATIENCE_SECONDS = 120.0
GAP_SECONDS = 3.0
"""A longer pause between two observations is a stall of this node, which says nothing about the other."""


def commit_on(login: Mapping[str, Any]) -> None:
    """Run the write probe on another node. Only the time counts: no error and no lost link proves a hang."""
    if ping_tcp(login["host"], int(login["port"]), QUERY_SECONDS) is Answer.NONE:
        return
    own = {"options": OPTIONS, "application_name": "pgha+probe", "patience": PATIENCE_SECONDS}
    with contextlib.suppress(PghaError), contextlib.closing(open_session({**login, **own})) as session:
        session.ask(PLAIN_QUERY, seconds=PATIENCE_SECONDS)


class UpstreamWatch:
    """Probes a primary from which no WAL arrives. Its own write probe sends some, even from an idle database.

    :param probe: blocks for as long as :func:`commit_on` does.
    :param seconds: for how long a primary may hang.
    """

    def __init__(
        self, probe: Callable[[], object], seconds: float, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._probe, self._seconds, self._clock = probe, seconds, clock
        self._received: int | None = None
        self._advanced_at = self._observed_at = clock()
        self._asked_at, self._locked = math.inf, False
        self.worker = Worker("upstream", self._step)

    def look_for_lock(self, standby: SqlSession) -> None:
        """Call this after each poll of the standby. A catalog lock of the primary makes the probe's login wait."""
        self._locked = self._asked_at < math.inf and catalog_is_locked(standby)

    def forget(self) -> None:
        """Start over for another primary. A probe that still runs has asked the former one."""
        self._asked_at, self._advanced_at = math.inf, self._clock()

    def observe(self, received: int | None) -> float:
        """Return for how long the primary is known to have made no progress.

        :param received: this standby's WAL position; None while it is unwell itself, or could not take over.
        """
        now = self._clock()
        if received is None or self._locked or received != self._received or now - self._observed_at > GAP_SECONDS:
            self._received, self._advanced_at = received, now
        self._observed_at = now
        if self._is_due():
            self.worker.wake()
        return now - self._advanced_at if now - self._asked_at > self._seconds / 3 else 0.0

    def _is_due(self) -> bool:
        return self._observed_at - self._advanced_at > self._seconds / 2

    def _step(self) -> float:
        if self._is_due():
            self._asked_at = self._clock()
            with contextlib.suppress(PghaError, OSError):
                self._probe()
            self._asked_at, self._advanced_at = math.inf, self._clock()
        return math.inf
