# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads which proxies a host has installed and configured."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from ..common.errors import ParseError
from ..common.runner import Runner

PROGRAMS, CONFIGURATION = Path("/usr/sbin"), Path("/etc")
FILES = {"haproxy": "haproxy.cfg", "pgbouncer": "pgbouncer.ini", "pgpool": "pgpool.conf"}


def _version(runner: Runner, program: Path) -> list[int]:
    if not program.exists():
        return []
    done = runner([str(program), "-v" if program.name == "haproxy" else "--version"], timeout=30)
    found = re.search(r"\d+(\.\d+)+", done.stdout + done.stderr)
    if found is None:
        raise ParseError("The version is not understood", where=str(program), said=done.stdout + done.stderr)
    return [int(number) for number in found[0].split(".")]


def read(runner: Runner, programs: Path = PROGRAMS, configuration: Path = CONFIGURATION) -> dict[str, dict[str, Any]]:
    """Return ``version`` and ``configured`` of each proxy, and PgBouncer's ``pool_mode``."""
    paths = {name: configuration / f"pgha-{name}" / file for name, file in FILES.items()}
    found: dict[str, dict[str, Any]] = {
        name: {"version": _version(runner, programs / name), "configured": path.exists()}
        for name, path in paths.items()
    }
    text = paths["pgbouncer"].read_text(encoding="utf-8") if paths["pgbouncer"].exists() else ""
    mode = re.search(r"(?m)^pool_mode *= *(\w+)", text)
    found["pgbouncer"]["pool_mode"] = mode[1].lower() if mode else ""
    return found
