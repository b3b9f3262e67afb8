# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary at the end of a run. It is often all that is read of the log, so it is short and names every failure."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from . import parts
from .journal import SCENARIO, Entry
from .plan import Job
from .plugin import OUT_OF_TIME

REASON_LINES = 12
INTERRUPTED = "interrupted, or terminated at the time limit"


def verdict(test: str, entry: Entry | None, *, optional: bool) -> Entry:
    """Return the final result of a selected test. Only an optional one may be left out, and only for lack of time."""
    if entry is not None and entry.outcome in ("passed", "failed"):
        return entry
    if entry is None:
        entry = Entry(test, "skipped", message="did not run")
    elif entry.outcome == "started":
        entry = replace(entry, outcome="skipped", message=INTERRUPTED)
    elif OUT_OF_TIME not in entry.message:
        return replace(entry, outcome="failed", message=f"was skipped: {entry.message}")
    return entry if optional else replace(entry, outcome="failed")


def results_of(job: Job, entries: Mapping[str, Entry]) -> list[Entry]:
    """Return the final results of a job's tests and of the scenario's own steps."""
    # A test that never started is only excused if the scenario did not run to its end.
    ended_well = SCENARIO in entries and entries[SCENARIO].outcome == "passed"
    return [
        verdict(test, entries.get(test), optional=job.optional and (test in entries or not ended_well))
        for test in (*(test.id for test in job.tests), SCENARIO)
    ]


def operations_covered(results: Iterable[tuple[Job, Sequence[Entry]]]) -> Entry:
    """Return the result of the check that the core tier has run every operations playbook on a streaming stack."""
    ran = {
        playbook
        for job, entries in results
        if not job.optional and job.part.stack in parts.STREAMING_STACKS
        for entry in entries
        for playbook in entry.playbooks
    }
    missing = ", ".join(playbook for playbook in parts.OPERATIONS if playbook not in ran)
    name = "the core runs every operations playbook"
    return Entry(name, "failed", message=f"never succeeded: {missing}") if missing else Entry(name, "passed")


def read_junit(paths: Iterable[Path]) -> list[Entry]:
    """Return the results in the JUnit files that the unit tests and ansible-test write."""
    entries = []
    for case in (case for path in paths for case in ET.parse(path).iter("testcase")):
        tags = {child.tag for child in case}
        name = f"{case.get('classname')}::{case.get('name')}"
        if tags & {"failure", "error"}:
            message = "\n".join(f"{child.get('message') or ''}\n{child.text or ''}" for child in case)
            entries.append(Entry(name, "failed", message=message))
        else:
            entries.append(Entry(name, "skipped" if "skipped" in tags else "passed"))
    return entries


def _reason(message: str) -> list[str]:
    """Return the lines that pytest marks as the error, or else the end of the message."""
    lines = message.splitlines()
    errors = [line for line in lines if line.startswith("E ")]
    return [f"  {line[:300]}" for line in (errors[:REASON_LINES] or lines[-REASON_LINES:])]


@dataclass
class Summary:
    """The results of a run by section, and notes to print above the total."""

    sections: dict[str, Sequence[Entry]] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)

    @property
    def total(self) -> Counter[str]:
        """The number of tests per outcome. A run in which nothing passed counts as one failure."""
        total = Counter[str](entry.outcome for entries in self.sections.values() for entry in entries)
        if not total["passed"]:
            total["failed"] = max(total["failed"], 1)
        return total

    def lines(self) -> list[str]:
        """Return the text; its last line is ``N passed, N failed``."""
        table, failures = [], []
        for name, entries in self.sections.items():
            counts = Counter(entry.outcome for entry in entries)
            minutes = max((entry.seconds for entry in entries), default=0) / 60
            row = f"{name:28} {counts['passed']:5} passed {counts['failed']:3} failed {counts['skipped']:3} not run"
            table.append(f"{row} {minutes:4.0f} min" if minutes else row)
            failed = [entry for entry in entries if entry.outcome == "failed"]
            never_started = [entry for entry in failed if entry.message == "did not run"]
            for entry in failed:
                if entry not in never_started:
                    failures += [f"failed in {name}: {entry.id}", *_reason(entry.message)]
            if never_started:
                failures.append(f"failed in {name}: {len(never_started)} did not run, from {never_started[0].id} on")
            failures += [f"not finished in {name}: {entry.id}" for entry in entries if _cut_short(entry)]
        total = self.total
        # The failures come last: a viewer of CI logs may show only the end.
        return ["", *table, *self.notes, *failures, f"{total['passed']} passed, {total['failed']} failed"]


def _cut_short(entry: Entry) -> bool:
    return entry.outcome == "skipped" and entry.message == INTERRUPTED
