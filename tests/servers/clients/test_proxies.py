# SPDX-License-Identifier: GPL-3.0-or-later
"""HAProxy, PgBouncer and Pgpool-II: routing, access, and faults with a commit ledger through each."""

import contextlib
import time

import psycopg2
import pytest
from ansible_collections.pgha.cluster.tests.support.clients import proxies
from ansible_collections.pgha.cluster.tests.support.clients.proxies import PORTS, READ_PORT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay

pytestmark = [pytest.mark.on("proxies"), pytest.mark.usefixtures("healed")]
READERS = (READ_PORT, PORTS["pgpool"])


def standbys(cluster: Cluster) -> list[str]:
    return sorted(name for name, role in cluster.roles().items() if role == "standby")


def wait_reads_on(cluster: Cluster, *names: str) -> None:
    for port in READERS:
        proxies.wait_reads_on(cluster, set(names), proxies.vip(cluster), port)


def test_reads_are_spread_evenly_over_the_standbys(clients: Cluster) -> None:
    names = standbys(clients)
    wait_reads_on(clients, *names)
    for port in READERS:
        assert proxies.spread(clients, proxies.vip(clients), port) == dict.fromkeys(names, 10)


@pytest.mark.parametrize("proxy", PORTS)
def test_pgbench_runs_through_the_proxy(clients: Cluster, proxy: str) -> None:
    place = ("-h", proxies.vip(clients), "-p", str(PORTS[proxy]))
    proxies.program(clients, "pgbench", *place, "--initialize", "--quiet")
    assert "processed: 200/200" in proxies.program(clients, "pgbench", *place, "-c4", "-t50")


@pytest.mark.parametrize("proxy", PORTS)
def test_the_proxy_demands_tls_and_the_password(clients: Cluster, proxy: str) -> None:
    address, port = proxies.vip(clients), PORTS[proxy]
    assert proxies.ask_once(clients, address, port, "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
    rewind = clients.primary().must("awk -F: '/pgha_rewind/ {print $5}' /var/lib/postgresql/.pgpass")
    for wrong in ({"sslmode": "disable"}, {"password": "wrong"}, {"user": "pgha_rewind", "password": rewind}):
        with pytest.raises(psycopg2.OperationalError):
            proxies.connect(clients, address, port, **wrong)


def test_the_proxies_admit_only_the_client_networks(clients: Cluster) -> None:
    # This machine reaches that address from the lab's second network.
    outside = clients.lab["proxy1"].addresses["management"]
    assert all(proxies.ask_once(clients, outside, port, "SELECT true", sslmode="verify-ca") for port in PORTS.values())
    with clients.deployed(pgha_client_networks=[f"{clients.prefix}.0.0/24"]):
        for port in PORTS.values():
            with pytest.raises(psycopg2.OperationalError):
                proxies.connect(clients, outside, port, sslmode="verify-ca")


def test_reads_leave_a_lagging_standby_and_fall_back_to_the_primary(clients: Cluster) -> None:
    primary, names = clients.primary(), standbys(clients)
    try:
        for name, rest in ((names[0], names[1]), (names[1], primary.name)):
            clients.must_sql(clients.lab[name], "SELECT pg_wal_replay_pause()")
            clients.must_sql(primary, "SELECT pg_logical_emit_message(true, 'lag', repeat('x', 20000000))", timeout=60)
            wait_reads_on(clients, rest)
    finally:
        for name in names:
            clients.must_sql(clients.lab[name], "SELECT pg_wal_replay_resume()")
    wait_reads_on(clients, *names)


def test_sessions_outlast_a_restart_of_the_health_service_and_a_stopped_observer(clients: Cluster) -> None:
    primary = clients.primary()
    with contextlib.closing(proxies.connect(clients, proxies.vip(clients), PORTS["haproxy"])) as session:

        def closed() -> bool:
            with contextlib.suppress(psycopg2.OperationalError):
                return not proxies.ask(session, "SELECT true")
            return True

        primary.must("systemctl restart pgha-health")
        assert not closed()
        try:
            primary.must("systemctl stop pgha-observer")
            must_stay(lambda: not closed(), 15, "HAProxy keeps the session")
            assert proxies.ask_once(clients, proxies.vip(clients), PORTS["haproxy"], "SELECT NOT pg_is_in_recovery()")
        finally:
            primary.must("systemctl start pgha-observer")
    wait_reads_on(clients, *standbys(clients))


@pytest.mark.on("proxies", "routed")
def test_a_power_cut_of_the_primary_loses_no_commit(clients: Cluster) -> None:
    old = clients.primary()
    with proxies.writing(clients, "primary") as writers:
        proxies.power_cut(writers, old)
    assert old.name in standbys(clients)
    proxies.wait_reads_on(clients, set(standbys(clients)), proxies.entries(clients)["haproxy"][0], READ_PORT)


def test_a_lost_standby_gets_no_reads_until_it_is_back(clients: Cluster) -> None:
    lost, other = standbys(clients)
    with proxies.writing(clients, "standby") as writers:
        clients.lab[lost].power_cut()
        wait_reads_on(clients, other)
        writers.wait_writes(time.monotonic())
        clients.lab[lost].power_on()
        clients.wait_healthy(180)
    wait_reads_on(clients, lost, other)


def test_the_vip_leaves_a_proxy_that_lost_power_or_one_of_its_services(clients: Cluster) -> None:
    first = proxies.active(clients)
    with proxies.writing(clients, "proxy") as writers:
        proxies.power_cut(writers, first)
        second = proxies.active(clients)
        assert second.name != first.name
        try:
            second.must("systemctl stop pgha-pgbouncer")
            writers.wait_writes(time.monotonic())
            assert proxies.active(clients).name == first.name
            # A PgBouncer that is down does not block a switchover.
            proxies.switch_over(writers)
        finally:
            second.must("systemctl start pgha-pgbouncer")


@pytest.mark.on("proxies", "routed")
def test_switchovers_and_a_rolling_restart_cause_no_error_behind_pgbouncer(clients: Cluster) -> None:
    with proxies.writing(clients, "switchovers", patient_pool=True) as writers:
        for _switchover in range(10 if clients.write else 3):
            proxies.switch_over(writers)
        clients.playbooks.must("rolling_restart", pgha_restart="all")
        writers.wait_writes(time.monotonic())
        assert writers.errors(proxies.DIRECT), "a client without a pooler does notice"
        assert not writers.errors("pgbouncer")


@pytest.mark.parametrize(
    ("variables", "file"),
    [
        pytest.param({"haproxy_read_port": 70000}, "pgha-haproxy/haproxy.cfg", id="haproxy"),
        pytest.param(
            {"pgha_pgbouncer": {"settings": {"pool_sise": 8}}}, "pgha-pgbouncer/pgbouncer.ini", id="pgbouncer"
        ),
        pytest.param({"pgha_pgpool": {"settings": {"num_init_childs": 8}}}, "pgha-pgpool/pgpool.conf", id="pgpool"),
    ],
)
def test_an_invalid_configuration_does_not_replace_a_working_one(clients: Cluster, variables: dict, file: str) -> None:
    before = clients.lab["proxy1"].must(f"cat /etc/{file}")
    result = clients.playbooks.run("deploy", **variables)
    assert result.rc != 0
    assert file in result.errors
    assert clients.lab["proxy1"].must(f"cat /etc/{file}") == before
    for address, port in proxies.entries(clients).values():
        assert proxies.ask_once(clients, address, port, "SELECT true")


def test_remove_standby_and_add_standby_update_haproxy(clients: Cluster) -> None:
    stays, leaves = standbys(clients)
    primary = clients.primary().name
    clients.playbooks.must("remove_standby", pgha_target=leaves, pgha_primary=primary)
    assert f"server {leaves} " not in clients.lab["proxy2"].must("cat /etc/pgha-haproxy/haproxy.cfg")
    wait_reads_on(clients, stays)
    clients.playbooks.must("add_standby", pgha_target=leaves)
    clients.wait_healthy()
    wait_reads_on(clients, stays, leaves)
