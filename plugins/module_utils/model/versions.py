# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tested versions of PostgreSQL and of the tools whose output is parsed, and what differs between versions.

Other code compares a version only with a name from here. A query that reads a renamed column takes the row as JSON
instead, and so needs no version.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

Version = tuple[int, ...]
RELEASED = (15, 16, 17, 18)
"""The major versions of PostgreSQL that `make test-all` covers."""
PRERELEASE = 19
"""Only its release candidate was tested."""


class Since:
    """The first version with each behaviour. A plain number is a major version of PostgreSQL."""

    DATABASE_COLLATION_VERSION = 15
    MOVE_SOURCE = 15

    FOREIGN_TRUNCATE_TRIGGERS = 16
    REWIND_READS_REACHED_TIMELINE = 16
    RUN_AS_OWNER = 16
    UPGRADE_COPIES_LOCALE = 16

    EVENT_TRIGGERS_SETTING = 17
    FAILOVER_SLOTS = 17
    TRANSACTION_TIMEOUT = 17
    UPGRADE_KEEPS_LOGICAL_SLOTS = 17
    UPGRADE_KEEPS_SUBSCRIPTIONS = 17

    AUTOVACUUM_WORKER_SLOTS = 18
    CHECKSUMS_BY_DEFAULT = 18
    ORIGINS_SETTING = 18
    TEXT_FOLDED_BY_PROVIDER = 18
    UPGRADE_KEEPS_STATISTICS = 18

    DECODING_ON_DEMAND = 19
    DOUBLED_LOCKS = 19
    NO_RADIUS = 19
    RAW_PARSE_LOG = 19
    TRIGRAMS_AND_PHONETICS_CHANGED = 19

    PGBACKREST_REFUSES_BAD_PAGES = (2, 60)
    PGBOUNCER_SHOWS_STATE = (1, 19)
    PGBOUNCER_AUTH_DBNAME = (1, 20)
    PGBOUNCER_TRACKS_STATEMENTS = (1, 21)
    PGPOOL_SOCKET_DIRECTORIES = (4, 4)


BUFFER_PIN_EVENTS = ("BufferPin", "BufferCleanup")
"""The wait event of a process that needs a pinned buffer, before 19 and since."""
COLUMN_VERSION_OPTION = "pg_attver"
"""Minor releases since 17.12 give it to each column. An earlier pg_dump, as of 18.6, dumps it as if it could be set."""
PGBACKREST_FOR = {16: (2, 46), 17: (2, 53, 1), 18: (2, 55), 19: (2, 59, 2)}
"""The first pgBackRest that knows each major version."""
PATRONI_FOR = {16: (4, 0), 17: (4, 0), 18: (4, 0, 7)}
"""Debian 12's Patroni has run only with 15."""


class Tool(NamedTuple):
    """A program, and the oldest and the newest series that were tested."""

    name: str
    oldest: Version
    newest: Version


TOOLS = {
    "corosync": Tool("Corosync", (3, 1), (3, 1)),
    "crmsh": Tool("crmsh", (4, 4), (5, 0)),
    "drbd-utils": Tool("drbd-utils", (9, 22), (9, 22)),
    "etcd-server": Tool("etcd", (3, 4), (3, 5)),
    "haproxy": Tool("HAProxy", (2, 6), (3, 2)),
    "pacemaker": Tool("Pacemaker", (2, 1), (3, 0)),
    "patroni": Tool("Patroni", (3, 0), (4, 0)),
    "pgbackrest": Tool("pgBackRest", (2, 45), (2, 60)),
    "pgbouncer": Tool("PgBouncer", (1, 18), (1, 26)),
    "pgpool2": Tool("Pgpool-II", (4, 3), (4, 7)),
    "zookeeper": Tool("ZooKeeper", (3, 8), (3, 9)),
}
"""By the name of the package."""


def numbers(text: str) -> Version:
    """Return the first dotted version in a text; empty if there is none."""
    found = re.search(r"\d+(\.\d+)+", text)
    return tuple(map(int, found[0].split("."))) if found else ()


def dotted(version: Version) -> str:
    """Return a version as it is written."""
    return ".".join(map(str, version))


def has(version: object, behaviour: str) -> bool:
    """Return whether a major version, or a tool's version as a list, has a behaviour of :class:`Since`. For Jinja."""
    first = getattr(Since, behaviour)
    return bool((tuple(version) if isinstance(version, list | tuple) else int(str(version) or 0)) >= first)


def decodes(version: int, wal_level: str) -> bool:
    """Return whether a server with this setting can have logical replication slots."""
    return wal_level == "logical" or (version >= Since.DECODING_ON_DEMAND and wal_level != "minimal")


def untested(postgresql: int, tools: Mapping[str, Version]) -> Iterator[str]:
    """Yield a warning for each version that no test covers.

    :param postgresql: 0 for the distribution's own.
    :param tools: by package; empty if the version is not known.
    """
    advice = "Try it on a cluster without production data first."
    if postgresql and postgresql not in RELEASED:
        state = "was tested only as a release candidate" if postgresql == PRERELEASE else "is untested"
        yield f"PostgreSQL {postgresql} {state}: pgha.cluster supports {RELEASED[0]} to {RELEASED[-1]}. {advice}"
    for package, version in tools.items():
        name, oldest, newest = TOOLS[package]
        covered = f"the tests of pgha.cluster cover {dotted(oldest)} to {dotted(newest)}"
        if not version:
            yield f"The version of {name} is unknown until apt has the package lists, and may be untested: {covered}."
        elif not oldest <= version[:2] <= newest:
            yield f"{name} {dotted(version)} is untested: {covered}. {advice}"
    if (own := tools.get("patroni")) and own < (tested := PATRONI_FOR.get(postgresql, ())):
        yield f"Patroni {dotted(own)} is untested with PostgreSQL {postgresql}: use {dotted(tested)} or later. {advice}"


def obstacle(postgresql: int, tools: Mapping[str, Version]) -> str:
    """Return why these versions cannot work together; empty if nothing is known against them."""
    if (own := tools.get("pgbackrest")) and own < (needed := PGBACKREST_FOR.get(postgresql, ())):
        return (
            f"pgBackRest {dotted(own)} can neither archive nor back up PostgreSQL {postgresql}. Install "
            f"{dotted(needed)} or later on the nodes and the repository host."
        )
    return ""
