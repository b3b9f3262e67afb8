# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filters that turn the inventory and the registered results into arguments for roles and modules."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from ..module_utils.inventory.backup.layout import backup_layout
from ..module_utils.inventory.topology import topology
from ..module_utils.inventory.variables import canonical, canonical_server
from ..plugin_utils.filter_errors import filter_errors


def cluster_topology(
    listed: list[dict[str, Any]],
    networks: dict[str, str],
    virtual_addresses: dict[str, str],
    known: dict[str, int] | None = None,
) -> dict[str, Any]:
    """Return nodes, peers, addresses and fence devices of a cluster."""
    with filter_errors():
        return topology(
            [canonical_server(server) for server in listed],
            canonical("networks", networks),
            canonical("virtual_addresses", virtual_addresses),
            known,
        )


def _shorter(path: str, start: str) -> str:
    relative = os.path.relpath(path, start)
    return min(relative, path, key=len)


def how_to_call(
    directory: str, program: str, sources: Sequence[str], options: str = "", start: str | None = None
) -> str:
    """Return the command with which the operator runs a playbook of that directory, up to the playbook's name."""
    start = str(Path.cwd()) if start is None else start
    inventories = " ".join(f"-i {_shorter(source, start)}" for source in sources)
    installed = (Path(directory).parent / "MANIFEST.json").exists()
    prefix = "pgha.cluster." if installed else f"{_shorter(directory, start)}/"
    return " ".join(word for word in (_shorter(program, start), inventories, options.strip(), prefix) if word)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "backup_layout": backup_layout,
        }
