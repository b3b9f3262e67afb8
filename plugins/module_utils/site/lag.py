# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the lag in seconds on one clock, so that neither clock skew nor an idle source distorts it. Pure.

This module util is private to the collection.
"""

from __future__ import annotations

import collections

MAX_SAMPLES = 100_000
"""Every second one is dropped when there are more, as with an apply delay of days."""


class Lag:
    """Remembers where the source's WAL has ended at each poll."""

    def __init__(self) -> None:
        self._samples: collections.deque[tuple[float, int]] = collections.deque()

    def note(self, now: float, position: int) -> None:
        """Add the source's position. After a failover or a restore it may be lower than before."""
        while self._samples and self._samples[-1][1] >= position:
            self._samples.pop()
        self._samples.append((now, position))
        if len(self._samples) > MAX_SAMPLES:
            self._samples = collections.deque(list(self._samples)[::2])

    def seconds(self, now: float, replayed: int) -> float | None:
        """Return how long ago the source was last known to have no more than this; None if it never was."""
        while len(self._samples) > 1 and self._samples[1][1] <= replayed:
            self._samples.popleft()
        return now - self._samples[0][0] if self._samples and self._samples[0][1] <= replayed else None
