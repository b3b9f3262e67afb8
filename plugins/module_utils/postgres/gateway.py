# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All connections to PostgreSQL. For the files and offline tools of a stopped server, see ``pgdata``."""

from __future__ import annotations

import contextlib
import select
import threading
import time
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.system.users import acting_as
from . import parse
from .model import History, Lsn, Position
from .rebuild.plan import Source
from .session import options, pinned

SUPERUSER = "postgres"
CONNECT_SECONDS = 3
QUERY_SECONDS = 5.0
COPY_QUERY_SECONDS = 30.0
"""For a clone or rewind: no client waits, and a primary that is checkpointing or has very many tables is slow."""
CHECKPOINT_SECONDS = 600.0
CHUNK_BYTES = 4 * 2**20

# Lets the kernel detect a server that stops responding, which also ends a hung copy.
KEEPALIVE = {
    "connect_timeout": CONNECT_SECONDS,
    "keepalives_idle": 10,
    "keepalives_interval": 5,
    "keepalives_count": 3,
    "tcp_user_timeout": 30000,
}

CATALOG = """
SELECT coalesce((SELECT sum(pg_database_size(oid)) FROM pg_database
                 WHERE has_database_privilege(oid, 'CONNECT')), 0)::bigint AS size_bytes,
       ARRAY(SELECT pg_tablespace_location(oid) FROM pg_tablespace
             WHERE starts_with(pg_tablespace_location(oid), '/')) AS tablespaces
"""


def load_driver() -> Any:
    """Import psycopg2 and return it."""
    try:
        import psycopg2  # noqa: PLC0415  # not yet installed before the first deploy
        import psycopg2.errors  # noqa: PLC0415
        import psycopg2.extensions  # noqa: PLC0415
        import psycopg2.extras  # noqa: PLC0415
    except ImportError as missing:
        raise PghaError(
            "The Python library psycopg2 is not installed on this host.",
            next_step="run the deploy playbook, or install it (python3-psycopg2 on Debian)",
        ) from missing
    return psycopg2


class _Limits(threading.local):
    """The deadline of this thread's query on the monotonic clock, and the timeout it was computed from.

    psycopg2 has one wait callback per process, but pgha-agent queries from several threads with different timeouts.
    """

    deadline: float | None = None
    seconds: float = QUERY_SECONDS


_limits = _Limits()


def _wait(opened: Any) -> None:
    """Wait for psycopg2 with a deadline: a frozen server never closes the connection, and libpq would wait forever."""
    extensions = load_driver().extensions
    while (state := opened.poll()) != extensions.POLL_OK:
        remaining = None if _limits.deadline is None else max(_limits.deadline - time.monotonic(), 0)
        reading, writing = state == extensions.POLL_READ, state == extensions.POLL_WRITE
        place = [opened.fileno()]
        ready = select.select(place if reading else [], place if writing else [], [], remaining)
        if not any(ready):
            raise PghaError("PostgreSQL does not respond.", said=f"no response within {_limits.seconds:g} seconds")


@contextlib.contextmanager
def _limited(seconds: float) -> Iterator[None]:
    """Set a deadline for this thread's queries."""
    before = _limits.deadline, _limits.seconds
    load_driver().extensions.set_wait_callback(_wait)
    _limits.deadline, _limits.seconds = time.monotonic() + seconds, seconds
    try:
        yield
    finally:
        _limits.deadline, _limits.seconds = before


def _connect(parameters: dict[str, Any], unpinned: Collection[str] = ()) -> Any:
    """Open an autocommit connection with the pinned settings. The caller's ``options`` override them.

    :param unpinned: settings to leave alone, because the caller wants to read the server's value.
    """
    superuser = parameters.get("user") == SUPERUSER
    early = pinned(superuser=superuser)
    own = options({name: value for name, value in early.items() if name not in unpinned})
    opened = load_driver().connect(**{**KEEPALIVE, **parameters, "options": f"{own} {parameters.get('options', '')}"})
    if "connection_factory" in parameters:
        # Physical replication runs no transaction.
        return opened
    try:
        opened.set_session(autocommit=True)
        # The server version is known only after connecting.
        late = pinned(opened.server_version // 10000, superuser=superuser).items() - early.items()
        if late:
            opened.cursor().execute("; ".join(f"SET {name} = '{value}'" for name, value in sorted(late)))
    except BaseException:
        opened.close()
        raise
    return opened


@contextlib.contextmanager
def connection(seconds: float, *, owner: str = "", unpinned: Collection[str] = (), **parameters: Any) -> Iterator[Any]:
    """Open a connection with a deadline, because a frozen server blocks a client that has no timeout.

    :param seconds: the timeout for connecting and all queries together.
    :param owner: the operating system user for a socket connection; empty for the current user.
    """
    driver = load_driver()
    opened = None
    try:
        with _limited(seconds):
            with acting_as(owner):
                opened = _connect(parameters, unpinned)
            yield opened
    except driver.OperationalError as refused:
        text = "PostgreSQL cannot be reached." if opened is None else "A PostgreSQL query was interrupted."
        raise PghaError(text, said=str(refused)) from refused
    except driver.Error as failed:
        raise PghaError("PostgreSQL rejected a query.", said=str(failed)) from failed
    finally:
        if opened is not None:
            opened.close()


class Session:
    """A connection that stays open between queries, each of which has its own timeout.

    :param owner: the operating system user for a socket connection; empty for the current user.
    :param patience: the connection timeout in seconds.
    """

    def __init__(self, *, owner: str = "", patience: float = QUERY_SECONDS, **parameters: Any) -> None:
        self._driver = load_driver()
        with acting_as(owner), self._guarded(patience):
            self._opened = self._open({"dbname": "postgres", **parameters})

    def __enter__(self) -> Session:
        return self

    def __exit__(self, *_error: object) -> None:
        self.close()

    def _open(self, parameters: dict[str, Any]) -> Any:
        return _connect(parameters)

    @contextlib.contextmanager
    def _guarded(self, seconds: float) -> Iterator[None]:
        try:
            with _limited(seconds):
                yield
        except self._driver.Error as failed:
            raise PghaError("A PostgreSQL connection or query failed.", said=str(failed).strip()) from failed

    def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = QUERY_SECONDS) -> list[Any]:
        """Run a statement and return its rows."""
        with self._guarded(seconds):
            cursor = self._opened.cursor()
            cursor.execute(statement, values)
            return [] if cursor.description is None else list(cursor.fetchall())

    def run(self, statement: str, *, seconds: float = QUERY_SECONDS) -> list[Any]:
        """The same for a statement without parameters, in which a name may contain a percent sign."""
        return self.ask(statement.replace("%", "%%"), seconds=seconds)

    def fileno(self) -> int:
        """Return the descriptor of the socket."""
        return int(self._opened.fileno())

    def has_pending_input(self) -> bool:
        """Return whether the server has sent unsolicited data, which it does only when it closes the connection."""
        return any(select.select([self._opened], [], [], 0)[0])

    def close(self) -> None:
        """Close the connection."""
        self._opened.close()


class PoolerConsole(Session):
    """A connection to PgBouncer's admin console, which has no settings to pin and rejects startup options."""

    def _open(self, parameters: dict[str, Any]) -> Any:
        opened = self._driver.connect(**{**KEEPALIVE, **parameters})
        opened.set_session(autocommit=True)
        return opened


def ask(
    parameters: Mapping[str, Any], statement: str, values: tuple[Any, ...] = (), *, seconds: float = QUERY_SECONDS
) -> list[Any]:
    """Run one statement in a session of its own, and return its rows."""
    with Session(**parameters) as session:
        return session.ask(statement, values, seconds=seconds)


@contextlib.contextmanager
def _replication(parameters: dict[str, Any], seconds: float = COPY_QUERY_SECONDS) -> Iterator[Any]:
    factory = load_driver().extras.PhysicalReplicationConnection
    with connection(seconds, connection_factory=factory, **parameters) as opened:
        yield opened


def _show(cursor: Any, setting: str) -> str:
    cursor.execute(f"SHOW {setting}")
    return str(cursor.fetchone()[0])


def identify(parameters: dict[str, Any]) -> None:
    """Log in as a standby would."""
    with _replication(parameters, QUERY_SECONDS) as opened:
        opened.cursor().execute("IDENTIFY_SYSTEM")


def source(
    parameters: dict[str, Any], catalog_user: str = "", slot: str = "", seconds: float = COPY_QUERY_SECONDS
) -> Source:
    """Identify the primary over a replication connection, and get its size.

    :param catalog_user: a role that can connect to the database ``postgres``; empty to skip the size.
    :param slot: the replication slot that should retain WAL for the standby; empty for none.
    """
    with _replication(parameters, seconds) as opened:
        cursor = opened.cursor()
        cursor.execute("IDENTIFY_SYSTEM")
        identifier, timeline, position = cursor.fetchone()[:3]
        standby = _show(cursor, "in_hot_standby") == "on"
        names = _show(cursor, "synchronous_standby_names")
        ready = not slot or _read_slot(cursor, slot)[1] is not None
        version = int(opened.server_version) // 10000
        history = History(int(timeline))
        if int(timeline) > 1:
            cursor.execute(f"TIMELINE_HISTORY {int(timeline)}")
            content = cursor.fetchone()[1]
            text = content if isinstance(content, str) else bytes(content).decode()
            history = parse.history(int(timeline), text)
    known: dict[str, Any] = {}
    if catalog_user and not standby:
        row = query({**parameters, "user": catalog_user}, [CATALOG], COPY_QUERY_SECONDS)[0][0]
        known = {"size_bytes": int(row["size_bytes"]), "tablespaces": tuple(sorted(row["tablespaces"]))}
    return Source(not standby, str(identifier), history, Lsn.parse(position), version, names, ready, **known)


def query(parameters: dict[str, Any], statements: list[str], seconds: float) -> list[list[dict[str, Any]]]:
    """Run statements over one connection within a timeout; return the rows of each as dictionaries."""
    limit = options({"statement_timeout": f"{seconds * 1000:.0f}"})
    # These statements only read, and one of them reports whether the server's transactions are read-only.
    unpinned = ("default_transaction_read_only",)
    with connection(seconds, dbname="postgres", options=limit, unpinned=unpinned, **parameters) as opened:
        cursor = opened.cursor(cursor_factory=load_driver().extras.RealDictCursor)
        results = []
        for statement in statements:
            cursor.execute(statement)
            results.append([dict(row) for row in cursor.fetchall()])
        return results


def checkpoint(parameters: dict[str, Any]) -> None:
    """Run a checkpoint, which may take a while.

    Until the first checkpoint after a promotion, the control file has the old timeline, and pg_rewind relies on it.
    """
    ask(parameters, "CHECKPOINT", seconds=CHECKPOINT_SECONDS)


def checkpoint_timeline(parameters: dict[str, Any]) -> int:
    """Return the timeline of the latest checkpoint."""
    return int(ask(parameters, "SELECT timeline_id FROM pg_control_checkpoint()")[0][0])


def flushed(parameters: dict[str, Any]) -> Lsn:
    """Return the position before which a primary's WAL files no longer change."""
    return Lsn.parse(ask(parameters, "SELECT pg_current_wal_flush_lsn()::text")[0][0])


def wal_segments(parameters: dict[str, Any]) -> set[str]:
    """Return the segments in the server's pg_wal, including those that it has preallocated or recycled."""
    statement = "SELECT name FROM pg_ls_dir('pg_wal', true, false) AS name WHERE name ~ '^[0-9A-F]{24}$'"
    return {name for (name,) in ask(parameters, statement, seconds=COPY_QUERY_SECONDS)}


def fetch_wal(parameters: dict[str, Any], name: str, path: Path) -> bool:
    """Copy a complete segment from the server's pg_wal; return False if the server has removed it."""
    statement = "SELECT pg_read_binary_file(%s, %s, %s, true)"
    with Session(**parameters) as session, path.open("wb") as copy:
        # The last, empty read also proves that the file was not recycled during the copy.
        while True:
            chunk = session.ask(statement, (f"pg_wal/{name}", copy.tell(), CHUNK_BYTES), seconds=COPY_QUERY_SECONDS)
            if chunk[0][0] is None or not copy.write(chunk[0][0]):
                return chunk[0][0] is not None


def digests(parameters: dict[str, Any], names: list[str], length: int) -> list[str]:
    """Return the SHA-256 of the first bytes of each WAL file. Files that the server lacks are skipped."""
    statement = "SELECT encode(sha256(pg_read_binary_file(%s, 0, %s, true)), 'hex')"
    with Session(**parameters) as session:
        results = [session.ask(statement, (f"pg_wal/{name}", length))[0][0] for name in names]
    return [str(answer) for answer in results if answer is not None]


def _read_slot(cursor: Any, slot: str) -> tuple[bool, Position | None]:
    """Return whether a slot exists, and from where it retains WAL. One that is unused or invalidated retains none."""
    cursor.execute(f'READ_REPLICATION_SLOT "{slot}"')
    kind, restart_lsn, timeline = cursor.fetchone()
    return kind is not None, Position(int(timeline), Lsn.parse(restart_lsn)) if restart_lsn else None


def ensure_slot(parameters: dict[str, Any], slot: str) -> bool:
    """Ensure a physical slot that retains WAL, recreating one that retains none. Return whether it did not exist."""
    with _replication(parameters) as opened:
        cursor = opened.cursor()
        exists, start = _read_slot(cursor, slot)
        cursor.execute("IDENTIFY_SYSTEM")
        end = Lsn.parse(cursor.fetchone()[2])
    # On 16 and 17, a standby's attempt to stream gives an invalidated slot a position again, but it stays invalid.
    if start and not missing_wal(parameters, start, 1, end):
        return False
    with _replication(parameters) as opened:
        cursor = opened.cursor()
        if exists:
            cursor.execute(f'DROP_REPLICATION_SLOT "{slot}"')
        # The cluster manager creates a missing slot too.
        with contextlib.suppress(load_driver().errors.DuplicateObject):
            cursor.execute(f'CREATE_REPLICATION_SLOT "{slot}" PHYSICAL RESERVE_WAL')
        return not exists


def drop_slot(parameters: dict[str, Any], slot: str) -> None:
    """Drop a physical slot, so that it no longer retains WAL."""
    with _replication(parameters) as opened:
        opened.cursor().execute(f'DROP_REPLICATION_SLOT "{slot}"')


def missing_wal(parameters: dict[str, Any], place: Position, segment_bytes: int, source_position: Lsn) -> str:
    """Request the first WAL that a standby would need; return the primary's error, or "" if it still has that WAL."""
    first = place.lsn.segment_start(segment_bytes)
    if not first < source_position:
        return ""
    driver = load_driver()
    with _replication(parameters) as opened:
        # The loop below has its own deadline.
        driver.extensions.set_wait_callback(None)
        cursor = opened.cursor()
        deadline = time.monotonic() + QUERY_SECONDS
        try:
            cursor.start_replication(
                slot_type=driver.extras.REPLICATION_PHYSICAL, start_lsn=str(first), timeline=place.timeline
            )
            while cursor.read_message() is None:
                remaining = deadline - time.monotonic()
                if remaining <= 0 or not any(select.select([opened], [], [], remaining)):
                    raise PghaError("The primary sent no WAL.", said=f"nothing within {QUERY_SECONDS:g} seconds")
        except driver.errors.UndefinedFile as removed:
            # Only this SQLSTATE proves that the WAL is gone, in any locale. A broken connection proves nothing.
            return str(removed).strip()
    return ""
