# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL of a replica: a plain standby that cannot be promoted, and whose disk no report can fill."""

from __future__ import annotations

import shutil
import signal
from pathlib import Path

from ..common.system.proc import send_signal
from ..model.versions import BUFFER_PIN_EVENTS
from ..postgres.config import auto_conf
from ..postgres.local.upstream import read
from ..runtime.site_state import Phase, SiteState
from ..site.standby import Standby

FOLLOWING = SiteState(Phase.FOLLOWING)
"""A replica has no other phase, so it stores none."""
FIXED = {
    # PostgreSQL runs this before it accepts writes, and shuts down if the command "is not found".
    "recovery_end_command": "echo 'This is a read replica of pgha.cluster, and is never promoted.' >&2; exit 127",
    "archive_mode": "off",
    # pg_receivewal also works here while a report holds back the replay.
    "wal_recycle": "off",
}
CONFLICTS = ("RecoveryConflictSnapshot", "RecoveryConflictTablespace", "relation", *BUFFER_PIN_EVENTS)
"""The wait events of a startup process that waits for a query."""
RESERVE_BYTES, RESERVE_SHARE = 4 * 2**30, 0.1
"""The smaller of these stays free. WAL is removed only at a restartpoint, and more arrives until then."""
END_OLDEST = """
SELECT pid, usename, pg_terminate_backend(pid) FROM (
    SELECT pid, usename FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND xact_start IS NOT NULL AND pid <> pg_backend_pid()
    ORDER BY xact_start LIMIT 1) AS oldest
"""
NEEDS_RESTART = "SELECT coalesce(name, error) FROM pg_file_settings WHERE error IS NOT NULL"


class Server(Standby):
    """That PostgreSQL."""

    def _settings(self, state: SiteState) -> dict[str, str]:
        settings = super()._settings(state)
        # Off in the deployed settings, unless the inventory turns it on for this replica.
        del settings["hot_standby_feedback"]
        return settings | FIXED

    def _overruled(self) -> list[str]:
        """A copy has the primary's ALTER SYSTEM settings, which must not override the replica's own."""
        deployed = read(Path(self._config.instance.config_directory, "conf.d/50-pgha.conf"))
        return [*super()._overruled(), *self._settings(FOLLOWING), *auto_conf.names(deployed)]

    def is_short_of_space(self) -> bool:
        """Return whether the disk of its WAL is down to the reserve."""
        usage = shutil.disk_usage(self._config.data / "pg_wal")
        return usage.free < min(RESERVE_BYTES, usage.total * RESERVE_SHARE)

    def end_oldest_transaction(self) -> str:
        """Terminate that session, and describe it. A startup process that waits for one reloads no setting."""
        return ", ".join(f"session {pid} of {user}" for pid, user, _ended in self.link.ask(END_OLDEST))

    def end_stream(self) -> None:
        """Terminate the WAL receiver. A startup process in an apply delay leaves it running, whatever is configured."""
        # pg_terminate_backend() refuses a process that is no backend.
        for (pid,) in self.link.ask("SELECT pid FROM pg_stat_wal_receiver"):
            send_signal(pid, signal.SIGTERM)

    def pending_settings(self) -> list[str]:
        """Return the settings that take effect only after a restart."""
        return [name for (name,) in self.link.ask(NEEDS_RESTART)]
