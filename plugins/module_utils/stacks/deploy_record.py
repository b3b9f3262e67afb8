# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records the state that a deploy has left on a host, and compares with it. See docs/adr/deploy-record.md."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts, reads
from ..common.deploy.record import CIB_PREFIX, PRIVILEGES, SERVICES, compare, digest, files
from ..common.errors import PghaError
from ..common.files import write_atomically
from ..common.runner import Runner, run
from ..common.system import host
from ..pacemaker import cib_sections
from ..postgres.contents import privileges

TIMEOUT_SECONDS = 30.0
TREES = (
    "/etc",
    "/usr/local",
    "/usr/bin/pgha-agent",
    "/usr/lib/pgha",
    "/usr/lib/ocf/resource.d",
    "/var/lib/dpkg/status",
    "/var/lib/dpkg/updates",
    "/var/lib/postgresql/.pgpass",
    "/proc/sys/net/ipv4/tcp_retries2",
    "/proc/sys/vm/dirty_background_bytes",
    "/proc/sys/vm/dirty_bytes",
    "/proc/sys/vm/swappiness",
)
"""What a deploy writes, and what lists the installed packages. They need not exist."""


def _output(runner: Runner, argv: Sequence[str], stdin: str | None = None) -> str:
    """Return the output of a program; empty if it is not installed or fails."""
    if not any(Path(directory, argv[0]).exists() for directory in os.get_exec_path()):
        return ""
    try:
        done = runner(argv, timeout=TIMEOUT_SECONDS, stdin=stdin)
    except PghaError:
        # A timeout always counts as a difference, and never fails the task.
        return f"no answer at {time.time()}"
    return done.stdout if done.rc == 0 else ""


def fingerprints(runner: Runner, trees: Iterable[str], port: int) -> dict[str, str]:
    """Return the fingerprints of the files, the CIB, the services and the PostgreSQL privileges on this host."""
    granted = _output(runner, privileges.command(port), privileges.QUERY)
    sections = cib_sections.stable_sections(_output(runner, cib_sections.QUERY))
    return {
        **files(trees),
        **{CIB_PREFIX + name: digest(content) for name, content in sections.items()},
        SERVICES: " ".join(host.running(_output(runner, host.SHOW_SERVICES))),
        PRIVILEGES: digest(granted.encode()) if granted else "",
    }


def _read(path: Path) -> dict[str, Any]:
    """Return the record; empty if it is missing or corrupt."""
    try:
        found = json.loads(path.read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        return {}
    return found if isinstance(found, dict) else {}


def _now(asked: str, inputs: dict[str, str], trees: Sequence[str], port: int) -> dict[str, Any]:
    return {"asked": asked, "inputs": inputs, "at": time.time(), "traces": fingerprints(run, trees, port)}


@reads
def differences(
    path: Path, asked: str, inputs: dict[str, str], trees: Sequence[str] = TREES, port: int = 5432
) -> Result:
    """Return why a deploy is needed, and the phases that it has to run.

    :param asked: a hash of the collection.
    :param inputs: a hash of each variable.
    """
    found, phases = compare(_read(path), _now(asked, inputs, trees, port))
    return {"differences": found, "phases": phases}


@acts
def write(
    path: Path, asked: str, inputs: dict[str, str], trees: Sequence[str] = TREES, port: int = 5432, *, full: bool = True
) -> Result:
    """Write the record if anything differs. It keeps its age unless every phase has run."""
    now, record = _now(asked, inputs, trees, port), _read(path)
    found, _phases = compare(record, now)
    if not full:
        now["at"] = record.get("at", 0)
    if found:
        # The record holds hashes of files that only root may read.
        write_atomically(path, json.dumps(now), 0o600)
    return {}
