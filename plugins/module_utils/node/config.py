# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration and the paths that the services on a database node share.

This module util is private to the collection.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..common.settings_file import load_settings

PATH = Path("/etc/pgha/node.json")
RUN_DIRECTORY = Path("/run/pgha-node")
SWITCHOVER = RUN_DIRECTORY / "switchover"
"""Exists during a switchover. Patroni does not record why it promoted a member."""
STATE_DIRECTORY = Path("/var/lib/pgha-node")
EXPORTER_PORTS = {"node": 9100, "postgres": 9187, "hacluster": 9664}


@dataclass(frozen=True)
class NodeConfig:
    """The content of ``node.json``. It holds no secret, so every user may read it.

    :ivar agent: pgha-agent is the cluster manager.
    :ivar patroni: Patroni is. If neither is, Pacemaker is.
    :ivar streaming: the data is replicated by PostgreSQL, and not on a disk that moves.
    :ivar tolerance: the failure tolerance in seconds. An answer that is this much overdue makes the state stale.
    :ivar unit: the systemd service that runs instead of PostgreSQL; empty if there is none.
    :ivar rejoin: the value of ``pgha_rejoin``.
    :ivar standby: the arguments of the module pg_standby for this node.
    :ivar allowed: the addresses and networks that the health service answers.
    :ivar monitors: those of them that may read the metrics.
    :ivar hook_user: the user that the alert hooks run as.
    :ivar failover_slots: the standbys synchronise logical failover slots.
    :ivar peers: the address at which the standbys reach each node.
    :ivar proxies: the ``name``, ``host`` and ``port`` of each proxy, and whether it has its own certificate (``tls``).
    :ivar packages: those of ``pgha_packages``.
    """

    cluster: str
    name: str
    stack: str
    mode: str = "sync"
    agent: bool = False
    streaming: bool = True
    tolerance: float = 5.0
    unit: str = ""
    data_directory: str = ""
    port: int = 5432
    socket_directory: str = "/var/run/postgresql"
    rejoin: str = "manual"
    standby: dict[str, object] = field(default_factory=dict)
    health_port: int = 0
    allowed: list[str] = field(default_factory=list)
    monitors: list[str] = field(default_factory=list)
    hook_user: str = ""
    failover_slots: bool = False
    patroni: bool = False
    peers: dict[str, str] = field(default_factory=dict)
    config_directory: str = ""
    proxies: list[dict[str, Any]] = field(default_factory=list)
    packages: list[str] = field(default_factory=list)
    password_file: str = "/var/lib/postgresql/.pgpass"

    @property
    def instance(self) -> str:
        """Debian's name of the PostgreSQL cluster, such as ``15-main``."""
        return "-".join(Path(self.config_directory).parts[-2:])

    @property
    def postgresql_unit(self) -> str:
        """The unit that pgha-agent starts."""
        return f"postgresql@{self.instance}.service"

    @property
    def binaries(self) -> Path:
        """The directory of PostgreSQL's programs."""
        version = Path(self.config_directory).parent.name
        return Path(str(self.standby.get("bin_directory") or f"/usr/lib/postgresql/{version}/bin"))

    @property
    def log_file(self) -> Path:
        """The server log, except with Patroni or the logging collector."""
        return Path(f"/var/log/postgresql/postgresql-{self.instance}.log")

    @property
    def membership_unit(self) -> str:
        """The service whose silence makes the other nodes take this one for lost."""
        return "pgha-agent.service" if self.agent else "patroni.service" if self.patroni else "corosync.service"

    @property
    def manager_directory(self) -> Path:
        """Where the record is that a promotion writes first. It exists only with pgha-agent or pgha-guard."""
        return Path("/var/lib/pgha-agent" if self.agent else "/var/lib/pgha-guard")

    @property
    def deploy_record(self) -> Path:
        """What the last deploy has left on this node."""
        return Path(f"/var/lib/pgha-deploy-{self.cluster}.json")

    @property
    def resource_directory(self) -> Path:
        """Where the resource agent keeps PGSQL.lock and the replication settings."""
        return Path("/var/lib/pgha")

    @property
    def service_directories(self) -> list[Path]:
        """Where we and the cluster manager write, apart from the data. Not all of them exist."""
        names = ("pgha", "pgha-node", "pgha-site", "pgha-backup", f"pgha-etcd-{self.cluster}", "pgha-zookeeper")
        state = [Path("/var/lib", name) for name in (*names, "pacemaker", "corosync")]
        logs = [Path("/var/log", name) for name in ("postgresql", "pacemaker")]
        return [self.manager_directory, *state, *logs]

    def login(self, user: str) -> dict[str, Any]:
        """Return libpq's parameters for the local PostgreSQL."""
        return {"host": self.socket_directory, "port": self.port, "user": user}


def load(path: Path = PATH) -> NodeConfig:
    """Read the configuration."""
    return load_settings(NodeConfig, path)
