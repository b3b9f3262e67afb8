# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the VRRP instances of a two-node cluster: one per client VIP, and two with which the nodes monitor each other.

Pure. Only the master of a VRRP instance advertises, so one instance lets only one node detect the other's failure.
Each node therefore has a *beacon* instance, of which it is always master, and *watches* its peer's beacon, of which it
becomes master only when the advertisements stop. A VRRPv3 instance needs an address; these two use a loopback address,
which every node already has and no client can use.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from typing import Any

from ..common.errors import PghaError
from ..common.text.ip import comparable

# VRRP priorities. The value in its track file is added to the priority of the read instance.
BEACON, WATCH, WRITE, READ = 200, 100, 100, 1
ROUTER_ID_OFFSETS = {"write": 0, "read": 1, "beacon": 2}
MAX_ROUTER_ID = 255


def _loopback(address: str, router_id: int) -> str:
    """Return an unroutable address of the same family as the node's own."""
    if ipaddress.ip_address(address).version == 4:
        return f"127.93.112.{router_id}/32"
    return f"fe80::5067:6861:{router_id:x}/128"


def _client(kind: str, router_id: int, virtual: Mapping[str, Any]) -> dict[str, Any]:
    """Return the instance of a client VIP.

    pgha-agent alone places the write VIP, through the track file, so that instance has equal priorities, never preempts
    and needs only one missed advertisement. The read VIP moves to the node with the higher priority, with preemption.
    """
    write = kind == "write"
    return {
        "name": kind,
        "router_id": router_id,
        "priority": WRITE if write else READ,
        "preempt": not write,
        "down_adverts": 1 if write else 3,
        "address": f"{virtual['address']}/{virtual['prefix']}",
        "track_files": [kind],
        "tracked": True,
    }


def _neighbour(name: str, router_id: int, own: str) -> dict[str, Any]:
    """Return a beacon or watch instance. A beacon stops with pgha-agent, so the peer treats that node as failed."""
    beacon = name == "beacon"
    return {
        "name": name,
        "router_id": router_id,
        "priority": BEACON if beacon else WATCH,
        "preempt": True,
        "down_adverts": 3,
        "address": _loopback(own, router_id),
        "loopback": True,
        "track_files": [],
        "tracked": beacon,
    }


def instances(
    name: str, servers: Sequence[str], addresses: Mapping[str, str], virtual: Mapping[str, Any], first: int
) -> list[dict[str, Any]]:
    """Return the instances that a node runs.

    :param name: this node.
    :param servers: both nodes, in the same order on each.
    :param addresses: each node's address in the public network.
    :param virtual: kind (write, and optionally read) to address and prefix.
    :param first: the first of four router IDs that no other VRRP router of that network uses.
    """
    if len(servers) != 2 or name not in servers:
        raise PghaError(f"VRRP needs exactly two nodes, and {name} must be one of them ({', '.join(servers)}).")
    if not 0 < first <= MAX_ROUTER_ID - 3:
        raise PghaError(f"The first of the four VRRP router IDs must be from 1 to {MAX_ROUTER_ID - 3}, not {first}.")
    own, other = servers.index(name), 1 - servers.index(name)
    beacons = first + ROUTER_ID_OFFSETS["beacon"]
    return [
        *(
            _client(kind, first + ROUTER_ID_OFFSETS[kind], virtual[kind])
            for kind in ("write", "read")
            if kind in virtual
        ),
        _neighbour("beacon", beacons + own, addresses[name]),
        _neighbour("watch", beacons + other, addresses[name]),
    ]


def _device_of_alias(facts: Mapping[str, Any], alias: str) -> str:
    """Return the device of an address label. Ansible lists ``eth0:1`` as an interface ``eth0_1`` without a device."""
    default = facts.get("default_ipv4") or {}
    if default.get("interface") and str(default.get("alias")).replace(":", "_") == alias:
        return str(default["interface"])
    devices = [str(one) for one in facts["interfaces"] if (facts.get(str(one).replace("-", "_")) or {}).get("device")]
    parents = [one for one in devices if alias.startswith(f"{one}_")] or [
        one for one in devices if alias.startswith(one)
    ]
    return max(parents, key=len, default=alias)


def interface_of(facts: Mapping[str, Any], address: str) -> str:
    """Return the interface that holds an address, from a host's facts.

    :raises PghaError: the address is not configured on the host, or is wrong in the inventory.
    """
    wanted = comparable(address)
    for device in facts.get("interfaces") or ():
        # Ansible spells the name of a fact without hyphens.
        found = facts.get(str(device)) or facts.get(str(device).replace("-", "_")) or {}
        first = found.get("ipv4") or {}
        held = [first, *(found.get("ipv4_secondaries") or ()), *(found.get("ipv6") or ())]
        if any(comparable(one.get("address", "")) == wanted for one in held):
            return str(found.get("device") or _device_of_alias(facts, str(device)))
    raise PghaError(
        f"No interface of this host has the address {address}.",
        next_step="configure it on the host, or correct pgha_addresses in the inventory",
    )
