# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the reader and the VIP observer record, and the invariants that only tests check."""

from collections.abc import Iterable
from dataclasses import dataclass

from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import (
    Attempt,
    longest_gap,
    lost_commits,
    records,
)


@dataclass(frozen=True)
class Reading:
    """One query of the reader and its result, if it got one."""

    started: float
    ended: float
    answered: bool
    in_recovery: bool | None = None
    rows: int | None = None
    reason: str = ""


@dataclass(frozen=True)
class Holding:
    """The nodes that answered ARP requests for an address, by name; unknown ones by MAC address."""

    address: str
    at: float
    holders: tuple[str, ...]


def readings(text: str) -> list[Reading]:
    """Parse the records of a reader."""
    return [Reading(**record) for record in records(text)]


def holdings(text: str) -> list[Holding]:
    """Parse the records of the VIP observer."""
    return [Holding(**{**record, "holders": tuple(record["holders"])}) for record in records(text)]


def lost_in_between(ledger: Iterable[Attempt], rows: Iterable[int]) -> list[int]:
    """Return the lost rows that precede a surviving row from before the failover; only the latest may be lost.

    For one failover with asynchronous replication, which loses what the standby had not received and nothing else.
    """
    present = set(rows)
    lost = lost_commits(ledger, present)
    newest = max((number for number in present if lost and number < lost[-1]), default=0)
    return [number for number in lost if number < newest]


def read_outage(seen: Iterable[Reading], begin: float, end: float) -> float:
    """Return the longest time without an answered query, as ``write_outage`` does for commits."""
    moments = [reading.ended for reading in seen if reading.answered]
    before = max((moment for moment in moments if moment <= begin), default=begin)
    return longest_gap(moments, before, end)


def two_holders(seen: Iterable[Holding]) -> list[Holding]:
    """Return the samples in which more than one node answered for an address. There must never be any."""
    return [holding for holding in seen if len(set(holding.holders)) > 1]
