# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks for data on a host that is said to be empty."""

from __future__ import annotations

import contextlib
from pathlib import Path

from ..calls import Result, reads
from ..runner import run

DATA = ("var/lib/postgresql/*/*/PG_VERSION", "var/lib/pgbackrest/backup/*/backup.info")
NO_SIGNATURE = 2
"""An exit status of blkid."""


@reads
def find(disk: str = "", root: Path = Path("/")) -> Result:
    """Return where PostgreSQL runs, the data and backups in the usual places, and the disk unless it is blank."""
    found = {str(path.parent) for pattern in DATA for path in root.glob(pattern)}
    for name in root.glob("proc/[0-9]*/comm"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if name.read_bytes().strip() in (b"postgres", b"postmaster"):
                found.add(str(name.with_name("cwd").readlink()))
    if disk and run(["blkid", "--probe", disk], timeout=60).rc != NO_SIGNATURE:
        found.add(f"a signature on {disk}")
    return {"places": sorted(found)}
