# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules' access to the local agent, and to its files when it does not respond."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...common.files import write_atomically
from ...common.runner import Runner
from ...common.system.hardware import hardware
from ...model.report import ManagerReport
from .facts import stopped, view_of

PROGRAM = "/usr/bin/pgha-agent"
STATE = Path("/var/lib/pgha-agent")
NOTES = Path("/etc/pgha/servers.json")
SECONDS = 10.0
NO_RESPONSE = 4
"""The exit code of ``pgha-agent`` when the daemon does not respond."""


def _read(path: Path, next_step: str = "keep a copy, and find out what changed the file") -> dict[str, Any]:
    """Read a JSON file that this collection wrote; empty if it is missing."""
    try:
        found = json.loads(path.read_text(encoding="utf-8"))
    except FileNotFoundError:
        return {}
    except ValueError as broken:
        raise PghaError(f"{path} cannot be read: {broken}.", next_step=next_step) from broken
    return found if isinstance(found, dict) else {}


def notes(path: Path = NOTES) -> dict[str, dict[str, str]]:
    """Return the locally recorded attributes of each node."""
    return _read(path)


def write_notes(values: Mapping[str, Mapping[str, str]], path: Path = NOTES) -> None:
    """Replace the recorded attributes atomically."""
    path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
    content = json.dumps(values, indent=2, sort_keys=True) + "\n"
    write_atomically(path, content, 0o644)


def status(run: Runner, program: str = PROGRAM) -> dict[str, Any] | None:
    """Return the agent's status; None if it is not installed or does not respond."""
    if not Path(program).exists():
        return None
    argv = [program, "status", "--json"]
    done = run(argv, timeout=SECONDS)
    if done.rc == NO_RESPONSE:
        return None
    try:
        parsed = json.loads(done.stdout) if done.rc == 0 else None
    except ValueError:
        parsed = None
    if not isinstance(parsed, dict):
        raise PghaError("The status of pgha-agent cannot be parsed.", ran=argv, said=done.stderr or done.stdout)
    return parsed


def look(run: Runner, name: str = "", program: str = PROGRAM) -> ManagerReport:
    """Return the cluster as the local agent sees it.

    :param name: this node's name, used if the agent does not respond.
    """
    parsed = status(run, program)
    if parsed is None:
        record = _read(STATE / "record.json", "run: systemctl restart pgha-agent, which repairs or disregards it")
        return stopped(name, record, notes(), hardware())
    return view_of(parsed, notes(), hardware())
