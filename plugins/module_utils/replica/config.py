# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of pgha-replica, and what it publishes."""

from __future__ import annotations

import json
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..common.settings_file import known_fields, read_settings
from ..model.replica import ReplicaView, replica_slot
from ..node.state.site_view import STALE_SECONDS
from ..postgres.instance import Instance
from ..site.config import Peer, SiteConfig

PATH = Path("/etc/pgha/replica.json")
VIEW = Path("/run/pgha-replica/view.json")
SILENT = "pgha-replica publishes no state"


@dataclass(frozen=True)
class ReplicaConfig(SiteConfig):
    """The content of ``replica.json``. A replica is like a standby cluster of one node, whose peer is its own cluster.

    :ivar allowed: the addresses and networks that the health service answers.
    """

    state_directory: str = "/var/lib/pgha-replica"
    health_port: int = 0
    allowed: list[str] = field(default_factory=list)

    @property
    def slot(self) -> str:
        """Its replication slot on each node."""
        return replica_slot(self.name)


def load(path: Path = PATH) -> ReplicaConfig:
    """Read the settings. Unknown keys are ignored, because a newer release may have written them."""

    def build(data: dict[str, Any]) -> ReplicaConfig:
        parts = {"peer": Peer(**known_fields(Peer, data["peer"])), "instance": Instance.of(data["instance"])}
        return ReplicaConfig(**{**known_fields(ReplicaConfig, data), **parts, "nodes": [data["name"]]})

    return read_settings(path, build)


def published(name: str, path: Path = VIEW) -> ReplicaView:
    """Return the current view. Without one, nothing is claimed to work."""
    try:
        data = json.loads(path.read_text(encoding="utf-8"))
        if 0 <= time.monotonic() - data["at"] <= STALE_SECONDS:
            return ReplicaView.of(data)
    except (OSError, ValueError, KeyError, TypeError):
        pass
    return ReplicaView(name, problem=SILENT)
