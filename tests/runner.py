# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks and the server tests, two jobs at a time. The targets `make test` and `make test-all` call this."""

import argparse
import contextlib
import math
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
import xml.etree.ElementTree as ET
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from .support.servers.setups import SETUPS

PROJECT = Path(__file__).resolve().parents[1]
BUILD = PROJECT / "build"
CHECKS, MOLECULE = "checks", "molecule"
VERSIONS = {f"postgresql-{major}": major for major in (15, 16, 17, 18)}
EVERY_RUN, PAIRS = "three", ("pacemaker", "vote", "patroni", "keepalived")
"""`make test` runs one of the pairs. It leaves out their long steps, unless it is their turn in the rotation."""
ROTATION = (
    *("keepalived", "drbd", "patroni", "three_nodes", "major_upgrade"),
    *("vote_from_0_4_0", "ordinary_days", "whole_life", "cloud", "sites_mixed", "tutorial"),
)
LIMIT_MINUTES = 84
CLEANUP_SECONDS = 120
REASON_LINES = 12


@dataclass
class Job:
    """One child process.

    :ivar reports: a pattern for its JUnit files, below ``build``.
    :ivar status: its exit status; None if it did not end by itself.
    """

    name: str
    argv: Sequence[str]
    reports: str
    status: int | None = None
    seconds: float = 0.0


@dataclass
class Outcome:
    """What a job has proven."""

    passed: int = 0
    skipped: int = 0
    failures: dict[str, str] = field(default_factory=dict)


def job_of(name: str, *, whole: bool = True) -> Job:
    """Return the job of the checks, of a version, of Molecule or of a set-up.

    :param whole: with the slow checks, or the long steps.
    """
    if name == CHECKS:
        # With -k, so that one run shows every failure.
        return Job(
            name, ["nice", "-n", "10", "make", "-k", "check", *(["check-slow"] if whole else [])], "results/**/*.xml"
        )
    if name in VERSIONS:
        return Job(name, ["nice", "-n", "10", "make", "test-version", f"POSTGRESQL={VERSIONS[name]}"], f"{name}.xml")
    if name == MOLECULE:
        return Job(name, ["molecule", "test", "--all"], f"{name}.xml")
    selection = f"setup(name='{name}')" if whole else f"setup(name='{name}') and not long"
    pytest = [sys.executable, "-m", "pytest", "-v", "--durations=0", "--durations-min=5", "--maxfail=6"]
    return Job(name, [*pytest, f"--junitxml={BUILD / name}.xml", "-m", selection, "tests/servers"], f"{name}.xml")


def run(job: Job, deadline: float, interrupted: threading.Event) -> None:
    """Run a job until it ends, or the run does."""
    for path in BUILD.glob(job.reports):
        path.unlink()
    began = time.monotonic()
    if interrupted.is_set() or began > deadline:
        return
    print(f"{job.name}: started; its output is in build/{job.name}.log\n", end="", flush=True)
    environment = {**os.environ, "MAKEFLAGS": "", "NO_COLOR": "1", "COLUMNS": "160"}
    with (BUILD / f"{job.name}.log").open("wb") as log:
        process = subprocess.Popen(
            job.argv,
            cwd=PROJECT,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    while process.poll() is None and time.monotonic() < deadline and not interrupted.wait(0.2):
        pass
    job.status, job.seconds = process.poll(), time.monotonic() - began
    # On SIGTERM, pytest removes its labs.
    for number in (signal.SIGTERM, signal.SIGKILL) if job.status is None else ():
        with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
            os.killpg(process.pid, number)
            process.wait(CLEANUP_SECONDS)
    print(
        f"{job.name}: {'passed' if job.status == 0 else 'FAILED'} after {job.seconds / 60:.1f} min\n",
        end="",
        flush=True,
    )


def outcome_of(job: Job) -> Outcome:
    """Read a job's results. A server test that was skipped has failed, and so has a job that did not reach its end."""
    outcome = Outcome()
    for case in (case for path in sorted(BUILD.glob(job.reports)) for case in ET.parse(path).iter("testcase")):
        found = [child for child in case if child.tag in ("failure", "error", "skipped")]
        if not found:
            outcome.passed += 1
        elif found[0].tag == "skipped" and job.name in (CHECKS, *VERSIONS):
            outcome.skipped += 1
        else:
            outcome.failures[f"{case.get('classname')}::{case.get('name')}"] = f"{found[0].tag}\n{found[0].text or ''}"
    if job.status == 0:
        outcome.passed += 1
    elif not job.seconds:
        outcome.failures["the job"] = "It did not start before the run ended."
    elif job.status is None or job.name == CHECKS or not outcome.failures:
        ending = "It was terminated." if job.status is None else f"Exit status {job.status}."
        log = (BUILD / f"{job.name}.log").read_text(encoding="utf-8", errors="replace")
        outcome.failures["the job"] = f"{log}\n{ending} See build/{job.name}.log."
    return outcome


def _reason(message: str) -> list[str]:
    """Return the lines that pytest marks as the error, or else the end of the message."""
    lines = message.splitlines()
    errors = [line for line in lines if line.startswith("E ")]
    return [f"  {line[:700]}" for line in errors[:REASON_LINES] or lines[-REASON_LINES:]]


def summary(jobs: Sequence[Job], notes: Sequence[str]) -> list[str]:
    """Return the summary. Its last line is ``N passed, N failed``."""
    table, reasons, passed, failed = [], [], 0, 0
    for job in jobs:
        outcome = outcome_of(job)
        passed, failed = passed + outcome.passed, failed + len(outcome.failures)
        counts = f"{outcome.passed:5} passed {len(outcome.failures):3} failed {outcome.skipped:3} skipped"
        table.append(f"{job.name:24} {counts} {job.seconds / 60:6.1f} min")
        for test, message in outcome.failures.items():
            reasons += [f"failed in {job.name}: {test}", *_reason(message)]
    # The failures come last: a viewer of CI logs may show only the end.
    return ["", *table, *notes, *reasons, f"{passed} passed, {failed} failed"]


def _git(*arguments: str) -> str:
    return subprocess.run(["git", *arguments], cwd=PROJECT, capture_output=True, text=True, check=True).stdout.strip()


def default_jobs(turn: int, rotating: str | None = None) -> list[Job]:
    """Return the jobs of `make test`. The longest go first, so that both lanes end together.

    :param turn: selects the pair, and the set-up in rotation unless that is named.
    """
    rotating = rotating or ROTATION[turn % len(ROTATION)]
    # A set-up with two labs takes as long as two jobs.
    pair = () if SETUPS[rotating].second else (PAIRS[turn % len(PAIRS)],)
    short = [job_of(name, whole=False) for name in (*pair, EVERY_RUN) if name != rotating]
    return [job_of(CHECKS, whole=False), job_of(rotating), *short]


def main() -> int:
    """Run the jobs, print the summary, and return the exit status."""
    everything = [CHECKS, *VERSIONS, *SETUPS, MOLECULE]
    parser = argparse.ArgumentParser(prog="python -m tests.runner", description=__doc__)
    parser.add_argument("jobs", nargs="*", metavar="JOB", help=f"run only these: {', '.join(everything)}")
    parser.add_argument("--all", action="store_true", help="run every job that has not passed on this commit")
    parser.add_argument("--rotation", choices=SETUPS, metavar="SETUP", help="default: by the number of commits")
    parser.add_argument("--labs", type=int, default=2, help="jobs at a time (default: 2)")
    options = parser.parse_args()
    if unknown := [name for name in options.jobs if name not in everything]:
        parser.error(f"unknown job {unknown[0]}; choose from {', '.join(everything)}")

    stamps = BUILD / "passed" / _git("rev-parse", "HEAD")
    is_clean, began, deadline, notes = not _git("status", "--porcelain"), time.monotonic(), math.inf, []
    if options.jobs:
        jobs = [job_of(name) for name in options.jobs]
    elif options.all:
        done = [name for name in everything if is_clean and (stamps / name).exists()]
        jobs = [job_of(name) for name in everything if name not in done]
        notes += [f"Passed earlier on this commit: {', '.join(done)}"] if done else []
    else:
        jobs = default_jobs(int(_git("rev-list", "--count", "HEAD")), options.rotation)
        deadline = began + LIMIT_MINUTES * 60
    if os.geteuid() != 0:
        left_out = [job.name for job in jobs if job.name != CHECKS]
        notes.append(f"NOT RUN, because a lab needs root: {', '.join(left_out)}")
        if not (jobs := [job for job in jobs if job.name == CHECKS]):
            parser.error("a lab needs root")

    interrupted = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda _number, _frame: interrupted.set())
    stamps.mkdir(parents=True, exist_ok=True)

    def run_and_stamp(job: Job) -> None:
        run(job, deadline, interrupted)
        if is_clean and deadline == math.inf and not outcome_of(job).failures:
            shutil.copy(BUILD / f"{job.name}.log", stamps / job.name)

    with ThreadPoolExecutor(options.labs) as pool:
        list(pool.map(run_and_stamp, jobs))
    text = "\n".join(summary(jobs, [*notes, f"The run took {(time.monotonic() - began) / 60:.1f} min."]))
    (BUILD / "summary.txt").write_text(text + "\n", encoding="utf-8")
    print(text)
    return 0 if text.endswith(" 0 failed") else 1


if __name__ == "__main__":
    sys.exit(main())
