# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archive command for two repositories. See docs/adr/backups.md.

A file counts as archived once either has it, so that one repository cannot hold the other back.
"""

from __future__ import annotations

import contextlib
import os
import select
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

from .own_options import only_own_options

TIMEOUT_SECONDS, GRACE_SECONDS, SLOW_SECONDS, SKIP_SECONDS = 150.0, 10.0, 2.0, 60.0
"""After one repository has the file, the other gets a grace time. If it fails slowly, it is skipped for a while."""
POLL_SECONDS, QUEUE_SHARE = 0.2, 0.25
SKIPPED, TURN = "skipped", "push.lock"
"""A repository host admits one writer, so this and the repair of a gap take turns."""


def _is_skipped(state: Path) -> bool:
    with contextlib.suppress(OSError):
        return 0 <= time.time() - (state / SKIPPED).stat().st_mtime < SKIP_SECONDS
    return False


def _is_crowded(file: Path, limit: int) -> bool:
    """Return whether the queue is on its way to the limit, at which WAL is dropped for both."""
    waiting = sum(1 for _ready in (file.parent / "archive_status").glob("*.ready"))
    return waiting * file.stat().st_size > limit * QUEUE_SHARE


def _start(state: Path, file: Path) -> subprocess.Popen[bytes]:
    words = [f"--stanza={state.name}", "--archive-async", f"--spool-path={state}/spool", "archive-push", str(file)]
    words += only_own_options(state.name)
    argv = ["flock", "--close", str(state / TURN), "pgbackrest", *words]
    # Any user who can open the lock file can hold it.
    return subprocess.Popen(argv, stdin=subprocess.DEVNULL, umask=0o077)


def _push(file: Path, limit: int, states: Sequence[Path]) -> bool:
    """Return whether one of these repositories has the file."""
    pushes = {state: _start(state, file) for state in states}
    running = [os.pidfd_open(process.pid) for process in pushes.values()]
    deadline, stored_at = time.monotonic() + TIMEOUT_SECONDS, None
    while running and time.monotonic() < deadline:
        ended = select.select(running, [], [], POLL_SECONDS)[0]
        running = [handle for handle in running if handle not in ended]
        if stored_at is None and 0 in [process.poll() for process in pushes.values()]:
            stored_at = time.monotonic()
            deadline = stored_at + GRACE_SECONDS
        if stored_at and not ended and _is_crowded(file, limit):
            break
    for state, process in pushes.items():
        if stored_at and process.poll() != 0 and (running or time.monotonic() - stored_at > SLOW_SECONDS):
            sys.stderr.write(f"{state.name} lacks {file.name}, and is skipped for {SKIP_SECONDS:.0f} s\n")
            with contextlib.suppress(OSError):
                (state / SKIPPED).touch()
        # It is not waited for: on a dead mount it cannot end.
        process.kill()
    return stored_at is not None


def main(arguments: Sequence[str]) -> int:
    """Archive a file, given its path, the limit of the queue in bytes, and each stanza's state directory."""
    file, limit, states = Path(arguments[0]), int(arguments[1]), [Path(one) for one in arguments[2:]]
    skipped = [state for state in states if _is_skipped(state)]
    groups = ([state for state in states if state not in skipped], skipped)
    return 0 if any(_push(file, limit, group) for group in groups) else 1
