# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects a DRBD split brain, and reports how much data each node would lose as the victim.

Pure. On its own, each node reports only that its peer's data differs. It takes both nodes' generation identifiers to
distinguish a split brain from a node that is merely behind.
"""

from __future__ import annotations

import enum
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from .model import Generations, format_time


class Relation(enum.Enum):
    """How the data of two nodes is related."""

    SAME = "same"
    BEHIND = "behind"
    SPLIT = "split_brain"
    UNRELATED = "unrelated"
    """From different clusters: the kernel logs "Unrelated data" and never connects them."""
    FRESH = "fresh"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Copy:
    """One node's copy of the data.

    :ivar written: bytes that it has changed and the peer lacks, in blocks of 4 KiB; None if unknown.
    :ivar detected: the Unix time at which its kernel detected the split brain; None if unknown.
    """

    name: str
    generations: Generations | None
    written: int | None
    role: str
    detected: float | None


@dataclass(frozen=True)
class Report:
    """The comparison of both nodes.

    :ivar behind: the node that lacks its peer's writes, if only one does.
    :ivar since: the earliest time at which either kernel logged the split brain.
    :ivar copies: the nodes, sorted by name.
    """

    relation: Relation
    behind: str
    since: float | None
    copies: tuple[Copy, ...]

    def as_result(self) -> dict[str, Any]:
        """Return plain data for a module's result."""
        return {
            "relation": self.relation.value,
            "behind": self.behind,
            "since": self.since,
            "servers": [
                {"name": one.name, "role": one.role, "written_bytes": one.written, "as_victim": self.as_victim(one)}
                for one in self.copies
            ],
        }

    def as_victim(self, victim: Copy) -> str:
        """Describe what is lost if this node is chosen as the split brain victim."""
        if self.relation is not Relation.SPLIT:
            return ""
        lost = "an unknown amount" if victim.written is None else f"up to {victim.written} bytes (in blocks of 4 KiB)"
        other = " and ".join(one.name for one in self.copies if one.name != victim.name)
        return f"{victim.name} loses {lost} that it wrote and {other} never had."

    def evidence(self) -> str:
        """Describe when the split brain was detected, and each node's current and bitmap UUID."""
        found = "Neither node's journal records when it was detected."
        if self.since is not None:
            found = f"It was found {format_time(self.since)}."
        generations = ((one.name, one.generations.as_result()) for one in self.copies if one.generations is not None)
        listed = ", ".join(f"{name} {ids['current']}:{ids['bitmap']}" for name, ids in generations)
        return f"{found} Generation identifiers (drbdadm get-gi): {listed}."


def _relation(one: Generations | None, other: Generations | None) -> tuple[Relation, int]:
    """Return the relation, and which of the two is behind: 0, 1, or -1 for neither."""
    if one is None or other is None:
        return Relation.UNKNOWN, -1
    if one.fresh or other.fresh:
        return Relation.FRESH, -1
    # Two histories that are not full yet share an empty slot, which the kernel treats as a split brain.
    if not one.related(other) and not (0 in one.history and 0 in other.history):
        return Relation.UNRELATED, -1
    if one.present == other.present:
        return Relation.SAME, -1
    ahead = (other.present in one.past, one.present in other.past)
    if ahead[0] != ahead[1]:
        return Relation.BEHIND, 1 if ahead[0] else 0
    # Each is in the other's history, or neither is: both cases have diverged.
    return Relation.SPLIT, -1


def report(nodes: Sequence[Copy]) -> Report:
    """Compare two nodes, in either order."""
    copies = tuple(sorted(nodes, key=lambda one: one.name))
    if len(copies) != 2:
        return Report(Relation.UNKNOWN, "", None, copies)
    relation, behind = _relation(copies[0].generations, copies[1].generations)
    times = [one.detected for one in copies if one.detected is not None]
    since = min(times) if times and relation is Relation.SPLIT else None
    return Report(relation, copies[behind].name if behind >= 0 else "", since, copies)
