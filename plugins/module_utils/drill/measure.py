# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the ledger, the observers' samples and the surviving rows of a drill into figures.

Pure.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any

from . import history
from .history import Attempt, Outcome, Sample, State

BIN_SECONDS = 0.5


@dataclass(frozen=True)
class Window:
    """The time from just before one fault to just before the next, on the client's monotonic clock.

    :ivar node: the node that the fault hits.
    """

    fault: str
    node: str
    start: float


def _primary_at(seen: Sequence[Sample], moment: float) -> str | None:
    accepted = [one for one in seen if one.state is State.ACCEPTS and one.ended <= moment]
    return max(accepted, key=lambda one: one.started).server if accepted else None


def _lost_by(window: Window, end: float, ledger: Sequence[Attempt], lost: Collection[int]) -> list[Attempt]:
    """Return the commits that a fault lost: those whose next surviving commit falls into its window.

    A lagging standby also lacks commits from before the fault, so their own time does not identify it.
    """
    gone, resumed = [], ledger[-1].ended if ledger else end
    for one in reversed(ledger):
        if one.number in lost:
            if window.start < resumed <= end:
                gone.append(one)
        elif one.outcome is Outcome.ACKNOWLEDGED:
            resumed = one.ended
    return gone[::-1]


def _fault(
    window: Window, end: float, ledger: Sequence[Attempt], seen: Sequence[Sample], lost: Collection[int]
) -> dict[str, Any]:
    acknowledged = [one for one in ledger if one.outcome is Outcome.ACKNOWLEDGED and window.start < one.ended <= end]
    gone = _lost_by(window, end, ledger, lost)
    bins = Counter(int((one.ended - window.start) / BIN_SECONDS) for one in acknowledged)
    return {
        "fault": window.fault,
        "node": window.node,
        "seconds": round(end - window.start, 1),
        "primary_before": _primary_at(seen, window.start),
        "primary_after": _primary_at(seen, end),
        "rto_seconds": round(history.write_outage(ledger, window.start, end), 2),
        "rpo_commits": len(gone),
        "rpo_seconds": round(gone[-1].ended - gone[0].started, 2) if gone else 0.0,
        "commits_per_second": [bins[one] / BIN_SECONDS for one in range(int((end - window.start) / BIN_SECONDS))],
    }


def measure(
    windows: Sequence[Window],
    ledger: Sequence[Attempt],
    seen: Sequence[Sample],
    rows: Collection[int] | None,
    wall_offset: float,
) -> dict[str, Any]:
    """Return the figures as plain data.

    :param rows: the rows that the primary had after the ledger was read; None if it could not be queried.
    :param wall_offset: Unix time minus monotonic time.
    """
    end = max((one.ended for one in ledger), default=0.0)
    # The writer has gone on since the ledger was read.
    known = [number for number in rows or () if number <= len(ledger)]
    lost = set(history.lost_commits(ledger, known)) if rows is not None else set()
    ends = [*(one.start for one in windows[1:]), end]
    faults = [
        {**_fault(window, until, ledger, seen, lost), "started": round(window.start + wall_offset, 3)}
        for window, until in zip(windows, ends, strict=False)
    ]
    return {
        "verified": rows is not None,
        "acknowledged": sum(one.outcome is Outcome.ACKNOWLEDGED for one in ledger),
        "lost": len(lost),
        "phantom_rows": len(history.impossible_rows(ledger, known)),
        "two_primaries": sorted({f"{one.server} and {two.server}" for one, two in history.two_writers(seen)}),
        "faults": faults,
    }
