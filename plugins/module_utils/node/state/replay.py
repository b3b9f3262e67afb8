# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how long a standby needs for the WAL that it has not replayed. Pure."""

from __future__ import annotations

BUSY_BYTES = 1 << 20
"""With a backlog of this much before and after an interval, the standby has replayed as fast as it can."""
SMOOTHING = 0.2
LONGEST_INTERVAL = 5.0


class ReplayRate:
    """The speed of the replay, from the polls of one standby.

    :ivar seconds: the estimate; None on a primary, and for a large backlog before any replay has been seen.
    """

    def __init__(self) -> None:
        self.seconds: float | None = None
        self._last: tuple[float, int, int] | None = None
        self._rate = 0.0

    def observe(self, now: float, replayed: int, received: int) -> None:
        """Take a poll into account. A pause does not count, because a promotion ends it."""
        backlog = max(received - replayed, 0)
        if self._last and 0 < (elapsed := now - self._last[0]) < LONGEST_INTERVAL and replayed > self._last[1]:
            rate = (replayed - self._last[1]) / elapsed
            busy = min(backlog, self._last[2]) > BUSY_BYTES and self._rate
            # A standby that keeps up only shows that it is at least this fast.
            self._rate = self._rate + SMOOTHING * (rate - self._rate) if busy else max(self._rate, rate)
        self._last = now, replayed, backlog
        self.seconds = 0.0 if backlog <= BUSY_BYTES else round(backlog / self._rate, 1) if self._rate else None
