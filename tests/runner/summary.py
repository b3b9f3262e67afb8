# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary at the end of a run. It is often all that is read of the log, so it is short and names every failure."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from .execution import BUILD
from .journal import JOB, Entry
from .parts import CHECKS
from .plan import Job

REASON_LINES = 12
NOT_RUN = "did not run"
UNFINISHED = {"selected": NOT_RUN, "started": "interrupted, or terminated at the time limit", "skipped": "was skipped"}


def results_of(job: Job, entries: Mapping[str, Entry], *, excused: bool = False) -> list[Entry]:
    """Return the final results of a job. A server test or a step of a journey that has not passed has failed.

    :param excused: what has not ended is skipped instead.
    """
    results = []
    for name in dict.fromkeys([*(entries if job.part is None else (test.id for test in job.tests)), JOB]):
        entry = entries.get(name) or Entry(name, "selected")
        if excused and entry.outcome in ("selected", "started"):
            entry = replace(entry, outcome="skipped")
        elif reason := UNFINISHED.get(entry.outcome):
            entry = replace(entry, outcome="failed", message=f"{reason} {entry.message}".strip())
        results.append(entry)
    # The files of a terminated run may be incomplete.
    if job.name == CHECKS and JOB in entries and entries[JOB].outcome != "started":
        results += read_junit(sorted((BUILD / "results").rglob("*.xml")))
    return results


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
    text = message.splitlines()
    errors = [line for line in text if line.startswith("E ")]
    return [f"  {line[:700]}" for line in (errors[:REASON_LINES] or text[-REASON_LINES:])]


def lines(sections: Mapping[str, Sequence[Entry]], notes: Sequence[str] = ()) -> list[str]:
    """Return the summary. Its last line is ``N passed, N failed``; a run in which nothing passed has failed."""
    table, failures, total = [], [], Counter[str]()
    for name, entries in sections.items():
        counts = Counter[str](entry.outcome for entry in entries)
        total += counts
        row = f"{name:28} {counts['passed']:5} passed {counts['failed']:3} failed {counts['skipped']:3} skipped"
        minutes = sum(entry.seconds for entry in entries) / 60
        table.append(f"{row} {minutes:6.1f} min")
        never_started = [entry for entry in entries if entry.message == NOT_RUN]
        for entry in (entry for entry in entries if entry.outcome == "failed" and entry not in never_started):
            failures += [f"failed in {name}: {entry.id}", *_reason(entry.message)]
        if never_started:
            failures.append(f"failed in {name}: {len(never_started)} did not run, from {never_started[0].id} on")
    failed = total["failed"] or int(not total["passed"])
    # The failures come last: a viewer of CI logs may show only the end.
    return ["", *table, *notes, *failures, f"{total['passed']} passed, {failed} failed"]
