# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the checks, the journeys and the server tests. The targets `make test*` call this."""

from __future__ import annotations

import argparse
import hashlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence

from . import journal, parts, plan, summary
from .catalog import PROJECT, collect
from .changes import changed_paths
from .execution import BUILD, Executor
from .journal import JOB, Entry
from .parts import CHECKS, JOURNEY
from .plan import Job

LATEST = BUILD / "test"
HISTORY = BUILD / "test-all"
LIMIT_MINUTES = 78


def git(*arguments: str) -> bytes:
    """Return the output of a git command."""
    return subprocess.run(["git", *arguments], cwd=PROJECT, capture_output=True, check=True).stdout


def revision() -> str:
    """Identify the source tree: the commit, and a digest of uncommitted changes if there are any."""
    commit = git("rev-parse", "--short=12", "HEAD").decode().strip()
    files = [PROJECT / name for name in changed_paths("HEAD")]
    changes = b"".join(bytes(file) + (file.read_bytes() if file.is_file() else b"") for file in files)
    return f"{commit}+{hashlib.sha256(changes).hexdigest()[:8]}" if changes else commit


def execute(executor: Executor, jobs: Sequence[Job], labs: int) -> None:
    """Run jobs. On Ctrl-C or SIGTERM the labs are removed, and the summary is still printed."""
    if os.geteuid() != 0 and any(job.name != CHECKS for job in jobs):
        raise ValueError("Journeys and server tests create labs, which needs root. `make test` runs the checks alone.")
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda _number, _frame: executor.interrupted.set())
    executor.run_all(plan.in_order(jobs), labs)


def finish(sections: Mapping[str, Sequence[Entry]], notes: Sequence[str] = ()) -> int:
    """Print the summary and return the exit status."""
    text = "\n".join(summary.lines(sections, notes))
    BUILD.mkdir(exist_ok=True)
    (BUILD / "summary.txt").write_text(text + "\n", encoding="utf-8")
    print(text, flush=True)
    return 0 if text.endswith(" 0 failed") else 1


def run_once(jobs: Sequence[Job], labs: int, minutes: float, notes: Sequence[str] = ()) -> int:
    """Run jobs whatever has passed before, for at most this many minutes."""
    began = time.time()
    print(*notes, f"Running: {', '.join(job.name for job in plan.in_order(jobs))}", sep="\n", flush=True)
    shutil.rmtree(LATEST, ignore_errors=True)
    executor = Executor(LATEST, revision(), began + minutes * 60)
    execute(executor, jobs, labs)
    late = [job for job in jobs if job.optional and executor.ran_out_of_time(job)]
    sections = {
        job.name: summary.results_of(job, journal.read(executor.journal_of(job)), excused=job in late) for job in jobs
    }
    notes = [*notes, *(f"NOT FINISHED within {minutes:g} min on this host; run it: make {job.name}" for job in late)]
    return finish(sections, [*notes, f"The run took {(time.time() - began) / 60:.1f} min."])


def run_default(options: argparse.Namespace) -> int:
    """The checks, the journeys of every run, and the journey in rotation."""
    turn = int(git("rev-list", "--count", "HEAD")) if options.slice is None else options.slice
    rotating = [options.journey or parts.ROTATION[turn % len(parts.ROTATION)]]
    names = {"core": parts.EVERY_RUN, "slice": rotating}.get(options.only, [*parts.EVERY_RUN, *rotating])
    # A slow host must not fail the run. A journey that was asked for by name or on its own has to finish.
    optional = rotating if options.only is None and options.journey is None else []
    jobs, notes = [Job(JOURNEY + name, optional=name in optional) for name in dict.fromkeys(names)], []
    if options.only is None:
        if os.geteuid() != 0:
            notes.append(f"Left out, because a lab needs root: {', '.join(job.name for job in jobs)}")
            jobs = []
        jobs.insert(0, Job(CHECKS))
    return run_once(jobs, options.labs, LIMIT_MINUTES, notes)


def run_changed(options: argparse.Namespace) -> int:
    """The journeys and server tests that the changed paths affect."""
    names = {name for path in changed_paths(options.base) for name in plan.selectors(path)}
    available = plan.everything(collect())
    jobs = plan.selected(available, names)
    if any(job.part for job in jobs):
        jobs = plan.selected(available, {*names, parts.LAB.name})
    if not jobs:
        print("The changes affect no journey and no server test.")
        return 0
    return show(jobs, options.labs, tests=True) if options.list else run_once(jobs, options.labs, float("inf"))


def resume(job: Job, entries: Mapping[str, Entry], *, remaining: bool) -> Job | None:
    """Return what is left of a job: nothing if it has passed, else all of it or only the ``remaining`` tests."""
    open_ids = {entry.id for entry in summary.results_of(job, entries) if entry.outcome == "failed"}
    return None if not open_ids else plan.narrowed(job, open_ids) if remaining else job


def run_everything(options: argparse.Namespace) -> int:
    """Every job, or the named ones, except what has already passed."""
    jobs = plan.everything(collect())
    if unknown := set(options.parts) - {job.name for job in jobs}:
        raise ValueError(f"Unknown part {min(unknown)}. Choose from: {', '.join(job.name for job in jobs)}")
    jobs = [job for job in jobs if job.name in options.parts or not options.parts]
    if options.match:
        matches = [(job, [test.id for test in job.tests if re.search(options.match, test.id)]) for job in jobs]
        jobs = [plan.narrowed(job, ids) for job, ids in matches if ids]
    executor = Executor(HISTORY, revision())

    def recorded(job: Job) -> dict[str, Entry]:
        return journal.read(executor.journal_of(job), None if options.keep else executor.revision)

    if not options.report:
        resumed = [resume(job, {} if options.again else recorded(job), remaining=options.remaining) for job in jobs]
        execute(executor, [job for job in resumed if job], options.labs)
    revisions = sorted({entry.revision for job in jobs for entry in recorded(job).values()})
    notes = [f"Results counted from: {', '.join(revisions) or executor.revision}"]
    sections = {job.name: summary.results_of(job, recorded(job)) for job in jobs}
    if executor.interrupted.is_set():
        sections["runner"] = [Entry("the run", "failed", message="interrupted by a signal")]
    return finish(sections, notes)


def show(jobs: Sequence[Job], labs: int, *, tests: bool) -> int:
    """Print jobs with their durations, and the total."""
    print(f"{'job':26} {'tests':>5} {'recorded':>12} {'estimated':>12}")
    rows = [(job.name, len(job.tests), *job.seconds(), job.tests) for job in plan.in_order(jobs)]
    total = ("total", sum(row[1] for row in rows), sum(row[2] for row in rows), sum(row[3] for row in rows), ())
    for name, count, measured, estimated, listed in (*rows, total):
        print(f"{name:26} {count or '':5} {measured / 60:8.0f} min {estimated / 60:8.0f} min")
        print(*(f"    {test.id}\n" for test in listed if tests), sep="", end="")
    print(f"{plan.wall_seconds(jobs, labs) / 3600:.1f} hours with {labs} at a time, labs and deploys included.")
    return 0


def show_plan(options: argparse.Namespace) -> int:
    """Print the jobs of `make test-all` and how long they take."""
    return show(plan.everything(collect()), options.labs, tests=options.tests)


def record_durations(_options: argparse.Namespace) -> int:
    """Copy the durations that were measured on this machine into durations.json."""
    durations = {}
    for job in plan.everything(collect()):
        entries = {**journal.read(LATEST / f"{job.name}.jsonl"), **journal.read(HISTORY / f"{job.name}.jsonl")}
        measured = {entry.id: entry.seconds for entry in entries.values() if entry.outcome == "passed"}
        if job.part is None and JOB in measured:
            measured[JOB] = sum(measured.values())
        merged = {**plan.durations().get(job.name, {}), **measured}
        kept = [JOB, *(test.id for test in job.tests)]
        durations[job.name] = {name: round(merged[name]) for name in kept if name in merged}
    plan.DURATIONS.write_text(json.dumps(durations, indent=1) + "\n", encoding="utf-8")
    return 0


def parser() -> argparse.ArgumentParser:
    """Return the parser of the command line."""
    top = argparse.ArgumentParser(prog="python -m tests.runner", description=__doc__)
    commands = top.add_subparsers(required=True)
    functions = {"default": run_default, "changed": run_changed, "all": run_everything, "plan": show_plan}
    default, changed, everything, listing = (commands.add_parser(name, help=f.__doc__) for name, f in functions.items())
    for name, function in functions.items():
        commands.choices[name].set_defaults(command=function)
        commands.choices[name].add_argument("--labs", type=int, default=2, help="jobs at a time (default: 2)")
    commands.add_parser("durations", help=record_durations.__doc__).set_defaults(command=record_durations)
    default.add_argument("--journey", choices=parts.JOURNEYS, help="instead of the rotation")
    default.add_argument("--slice", type=int, help="the position in the rotation; default: the number of commits")
    default.add_argument("--only", choices=("core", "slice"), help="only the journeys of every run, or the other one")
    changed.add_argument("--base", help="a commit; default: the uncommitted changes, or else the last commit")
    changed.add_argument("--list", action="store_true", help="run nothing, list the selection")
    everything.add_argument("parts", nargs="*", metavar="PART")
    everything.add_argument("--keep", action="store_true", help="also count results from other commits")
    everything.add_argument("--remaining", action="store_true", help="run only the tests that have not passed")
    everything.add_argument("--again", action="store_true", help="also run what has passed")
    everything.add_argument("--match", default="", metavar="REGEX", help="only server tests whose id matches")
    everything.add_argument("--report", action="store_true", help="run nothing, print the recorded results")
    listing.add_argument("--tests", action="store_true", help="list the tests, too")
    return top


def main(arguments: Sequence[str] | None = None) -> int:
    """Run a command and return the exit status."""
    options = parser().parse_args(arguments)
    try:
        return int(options.command(options))
    except ValueError as error:
        return finish({"runner": [Entry("the start", "failed", message=str(error))]})


if __name__ == "__main__":
    sys.exit(main())
