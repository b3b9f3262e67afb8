# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies on the database nodes, added to a running cluster and removed again."""

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import proxies
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.clients.proxies import PORTS
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_unattended"), pytest.mark.usefixtures("healed")]


def running(cluster: Cluster, proxy: str) -> list[str]:
    return [one.name for one in cluster.servers() if one.ssh(f"systemctl is-active pgha-{proxy}").rc == 0]


def test_pacemaker_runs_haproxy_as_a_clone_and_moves_its_vip(clients: Cluster) -> None:
    with clients.deployed(pgha_haproxy=True, pgha_proxy_vip=proxies.vip(clients)):
        assert running(clients, "haproxy") == ["db1", "db2"]
        with proxies.writing(clients, "clone", {"haproxy": (proxies.vip(clients), PORTS["haproxy"])}) as writers:
            proxies.switch_over(writers)
            holder = proxies.active(clients, clients.database)
            with faults.service_paused(holder, "pgha-haproxy"):
                writers.wait_writes(time.monotonic())
            hung, holder = holder, proxies.active(clients, clients.database)
            assert holder.name != hung.name
            proxies.power_cut(writers, holder)
            assert proxies.active(clients, clients.database).name != holder.name
    assert not running(clients, "haproxy")


@pytest.mark.on("vote_unattended")
def test_a_switchover_causes_no_error_behind_pgbouncer(clients: Cluster) -> None:
    with clients.deployed(pgha_pgbouncer={"settings": {"pool_mode": "transaction"}}, pgha_databases=[SHOP]):
        way = {"pgbouncer": (clients.primary().address, PORTS["pgbouncer"])}
        with proxies.writing(clients, "pooled", way, patient_pool=True) as writers:
            proxies.switch_over(writers)
            writers.wait_writes(time.monotonic())
            assert not writers.errors("pgbouncer")
    assert not running(clients, "pgbouncer")


@pytest.mark.on("keepalived_faults", "vote_unattended")
def test_the_read_vip_is_optional(clients: Cluster) -> None:
    vips = {kind: address for kind in ("write", "replication") if (address := getattr(clients, kind))}
    try:
        clients.playbooks.must("deploy", pgha_virtual_addresses=vips)
        assert not any(clients.has_address(one, clients.read) for one in clients.servers())
        assert "; redundant" in clients.playbooks.must("switchover", pgha_virtual_addresses=vips).output
    finally:
        clients.playbooks.must("deploy")
    clients.wait_healthy()
