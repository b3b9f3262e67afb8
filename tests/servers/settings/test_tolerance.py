# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy changes the failure tolerance of a running cluster, under load and without a restart."""

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.failures.stalls import continuity, processes
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_changes", "vote_faults"), pytest.mark.usefixtures("healed")]


def test_a_higher_tolerance_takes_effect_at_once_and_can_be_reverted(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "tolerance changed") as run:
        started = processes(clients)
        run.mark_fault()
        with clients.deployed(pgha_failure_tolerance_seconds="20"):
            before = continuity(clients, run.primary)
            for server in (run.primary, run.standby):
                server.stall(18)
                run.traffic.wait_writes(time.monotonic(), 30, "clients commit")
                assert continuity(clients, run.primary) == before, clients.diagnostics()
        run.must_stay(2)
        assert processes(clients) == started
        if clients.stack.reads_on_standbys:
            assert "-cwal_sender_timeout=9000" in clients.sql(run.standby, "SHOW primary_conninfo")
