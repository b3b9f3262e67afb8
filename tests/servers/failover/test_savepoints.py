# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both nodes lose power during a long transaction with many savepoints, such as a nightly import."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]

# Each block with EXCEPTION is a subtransaction, and more than 64 overflow the snapshot that a standby gets.
IMPORT = """CREATE TABLE imported (row int);
BEGIN;
DO $$ BEGIN FOR row IN 1..200 LOOP
    BEGIN INSERT INTO imported VALUES (row); EXCEPTION WHEN unique_violation THEN NULL; END;
END LOOP; END $$;
SELECT pg_sleep(600);
"""
REDO = "SELECT redo_lsn FROM pg_control_checkpoint()"


@contextlib.contextmanager
def importing(cluster: Cluster, primary: Server) -> Iterator[None]:
    """Keep such a transaction open across a checkpoint, so that recovery on both nodes starts inside it."""
    with contextlib.ExitStack() as undo:
        undo.callback(primary.ssh, "systemctl stop import; rm -f /tmp/import.sql")
        primary.must(f"cat >/tmp/import.sql <<'END'\n{IMPORT}END")
        primary.must("systemd-run --unit import --uid postgres psql -f /tmp/import.sql postgres")
        asleep = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
        wait_until(lambda: cluster.sql(primary, asleep) == "1", 10, "it is open")
        before = cluster.must_sql(primary, REDO)
        cluster.must_sql(primary, "CHECKPOINT", timeout=60)
        begun = cluster.must_sql(primary, REDO)
        assert begun != before

        def begins_there() -> bool:
            cluster.must_sql(cluster.other(primary), "CHECKPOINT", timeout=60)
            return cluster.must_sql(cluster.other(primary), REDO) == begun

        wait_until(begins_there, 30, "the standby has the same redo point")
        yield


def test_a_node_that_waits_for_a_snapshot_is_promoted(clients: Cluster, fault_log: FaultLog) -> None:
    """As a standby, neither node accepts a connection until a primary reports the end of the transaction."""
    with fault_log.run(clients, "both lost in a long transaction") as run:
        primary, standby = run.primary, run.standby
        with importing(clients, primary):
            run.mark_fault()
            with faults.power_cut(primary, standby):
                assert not any(server.is_on() for server in clients.servers())
        run.writes_return(120)
