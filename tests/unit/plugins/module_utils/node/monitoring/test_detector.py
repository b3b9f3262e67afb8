# SPDX-License-Identifier: GPL-3.0-or-later
"""Which events a sequence of states produces."""

from dataclasses import replace

from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring.detector import Detector, Memory
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import ManagerView, RejoinView
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import (
    PRIMARY,
    STANDBY,
    with_manager,
    with_service,
)

ALONE = replace(PRIMARY, redundant=False)
WAITING = with_manager(STANDBY, primary="")
PROMOTED = with_manager(replace(ALONE, name="n2"), primary="n2")


def kinds(*states, memory=None, seconds=1.0):
    detector = Detector(memory or Memory())
    return [one.kind.code for number, state in enumerate(states) for one in detector.events(state, number * seconds)]


def test_a_first_deploy_and_a_boot_report_nothing():
    booting = with_manager(WAITING, quorum=False)
    assert kinds(replace(ALONE, manager=ManagerView()), *[booting] * 5, *[ALONE] * 5, PRIMARY) == []


def test_a_failover():
    fenced = with_manager(WAITING, fencing={"n1": "fenced"}, members={"n1": "offline", "n2": "online"})
    found = kinds(STANDBY, WAITING, fenced, fenced, *[PROMOTED] * 5, replace(PROMOTED, redundant=True))
    assert found == ["primary_unavailable", "fenced", "failover", "redundancy_lost", "redundancy_restored"]


def test_a_switchover():
    planned = with_manager(WAITING, switchover=True, planned=True)
    assert kinds(STANDBY, planned, PROMOTED, replace(PROMOTED, redundant=True)) == ["switchover"]


def test_one_late_heartbeat_raises_no_alert():
    assert kinds(PRIMARY, with_manager(ALONE, quorum=False), PRIMARY) == []


def test_lasting_losses_are_reported_once():
    assert kinds(PRIMARY, *[ALONE] * 9, PRIMARY) == ["redundancy_lost", "redundancy_restored"]
    assert kinds(STANDBY, *[with_manager(STANDBY, quorum=False)] * 9, STANDBY) == ["quorum_lost", "quorum_restored"]
    assert kinds(STANDBY, *[WAITING] * 9, seconds=10) == ["primary_unavailable", "no_primary"]


def test_a_restart_neither_repeats_nor_loses_an_event():
    memory = Memory()
    assert kinds(STANDBY, memory=memory) == []
    assert kinds(*[PROMOTED] * 4, memory=memory) == ["failover", "redundancy_lost"]
    assert kinds(*[PROMOTED] * 4, memory=memory) == []


def test_failed_fencing_is_reported_again_only_after_the_node_was_back():
    failed = with_manager(PRIMARY, fencing={"n2": "failed"}, members={"n1": "online", "n2": "lost"})
    assert kinds(PRIMARY, failed, failed, PRIMARY, failed) == ["fencing_failed"] * 2


def test_only_the_primary_reports_maintenance_mode():
    assert kinds(PRIMARY, *[with_manager(ALONE, paused=True)] * 5, PRIMARY) == [
        "maintenance_started",
        "maintenance_ended",
    ]
    assert kinds(STANDBY, with_manager(STANDBY, paused=True), STANDBY) == []


def test_the_steps_of_a_rejoin():
    stopped = with_service(STANDBY, state="stopped")
    steps = [("waiting", 0), ("pending", 0), ("waiting", 0), ("running", 1), ("failed", 1), ("failed", 1), ("done", 2)]
    found = kinds(*(replace(stopped, rejoin=RejoinView(state, "", attempts)) for state, attempts in steps))
    assert found == ["rejoin_waiting", "rejoin_started", "rejoin_failed", "rejoin_started", "rejoined"]
