# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node has the newest data (S8): WAL positions, compared along the timeline history.

LSNs are byte offsets here, so that they compare and subtract as numbers.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple


def lsn_text(lsn: int) -> str:
    """Format an LSN as PostgreSQL does."""
    return f"{lsn >> 32:X}/{lsn & 0xFFFFFFFF:X}"


class Position(NamedTuple):
    """An LSN on a timeline."""

    timeline: int
    lsn: int


@dataclass(frozen=True)
class Wal:
    """The WAL of one node.

    :ivar switches: where each earlier timeline ended, oldest first.
    :ivar end: the end of the last record.
    :ivar searched_from: commits before this LSN are unknown.
    :ivar last_commit: the start of the last commit or prepared transaction, if the search found one.
    :ivar last_start: the last shutdown or end-of-recovery checkpoint before that commit, if the search found one.
    :ivar origin: identifies the first record of the timeline, because two promotions can take the same timeline ID.
    :ivar wrote: the node wrote the end of this WAL itself, as a primary.
    """

    timeline: int
    switches: tuple[Position, ...]
    end: int
    searched_from: int
    last_commit: int | None = None
    last_start: int | None = None
    origin: str = ""
    wrote: bool = False

    def __str__(self) -> str:
        return f"{lsn_text(self.end)} on timeline {self.timeline}"

    def switch_point(self, timeline: int) -> int | None:
        """Return the LSN at which this WAL left an earlier timeline."""
        return next((one.lsn for one in self.switches if one.timeline == timeline), None)

    def same_history(self, other: Wal) -> bool:
        """Return whether both went through the same timeline switches."""
        return (self.timeline, self.switches) == (other.timeline, other.switches)


@dataclass(frozen=True)
class Copy:
    """The data of one node.

    :ivar recorded: the cluster manager has recorded that it holds every acknowledged commit.
    :ivar synchronous_standby: the node that had every commit that this one acknowledged when it was last primary;
        empty if there was none, None if that is not known.
    """

    name: str
    wal: Wal
    identifier: str = ""
    recorded: bool = False
    synchronous_standby: str | None = None


def _path(wal: Wal) -> list[tuple[int, int, int]]:
    """Return each timeline that the WAL went through, with its first and last LSN there."""
    ends = [*wal.switches, Position(wal.timeline, wal.end)]
    begins = [0, *(one.lsn for one in ends)]
    return [(end.timeline, begin, min(end.lsn, wal.end)) for end, begin in zip(ends, begins, strict=False)]


def _same_timeline_id_only(one: Wal, other: Wal) -> bool:
    """Return whether two nodes with the same history each wrote their last timeline themselves."""
    if not one.same_history(other):
        return False
    if one.origin and other.origin and one.origin != other.origin:
        return True
    # A cold copy of a primary looks like a primary too.
    return one.wrote and other.wrote and (one.end, one.last_commit) != (other.end, other.last_commit)


def divergence_point(one: Copy, other: Copy) -> int:
    """Return the LSN up to which two nodes have the same WAL."""
    common = 0
    if one.identifier != other.identifier:
        return common
    if _same_timeline_id_only(one.wal, other.wal):
        return _path(one.wal)[-1][1]
    for mine, theirs in zip(_path(one.wal), _path(other.wal), strict=False):
        if mine[:2] != theirs[:2]:
            break
        common = min(mine[2], theirs[2])
    return common


def _holds_more(one: Copy, other: Copy) -> bool:
    """Return whether a node may hold a commit that the other lacks, acknowledged or not."""
    wal, common = one.wal, divergence_point(one, other)
    return wal.searched_from > common if wal.last_commit is None else wal.last_commit >= common


def _never_acknowledged(one: Copy, other: Copy) -> bool:
    """Return whether a former primary's further commits were still waiting for the other node when it failed."""
    common = divergence_point(one, other)
    if other.wal.switch_point(one.wal.timeline) != common:
        return False
    if one.wal.last_start is not None and one.wal.last_start >= common:
        # It was started as a primary again after that.
        return False
    if one.synchronous_standby is None:
        return other.recorded
    if one.synchronous_standby.lower() == other.name.lower() and one.wal.searched_from <= common:
        return True
    return bool(one.synchronous_standby) and other.recorded


def lacks(node: Copy, holder: Copy) -> bool:
    """Return whether a node may lack an acknowledged commit that the other holds."""
    return _holds_more(holder, node) and not _never_acknowledged(holder, node)


def refutes_record(one: Copy, other: Copy) -> bool:
    """Return whether the other node's WAL shows that a node lacks commits, whatever its recorded data status.

    A synchronous standby may be behind its primary on their common timeline, by commits that were not acknowledged.
    """
    behind = one.wal.same_history(other.wal) and divergence_point(one, other) == one.wal.end
    return lacks(one, other) and not (behind and other.synchronous_standby != "")


def newest(copies: Sequence[Copy]) -> Copy | None:
    """Return a node that lacks no commit of any other; None if the nodes have diverged."""
    complete = [one for one in copies if not any(lacks(one, other) for other in copies if other is not one)]
    return max(complete, key=lambda one: (one.recorded, one.wal.timeline, one.wal.end), default=None)


def positions(copies: Sequence[Copy]) -> str:
    """Describe where the WAL of each node ends."""
    return ", ".join(f"{one.name} is at {one.wal}" for one in copies)


def divergence(copies: Sequence[Copy]) -> str:
    """Explain why no node is the newest."""
    pairs = [(one, other) for number, one in enumerate(copies) for other in copies[number + 1 :]]
    one, other = next((pair for pair in pairs if lacks(*pair) and lacks(*reversed(pair))), pairs[0])
    return (
        f"{one.name} and {other.name} have diverged at {lsn_text(divergence_point(one, other))}, and each may hold "
        f"commits that the other lacks ({positions(copies)})"
    )
