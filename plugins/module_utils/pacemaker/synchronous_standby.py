# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which standby had every acknowledged commit when this node was last primary.

Read from the files that pgha-pg-ctl and pgha-psql keep.

This module util is private to the collection.
"""

from __future__ import annotations

import re
from pathlib import Path


def named_standby(directory: Path) -> str | None:
    """Return the standby that commits waited for; empty if there was none, None if that is not known."""
    try:
        named = re.search(r'"([^"]+)"', (directory / "rep_mode.in_force").read_text(encoding="utf-8"))
    except OSError:
        return None
    return named[1] if named else ""


def last_synchronous_standby(directory: Path = Path("/var/lib/pgha")) -> str | None:
    """Return its name; empty if commits were acknowledged without one, None if that is not known."""
    named, complete = named_standby(directory), directory / "complete"
    try:
        return named and (named if complete.exists() and complete.read_text(encoding="utf-8").strip() == "yes" else "")
    except OSError:
        return None
