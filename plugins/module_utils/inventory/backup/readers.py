# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads ``pgha_backup``, and fills in its defaults.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ...common.text import sizes, spellings
from .. import readers
from . import calendar_events

DEFAULTS: Mapping[str, Any] = {
    "port": 8432,
    "encrypt": False,
    "retention_full": 2,
    "full": "Sun 01:00",
    "incremental": "Mon..Sat 01:00",
    "verify": "Sun 05:00",
    "verify_directory": "",
    "archive_queue_max": "auto",
    "processes": 2,
    "max_age_hours": 30,
    "max_verified_days": 8,
}
PATHS = {"host": "/var/lib/pgbackrest", "s3": "/"}
NEVER, AUTO = "never", "auto"


def _schedule(value: Any) -> Any:
    if spellings.boolean(value) is False or spellings.keyword(value) in (NEVER, "none", ""):
        return NEVER
    return calendar_events.canonical(value) if isinstance(value, str) else value


def _endpoint(value: Any) -> Any:
    value = spellings.keyword(value)
    return re.sub("^https://|/+$", "", value) if isinstance(value, str) else value


def _bucket(value: Any) -> Any:
    value = spellings.text(value)
    return re.sub("(?i)^s3://|/+$", "", value) if isinstance(value, str) else value


def backup(value: Any) -> Any:
    """Read the settings of the backups; an empty mapping if there are none."""
    if isinstance(switched := spellings.boolean(value), bool):
        value = {"repository": "host"} if switched else {}
    numbers = ("port", "retention_full", "processes", "max_age_hours", "max_verified_days")
    found = readers.fields(
        value,
        **dict.fromkeys(("repository", "s3_uri_style", "s3_region"), spellings.keyword),
        **dict.fromkeys(("path", "verify_directory"), readers.directory),
        **dict.fromkeys(("s3_key", "s3_secret", "s3_ca_file"), spellings.text),
        **dict.fromkeys(("full", "incremental", "verify"), _schedule),
        **dict.fromkeys(numbers, spellings.integer),
        encrypt=spellings.boolean,
        archive_queue_max=lambda size: AUTO if spellings.keyword(size) == AUTO else sizes.size(size),
        s3_endpoint=_endpoint,
        s3_bucket=_bucket,
    )
    if not found or not isinstance(found, Mapping):
        return found
    path = PATHS.get(str(found.get("repository")))
    return {**DEFAULTS, **({"path": path} if path else {}), **found}


def backup_type(value: Any) -> Any:
    """Read the type of a backup, also as pgBackRest abbreviates it."""
    word = spellings.keyword(value)
    return {"incr": "incremental", "diff": "differential"}.get(str(word), word)
