# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How much room there is where PostgreSQL writes: it stops on the first file system that is full.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import os
from pathlib import Path
from typing import Any


def room(data_directory: Path) -> list[dict[str, Any]]:
    """Return each file system that holds data, WAL or a tablespace, once; none for a directory that is not there."""
    tablespaces = data_directory / "pg_tblspc"
    places = [
        data_directory,
        data_directory / "pg_wal",
        *(sorted(tablespaces.iterdir()) if tablespaces.is_dir() else ()),
    ]
    found: dict[int, dict[str, Any]] = {}
    for place in places:
        # A bare directory has no WAL yet, and a tablespace may lack its disk, of which PostgreSQL itself complains.
        with contextlib.suppress(OSError):
            device, seen = place.stat().st_dev, os.statvfs(place)
            one = {
                "directory": str(place.resolve()),
                "bytes": seen.f_blocks * seen.f_frsize,
                # What root alone may use is none.
                "free_bytes": seen.f_bavail * seen.f_frsize,
            }
            found.setdefault(device, one)
    return list(found.values())
