# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges a drill, and assembles its JSON report. The keys are public; tools/json_keys/drill.yml documents them.

Pure.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .faults import BY_CODE

MARKS = {
    "detection": ("primary_unavailable", "redundancy_lost"),
    "fencing": ("fenced",),
    "promotion": ("failover", "switchover"),
    "rejoin": ("rejoined", "redundancy_restored"),
}
"""Each mark is at the first of these events during a fault."""

Data = Mapping[str, Any]


def violations(figures: Data) -> Iterator[str]:
    """Yield each way in which the promise was not kept, or could not be checked."""
    if not figures.get("verified"):
        yield "The acknowledged commits could not be checked: no primary answered, or the client was not running."
    if lost := figures.get("lost"):
        yield f"{lost} of {figures['acknowledged']} acknowledged commits were lost."
    if phantoms := figures.get("phantom_rows"):
        yield f"{phantoms} rows exist whose commit was reported as failed."
    yield from (f"{pair} accepted writes at the same time." for pair in figures.get("two_primaries", ()))
    for one in figures.get("faults", ()):
        if not BY_CODE[one["fault"]].moves and one["primary_before"] != one["primary_after"]:
            yield f"The fault {one['fault']} moved the primary to {one['primary_after']}, which it should not."


def _marks(fault: Data, events: Sequence[Data]) -> dict[str, float]:
    during = [(event["time"] - fault["started"], event["kind"]) for event in events]
    found = {
        name: min((at for at, kind in during if kind in kinds and 0 <= at <= fault["seconds"]), default=None)
        for name, kinds in MARKS.items()
    }
    # After a switchover, redundancy is lost without anything having been detected.
    if fault["fault"] == "switchover":
        del found["detection"]
    return {name: round(at, 2) for name, at in found.items() if at is not None}


def report(about: Data, planned: Sequence[str], figures: Data, events: Sequence[Data], error: str) -> dict[str, Any]:
    """Return the report.

    :param about: ``cluster``, ``stack``, ``mode`` and ``finished``.
    :param events: those of all nodes.
    :param error: why the drill was aborted; empty if it was not.
    """
    faults = [{**one, "marks": _marks(one, events)} for one in figures.get("faults", ())]
    problems = [*violations(figures), *([f"The drill was aborted: {error}"] if error else [])]
    if not_run := list(planned[len(faults) :]):
        problems.append(f"Not run: {', '.join(not_run)}.")
    return {
        **about,
        "passed": not problems,
        "problems": problems,
        "acknowledged": figures.get("acknowledged", 0),
        "lost": figures.get("lost") if figures.get("verified") else None,
        "faults": faults,
    }


def headline(data: Data) -> str:
    """Return the verdict in one sentence."""
    if not data["passed"]:
        return f"FAILED: {data['problems'][0]}"
    return (
        f"PASSED: none of {data['acknowledged']:,} acknowledged commits was lost, and there was never a second primary."
    )


COLUMNS = ("Fault", "Node", "Primary", "RTO (longest write outage)", "RPO (commits lost)", "Redundant again after")


def row(fault: Data) -> tuple[str, ...]:
    """Return the figures of one fault, for display."""
    before, after, rejoin = fault["primary_before"], fault["primary_after"], fault["marks"].get("rejoin")
    return (
        BY_CODE[fault["fault"]].title,
        fault["node"],
        f"{before}, unchanged" if before == after else f"{before} → {after}",
        f"{fault['rto_seconds']:.2f} s",
        f"{fault['rpo_commits']} ({fault['rpo_seconds']:.1f} s)" if fault["rpo_commits"] else "0",
        "-" if rejoin is None else f"{rejoin:.0f} s",
    )
