# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults during a switchover between two agents."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import State
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, FaultRun
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("vote_faults"), pytest.mark.usefixtures("healed")]


def wait_for_the_stop(run: FaultRun) -> None:
    """Wait until the old primary stops accepting writes."""

    def stopped() -> bool:
        seen = run.traffic.last(run.primary.name)
        return seen is not None and seen.state is not State.ACCEPTS

    wait_until(stopped, 120, f"{run.primary.name} stops for the switchover")


def test_the_target_loses_power_in_the_middle(clients: Cluster, fault_log: FaultLog) -> None:
    with (
        fault_log.run(clients, "target's power cut in a switchover") as run,
        clients.playbooks.running("switchover", pgha_target=run.standby.name),
    ):
        wait_for_the_stop(run)
        run.mark_fault()
        with faults.power_cut(run.standby):
            # If the target had not claimed the next term yet, the old primary resumes. Otherwise only the target knows
            # what it acknowledged, and it resumes when it is back.
            run.watch(15)


def test_the_old_primary_loses_power_in_the_middle(clients: Cluster, fault_log: FaultLog) -> None:
    with (
        fault_log.run(clients, "old primary's power cut in a switchover") as run,
        clients.playbooks.running("switchover", pgha_target=run.standby.name),
    ):
        wait_for_the_stop(run)
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(60)
            run.primary_is(run.standby)


def test_the_controller_is_lost_in_the_middle(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "controller lost in a switchover") as run:
        run.mark_fault()
        with clients.playbooks.running("switchover"):
            wait_for_the_stop(run)
        run.primary_is(run.standby)
        run.writes_return(30)
