# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node has the newest data (S8): WAL positions, compared along the timeline history.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..postgres.model import HALF_REWOUND, Lsn
from ..postgres.wal_extent import Extent


@dataclass(frozen=True)
class Copy:
    """The data of one node.

    :ivar recorded: the cluster manager has on record that it has every acknowledged commit.
    :ivar synchronous_standby: the node that had every commit that this one acknowledged when it was last primary;
        empty if there was none, None if that is not known.
    """

    name: str
    wal: Extent
    identifier: str = ""
    recorded: bool = False
    synchronous_standby: str | None = None


def copy_of(name: str, postgres: Mapping[str, Any], *, recorded: bool) -> Copy | None:
    """Read what a node said of its PostgreSQL; None if its WAL is unknown or of no use."""
    wal = Extent.of(postgres.get("wal"))
    if wal is None or postgres.get("problem") == HALF_REWOUND:
        return None
    identifier = str(postgres.get("system_identifier") or "")
    return Copy(name, wal, identifier, recorded, postgres.get("last_synchronous_standby"))


def _path(wal: Extent) -> list[tuple[int, Lsn, Lsn]]:
    """Return each timeline that the WAL went through, with where it begins and ends there."""
    ends = [*((fork.timeline, fork.lsn) for fork in wal.history.forks), (wal.history.timeline, wal.end)]
    begins = [Lsn(0), *(lsn for _timeline, lsn in ends)]
    return [(timeline, begin, min(end, wal.end)) for (timeline, end), begin in zip(ends, begins, strict=False)]


def _same_number_only(one: Extent, other: Extent) -> bool:
    """Tell whether two nodes with the same history each wrote their last timeline themselves."""
    if one.history != other.history:
        return False
    if one.origin and other.origin and one.origin != other.origin:
        return True
    # A cold copy of a primary looks like a primary too.
    return one.wrote and other.wrote and (one.end, one.last_commit) != (other.end, other.last_commit)


def divergence_point(one: Copy, other: Copy) -> Lsn:
    """Return up to where two nodes have the same WAL."""
    common = Lsn(0)
    if one.identifier != other.identifier:
        return common
    if _same_number_only(one.wal, other.wal):
        return _path(one.wal)[-1][1]
    for mine, theirs in zip(_path(one.wal), _path(other.wal), strict=False):
        if mine[:2] != theirs[:2]:
            break
        common = min(mine[2], theirs[2])
    return common


def holds_more(one: Copy, other: Copy) -> bool:
    """Tell whether a node may hold a commit that the other lacks, acknowledged or not."""
    wal, common = one.wal, divergence_point(one, other)
    return wal.last_commit >= common if wal.last_commit else wal.searched_from > common


def _never_acknowledged(one: Copy, other: Copy) -> bool:
    """Tell whether a former primary's further commits were still waiting for the other node when it failed."""
    common, left = divergence_point(one, other), other.wal.history.left(one.wal.history.timeline)
    if left is None or left.lsn != common:
        return False
    if one.wal.last_start and one.wal.last_start >= common:
        # It was started as a primary again after that.
        return False
    if one.synchronous_standby is None:
        return other.recorded
    if one.synchronous_standby == other.name and one.wal.searched_from <= common:
        return True
    return bool(one.synchronous_standby) and other.recorded


def lacks(node: Copy, holder: Copy) -> bool:
    """Tell whether a node may lack an acknowledged commit that the other holds."""
    return holds_more(holder, node) and not _never_acknowledged(holder, node)


def refutes_record(one: Copy, other: Copy) -> bool:
    """Tell whether the other node's WAL shows that a node lacks commits, whatever is on record for it.

    A synchronous standby may be behind its primary on their common timeline, by commits that were not acknowledged.
    """
    behind = one.wal.history == other.wal.history and divergence_point(one, other) == one.wal.end
    return lacks(one, other) and not (behind and other.synchronous_standby != "")


def newest(copies: Sequence[Copy]) -> Copy | None:
    """Return a node that lacks no commit of any other; None if the nodes have diverged."""
    complete = [one for one in copies if not any(lacks(one, other) for other in copies if other is not one)]
    return max(complete, key=lambda one: (one.recorded, one.wal.history.timeline, one.wal.end), default=None)


def positions(copies: Sequence[Copy]) -> str:
    """Say where the WAL of each node ends."""
    return ", ".join(f"{one.name} is at {one.wal}" for one in copies)


def divergence(copies: Sequence[Copy]) -> str:
    """Say why no node is the newest."""
    pairs = [(one, other) for number, one in enumerate(copies) for other in copies[number + 1 :]]
    one, other = next((pair for pair in pairs if lacks(*pair) and lacks(*reversed(pair))), pairs[0])
    return (
        f"{one.name} and {other.name} have diverged at {divergence_point(one, other)}, and each may hold commits that "
        f"the other lacks ({positions(copies)})"
    )
