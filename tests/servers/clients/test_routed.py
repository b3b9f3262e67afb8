# SPDX-License-Identifier: GPL-3.0-or-later
"""The stack vote without a VIP, on nodes in different routed subnets."""

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import proxies
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay

pytestmark = [pytest.mark.on("routed"), pytest.mark.usefixtures("healed")]


def test_the_nodes_reach_each_other_only_through_a_router(clients: Cluster) -> None:
    for node in clients.servers():
        assert " via " in node.must(f"ip route get {clients.other(node).address}")


def test_a_stack_that_needs_a_vip_says_so(clients: Cluster) -> None:
    result = clients.playbooks.run(
        "deploy", pgha_stack="pacemaker", pgha_virtual_addresses={"write": f"{clients.prefix}.10.100"}
    )
    assert "cannot move between the subnets" in result.output
    assert not result.changed


def test_the_witness_prevents_a_failover_while_it_reaches_the_primary(clients: Cluster) -> None:
    primary = clients.primary()
    standby = clients.other(primary)
    with proxies.writing(clients, "partition") as writers:
        # Without its agent, the primary cannot win by fencing first.
        primary.must("pgha pause")
        standby.must(f"ip route add blackhole {primary.address}")
        try:
            must_stay(lambda: primary.is_on() and clients.node_state(standby).role == "standby", 15, "no failover")
            assert "the witness still reaches the primary" in standby.must("pgha-agent why")
        finally:
            standby.ssh(f"ip route delete blackhole {primary.address}")
            primary.ssh("pgha resume")
        writers.wait_writes(time.monotonic())
    clients.wait_healthy()


def test_the_drill_finds_the_primary_without_a_vip(clients: Cluster) -> None:
    options = {
        "pgha_confirm": clients.cluster_name,
        "pgha_drill_faults": "kill",
        "pgha_output_directory": str(clients.work),
    }
    assert "PASSED" in clients.playbooks.must("drill", **options).output


def test_with_etcd_the_proxies_follow_a_failover_without_fencing(clients: Cluster) -> None:
    with clients.reconfigured(pgha_etcd=True, pgha_fence_devices=[]):
        primary = clients.primary()
        with proxies.writing(clients, "etcd") as writers, faults.power_cut(primary):
            writers.wait_writes(time.monotonic())
            assert clients.node_state(clients.other(primary)).role == "primary"
        clients.wait_healthy()
