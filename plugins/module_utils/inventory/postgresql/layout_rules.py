# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the version, directories and role names of one PostgreSQL instance. Pure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence


def layout_problems(version: str, data: str, wal: str, roles: Sequence[str]) -> Iterator[str]:
    """Yield each problem as a sentence."""
    if not version:
        yield "Set postgresql_version: this platform has no default. Supported: Debian 12 (15) and Debian 13 (17)."
    # Paths are compared as strings, so there must be only one spelling.
    elif not re.fullmatch("(/[^/]+)+", data):
        yield f"postgresql_data_directory must be an absolute path without doubled or trailing slashes, not {data}."
    below = f"{posixpath.normpath(wal)}/"
    if wal and (not re.match("/+[^/]", wal) or below.startswith(f"{data}/") or data.startswith(below)):
        where = "neither in nor above postgresql_data_directory"
        yield f"postgresql_wal_directory must be an absolute path, {where}, not {wal}."
    # They are written to pg_hba.conf without quotes.
    if not all(re.fullmatch("[a-z_][a-z0-9_]*", role) for role in roles):
        listing = ", ".join(roles)
        yield f"The cluster's role names may contain only lower-case letters, digits and underscores: {listing}."
