# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-catch-up: feeds a running standby the archived WAL that the primary has removed.

It puts the segments into pg_wal, where PostgreSQL looks between its attempts to stream. So there is no
``restore_command`` for a promotion to wait for (docs/adr/missing-wal.md). It runs as postgres.
"""

from __future__ import annotations

import contextlib
import logging
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..backup.archived_wal import ArchivedWal
from ..backup.config import is_configured
from ..backup.health import source_stanza
from ..backup.pgbackrest import PgBackRest, brief
from ..common.errors import PghaError
from ..postgres import gateway, pgdata
from ..postgres.model import Control, Lsn, Position
from ..postgres.rebuild.plan import Source, refuse_source
from ..postgres.rebuild.standby import CONNECTION
from ..postgres.wal import wal_supply
from ..postgres.wal.wal_files import position_in, segment_on
from ..postgres.wal.wal_supply import WalArchive
from .config import NodeConfig, load
from .state import snapshot

LOG = logging.getLogger("pgha-catch-up")
PROGRAM = Path("/usr/local/sbin/pgha-catch-up")
AHEAD_BYTES = 2**30
"""The most WAL that is fetched ahead of the replay."""
POLL_SECONDS = 0.5
REPLAYED = "SELECT pg_last_wal_replay_lsn()::text AS replayed"


def archive_of(cluster: str) -> WalArchive | None:
    """Return the archive that this node's standby can replay; None without backups or without this service."""
    usable = cluster and is_configured(cluster) and PROGRAM.exists()
    return ArchivedWal(PgBackRest(source_stanza(cluster))) if usable else None


@dataclass(frozen=True)
class CatchUp:
    """One run for one standby.

    :ivar local: the connection parameters of the standby.
    :ivar primary: those of a replication role on the primary.
    """

    data: Path
    binaries: Path
    local: Mapping[str, Any]
    primary: Mapping[str, Any]
    slot: str
    archive: WalArchive
    ahead_bytes: int = AHEAD_BYTES

    def _postmaster(self) -> int | None:
        """Return the postmaster of the standby; None after a stop or a promotion."""
        return pgdata.postmaster_pid(self.data) if (self.data / "standby.signal").exists() else None

    def _replayed(self) -> Lsn | None:
        """Return the replay position; None until the standby is consistent and accepts connections."""
        if pgdata.replays(self.data):
            return None
        replayed = gateway.query(dict(self.local), [REPLAYED], gateway.QUERY_SECONDS)[0][0]["replayed"]
        return Lsn.parse(replayed) if replayed else None

    def _source(self, control: Control) -> Source:
        source = gateway.source(dict(self.primary))
        refuse_source(source, control.system_identifier)
        return source

    def _first_needed(self, control: Control, source: Source) -> Position:
        """Return the first segment that the standby may lack, on the primary's history."""
        size, last = control.segment_bytes, pgdata.last_segment(self.data, control)
        own = pgdata.history(self.data, control.reached_timeline)
        reached = Position(control.reached_timeline, control.min_recovery_end)
        if not source.history.contains(reached) or (own and not source.history.shares_history(own)):
            raise PghaError(f"This standby has diverged: {reached} is not in the primary's history.")
        return position_in(segment_on(source.history, max(last.lsn, self._replayed() or last.lsn), size), size)

    def _is_due(self, place: Lsn, control: Control) -> bool:
        """Return whether the replay is near a position. Restartpoints remove the segments that were replayed."""
        return place.value < (self._replayed() or control.min_recovery_end).value + self.ahead_bytes

    def run(self) -> int:
        """Fetch segments up to the first that the primary has; return how many.

        :raises PghaError: the WAL is gone, or a server or the repository does not answer.
        """
        postmaster, control = self._postmaster(), pgdata.control(self.data, self.binaries)
        if postmaster is None or control is None:
            return 0
        source, size = self._source(control), control.segment_bytes
        first = self._first_needed(control, source)
        found = wal_supply.coverage(self.primary, source, first, size, self.archive)
        if found.gone:
            raise PghaError(f"The primary no longer has the WAL from {first} on: {found.gone}.")
        # The slot was invalidated or dropped. The standby uses it for a moment at each attempt to stream.
        with contextlib.suppress(PghaError):
            gateway.ensure_slot(dict(self.primary), self.slot)
        if found.archived_to is None:
            return 0
        LOG.warning("fetching the WAL from %s on from the backup repository", first)

        def fetch(name: str, path: Path) -> bool:
            # The repository may have been slow, and a rebuild may have begun meanwhile.
            return self.archive.fetch(name, path) and self._postmaster() == postmaster

        place = first.lsn
        while place < found.archived_to and self._postmaster() == postmaster:
            if not self._is_due(place, control):
                time.sleep(POLL_SECONDS)
                continue
            # After a failover, the rest of the archived timeline may not be the new primary's.
            if self._source(control).history != source.history or not wal_supply.removed(
                self.primary, source, place, size
            ):
                break
            if not wal_supply.install(segment_on(source.history, place, size), self.data / "pg_wal", size, fetch):
                break
            place = Lsn(place.value + size)
        return (place.value - first.lsn.value) // size


def of_node(config: NodeConfig, primary: str, archive: WalArchive) -> CatchUp:
    """Return the run for this node.

    :param primary: the name of the primary.
    """
    given: dict[str, Any] = {"sslmode": "verify-ca", **config.standby_of(primary)}
    login = {key: given[key] for key in CONNECTION if given.get(key) is not None}
    data, binaries = Path(given["data_directory"]).resolve(), Path(given["bin_directory"])
    return CatchUp(data, binaries, config.instance.login(), login, given["slot"], archive)


def main(_arguments: Sequence[str]) -> int:
    """Make one run."""
    logging.basicConfig(format="%(message)s")
    try:
        config, state = load(), snapshot.read(time.monotonic())
        primary, archive = state.manager.primary if state else "", archive_of(config.cluster)
        if archive and primary not in ("", config.name) and (count := of_node(config, primary, archive).run()):
            LOG.warning("fetched %d WAL segments", count)
    except (PghaError, OSError) as error:
        LOG.error("%s", brief(error))
        return 1
    return 0
