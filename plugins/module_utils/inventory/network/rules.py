# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates ``pgha_networks`` and the VIPs. Pure."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ...common.text.ip import address, network
from ...model.inventory import Problem
from ...stacks.base import Stack

if TYPE_CHECKING:
    import netaddr

Subnets = Mapping[str, Sequence["netaddr.IPNetwork"]]
"""The subnets of each network: one, unless it is routed."""

WITHOUT_VIPS = "where no VIP can move, use the stack vote without VIPs (docs/guides/networks.md#without-a-vip)"


def subnets_of(raw: Any) -> tuple[Subnets, list[Problem]]:
    """Return the valid networks, and the problems of the others."""
    where = "pgha_networks"
    if not isinstance(raw, Mapping):
        return {}, [Problem(where, "must map public, and optionally replication and management, to networks")]
    good: dict[str, list[netaddr.IPNetwork]] = {}
    problems = [] if "public" in raw else [Problem(where, "has no network public")]
    for name, written in raw.items():
        for text in written if isinstance(written, list) and written else [written]:
            found, key = network(text), f"{where}.{name}"
            if found is None:
                problems.append(Problem(key, f"{text!r} is not a network in CIDR form, such as 10.0.1.0/24"))
            elif found.ip != found.network:
                problems.append(Problem(key, f"{text} is an address in {found.cidr}; write {found.cidr}"))
            else:
                good.setdefault(str(name), []).append(found)
    for one, other in itertools.combinations(sorted(good), 2):
        if any(mine in theirs or theirs in mine for mine in good[one] for theirs in good[other]):
            optional = one if one != "public" else other
            advice = f"{optional} is optional, so remove it here and from pgha_addresses"
            problems.append(Problem(f"{where}.{one}", f"overlaps with {other}; {advice}"))
    return good, problems


def address_in(where: str, text: Any, name: str, networks: Subnets) -> Iterator[Problem]:
    """Check that an address is a host's address in a network."""
    found = address(text)
    if found is None:
        yield Problem(where, f"{text!r} is not an IP address")
    elif name not in networks:
        yield Problem(where, f"there is no network {name} in pgha_networks")
    elif (subnet := next((one for one in networks[name] if found in one), None)) is None:
        yield Problem(where, f"{text} is outside of the network {name} ({', '.join(map(str, networks[name]))})")
    elif subnet.size > 2 and found in (subnet.network, subnet.broadcast):
        yield Problem(where, f"{text} is the network or broadcast address of {subnet}")


def vip_in(where: str, text: Any, name: str, networks: Subnets) -> Iterator[Problem]:
    """Check a VIP. It is announced by ARP, which no router forwards."""
    if len(networks.get(name, ())) > 1:
        yield Problem(where, f"cannot move between the subnets of the network {name}; {WITHOUT_VIPS}")
    else:
        yield from address_in(where, text, name, networks)


def vip_problems(values: Mapping[str, Any], networks: Subnets, stack: Stack) -> Iterator[Problem]:
    """Check ``pgha_virtual_addresses``."""
    where, raw, rules = "pgha_virtual_addresses", values["virtual_addresses"], stack.inventory_rules
    if not rules.vips:
        if raw:
            yield Problem(where, f"the stack {stack.name} moves no VIP; use a proxy, which can have pgha_proxy_vip")
        return
    if not isinstance(raw, Mapping):
        yield Problem(where, f"must map VIPs to addresses; valid keys are {', '.join(rules.vips)}")
        return
    if "write" not in raw and rules.needs_write_vip:
        yield Problem(where, f"has no write VIP, which the stack {stack.name} needs; {WITHOUT_VIPS}")
    for kind, text in raw.items():
        if kind in rules.vips:
            yield from vip_in(f"{where}.{kind}", text, rules.vips[kind], networks)
        else:
            yield Problem(f"{where}.{kind}", f"is unknown; valid keys are {', '.join(rules.vips)}")
