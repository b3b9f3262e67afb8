# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a server's settings with their sources, and the on-disk state that needs minimum settings."""

from __future__ import annotations

import contextlib
import struct
from pathlib import Path
from typing import Any

CONFIGURED = """
WITH files AS (
    SELECT DISTINCT ON (lower(name)) lower(name) AS name, setting AS value, sourcefile AS source,
           CASE WHEN sourcefile LIKE '%/postgresql.auto.conf' THEN 'system'
                WHEN sourcefile ~ '^/var/lib/pgha(-node)?/' OR EXISTS (
                    SELECT FROM pg_file_settings AS ours WHERE ours.sourcefile LIKE '%/conf.d/50-pgha.conf'
                    AND lower(ours.name) = lower(one.name) AND ours.setting = one.setting) THEN 'deploy'
                ELSE 'file' END AS origin
    FROM pg_file_settings AS one WHERE name IS NOT NULL ORDER BY lower(name), seqno DESC
), catalog AS (
    SELECT lower(split_part(line, '=', 1)) AS name, substring(line FROM '=(.*)') AS value,
           CASE WHEN setrole = 0 AND setdatabase <> 0 THEN format('ALTER DATABASE %I', datname)
                ELSE 'ALTER ROLE ' || coalesce(quote_ident(rolname), 'ALL')
                     || coalesce(' IN DATABASE ' || quote_ident(datname), '') END AS source, 'catalog' AS origin
    FROM pg_db_role_setting CROSS JOIN unnest(setconfig) AS line
         LEFT JOIN pg_roles ON pg_roles.oid = setrole LEFT JOIN pg_database ON pg_database.oid = setdatabase
)
SELECT found.name, origin, (array_agg(found.source ORDER BY found.source))[:5] AS sources,
       found.name IN (SELECT lower(name) FROM pg_file_settings WHERE sourcefile LIKE '%/conf.d/50-pgha.conf')
           AS deployed,
       CASE WHEN vartype <> 'string' OR value = ''
                 OR found.name IN ('listen_addresses', 'unix_socket_directories', 'recovery_target_timeline')
            THEN value ELSE '...' END AS value
FROM (TABLE files UNION ALL TABLE catalog) AS found JOIN pg_settings ON lower(pg_settings.name) = found.name
GROUP BY 1, 2, 5 ORDER BY 1, 2, 5
"""
"""Every value that is in effect, or will be after a reload or restart. Strings may hold passwords and are masked."""

_SLOT = struct.Struct("=16x64sIi")
"""A slot's state file: after the header its name, its database (0 for a physical slot) and its persistency."""
_PERSISTENT = 0
_ORIGINS_FRAME_BYTES, _ORIGIN_BYTES = 8, 16


def stored(data_directory: Path) -> dict[str, Any]:
    """Return the replication slots on disk, and the numbers of replication origins and prepared transactions.

    This reads files, because the server may be stopped and psycopg2 is not installed before the first deploy.
    """
    slots, origins = [], 0
    for state in sorted(data_directory.glob("pg_replslot/*/state")):
        # A slot may be dropped concurrently; PostgreSQL renames it first.
        with contextlib.suppress(FileNotFoundError, struct.error):
            _name, database, persistency = _SLOT.unpack_from(state.read_bytes())
            if persistency == _PERSISTENT and state.parent.suffix != ".tmp":
                slots.append({"name": state.parent.name, "type": "logical" if database else "physical"})
    with contextlib.suppress(FileNotFoundError, NotADirectoryError):
        size = (data_directory / "pg_logical" / "replorigin_checkpoint").stat().st_size
        origins = (size - _ORIGINS_FRAME_BYTES) // _ORIGIN_BYTES
    return {"slots": slots, "origins": origins, "prepared": len(list(data_directory.glob("pg_twophase/*")))}
