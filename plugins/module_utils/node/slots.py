# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the observer does about replication slots.

It keeps logical failover slots usable after a failover, on PostgreSQL 17 and later (docs/adr/failover-slots.md). It
keeps the slots of our standbys from filling the primary's disk, whatever ``max_slot_wal_keep_size`` allows, and
replaces those that are invalid. And it drops the slots that a Patroni member created before its promotion, once
Patroni's own slots have taken over.
"""

from __future__ import annotations

import contextlib
import re
import shutil
from collections.abc import Callable, Collection, Iterator
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.files import write_atomically
from ..model.replication import CLONE_NAME, SLOT_PREFIX, slot_name
from ..patroni.settings import slot_of
from ..postgres.local import slots
from ..postgres.local.link import SqlSession
from ..postgres.local.poll import Row
from .config import NodeConfig
from .state.snapshot import PRIMARY, STANDBY, ServiceView

FAILOVER_FILE = "failover-slots.conf"
"""In the observer's state directory; the deployed settings include it."""
SETTINGS = """
SELECT current_setting('synchronous_standby_names'), current_setting('synchronized_standby_slots'),
       ARRAY(SELECT slot_name::text FROM pg_replication_slots WHERE slot_type = 'physical')
"""
DROP_STALE = """
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE failover AND NOT synced AND NOT active AND pg_is_in_recovery()
"""
LEAST_BYTES, LAST_BYTES = 128 * 2**20, 512 * 2**20
"""Dropping less than the first gains nothing. A standby that is catching up may use all but the second."""
RETAINED = """
SELECT slot_name, active_pid, (pg_current_wal_lsn() - restart_lsn)::bigint FROM pg_replication_slots
WHERE slot_name = ANY (%s::text[]) AND restart_lsn IS NOT NULL
  AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE pid = active_pid AND sync_state IN ('sync', 'quorum'))
"""
INVALID = """
SELECT slot_name FROM pg_get_replication_slots()
WHERE slot_name = ANY (%s::text[]) AND active_pid = ANY (%s::int[])
  AND wal_status = 'unreserved' AND coalesce(safe_wal_size, 1) > 0
"""
"""How 16 and 17 show an invalidated slot in use. A valid one is unreserved only beyond its limit."""
REPLACE = """
DO $$ BEGIN
    PERFORM pg_terminate_backend(active_pid) FROM pg_get_replication_slots()
    WHERE slot_name = '{name}' AND wal_status = 'unreserved';
    IF FOUND THEN
        WHILE EXISTS (SELECT FROM pg_get_replication_slots() WHERE slot_name = '{name}' AND active)
            AND clock_timestamp() < statement_timestamp() + '300 ms'
        LOOP PERFORM pg_sleep(0.001); END LOOP;
        PERFORM pg_drop_replication_slot('{name}');
        PERFORM pg_create_physical_replication_slot('{name}', true);
    END IF;
END $$
"""
"""One statement, because the standby reconnects at once."""
DROP_NAMED = """
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE slot_name = ANY ('{{{names}}}') AND NOT active
  AND (NOT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'))
"""


def awaited(
    synchronous_names: str,
    streaming: Collection[str],
    nodes: Collection[str],
    current: str,
    existing: Collection[str],
    *,
    slot: Callable[[str], str],
) -> list[str] | None:
    """Return the slots that a change must reach before a logical client gets it; None to keep the current ones.

    While commits wait for a standby that does not stream, that standby may be taking over. Only the cluster manager can
    rule that out, and it then stops waiting for it. Among several standbys the others confirm commits meanwhile, so the
    list must still grow: that of a new primary is empty, and its predecessor is among those that do not stream.
    """
    listed = re.findall(r"[\w.-]+", synchronous_names.lower())
    named = {node for node in nodes if node.lower() in listed}
    if named <= set(streaming):
        return sorted(map(slot, streaming))
    present = set(re.findall(r"\w+", current))
    missing = {slot(node) for node in (*named, *streaming)}.intersection(existing) - present
    return sorted(present | missing) if missing and len(nodes) > 2 else None


def maintain_failover_slots(
    ask: Callable[[str], list[Any]],
    service: ServiceView,
    nodes: Collection[str],
    directory: Path,
    *,
    patroni: bool = False,
) -> None:
    """Set ``synchronized_standby_slots``; on a former primary, drop the slots that block their own synchronisation."""
    if service.state not in (PRIMARY, STANDBY) or not nodes:
        return
    names, current, existing = ask(SETTINGS)[0]
    streaming = [one["name"] for one in service.replicas if one["state"] == "streaming"]
    slot = slot_of if patroni else slot_name
    slots = awaited(names, streaming, nodes, current, existing, slot=slot) if service.state == PRIMARY else []
    if service.streaming:
        ask(DROP_STALE)
    if slots is None:
        return
    wanted, path = ", ".join(slots), directory / FAILOVER_FILE
    line = f"synchronized_standby_slots = '{wanted}'\n"
    if not path.exists() or path.read_text(encoding="utf-8") != line:
        write_atomically(path, line, 0o644)
    if current != wanted:
        ask("SELECT pg_reload_conf()")


def _ours(row: Row, config: NodeConfig) -> list[str]:
    named = set(map(slot_of, config.peers)) if config.patroni else set()
    return [name for name in row.slots if name.startswith(SLOT_PREFIX) or name in named]


def replace_invalid(session: SqlSession, row: Row, config: NodeConfig) -> None:
    """Give a new slot to each standby that streams through an invalidated one, which retains no WAL.

    A clone would not survive the interruption.
    """
    senders = [sender.pid for name, sender in row.senders.items() if name != CLONE_NAME]
    for (name,) in session.ask(INVALID, (_ours(row, config), senders)) if senders else ():
        session.ask(REPLACE.format(name=name))


def make_room(session: SqlSession, row: Row, config: NodeConfig) -> Iterator[str]:
    """Drop each slot that retains more WAL than there is free space, and say so. A checkpoint needs the rest."""
    ours = _ours(row, config)
    if len(ours) <= sum(sender.sync_state in ("sync", "quorum") for sender in row.senders.values()):
        return
    free = shutil.disk_usage(Path(config.instance.data_directory, "pg_wal")).free
    for name, pid, retained in session.ask(RETAINED, (ours,)):
        if retained <= max(free, LEAST_BYTES) or (pid and free > LAST_BYTES):
            continue
        session.ask("SELECT pg_terminate_backend(%s, 1000)", (pid,))
        if slots.drop(session, [name]):
            yield (
                f"dropped the slot {name} on {config.name}: it retained {retained // 2**20} MB of WAL, and "
                f"{free // 2**20} MB were free. Its standby will need the backup repository or a rebuild"
            )
            # It continues without its client.
            with contextlib.suppress(PghaError):
                session.ask("CHECKPOINT", seconds=0.5)


def release_promotion_slots(ask: Callable[[str], list[Any]], service: ServiceView, nodes: Collection[str]) -> None:
    """On a primary, drop the slot of each node that streams. On a former primary that streams, drop all."""
    served: Collection[str] = ()
    if service.state == PRIMARY:
        served = [replica["name"] for replica in service.replicas if replica["state"] == "streaming"]
    elif service.state == STANDBY and service.streaming:
        served = nodes
    if served:
        ask(DROP_NAMED.format(names=",".join(map(slot_name, served))))
