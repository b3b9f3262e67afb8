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
    topology: Mapping[str, Any], host: str, values: Mapping[str, Any], askers: Sequence[str], monitors: Sequence[str]
) -> list[dict[str, Any]]:
    """Return the rules for the role ``host``.

    :param values: ``health_port``, ``monitoring`` and ``backup``.
    :param askers: who may use the health endpoints.
    :param monitors: who may use the exporters.
    """
    rules = []
    if values["health_port"] and host in topology["database"]:
        rules.append(_rule("monitoring", [values["health_port"]], askers))
    if values["monitoring"] and host in topology["database"]:
        # They have no access control of their own.
        rules.append(_rule("exporters", list(EXPORTER_PORTS.values()), monitors) | {"always": True})
    members = [name for name in (*topology["database"], topology["backup"]) if name]
    if values["backup"] and host in members:
        addresses = [address for name in members for address in topology["addresses"][name]]
        rules.append(_rule("pgbackrest", [one["port"] for one in repositories(values["backup"])], addresses))
    return rules
