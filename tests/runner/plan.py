# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs of a run: which there are, which a change affects, their order, and how long they take."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cache

import yaml

from . import parts
from .catalog import PROJECT, TESTS, ServerTest, with_prerequisites
from .journal import JOB
from .parts import CHECKS, JOURNEY, Part

DURATIONS = PROJECT / "tests" / "runner" / "durations.json"
AFFECTED = DURATIONS.with_name("affected.yml")
ONLY_CHECKED = re.compile(r"\.(md|rst)$|^(changelogs|docs|tools|tests)/|^plugins/(doc_fragments/|.*\.yml)")
"""Documentation, tools and unit tests, which no server runs."""


@dataclass(frozen=True)
class Job:
    """One child process: the checks, a journey, or Molecule with some tests of a part.

    :ivar optional: it starts last, and what the time limit leaves undone is skipped, not failed.
    """

    name: str
    part: Part | None = None
    tests: Sequence[ServerTest] = ()
    optional: bool = False

    @property
    def alone(self) -> bool:
        """Whether nothing else may run at the same time."""
        return self.part is not None and self.part.alone

    def seconds(self) -> tuple[float, float]:
        """Return how long the job takes: the seconds that were measured, and an estimate of the rest."""
        overhead = 900 if self.part is None else 720 if self.part.own_kernel else 360
        estimates = {JOB: overhead, **{test.id: 75 for test in self.tests}}
        measured = durations().get(self.name, {})
        return (
            sum(measured.get(name, 0) for name in estimates),
            sum(seconds for name, seconds in estimates.items() if name not in measured),
        )


@cache
def durations() -> dict[str, dict[str, float]]:
    """Return the recorded seconds by job and test id. Under JOB is the time outside of the job's server tests."""
    return dict(json.loads(DURATIONS.read_text(encoding="utf-8")))


def everything(catalog: Sequence[ServerTest]) -> list[Job]:
    """Return the jobs of `make test-all`."""
    journeys = [Job(JOURNEY + name) for name in parts.JOURNEYS]
    return [Job(CHECKS), *journeys, *(Job(part.name, part, part.tests(catalog)) for part in parts.ALL)]


def narrowed(job: Job, ids: Iterable[str]) -> Job:
    """Return a job with only these tests and their prerequisites."""
    return replace(job, tests=with_prerequisites(set(ids), job.tests))


def in_order(jobs: Iterable[Job]) -> list[Job]:
    """Return the jobs in their order of starting. The longest go first, so that the lanes end together."""
    return sorted(jobs, key=lambda job: (job.part is not parts.LAB, job.alone, job.optional, -sum(job.seconds())))


def wall_seconds(jobs: Iterable[Job], labs: int) -> float:
    """Return how long the jobs take, ``labs`` at a time."""
    ends = [0.0] * labs
    for job in in_order(jobs):
        if job.alone:
            ends = [max(ends) + sum(job.seconds())] * labs
        else:
            ends[ends.index(min(ends))] += sum(job.seconds())
    return max(ends)


def selectors(path: str) -> set[str]:
    """Return what a change of this path selects, in the notation of affected.yml."""
    if path.startswith(TESTS):
        return {path.removeprefix(TESTS)}
    if journey := re.fullmatch(r"tests/journeys/test_(\w+)\.py", path):
        return {JOURNEY + journey[1]}
    if path.startswith("tests/journeys/"):
        return {JOURNEY + name for name in parts.EVERY_RUN}
    if names := {part.name for part in parts.ALL if path.startswith(f"molecule/{part.scenario}/")}:
        return names
    if helper := re.fullmatch(r"tests/support/\w+/(\w+)\.py", path):
        imports = re.compile(rf"support\.\w+(\.| import (\([^)]*|.*))\b{helper[1]}\b")
        users = [*PROJECT.glob("molecule/**/*.py"), *PROJECT.glob("tests/journeys/*.py")]
        users = [user for user in users if imports.search(user.read_text(encoding="utf-8"))]
        return {name for user in users for name in selectors(str(user.relative_to(PROJECT)))}
    if ONLY_CHECKED.search(path):
        return set()
    return {name for patterns, names in _rules() if any(fnmatchcase(path, one) for one in patterns) for name in names}


@cache
def _rules() -> list[tuple[list[str], list[str]]]:
    return [(rule["paths"], rule["run"]) for rule in yaml.safe_load(AFFECTED.read_text(encoding="utf-8"))]


def selected(jobs: Iterable[Job], names: set[str]) -> list[Job]:
    """Return the jobs that a selector names, and the others with only the tests that one names."""
    places = tuple(TESTS + name for name in names if "/" in name)
    found = []
    for job in jobs:
        if any(fnmatchcase(job.name, name) for name in names):
            found.append(job)
        elif ids := [test.id for test in job.tests if test.id.startswith(places)]:
            found.append(narrowed(job, ids))
    return found
