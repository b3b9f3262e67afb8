# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which tests each tier runs: the core, the extra tier, and the slices of the rest."""

from __future__ import annotations

import json
import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from . import parts
from .catalog import PROJECT, ServerTest, with_prerequisites
from .parts import Part

Durations = Mapping[str, Mapping[str, float]]
"""Measured seconds by part and test id."""

DURATIONS = PROJECT / "tests" / "runner" / "durations.json"
# Time for tests in one lab of a slice. Creating the lab and deploying add about 5 minutes, or 11 with own kernels.
SLICE_SECONDS = 600


@dataclass(frozen=True)
class Job:
    """One run of Molecule.

    :ivar optional: whether it stops at the deadline. In any other job, a test that did not run has failed.
    """

    name: str
    part: Part
    tests: Sequence[ServerTest]
    optional: bool = False


def load_durations() -> dict[str, dict[str, float]]:
    """Return the durations that `python -m tests.runner durations` has recorded."""
    durations: dict[str, dict[str, float]] = json.loads(DURATIONS.read_text(encoding="utf-8"))
    return durations


def seconds(part: Part, tests: Iterable[ServerTest], durations: Durations) -> float:
    """Return how long tests take: as measured, or else estimated."""
    measured = durations.get(part.name, {})
    factor = 1.6 if part.own_kernel else 1.3 if part.uses_pacemaker else 1.0
    return sum(measured.get(test.id, factor * (75 if test.under_load else 40)) for test in tests)


def _marked(catalog: Sequence[ServerTest]) -> list[Job]:
    """Return a job for each part that has tests marked ``core``."""
    jobs = []
    for part in parts.ALL:
        tests = part.tests(catalog)
        marked = [test for test in tests if part.name in test.core]
        if marked or part is parts.LAB:
            jobs.append(Job(part.name, part, with_prerequisites(marked, tests), optional=part.name in parts.EXTRA))
    return jobs


def core(catalog: Sequence[ServerTest]) -> list[Job]:
    """Return the jobs of the core tier, which must run whatever the time."""
    return [job for job in _marked(catalog) if not job.optional]


def extra(catalog: Sequence[ServerTest]) -> list[Job]:
    """Return the jobs of the extra tier, which stop at the deadline."""
    return [job for job in _marked(catalog) if job.optional]


def _split(part: Part, catalog: Sequence[ServerTest], durations: Durations) -> list[list[ServerTest]]:
    """Split the tests of a part that are not marked ``core`` into consecutive groups that each fit a slice."""
    tests = part.tests(catalog)
    marked = {test.id for job in _marked(catalog) if job.part is part for test in job.tests}
    groups: list[list[ServerTest]] = []
    for test in tests:
        if test.id in marked:
            continue
        if groups and seconds(part, with_prerequisites([*groups[-1], test], tests), durations) <= SLICE_SECONDS:
            groups[-1].append(test)
        else:
            groups.append([test])
    return [with_prerequisites(group, tests) for group in groups]


def slices(catalog: Sequence[ServerTest], durations: Durations) -> list[list[Job]]:
    """Return the slices. Together they hold every test outside the other tiers, and each has one job per lab."""
    groups = [(part, tests) for part in parts.ALL for tests in _split(part, catalog, durations)]
    count = math.ceil(len(groups) / len(parts.SLICE_LABS))
    return [
        [
            Job(f"slice{lane}-{part.name}", replace(part, lab=lab, prefix=prefix), tests, optional=True)
            for lane, ((part, tests), (lab, prefix)) in enumerate(
                zip(groups[number::count], parts.SLICE_LABS, strict=False), 1
            )
        ]
        for number in range(count)
    ]


def left_out(catalog: Sequence[ServerTest], ran: Iterable[tuple[str, str]]) -> tuple[int, int]:
    """Return how many server tests did not run, and how many there are. A test counts once per part.

    :param ran: the part and the id of each test that ran.
    """
    everything = {(part.name, test.id) for part in parts.ALL for test in part.tests(catalog)}
    return len(everything - set(ran)), len(everything)
