# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7: a network outage shorter than the failure tolerance causes no failover."""

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.failures.stalls import processes
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [
    pytest.mark.on("pacemaker_faults", "keepalived_faults", "vote_faults", "drbd_faults"),
    pytest.mark.usefixtures("healed"),
]


def test_four_seconds_without_a_network_cause_no_fencing(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "network stalls") as run:
        before = processes(clients)
        run.mark_fault()
        for server in (run.primary, run.standby) * 2:
            faults.network_stall(server, 4)
            run.traffic.wait_writes(time.monotonic(), 30, "clients commit")
            # Otherwise two stalls would add up to eight seconds.
            clients.wait_healthy()
        run.must_stay()
        assert processes(clients) == before


@pytest.mark.on("pacemaker_faults", "vote_faults")
def test_lost_pings_and_a_gateway_reboot_cause_no_failover(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "pings lost") as run:
        run.mark_fault()
        with faults.pings_lost(run.primary):
            run.watch(4.5)
        run.must_stay(15)
        # The primary loses the gateway first and reaches it again last.
        with faults.pings_lost(run.primary):
            run.watch(2)
            with faults.pings_lost(run.standby):
                run.watch(20)
            run.watch(2)
        run.must_stay(15)
