# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real drivers through the real proxies: their own results, the printed connection strings, and who may connect."""

import asyncio
import re
import time
from concurrent.futures import ThreadPoolExecutor

import asyncpg
import psycopg
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.client import Login
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import PoolerConsole
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pooler import Poolers
from ansible_collections.pgha.cluster.plugins.module_utils.proxy import pause_expiry
from ansible_collections.pgha.cluster.tests.support.clients import drivers
from ansible_collections.pgha.cluster.tests.support.local.proxies import (
    CLIENT,
    CONSOLE,
    OUTCAST,
    PASSWORD,
    PORTS,
    READ_PORT,
    local_proxies,
)
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

STATEMENTS = ("SELECT 'account ' || ?::int", "SELECT 'document ' || ?::int")
POOLERS = (PORTS["pgbouncer"], PORTS["pgpool"])
USERS = [{"name": "app", "password": PASSWORD}]


@pytest.fixture(scope="module")
def proxies():
    with local_proxies() as running:
        running.derived = running.render(pgha_users=USERS, pgha_client_networks=["10.0.0.0/16"])
        running.start(*PORTS)
        yield running


@pytest.mark.slow_variants
@pytest.mark.parametrize("driver", drivers.DRIVERS)
def test_a_driver_at_its_defaults_gets_its_own_results(proxies, driver):
    assert not proxies.derived["warning"]
    for port in PORTS.values():
        login = Login(port=port, database="shop", user="app", password=PASSWORD)
        assert drivers.DRIVERS[driver](CLIENT, login, STATEMENTS) == drivers.EXPECTED, port


def test_each_printed_connection_string_works_in_its_driver(proxies):
    lines = [line.strip().split(": ", 1) for line in proxies.derived["strings"] if "://" in line]
    assert len(lines) == 3 * 5

    async def with_asyncpg(uri):
        connection = await asyncpg.connect(uri, password=PASSWORD)
        await connection.close()

    for (_purpose, libpq), (_name, _jdbc), (_name, uri) in zip(lines[::3], lines[1::3], lines[2::3], strict=True):
        psycopg.connect(libpq, password=PASSWORD).close()
        asyncio.run(with_asyncpg(uri))
    # Java starts slowly, so only the form with several hosts and every option.
    assert "targetServerType=primary" in lines[-2][1]
    assert (
        drivers.with_jdbc_url(lines[-2][1], {"PGUSER": "app", "PGPASSWORD": PASSWORD}, STATEMENTS) == drivers.EXPECTED
    )


def test_the_owner_restores_its_own_dump_and_can_still_log_in(proxies):
    dump, login = proxies.directory / "shop.dump", {"PGUSER": "app", "PGDATABASE": "shop"}
    proxies.server.must("psql", "-c", "CREATE TABLE customers ()", **login)
    proxies.server.must("pg_dump", "-Fc", "-f", dump, **login)
    proxies.server.must("pg_restore", "-1", "-c", "-d", "shop", dump, **login)
    assert proxies.admits(PORTS["pgbouncer"], user="report")
    with proxies.connect(5432) as session, pytest.raises(psycopg.errors.InsufficientPrivilege):
        session.execute("SELECT information_schema.pgha_verifier('report')")


def test_a_switchover_pauses_only_a_pool_that_is_not_in_session_mode(proxies):
    login = {
        "host": CONSOLE,
        "port": PORTS["pgbouncer"],
        "user": "pgha_proxy",
        "password": PASSWORD,
        "optional": True,
    }
    in_session_mode = "pool_mode = session" in (proxies.directory / "pgha-pgbouncer/pgbouncer.ini").read_text()
    assert Poolers([login]).checked().logins == ([] if in_session_mode else [login])


def test_a_pause_that_nothing_ends_expires(proxies):
    login = {"port": PORTS["pgbouncer"], "user": "pgha_proxy", "password": PASSWORD}
    with PoolerConsole(host="127.0.0.1", dbname="pgbouncer", **login) as console, ThreadPoolExecutor() as pool:
        watching = pool.submit(pause_expiry.watch, console, 2.0, 0.05)
        wait_until(lambda: proxies.admits(PORTS["pgbouncer"]), 30, "a client is served")
        with pytest.raises(TimeoutError):
            watching.result(2.5)
        Poolers([{"host": CONSOLE, **login}]).pause()
        began = time.monotonic()
        assert proxies.admits(PORTS["pgbouncer"]) and time.monotonic() - began > 1.5
        watching.result(30)


def test_a_rejected_client_is_rejected_after_a_reload(proxies):
    rule = {"database": "all", "user": "report", "address": OUTCAST, "method": "reject"}
    assert all(proxies.admits(port, OUTCAST, "report") for port in PORTS.values())
    (bypass,) = proxies.render(postgresql_hba=[rule])["bypasses"]
    assert "HAProxy" in bypass
    proxies.reload(*PORTS)
    for port in (5432, *POOLERS):
        wait_until(lambda port=port: not proxies.admits(port, OUTCAST, "report"), 30, f"port {port} rejects the role")
        assert proxies.admits(port, OUTCAST) and proxies.admits(port, CLIENT, "report")

    assert not proxies.render(postgresql_hba=[{**rule, "user": "all"}])["bypasses"]
    proxies.reload(*PORTS)
    for port in (5432, READ_PORT, *PORTS.values()):
        wait_until(lambda port=port: not proxies.admits(port, OUTCAST), 30, f"port {port} rejects the address")
        assert proxies.admits(port)


@pytest.fixture(scope="module", name="warning")
def in_transaction_mode(proxies):
    """Deploy over a PgBouncer in transaction mode, for the rest of this file, and return the deploy's warning."""
    ini = proxies.directory / "pgha-pgbouncer/pgbouncer.ini"
    ini.write_text("[pgbouncer]\npool_mode = transaction\n")
    warning = proxies.render()["warning"]
    assert "pool_mode = transaction" in ini.read_text()
    proxies.start("pgbouncer")
    return warning


def test_a_cluster_in_transaction_mode_keeps_it_and_returns_no_result_of_another_client(proxies, warning):
    with proxies.connect(PORTS["pgbouncer"]) as first, proxies.connect(PORTS["pgbouncer"]) as second:
        # Each prepares its statement under the same name, in a server session of its own.
        for session, owner in ((first, "first"), (second, "second")):
            session.execute(f"SELECT '{owner}'", prepare=True)
        first.commit()
        second.commit()
        if warning:
            with pytest.raises(psycopg.errors.InvalidSqlStatementName):
                first.execute("SELECT 'first'", prepare=True)
            first.rollback()
        else:
            assert first.execute("SELECT 'first'", prepare=True).fetchone() == ("first",)


@pytest.mark.usefixtures("warning")
def test_the_settings_of_the_manual_avoid_prepared_statements(proxies):
    rows = re.findall(
        r"(?m)^\| (psycopg|asyncpg|JDBC)[ 3]*\| `(.*?)`", (PROJECT / "docs/guides/drivers.md").read_text()
    )
    settings = {driver: text if driver == "JDBC" else eval(f"dict({text})") for driver, text in rows}

    async def with_asyncpg():
        place = {"host": CLIENT, "port": PORTS["pgbouncer"], "database": "shop", "user": "app", "password": PASSWORD}
        connection = await asyncpg.connect(**place, **settings["asyncpg"])
        for value in range(drivers.ROUNDS):
            async with connection.transaction():
                assert await connection.fetchval("SELECT $1::int", value) == value
        await connection.close()

    asyncio.run(with_asyncpg())
    with proxies.connect(PORTS["pgbouncer"], autocommit=True, **settings["psycopg"]) as session:
        assert [session.execute("SELECT %s::int", [7]).fetchone() for _round in range(drivers.ROUNDS)][-1] == (7,)
    url = f"jdbc:postgresql://{CLIENT}:{PORTS['pgbouncer']}/shop?{settings['JDBC']}"
    assert drivers.with_jdbc_url(url, {"PGUSER": "app", "PGPASSWORD": PASSWORD}, STATEMENTS) == drivers.EXPECTED
