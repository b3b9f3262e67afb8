# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A read through Pgpool-II that follows the session's own commit must reach the primary: a standby may lack it."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.tests.support.local.proxies import NODES, PORTS, local_proxies
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

READ = "SELECT host(inet_server_addr())"
SETTINGS = {"num_init_children": 8, "database_redirect_preference_list": "reports:standby"}
WRITES = ("INSERT INTO t VALUES (1)", "SELECT w()", "WITH n AS (INSERT INTO t VALUES (1)) SELECT", "CALL p()")


@pytest.fixture(scope="module")
def proxies():
    with local_proxies() as running:
        running.render(pgha_pgpool={"settings": SETTINGS})
        running.server.sql("CREATE DATABASE reports")
        running.start("haproxy", "pgpool")
        with running.connect(5432) as owner:
            owner.execute("CREATE TABLE t (n int)")
            owner.execute("CREATE FUNCTION w() RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES (1) RETURNING n'")
            owner.execute("CREATE PROCEDURE p() LANGUAGE sql AS 'INSERT INTO t VALUES (1)'")
        yield running


def read(session, in_transaction, prepare):
    with session.transaction() if in_transaction else contextlib.nullcontext():
        return session.execute(READ, prepare=prepare).fetchone()[0]


@pytest.mark.parametrize("prepare", [False, True], ids=["plain", "prepared before"])
@pytest.mark.parametrize("in_transaction", [False, True], ids=["autocommit", "in a transaction"])
def test_by_default_a_read_after_a_write_reaches_the_primary(proxies, in_transaction, prepare):
    for write in WRITES:
        with proxies.connect(PORTS["pgpool"], autocommit=True) as session:
            read(session, in_transaction, prepare)
            session.execute(write)
            assert read(session, in_transaction, prepare) == NODES["n1"], write


@pytest.mark.parametrize("write", WRITES)
def test_a_session_that_asks_for_it_reads_from_a_standby_until_it_writes(proxies, write):
    def reads_after_a_write():
        with proxies.connect(PORTS["pgpool"], autocommit=True, application_name="standby-reads reports") as session:
            # After a single slow check, HAProxy rightly sends a session to the primary.
            if read(session, False, False) != NODES["n2"]:
                return None
            session.execute(write)
            return {read(session, in_transaction, False) for in_transaction in (False, True)}

    assert wait_until(reads_after_a_write, 30, "a session reads from the standby") == {NODES["n1"]}


def test_a_listed_database_is_read_from_a_standby(proxies):
    def reaches_the_standby():
        with proxies.connect(PORTS["pgpool"], autocommit=True, dbname="reports") as session:
            return read(session, False, False) == NODES["n2"]

    assert wait_until(reaches_the_standby, 30, "a session reads from the standby")


def test_a_reload_keeps_the_sessions_and_applies_all_that_names_no_restart(proxies):
    changes = {"database_redirect_preference_list": "shop:standby", "num_init_children": 9}

    def reaches_the_standby():
        with proxies.connect(PORTS["pgpool"], autocommit=True) as session:
            return read(session, False, False) == NODES["n2"]

    with proxies.connect(PORTS["pgpool"], autocommit=True) as session:
        assert proxies.render(pgha_pgpool={"settings": changes})["restarts"] == {
            "now": [],
            "later": ["num_init_children"],
        }
        proxies.reload("pgpool")
        wait_until(reaches_the_standby, 30, "a new session reads from the standby")
        assert session.execute("PGPOOL SHOW num_init_children", prepare=False).fetchall() == [("8",)]
