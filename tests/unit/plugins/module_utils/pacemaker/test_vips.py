# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adding and removing VIPs during a switchover."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.vips import Vip, acquire, interfaces, release


class Network:
    """A fake IPaddr2 and ``ip``."""

    def __init__(self, rc: int = 0) -> None:
        self.rc = rc
        self.seen: list[str] = []
        self.preferred: set[str | None] = set()

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        self.preferred |= {env.get("OCF_RESKEY_preferred_lft")} if env else set()
        given = f" {env['OCF_RESKEY_ip']}/{env['OCF_RESKEY_cidr_netmask']}" if env else ""
        words = argv[3:] if argv[0] == "sh" else argv
        self.seen.append(" ".join([words[0].rpartition("/")[2], *words[1:]]) + given)
        shown = "2: eth1    inet 10.0.0.100/24 scope global eth1" if argv[-1] == "10.0.0.100" else ""
        return Completed(self.rc, shown, "no such network")


ADDRESSES = [Vip("write-address", "10.0.0.100", 24), Vip("replication-address", "10.0.1.100", 25)]


def test_vips_are_added_through_ipaddr2() -> None:
    network = Network()
    acquire(network, ADDRESSES)
    assert sorted(network.seen) == ["IPaddr2 start 10.0.0.100/24", "IPaddr2 start 10.0.1.100/25"]
    # Otherwise the new primary would use an IPv6 VIP as its source address.
    assert network.preferred == {"0"}


def test_a_vip_that_cannot_be_added_is_named() -> None:
    with pytest.raises(PghaError, match=r"10\.0\.0\.100 could not be added"):
        acquire(Network(1), ADDRESSES)


def test_only_held_vips_are_removed() -> None:
    network = Network()
    held = interfaces(network, ADDRESSES)
    assert held == {"10.0.0.100": "eth1"}
    network.seen.clear()
    release(network, ADDRESSES, held)
    assert network.seen == ["ip address delete 10.0.0.100/24 dev eth1"]
