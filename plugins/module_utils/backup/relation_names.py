# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the table that a file in the WAL belonged to. The catalog forgets a dropped one, so names are recorded."""

from __future__ import annotations

import contextlib
import json
import re
import struct
import time
from typing import Any, NamedTuple

from ..common.errors import PghaError
from ..common.files import write_atomically
from ..postgres.contents import verification
from ..postgres.gateway import Session
from ..runtime.records import stored
from .config import BackupConfig

FILE = "relations.json"
REFRESH_SECONDS, KEEP_SECONDS, QUERY_SECONDS = 3600, 90 * 86400, 60
FIRST_OWN_OID = 16384
RELATIONS = f"""
SELECT pg_relation_filenode(oid),
    CASE WHEN relkind IN ('r', 'm', 'p') AND oid >= {FIRST_OWN_OID} THEN oid::regclass::text ELSE '' END,
    oid, coalesce(nullif(pg_partition_root(oid)::oid, oid), 0), relkind = 'p'
FROM pg_class WHERE relpersistence <> 't'
"""
SCHEMAS = "SELECT oid, quote_ident(nspname) FROM pg_namespace"
OFFSETS = """
SELECT attname, (sum(attlen) OVER (ORDER BY attnum) - attlen)::int
FROM pg_attribute WHERE attrelid = 'pg_class'::regclass AND attnum > 0
"""
"""Where each column begins in a row of pg_class. Those that are read here have no padding before them."""
NAME_BYTES = 64
_NAME = re.compile(rb"([^\x00-\x1f]+)\x00+")


class Named(NamedTuple):
    """A database, a schema or a relation.

    :ivar name: empty for an index, a catalog and the like.
    :ivar root: the OID of the table of which it is a partition.
    :ivar live: it exists now.
    """

    name: str
    oid: int = 0
    root: int = 0
    partitioned: bool = False
    live: bool = False


Names = dict[str, Named]
"""By ``<database OID>``, ``<database OID>:<schema OID>``, and ``<database OID>/<filenode or OID>``."""


def _live(config: BackupConfig) -> Names:
    names: Names = {}
    with contextlib.suppress(PghaError), Session(**config.instance.login()) as session:
        for number, database in session.ask(verification.DATABASES.replace("SELECT", "SELECT oid,")):
            names[str(number)] = Named(database)
            with contextlib.suppress(PghaError), Session(**config.instance.login(), dbname=database) as inner:
                names |= {f"{number}:{oid}": Named(name) for oid, name in inner.ask(SCHEMAS)}
                rows = inner.ask(RELATIONS, seconds=QUERY_SECONDS)
                relations = [(file, Named(*row)._replace(live=True)) for file, *row in rows]
                # A table's first file has the number of its OID.
                names |= {f"{number}/{named.oid}": named for _file, named in relations}
                names |= {f"{number}/{file}": named for file, named in relations if file}
    return names


def record(config: BackupConfig, since: float = 0.0) -> None:
    """Add the present names, unless that was done in the last hour and after a moment."""
    path, now = config.shared_file(FILE), time.time()
    if path.exists() and path.stat().st_mtime > max(since, now - REFRESH_SECONDS):
        return
    if live := _live(config):
        entries: dict[str, Any] = {key: entry for key, entry in stored(path).items() if entry[1] > now - KEEP_SECONDS}
        entries |= {key: (one.name, int(now), one.oid, one.root, one.partitioned) for key, one in live.items()}
        with contextlib.suppress(OSError):
            write_atomically(path, json.dumps(entries), 0o600)


def known(config: BackupConfig) -> Names:
    """Return the recorded and the present names."""
    recorded = stored(config.shared_file(FILE)).items()
    return {key: Named(name, *more) for key, (name, _time, *more) in recorded} | _live(config)


def offsets(config: BackupConfig) -> dict[str, int]:
    """Return the layout of pg_class; empty if PostgreSQL does not run."""
    with contextlib.suppress(PghaError), Session(**config.instance.login()) as session:
        return dict(session.ask(OFFSETS))
    return {}


def relation_in(wal: bytes, file: str, layout: dict[str, int], names: Names) -> Named | None:
    """Read the row of pg_class that was written for a new file. A rewrite's table is ``pg_temp_<its OID>``."""
    database, filenode = file.split("/")
    for found in re.finditer(re.escape(struct.pack("=I", int(filenode))), wal) if layout else ():
        start = max(found.start() - layout["relfilenode"], 0)
        row = wal[start : start + layout["relkind"] + 1]
        name = _NAME.fullmatch(row[layout["relname"] :][:NAME_BYTES])
        if name and re.fullmatch(b"[pu][rmitS]", row[layout["relpersistence"] :]):
            oid, schema = (struct.unpack_from("=I", row, layout[column])[0] for column in ("oid", "relnamespace"))
            if row[-1:] not in b"rm" or oid < FIRST_OWN_OID:
                return Named("", oid)
            text = name[1].decode(errors="replace")
            text = text if re.fullmatch("[a-z_][a-z0-9_]*", text) else '"' + text.replace('"', '""') + '"'
            within = names.get(f"{database}:{schema}")
            return Named(f"{within.name}.{text}" if within else text, oid)
    return None


def database_in(wal: bytes, oid: int) -> Named | None:
    """Read the row of pg_database, which begins with the OID and the name."""
    for found in re.finditer(re.escape(struct.pack("=I", oid)), wal):
        if name := _NAME.fullmatch(wal[found.end() : found.end() + NAME_BYTES]):
            return Named(name[1].decode(errors="replace"))
    return None
