# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of ``pgha-backup`` on one host, and where it keeps its state."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.settings_file import known_fields
from ..model.backups import SECOND
from ..postgres.instance import Instance

CONFIG_DIRECTORY = Path("/etc/pgha/backup")
STATE_DIRECTORY = Path("/var/lib/pgha-backup")


@dataclass(frozen=True)
class BackupConfig:
    """The content of ``<cluster>.json``. It holds no secret; pgBackRest has its own file.

    :ivar stanza: the name of the cluster, or for its second repository that name with a suffix.
    :ivar instance: its directories are empty on a repository host.
    :ivar standbys: the cluster has standbys that a backup can read from.
    :ivar tablespaces: the configured tablespace directories.
    :ivar verify_directory: empty for the parent of the data directory.
    :ivar queue_bytes: the most WAL that may wait for the archive; 0 to follow the disk.
    :ivar nodes: the name of each node by the address at which pgBackRest reaches it, which is empty for this host.
    :ivar repository_path: set on a repository host. ``repository_host`` says that there is one.
    """

    stanza: str
    instance: Instance = field(default_factory=Instance)
    wal_directory: str = ""
    tablespaces: list[str] = field(default_factory=list)
    standbys: bool = False
    processes: int = 1
    verify_directory: str = ""
    queue_bytes: int = 0
    nodes: dict[str, str] = field(default_factory=dict)
    repository_path: str = ""
    repository_host: bool = False
    max_age: float = 0.0
    max_verified_age: float = 0.0
    state_directory: str = str(STATE_DIRECTORY)

    @property
    def data(self) -> Path:
        """The data directory. Links are resolved, or a swap would move the link."""
        return self.instance.data.resolve()

    @property
    def cluster(self) -> str:
        """The name of the cluster."""
        return self.stanza.removesuffix(SECOND)

    def state_file(self, name: str) -> Path:
        """Return the path of a state file."""
        return Path(self.state_directory, self.stanza, name)

    def shared_file(self, name: str) -> Path:
        """Return the path of one that both repositories use."""
        return Path(self.state_directory, self.cluster, name)


def is_configured(cluster: str, directory: Path = CONFIG_DIRECTORY) -> bool:
    """Return whether this host takes part in the backups of a cluster."""
    return (directory / f"{cluster}.json").exists()


def stanzas_of(cluster: str, directory: Path = CONFIG_DIRECTORY) -> list[str]:
    """Return the stanza of each repository that this host uses for a cluster."""
    return [stanza for stanza in (cluster, cluster + SECOND) if is_configured(stanza, directory)]


def config_of(settings: dict[str, Any]) -> BackupConfig:
    """Parse the settings. Unknown keys are ignored, because a newer release may have written them."""
    # Releases up to 0.4.0 wrote the values of the instance among the others.
    instance = Instance.of(settings.get("instance", settings))
    return BackupConfig(**{**known_fields(BackupConfig, settings), "instance": instance})


def load(cluster: str, directory: Path = CONFIG_DIRECTORY) -> BackupConfig:
    """Read the settings."""
    path = directory / f"{cluster}.json"
    try:
        return config_of(json.loads(path.read_text(encoding="utf-8")))
    except (OSError, ValueError, TypeError, AttributeError) as error:
        raise PghaError(
            f"Backups of {cluster} are not set up on this host: {error}.",
            next_step="set pgha_backup and run the deploy playbook",
        ) from error
