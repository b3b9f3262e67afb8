# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps logical replication clients from locking a node of the cluster out. See docs/adr/automatic-rejoin.md.

PostgreSQL cannot reserve a WAL sender, so a client may take that of a standby that reboots.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..model.replication import CLONE_NAME
from ..postgres.local.link import SqlSession
from ..postgres.local.poll import Row
from .config import NodeConfig

PER_NODE = 2
"""A clone takes one for the files and one for the WAL."""
END_NEWEST = f"""
WITH senders AS (SELECT * FROM pg_stat_activity WHERE backend_type = 'walsender'),
chosen AS MATERIALIZED (
    SELECT pid, slot_name FROM senders JOIN pg_replication_slots ON active_pid = pid
    WHERE slot_type = 'logical' AND NOT temporary AND confirmed_flush_lsn IS NOT NULL
      AND NOT EXISTS (SELECT FROM pg_stat_replication AS sender
                      WHERE sender.pid = senders.pid AND sync_state IN ('sync', 'quorum'))
    ORDER BY backend_start DESC
    LIMIT (SELECT greatest(count(*) + %s - current_setting('max_wal_senders')::int, 0)
           FROM senders WHERE application_name <> '{CLONE_NAME}'))
SELECT slot_name::text FROM chosen WHERE pg_terminate_backend(pid)
"""
"""Only a client with a permanent slot, which loses nothing: it continues where it was when it connects again."""


class SenderRoom:
    """Runs on the primary, once a second."""

    def __init__(self, config: NodeConfig) -> None:
        self._config, self._reported = config, set[str]()

    def make(self, session: SqlSession, row: Row, members: Mapping[str, str]) -> Iterator[str]:
        """Disconnect the newest clients while a node that is up does not stream, and say so once for each.

        :param members: the presence of each node.
        """
        name = self._config.name
        others = (node for node, presence in members.items() if presence == "online" and node != name)
        waiting = [node for node in others if node.lower() not in row.senders]
        if not (waiting and self._config.streaming):
            self._reported.clear()
            return
        for (slot,) in session.ask(END_NEWEST, (PER_NODE * len(waiting),)):
            if slot not in self._reported:
                self._reported.add(slot)
                yield (
                    f"disconnected the client of the slot {slot} on {name}, because {' and '.join(waiting)} needs a "
                    "WAL sender. The slot keeps its changes. Raise max_wal_senders to have room for all"
                )
