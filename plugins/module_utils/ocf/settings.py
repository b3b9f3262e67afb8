# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the resource agent and pgha-guard are configured with: a file that the deploy writes, and the resource."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from ..common.errors import PghaError
from ..postgres.instance import Instance
from ..postgres.local.processes import SUBSCRIBES
from ..quorum.model import Policy
from .requests import RUN_DIRECTORY

PATH = Path("/etc/pgha/pgsql.json")
LOCATING = {
    "pgdata": "data_directory",
    "config": "config_file",
    "logfile": "log_file",
    "pgport": "port",
    "socketdir": "socket_directory",
    "tmpdir": "resource_directory",
}
"""The parameters of the resource that locate PostgreSQL, and their fields. Pacemaker restarts it when they change."""
REQUIRED = ("pgdata", "config", "logfile")


@dataclass(frozen=True)
class Settings:
    """The content of :data:`PATH`. A change takes effect without a restart of PostgreSQL.

    :ivar addresses: where each database node is reached for replication.
    :ivar conninfo: libpq's parameters for a connection to another node, apart from host, port and timeouts.
    :ivar hang_seconds: for how long PostgreSQL may not answer.
    :ivar watchdog: a lost node is only assumed to have reset itself.
    :ivar timeouts_file: holds the timeouts of the standby's connection, which a deploy changes in their own order.
    :ivar etcd: pgha-agent runs the protocol; this and ``zones`` are as in :class:`Policy`.
    """

    name: str
    bin_directory: str
    addresses: Mapping[str, str] = field(default_factory=dict)
    priority: int = 1
    mode: str = "sync"
    tolerance: float = 5.0
    conninfo: str = ""
    hang_seconds: float = 30.0
    watchdog: bool = False
    owner: str = "postgres"
    record_directory: str = "/var/lib/pgha-guard"
    run_directory: str = RUN_DIRECTORY
    timeouts_file: str = "/etc/pgha/standby.conninfo"
    disk_hang_file: str = "/run/resource-agents/pgha-disk-hangs"
    subscribes_file: str = str(SUBSCRIBES)
    etcd: bool = False
    zones: tuple[str, ...] = ()

    @classmethod
    def load(cls, path: Path = PATH) -> Settings:
        """Read the file.

        :raises PghaError: it is missing or invalid.
        """
        try:
            settings = cls(**(raw := json.loads(path.read_text(encoding="utf-8"))))
            if raw.get("mode") not in ("sync", "strict", "async") or not settings.addresses:
                raise ValueError("it lacks the replication mode or the nodes")
            return settings
        except (OSError, ValueError, TypeError) as error:
            raise PghaError(f"{path} cannot be read: {error}", next_step="run the deploy playbook") from error

    @property
    def policy(self) -> Policy:
        """What the decisions need."""
        return Policy(tuple(self.addresses), self.priority, self.mode, self.tolerance, self.etcd, self.zones)

    @property
    def peers(self) -> list[str]:
        """The other database nodes."""
        return [name for name in self.addresses if name != self.name]

    def instance(self, parameters: Mapping[str, str]) -> Instance:
        """Return the PostgreSQL that the parameters of the resource locate."""
        located = {key: parameters.get(name) for name, key in LOCATING.items()}
        return Instance.of({**located, "bin_directory": self.bin_directory, "owner": self.owner})


def parameters_of(instance: Instance) -> dict[str, str]:
    """Return the parameters of the resource that locate a PostgreSQL."""
    return {name: str(getattr(instance, key)) for name, key in LOCATING.items()}
