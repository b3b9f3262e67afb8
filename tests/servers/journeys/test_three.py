# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_three under load: any one node may fail, and every acknowledged commit is on two machines all the time."""

import time

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Outcome, write_outage
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

on = pytest.mark.on
pytestmark = on("three")
TOLERANCE_SECONDS = 5
"""A primary that waited until it had given a standby up would pause for longer."""


def standbys_of(cluster, primary):
    return [server for server in cluster.servers() if server.name != primary.name]


def must_wait_for_a_standby(cluster):
    primary = cluster.primary()
    assert cluster.must_sql(primary, "SHOW synchronous_standby_names")
    assert [line for line in cluster.standbys(primary) if line.endswith((" streaming quorum", " streaming sync"))]


def test_deploy(application):
    must_deploy_and_start(application)
    must_wait_for_a_standby(application.cluster)


def test_switchover_to_a_named_node(cluster, application):
    with application.step("switchover") as run:
        # Not the one that it would choose by itself.
        target = standbys_of(cluster, run.primary)[-1]
        cluster.playbooks.must("switchover", pgha_target=target.name)
        assert cluster.primary().name == target.name
    must_wait_for_a_standby(cluster)


def test_crash(cluster, application):
    steps.must_survive_crash(application)
    must_wait_for_a_standby(cluster)


def test_power_cut_and_rejoin(cluster, application):
    with application.step("power cut") as run, faults.power_cut(run.primary):
        run.writes_return(steps.OUTAGE_SECONDS)
        must_wait_for_a_standby(cluster)
    must_wait_for_a_standby(cluster)


def test_the_loss_of_a_standby_costs_no_pause(cluster, application):
    with application.step("power cut of a standby", answer_seconds=100.0) as run:
        with faults.power_cut(run.standby):
            wait_until(lambda: len(cluster.standbys(run.primary)) == 1, 90, "the primary has given the standby up")
            run.writes_return(steps.OUTAGE_SECONDS)
            must_wait_for_a_standby(cluster)
            ledger = list(run.traffic.ledger())
            assert write_outage(ledger, run.fault_time, time.monotonic()) < TOLERANCE_SECONDS - 1
            assert {attempt.outcome for attempt in ledger} == {Outcome.ACKNOWLEDGED}
        run.must_stay(1)
    must_wait_for_a_standby(cluster)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
