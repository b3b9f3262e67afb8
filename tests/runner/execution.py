# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Running Molecule and the checks as child processes, within the time limits."""

from __future__ import annotations

import contextlib
import json
import math
import os
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, field
from pathlib import Path

from . import journal, plan
from .catalog import PROJECT
from .journal import SCENARIO, Entry
from .plan import Job

BUILD = PROJECT / "build"
CHECKS = "checks"
# Creating a lab and deploying twice come before the first test.
SETUP_SECONDS = 360
DESTROY_SECONDS = 120


def _signal_group(process: subprocess.Popen[bytes], number: signal.Signals) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, number)


def _relay(name: str, process: subprocess.Popen[bytes], log: Path) -> None:
    """Copy the output of a process to its log, and to the console with its name in front."""
    with log.open("ab", buffering=0) as file:
        for line in process.stdout or ():
            file.write(line)
            print(f"{name} | {line.decode(errors='replace').rstrip()}\n", end="", flush=True)


@dataclass
class Executor:
    """Runs jobs and records their results.

    :ivar journals: gets one journal per job.
    :ivar deadline: seconds since the epoch by which optional jobs are expected to end.
    :ivar limit: seconds since the epoch at which everything still running is terminated.
    :ivar interrupted: once set, running jobs are terminated and no other starts.
    :ivar finished: the measured and the recorded seconds of each job that passed.
    """

    journals: Path
    revision: str
    deadline: float = math.inf
    limit: float = math.inf
    interrupted: threading.Event = field(default_factory=threading.Event)
    finished: list[tuple[float, float]] = field(default_factory=list)

    def journal_of(self, name: str) -> Path:
        """Return the journal of a job."""
        return self.journals / f"{name}.jsonl"

    def _must_stop(self) -> bool:
        return self.interrupted.is_set() or time.time() > self.limit

    def _slowdown(self) -> float:
        """Return how many times longer than recorded the jobs have taken on this host, at least 1."""
        if not (finished := list(self.finished)):
            return 1.0
        measured, recorded = zip(*finished, strict=True)
        return max(1.0, float(sum(measured) / sum(recorded)))

    def _call(self, name: str, argv: Sequence[str], environment: Mapping[str, str]) -> int | None:
        """Run a command; return its exit status, or None if it had to be terminated."""
        process = subprocess.Popen(
            argv,
            cwd=PROJECT,
            env={**os.environ, **environment},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        # A daemon thread: an SSH control master may keep the pipe open after the command has ended.
        relay = threading.Thread(target=_relay, args=(name, process, BUILD / f"{name}.log"), daemon=True)
        relay.start()
        while process.poll() is None and not self._must_stop():
            self.interrupted.wait(0.2)
        status = process.poll()
        if status is None:
            _signal_group(process, signal.SIGTERM)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(5)
            _signal_group(process, signal.SIGKILL)
            process.wait()
        relay.join(5)
        return status

    def _run_recorded(self, name: str, step: str, argv: Sequence[str], environment: Mapping[str, str]) -> int | None:
        """Run a command and record it as the test ``step``."""
        path, began = self.journal_of(name), time.monotonic()
        journal.append(path, Entry(step, "started", self.revision))
        (BUILD / f"{name}.log").unlink(missing_ok=True)
        status = self._call(name, argv, environment)
        if status is not None:
            message = f"exit status {status}; see build/{name}.log" if status else ""
            outcome: journal.Outcome = "failed" if status else "passed"
            journal.append(path, Entry(step, outcome, self.revision, time.monotonic() - began, message))
        return status

    def _environment(self, job: Job, scratch: Path) -> dict[str, str]:
        part = job.part
        return {
            "PGHA_STACK": part.stack,
            "PGHA_LAB": part.lab,
            "PGHA_PREFIX": part.prefix,
            "PGHA_RELEASE": part.release,
            "PGHA_FAULTS": part.faults,
            # Pacemaker misses one-second timeouts when its nodes wait for the CPU; those of pgha-agent are longer.
            "PGHA_SHARES": "65536" if part.uses_pacemaker else "4096",
            # A test's timeout only ends a wait that is in vain. It is no measurement, so a busy machine may pass.
            "PGHA_TEST_PATIENCE": os.environ.get("PGHA_TEST_PATIENCE", "2"),
            "PGHA_SELECTION": str(scratch / "selection.txt"),
            "PGHA_JOURNAL": str(self.journal_of(job.name)),
            "PGHA_REVISION": self.revision,
            "PGHA_STOP_AT": str(self.deadline if job.optional else math.inf),
            "PGHA_EXPECTED": str(scratch / "expected.json"),
            "MOLECULE_EPHEMERAL_DIRECTORY": str(scratch / "molecule"),
            "NO_COLOR": "1",
            "PY_COLORS": "0",
            "COLUMNS": "160",
        }

    @staticmethod
    def _destroy(job: Job, environment: Mapping[str, str]) -> str:
        """Remove the lab of a job, even after an interrupt; return the error if that failed."""
        done = subprocess.run(
            ["timeout", str(DESTROY_SECONDS), "molecule", "destroy", "-s", job.part.scenario],
            cwd=PROJECT,
            env={**os.environ, **environment},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
            start_new_session=True,
        )
        return f"cannot remove the lab {job.part.lab}:\n{done.stdout}{done.stderr}" if done.returncode else ""

    def run(self, job: Job) -> None:
        """Create the lab of a job, run its tests and remove the lab."""
        setup = SETUP_SECONDS * (2 if job.part.own_kernel else 1)
        durations, slowdown = plan.load_durations(), self._slowdown()
        expected = {test.id: slowdown * plan.seconds(job.part, [test], durations) for test in job.tests}
        first = next(iter(expected.values()), 0)
        if self._must_stop() or (job.optional and time.time() + slowdown * setup + first > self.deadline):
            print(f"{job.name} | not started: the run was interrupted or has no time left", flush=True)
            return
        scratch = PROJECT / ".cache" / "runner" / job.part.lab
        shutil.rmtree(scratch, ignore_errors=True)
        scratch.mkdir(parents=True)
        (scratch / "selection.txt").write_text("".join(f"{test.id}\n" for test in job.tests), encoding="utf-8")
        (scratch / "expected.json").write_text(json.dumps(expected), encoding="utf-8")
        environment = self._environment(job, scratch)
        # A lab left by a killed run already holds a cluster, and a deploy there would prove nothing.
        if error := self._destroy(job, environment):
            journal.append(self.journal_of(job.name), Entry(SCENARIO, "failed", self.revision, message=error))
            return
        priority = ["nice", "-n", "-5"] if job.part.uses_pacemaker and os.geteuid() == 0 else []
        argv = [*priority, "molecule", "test", "-s", job.part.scenario]
        if self._run_recorded(job.name, SCENARIO, argv, environment) == 0:
            measured = journal.read(self.journal_of(job.name))[SCENARIO].seconds
            self.finished.append((measured, setup + plan.seconds(job.part, job.tests, durations)))
        elif error := self._destroy(job, environment):
            print(f"{job.name} | {error}", flush=True)

    def run_checks(self) -> None:
        """Run `make check`; with -k, so that one run shows every failure."""
        self._run_recorded(CHECKS, CHECKS, ["make", "-k", "check"], {"MAKEFLAGS": ""})

    def run_all(self, jobs: Sequence[Job], *, labs: int, checks: bool) -> None:
        """Run jobs in their order, ``labs`` at a time, and the checks beside them."""
        BUILD.mkdir(exist_ok=True)
        with ThreadPoolExecutor(1) as beside, ThreadPoolExecutor(labs) as pool:
            checking = [beside.submit(self.run_checks)] if checks else []
            futures: list[Future[None]] = []
            for job in jobs:
                if job.part.alone:
                    wait(futures)
                    self.run(job)
                else:
                    futures.append(pool.submit(self.run, job))
            for future in (*checking, *futures):
                future.result()
