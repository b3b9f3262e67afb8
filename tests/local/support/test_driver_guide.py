# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The retry recipes of docs/guides/drivers.md, as the page has them, through a failover."""

import asyncio
import os
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import asyncpg
import psycopg
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.clients.drivers import JDBC
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.local.proxies import private_network
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

RECIPES = guides.blocks("guides/drivers.md", "python|java")
HOSTS = "127.0.0.1:5432,127.0.0.1:5433"
WAITING = "FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND usename = 'shop'"
PROGRAM = """import java.sql.*;
class Recipe { public static void main(String[] words) throws Exception {
String url = words[0], password = ""; long orderId = 7;
%s
} }"""


def with_python(code, database):
    names = {"psycopg": psycopg, "asyncpg": asyncpg, "asyncio": asyncio, "time": time, "PASSWORD": ""}
    exec(code, names := {**names, "URI": f"postgresql://shop@{HOSTS}/{database}?target_session_attrs=read-write"})
    if asyncio.iscoroutine(placed := names["place_order"](7)):
        asyncio.run(placed)


def with_java(code, database, directory):
    (source := directory / "Recipe.java").write_text(PROGRAM % code)
    url = f"jdbc:postgresql://{HOSTS}/{database}?targetServerType=primary"
    subprocess.run(["java", "-XX:TieredStopAtLevel=1", "-cp", JDBC, source, url], check=True, timeout=600)


def test_an_order_whose_commit_was_interrupted_is_on_the_promoted_standby(tmp_path):
    settings = ("listen_addresses = '127.0.0.1'", "log_connections = on")
    with private_network(), ThreadPoolExecutor() as pool, local_postgres(*settings) as primary:
        recipes = dict(zip(("psycopg", "asyncpg", "jdbc"), RECIPES, strict=True))
        primary.sql("CREATE ROLE shop LOGIN", *(f"CREATE DATABASE {name} OWNER shop" for name in recipes))
        for name in recipes:
            primary.sql("SET ROLE shop", "CREATE TABLE orders (id bigint PRIMARY KEY)", database=name)
        standby = primary.standby()
        standby.stop()
        standby.start(*settings)
        primary.sql("ALTER SYSTEM SET synchronous_standby_names = n2", "SELECT pg_reload_conf()", "CHECKPOINT")
        sender = wait_until(lambda: primary.sql("SELECT pid FROM pg_stat_replication"), 30, "the standby streams")
        os.kill(int(sender), signal.SIGSTOP)
        primary.sql("ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()")
        orders = {name: pool.submit(with_python, recipes[name], name) for name in ("psycopg", "asyncpg")}
        orders["jdbc"] = pool.submit(with_java, recipes["jdbc"], "jdbc", tmp_path)

        def each_has_ended_or(text):
            return all(order.done() or name in text for name, order in orders.items())

        def waiting():
            return primary.sql(f"SELECT datname {WAITING}")

        log = standby.directory / "n2.log"
        wait_until(lambda: each_has_ended_or(log.read_text()), 120, "each has found every node read-only")
        primary.sql("ALTER SYSTEM RESET default_transaction_read_only", "SELECT pg_reload_conf()")
        wait_until(lambda: each_has_ended_or(waiting()), 120, "each commit waits for the standby")
        primary.sql(f"SELECT pg_terminate_backend(pid, 60000) {WAITING}")
        wait_until(lambda: each_has_ended_or(waiting()), 120, "each has been repeated")
        Processes(primary.data).signal_all(signal.SIGKILL)
        standby.sql("SELECT pg_promote()")
        found = {
            name: order.exception(120) or standby.sql("SELECT id FROM orders", database=name)
            for name, order in orders.items()
        }
        assert found == dict.fromkeys(recipes, "7")
