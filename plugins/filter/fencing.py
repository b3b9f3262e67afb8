# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Filters that turn the fence devices of the inventory into CIB resources."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from ..module_utils.fencing.device import devices_of, primitive
from ..plugin_utils.filter_errors import filter_errors


def fence_primitives(
    devices: Sequence[dict[str, Any]], directory: str, ipmitool_agents: Sequence[str]
) -> list[dict[str, Any]]:
    """Return the devices with their fence agent parameters, without secrets, sorted by node and level."""
    with filter_errors():
        listed = [primitive(device, directory, ipmitool_agents) for device in devices_of(devices)]
    return sorted(listed, key=lambda one: (one["server"], one["level"], one["name"]))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "fence_primitives": fence_primitives,
        }
