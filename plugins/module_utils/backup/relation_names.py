# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the table that a file in the WAL belonged to. The catalog has forgotten a dropped one, so names are recorded.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import json
import re
import struct
import time

from ..common.errors import PghaError
from ..common.files import write_atomically
from ..postgres.contents import verification
from ..postgres.gateway import Session
from ..runtime.records import stored
from .config import BackupConfig

FILE = "relations.json"
REFRESH_SECONDS, KEEP_SECONDS, QUERY_SECONDS = 3600, 90 * 86400, 60
RELATIONS = """
SELECT pg_relation_filenode(oid), oid, CASE WHEN relkind IN ('r', 'm') AND oid >= 16384
    THEN coalesce(pg_partition_root(oid), oid)::regclass::text ELSE '' END
FROM pg_class WHERE relpersistence <> 't' AND relkind IN ('r', 'm', 'i', 't', 'S')
"""
FILENODE_OFFSET, KIND_OFFSET = 88, 115
"""In a row of pg_class, which begins with the OID and the name."""
Names = dict[str, str]
"""By ``<database OID>`` the name of a database, and by ``<database OID>/<filenode>`` that of a table. A partition has
the name of its table. Any other relation has an empty one."""


def _live(config: BackupConfig) -> Names:
    names: Names = {}
    with contextlib.suppress(PghaError), Session(**config.login) as session:
        for number, database in session.ask(verification.DATABASES.replace("SELECT", "SELECT oid,")):
            names[str(number)] = database
            with contextlib.suppress(PghaError), Session(**config.login, dbname=database) as inner:
                rows = inner.ask(RELATIONS, seconds=QUERY_SECONDS)
                # A table's first file has the number of its OID.
                names |= {f"{number}/{row[column]}": row[2] for column in (1, 0) for row in rows}
    return names


def record(config: BackupConfig, since: float = 0.0) -> None:
    """Add the present names, unless that was done in the last hour and after a moment."""
    path, now = config.shared_file(FILE), time.time()
    if path.exists() and path.stat().st_mtime > max(since, now - REFRESH_SECONDS):
        return
    if live := _live(config):
        known = {key: entry for key, entry in stored(path).items() if entry[1] > now - KEEP_SECONDS}
        with contextlib.suppress(OSError):
            write_atomically(path, json.dumps(known | {key: (name, int(now)) for key, name in live.items()}), 0o600)


def known(config: BackupConfig) -> Names:
    """Return the recorded and the present names."""
    return {key: entry[0] for key, entry in stored(config.shared_file(FILE)).items()} | _live(config)


def in_segment(content: bytes, filenode: int) -> str | None:
    """Return the name, without its schema, from the row of pg_class that was inserted for a new file."""
    for found in re.finditer(re.escape(struct.pack("=I", filenode)), content):
        start = max(found.start() - FILENODE_OFFSET, 0)
        row = content[start : start + KIND_OFFSET + 1]
        if (name := re.fullmatch(rb"([^\x00-\x1f]+)\x00+", row[4:68])) and re.fullmatch(b"[pu][rmitS]", row[-2:]):
            return name[1].decode(errors="replace") if row[-1:] in b"rm" else ""
    return None
