# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates ``pgha_etcd`` and ``pgha_zone``, and derives where the members run. Pure."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...model.inventory import PORTS, Host, Inventory, Problem, is_number_in, witness_network
from ...patroni.settings import ENSEMBLE_SIZE
from ...stacks.base import Stack
from ..readers import ETCD_DEFAULTS

WHERE = "pgha_etcd"
ZONE_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,62}")


def etcd_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check the variable. The rules of the stacks that can use it ensure an odd number of members."""
    values, chosen = inventory.values, inventory.values["etcd"]
    if not isinstance(chosen, Mapping):
        yield Problem(WHERE, f"{chosen!r} is neither true, false nor a mapping with {' and '.join(ETCD_DEFAULTS)}")
        return
    if chosen and not stack.inventory_rules.can_use_etcd:
        yield Problem(WHERE, f"has no effect on the stack {values['stack']}; remove it, or use the stack vote")
    used = {"PostgreSQL": 5432, "the relay": values["relay_port"], "the health endpoints": values["health_port"]}
    for key, port in chosen.items():
        if key not in ETCD_DEFAULTS:
            yield Problem(f"{WHERE}.{key}", f"is unknown; valid keys are {', '.join(ETCD_DEFAULTS)}")
        elif not is_number_in(port, PORTS):
            yield Problem(f"{WHERE}.{key}", f"{port!r} is not a port from {PORTS[0]} to {PORTS[-1]}")
        elif users := [name for name, number in used.items() if number == port]:
            yield Problem(f"{WHERE}.{key}", f"{port} is used by {users[0]}")
        used[f"{WHERE}.{key}"] = port


def zone_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check that the zones are used, and that etcd keeps its quorum without any one of them."""
    zones = {str(host.get("name")): host.get("zone") or "" for host in (*inventory.nodes, *inventory.witnesses)}
    if not any(zones.values()):
        return
    malformed = [name for name, zone in zones.items() if not (isinstance(zone, str) and ZONE_NAME.fullmatch(zone))]
    if not (stack.inventory_rules.has_zones and inventory.values["etcd"]):
        yield Problem("pgha_zone", "has an effect only on the stack vote with pgha_etcd; remove it")
    elif missing := [name for name, zone in zones.items() if not zone]:
        yield Problem("pgha_zone", f"is missing on {', '.join(missing)}; set it on every node and witness, or on none")
    elif malformed:
        rule = "use up to 63 letters, digits, dots, hyphens and underscores"
        yield from (Problem(f"{name}: pgha_zone", f"{zones[name]!r} is not a valid name; {rule}") for name in malformed)
    else:
        largest, count = Counter(zones.values()).most_common(1)[0]
        if len(zones) > count > len(zones) / 2:
            yield Problem(
                "pgha_zone",
                f"{largest} has {count} of the {len(zones)} members of etcd, so no failover would be possible without "
                "that zone. Spread the nodes and the witness over three zones, with fewer than half in each",
            )


def layout(chosen: Mapping[str, Any], servers: Sequence[Host], *, lease: bool) -> dict[str, Any]:
    """Return the ``members`` with their addresses, the ports, and the ``firewall`` rules; empty without etcd.

    :param lease: use the clients' network, so that a primary that they cannot reach loses its lease. Otherwise etcd
        runs on every node and the witness, and uses the network that a witness would.
    """
    if not chosen:
        return {}
    nodes, witnesses = ([one for one in servers if one["role"] == role] for role in ("database", "vote"))
    hosts = [*witnesses, *nodes]
    network = "public" if lease else witness_network(hosts[0], nodes)
    members = {one["name"]: one["addresses"][network] for one in (hosts[:ENSEMBLE_SIZE] if lease else hosts)}
    sources = sorted(address for one in hosts for address in one["addresses"].values())
    rule = {"name": "etcd", "protocol": "tcp", "ports": [str(chosen[key]) for key in ETCD_DEFAULTS], "sources": sources}
    return {**chosen, "members": dict(sorted(members.items())), "firewall": [rule]}
