# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface through which inventory validation applies the rules of one stack.

Pure.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import ClassVar

from ...common.timeouts import Profile
from ...model.inventory import Host, Inventory, Problem


class InventoryRules:
    """What one stack requires of an inventory.

    :cvar vips: each kind of VIP that the stack supports, and the network that it belongs to.
    :cvar needs_write_vip: the stack cannot work without one, and so not across routed subnets.
    :cvar runs_proxy_clone: its cluster manager can run HAProxy and the proxy VIP on the nodes.
    :cvar uses_keepalived: the configuration of keepalived on the nodes is the stack's.
    :cvar has_zones: it supports ``pgha_zone``, given ``pgha_etcd``.
    :cvar can_use_etcd: it supports ``pgha_etcd``.
    :cvar modes: the supported replication modes.
    :cvar refused_modes: the modes of other stacks, each with the reason why this stack lacks it.
    :cvar timeouts: which of the derived timeouts apply.
    """

    vips: ClassVar[Mapping[str, str]] = {"write": "public", "read": "public"}
    needs_write_vip: ClassVar[bool] = True
    runs_proxy_clone: ClassVar[bool] = False
    uses_keepalived: ClassVar[bool] = False
    has_zones: ClassVar[bool] = False
    can_use_etcd: ClassVar[bool] = False
    modes: ClassVar[tuple[str, ...]] = ("sync",)
    refused_modes: ClassVar[Mapping[str, str]] = {}
    timeouts: ClassVar[Profile] = Profile()

    def problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Return the stack-specific reasons why an inventory cannot be deployed."""
        raise NotImplementedError

    def warnings(self, inventory: Inventory) -> Iterator[str]:
        """Return the stack-specific warnings about a valid inventory."""
        raise NotImplementedError

    def without_priorities(self, inventory: Inventory) -> str:
        """Say where ``pgha_failover_priority`` has no effect; empty if it has one."""
        return f"on the stack {inventory.values['stack']}"

    def fenced(self, inventory: Inventory) -> list[str]:
        """Return the hosts whose fence devices are used."""
        return [str(host["name"]) for host in inventory.hosts if host.get("fence_devices")]

    def has_shared_disk(self, inventory: Inventory) -> bool:
        """Return whether the nodes share one disk."""
        return False

    def forbidden_ping_targets(self, inventory: Inventory) -> Sequence[Host]:
        """Return the hosts that must not be ping targets. A node with a cut cable still reaches its own addresses."""
        return inventory.nodes

    def describe_data(self, inventory: Inventory) -> str:
        """Describe how the data reaches the other nodes, for the summary of a valid inventory."""
        return f"{inventory.values['replication_mode']} replication"

    def describe_witness(self, inventory: Inventory) -> str:
        """Name the witness, for the summary of a valid inventory."""
        return str(inventory.witnesses[0]["name"]) if inventory.witnesses else "none"
