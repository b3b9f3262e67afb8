# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filters that derive a node's keepalived configuration."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.vrrp import plan
from ..plugin_utils.filter_errors import filter_errors


def vrrp_instances(
    name: str, servers: Sequence[str], addresses: Mapping[str, str], virtual: Mapping[str, Any], first: int
) -> list[dict[str, Any]]:
    """Return the VRRP instances that a node runs."""
    with filter_errors():
        return plan.instances(name, servers, addresses, virtual, int(first))


def interface_of(facts: Mapping[str, Any], address: str) -> str:
    """Return the interface of a host that has an address."""
    with filter_errors():
        return plan.interface_of(facts, address)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"vrrp_instances": vrrp_instances, "interface_of": interface_of}
