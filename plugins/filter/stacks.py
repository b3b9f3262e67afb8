# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filters that answer what a stack can do, and what follows from that for the node's services."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ..module_utils.common.text import spellings
from ..module_utils.stacks.registry import stack_named
from ..module_utils.vrrp import plan
from ..plugin_utils.filter_errors import filter_errors


def capabilities(stack: str) -> dict[str, bool | str]:
    """Return the capabilities of a stack."""
    return asdict(stack_named(stack).capabilities)


def health_sources(
    topology: Mapping[str, Any], networks: Sequence[str], poolers: Sequence[Mapping[str, Any]] = ()
) -> list[str]:
    """Return the addresses and networks that may use the health endpoints."""
    # A node may use a VIP as its source address. A pooler that is given by name has to be listed as a monitor.
    own = [*topology["all_addresses"], *(one["address"] for one in topology["virtual"].values())]
    proxies = [spellings.address(one["host"]) for one in poolers if spellings.interface(one.get("host"))]
    return list(dict.fromkeys([*own, *proxies, *networks]))


def vrrp_instances(
    name: str, servers: Sequence[str], addresses: Mapping[str, str], virtual: Mapping[str, Any], first: int
) -> list[dict[str, Any]]:
    """Return the VRRP instances that a node runs."""
    with filter_errors():
        return plan.instances(name, servers, addresses, virtual, int(first))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "vrrp_instances": vrrp_instances,
            "interface_of": filter_errors()(plan.interface_of),
        }
