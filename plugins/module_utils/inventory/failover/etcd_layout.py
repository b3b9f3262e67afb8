# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates ``pgha_etcd``, and derives where its members run. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...etcd.membership import SIZE
from ...model.inventory import PORTS, Host, Inventory, Problem, is_number_in, witness_network
from ...stacks.base import Stack
from ..readers import ETCD_DEFAULTS

WHERE = "pgha_etcd"


def etcd_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check the variable. The rules of the stacks that can use it ensure that there are three hosts."""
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


def layout(chosen: Mapping[str, Any], servers: Sequence[Host], *, lease: bool) -> dict[str, Any]:
    """Return the ``members`` with their addresses, the ports, and the ``firewall`` rules; empty without etcd.

    :param lease: use the clients' network, so that a primary that they cannot reach loses its lease. Otherwise etcd
        is part of the witness, and uses its network.
    """
    if not chosen:
        return {}
    nodes, witnesses = ([one for one in servers if one["role"] == role] for role in ("database", "vote"))
    network = "public" if lease else witness_network(witnesses[0], nodes)
    members = {one["name"]: one["addresses"][network] for one in [*witnesses, *nodes][:SIZE]}
    sources = sorted(address for one in (*witnesses, *nodes) for address in one["addresses"].values())
    rule = {"name": "etcd", "protocol": "tcp", "ports": [str(chosen[key]) for key in ETCD_DEFAULTS], "sources": sources}
    return {**chosen, "members": dict(sorted(members.items())), "firewall": [rule]}
