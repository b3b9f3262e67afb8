# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter that sizes PostgreSQL's settings."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.postgres.config.sizing import CONNECTIONS, cluster_settings


def sized_settings(
    nodes: Sequence[Mapping[str, Any]],
    when: str,
    new: bool,
    memory: str = "",
    settings: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Return the sized settings of a cluster."""
    wanted = str((settings or {}).get("max_connections", ""))
    connections = int(wanted) if wanted.isdecimal() and int(wanted) else CONNECTIONS
    return cluster_settings(nodes, when, new=new, memory=memory, connections=connections)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"sized_settings": sized_settings}
