# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the VIPs during a switchover, while Pacemaker is in maintenance mode.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from ..common.errors import PghaError
from ..common.runner import Runner

IPADDR2 = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"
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


def release(run: Runner, addresses: Sequence[Vip], held: Mapping[str, str]) -> None:
    """Remove the VIPs directly: IPaddr2 would add about 0.1 s each to the write outage.

    :param held: the interface of each VIP that this node holds.
    """
    for address in addresses:
        if address.ip in held:
            argv = ["ip", "address", "delete", f"{address.ip}/{address.prefix}", "dev", held[address.ip]]
            done = run(argv, timeout=COMMAND_SECONDS)
            if done.rc != 0:
                raise PghaError(f"The VIP {address.ip} could not be removed.", ran=argv, said=done.stderr)


def acquire(run: Runner, addresses: Sequence[Vip]) -> None:
    """Add and announce the VIPs through IPaddr2, in parallel."""

    def one(address: Vip) -> None:
        env = {
            "OCF_ROOT": "/usr/lib/ocf",
            "OCF_RESOURCE_INSTANCE": address.resource,
            "OCF_RESKEY_ip": address.ip,
            "OCF_RESKEY_cidr_netmask": str(address.prefix),
            # The same as in the CIB for IPv6; IPaddr2 ignores it for IPv4.
            "OCF_RESKEY_preferred_lft": "0",
        }
        # IPaddr2 keeps announcing in the background for a second; capturing its output would wait for that.
        argv = ["sh", "-c", 'exec "$0" "$@" >/dev/null 2>&1', IPADDR2, "start"]
        done = run(argv, timeout=COMMAND_SECONDS, env=env)
        if done.rc != 0:
            raise PghaError(
                f"The VIP {address.ip} could not be added.",
                ran=[IPADDR2, "start"],
                said=f"exit status {done.rc}",
                next_step="Pacemaker retries automatically; see 'journalctl -t IPaddr2'",
            )

    with ThreadPoolExecutor(len(addresses) or 1) as pool:
        for _done in pool.map(one, addresses):
            pass
