# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both sides of the lease on an admission.

With two nodes and a witness, the primary drops a standby that Corosync has lost, without telling it. So the standby's
admission lasts only while Corosync keeps confirming its quorum, and the primary waits until that lease has expired.
"""

from __future__ import annotations

import contextlib
import math
import os
import time
from collections.abc import Callable

from ..common.unknown import Unknown
from .cluster import View, Votes
from .node import LOG
from .store import Store

RENEW_SECONDS = 0.8
INQUORATE_SECONDS = 1.0
"""The witness may take a moment to vote after the primary is lost."""


def uptime() -> float:
    """Return the seconds since the boot, including those in which the host was suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


class Lease:
    """The standby's side. It survives a quick restart of pgha-guard."""

    def __init__(
        self, store: Store, seconds: float, read: Callable[[], Votes | Unknown], clock: Callable[[], float]
    ) -> None:
        self._store, self._seconds, self._read, self._clock = store, seconds, read, clock
        self._file = os.open(store.heartbeat, os.O_RDWR | os.O_CREAT, 0o600)
        self._confirmed_at = self._asked_at = -math.inf
        self._inquorate_since = math.inf
        with contextlib.suppress(ValueError):
            self._confirmed_at = float(os.pread(self._file, 20, 0))

    def _holds(self) -> bool:
        return 0 <= self._clock() - self._confirmed_at <= self._seconds

    def _set(self, confirmed_at: float) -> None:
        os.pwrite(self._file, f"{confirmed_at:20.6f}".encode(), 0)
        self._confirmed_at = confirmed_at

    def _end_admission(self) -> None:
        """Also one that this node has not heard of yet, because the report with it may still arrive."""
        with self._store.locked():
            if token := self._store.token():
                if token in self._store.record().config.admitted.values():
                    LOG.warning("Corosync has not confirmed this node's quorum in time: it needs a new admission")
                self._store.renew_token()

    def renew(self) -> bool:
        """Ask Corosync if that is due; return whether the lease holds."""
        if (now := self._clock()) - self._asked_at < RENEW_SECONDS:
            return self._holds()
        votes, self._asked_at = self._read(), now
        if isinstance(votes, Votes) and votes.quorate:
            if not self._holds():
                self._end_admission()
            self._inquorate_since = math.inf
            self._set(now)
            return self._holds()
        if isinstance(votes, Votes):
            self._inquorate_since = min(self._inquorate_since, now)
        if self._confirmed_at > -math.inf and (now - self._inquorate_since > INQUORATE_SECONDS or not self._holds()):
            self._set(-math.inf)
            self._end_admission()
        return self._holds()


class Absence:
    """The primary's side: for how long it has had quorum without the standby.

    :param seconds: the longest gap between two readings that is not a stall.
    """

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._ring: str | None = None
        self._since = self._seen_at = 0.0

    def observe(self, view: View | Unknown, began: float, ended: float) -> float:
        """Take a reading into account that was made between two times; return the proven seconds."""
        ring = view.votes.ring if isinstance(view, View) and view.votes.quorate and view.votes.alone else None
        if ring is None or ring != self._ring or began - self._seen_at > self._seconds:
            self._since = ended
        self._ring, self._seen_at = ring, ended
        return max(began - self._since, 0.0)
