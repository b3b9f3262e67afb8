# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the guards exchange their reports.

A node has a report for as long as pacemaker-attrd lists one. Each is also sent through Corosync, where it arrives
sooner and wakes the others. A guard of release 0.3.0 does not take part in that, and is polled.
"""

from __future__ import annotations

import functools
import math
from collections.abc import Callable, Sequence

from ..daemons.corosync_group import Group
from ..quorum.model import Report
from ..quorum.serialization import read_report, report_text
from ..runtime.loop import Worker
from .cluster import Cluster

BUSY_SECONDS, IDLE_SECONDS = 1.0, 3.0
REPEAT_SECONDS = 10.0
"""An unchanged report is sent again: at a rejoin, pacemaker-attrd can replace it with an older one on the peers."""
_parsed = functools.lru_cache(16)(read_report)


class Reports:
    """Those of one node and its peers."""

    def __init__(self, cluster: Cluster, group: Group, peers: Sequence[str], clock: Callable[[], float]) -> None:
        self._cluster, self._group, self._peers, self._clock = cluster, group, set(peers), clock
        self._own: Report | None = None
        self._listed: dict[str, Report] = {}
        self._pushed: dict[str, Report] = {}
        self._read_at = -math.inf
        self.worker = Worker("report", self._publish)

    @property
    def are_pushed(self) -> bool:
        """Whether each peer wakes this node when its report changes."""
        return self._peers <= self._pushed.keys() & self._listed.keys()

    def others(self) -> dict[str, Report]:
        """Return the result of the last reading."""
        return {name: self._pushed.get(name, one) for name, one in self._listed.items() if name in self._peers}

    def read(self, *, settled: bool, forced: bool) -> None:
        """Take the messages that have arrived, and query pacemaker-attrd if that is due."""
        before, now = self._pushed, self._clock()
        self._pushed = {one.name: one for one in map(_parsed, self._group.messages.values()) if isinstance(one, Report)}
        pause = (REPEAT_SECONDS if settled else BUSY_SECONDS) if self.are_pushed else IDLE_SECONDS * settled
        if forced or before.keys() != self._pushed.keys() or now - self._read_at >= pause:
            self._listed, self._read_at = self._cluster.reports(), now
            if self._own and self._listed.get(self._own.name) != self._own:
                self.worker.wake()

    def send(self, own: Report) -> None:
        """Set this node's report, without blocking."""
        if own != self._own:
            self._own = own
            self._group.say(report_text(own))
            self.worker.wake()

    def _publish(self) -> float:
        if self._own:
            self._cluster.publish(self._own)
        return REPEAT_SECONDS
