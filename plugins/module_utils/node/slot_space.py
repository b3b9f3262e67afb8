# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the slots of our standbys from filling the primary's disk, whatever ``max_slot_wal_keep_size`` allows."""

from __future__ import annotations

import contextlib
import shutil
from collections.abc import Iterator
from pathlib import Path

from ..common.errors import PghaError
from ..model.replication import SLOT_PREFIX
from ..patroni.settings import slot_of
from ..postgres.local import slots
from ..postgres.local.link import SqlSession
from ..postgres.local.poll import Row
from .config import NodeConfig

LEAST_BYTES, LAST_BYTES = 128 * 2**20, 512 * 2**20
"""Dropping less than the first gains nothing. A standby that is catching up may use all but the second."""
RETAINED = """
SELECT slot_name, active_pid, (pg_current_wal_lsn() - restart_lsn)::bigint FROM pg_replication_slots
WHERE slot_name = ANY (%s::text[]) AND restart_lsn IS NOT NULL
  AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE pid = active_pid AND sync_state IN ('sync', 'quorum'))
"""


def make_room(session: SqlSession, row: Row, config: NodeConfig) -> Iterator[str]:
    """Drop each slot that retains more WAL than there is free space, and say so. A checkpoint needs the rest."""
    named = set(map(slot_of, config.peers)) if config.patroni else set()
    ours = [name for name in row.slots if name.startswith(SLOT_PREFIX) or name in named]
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
