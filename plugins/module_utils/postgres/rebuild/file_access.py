# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds files in the data that postgres cannot access, such as a copy that root has made.

pg_rewind would fail on one only after it has begun to change the data directory, and so force a clone.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import pwd
import re
import stat
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from .. import pgdata
from ..gateway import COPY_QUERY_SECONDS, Session
from .clone import links

MOST_NAMED = 5
OPEN_ALL = """
WITH RECURSIVE files (path, isdir) AS (
    VALUES ('.', true)
    UNION ALL
    SELECT path || '/' || name, (pg_stat_file(path || '/' || name, true)).isdir
    FROM files, pg_ls_dir(CASE WHEN isdir THEN path END, true, false) AS name)
SELECT count(pg_read_binary_file(path, 0, 0, true)) FROM files WHERE NOT isdir AND path !~ '/pgsql_tmp|/[.]s[.]PGSQL'
"""


def _allows(seen: os.stat_result, user: pwd.struct_passwd, wanted: int) -> bool:
    shift = 6 if seen.st_uid == user.pw_uid else 3 if seen.st_gid == user.pw_gid else 0
    return seen.st_mode >> shift & wanted == wanted


def _walk(directory: Path, user: pwd.struct_passwd) -> Iterator[Path]:
    # The server creates and removes files meanwhile.
    with contextlib.suppress(OSError), os.scandir(directory) as entries:
        for entry in entries:
            with contextlib.suppress(FileNotFoundError):
                seen = entry.stat(follow_symlinks=False)
                if not _allows(seen, user, 0o7 if stat.S_ISDIR(seen.st_mode) else 0o6):
                    yield Path(entry.path)
                elif stat.S_ISDIR(seen.st_mode):
                    yield from _walk(Path(entry.path), user)


def inaccessible(data: Path, owner: str) -> list[Path]:
    """Return the first few on this node."""
    if not pgdata.has_data(data):
        return []
    version, user = pgdata.data_version(data), pwd.getpwnam(owner)
    tops = [data, data / "pg_wal"] if (data / "pg_wal").is_symlink() else [data]
    tops += [live for target in links(data).values() for live in pgdata.version_directories(target, version)]
    found = (path for top in tops for path in _walk(top, user) if path.name != "lost+found")
    return list(itertools.islice(found, MOST_NAMED))


def unreadable_on(login: Mapping[str, Any]) -> str:
    """Return a file that a server cannot read, relative to its data directory; empty if there is none."""
    with Session(**login) as session:
        try:
            session.ask(OPEN_ALL, seconds=COPY_QUERY_SECONDS)
        except PghaError as error:
            # Without a path, it is a privilege of the role that is missing. The quotes depend on lc_messages.
            named = re.search(r'["\xab\xbb\u201e] ?(?:\./)?(.+?) ?["\xab\xbb\u201c]', error.said or "")
            if getattr(error.__cause__, "pgcode", None) != "42501" or named is None:
                raise
            return named[1]
    return ""


def on_both(login: Mapping[str, Any], data: Path, paths: list[Path]) -> list[Path]:
    """Return those that pg_rewind could not just delete."""
    exists = "SELECT (pg_stat_file(%s, true)).size IS NOT NULL"
    with Session(**login) as session:
        return [
            path
            for path in paths
            if path.is_dir()
            or not path.is_relative_to(data)
            or session.ask(exists, (str(path.relative_to(data)),))[0][0]
        ]
