# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a repository holds: backups, timelines and WAL files, and whether they reach a position without a gap.

Pure.
"""

from __future__ import annotations

import collections
import json
import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any

from ..common.errors import ParseError, PghaError
from ..postgres.model import History, Lsn, Position
from ..postgres.wal.wal_files import segment_on, start_of

SEGMENT_SIZES = tuple(2**power for power in (24, *range(20, 24), *range(25, 31)))
"""The default first."""
NO_STANZA = (1, 3)
READABLE = (0, 2)
"""Status codes of ``pgbackrest info``."""


@dataclass(frozen=True)
class BackupSet:
    """One backup.

    :ivar finished: Unix time, rounded down.
    :ivar size: of the database, in bytes.
    :ivar damaged: it has pages with bad checksums.
    """

    label: str
    finished: int
    timeline: int
    start: Lsn
    stop: Lsn
    size: int
    segment_bytes: int
    damaged: bool = False


@dataclass(frozen=True)
class Catalog:
    """The backups of one major version of the database, oldest first.

    :ivar archive_id: the directory of its WAL, such as ``17-2``; empty if the repository does not know that version.
    """

    archive_id: str = ""
    system_identifier: str = ""
    backups: tuple[BackupSet, ...] = ()


def _backup_set(one: Mapping[str, Any]) -> BackupSet:
    first, start = one["archive"]["start"], Lsn.parse(one["lsn"]["start"])
    return BackupSet(
        label=one["label"],
        finished=one["timestamp"]["stop"],
        timeline=int(first[:8], 16),
        start=start,
        stop=Lsn.parse(one["lsn"]["stop"]),
        size=one["info"]["size"],
        # pgBackRest does not report it, and a repository host has no pg_control.
        segment_bytes=next(size for size in SEGMENT_SIZES if start.file_name(size) == first[8:]),
        damaged=bool(one.get("error")),
    )


def parse_info(text: str, version: int | None = None) -> Catalog:
    """Read ``pgbackrest info --output=json`` for one stanza.

    :param version: the major version; None for the current one.
    :raises PghaError: the repository cannot be read.
    """
    try:
        (stanza,) = json.loads(text)
        status = stanza["repo"][0]["status"] if stanza.get("repo") else stanza["status"]
        if status["code"] in NO_STANZA:
            return Catalog()
        if status["code"] not in READABLE:
            raise PghaError("The backup repository cannot be read.", said=status["message"])
        known = [one for one in stanza["db"] if version is None or one["version"] == str(version)]
        if not known:
            return Catalog()
        database = max(known, key=lambda one: one["id"])
        own = [one for one in stanza["backup"] if one["database"]["id"] == database["id"] and one["archive"]["start"]]
        return Catalog(
            f"{database['version']}-{database['id']}", str(database["system-id"]), tuple(map(_backup_set, own))
        )
    except (ValueError, KeyError, TypeError, StopIteration) as error:
        raise ParseError(
            "The output of pgbackrest info is not understood", where=repr(error), said=text[:500]
        ) from None


def tablespaces_in(manifest: str) -> dict[str, int]:
    """Return the tablespace directories in a backup's manifest, each with the bytes of its files."""
    sizes = collections.Counter[str]()
    for oid, size in re.findall(r'^pg_tblspc/(\d+)/.*=\{.*"size":(\d+)', manifest, re.MULTILINE):
        sizes[oid] += int(size)
    return {path: sizes[oid] for oid, path in tablespace_links(manifest).items()}


def databases_in(manifest: str) -> dict[str, tuple[int, int]]:
    """Return the OID and the bytes of each database in a backup's manifest, by its name."""
    sizes = collections.Counter[str]()
    for oid, size in re.findall(r'(?m)^(?:pg_data/base|pg_tblspc/\d+/[^/]+)/(\d+)/.*=\{.*"size":(\d+)', manifest):
        sizes[oid] += int(size)
    return {name: (int(oid), sizes[oid]) for name, oid in re.findall(r'(?m)^(.+)=\{"db-id":(\d+)', manifest)}


def tablespace_links(manifest: str) -> dict[str, str]:
    """Return the directory of each tablespace in a backup's manifest, by its OID."""
    targets = re.findall(r"^pg_tblspc/(\d+)=(\{.*\})$", manifest, re.MULTILINE)
    return {oid: target["path"] for oid, text in targets if "path" in (target := json.loads(text))}


def is_on(history: History, segment: str, segment_bytes: int) -> bool:
    """Return whether recovery along a history reads a segment."""
    return segment_on(history, start_of(segment, segment_bytes), segment_bytes) == segment


@dataclass(frozen=True)
class Reach:
    """How far a backup can be recovered along one history.

    :ivar last: the start of the last segment before the first gap, or before the end of the archive.
    :ivar gap: what is missing; empty if nothing is.
    """

    last: Lsn
    gap: str = ""


def reach(backup: BackupSet, history: History, segments: Collection[str]) -> Reach:
    """Follow the archived segments from the start of a backup."""
    size = backup.segment_bytes
    position = backup.start.segment_start(size)
    if not history.contains(Position(backup.timeline, backup.stop)):
        return Reach(position, f"timeline {history.timeline} branched off before the end of {backup.label}")
    end = max([Lsn(backup.stop.value - 1), *(start_of(one, size) for one in segments if is_on(history, one, size))])
    while position <= end:
        if (name := segment_on(history, position, size)) not in segments:
            return Reach(Lsn(position.value - size), f"the WAL file {name} is missing from the archive")
        position = Lsn(position.value + size)
    return Reach(end.segment_start(size))
