# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ports that the health endpoints, the exporters and pgBackRest need on a host. Pure.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...node.config import EXPORTER_PORTS
from ..backup.readers import repositories


def _rule(name: str, ports: Sequence[int], sources: Sequence[str]) -> dict[str, Any]:
    return {"name": name, "protocol": "tcp", "ports": list(map(str, ports)), "sources": list(sources)}


def firewall(
    topology: Mapping[str, Any], host: str, values: Mapping[str, Any], monitors: Sequence[str]
) -> list[dict[str, Any]]:
    """Return the rules for the role ``host``.

    :param values: ``health_port``, ``monitoring`` and ``backup``.
    """
    ports = [values["health_port"]] if values["health_port"] else []
    ports += [EXPORTER_PORTS[job] for job in ("node", "postgres", "hacluster") if values["monitoring"]]
    rules = [_rule("monitoring", ports, monitors)] if ports and host in topology["database"] else []
    members = [name for name in (*topology["database"], topology["backup"]) if name]
    if values["backup"] and host in members:
        addresses = [address for name in members for address in topology["addresses"][name]]
        rules.append(_rule("pgbackrest", [one["port"] for one in repositories(values["backup"])], addresses))
    return rules
