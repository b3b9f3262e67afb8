# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The deploy record: fingerprints of what a deploy left on a host, and their comparison with the current state.

A deploy checks about a hundred items with one task each, and usually changes none. So it records the state at its end,
and the next deploy runs only the phases whose inputs or state differ. A difference that belongs to no particular
phase, even one that is unrelated to the cluster, causes a full deploy.
"""

from __future__ import annotations

import hashlib
import os
import stat
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .phases import PHASES, STATE, VARIABLES, needed, ordered

REWRITTEN = "/etc/resolv.conf"
"""Some DHCP clients rewrite this file with the same content at every lease renewal."""
MAX_HASHED_BYTES = 1 << 20
"""A larger file is not a configuration file, and is compared by size and ctime."""
MAX_AGE_SECONDS = 7 * 86400.0
"""Bounds the delay in noticing what changes with time alone, such as a certificate that expires."""
MAX_LISTED = 3

# Stored keys.
SERVICES, PRIVILEGES, CIB_PREFIX = "services", "the rights in PostgreSQL", "the cluster's "


def digest(content: bytes) -> str:
    """Return a short hash."""
    return hashlib.sha256(content).hexdigest()[:24]


def _walk(top: Path) -> Iterator[Path]:
    """Yield a path and everything below it, without following symbolic links."""
    yield top
    if top.is_dir() and not top.is_symlink():
        for directory, below, files in os.walk(top):
            yield from (Path(directory, name) for name in (*below, *files))


def _fingerprint(path: Path) -> str:
    """Return the fingerprint of a file: mode, owner, a hash of its content, and its ctime.

    The ctime matters because a daemon may have read content that was reverted since. It is omitted for files in
    ``/proc``, which have size 0 and a changing ctime.
    """
    seen = path.lstat()
    if stat.S_ISLNK(seen.st_mode):
        return f"link {path.readlink()}"
    if not stat.S_ISREG(seen.st_mode):
        return f"{seen.st_mode:o} {seen.st_uid} {seen.st_gid}"
    since = seen.st_ctime_ns if seen.st_size and str(path) != REWRITTEN else 0
    content = digest(path.read_bytes()) if seen.st_size < MAX_HASHED_BYTES else seen.st_size
    return f"{seen.st_mode:o} {seen.st_uid} {seen.st_gid} {content} {since}"


def files(trees: Iterable[str]) -> dict[str, str]:
    """Return the fingerprint of each file and directory; one that disappears during the scan is omitted."""
    traces = {}
    for top in trees:
        for path in _walk(Path(top)):
            try:
                traces[str(path)] = _fingerprint(path)
            except FileNotFoundError:
                continue
    return traces


def _label(key: str) -> str:
    """Return the name of a fingerprint in messages."""
    if key.startswith(CIB_PREFIX):
        return f"CIB {key.removeprefix(CIB_PREFIX)}"
    return "PostgreSQL privileges" if key == PRIVILEGES else key


def _listed(names: Sequence[str]) -> str:
    several = [f"and {len(names) - MAX_LISTED} more"] if len(names) > MAX_LISTED else []
    return ", ".join([*names[:MAX_LISTED], *several])


def _changed(before: Mapping[str, str], after: Mapping[str, str]) -> list[str]:
    return sorted(name for name in {*before, *after} if before.get(name) != after.get(name))


def _why_all(record: Mapping[str, Any], now: Mapping[str, Any]) -> str:
    """Return why the record cannot be compared in detail."""
    if not record:
        return "no completed deploy is recorded"
    if record.get("asked") != now["asked"]:
        return "the inventory or the collection has changed since the last deploy"
    # A record from the future, after the clock was set back, is not trusted either.
    if not 0 <= now["at"] - record["at"] < MAX_AGE_SECONDS:
        return "the last full deploy was more than a week ago"
    return ""


def compare(record: Mapping[str, Any], now: Mapping[str, Any]) -> tuple[list[str], list[str]]:
    """Return the differences, and the phases that they need. There are none if a deploy would change nothing.

    :param record: ``asked``, a hash of the collection; ``inputs``, one of each variable; ``at``, the time of the last
        full deploy; ``traces``, the fingerprints.
    :param now: the same for the current state.
    """
    if reason := _why_all(record, now):
        return [reason], list(PHASES)
    variables = _changed(record.get("inputs", {}), now.get("inputs", {}))
    left, found = record["traces"], now["traces"]
    # With one disk that moves, PostgreSQL runs on only one node at a time.
    moved = not (left.get(PRIVILEGES) and found.get(PRIVILEGES))
    state = [name for name in _changed(left, found) if name != SERVICES and (name != PRIVILEGES or not moved)]
    ended = sorted({*left.get(SERVICES, "").split()} - {*found[SERVICES].split()})
    reasons = [f"changed in the inventory: {_listed(variables)}"] if variables else []
    reasons += [f"{name} is not running" for name in ended]
    reasons += [f"changed since the last deploy: {_listed(list(map(_label, state)))}"] if state else []
    return reasons, ordered([*needed(variables, VARIABLES), *needed([*state, *ended], STATE)])
