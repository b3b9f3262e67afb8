# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads which proxies and which access rules a host already has."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from ..common.calls import Result, reads
from ..common.errors import ParseError
from ..common.runner import Runner, run
from ..model.versions import numbers
from .restarts import settings_in

PROGRAMS, CONFIGURATION = Path("/usr/sbin"), Path("/etc")
FILES = {"haproxy": "haproxy.cfg", "pgbouncer": "pgbouncer.ini", "pgpool": "pgpool.conf"}
COLUMNS = ("type", "database", "user", "address", "method", "options")


def _version(runner: Runner, program: Path) -> list[int]:
    if not program.exists():
        return []
    done = runner([str(program), "-v" if program.name == "haproxy" else "--version"], timeout=30)
    if not (found := numbers(done.stdout + done.stderr)):
        raise ParseError("The version is not understood", where=str(program), said=done.stdout + done.stderr)
    return list(found)


def read(runner: Runner, programs: Path = PROGRAMS, configuration: Path = CONFIGURATION) -> dict[str, dict[str, Any]]:
    """Return ``version`` and ``configured`` of each proxy, a pooler's ``settings``, and PgBouncer's ``pool_mode``."""
    paths = {name: configuration / f"pgha-{name}" / file for name, file in FILES.items()}
    found: dict[str, dict[str, Any]] = {
        name: {"version": _version(runner, programs / name), "configured": path.exists()}
        for name, path in paths.items()
    }
    for name in ("pgbouncer", "pgpool"):
        found[name]["settings"] = settings_in(paths[name].read_text(encoding="utf-8")) if paths[name].exists() else {}
    found["pgbouncer"]["pool_mode"] = found["pgbouncer"]["settings"].get("pool_mode", "").lower()
    return found


def host_entries_in(text: str) -> list[dict[str, str]]:
    """Read the TCP entries of a file that this collection has written, without their options, which may be secret."""
    lines = (re.findall(r'(?:"[^"]*"|[^\s"])+', line) for line in text.splitlines() if line.startswith("host"))
    return [dict(zip(COLUMNS, [*fields[:5], ""], strict=True)) for fields in lines if len(fields) >= 5]


@reads
def read_deployed(*, hba_file: Path | None = None) -> Result:
    """Return the ``proxies``, and as ``hba`` the TCP entries of a pg_hba.conf without their options."""
    text = hba_file.read_text(encoding="utf-8", errors="replace") if hba_file and hba_file.is_file() else ""
    return {"proxies": read(run), "hba": host_entries_in(text)}
