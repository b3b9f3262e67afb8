# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses to lower a limit, such as max_connections, on a node that still has release 0.3.0 or an earlier one.

Those do not start a standby with the limits that its WAL needs.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ..common.deploy.releases import PACKAGE, Releases
from ..common.errors import PghaError
from ..common.verdict import Reason, unsafe
from ..model.cluster import ClusterState
from ..model.settings import default_limits
from ..postgres.config.setting_rules import integer
from ..runtime.records import stored


def can_lower() -> bool:
    """Return whether the release on this node starts a standby after a limit was lowered."""
    if "instance" in stored(Path("/etc/pgha/node.json")):
        return True
    # Release 0.4.0 does, and has no other sign of it.
    return (Releases().link / PACKAGE / "postgres/local/limits.py").exists()


def refuse_lowered(cluster: ClusterState) -> None:
    """Refuse to lower a limit on a node of an earlier release, where PostgreSQL would not start again as a standby."""
    for node in cluster.nodes if cluster.capabilities.streaming else ():
        wanted = default_limits(node.data.version or 0) | dict(node.settings.wanted)
        in_wal = node.settings.in_wal.items() if node.settings.wanted and not node.settings.can_lower else ()
        if lower := [name for name, value in in_wal if (integer(wanted[name]) or 0) < value]:
            raise PghaError(
                f"{node.name} has an earlier release of pgha.cluster, which cannot lower {', '.join(lower)}.",
                next_step="run deploy.yml instead. Nothing was changed.",
            )


def lowered_by_restart(cluster: ClusterState) -> Iterator[Reason]:
    """Yield a reason against a rolling restart for each such node."""
    for node in cluster.nodes:
        if node.settings.restart_lowers and cluster.capabilities.streaming and not node.settings.can_lower:
            yield unsafe(
                "setting_lowered",
                f"{', '.join(node.settings.restart_lowers)} would be lower on {node.name} than the value recorded in "
                "its WAL, and the release on that node would not start it as a standby. Run deploy.yml first.",
            )
