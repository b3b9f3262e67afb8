# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resource limits of PostgreSQL's processes: ``postgresql_limits``.

systemd applies them to the units that start PostgreSQL, and PAM when a resource agent switches to its user.

This module util is private to the collection.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

from ..shutdown import text_of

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


def pending(pid: int, path: Path = PATH) -> list[str]:
    """Return whether a postmaster runs with other limits than the deployed ones."""
    wanted = dict(re.findall(r"(?m)^postgres - (\w+) (\w+)$", text_of(path)))
    shown = text_of(Path(f"/proc/{pid}/limits"))
    for limit in LIMITS.values():
        value, found = wanted.get(limit.item), re.search(rf"{limit.shown} +(\w+)", shown)
        if value and found and found[1] != (str(int(value) * limit.unit) if value.isdigit() else value):
            return [PENDING]
    return []
