# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resource limits of PostgreSQL's processes: ``postgresql_limits``.

systemd applies them to the units that start PostgreSQL, and PAM when a resource agent switches to its user.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

from ...common.runner import as_user, run
from ...common.system.proc import text_of

PATH = Path("/etc/security/limits.d/pgha-postgresql.conf")
UNLIMITED = "unlimited"
PENDING = "postgresql_limits"


class Limit(NamedTuple):
    """Its names for PAM, for systemd and in ``/proc``, and the bytes in PAM's unit."""

    item: str
    directive: str
    shown: str
    unit: int = 1


LIMITS = {
    "open_files": Limit("nofile", "LimitNOFILE", "Max open files"),
    "locked_memory": Limit("memlock", "LimitMEMLOCK", "Max locked memory", 1024),
}


def _wanted(path: Path) -> dict[Limit, str]:
    """Return the deployed limits, as ``/proc`` shows them."""
    values = dict(re.findall(r"(?m)^postgres - (\w+) (\w+)$", text_of(path)))
    given = ((limit, values[limit.item]) for limit in LIMITS.values() if limit.item in values)
    return {limit: str(int(value) * limit.unit) if value.isdigit() else value for limit, value in given}


def pending(pid: int, path: Path = PATH) -> list[str]:
    """Return whether a postmaster runs with other limits than the deployed ones."""
    shown = text_of(Path(f"/proc/{pid}/limits"))
    found = ((re.search(rf"{limit.shown} +(\w+)", shown), value) for limit, value in _wanted(path).items())
    return [PENDING] if any(actual and actual[1] != value for actual, value in found) else []


def apply(pid: int, path: Path = PATH) -> None:
    """Give them to a running process that starts PostgreSQL, which inherits them.

    Root in a container may not, and then only the owner can lower them. What fails stays pending.
    """
    for limit, value in _wanted(path).items():
        argv = ["prlimit", f"--pid={pid}", f"--{limit.item}={value}"]
        if run(argv, timeout=10).rc:
            as_user(run, "postgres")(argv, timeout=10)
