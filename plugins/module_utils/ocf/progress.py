# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows a primary and its standbys over time: who keeps up. No I/O."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping

from ..common.durations import Durations
from ..common.timeouts import DEFAULT, hang_seconds
from ..postgres.local.backlog import Backlog
from ..postgres.local.poll import Row
from ..postgres.local.switchover import MAX_FLUSH_LAG_BYTES
from ..quorum.model import Sender

FAR_BEHIND_BYTES = 4 * MAX_FLUSH_LAG_BYTES
"""A standby that falls this far behind another one does not keep up until it is close again. Commits, or a failover,
would wait too long for it."""
RELOAD_SECONDS = 0.5
"""A WAL sender that runs has read a new setting by then."""


class Standbys:
    """The standbys of one primary."""

    def __init__(self, now: float, tolerance: float = DEFAULT) -> None:
        self._backlogs = defaultdict[str, Backlog](lambda: Backlog(hang_seconds(tolerance)))
        self._began = now
        self._kept_up: dict[str, float] = {}
        self._flushed: dict[str, int] = {}
        self._far: set[str] = set()
        self._since: dict[str, tuple[str, int]] = {}
        self._durations, self._suspended_at = Durations(), dict[str, int]()

    def _keeps_place(self, row: Row, name: str, position: int, now: float) -> bool:
        """Once a sender has ignored that it was dropped, this holds until its position changes."""
        dropped = f'"{name.lower()}"' not in row.setting
        if (
            self._durations.track(name, dropped and row.senders[name.lower()].sync_state == "sync", now)
            > RELOAD_SECONDS
        ):
            self._suspended_at[name] = position
        return self._suspended_at.get(name) == position

    def observe(self, row: Row, tokens: Mapping[str, str], now: float) -> dict[str, Sender]:
        """Take one poll into account.

        :param tokens: that of each other node, as read before the poll; empty if it is not known.
        """
        flushed = {name: end for name in tokens if (end := row.confirmed(name)) is not None}
        best, found = max(flushed.values(), default=0), {}
        for name, token in tokens.items():
            position = flushed.get(name)
            self._backlogs[name].observe(row.position, position, now)
            if position is None:
                self._since.pop(name, None)
                found[name] = Sender(stalled_for=now - self._kept_up.get(name, self._began))
                continue
            # A frozen standby stays connected until wal_sender_timeout, but its position stops advancing.
            moves = position >= row.position or position != self._flushed.get(name)
            if best - position > FAR_BEHIND_BYTES:
                self._far.add(name)
            elif row.position - position <= MAX_FLUSH_LAG_BYTES:
                self._far.discard(name)
            if moves and name not in self._far and not self._backlogs[name].blocks:
                self._kept_up[name] = now
            self._flushed[name] = position
            if self._since.get(name, (None,))[0] != token:
                self._since[name] = token, row.position
            close, stalled_for = (
                row.position - position <= MAX_FLUSH_LAG_BYTES,
                now - self._kept_up.get(name, self._began),
            )
            caught_up = position >= self._since[name][1]
            found[name] = Sender(position, close, stalled_for, caught_up, self._keeps_place(row, name, position, now))
        return found
