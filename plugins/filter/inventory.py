# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filters that turn the inventory and the registered results into arguments for roles and modules."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..module_utils.common.text.status_query import query
from ..module_utils.inventory.backup.layout import backup_layout
from ..module_utils.inventory.topology import discovered_of, observed_of, topology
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


def since(hostvars: Any, names: list[str], variable: str) -> dict[str, list[str] | None]:
    """Return what has changed on each host since the last deploy; None for a host without a result."""
    return {name: (hostvars[name].get(variable) or {}).get("differences") for name in names}


def probed(hostvars: Any, layout: dict[str, Any]) -> list[dict[str, Any]]:
    """Return what preflight.yml has registered on each host."""
    found = []
    for name in layout["addresses"]:
        variables = hostvars[name]
        gathered, probes = variables.get("__pgha_gathered") or {}, variables.get("__pgha_probes") or {}
        lost = next((result["msg"] for result in (gathered, probes) if result.get("unreachable")), "")
        found.append(
            {
                "name": name,
                "node": name in layout["database"],
                "error": lost or variables.get("__pgha_error"),
                "facts": {
                    key.removeprefix("ansible_"): value for key, value in gathered.get("ansible_facts", {}).items()
                },
                "problems": variables.get("__pgha_problems"),
                "probes": probes.get("host"),
            }
        )
    return found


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


def status_query(report: Mapping[str, Any], expression: str) -> str:
    """Return what a JMESPath expression selects from the status JSON."""
    with filter_errors():
        return query(report, expression)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "discovered": discovered_of,
            "observed": observed_of,
            "since": since,
            "_probed": probed,
            "backup_layout": backup_layout,
            "status_query": status_query,
        }
