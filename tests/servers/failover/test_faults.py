# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault with a writer, a reader and observers running. Recovery uses only the documented commands."""

import contextlib
import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import (
    Fault,
    each,
    must_survive,
    must_survive_both_power_cuts,
)
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_faults", "vote_faults", "patroni_faults"), pytest.mark.usefixtures("healed")]

FAULTS = [
    Fault("postgres killed", lambda run: faults.killed(run.primary, "postgres"), None),
    Fault("primary's power cut", lambda run: faults.power_cut(run.primary), True),
    Fault("primary frozen", lambda run: faults.frozen(run.primary), True, suspends=True),
    Fault("primary's public cable cut", lambda run: faults.cables_cut(run.primary, "public"), True, 60, False),
    Fault("primary's replication cable cut", lambda run: faults.cables_cut(run.primary, "replication"), False, 60),
    Fault("all the primary's cables cut", lambda run: faults.cables_cut(run.primary), True, 60),
    Fault("standby's power cut", lambda run: faults.power_cut(run.standby), False, 60),
]


@pytest.mark.on("pacemaker_faults", "keepalived_faults", "vote_faults", "patroni_faults")
@each(FAULTS)
def test_fault(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    must_survive(clients, fault_log, fault)


def test_both_nodes_lose_power_and_recover(clients: Cluster, fault_log: FaultLog) -> None:
    must_survive_both_power_cuts(clients, fault_log, 180)


def test_a_rebooted_primary_accepts_no_write_before_it_is_a_standby(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "primary rebooted") as run:
        run.mark_fault()
        with faults.shut_down(run.primary):
            # Count from now: the old primary accepts writes until its cluster manager stops it.
            run.traffic.wait_writes(time.monotonic(), 60, "clients commit on the other node")
            run.primary_is(run.standby)
    if clients.stack.name == "pacemaker":
        assert not run.measured.commands, "a reboot must not need a rebuild"


@pytest.mark.on("pacemaker_faults", "keepalived_faults", "patroni_faults")
def test_the_distribution_does_not_start_postgresql_at_boot(clients: Cluster, fault_log: FaultLog) -> None:
    """A node that boots without its cluster manager must boot without PostgreSQL (S2)."""
    with fault_log.run(clients, "standby boots without manager") as run, contextlib.ExitStack() as undo:
        standby = run.standby
        service = clients.stack.service
        undo.callback(standby.must, f"systemctl start {service}")
        undo.callback(standby.must, f"systemctl enable {service}")
        standby.must(f"systemctl disable {service}")
        run.mark_fault()
        with faults.power_cut(standby):
            run.writes_return(60)
        # Both states mean that booting has finished.
        state = standby.ssh("systemctl is-system-running --wait").stdout.strip()
        assert state in {"running", "degraded"}
        assert standby.ssh("pgrep -x postgres").rc == 1, "PostgreSQL was started by the distribution"


@pytest.mark.on("pacemaker_faults", "vote_faults")
def test_without_a_working_fence_device_nothing_is_promoted(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "power cut, fence device dead") as run:
        primary, standby = run.primary, run.standby
        with faults.bmc_dead(primary):
            run.mark_fault()
            with faults.power_cut(primary):
                wait_until(lambda: clients.stack.fencing_failed(standby, primary), 120, "fencing has failed")
                run.assert_no_writes()
                report = clients.status()
                assert report["primary"] is None, report
                assert "fenc" in str(report["problems"]).lower(), report
                run.assert_no_writes()
                primary.bmc_start()
                run.writes_return(120)
                run.primary_is(standby)
