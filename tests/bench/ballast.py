# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the application's database larger."""

from ansible_collections.pgha.cluster.tests.support.clients.application import Application

# One row fills a page, so a gigabyte of data needs little WAL.
TABLE = "CREATE TABLE IF NOT EXISTS ballast (id serial PRIMARY KEY, filler text) WITH (fillfactor = 10)"
GIGABYTE = "INSERT INTO ballast (filler) SELECT repeat('x', 900) FROM generate_series(1, 131072); VACUUM ballast;"


def size(application: Application) -> str:
    """Return the size of its database."""
    return f"{application.ask('SELECT round(pg_database_size(current_database()) / 2.0 ^ 30, 1)')} GB"
