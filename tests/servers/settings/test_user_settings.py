# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with a DBA's own settings and replication clients: it switches over as quickly, and fails over."""

import contextlib
import shlex
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, patient, wait_until

pytestmark = [pytest.mark.on("pacemaker_changes", "vote_faults"), pytest.mark.usefixtures("healed")]

HANG = "/run/postgresql/archive-hangs"
SETTINGS = {
    "default_transaction_isolation": "serializable",
    "statement_timeout": "200ms",
    "idle_session_timeout": "1s",
    "search_path": "public, pg_catalog",
    "restore_command": "exit 1",
    "wal_level": "logical",
    "archive_mode": "on",
    "archive_library": "",
    "archive_command": f"while [ -e {HANG} ]; do sleep 0.2; done",
}
SINCE_17 = {"allow_alter_system": "off", "transaction_timeout": "200ms"}
APPLICATION = {"default_transaction_isolation": "read committed", "statement_timeout": "0", "idle_session_timeout": "0"}
NEVER_CONFIRMS = f"""
import psycopg2, psycopg2.extras
cursor = psycopg2.connect(dbname="{SHOP}", connection_factory=psycopg2.extras.LogicalReplicationConnection).cursor()
cursor.start_replication("cdc")
cursor.consume_stream(lambda message: None)
"""
# Not a speed claim: PostgreSQL alone would wait for these clients for ever. The archiver may use 1.5 s of it.
PAUSE_SECONDS = 3.0


def put_into_effect(cluster: Cluster) -> None:
    cluster.playbooks.must("reload")
    if cluster.status()["restart_pending"]:
        cluster.playbooks.must("rolling_restart")
    cluster.wait_healthy()


@pytest.fixture(name="configured", scope="module")
def _configured(clients: Cluster) -> Iterator[Cluster]:
    usual = clients.playbooks.variables
    since_17 = int(clients.must_sql(clients.primary(), "SHOW server_version_num")) >= 170000
    own = APPLICATION | ({"transaction_timeout": "0"} if since_17 else {})
    clients.must_sql(clients.primary(), "".join(f"ALTER ROLE {SHOP} SET {name} = '{to}';" for name, to in own.items()))
    settings = {**usual.get("pgha_postgresql_settings", {}), **SETTINGS, **(SINCE_17 if since_17 else {})}
    try:
        # Not for the whole role postgres: the product's own sessions must cope with the timeout.
        clients.preamble = "SET transaction_timeout = 0;\n" if since_17 else ""
        clients.playbooks.variables = {**usual, "pgha_postgresql_settings": settings}
        put_into_effect(clients)
        yield clients
    finally:
        clients.playbooks.variables = usual
        put_into_effect(clients)
        clients.preamble = ""
        clients.must_sql(clients.primary(), f"ALTER ROLE {SHOP} RESET ALL")


@contextlib.contextmanager
def stubborn_clients(cluster: Cluster, primary: Server) -> Iterator[None]:
    """A logical client that never confirms and reconnects, a frozen pg_receivewal, and an archive that hangs."""
    cluster.must_sql(primary, "SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')", SHOP)
    run = "systemd-run -q --collect -p User=postgres -p KillSignal=KILL"
    again = "-p Restart=always -p RestartSec=50ms -p StartLimitIntervalSec=0"
    try:
        primary.must(f"{run} {again} --unit cdc python3 -c {shlex.quote(NEVER_CONFIRMS)}")
        # Otherwise the primary drops the frozen client before a slow controller has begun the switchover.
        no_timeout = "-E PGOPTIONS=--wal_sender_timeout=0"
        primary.must(f"{run} {no_timeout} -p RuntimeDirectory=wal --unit wal pg_receivewal -D /run/wal --synchronous")
        others = "SELECT count(*) FROM pg_stat_replication WHERE usename = 'postgres' AND state = 'streaming'"
        wait_until(lambda: cluster.sql(primary, others) == "2", 30, "both clients stream")
        primary.must(f"systemctl kill -s STOP wal; touch {HANG}")
        yield
    finally:
        primary.must(f"rm -f {HANG}; systemctl stop cdc wal")


def test_no_client_lengthens_a_switchover(configured: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(configured, "switchover with stubborn clients") as run:
        old = run.primary
        assert configured.must_sql(run.standby, "SHOW restore_command") == SETTINGS["restore_command"]
        with stubborn_clients(configured, old):
            report = configured.status()
            assert not report["problems"]
            assert f"slot cdc on {old.name} is not replicated" in str(report["warnings"])
            run.mark_fault()
            configured.playbooks.must("switchover", pgha_accept="slot_left_behind")
            run.primary_is(run.standby)
        pause = run.traffic.outages(run.fault_time)[0]
        configured.wait_healthy()
        assert f"slot cdc is on {old.name}, which is not the primary" in str(configured.status()["warnings"])
        configured.must_sql(old, "SELECT pg_drop_replication_slot('cdc')", SHOP)
    assert pause < patient(PAUSE_SECONDS)


def test_a_dead_postmaster_fails_over(configured: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(configured, "kill -9 with the user's settings") as run:
        run.mark_fault()
        with faults.killed(run.primary, "postgres"):
            run.writes_return(30)
        run.primary_is(run.standby)
