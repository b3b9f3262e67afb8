# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switchovers that Pacemaker's state forbids, and faults during a switchover's maintenance mode."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.maintenance import WINDOW
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import State, must_refuse_switchover
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.failures.pacemaker import in_maintenance, standby_told
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


def standby_mode(cluster: Cluster) -> contextlib.AbstractContextManager[None]:
    """The standby node put into Pacemaker's standby mode by the operator."""
    return standby_told(cluster, "crm node standby {} && crm_resource --wait", "crm node online {}")


REFUSALS: dict[str, tuple[State, str, list[str]]] = {
    "the standby is out of service": (standby_mode, "", ["is not a running standby"]),
    "the standby is in maintenance": (in_maintenance, "", ["as maintenance"]),
}


@pytest.mark.parametrize("reason", [pytest.param(reason, id=reason.replace(" ", "-")) for reason in REFUSALS])
def test_a_switchover_is_refused_because_of_the_cluster_state(clients: Cluster, reason: str) -> None:
    must_refuse_switchover(clients, *REFUSALS[reason])


def test_the_target_loses_power_in_the_middle(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "target's power cut in a switchover") as run:
        primary, standby = run.primary, run.standby
        with clients.playbooks.running("switchover", pgha_target=standby.name):
            wait_until(lambda: clients.stack.in_switchover(primary), 60, "maintenance mode is on")
            run.mark_fault()
            with faults.power_cut(standby):
                wait_until(lambda: not clients.stack.in_switchover(primary), 180, "maintenance mode is off")
        # If the target was not promoted yet, the old primary accepts writes again. Otherwise only the target knows what
        # it acknowledged, and the recovery at the end of the run promotes it, as status advises.


def test_the_primary_loses_power_in_the_middle(clients: Cluster, fault_log: FaultLog) -> None:
    """The primary's side of the switchover would have ended maintenance mode, which otherwise lasts 90 seconds."""
    with fault_log.run(clients, "primary's power cut in a switchover") as run, clients.playbooks.running("switchover"):
        wait_until(lambda: clients.stack.in_switchover(run.standby), 60, "maintenance mode is on")
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(60)
            run.primary_is(run.standby)
    # After a fault that follows the promotion, the expired maintenance rule may remain and mislead the next test.
    run.standby.must(f"""cibadmin -D -o crm_config --xml-text '<cluster_property_set id="{WINDOW}"/>'""")
    assert not clients.stack.in_switchover(run.standby)


def test_the_controller_is_lost_in_the_middle(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "controller lost in a switchover") as run:
        run.mark_fault()
        with clients.playbooks.running("switchover"):
            wait_until(lambda: clients.stack.in_switchover(run.primary), 60, "maintenance mode is on")
        wait_until(lambda: not clients.stack.in_switchover(run.standby), 120, "maintenance mode is off")
        run.primary_is(run.standby)
