# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The application's untidy database on a local server."""

import contextlib
import functools
from collections.abc import Iterator

from ..clients import legacy
from .postgres import LocalPostgres

SETTINGS = tuple(f"{name} = '{value}'" for name, value in legacy.SETTINGS.items())
"""What the server must have been started with."""


def sql_of(server: LocalPostgres, database: str = legacy.LEGACY) -> legacy.Sql:
    """Return a function that runs statements in the database, or in a copy with another name."""
    return functools.partial(server.sql, database=database)


@contextlib.contextmanager
def legacy_on(server: LocalPostgres) -> Iterator[legacy.HeadOffice]:
    """Create the role shop and its database, and keep the head office running."""
    server.sql("CREATE ROLE shop LOGIN", f"CREATE DATABASE {legacy.LEGACY} OWNER shop")
    with legacy.head_office() as office:
        office.create_legacy(sql_of(server))
        yield office
