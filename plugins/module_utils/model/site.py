# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's relation to the other site, and what can be wrong with it.

Pure. The status, the metrics and the node's alerts share these rules.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..common.settings_file import known_fields
from ..runtime.site_state import Phase
from .backups import age
from .codes import Code
from .findings import Finding
from .replication import SLOT_PREFIX

LAG_SECONDS = 300
SITE_PREFIX = f"{SLOT_PREFIX}site_"
DISASTER = ("source_down", "data_loss")
KEEP_THIS_SITE = "peer_data_loss"
_NOT_STREAMING = {
    Phase.SUPERSEDED: "was stopped because {source} has been promoted",
    Phase.COPYING: "is being copied from {source}, or that was interrupted",
    Phase.FOLLOWING: "gets no WAL from {source}",
}


def accepts_loss(accept: Collection[str]) -> bool:
    """Return whether the user has given both flags, without which no promotion goes ahead without the source."""
    return set(DISASTER) <= set(accept)


def site_slot(cluster: str, number: int) -> str:
    """Return the replication slot and the application_name of a node of a standby cluster. It is no host name."""
    return f"{SITE_PREFIX}{cluster.replace('-', '_')}_{number}"


@dataclass(frozen=True)
class SiteView:
    """What pgha-site publishes.

    :ivar source: the name of the peer, for display; empty if the node has none.
    :ivar upstream: the host that it streams from.
    :ivar streaming: it gets the source's WAL, or can read the source's repository.
    :ivar received: the end of its WAL, as a number, on the timeline ``timeline``; 0 if it is unknown.
    :ivar lag_bytes: the WAL of the source that it has not replayed; None while the source does not answer.
    :ivar lag_seconds: how long ago the source was where this node's replay is now.
    :ivar problem: why it does not stream.
    :ivar rival: a host of the peer that accepts writes, although this cluster does too.
    :ivar followers: on a primary whose peer is a cluster of ours, how many of its nodes stream.
    :ivar diverged: what each site alone has, if that may include commits.
    :ivar contained: the source's primary is proven to have all of this node's commits.
    """

    phase: Phase = Phase.MANAGED
    source: str = ""
    upstream: str = ""
    streaming: bool = False
    timeline: int = 0
    received: int = 0
    lag_bytes: int | None = None
    lag_seconds: float | None = None
    apply_delay_seconds: int = 0
    problem: str = ""
    rival: str = ""
    followers: int | None = None
    diverged: str = ""
    contained: bool = False

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> SiteView:
        """Read plain data, which a newer release may have written."""
        known = known_fields(cls, data)
        return cls(**{**known, "phase": Phase(data.get("phase", Phase.MANAGED))})

    @property
    def lagging(self) -> bool:
        """Whether the replay is further behind than the apply delay explains."""
        return (self.lag_seconds or 0) > self.apply_delay_seconds + LAG_SECONDS

    @property
    def undecided(self) -> bool:
        """Whether it may have commits that the other site lacks, so that the operator has to choose."""
        return bool(self.diverged) or (self.phase is Phase.SUPERSEDED and not self.contained)

    def describe_lag(self) -> str:
        """Return the lag for display."""
        size = "unknown bytes" if self.lag_bytes is None else f"{self.lag_bytes} bytes"
        return size if self.lag_seconds is None else f"{size}, {self.lag_seconds:.1f} s"

    def problems(self, node: str) -> Iterator[Finding]:
        """Yield what is wrong on the node of that name."""
        if self.phase in _NOT_STREAMING and not self.streaming:
            what = _NOT_STREAMING[self.phase].format(source=self.source)
            if self.undecided and not self.diverged:
                what += f", and may have commits that {self.source} lacks"
            if self.problem:
                what += f": {self.problem}"
            yield Finding(Code.SOURCE_NOT_STREAMING, f"{node} {what}")
        elif self.lagging:
            yield Finding(Code.STANDBY_CLUSTER_LAGGING, f"{node} is {age(self.lag_seconds or 0)} behind {self.source}")
        if self.phase is Phase.DRILL:
            yield Finding(
                Code.TEST_COPY_HELD, f"{node} is the test copy of a drill, and gets no WAL from {self.source}"
            )
        if self.diverged:
            yield Finding(Code.SITES_DIVERGED, f"as seen from {node}, {self.diverged}")
        if self.rival:
            yield Finding(Code.PEER_ACCEPTS_WRITES, f"{self.rival} of {self.source} accepts writes too")
        if self.followers == 0:
            yield Finding(Code.STANDBY_CLUSTER_ABSENT, f"no node of the standby cluster {self.source} streams")
