# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries the hosts of the peer over connections that stay open, and keeps a slot on each."""

from __future__ import annotations

import threading
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ..common.errors import PghaError
from ..postgres.gateway import QUERY_SECONDS, Session
from ..postgres.local import slots
from ..postgres.local.link import Link
from ..postgres.model import Lsn
from .config import Peer
from .protocol import APPLICATION, Announcement, Answer, term_of

PATIENCE_SECONDS = 3.0
STATE = """
SELECT NOT pg_is_in_recovery(),
       (CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
             ELSE pg_current_wal_flush_lsn() END - '0/0')::bigint,
       (SELECT system_identifier::text FROM pg_control_system()),
       current_setting('synchronous_standby_names'), current_setting('max_slot_wal_keep_size') <> '-1',
       (SELECT shobj_description(oid, 'pg_authid') FROM pg_roles WHERE rolname = current_user),
       coalesce(current_setting('pgha.site', true), (SELECT max(application_name) FROM pg_stat_activity
                WHERE usename = 'postgres' AND starts_with(application_name, %s))),
       ARRAY(SELECT slot_name::text FROM pg_replication_slots
             WHERE slot_type = 'logical' AND NOT temporary AND NOT pg_is_in_recovery() ORDER BY 1),
       EXISTS (SELECT FROM pg_stat_wal_receiver), pg_snapshot_xmax(pg_current_snapshot())::text::bigint
"""
DROP_UNUSABLE = """
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE slot_name = %s AND NOT active AND (restart_lsn IS NULL OR wal_status = 'lost' OR NOT %s)
"""
ADVANCE = """
SELECT pg_replication_slot_advance(slot_name, target)
FROM pg_replication_slots, least(%s::pg_lsn, pg_last_wal_replay_lsn()) AS target
WHERE slot_name = %s AND NOT active AND pg_is_in_recovery() AND restart_lsn < target
"""


def brief(error: PghaError) -> str:
    """Return an error as one short line."""
    return " ".join((error.said or error.message).split())[:300]


def link_to(login: Mapping[str, Any]) -> Link:
    """Return a connection to a host of the peer."""
    parameters = {"patience": PATIENCE_SECONDS, "application_name": "pgha-survey", **login}
    return Link(lambda: Session(**parameters), QUERY_SECONDS)


class Survey:
    """The hosts of the peer."""

    def __init__(self, peer: Peer) -> None:
        self.links = {host: link_to(peer.login(host)) for host in peer.hosts}
        self._in_use = {host: threading.Lock() for host in peer.hosts}

    def _answer(self, host: str) -> Answer:
        try:
            with self._in_use[host]:
                (row,) = self.links[host].ask(STATE, (APPLICATION,), seconds=PATIENCE_SECONDS)
        except PghaError as error:
            return Answer(host, brief(error))
        primary, position, identifier, names, bounded, comment, announced, logical, receives, next_xid = row
        more = term_of(comment), Announcement.parse(announced), tuple(logical), receives, next_xid
        return Answer(host, "", primary, position or 0, identifier, names, bounded, *more)

    def answers(self) -> list[Answer]:
        """Query all at once."""
        with ThreadPoolExecutor(max(len(self.links), 1)) as pool:
            return list(pool.map(self._answer, self.links))

    def keep_slot(self, answer: Answer, slot: str, received: int) -> None:
        """Keep a slot on a host, unless nothing limits it. On a standby it is advanced, and is ready for a failover."""
        link = self.links[answer.host]
        with self._in_use[answer.host]:
            link.ask(DROP_UNUSABLE, (slot, answer.bounded))
            if answer.bounded:
                slots.create(link, [slot])
                link.ask(ADVANCE, (str(Lsn(received)), slot))

    def close(self) -> None:
        """Close all connections."""
        for link in self.links.values():
            link.close()
