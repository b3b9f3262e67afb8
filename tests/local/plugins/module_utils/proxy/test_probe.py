# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The login through each port of the real proxies: what the primary reports, and when a host gives up the VIP."""

import contextlib
import ctypes
import json
import os
import re
import signal
import socket
import struct
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import psycopg
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import ports
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pooler import Poolers
from ansible_collections.pgha.cluster.plugins.module_utils.proxy import vip_check
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.probe import Outcome, Port
from ansible_collections.pgha.cluster.tests.support.local.proxies import (
    CLIENT,
    CONSOLE,
    NODES,
    OUTCAST,
    PASSWORD,
    PORTS,
    PROXY,
    local_proxies,
)
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

PEER = "192.0.2.1"
ONLY_THE_APPLICATION = [
    {"database": "shop", "user": "app,report,pgha_proxy", "address": "all"},
    {"database": "all", "user": "all", "address": "all", "method": "reject"},
]


@pytest.fixture(scope="module")
def proxies():
    with local_proxies() as running, pytest.MonkeyPatch.context() as patch:
        running.server.sql("REVOKE CONNECT ON DATABASE shop, postgres FROM PUBLIC")
        layout = running.render(postgresql_hba=ONLY_THE_APPLICATION)["layout"]
        running.config = NodeConfig("shop", "n1", "vote", instance=running.server.instance, proxies=layout["ports"])
        patch.setattr(ports, "PASSWORD_FILE", running.directory / "probe.json")
        ports.PASSWORD_FILE.write_text(json.dumps({"password": PASSWORD}))
        running.start(*PORTS)
        yield running


def problems(config):
    return {one.code: one.message for one in Vitals(**ports.check(config, ["shop"]).vitals(config)).problems("n1")}


def sessions(proxies, database="shop"):
    return proxies.server.sql(f"SELECT usename FROM pg_stat_activity WHERE datname = '{database}'").split()


@contextlib.contextmanager
def hanging(proxies, name):
    os.killpg(proxies.processes[name].pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.killpg(proxies.processes[name].pid, signal.SIGCONT)


@pytest.fixture
def check(proxies, monkeypatch):
    """The holder's check. PostgreSQL itself stands for a sound peer."""
    monkeypatch.setattr(
        vip_check, "Port", lambda host, *port: Port(NODES["n1"], 5432) if host == PEER else Port(host, *port)
    )
    monkeypatch.setattr(vip_check, "OWN_SECONDS", 1.0)
    monkeypatch.setattr(vip_check, "HOLDER_SECONDS", 0.0)
    settings = vip_check.Settings(PROXY, [PEER], proxies.config.proxies, 0.5, PASSWORD)
    return vip_check.Check(settings, proxies.directory, lambda _vip: True)


def test_a_check_leaves_no_session_and_no_line_in_a_log(proxies):
    logs = [proxies.directory / name for name in ("pgha-pgpool/log", "pgha-pgbouncer/log", "primary.log")]
    wait_until(lambda: not problems(proxies.config), 30, "every port serves")
    before = [log.read_text() for log in logs]
    checked = ports.check(proxies.config, ["shop"])
    assert {answer.outcome for answer in checked.answers.values()} == {Outcome.SERVED}
    assert [name.split()[0] for name in checked.certificates] == ["pgbouncer", "pgpool"]
    wait_until(lambda: not sessions(proxies), 5, "nothing would block dropdb")
    lines = "".join(log.read_text().removeprefix(old) for log, old in zip(logs, before, strict=True)).splitlines()
    # The quietest way to leave Pgpool-II after reading its certificate.
    assert [line for line in lines if "LOG:  invalid cancel key" not in line] == []


def test_only_the_probe_gets_to_the_database_postgres_and_only_from_the_cluster(proxies):
    for user in ("pgha_probe", "pgha_probe_lookup"):
        assert not any(proxies.admits(port, OUTCAST, user) for port in (5432, PORTS["pgbouncer"], PORTS["pgpool"]))
    with pytest.raises(psycopg.OperationalError, match="login rejected"):
        proxies.connect(PORTS["pgbouncer"], dbname="postgres")


def test_logins_work_after_a_database_is_dropped_and_restored(proxies, monkeypatch):
    dump, databases = proxies.directory / "shop.dump", ports.Databases(proxies.config)
    with Session(**proxies.server.login) as session:
        databases.poll(session.ask, due=True)
        databases.thread.join()
        proxies.server.must("pg_dump", "-Fc", "-f", dump, "shop")
        proxies.server.must("dropdb", "--force", "shop")
        proxies.server.must("pg_restore", "-C", "-d", "postgres", dump)
        monkeypatch.setattr(ports, "CREATE_SECONDS", 60)
        assert "pgbouncer on p1 port 6432 (database shop: " in problems(proxies.config)[Code.CLIENTS_NOT_SERVED]
        databases.poll(session.ask, due=False)
        databases.thread.join()
    assert proxies.admits(PORTS["pgbouncer"]) and not problems(proxies.config)


def test_clients_are_served_while_one_of_their_addresses_works(proxies):
    down = [
        {**port, "name": f"{port['name']} of p2", "port": port["port"], "host": PEER} for port in proxies.config.proxies
    ]
    assert problems(replace(proxies.config, proxies=[*proxies.config.proxies, *down])).keys() == {Code.PROXY_DOWN}
    behind_a_vip = [{**port, "entry": False} for port in proxies.config.proxies]
    assert Code.CLIENTS_NOT_SERVED in problems(replace(proxies.config, proxies=[*behind_a_vip, *down]))


def test_a_pause_neither_waits_for_the_probe_nor_suffers_from_it(proxies):
    poolers = Poolers([{"host": CONSOLE, "port": PORTS["pgbouncer"], "user": "pgha_proxy", "password": PASSWORD}])
    port = Port(PROXY, PORTS["pgbouncer"], "pgbouncer")
    with ThreadPoolExecutor() as pool:
        probing = pool.submit(lambda: {port.probe(PASSWORD, 10, ["shop"] * 5).outcome for _round in range(3)})
        with poolers.paused():
            assert port.probe(PASSWORD, 0.2).outcome is Outcome.FAILED
        assert probing.result() == {Outcome.SERVED} and proxies.admits(PORTS["pgbouncer"])


@pytest.mark.slow_variants
@pytest.mark.parametrize("name", list(reversed(PORTS)))
def test_a_hanging_proxy_leaves_the_vip_and_a_stall_does_not(proxies, check, name):
    with hanging(proxies, name):
        check.step()
        assert not check.decision.leave
        check.step()
        assert check.decision.leave
    wait_until(lambda: check.step() or not check.decision.leave, 30, "it may hold the VIP again")


def test_clients_that_take_every_child_of_pgpool_move_nothing(proxies, check):
    with contextlib.ExitStack() as clients:
        with contextlib.suppress(psycopg.OperationalError):
            while True:
                clients.enter_context(proxies.connect(PORTS["pgpool"]))
        assert (found := problems(proxies.config)).keys() == {Code.PORT_FULL}, found.values()
        check.step()
        assert check.decision.worse_since is None


def test_connections_that_keep_every_child_of_pgpool_waiting_move_nothing(proxies, check):
    with contextlib.ExitStack() as clients:
        for _client in range(12):
            clients.enter_context(socket.create_connection((CLIENT, PORTS["pgpool"])))
        wait_until(lambda: list(check._full()), 10, "it has accepted all that it can")
        check.step()
        assert check.decision.worse_since is None


@pytest.mark.slow
def test_clients_that_take_every_slot_of_postgresql_move_nothing(proxies, check):
    with contextlib.ExitStack() as clients:
        with contextlib.suppress(psycopg.OperationalError):
            while True:
                clients.enter_context(proxies.connect(5432))
        assert (found := problems(proxies.config)).keys() == {Code.PORT_FULL}, found.values()
        check.step()
        assert check.decision.worse_since is None and check._said == ""


@pytest.mark.slow
def test_a_client_that_vanishes_behind_pgpool_releases_its_locks(proxies):
    """The role's settings, 30 times faster."""
    for name, value in re.findall(
        r"(?m)^net\.ipv4\.(\w+) = (\d+)", (PROJECT / "roles/pgpool/files/keepalive.conf").read_text()
    ):
        Path("/proc/sys/net/ipv4", name).write_text(str(max(int(value) // 30, 1)))
    with contextlib.closing(proxies.connect(PORTS["pgpool"])) as client:
        client.execute("SELECT pg_advisory_xact_lock(7)")
        locks = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"
        assert proxies.server.sql(locks) == "1"
        with socket.socket(fileno=os.dup(client.fileno())) as same:
            # SO_ATTACH_FILTER with the program "drop everything".
            program = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))
            same.setsockopt(socket.SOL_SOCKET, 26, struct.pack("HP", 1, ctypes.addressof(program)))
        wait_until(lambda: proxies.server.sql(locks) == "0", 15, "the lock is released")


def test_a_dead_cluster_moves_nothing(proxies, check):
    proxies.server.stop()
    assert Code.CLIENTS_NOT_SERVED in problems(proxies.config)
    check.step()
    assert check.decision.worse_since is None and "no other host does better" in check._said
