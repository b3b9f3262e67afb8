# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a person asks of the modules that make a standby, and what is refused of it before any server is asked.

This module util is private to the collection.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..common.errors import PghaError

CONNECTION = ("host", "port", "user", "sslmode", "sslrootcert")

ARGUMENTS: dict[str, dict[str, Any]] = {
    "data_directory": {"type": "path", "required": True},
    "bin_directory": {"type": "path", "required": True},
    "host": {"type": "str", "required": True},
    "port": {"type": "int", "default": 5432},
    "user": {"type": "str", "required": True},
    "password": {"type": "str", "no_log": True},
    "catalog_user": {"type": "str", "default": ""},
    "expected_system_identifier": {"type": "str", "default": ""},
    "slot": {"type": "str", "default": ""},
    "sslmode": {"type": "str", "default": "verify-ca", "choices": ["require", "verify-ca", "verify-full"]},
    "sslrootcert": {"type": "path"},
    "checkpoint": {"type": "str", "default": "fast", "choices": ["fast", "spread"]},
    "max_rate": {"type": "int", "default": 0},
    "tablespace_mapping": {"type": "dict", "default": {}},
    "wal_directory": {"type": "path"},
    "timeout": {"type": "int", "default": 604800},
    "force": {"type": "bool", "default": False},
    "connection_elsewhere": {"type": "bool", "default": False},
    "replace_foreign": {"type": "bool", "default": False},
    "keep": {"type": "int", "default": 1},
}
"""What the modules that make a standby take; described in the documentation fragment C(standby)."""


def refuse(given: Mapping[str, Any], data: Path) -> None:
    """Refuse what would fail late, or succeed with a copy that nobody can use."""
    if given["slot"] and not re.fullmatch("[a-z0-9_]{1,63}", given["slot"]):
        raise PghaError(f"{given['slot']!r} is no name for a replication slot.", expected="a-z, 0-9 and _")
    if given["max_rate"] and not 32 <= given["max_rate"] <= 1048576:
        raise PghaError(f"max_rate cannot be {given['max_rate']}.", expected="0 for no limit, or 32 to 1048576 kB/s")
    place = data if data.exists() else data.parent
    if os.geteuid() == 0 and place.exists() and place.stat().st_uid != 0:
        raise PghaError(
            f"This runs as root, and {place} is {place.owner()}'s: PostgreSQL could not start with what root copies.",
            next_step=f"give the task 'become_user: {place.owner()}'",
        )
