# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Features of the vote stack: a relay that forwards probes or clearly refuses them, and VIPs moved by pgha-agent."""

import socket

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = pytest.mark.on("vote_faults")

PORT = 5433
# An SSLRequest, which PostgreSQL answers with one letter. Prints that letter, `closed`, or `silent`.
ASK = """python3 - <<'END'
import socket
with socket.create_connection(("{host}", {port}), timeout=3) as asked:
    asked.settimeout(1.5)
    try:
        asked.sendall(bytes.fromhex("0000000804d2162f"))
        print(asked.recv(1).decode() or "closed")
    except ConnectionError:
        print("closed")
    except TimeoutError:
        print("silent")
END"""
# CAP_KILL to end a hung PostgreSQL, CAP_NET_ADMIN to configure the VIPs, and CAP_NET_RAW for gratuitous ARP.
CAPABILITIES = 1 << 5 | 1 << 12 | 1 << 13


def through_the_relay(clients: Cluster, server: Server) -> str:
    """Return the response that a node gets when it probes the primary through the witness."""
    return server.must(ASK.format(host=clients.lab["vote1"].addresses["management"], port=PORT))


def test_both_nodes_reach_the_primary_through_the_witness(clients: Cluster) -> None:
    clients.wait_healthy()
    for server in clients.servers():
        assert through_the_relay(clients, server) in {"S", "N"}


@pytest.mark.usefixtures("healed")
def test_a_refusal_by_the_relay_differs_from_its_silence(clients: Cluster) -> None:
    """A hung witness still accepts connections, because its kernel does that (S3)."""
    clients.wait_healthy()
    primary, vote = clients.primary(), clients.lab["vote1"]
    standby = clients.other(primary)
    # As if no node held the write VIP.
    vote.must(f"ip route add blackhole {clients.write}/32")
    try:
        assert through_the_relay(clients, standby) == "closed"
    finally:
        vote.must(f"ip route del blackhole {clients.write}/32")
    vote.must("systemctl kill --signal STOP 'pgha-relay-*.service'")
    try:
        assert through_the_relay(clients, standby) == "silent"
    finally:
        vote.must("systemctl kill --signal CONT 'pgha-relay-*.service'")
    assert through_the_relay(clients, standby) in {"S", "N"}


def test_only_cluster_nodes_can_use_the_relay(clients: Cluster) -> None:
    """Otherwise it would be a path to PostgreSQL on which pg_hba.conf sees the witness as the client."""
    with (
        pytest.raises(OSError),
        socket.create_connection((clients.lab["vote1"].addresses["management"], PORT), timeout=3) as asked,
    ):
        asked.settimeout(2)
        asked.sendall(bytes.fromhex("0000000804d2162f"))
        asked.recv(1)


def test_the_relay_and_the_agent_have_minimal_privileges(clients: Cluster) -> None:
    vote = clients.lab["vote1"]
    assert set(vote.must("ps -o user= -C haproxy").split()) == {"haproxy"}
    assert vote.must("ss -Hltn 'sport = :5433'").count("LISTEN") == 1
    for server in clients.servers():
        status = server.must("cat /proc/$(systemctl show --property MainPID --value pgha-agent)/status")
        effective = next(line.split()[1] for line in status.splitlines() if line.startswith("CapEff:"))
        assert int(effective, 16) == CAPABILITIES


def test_a_vip_that_is_deleted_by_hand_is_restored(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    interface, address = primary.must(f"ip -o -4 address show to {clients.write}").split()[1:4:2]
    primary.must(f"ip address del {address} dev {interface}")
    wait_until(lambda: clients.has_address(primary, clients.write), 15, "the write VIP is back")
    clients.wait_healthy()
