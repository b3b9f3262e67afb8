# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs long work in a process of its own, which outlives the module and its SSH session.

The process locks ``<base>.lock``, which holds its PID, and leaves its result in ``<base>.json`` for a caller.
"""

from __future__ import annotations

import contextlib
import fcntl
import functools
import json
import os
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, TextIO

from ..common.errors import PghaError
from ..common.files import write_atomically

FRESH_SECONDS = 3600.0
"""An older result that no caller has collected is not taken for that of a new request."""
POLL_SECONDS = 0.05
Work = Callable[[], dict[str, Any]]


def _outcome(work: Work) -> dict[str, Any]:
    try:
        return {"result": work()}
    except PghaError as error:
        return {"error": error.as_result()["error"]}
    except Exception as error:  # pylint: disable=broad-exception-caught
        return {"error": {"message": f"The job has failed: {error!r}."}}


def spawn(work: Callable[[], None]) -> None:
    """Run work outside the caller's session, and without the pipes that Ansible waits for. It inherits other files."""
    if child := os.fork():
        os.waitpid(child, 0)
        return
    try:
        os.setsid()
        if not os.fork():
            os.chdir("/")
            nowhere = os.open(os.devnull, os.O_RDWR)
            for stream in range(3):
                os.dup2(nowhere, stream)
            work()
    finally:
        os._exit(0)


def _run(lock: TextIO, path: Path, key: str, work: Work) -> None:
    """Do the job under the inherited lock."""
    lock.truncate(0)
    os.write(lock.fileno(), f"{os.getpid()}\n".encode())
    outcome = _outcome(work)
    lock.truncate(0)
    write_atomically(path, json.dumps({"key": key, "ended": time.time(), **outcome}), 0o600)


def _acquire(lock: TextIO, deadline: float) -> bool:
    while True:
        with contextlib.suppress(BlockingIOError):
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
        if time.monotonic() >= deadline:
            return False
        time.sleep(POLL_SECONDS)


def _beside(base: Path, suffix: str) -> Path:
    return base.with_name(f"{base.name}.{suffix}")


def _lock(base: Path) -> TextIO:
    return _beside(base, "lock").open("a", encoding="utf-8")


def _end(base: Path, lock: TextIO, deadline: float, token: str) -> bool:
    """Wait for the lock. A run that has to wait for a job follows it."""
    if _acquire(lock, 0):
        return True
    write_atomically(_beside(base, "follower"), token, 0o600)
    return _acquire(lock, deadline)


def wait_for_end(base: Path, seconds: float, token: str = "") -> bool:
    """Return whether no job runs, after waiting at most this long."""
    with _lock(base) as lock:
        return _end(base, lock, time.monotonic() + seconds, token)


def is_pending(base: Path) -> bool:
    """Return whether a job runs, or has a result that no caller has collected."""
    return _beside(base, "json").exists()


def follow(base: Path, key: str, work: Work, seconds: float, token: str = "") -> dict[str, Any] | None:
    """Start the work or wait for it, at most this long; return its result, or None while it or an earlier job runs.

    :param key: identifies the request. A run that asks for the same takes over the job of one that was interrupted.
    :param token: identifies the run. A job that failed before this run followed it is started again.
    :raises PghaError: the work has failed, or was killed.
    """
    path, follower, deadline = _beside(base, "json"), _beside(base, "follower"), time.monotonic() + seconds
    while True:
        with _lock(base) as lock:
            if not _end(base, lock, deadline, token):
                return None
            state = json.loads(path.read_text(encoding="utf-8")) if path.exists() else {}
            if state.get("key") == key:
                path.unlink()
                if "result" in state and time.time() - state["ended"] < FRESH_SECONDS:
                    return dict(state["result"])
                if "result" not in state and follower.read_text(encoding="utf-8") == token:
                    raise PghaError(
                        **state.get("error", {"message": "The job was killed.", "next_step": "run this again"})
                    )
            write_atomically(follower, token, 0o600)
            write_atomically(path, json.dumps({"key": key}), 0o600)
            spawn(functools.partial(_run, lock, path, key, work))
