# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7, S11: a catalog lock and missing heartbeats move nothing, and a lock does not prevent a failover either."""

import contextlib
import json

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import slow_steps
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("vote_faults"), pytest.mark.usefixtures("healed")]


@pytest.mark.on("vote_faults", "pacemaker_faults")
def test_services_that_restart_during_a_catalog_lock_move_nothing(clients: Cluster) -> None:
    clients.wait_healthy()
    manager = "pgha-guard" if clients.stack.name == "pacemaker" else "pgha-agent"
    slow_steps.must_outlast_restarts_in_a_catalog_lock(clients, manager)


def _silent_for(server: Server) -> float:
    return float(json.loads(server.ssh("pgha-agent status --json").stdout)["peer_state"]["silent_for"])


def test_the_read_vip_of_an_idle_standby_stays_without_heartbeats(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    standby = clients.other(primary)
    with slow_steps.nothing_moves(clients, 25) as sessions_work:
        standby.stall(3)
        clients.wait_healthy()
        with faults.service_stopped(primary, "pgha-agent"):
            wait_until(lambda: sessions_work() and _silent_for(standby) > 10, 60, "the tolerance is long over")
    clients.wait_healthy()


def test_a_strict_standby_with_the_catalog_lock_of_its_lost_primary_is_promoted(clients: Cluster) -> None:
    """It admits no session, so only a restart proves that its commits will wait."""
    with clients.reconfigured(pgha_replication_mode="strict"), contextlib.ExitStack() as stack:
        primary = clients.primary()
        standby = clients.other(primary)
        clients.must_sql(primary, "CREATE TABLE acknowledged AS SELECT 7")
        stack.enter_context(slow_steps.catalog_locked(clients, primary, 20))
        wait_until(lambda: standby.ssh(slow_steps.LOGINS_WAIT).rc == 0, 10, "the standby has the lock too")
        stack.enter_context(faults.power_cut(primary))
        wait_until(lambda: clients.sql(standby, "SELECT pg_is_in_recovery()") == "f", 90, "the standby is promoted")
        assert clients.must_sql(standby, "TABLE acknowledged") == "7"
        assert clients.must_sql(standby, "SHOW synchronous_standby_names") == f'"{primary.name}"'
