# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs commands for the gateways. The runner is injected, so that tests can replace it."""

from __future__ import annotations

import os
import pwd
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from .errors import PghaError


@dataclass(frozen=True)
class Completed:
    """A finished command: exit status, standard output, standard error."""

    rc: int
    stdout: str
    stderr: str


class Runner(Protocol):
    """Runs one command and waits for it.

    A runner never raises for a non-zero exit status: the gateway knows which ones are expected.
    It raises :class:`PghaError` when the program is missing or the timeout (seconds) passes.
    """

    def __call__(
        self,
        argv: Sequence[str],
        *,
        timeout: float,
        stdin: str | None = None,
        env: Mapping[str, str] | None = None,
    ) -> Completed: ...


def run(
    argv: Sequence[str],
    *,
    timeout: float,
    stdin: str | None = None,
    env: Mapping[str, str] | None = None,
) -> Completed:
    """Run a command with ``LC_ALL=C``, so that its output does not depend on the locale.

    Pass secrets through ``env`` or ``stdin``: every user on the host can read the argv list.
    """
    environment = {**os.environ, **(env or {}), "LC_ALL": "C"}
    try:
        done = subprocess.run(
            list(argv),
            input=stdin,
            stdin=subprocess.DEVNULL if stdin is None else None,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            timeout=timeout,
            env=environment,
            check=False,
        )
    except FileNotFoundError as missing:
        raise PghaError(
            f"The program {argv[0]} is not installed.",
            ran=list(argv),
            next_step="run the deploy playbook, which installs it",
        ) from missing
    except subprocess.TimeoutExpired as late:
        raise PghaError(
            f"{argv[0]} timed out after {timeout:g} seconds.",
            ran=list(argv),
            next_step="check whether the host or the queried service is hanging, then run this again",
        ) from late
    return Completed(done.returncode, done.stdout, done.stderr)


def output_of(
    argv: Sequence[str],
    failure: str,
    *,
    timeout: float,
    runner: Runner = run,
    stdin: str | None = None,
    next_step: str | None = None,
) -> str:
    """Run a command that must succeed, and return its standard output."""
    done = runner(argv, timeout=timeout, stdin=stdin)
    if done.rc != 0:
        raise PghaError(failure, ran=list(argv), said=done.stderr or done.stdout, next_step=next_step)
    return done.stdout


def as_user(runner: Runner, user: str, group: str = "") -> Runner:
    """Return a runner for root whose commands run as another user, without PAM."""

    def run_as(argv: Sequence[str], **options: Any) -> Completed:
        switch = ["setpriv", f"--reuid={user}", f"--regid={group or user}", "--init-groups", "--"]
        return runner([*switch, *argv], **options)

    return run_as


def as_postgres(runner: Runner) -> Runner:
    """Return a runner for read-only checks with PostgreSQL's rights. Until its user exists, nobody stands in."""
    if os.geteuid() != 0:
        return runner
    try:
        user = pwd.getpwnam("postgres")
    except KeyError:
        user = pwd.getpwnam("nobody")
    return as_user(runner, user.pw_name, str(user.pw_gid))
