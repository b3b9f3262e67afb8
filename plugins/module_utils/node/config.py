# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration and the paths that the services on a database node share."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.settings_file import known_fields, read_settings
from ..migrations import instance_files
from ..model.capabilities import is_pair
from ..postgres.instance import Instance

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
    :ivar instance: PostgreSQL; its directories are empty if that service runs instead.
    :ivar rejoin: the value of ``pgha_rejoin``.
    :ivar standby: the arguments of the module pg_standby for this node.
    :ivar allowed: the addresses and networks that the health service answers.
    :ivar monitors: those of them that may read the metrics.
    :ivar hook_user: the user that the alert hooks run as.
    :ivar failover_slots: the standbys synchronise logical failover slots.
    :ivar peers: the address at which the standbys reach each node.
    :ivar proxies: the ``name``, ``host`` and ``port`` of each proxy, and whether it has its own certificate (``tls``).
        Also its ``program``, whether clients connect there (``entry``), and whether it takes ``writes``.
    :ivar vips: the same for the nodes' VIPs.
    :ivar packages: those of ``pgha_packages``.
    :ivar zones: the zone of each node and of the witness; empty without ``pgha_zone``.
    """

    cluster: str
    name: str
    stack: str
    mode: str = "sync"
    agent: bool = False
    streaming: bool = True
    tolerance: float = 5.0
    unit: str = ""
    instance: Instance = field(default_factory=Instance)
    rejoin: str = "manual"
    standby: dict[str, object] = field(default_factory=dict)
    health_port: int = 0
    allowed: list[str] = field(default_factory=list)
    monitors: list[str] = field(default_factory=list)
    hook_user: str = ""
    failover_slots: bool = False
    patroni: bool = False
    peers: dict[str, str] = field(default_factory=dict)
    proxies: list[dict[str, Any]] = field(default_factory=list)
    vips: list[dict[str, Any]] = field(default_factory=list)
    packages: list[str] = field(default_factory=list)
    zones: dict[str, str] = field(default_factory=dict)

    @property
    def election(self) -> bool:
        """Whether pgha-agent elects the primary through etcd, as it does unless there are exactly two nodes."""
        return self.agent and bool(self.peers) and not is_pair(len(self.peers))

    @property
    def follows_by_name(self) -> bool:
        """Whether no fixed address leads to the primary. Otherwise that is a VIP, or the only other node."""
        return self.patroni or self.election

    def standby_of(self, primary: str) -> dict[str, Any]:
        """Return the arguments of pg_standby for copying from this primary."""
        if not self.follows_by_name:
            return dict(self.standby)
        if primary not in self.peers:
            raise PghaError(f"{self.name} does not know the primary {primary}.", next_step="run the deploy playbook")
        return {**self.standby, "host": self.peers[primary]}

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
    def service_directories(self) -> list[Path]:
        """Where we and the cluster manager write, apart from the data. Not all of them exist."""
        names = ("pgha", "pgha-node", "pgha-site", "pgha-backup", f"pgha-etcd-{self.cluster}", "pgha-zookeeper")
        state = [Path("/var/lib", name) for name in (*names, "pacemaker", "corosync")]
        logs = filter(None, [self.instance.log_directory, Path("/var/log/pacemaker")])
        return [self.manager_directory, *state, *logs]


def load(path: Path = PATH) -> NodeConfig:
    """Read the configuration."""

    def build(data: dict[str, Any]) -> NodeConfig:
        return NodeConfig(**{**known_fields(NodeConfig, data), "instance": Instance.of(instance_files.of_node(data))})

    return read_settings(path, build)
