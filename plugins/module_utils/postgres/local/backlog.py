# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""For how long commits wait for a standby. No I/O."""

from __future__ import annotations

from collections import deque

CLOSE_SECONDS = 2.0


class Backlog:
    """The WAL that one standby has not confirmed.

    A standby behind a bad link keeps advancing, a few bytes at a time, while no commit completes.

    :ivar blocks: commits have waited for longer than ``seconds``, and the standby has not come close since.
    """

    def __init__(self, seconds: float) -> None:
        self._seconds, self._pending, self.blocks = seconds, deque[tuple[int, float]](maxlen=10_000), False

    def observe(self, position: int, confirmed: int | None, now: float) -> float:
        """Take a poll into account, and return the age of the oldest unconfirmed WAL.

        :param confirmed: None unless the standby streams.
        """
        self._pending.append((position, now))
        while self._pending and (confirmed is None or self._pending[0][0] <= confirmed):
            self._pending.popleft()
        age = now - self._pending[0][1] if self._pending else 0.0
        self.blocks = age > (CLOSE_SECONDS if self.blocks else self._seconds)
        return age
