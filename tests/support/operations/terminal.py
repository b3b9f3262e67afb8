# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs commands from the manual in a shell with a terminal, and answers their password prompts."""

import contextlib
import os
import select
import signal
import subprocess
import time
from collections.abc import Mapping
from pathlib import Path

from ..servers.lab import patient


def type_into_a_shell(
    commands: str, directory: Path, environment: Mapping[str, str], *, password: str, seconds: float
) -> str:
    """Run commands that must all succeed, and return what the terminal has shown."""
    ours, theirs = os.openpty()
    shell = subprocess.Popen(
        ["bash", "-exc", commands],
        cwd=directory,
        env={**environment, "TERM": "dumb", "NO_COLOR": "1"},
        stdin=theirs,
        stdout=theirs,
        stderr=theirs,
        start_new_session=True,
    )
    shown, deadline = b"", time.monotonic() + patient(seconds)
    try:
        while (readable := select.select([ours], [], [], 0.2)[0]) or shell.poll() is None:
            assert time.monotonic() < deadline, (
                f"the commands have not ended:\n{shown[-6000:].decode(errors='replace')}"
            )
            if readable:
                shown += os.read(ours, 65536)
                if shown.lower().endswith(b"vault password: "):
                    os.write(ours, f"{password}\n".encode())
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        shell.wait()
        os.close(ours)
        os.close(theirs)
    output = shown.decode(errors="replace")
    assert shell.returncode == 0, f"exit status {shell.returncode}:\n{output[-6000:]}"
    return output
