# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The VIPs of a switchover, in a network namespace of their own."""

import os
import subprocess

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.common.system import vips
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.vips import Vip, interfaces, move, routes

ADDRESSES = [Vip("write", "192.0.2.100", 24), Vip("read", "2001:db8::100", 64)]
SET_UP = """
ip link add one type veth peer name two; ip link set one up; ip link set two up
ip address add 192.0.2.1/24 dev one; ip address add 192.0.0.1/16 dev two; ip address add 2001:db8::1/64 dev two nodad
ip route add default via 192.0.0.2; echo; exec cat
"""


@pytest.fixture
def node(monkeypatch):
    if os.geteuid() != 0:
        pytest.skip("NOT RUN: needs root")
    monkeypatch.setattr(vips, "announce", lambda *_where: None)
    with subprocess.Popen(
        ["unshare", "--net", "sh", "-ec", SET_UP], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as holder:
        assert holder.stdout.readline()
        yield lambda argv, **more: run(["nsenter", "--net", f"--target={holder.pid}", *argv], **more)


def test_they_are_added_in_their_networks_and_only_held_ones_are_removed(node):
    for _repeated in range(2):
        move(node, ADDRESSES, routes(node, ADDRESSES), take=True)
    assert interfaces(node, ADDRESSES) == {"192.0.2.100": "one", "2001:db8::100": "two"}
    # Otherwise the new primary would use an IPv6 VIP as its source address.
    assert "deprecated" in node(["ip", "address"], timeout=30).stdout
    for _repeated in range(2):
        move(node, ADDRESSES, interfaces(node, ADDRESSES), take=False)
    assert not interfaces(node, ADDRESSES)


def test_a_vip_outside_the_nodes_networks_is_named(node):
    with pytest.raises(PghaError, match=r"198\.51\.100\.1"):
        routes(node, [Vip("write", "198.51.100.1", 24)])
