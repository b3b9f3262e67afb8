# SPDX-License-Identifier: GPL-3.0-or-later
"""A logical subscriber continues after a switchover and a failover, and gets no change that the cluster then lacks."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.writer import TABLE
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until

pytestmark = [pytest.mark.on("pacemaker_major", "vote_major"), pytest.mark.usefixtures("healed")]
ROWS = (
    "SELECT count(*), md5(string_agg(writer || ' ' || number, ',' ORDER BY writer COLLATE \"C\", number)) FROM written"
)


def copy_is_ready(cluster: Cluster) -> bool:
    ready = "SELECT synced AND NOT temporary FROM pg_replication_slots WHERE slot_name = 'everything'"
    # A copy becomes usable once the slot has passed the standby's oldest transaction.
    cluster.must_sql(cluster.primary(), "SELECT pg_current_xact_id(); SELECT pg_log_standby_snapshot()")
    return cluster.sql(cluster.other(cluster.primary()), ready) == "t"


def test_a_subscriber_misses_no_change(clients: Cluster, fault_log: FaultLog) -> None:
    settings = {"postgresql_version": 17, "pgha_postgresql_settings": {"wal_level": "logical"}}
    clients.playbooks.variables = {**clients.playbooks.variables, **settings}
    clients.playbooks.must("deploy")
    clients.playbooks.must("rolling_restart")
    clients.wait_healthy()
    subscriber, primary = clients.lab["backup1"], clients.primary()
    subscriber.must("apt-get install -y postgresql-17 && pg_ctlcluster 17 main restart", timeout=400)
    clients.must_sql(
        primary,
        f"CREATE ROLE cdc LOGIN REPLICATION PASSWORD '{clients.password}' IN ROLE pg_read_all_data;"
        "CREATE PUBLICATION everything FOR TABLE written",
        SHOP,
    )
    source = f"host={clients.write} dbname={SHOP} user=cdc password={clients.password} connect_timeout=2"
    clients.must_sql(
        subscriber,
        "ALTER SYSTEM SET wal_receiver_timeout = '10s'; SELECT pg_reload_conf();"
        f"{TABLE};"
        f"CREATE SUBSCRIPTION everything CONNECTION '{source}' PUBLICATION everything WITH (failover)",
    )

    def caught_up() -> None:
        expected = clients.must_sql(clients.primary(), ROWS, SHOP)
        wait_until(lambda: clients.sql(subscriber, ROWS) == expected, 120, "the subscriber has exactly the same rows")
        wait_until(lambda: copy_is_ready(clients), 120, "the standby has a copy of the slot")

    caught_up()
    assert not clients.finding_codes()
    with fault_log.run(clients, "switchover with a subscriber") as run:
        run.mark_fault()
        clients.playbooks.must("switchover")
        run.writes_return(30)
    caught_up()
    with fault_log.run(clients, "power cut with a subscriber") as run:
        run.mark_fault()
        # A commit that the primary has flushed and the standby never gets.
        with faults.slowed(run.standby, "1 bytes/second"):
            unsent = "SET synchronous_commit = local; INSERT INTO written (writer, number) VALUES ('unsent', 1)"
            clients.must_sql(run.primary, unsent, SHOP)
            early = "SELECT count(*) FROM written WHERE writer = 'unsent'"
            must_stay(lambda: clients.must_sql(subscriber, early) == "0", 2, "the subscriber waits for the standby")
            run.primary.power_cut()
        run.writes_return(180)
        run.primary_is(run.standby)
        seen = clients.sql(subscriber, ROWS)
        wait_until(lambda: clients.sql(subscriber, ROWS) != seen, 60, "changes arrive while there is no standby")
        run.primary.power_on()
    caught_up()
