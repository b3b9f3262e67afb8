# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a replication link that loses packets, by the kernel's count of retransmissions.

The wait of commits does not show that reliably: most are as fast as ever, and the others wait for TCP's timeout.
"""

from __future__ import annotations

import re
import time
from collections import deque
from collections.abc import Callable

from ...common.runner import Runner, run
from ..config import NodeConfig

POLL_SECONDS, WINDOW_SECONDS = 4.0, 40.0
SHARE, LEAST_SEGMENTS, LEAST_POLLS = 0.04, 8, 3
"""A healthy link repeats far less, and one short interruption shows in one or two polls."""
_COUNTERS = (r"\bdata_segs_out:(\d+)", r"\bretrans:\d+/(\d+)", r"\bdsack_dups:(\d+)")


def counters(output: str) -> dict[str, tuple[int, int]]:
    """Return the segments that each connection of ``ss -Htin`` has sent, and those of them that were lost."""
    found = {}
    for ends, details in re.findall(r"(?m)^\d+ +\d+ +(\S+ +\S+).*\n\s+(.*)", output):
        sent, repeated, needless = (int(hit[1]) if (hit := re.search(one, details)) else 0 for one in _COUNTERS)
        # A busy peer only acknowledges late, and then reports the copy as a duplicate.
        found[" ".join(ends.split())] = (sent, repeated - needless)
    return found


class PacketLoss:
    """Watches this node's connections to and from PostgreSQL on the other nodes.

    :ivar share: of the segments that it has lately sent, those that were lost; 0 while that is no problem.
    """

    def __init__(self, config: NodeConfig, runner: Runner = run, clock: Callable[[], float] = time.monotonic) -> None:
        addresses = {address for name, address in config.peers.items() if name != config.name}
        addresses |= {str(config.standby["host"])} if addresses and config.standby.get("host") else set()
        port, peers = config.instance.port, " or ".join(f"dst [{address}]" for address in sorted(addresses))
        self._filter = f"( sport = :{port} or dport = :{port} ) and ( {peers} )" if peers and config.streaming else ""
        self._runner, self._clock = runner, clock
        self._before: dict[str, tuple[int, int]] | None = None
        self._polls = deque[tuple[float, int, int]]()
        self.share = 0.0

    def poll(self) -> float:
        """Read the counters, and return the seconds until the next poll."""
        if not self._filter:
            return WINDOW_SECONDS
        seen = counters(self._runner(["ss", "-Htin", "state", "established", self._filter], timeout=10).stdout)
        before, self._before, now = seen if self._before is None else self._before, seen, self._clock()
        growth = [[new - old for new, old in zip(seen[ends], before.get(ends, (0, 0)), strict=True)] for ends in seen]
        self._polls.append((now, sum(max(sent, 0) for sent, _ in growth), sum(max(lost, 0) for _, lost in growth)))
        while now - self._polls[0][0] > WINDOW_SECONDS:
            self._polls.popleft()
        sent, losses = sum(poll[1] for poll in self._polls), [poll[2] for poll in self._polls if poll[2]]
        share = min(sum(losses) / max(sent, 1), 1.0)
        begins = share > SHARE and sum(losses) >= LEAST_SEGMENTS and len(losses) >= LEAST_POLLS
        self.share = share if begins or (self.share and share > SHARE / 2) else 0.0
        return POLL_SECONDS
