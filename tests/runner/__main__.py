# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the checks and the server tests: python -m tests.runner COMMAND, or `make test` and `make test-all`."""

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
from dataclasses import replace

from . import journal, parts, plan, summary
from .catalog import PROJECT, ServerTest, collect, with_prerequisites
from .execution import BUILD, CHECKS, Executor
from .journal import Entry
from .plan import Job
from .summary import Summary

RESULTS = BUILD / "results"
HISTORY = BUILD / "test-all"
CORE_MINUTES = 45
DEADLINE_MINUTES = 58
# After the deadline, for the core on a slow host, a test that overruns, and removing the labs.
GRACE_MINUTES = 26


def git(*arguments: str) -> bytes:
    """Return the output of a git command."""
    return subprocess.run(["git", *arguments], cwd=PROJECT, capture_output=True, check=True).stdout


def revision() -> str:
    """Identify the source tree: the commit, and a digest of uncommitted changes if there are any."""
    commit = git("rev-parse", "--short=12", "HEAD").decode().strip()
    untracked = git("ls-files", "-z", "--others", "--exclude-standard").decode().split("\0")
    changes = git("diff", "HEAD") + b"".join(
        (PROJECT / name).read_bytes() for name in untracked if (PROJECT / name).is_file()
    )
    return f"{commit}+{hashlib.sha256(changes).hexdigest()[:8]}" if changes else commit


def execute(executor: Executor, jobs: Sequence[Job], *, labs: int, checks: bool) -> None:
    """Run jobs. On Ctrl-C or SIGTERM the labs are removed, and the summary is still printed."""
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda _number, _frame: executor.interrupted.set())
    if checks:
        for path in RESULTS.rglob("*.xml"):
            path.unlink()
    executor.run_all(jobs, labs=labs, checks=checks)


def check_results(entries: Mapping[str, Entry]) -> list[Entry]:
    """Return the result of `make check` as a whole, which covers the linters, and those of its tests."""
    overall = summary.verdict(CHECKS, entries.get(CHECKS), optional=False)
    # The files of a terminated run may be incomplete.
    finished = CHECKS in entries and entries[CHECKS].outcome != "started"
    return [overall, *summary.read_junit(sorted(RESULTS.rglob("*.xml")) if finished else [])]


def finish(report: Summary, executor: Executor) -> int:
    """Print the summary and return the exit status."""
    if executor.interrupted.is_set():
        report.sections["runner"] = [Entry("the run", "failed", message="interrupted by a signal")]
    text = "\n".join(report.lines())
    BUILD.mkdir(exist_ok=True)
    (BUILD / "summary.txt").write_text(text + "\n", encoding="utf-8")
    print(text, flush=True)
    return 1 if report.total["failed"] else 0


def run_default(options: argparse.Namespace, catalog: Sequence[ServerTest]) -> int:
    """The checks, the core tier, the extra tier and one slice of the rest."""
    began = time.time()
    slices = plan.slices(catalog, plan.load_durations())
    number = (int(git("rev-list", "--count", "HEAD")) if options.slice is None else options.slice) % len(slices)
    only = options.only
    core, extra = (plan.core(catalog), plan.extra(catalog)) if only in (None, "core") else ([], [])
    jobs = core + extra + (slices[number] if only in (None, "slice") else [])
    # Fewer repetitions than `make unit` and `make molecule-*` run.
    os.environ.setdefault("PGHA_HISTORIES", "50")
    os.environ.setdefault("PGHA_SWITCHOVERS", "2")
    deadline = float(os.environ.get("PGHA_DEADLINE") or began + DEADLINE_MINUTES * 60)
    shutil.rmtree(RESULTS, ignore_errors=True)
    executor = Executor(RESULTS, revision(), deadline, deadline + GRACE_MINUTES * 60)
    execute(executor, jobs, labs=options.labs, checks=only is None)

    results = [(job, summary.results_of(job, journal.read(executor.journal_of(job.name)))) for job in jobs]
    report = Summary({job.name: entries for job, entries in results})
    if only is None:
        report.sections[CHECKS] = check_results(journal.read(executor.journal_of(CHECKS)))
    if core:
        report.sections["operations playbooks"] = [summary.operations_covered(results)]
        written = [path.stat().st_mtime for job in core if (path := executor.journal_of(job.name)).exists()]
        report.notes.append(
            f"The core took {(max(written, default=began) - began) / 60:.0f} minutes; its budget is {CORE_MINUTES}."
        )
    if only != "core":
        report.notes.append(f"Slice {number} of 0 to {len(slices) - 1}; to repeat it: make test-slice SLICE={number}")
    ran = [(job.part.name, entry.id) for job, entries in results for entry in entries if entry.seconds]
    missing, total = plan.left_out(catalog, ran)
    report.notes.append(f"This run left out {missing} of {total} server tests; make test-all runs them all.")
    return finish(report, executor)


def not_passed(job: Job, entries: Mapping[str, Entry]) -> set[str]:
    """Return the ids of a job that have not passed, including the scenario's own steps."""
    return {entry.id for entry in summary.results_of(job, entries) if entry.outcome != "passed"}


def resume(job: Job, entries: Mapping[str, Entry], *, remaining: bool) -> Job | None:
    """Return what is left of a job: nothing if it has passed, else all of it or only the ``remaining`` tests."""
    open_ids = not_passed(job, entries)
    if not open_ids:
        return None
    if not remaining:
        return job
    return replace(job, tests=with_prerequisites([test for test in job.tests if test.id in open_ids], job.tests))


def run_everything(options: argparse.Namespace, catalog: Sequence[ServerTest]) -> int:
    """Every part, or the named ones, except what has already passed."""
    names = options.parts or [CHECKS, *parts.PARTS]
    executor = Executor(HISTORY, revision())

    def recorded(name: str) -> dict[str, Entry]:
        return journal.read(executor.journal_of(name), None if options.keep else executor.revision)

    jobs = []
    for part in (part for part in parts.ALL if part.name in names):
        tests = part.tests(catalog)
        wanted = [
            test for test in tests if re.search(options.match, test.id) and (not options.core or part.name in test.core)
        ]
        if wanted or not (options.match or options.core):
            jobs.append(Job(part.name, part, with_prerequisites(wanted, tests)))
    if not options.report:
        resumed = [
            resume(job, {} if options.again else recorded(job.name), remaining=options.remaining) for job in jobs
        ]
        checked = summary.verdict(CHECKS, recorded(CHECKS).get(CHECKS), optional=False).outcome == "passed"
        checks = CHECKS in names and (options.again or not checked)
        execute(executor, [job for job in resumed if job], labs=options.labs, checks=checks)

    report = Summary({job.name: summary.results_of(job, recorded(job.name)) for job in jobs})
    if CHECKS in names:
        report.sections[CHECKS] = check_results(recorded(CHECKS))
    passed = [(name, entry) for name in parts.PARTS for entry in recorded(name).values() if entry.outcome == "passed"]
    missing, total = plan.left_out(catalog, [(name, entry.id) for name, entry in passed])
    revisions = ", ".join(sorted({entry.revision for _name, entry in passed})) or executor.revision
    report.notes.append(f"{missing} of {total} server tests have not passed yet. Results counted from: {revisions}")
    return finish(report, executor)


def show_plan(options: argparse.Namespace, catalog: Sequence[ServerTest]) -> int:
    """Print the parts and the tiers."""
    durations = plan.load_durations()
    everything = [Job(part.name, part, part.tests(catalog)) for part in parts.ALL]
    rows = [("all", job) for job in everything] + [("core", job) for job in plan.core(catalog)]
    rows += [("extra", job) for job in plan.extra(catalog)]
    rows += [(f"slice {number}", job) for number, jobs in enumerate(plan.slices(catalog, durations)) for job in jobs]
    for tier, job in rows:
        minutes = plan.seconds(job.part, job.tests, durations) / 60
        print(f"{tier:9} {job.part.name:22} {len(job.tests):4} tests, about {minutes:3.0f} min plus lab and deploy")
        for test in job.tests if options.tests else ():
            print(f"    {test.id}")
    return 0


def record_durations(_options: argparse.Namespace, catalog: Sequence[ServerTest]) -> int:
    """Copy the durations that `make test-all` measured into durations.json, which sizes the slices."""
    known, durations = plan.load_durations(), {}
    for part in parts.ALL:
        entries = journal.read(HISTORY / f"{part.name}.jsonl").values()
        measured = {entry.id: round(entry.seconds) for entry in entries if entry.outcome == "passed"}
        merged = {**known.get(part.name, {}), **measured}
        durations[part.name] = {test.id: merged[test.id] for test in part.tests(catalog) if test.id in merged}
    plan.DURATIONS.write_text(json.dumps(durations, indent=1) + "\n", encoding="utf-8")
    return 0


def part_name(name: str) -> str:
    """Validate the name of a part on the command line."""
    if name != CHECKS and name not in parts.PARTS:
        raise argparse.ArgumentTypeError(f"unknown part {name}; choose from {CHECKS}, {', '.join(parts.PARTS)}")
    return name


def parser() -> argparse.ArgumentParser:
    """Return the parser of the command line."""
    top = argparse.ArgumentParser(prog="python -m tests.runner", description=__doc__)
    commands = top.add_subparsers(required=True)
    default = commands.add_parser("default", help=run_default.__doc__)
    default.set_defaults(command=run_default)
    default.add_argument("--slice", type=int, help="default: the number of commits; taken modulo the number of slices")
    default.add_argument(
        "--only", choices=("core", "slice"), help="run this without the checks; core includes the extra tier"
    )
    everything = commands.add_parser("all", help=run_everything.__doc__)
    everything.set_defaults(command=run_everything)
    everything.add_argument("parts", nargs="*", type=part_name, metavar="PART")
    everything.add_argument("--keep", action="store_true", help="also count results from other commits")
    everything.add_argument("--remaining", action="store_true", help="run only the tests that have not passed")
    everything.add_argument("--again", action="store_true", help="also run what has passed")
    everything.add_argument("--match", default="", metavar="REGEX", help="only tests whose id matches")
    everything.add_argument("--core", action="store_true", help="only the tests marked core")
    everything.add_argument("--report", action="store_true", help="run nothing, print the recorded results")
    for command in (default, everything):
        command.add_argument("--labs", type=int, default=2, help="labs at a time (default: 2)")
    listing = commands.add_parser("plan", help=show_plan.__doc__)
    listing.set_defaults(command=show_plan)
    listing.add_argument("--tests", action="store_true", help="list the tests, too")
    commands.add_parser("durations", help=record_durations.__doc__).set_defaults(command=record_durations)
    return top


def main() -> int:
    """Run a command and return the exit status."""
    options = parser().parse_args()
    try:
        catalog = collect()
    except RuntimeError as error:
        print("\n".join(Summary({"runner": [Entry("collection", "failed", message=str(error))]}).lines()))
        return 1
    status: int = options.command(options, catalog)
    return status


if __name__ == "__main__":
    sys.exit(main())
