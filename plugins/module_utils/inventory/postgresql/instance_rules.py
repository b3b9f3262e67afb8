# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the version, directories, role names and process limits of one PostgreSQL instance. Pure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...common.errors import PghaError
from ...common.text import spellings
from ...common.text.sizes import size_in_bytes
from ...postgres.config.process_limits import LIMITS, UNLIMITED

OPEN_FILES = range(1024, 2**20 + 1)
"""Above ``fs.nr_open``, the kernel would refuse the limit."""


def layout_problems(version: str, data: str, wal: str, roles: Sequence[str], prefix: str = "") -> Iterator[str]:
    """Yield each problem as a sentence."""
    if not version:
        yield "Set postgresql_version: this platform has no default. Supported: Debian 12 (15) and Debian 13 (17)."
    # Paths are compared as strings, so there must be only one spelling.
    elif not re.fullmatch("(/[^/]+)+", data):
        yield f"postgresql_data_directory must be an absolute path without doubled or trailing slashes, not {data}."
    # It is written to scripts and units without quotes.
    if prefix and not re.fullmatch(r"(/[\w.+@-]+)+", prefix):
        yield f"postgresql_prefix must be an absolute path of letters, digits and . _ + @ -, not {prefix}."
    below = f"{posixpath.normpath(wal)}/"
    if wal and (not re.match("/+[^/]", wal) or below.startswith(f"{data}/") or data.startswith(below)):
        where = "neither in nor above postgresql_data_directory"
        yield f"postgresql_wal_directory must be an absolute path, {where}, not {wal}."
    # They are written to pg_hba.conf without quotes.
    if not all(re.fullmatch("[a-z_][a-z0-9_]*", role) for role in roles):
        listing = ", ".join(roles)
        yield f"The cluster's role names may contain only lower-case letters, digits and underscores: {listing}."


def _limit(name: str, written: Any) -> int | None:
    unlimited = spellings.keyword(written) in (UNLIMITED, "infinity")
    if name == "open_files":
        number = OPEN_FILES[-1] if unlimited else spellings.integer(written)
        if not isinstance(number, int) or number not in OPEN_FILES:
            raise PghaError(
                f"postgresql_limits: open_files: {written!r} is not a number from {OPEN_FILES[0]} to {OPEN_FILES[-1]}"
            )
        return number
    # A bare number is in kB for ulimit and PAM, and in bytes for systemd.
    size = None if isinstance(spellings.integer(written), int) else size_in_bytes(spellings.text(written))
    if not unlimited and not size:
        raise PghaError(
            f"postgresql_limits: {name}: {written!r} is neither unlimited nor a size with a unit, such as 8GB"
        )
    return -(-size // 1024) * 1024 if size else None


def limit_lines(written: Any) -> dict[str, list[str]]:
    """Return the lines for ``pam`` and for ``systemd``.

    :raises PghaError: names the key that is wrong.
    """
    given = spellings.mapping(written)
    if not isinstance(given, Mapping) or not set(given) <= set(LIMITS):
        raise PghaError(f"postgresql_limits: must be a mapping with no other keys than {', '.join(LIMITS)}")
    values = {LIMITS[name]: _limit(name, given[name]) for name in sorted(given)}
    return {
        "pam": [
            f"postgres - {limit.item} {value // limit.unit if value else UNLIMITED}" for limit, value in values.items()
        ],
        "systemd": [f"{limit.directive}={value or 'infinity'}" for limit, value in values.items()],
    }
