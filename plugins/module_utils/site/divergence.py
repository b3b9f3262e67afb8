# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What this node has that the other site's primary lacks, and the reverse."""

from __future__ import annotations

import contextlib
import re
from dataclasses import dataclass
from datetime import UTC, datetime

from ..common.errors import PghaError
from ..common.unknown import Unknown
from ..model import wal as model
from ..postgres.model import History, Lsn, TimelineSwitch
from ..postgres.rebuild.plan import Source
from ..postgres.wal.wal_extent import READ_RANGE, Extent
from ..runtime.site_state import Phase, SiteState
from . import received
from .config import SiteConfig

APPLICATION = "pgha-only "
COUNT_SECONDS = 20.0
UNCOUNTED = Unknown("the WAL could not be searched for commits")
_COMMITS = re.compile(r"(?m)^Transaction/(?:COMMIT|COMMIT_PREPARED|PREPARE) +(\d+) ")
_NAME = re.compile(APPLICATION + r"([0-9a-f]+) ([0-9a-f]+) ([0-9a-f]+|-) ([0-9a-f]+) ([0-9a-f]{1,8})")


@dataclass(frozen=True)
class Divergence:
    """The WAL that only one side has.

    :ivar size: its bytes, from the divergence point on.
    :ivar first_xid: that of its first commit, from which the other side has counted on too; 0 if none was found.
    :ivar last_at: the Unix time of its last commit; 0 if none was found.
    """

    point: Lsn
    size: int
    commits: int | Unknown = UNCOUNTED
    first_xid: int = 0
    last_at: int = 0

    @property
    def harmless(self) -> bool:
        """Whether it is proven that undoing it loses no commit."""
        return self.commits == 0

    @property
    def application_name(self) -> str:
        """The name of the session that tells the other site's primary, which cannot query a stopped node."""
        commits = "-" if isinstance(self.commits, Unknown) else f"{self.commits:x}"
        return f"{APPLICATION}{self.point.value:x} {self.size:x} {commits} {self.first_xid:x} {self.last_at:x}"

    @classmethod
    def parse(cls, application_name: str) -> Divergence | None:
        """Read that name; None for any other."""
        if not (found := _NAME.fullmatch(application_name)):
            return None
        point, size, xid, last = (int(found[group], 16) for group in (1, 2, 4, 5))
        return cls(Lsn(point), size, UNCOUNTED if found[3] == "-" else int(found[3], 16), xid, last)

    def describe(self, holder: str, other: str, position: int, next_xid: int) -> str:
        """Describe both sides, given the state of the other one's primary."""
        own = "" if isinstance(self.commits, Unknown) else f"{self.commits} commits in "
        last = f", the last at {datetime.fromtimestamp(self.last_at, UTC):%F %T} UTC" if self.last_at else ""
        since = max((next_xid - self.first_xid + 2**31) % 2**32 - 2**31, 0)
        theirs = f"about {since} transactions in " if self.first_xid else ""
        return (
            f"the sites have diverged at {self.point}: only {holder} has {own}{self.size} bytes of WAL{last}; "
            f"only {other} has {theirs}{max(position - self.point.value, 0)} bytes of WAL, and it accepts writes"
        )


def _copy(history: History, end: Lsn, *, wrote: bool) -> model.Copy:
    switches = tuple(model.Position(switch.timeline, switch.lsn.value) for switch in history.switches)
    return model.Copy("", model.Wal(history.timeline, switches, end.value, end.value, wrote=wrote))


def point_of(wal: Extent, state: SiteState, source: Source) -> Lsn | None:
    """Return where this node's WAL leaves the history of a primary that was queried later; None if it does not."""
    # A promotion begins a new timeline. So the one on which this site took writes can share only its number.
    wrote = wal.wrote or state.phase is Phase.SUPERSEDED or state.timeline == wal.history.timeline
    own, theirs = _copy(wal.history, wal.end, wrote=wrote), _copy(source.history, source.position, wrote=True)
    point = Lsn(model.divergence_point(own, theirs))
    return point if point < wal.end else None


def examine(config: SiteConfig, wal: Extent, point: Lsn) -> Divergence:
    """Count this node's commits after the divergence point."""
    size, start, commits, first, last_at = wal.end.value - point.value, point, 0, None, 0
    with contextlib.suppress(PghaError):
        searched = received.extent(config, search=True)
        if searched.last_commit and searched.last_commit >= point:
            last = received.commit_from(config, wal.history.timeline, searched.last_commit, wal.end)
            last_at = int(datetime.fromisoformat(f"{last.time}Z").timestamp()) if last else 0
        for end in (*wal.history.switches, TimelineSwitch(wal.history.timeline, wal.end)):
            if start < end.lsn:
                text = received.dump(config, end.timeline, start, end.lsn, "--stats=record", seconds=COUNT_SECONDS)
                if not (read := READ_RANGE.search(text)) or Lsn.parse(read[1]) < end.lsn:
                    break
                commits += sum(map(int, _COMMITS.findall(text)))
                first, start = first or received.commit_from(config, end.timeline, start, end.lsn), end.lsn
    return Divergence(point, size, commits if start == wal.end else UNCOUNTED, first.xid if first else 0, last_at)
