# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy has left on a server, and whether it is still so.

A deploy looks at some hundred things, each with a task of its own, and on most runs all of them are as they should be.
What it left is recorded at its end: the next one that is asked for the same, and finds the same there, would change
nothing. Anything else, also a change that has nothing to do with the cluster, has it look at everything again.

This module util is private to the collection.
"""

from __future__ import annotations

import hashlib
import os
import stat
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from . import host
from .errors import PghaError
from .runner import Runner

PASSING = "last-lrm-refresh"
"""A property in which pacemaker notes that somebody cleaned up after a failure."""
REWRITTEN = "/etc/resolv.conf"
"""By some clients of DHCP each time that an address is renewed, with the same content."""
READ = 1 << 20
"""Bytes. A larger file is no setting, and has its size and its time."""
LASTS = 7 * 86400.0
"""Seconds. What changes by itself, such as a certificate that comes to its end, is seen when they are over."""
SHOWN = 3
SECONDS = 30.0

SERVICES, GRANTED = "services", "the rights in PostgreSQL"
RIGHTS = """
SELECT r FROM pg_authid r WHERE rolname LIKE 'pgha%' ORDER BY oid;
SELECT m.roleid, m.member FROM pg_auth_members m JOIN pg_authid r ON r.oid = m.member WHERE rolname LIKE 'pgha%'
ORDER BY 1, 2;
SELECT oid, proacl FROM pg_proc WHERE proacl IS NOT NULL ORDER BY oid;
"""


def _digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:24]


def _found(top: Path) -> Iterator[Path]:
    """Go through a file, or a directory with all that is in it; what is behind a link belongs to somebody else."""
    yield top
    if top.is_dir() and not top.is_symlink():
        for directory, below, files in os.walk(top):
            yield from (Path(directory, name) for name in (*below, *files))


def _trace(path: Path) -> str:
    """Return whose a file is, who may use it, a digest of what it holds, and when it became so.

    A daemon may have read what it held in between. What the kernel shows as a file has no size, and is always new.
    """
    seen = path.lstat()
    if stat.S_ISLNK(seen.st_mode):
        return f"link {path.readlink()}"
    if not stat.S_ISREG(seen.st_mode):
        return f"{seen.st_mode:o} {seen.st_uid} {seen.st_gid}"
    since = seen.st_ctime_ns if seen.st_size and str(path) != REWRITTEN else 0
    content = _digest(path.read_bytes()) if seen.st_size < READ else seen.st_size
    return f"{seen.st_mode:o} {seen.st_uid} {seen.st_gid} {content} {since}"


def files(trees: Iterable[str]) -> dict[str, str]:
    """Return a trace of each file and directory there is; what goes while it is looked at has none."""
    traces = {}
    for top in trees:
        for path in _found(Path(top)):
            try:
                traces[str(path)] = _trace(path)
            except FileNotFoundError:
                continue
    return traces


def _answer(runner: Runner, argv: Sequence[str], stdin: str | None = None) -> str:
    """Return what a program says; nothing where it is not installed, or has nobody to ask."""
    if not any(Path(directory, argv[0]).exists() for directory in os.get_exec_path()):
        return ""
    try:
        done = runner(argv, timeout=SECONDS, stdin=stdin)
    except PghaError:
        # It hangs. That is a difference at any time, and no reason to fail.
        return f"no answer at {time.time()}"
    return done.stdout if done.rc == 0 else ""


def _setup(text: str) -> dict[str, str]:
    """Return a digest of each part of pacemaker's configuration.

    But for what it records of the servers, which changes with each failover.
    """
    try:
        parts = [*ET.fromstring(text).iterfind("configuration/*")] if text else []
    except ET.ParseError:
        return {"the cluster's configuration": text}
    found = {}
    for part in parts:
        for holder in part.iter("cluster_property_set"):
            for passing in holder.findall(f"nvpair[@name='{PASSING}']"):
                holder.remove(passing)
        for element in part.iter():
            # Between two tags stands what the one that is gone has left.
            element.text = element.tail = None
        if part.tag != "nodes":
            found[f"the cluster's {part.tag}"] = _digest(ET.tostring(part))
    return found


def traces(runner: Runner, trees: Iterable[str], port: int, session_options: str = "") -> dict[str, str]:
    """Return what can be seen of a deploy on this server, by names for a person.

    :param port: of PostgreSQL, which is asked for the rights of the cluster's own roles.
    :param session_options: PGOPTIONS for that query.
    """
    as_postgres = ("runuser", "-u", "postgres", "--", "env", f"PGOPTIONS={session_options}")
    psql = (*as_postgres, "psql", "-XqAtp", str(port), "-v", "ON_ERROR_STOP=1", "postgres")
    rights = _answer(runner, psql, RIGHTS)
    return {
        **files(trees),
        **_setup(_answer(runner, ("cibadmin", "--query"))),
        SERVICES: " ".join(host.running(_answer(runner, host.SHOW_SERVICES))),
        GRANTED: _digest(rights.encode()) if rights else "",
    }


def differences(record: Mapping[str, Any], now: Mapping[str, Any]) -> list[str]:
    """Return why a deploy has to look at everything; nothing where it would change nothing.

    :param record: C(asked), a digest of what the last deploy was asked for; C(at), its time; C(traces).
    :param now: the same of now.
    """
    if not record:
        return ["no complete deploy is on record"]
    if record.get("asked") != now["asked"]:
        return ["the inventory, or this collection, is not that of the last deploy"]
    # A clock that was put back is no proof either.
    if not 0 <= now["at"] - record["at"] < LASTS:
        return ["the last look at everything is a week old"]
    left, found = record["traces"], now["traces"]
    # On a disk that moves PostgreSQL answers on one server at a time.
    moved = not (left.get(GRANTED) and found.get(GRANTED))
    other = sorted(name for name in {*left, *found} - {SERVICES} if left.get(name) != found.get(name))
    other = [name for name in other if name != GRANTED or not moved]
    ended = sorted({*left.get(SERVICES, "").split()} - {*found[SERVICES].split()})
    several = [f"and {len(other) - SHOWN} more"] if len(other) > SHOWN else []
    return [f"{name} does not run" for name in ended] + (
        [f"not as the last deploy left it: {', '.join(other[:SHOWN] + several)}"] if other else []
    )
