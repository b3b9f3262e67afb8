# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7: at the default failure tolerance, a node that stalls for 4 s is neither fenced nor replaced."""

import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.failures.stalls import continuity
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_faults", "vote_faults", "drbd_faults"), pytest.mark.usefixtures("healed")]
STALLS, SECONDS = 10, 4.0


@pytest.mark.parametrize("role", ["primary", "standby"])
def test_ten_stalls_cause_no_fencing_and_no_promotion(clients: Cluster, fault_log: FaultLog, role: str) -> None:
    with fault_log.run(clients, f"{role} stalls {STALLS} times") as run:
        before = continuity(clients, run.primary)
        run.mark_fault()
        for number in range(1, STALLS + 1):
            took = getattr(run, role).stall(SECONDS)
            run.traffic.wait_writes(time.monotonic(), 30, f"clients commit after stall {number}")
            after = continuity(clients, run.primary)
            assert after == before, f"stall {number} took {took} s:\n{before}\n{after}\n{clients.diagnostics()}"
        run.must_stay(2)
    assert not run.measured.commands
