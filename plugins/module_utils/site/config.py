# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of pgha-site on one node, and its files."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ..common.files import file_lock
from ..common.settings_file import known_fields, read_settings
from ..model.site import site_slot
from ..node.config import NodeConfig
from ..postgres.instance import Instance
from ..runtime import site_state
from ..runtime.site_state import SiteState

PATH = Path("/etc/pgha/site.json")
CLUSTER, POSTGRESQL, REPOSITORY = "cluster", "postgresql", "repository"


@dataclass(frozen=True)
class Peer:
    """The other site.

    :ivar kind: a cluster of ours, any PostgreSQL, or a pgBackRest repository.
    :ivar name: that of the cluster or the stanza, or else the first host.
    :ivar catalog_user: a role with the privileges for pg_rewind; only a cluster of ours has one.
    :ivar pgbackrest_config: the file with the options of the repository.
    """

    kind: str
    name: str
    hosts: list[str] = field(default_factory=list)
    port: int = 5432
    user: str = ""
    catalog_user: str = ""
    sslmode: str = "verify-ca"
    sslrootcert: str = ""
    passfile: str = ""
    pgbackrest_config: str = ""

    def login(self, host: str) -> dict[str, Any]:
        """Return libpq's parameters for one of its hosts."""
        given = {name: getattr(self, name) for name in ("port", "user", "sslmode", "sslrootcert", "passfile")}
        return {"host": host, **{name: value for name, value in given.items() if value}}


@dataclass(frozen=True)
class SiteConfig:
    """The content of ``site.json``. It holds no secret.

    :ivar nodes: all nodes of this cluster.
    :ivar manager: ``agent``, ``pacemaker`` or ``patroni``.
    :ivar rewinds: a node that is ahead of the source's new primary rewinds itself.
    """

    cluster: str
    name: str
    nodes: list[str]
    peer: Peer
    instance: Instance
    manager: str = "agent"
    wal_directory: str = ""
    tablespaces: list[str] = field(default_factory=list)
    apply_delay_seconds: int = 0
    rewinds: bool = True
    max_rate: int = 0
    state_directory: str = str(site_state.DIRECTORY)

    @property
    def data(self) -> Path:
        """The data directory. Links are resolved, or a swap would move the link."""
        return self.instance.data.resolve()

    @property
    def number(self) -> int:
        """The position of this node in its cluster, from 1."""
        return self.nodes.index(self.name) + 1

    @property
    def slot(self) -> str:
        """This node's replication slot on the source."""
        return site_slot(self.cluster, self.number)

    @property
    def node(self) -> NodeConfig:
        """What selects and locates the cluster manager."""
        agent, patroni = self.manager == "agent", self.manager == "patroni"
        instance = replace(self.instance, data_directory=str(self.data))
        return NodeConfig(self.cluster, self.name, "", agent=agent, patroni=patroni, instance=instance)

    def file(self, name: str) -> Path:
        """Return the path of a state file."""
        return Path(self.state_directory, name)

    def state(self) -> SiteState:
        """Read the state file."""
        return site_state.read(Path(self.state_directory))

    def store(self, state: SiteState) -> None:
        """Write the state file, under :meth:`locked`."""
        site_state.write(state, Path(self.state_directory))

    def exclusive(self) -> contextlib.AbstractContextManager[None]:
        """Meanwhile no other process changes the state, or starts or stops the standby."""
        return file_lock(self.file("lock"))

    @contextlib.contextmanager
    def locked(self) -> Iterator[SiteState]:
        """Yield the state, under :meth:`exclusive`."""
        with self.exclusive():
            yield self.state()


def load(path: Path = PATH) -> SiteConfig:
    """Read the settings. Unknown keys are ignored, because a newer release may have written them."""

    def build(data: dict[str, Any]) -> SiteConfig:
        peer = Peer(**known_fields(Peer, data["peer"]))
        # Releases up to 0.4.0 wrote the values of the instance among the others.
        instance = Instance.of(data.get("instance", data))
        return SiteConfig(**{**known_fields(SiteConfig, data), "peer": peer, "instance": instance})

    return read_settings(path, build, "set pgha_standby_of, and run the deploy playbook")
