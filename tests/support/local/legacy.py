# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The application's untidy database on a local server."""

import contextlib
import functools
import re
from collections.abc import Iterator

from ..builds import has_pg_cron
from ..clients import legacy
from .postgres import LocalPostgres, binaries


def settings() -> tuple[str, ...]:
    """Return what the server must have been started with."""
    without = {} if has_pg_cron(binaries()) else {"shared_preload_libraries": "pg_stat_statements"}
    return tuple(f"{name} = '{value}'" for name, value in (legacy.SETTINGS | without).items())


def sql_of(server: LocalPostgres, database: str = legacy.LEGACY) -> legacy.Sql:
    """Return a function that runs statements in the database, or in a copy with another name."""
    return functools.partial(server.sql, database=database)


@contextlib.contextmanager
def legacy_on(server: LocalPostgres) -> Iterator[legacy.HeadOffice]:
    """Create the role shop and its database, and keep the head office running. A build may lack pg_cron."""
    server.sql("CREATE ROLE shop LOGIN", f"CREATE DATABASE {legacy.LEGACY} OWNER shop")
    with legacy.head_office() as office:
        sql, scheduled = sql_of(server), has_pg_cron(binaries())
        office.create_legacy(sql if scheduled else lambda script: sql(re.sub(r"(?m)^.*cron\b.*$", "", script)))
        yield office
