# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the variables of the health endpoints, the automatic rejoin and the exporters.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...common.text.ip import network
from ...model.inventory import PORTS, Problem, among
from ...node.config import EXPORTER_PORTS
from ..schema import VARIABLES

TAKEN = {5432: "PostgreSQL", 7788: "DRBD", **dict.fromkeys(EXPORTER_PORTS.values(), "an exporter")}


def node_services(values: Mapping[str, Any]) -> Iterator[Problem]:
    """Check the cluster-wide variables."""
    for name in ("health_port", "control_port"):
        port = values[name]
        if isinstance(port, bool) or not isinstance(port, int) or (port and port not in PORTS):
            yield Problem(f"pgha_{name}", f"{port!r} is neither a port from {PORTS[0]} to {PORTS[-1]}, nor 0 for none")
        elif port in TAKEN:
            yield Problem(f"pgha_{name}", f"{port} is reserved for {TAKEN[port]}; use another port")
    if values["control_port"] and values["control_port"] == values["health_port"]:
        yield Problem("pgha_control_port", "is also pgha_health_port; use another port")
    monitors = values["monitors"]
    for one in monitors if isinstance(monitors, list) else [monitors]:
        if network(one) is None:
            yield Problem("pgha_monitors", f"{one!r} is not an IP address or a network such as 10.0.0.0/24")
    if not isinstance(values["monitoring"], bool):
        yield Problem("pgha_monitoring", f"{values['monitoring']!r} is neither true nor false")
    yield from among("pgha_rejoin", [values["rejoin"]], VARIABLES["rejoin"].allowed)
