# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The query with which the deploy record detects changes to the privileges of the cluster's own roles."""

from __future__ import annotations

from .. import session

QUERY = """
SELECT r FROM pg_authid r WHERE rolname LIKE 'pgha%' ORDER BY oid;
SELECT m.roleid, m.member FROM pg_auth_members m JOIN pg_authid r ON r.oid = m.member WHERE rolname LIKE 'pgha%'
ORDER BY 1, 2;
SELECT oid, proacl FROM pg_proc WHERE proacl IS NOT NULL ORDER BY oid;
SELECT datacl, datallowconn, datconnlimit FROM pg_database WHERE datname IN ('postgres', 'pgha') ORDER BY datname;
"""


def command(port: int) -> tuple[str, ...]:
    """Return the command with which root runs :data:`QUERY` from standard input. It does not need psycopg2."""
    options = session.options(session.pinned(superuser=True))
    as_postgres = ("runuser", "-u", "postgres", "--", "env", f"PGOPTIONS={options}")
    return (*as_postgres, "psql", "-XqAtp", str(port), "-v", "ON_ERROR_STOP=1", "postgres")
