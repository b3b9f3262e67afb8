# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers for the variables of the proxies, which also fill in the defaults.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...common.text import sizes, spellings
from ..readers import feature, fields, texts

HAPROXY: Mapping[str, Any] = {"write_port": 5000, "read_port": 5001, "max_lag": "16MB"}
PGBOUNCER: Mapping[str, Any] = {"port": 6432, "settings": {}}
PGPOOL: Mapping[str, Any] = {"port": 9999, "settings": {}}


def _pgbouncer_settings(value: Any) -> Any:
    numbers = dict.fromkeys(("default_pool_size", "max_prepared_statements"), spellings.integer)
    return fields(texts(value), pool_mode=spellings.keyword, **numbers)


def haproxy(value: Any) -> Any:
    """Read the settings of HAProxy."""
    return feature(value, HAPROXY, write_port=spellings.integer, read_port=spellings.integer, max_lag=sizes.size)


def pgbouncer(value: Any) -> Any:
    """Read the settings of PgBouncer."""
    return feature(value, PGBOUNCER, port=spellings.integer, settings=_pgbouncer_settings)


def pgpool(value: Any) -> Any:
    """Read the settings of Pgpool-II."""
    return feature(value, PGPOOL, port=spellings.integer, settings=texts)
