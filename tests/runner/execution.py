# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Running jobs as child processes."""

from __future__ import annotations

import contextlib
import math
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, field
from pathlib import Path

from . import journal
from .catalog import PROJECT
from .journal import JOB, Entry
from .parts import CHECKS, JOURNEY, Part
from .plan import Job

BUILD = PROJECT / "build"
# For removing a lab. A journey does that itself when it is terminated.
DESTROY_SECONDS = 120


def _relay(name: str, process: subprocess.Popen[bytes]) -> None:
    """Copy the output of a process to its log, and to the console with its name in front."""
    with (BUILD / f"{name}.log").open("wb", buffering=0) as file:
        for line in process.stdout or ():
            file.write(line)
            print(f"{name} | {line.decode(errors='replace').rstrip()}\n", end="", flush=True)


def _destroy(part: Part, environment: Mapping[str, str]) -> str:
    """Remove the lab of a part, even after an interrupt; return the error if that failed."""
    argv = ["setsid", "--wait", "timeout", str(DESTROY_SECONDS), "molecule", "destroy", "-s", part.scenario]
    done = subprocess.run(argv, cwd=PROJECT, env=environment, input="", capture_output=True, text=True, check=False)
    return f"cannot remove the lab {part.lab}:\n{done.stdout}{done.stderr}" if done.returncode else ""


@dataclass
class Executor:
    """Runs jobs and records their results.

    :ivar journals: gets one journal per job.
    :ivar limit: seconds since the epoch at which everything still running is terminated.
    :ivar interrupted: once set, running jobs are terminated and no other starts.
    """

    journals: Path
    revision: str
    limit: float = math.inf
    interrupted: threading.Event = field(default_factory=threading.Event)

    def journal_of(self, job: Job) -> Path:
        """Return the journal of a job."""
        return self.journals / f"{job.name}.jsonl"

    def _must_stop(self) -> bool:
        return self.interrupted.is_set() or time.time() > self.limit

    def ran_out_of_time(self, job: Job) -> bool:
        """Return whether the time limit has terminated a job or kept it from starting."""
        entry = journal.read(self.journal_of(job)).get(JOB)
        return not self.interrupted.is_set() and (entry is None or entry.outcome == "started")

    def _call(self, job: Job, argv: Sequence[str], environment: Mapping[str, str]) -> bool:
        """Run the command of a job and record its result; return whether it passed."""
        began, earlier = time.monotonic(), set(journal.read(self.journal_of(job)).values())
        journal.append(self.journal_of(job), Entry(JOB, "started", self.revision))
        process = subprocess.Popen(
            argv,
            cwd=PROJECT,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        # A daemon thread: an SSH control master may keep the pipe open after the command has ended.
        relay = threading.Thread(target=_relay, args=(job.name, process), daemon=True)
        relay.start()
        while process.poll() is None and not self._must_stop():
            self.interrupted.wait(0.2)
        status = process.poll()
        for number in (signal.SIGTERM, signal.SIGKILL) if status is None else ():
            with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                os.killpg(process.pid, number)
                process.wait(DESTROY_SECONDS)
        relay.join(5)
        outcome: journal.Outcome = "started" if status is None else "failed" if status else "passed"
        seconds, message = time.monotonic() - began, f"exit status {status}; see build/{job.name}.log" if status else ""
        tests = set(journal.read(self.journal_of(job)).values()) - earlier
        own = seconds - sum(entry.seconds for entry in tests)
        journal.append(self.journal_of(job), Entry(JOB, outcome, self.revision, own, message))
        print(f"{job.name} | {'terminated' if status is None else outcome} after {seconds / 60:.1f} min", flush=True)
        return status == 0

    def _run_part(self, job: Job, part: Part, environment: Mapping[str, str]) -> None:
        scratch = PROJECT / ".cache" / "runner" / part.lab
        shutil.rmtree(scratch, ignore_errors=True)
        scratch.mkdir(parents=True)
        (scratch / "selection.txt").write_text("".join(f"{test.id}\n" for test in job.tests), encoding="utf-8")
        environment = {
            **environment,
            "PGHA_STACK": part.stack,
            "PGHA_LAB": part.lab,
            "PGHA_PREFIX": part.prefix,
            "PGHA_RELEASE": part.release,
            "PGHA_FAULTS": part.faults,
            # Pacemaker misses one-second timeouts when its nodes wait for the CPU; those of pgha-agent are longer.
            "PGHA_SHARES": "65536" if part.uses_pacemaker else "4096",
            "PGHA_SELECTION": str(scratch / "selection.txt"),
            "MOLECULE_EPHEMERAL_DIRECTORY": str(scratch / "molecule"),
        }
        argv = ["nice", "-n", "-5" if part.uses_pacemaker else "0", "molecule", "test", "-s", part.scenario]
        # A lab left by a killed run already holds a cluster, and a deploy there would prove nothing.
        if error := _destroy(part, environment):
            journal.append(self.journal_of(job), Entry(JOB, "failed", self.revision, message=error))
        elif not self._call(job, argv, environment) and (error := _destroy(part, environment)):
            print(f"{job.name} | {error}", flush=True)

    def run(self, job: Job) -> None:
        """Run one job, unless the run is over."""
        if self._must_stop():
            return
        environment = {
            # A test's timeout only ends a wait that is in vain. It is no measurement, so a busy machine may pass.
            "PGHA_TEST_PATIENCE": "2",
            **os.environ,
            "PGHA_JOURNAL": str(self.journal_of(job)),
            "PGHA_REVISION": self.revision,
            "NO_COLOR": "1",
            "PY_COLORS": "0",
            "COLUMNS": "160",
        }
        if job.part is not None:
            self._run_part(job, job.part, environment)
        elif job.name == CHECKS:
            for path in (BUILD / "results").rglob("*.xml"):
                path.unlink()
            # With -k, so that one run shows every failure.
            self._call(job, ["nice", "-n", "19", "make", "-k", "check"], {**os.environ, "MAKEFLAGS": ""})
        else:
            # A journey always runs from its start, so earlier results say nothing about it.
            self.journal_of(job).unlink(missing_ok=True)
            file = f"tests/journeys/test_{job.name.removeprefix(JOURNEY)}.py"
            self._call(job, [sys.executable, "-m", "pytest", "-v", "-p", journal.__name__, file], environment)

    def run_all(self, jobs: Sequence[Job], labs: int) -> None:
        """Run jobs in their order, ``labs`` at a time. The checks take the place of a lab."""
        BUILD.mkdir(exist_ok=True)
        with ThreadPoolExecutor(labs) as pool:
            futures: list[Future[None]] = []
            for job in jobs:
                if job.alone:
                    wait(futures)
                    self.run(job)
                else:
                    futures.append(pool.submit(self.run, job))
            for future in futures:
                future.result()
