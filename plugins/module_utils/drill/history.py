# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What clients and observers recorded during a drill or a test, and the invariants on it. Pure.

Each record is one JSON line, so that a record truncated by the end of its process is detected and ignored.
All times are seconds of this machine's monotonic clock, which all observers share.
"""

from __future__ import annotations

import enum
import json
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass
from itertools import combinations, pairwise
from typing import Any


class Outcome(enum.StrEnum):
    """The outcome of a write attempt, as far as its client can know."""

    ACKNOWLEDGED = "acknowledged"
    """The server acknowledged the commit. The row must never be lost."""
    FAILED = "failed"
    """The server returned an error, or the statement was never sent. The row must not exist."""
    UNKNOWN = "unknown"
    """No response arrived. The row may or may not exist."""


@dataclass(frozen=True)
class Attempt:
    """One attempt of the writer to commit one row."""

    number: int
    outcome: Outcome
    started: float
    ended: float
    reason: str = ""


class State(enum.StrEnum):
    """The state of a node, as seen by an observer that connects to it directly."""

    ACCEPTS = "accepts"
    """It is not in recovery, and committed a row."""
    REFUSES = "refuses"
    """It is not in recovery, and did not commit the row."""
    STANDBY = "standby"
    DOWN = "down"
    """The node responds, but PostgreSQL accepts no connection."""
    SILENT = "silent"
    """The node does not respond."""


@dataclass(frozen=True)
class Sample:
    """One observation of one node.

    :ivar term: the postmaster's start time and the timeline. While both are unchanged, a node that accepted two writes
        was writable all the time between them, even when it could not be observed.
    """

    server: str
    state: State
    started: float
    ended: float
    term: str = ""
    reason: str = ""


@dataclass(frozen=True)
class Term:
    """An interval during which a node was certainly writable."""

    server: str
    identity: str
    begin: float
    end: float
    samples: int

    def overlaps(self, other: Term) -> bool:
        """Return whether both were certainly writable at the same time.

        The write of a single sample happened at an unknown time within it, so both its ends must lie inside the other
        term.
        """
        for one, two in ((self, other), (other, self)):
            if one.samples == 1 and two.samples > 1:
                return two.begin <= one.begin and one.end <= two.end
        if self.samples == 1 or other.samples == 1:
            return False
        return self.begin <= other.end and other.begin <= self.end


def to_line(record: Any) -> str:
    """Return a record, which is a dataclass, as one line."""
    return json.dumps(asdict(record), separators=(",", ":")) + "\n"


def records(text: str) -> list[dict[str, Any]]:
    """Parse the lines. Anything after the last newline is a truncated record."""
    return [json.loads(line) for line in text.split("\n")[:-1]]


def attempts(text: str) -> list[Attempt]:
    """Read the ledger of a writer."""
    return [Attempt(**{**record, "outcome": Outcome(record["outcome"])}) for record in records(text)]


def samples(text: str) -> list[Sample]:
    """Parse the records of a node's observer."""
    return [Sample(**{**record, "state": State(record["state"])}) for record in records(text)]


def lost_commits(ledger: Iterable[Attempt], rows: Iterable[int]) -> list[int]:
    """Return the acknowledged rows that are not in the table. There must never be any."""
    present = set(rows)
    return sorted(
        attempt.number
        for attempt in ledger
        if attempt.outcome is Outcome.ACKNOWLEDGED and attempt.number not in present
    )


def impossible_rows(ledger: Iterable[Attempt], rows: Iterable[int]) -> list[int]:
    """Return the rows that were never written or were reported as failed; they would invalidate the ledger."""
    possible = {attempt.number for attempt in ledger if attempt.outcome is not Outcome.FAILED}
    return sorted(set(rows) - possible)


def longest_gap(moments: Sequence[float], begin: float, end: float) -> float:
    """Return the longest interval between begin and end that contains none of the (sorted) moments."""
    inside = [begin, *(moment for moment in moments if begin < moment < end), end]
    return max(later - earlier for earlier, later in pairwise(inside))


def write_outage(ledger: Iterable[Attempt], begin: float, end: float) -> float:
    """Return the longest time without an acknowledged commit.

    :param begin: the time of the fault; the time since the last acknowledgement before it also counts.
    :param end: the end of the observation; if writes never resume, the outage lasts until here.
    """
    moments = [attempt.ended for attempt in ledger if attempt.outcome is Outcome.ACKNOWLEDGED]
    before = max((moment for moment in moments if moment <= begin), default=begin)
    return longest_gap(moments, before, end)


def terms(seen: Iterable[Sample]) -> list[Term]:
    """Return the intervals in which each node was certainly writable, ordered by their start."""
    accepted: dict[tuple[str, str], list[Sample]] = {}
    for sample in seen:
        if sample.state is State.ACCEPTS:
            accepted.setdefault((sample.server, sample.term), []).append(sample)
    found = []
    for (server, identity), group in accepted.items():
        if len(group) == 1:
            begin, end = group[0].started, group[0].ended
        else:
            # The first write was done when its sample ended, and the last one not before its sample began.
            begin, end = min(sample.ended for sample in group), max(sample.started for sample in group)
        found.append(Term(server, identity, begin, end, len(group)))
    return sorted(found, key=lambda term: term.begin)


def two_writers(seen: Iterable[Sample]) -> list[tuple[Term, Term]]:
    """Return the pairs of terms in which two nodes were writable at the same time. There must never be any."""
    return [(one, two) for one, two in combinations(terms(seen), 2) if one.server != two.server and one.overlaps(two)]
