# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Filters that turn the fence devices of the inventory into CIB resources and credential files."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ..module_utils.fencing.device import devices_of, files, primitive
from ..module_utils.fencing.race import fence_delay
from ..module_utils.fencing.watchdog import Watchdog, assumed_after, safe_wait
from ..plugin_utils.filter_errors import filter_errors


def fence_primitives(
    devices: Sequence[dict[str, Any]], directory: str, ipmitool_agents: Sequence[str]
) -> list[dict[str, Any]]:
    """Return the devices with their fence agent parameters, without secrets, sorted by node and level."""
    with filter_errors():
        listed = [primitive(device, directory, ipmitool_agents) for device in devices_of(devices)]
    return sorted(listed, key=lambda one: (one["server"], one["level"], one["name"]))


def fence_files(
    devices: Sequence[dict[str, Any]], directory: str, ipmitool_agents: Sequence[str], ipmitool: str, server: str
) -> list[dict[str, str]]:
    """Return the files for the devices that this node may use: all except those that fence the node itself."""
    with filter_errors():
        return [
            file
            for device in devices_of(devices)
            if device.server != server
            for file in files(device, directory, ipmitool_agents, ipmitool)
        ]


def watchdog_wait(nodes: Iterable[Mapping[str, Any]], properties: Iterable[Mapping[str, str]]) -> int:
    """Return the value for ``stonith-watchdog-timeout`` in seconds; 0 until sbd runs on every node."""
    return safe_wait([Watchdog(**node) for node in nodes], max(map(assumed_after, properties), default=0))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "fence_primitives": fence_primitives,
            "fence_delay": fence_delay,
            "fence_files": fence_files,
            "watchdog_wait": watchdog_wait,
        }
