# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The subscription and the replication slot of one database, and markers that travel through them.

A slot is created only together with its subscription. A new one for an old subscription would hide a gap.
"""

from __future__ import annotations

import hashlib
import time
import uuid
from collections.abc import Callable
from typing import NamedTuple

from ..common.errors import PghaError
from ..common.wait import wait_until
from ..model.move import ROLE
from ..model.versions import Since
from ..postgres.conninfo import connection_string
from ..postgres.session import COPY, without_transaction_timeout
from . import gate
from .side import LONG_SECONDS, SECONDS, Side

SLOT_PREFIX = "pghamove_"
"""Not that of our standbys' slots: a switchover or an upgrade must warn that it would lose this one."""
ROLE_SETTINGS = {
    **COPY,
    # A subscriber that has lost power holds the slot for this long, and a slow one must answer within it.
    "wal_sender_timeout": "3min",
    **dict.fromkeys(("statement_timeout", "lock_timeout", "idle_in_transaction_session_timeout"), "0"),
    "idle_session_timeout": "0",
    "default_transaction_read_only": "off",
    "role": "none",
    "lc_monetary": "C",
}
"""For the WAL senders and apply workers, which take no options."""
SUBSCRIPTION = f"""
SELECT s.oid, subenabled, subconninfo,
    (SELECT extract(epoch FROM now() - last_msg_send_time)::float8 FROM pg_stat_subscription
     WHERE subid = s.oid AND relid IS NULL AND received_lsn IS NOT NULL LIMIT 1),
    (SELECT sum(value::bigint)::bigint FROM pg_stat_subscription_stats AS stats, jsonb_each_text(to_jsonb(stats))
     WHERE subid = s.oid AND key ~ '_error_count$')
FROM pg_subscription AS s JOIN pg_database AS d ON d.oid = subdbid WHERE subname = '{ROLE}' AND datname = %s"""
SLOT = """
SELECT wal_status = 'lost' OR to_jsonb(s) ->> 'invalidation_reason' IS NOT NULL OR restart_lsn IS NULL, active,
    (pg_current_wal_lsn() - confirmed_flush_lsn)::bigint,
    (SELECT extract(epoch FROM replay_lag)::float8 FROM pg_stat_replication WHERE pid = active_pid)
FROM pg_replication_slots AS s WHERE slot_name = %s"""
OWN_SLOTS = "FROM pg_replication_slots WHERE database = %s AND (slot_name = %s OR slot_name ~ %s)"
MARK = f"DELETE FROM {ROLE}.marker; INSERT INTO {ROLE}.marker VALUES (%s)"
CHECK_SECONDS, ERRORS = 1.0, 5
"""After this many errors of its workers, a wait for a subscription ends."""


class Subscription(NamedTuple):
    """A subscription.

    :ivar behind: the age of the last message that its worker has read; None if that is not connected.
    """

    oid: int
    enabled: bool
    conninfo: str
    behind: float | None
    errors: int


class Slot(NamedTuple):
    """A replication slot."""

    lost: bool
    active: bool
    lag_bytes: int | None
    lag_seconds: float | None


def slot_name(database: str) -> str:
    """Return the name of a database's slot."""
    return SLOT_PREFIX + hashlib.sha256(database.encode()).hexdigest()[:12]


def subscription(copy: Side, database: str) -> Subscription | None:
    """Return it, if it exists."""
    return next((Subscription(*row) for row in copy.ask(SUBSCRIPTION, database)), None)


def slot(source: Side, database: str) -> Slot | None:
    """Return it, if it exists."""
    return next((Slot(*row) for row in source.ask(SLOT, slot_name(database))), None)


def damage(source: Side, copy: Side, database: str) -> str:
    """Return why the stream cannot continue without a gap; empty if nothing says so."""
    found, kept = subscription(copy, database), slot(source, database)
    if not found or not found.enabled:
        return f"the subscription of {database} on {copy.name} is {'disabled' if found else 'missing'}"
    if not kept:
        return f"{source.name} has lost the replication slot of {database}, as in a failover"
    if kept.lost:
        return f"the replication slot of {database} on {source.name} has exceeded max_slot_wal_keep_size"
    return f"the last comparison of {database} has found differences" if database in copy.record.different else ""


def prepare_role(side: Side) -> None:
    """Exempt replication from the timeouts that the application or the cluster has set."""
    settings = ROLE_SETTINGS | without_transaction_timeout(side.version)
    side.ask("; ".join(f"ALTER ROLE {ROLE} SET {name} = '{value}'" for name, value in settings.items()))


def address_of(source: Side, database: str) -> str:
    """Return the connection string of a subscription."""
    return connection_string({**source.address, "dbname": database})


def subscribe(source: Side, copy: Side, database: str, *, copy_data: bool) -> None:
    """Create a new slot, and a subscription that is disabled."""
    unsubscribe(copy, database)
    drop_slots(source, database, copy.identifier)
    failover = ", false, false, true" if source.version >= Since.FAILOVER_SLOTS else ""
    create = f"SELECT FROM pg_create_logical_replication_slot(%s, 'pgoutput'{failover})"
    # It waits for the transactions that are running.
    source.ask(create, slot_name(database), database=database, seconds=LONG_SECONDS)
    # With asynchronous commits, a failover of the subscriber would skip rows.
    chosen = f"create_slot = false, enabled = false, copy_data = {copy_data}, streaming = on, synchronous_commit = on"
    if copy.version >= Since.RUN_AS_OWNER:
        chosen += ", run_as_owner = true"
    if min(source.version, copy.version) >= Since.FAILOVER_SLOTS:
        chosen += ", failover = true"
    try:
        publications = ", ".join(gate.publications(source, database))
        create = f"CREATE SUBSCRIPTION {ROLE} CONNECTION %s PUBLICATION {publications} WITH (slot_name = %s, {chosen})"
        copy.ask(create, address_of(source, database), slot_name(database), database=database)
    except PghaError as failed:
        drop_slots(source, database, copy.identifier)
        raise PghaError(
            f"{copy.name} cannot subscribe to {database} on {source.name}.",
            said=failed.said,
            next_step=f"let each side connect to the other's port; see also the key networks of {source.name}'s peer",
        ) from failed


def enable(copy: Side, database: str) -> None:
    """Start a subscription."""
    copy.ask(f"ALTER SUBSCRIPTION {ROLE} ENABLE", database=database)


def disable(copy: Side, database: str) -> None:
    """Stop a subscription, and wait until its workers are gone. An idle worker would take a second to notice."""
    if not (found := subscription(copy, database)):
        return
    copy.ask(f"ALTER SUBSCRIPTION {ROLE} DISABLE", database=database)
    ending = "SELECT pg_terminate_backend(pid) FROM pg_stat_subscription WHERE subid = %s AND pid IS NOT NULL"
    wait_until(lambda: not copy.ask(ending, found.oid), time.monotonic() + SECONDS, "the apply worker has stopped")


def unsubscribe(copy: Side, database: str) -> None:
    """Drop a subscription without a connection to its publisher."""
    if subscription(copy, database):
        disable(copy, database)
        copy.ask(f"ALTER SUBSCRIPTION {ROLE} SET (slot_name = NONE)", database=database)
        # Otherwise it would connect to drop the slots of tables that are being copied.
        copy.ask(f"ALTER SUBSCRIPTION {ROLE} CONNECTION 'host=/nonexistent'", database=database)
        copy.ask(f"DROP SUBSCRIPTION {ROLE}", database=database)


def drop_slots(source: Side, database: str, subscriber: str) -> None:
    """Drop the slot, and those of tables that the subscriber with this system identifier was copying."""
    values = (database, slot_name(database), f"^pg_[0-9]+_sync_[0-9]+_{subscriber}$")
    ending = f"SELECT pg_terminate_backend(active_pid) {OWN_SLOTS} AND active"
    wait_until(lambda: not source.ask(ending, *values), time.monotonic() + SECONDS, "the WAL sender has stopped")
    source.ask(f"SELECT pg_drop_replication_slot(slot_name) {OWN_SLOTS}", *values)


def wait(source: Side, copy: Side, database: str, done: Callable[[], bool], tell: Callable[[int], None]) -> None:
    """Wait for as long as the stream can get there.

    :param tell: gets the lag in bytes, once a second.
    """
    checked, errors = time.monotonic(), None

    def arrived() -> bool:
        nonlocal checked, errors
        if (finished := done()) or time.monotonic() - checked < CHECK_SECONDS:
            return finished
        checked, found, kept = time.monotonic(), subscription(copy, database), slot(source, database)
        if not found or not found.enabled or not kept or kept.lost:
            raise PghaError(f"Replication has ended: {damage(source, copy, database)}.", next_step="run this again")
        errors = found.errors if errors is None else errors
        if found.errors >= errors + ERRORS:
            raise PghaError(
                f"The subscription of {database} on {copy.name} keeps failing.",
                next_step=f"find 'logical replication' in the server log of the primary of {copy.name}",
            )
        tell(kept.lag_bytes or 0)
        return False

    wait_until(arrived, time.monotonic() + LONG_SECONDS, f"{copy.name} has caught up", 0.02)


def new_token() -> str:
    """Return the value of a marker."""
    return str(uuid.uuid4())


def mark(source: Side, database: str, token: str) -> None:
    """Commit a marker. It arrives after every commit that is visible now."""
    source.ask(f"SET LOCAL synchronous_commit = local; {MARK}", token, database=database)


def has_arrived(copy: Side, database: str, token: str) -> bool:
    """Return whether a marker is visible on the subscriber."""
    return bool(copy.ask(f"SELECT FROM {ROLE}.marker WHERE token = %s", token, database=database))


def catch_up(source: Side, copy: Side, database: str, say: Callable[[str], None]) -> float:
    """Wait for a new marker; return how long it took."""
    token, began = new_token(), time.monotonic()
    mark(source, database, token)
    wait(
        source,
        copy,
        database,
        lambda: has_arrived(copy, database, token),
        lambda lag: say(f"{database}: {copy.name} is {lag // 2**20} MB of WAL behind"),
    )
    return time.monotonic() - began
