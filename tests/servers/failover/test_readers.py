# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A long query on the standby delays WAL replay, and must not delay a promotion."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_faults", "keepalived_faults"), pytest.mark.usefixtures("healed")]

DELAY = "max_standby_streaming_delay"
WAITS = "SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'startup'"


@contextlib.contextmanager
def blocked_replay(cluster: Cluster) -> Iterator[None]:
    """Block replay on the standby: an unlimited delay, and a query that still sees rows the primary has vacuumed."""
    primary, standby = cluster.primary(), cluster.other(cluster.primary())
    with contextlib.ExitStack() as undo:
        for server in cluster.servers():
            # On both nodes: a rebuilt standby copies the primary's settings.
            undo.callback(cluster.must_sql, server, f"ALTER SYSTEM RESET {DELAY}; SELECT pg_reload_conf()")
        undo.callback(standby.ssh, "systemctl stop reader")
        undo.callback(lambda: cluster.must_sql(cluster.primary(), "DROP TABLE seen", SHOP))
        cluster.must_sql(standby, f"ALTER SYSTEM SET {DELAY} = -1;\nSELECT pg_reload_conf()")
        cluster.must_sql(primary, "CREATE TABLE seen AS SELECT generate_series(1, 1000)", SHOP)
        wait_until(lambda: cluster.sql(standby, "SELECT count(*) FROM seen", SHOP) == "1000", 30, "rows to see")
        query = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM seen; SELECT pg_sleep(3600)"
        standby.must(f"systemd-run -q -p User=postgres --collect --unit reader psql -d {SHOP} -c '{query}'")
        reads = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
        wait_until(lambda: cluster.sql(standby, reads) == "1", 30, "the reader reads")
        cluster.must_sql(primary, "DELETE FROM seen;\nVACUUM seen", SHOP)
        wait_until(lambda: cluster.sql(standby, WAITS).startswith("RecoveryConflict"), 30, "replay is blocked")
        yield


def test_a_failover_does_not_wait_for_readers(clients: Cluster, fault_log: FaultLog) -> None:
    clients.wait_healthy()
    with blocked_replay(clients), fault_log.run(clients, "power cut, long query on the standby") as run:
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(60)
            run.primary_is(run.standby)


def test_a_switchover_does_not_wait_for_readers(clients: Cluster) -> None:
    clients.wait_healthy()
    standby = clients.other(clients.primary())
    with blocked_replay(clients):
        clients.playbooks.must("switchover")
        assert clients.primary().name == standby.name
        clients.wait_healthy()
