# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults under load on a shared disk. After a power cut, ext4's multi-mount protection delays the next mount."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import Fault, each, must_survive
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("shared_disk"), pytest.mark.usefixtures("healed")]

FAULTS = [
    # Restarted in place, which is faster than moving the disk and the VIP first.
    Fault("postgres killed", lambda run: faults.killed(run.primary, "postgres"), False, 90, alone=False),
    # Fencing restarts the node, and nothing needs copying: it is a standby as soon as it has booted.
    Fault("primary's power cut", lambda run: faults.power_cut(run.primary), True, 240, alone=False),
    Fault("all the primary's cables cut", lambda run: faults.cables_cut(run.primary), True, 240),
    # No data uses this network, and Corosync has other links.
    Fault(
        "primary's replication cable cut",
        lambda run: faults.cables_cut(run.primary, "replication"),
        False,
        alone=False,
    ),
    Fault("standby's power cut", lambda run: faults.power_cut(run.standby), False, 120, alone=False),
]


@each(FAULTS)
def test_fault(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    must_survive(clients, fault_log, fault)


def test_both_nodes_lose_power_and_one_returns(clients: Cluster, fault_log: FaultLog) -> None:
    """With one disk it has every commit. It first proves that the other node is off."""
    with fault_log.run(clients, "both lost, the standby back alone") as run:
        run.mark_fault()
        with faults.power_cut(run.primary, run.standby):
            run.standby.power_on()
            run.standby.wait_booted()
            run.primary_is(run.standby, 300)
            run.writes_return(300)
