# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The two configuration files by which the resource agent controls replication.

They belong to PostgreSQL's user, who could plant symbolic links, so root never reads or writes there.
"""

from __future__ import annotations

import re
from pathlib import Path

from ..common.files import write_atomically
from ..common.system.users import acting_as
from ..model.replication import slot_name
from ..postgres.config import auto_conf
from ..postgres.instance import Instance
from ..postgres.local.upstream import read, remove_overrides, set_upstream, write
from ..quorum.decide import Upstream
from ..runtime.reserve import keep_spare
from .settings import Settings

HEADER = "# Written by ocf:pgha:pgsql.\n"
CATCH_UP_NAME = "pgha+election"
"""The application_name of a candidate that fetches WAL. It is no host name, so no commit waits for it."""


class ConfFiles:
    """Reads and writes them. Each method that writes returns whether the file has changed."""

    def __init__(self, settings: Settings, instance: Instance) -> None:
        self._settings, self._instance = settings, instance
        self.recovery = Path(instance.resource_directory, "recovery.conf")
        self.synchronous = Path(instance.resource_directory, "rep_mode.conf")

    def set_synchronous(self, names: str) -> bool:
        """Set ``synchronous_standby_names``."""
        with acting_as(self._instance.owner):
            return write(self.synchronous, auto_conf.assigned("", {"synchronous_standby_names": names}))

    def keep_spares(self) -> None:
        """Make sure that both can be changed on a full disk."""
        with acting_as(self._instance.owner):
            keep_spare(self.recovery)
            keep_spare(self.synchronous)

    def has_synchronous(self) -> bool:
        """Return whether the file names a standby."""
        with acting_as(self._instance.owner):
            return '"' in read(self.synchronous)

    def identity(self, upstream: Upstream) -> str:
        """Return the beginning of ``primary_conninfo``: to which node, and under which name."""
        name = self._settings.name.lower() if upstream.confirms else CATCH_UP_NAME
        return f"host={self._settings.addresses[upstream.name]} port={self._instance.port} application_name={name} "

    def set_upstream(self, upstream: Upstream) -> bool:
        """Set where the standby streams from. The timeouts of an existing connection are left to the deploy."""
        conninfo, slot = "", slot_name(self._settings.name) if upstream.confirms else ""
        if upstream.name in self._settings.addresses:
            identity = self.identity(upstream)
            with acting_as(self._instance.owner):
                if identity in read(self.recovery):
                    return False
            timeouts = read(Path(self._settings.timeouts_file)).strip()
            conninfo = f"{identity}{self._settings.conninfo} {timeouts}".strip()
        with acting_as(self._instance.owner):
            return set_upstream(self.recovery, conninfo, slot, HEADER)

    def is_detached(self) -> bool:
        """Return whether the standby has no upstream."""
        with acting_as(self._instance.owner):
            return "primary_conninfo = ''" in read(self.recovery)

    def include(self) -> bool:
        """Make postgresql.conf include both files, which must exist."""
        main = self._instance.postgresql_conf
        with acting_as(self._instance.owner):
            text = read(main)
            missing = [
                path
                for path in (self.recovery, self.synchronous)
                if not re.search(rf"(?m)^\s*include\s*=?\s*'{re.escape(str(path))}'", text)
            ]
            if missing:
                with main.open("a", encoding="utf-8") as file:
                    file.write("".join(f"\ninclude '{path}' # placed by pgha.cluster\n" for path in missing))
        return bool(missing)

    def remove_overrides(self) -> bool:
        """Remove what ALTER SYSTEM has set for replication."""
        with acting_as(self._instance.owner):
            return remove_overrides(self._instance.data)

    def mark(self, path: Path) -> None:
        """Create an empty file durably, such as PGSQL.lock."""
        with acting_as(self._instance.owner):
            if not path.exists():
                write_atomically(path, "", 0o600)
