# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The logins through the VIPs of a cluster without proxies, on a PostgreSQL that speaks German and logs everything."""

import contextlib
import json

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import ports
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.proxy import logins
from ansible_collections.pgha.cluster.tests.support.local.proxies import CLIENT, PASSWORD, PROXY, local_proxies
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

INVENTORY = {
    "pgha_virtual_addresses": {"write": PROXY, "read": CLIENT},
    "postgresql_hba": [{"database": "all", "user": "pgha_probe", "address": "all", "method": "reject"}],
    **dict.fromkeys(("pgha_haproxy", "pgha_pgbouncer", "pgha_pgpool"), False),
}


@pytest.fixture(scope="module")
def cluster():
    with local_proxies() as running, pytest.MonkeyPatch.context() as patch:
        server, layout = running.server, running.render(**INVENTORY)["layout"]
        running.config = NodeConfig("shop", "n1", "vote", instance=server.instance, vips=layout["vip_ports"])
        patch.setattr(ports, "PASSWORD_FILE", running.directory / "probe.json")
        ports.PASSWORD_FILE.write_text(json.dumps({"password": PASSWORD}))
        server.sql("ALTER DATABASE shop SET log_statement = 'all'")
        server.must(
            "pg_ctl", "restart", "-D", server.data, "-l", running.directory / "primary.log", **server.speaking("de")
        )
        with Session(**server.login) as running.session:
            yield running


def problems(cluster, names=("shop",)):
    found = Vitals(**ports.check(cluster.config, names).vitals(cluster.config)).problems("n1")
    return {one.code: one.message for one in found}


@contextlib.contextmanager
def changed(cluster, statement, undo):
    cluster.session.run(statement)
    try:
        yield
    finally:
        cluster.session.run(undo)


def test_a_sound_check_logs_nothing(cluster):
    log = cluster.directory / "primary.log"
    before, checked = log.read_text(), ports.check(cluster.config, ports.databases(cluster.config, cluster.session.ask))
    assert list(checked.answers.values()) == [ports.Answer()] * 2
    assert log.read_text() == before


def test_a_second_deploy_changes_nothing(cluster):
    done = logins.set_up(instance=cluster.server.instance, databases=["shop"], password=PASSWORD, check_mode=False)
    assert not done["changed"], done["diff"]


@pytest.mark.translations
def test_a_database_that_refuses_each_login_is_reported(cluster):
    with changed(
        cluster,
        "ALTER DATABASE shop SET session_preload_libraries = gone",
        "ALTER DATABASE shop RESET session_preload_libraries",
    ):
        [(code, message)] = problems(cluster).items()
    assert code is Code.CLIENTS_NOT_SERVED
    assert "the write VIP port 5432 (database shop: FATAL: konnte nicht auf Datei" in message


@pytest.mark.translations
def test_a_full_database_is_recognised_in_any_language(cluster):
    limit = "ALTER DATABASE shop CONNECTION LIMIT "
    with cluster.connect(5432), changed(cluster, f"{limit}1", f"{limit}-1"):
        [(code, message)] = problems(cluster).items()
    assert code is Code.PORT_FULL and "zu viele Verbindungen" in message


def test_a_catalog_lock_is_a_warning_and_costs_one_connection(cluster, monkeypatch):
    monkeypatch.setattr(ports, "LOGIN_SECONDS", 0.5)
    waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted"
    with Session(**{**cluster.server.login, "dbname": "shop"}) as locker:
        locker.run("BEGIN; LOCK pg_class")
        wait_until(lambda: problems(cluster) and cluster.session.run(waiting) == [(1,)], 30, "the login waits")
        assert [problems(cluster).keys() for _check in range(2)] == [{Code.LOGIN_SLOW}] * 2
        assert cluster.session.run(waiting) == [(1,)]
    wait_until(lambda: not problems(cluster), 30, "the login has ended")


def test_what_only_keeps_the_probe_out_is_no_finding(cluster):
    with changed(
        cluster, "REVOKE CONNECT ON DATABASE shop, postgres FROM PUBLIC", "GRANT CONNECT ON DATABASE shop TO PUBLIC"
    ):
        assert not problems(cluster)
    with changed(cluster, "ALTER ROLE pgha_probe NOLOGIN", "ALTER ROLE pgha_probe LOGIN"):
        assert not problems(cluster, ports.databases(cluster.config, cluster.session.ask))


def test_logged_connections_make_the_logins_rare_until_one_fails(cluster):
    databases = ports.Databases(cluster.config)
    with Session(**cluster.server.login, options="-c log_connections=on") as session:
        databases.poll(session.ask, due=True)
    databases.thread.join()
    assert [databases.next() for _check in range(3)] == [["shop"], None, None]
    databases.note(ports.Checked({"the write VIP": ports.Answer(ports.Outcome.FAILED)}, {}))
    assert databases.next() == ["shop"]


def test_a_switchover_is_no_finding(cluster):
    """The primary refuses logins while it shuts down, and then its port is closed."""
    cluster.server.must("pg_ctl", "stop", "--no-wait", "--mode=smart", "-D", cluster.server.data)
    wait_until(lambda: not cluster.admits(5432), 30, "it is shutting down")
    assert not problems(cluster)
    cluster.server.stop()
    assert not problems(cluster)
