# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the VIPs during a switchover, while Pacemaker is in maintenance mode.

IPaddr2 would add about 0.1 s to the write outage on each node.
"""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.system.vips import InterfaceVips

COMMAND_SECONDS = 20.0


@dataclass(frozen=True)
class Vip:
    """A VIP that runs on the primary.

    :ivar resource: its IPaddr2 resource.
    """

    resource: str
    ip: str
    prefix: int


def interfaces(run: Runner, addresses: Sequence[Vip]) -> dict[str, str]:
    """Return the interface of each VIP that this node holds."""
    found = {}
    for address in addresses:
        argv = ["ip", "-oneline", "address", "show", "to", address.ip]
        words = run(argv, timeout=COMMAND_SECONDS).stdout.split()
        if len(words) > 1:
            found[address.ip] = words[1]
    return found


def routes(run: Runner, addresses: Sequence[Vip]) -> dict[str, str]:
    """Return the interface on which IPaddr2 will expect each VIP that this node lacks."""
    found = {}
    held = interfaces(run, addresses)
    for address in (one for one in addresses if one.ip not in held):
        network = ipaddress.ip_interface(f"{address.ip}/{address.prefix}").network
        argv = ["ip", f"-{network.version}", "-json", "route", "list", "match", str(network)]
        listed = json.loads(run(argv, timeout=COMMAND_SECONDS).stdout or "[]")
        direct = [one for one in listed if "/" in one["dst"] and "dev" in one and "gateway" not in one]
        if not direct:
            raise PghaError(f"Nothing was stopped: this node has no route to the VIP {address.ip}.")
        found[address.ip] = max(direct, key=lambda one: int(one["dst"].partition("/")[2]))["dev"]
    return found


def move(run: Runner, addresses: Sequence[Vip], places: Mapping[str, str], *, take: bool) -> None:
    """Add or remove the VIPs whose interface is given."""
    for address in addresses:
        if address.ip in places:
            InterfaceVips((), "", run).change(address.ip, address.prefix, places[address.ip], take=take)
