# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about nodes on which the service is not running."""

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import REPLAYS
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.pacemaker_cib import LOCK_FILE_ERROR
from ansible_collections.pgha.cluster.tests.support.fakes.agent_reports import crm_of
from ansible_collections.pgha.cluster.tests.support.fakes.agents import some_status
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, Expected, status
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk

EXPECTED = Expected("demo", "drbd", "sync", {}, "v1", frozenset({"n1", "n2"}), False, "play ")


@pytest.mark.parametrize(
    ("files", "step"),
    [({}, "play deploy.yml"), ({"n1": 1, "n2": 2}, "on n2: systemctl start corosync corosync-qdevice pacemaker")],
)
def test_a_new_machine_on_the_drbd_stack_is_distinguished_from_a_stopped_one(files: dict[str, int], step: str) -> None:
    """The cluster knows its name from the machine that it replaces, but nothing is installed there to start."""
    nodes = [{"name": "n1", "online": True}, {"name": "n2", "online": False}]
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": nodes}
    stopped = {"cluster_running": False, "configured_nodes": files}
    active, gone = disk("Primary", connection="Connecting"), {"resource": None}
    servers = [
        Answer("n1", True, {"role": "primary"}, view, {}, (), active),
        Answer("n2", True, {"role": "disk down"}, stopped, {}, (), gone),
    ]
    report = status(servers, EXPECTED)
    assert step in report["next"]
    assert ("n2 is in the inventory but is not a member of the cluster" in report["problems"]) is not bool(files)
    assert "rebuild_standby" not in str(report["next"])


def test_a_node_with_a_new_disk_needs_a_deploy() -> None:
    """A rebuild would find neither the directories nor the replication password."""
    expected = replace(EXPECTED, stack="pacemaker")
    nodes = [{"name": "n1", "online": True}, {"name": "n2", "online": True}]
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": nodes}
    servers = [Answer(name, True, {"role": role}, view, {}, ()) for name, role in (("n1", "primary"), ("n2", "none"))]
    report = status(servers, expected)
    assert "n2 has no data" in report["problems"]
    assert "play deploy.yml clones it from the primary" in report["next"]
    assert "rebuild_standby" not in str(report["next"])


@pytest.mark.parametrize(
    ("stack", "role", "record", "named"),
    [
        ("drbd", "stopped", "", True),
        ("pacemaker", "standby", "DISCONNECT", True),
        ("pacemaker", "standby", "STREAMING|SYNC", False),
    ],
)
def test_the_last_node_gets_failover_advice(stack: str, role: str, record: str, named: bool) -> None:
    """The other node is permanently lost, and the cluster does not promote this one."""
    nodes = [{"name": "n1", "online": True}, {"name": "n2", "online": False}]
    attributes = {"n1": {"postgresql-data-status": record, "pgha-current": "yes"}}
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": nodes, "node_attributes": attributes}
    servers = [Answer("n1", True, {"role": role}, view, {}, ()), Answer("n2", False, {}, {}, {}, ())]
    report = status(servers, replace(EXPECTED, stack=stack))
    assert report["state"] == "down"
    assert ("play failover.yml -e pgha_target=n1" in str(report["next"])) is named


@pytest.mark.parametrize(
    ("mode", "record", "current", "other", "takes_over"),
    [
        ("sync", "STREAMING|SYNC", "yes", {"role": "standby"}, True),
        ("sync", "STREAMING|SYNC", "yes", {"role": "stopped"}, True),
        ("sync", "STREAMING|SYNC", "yes", {"role": "not answering", "problem": REPLAYS}, True),
        ("sync", "STREAMING|SYNC", "yes", {"role": "not answering", "problem": "timeout"}, False),
        ("sync", "STREAMING|SYNC", "", {"role": "standby"}, False),
        ("sync", "STREAMING|ASYNC", "yes", {"role": "standby"}, False),
        ("async", "STREAMING|ASYNC", "yes", {"role": "standby"}, True),
        ("sync", "DISCONNECT", "yes", {"role": "standby"}, False),
    ],
)
def test_an_old_primary_is_not_advised_while_another_node_takes_over(
    mode: str, record: str, current: str, other: dict[str, Any], takes_over: bool
) -> None:
    """For some seconds there is no primary: one node's start was refused, and the other is not promoted yet."""
    nodes = [{"name": "n1", "online": True}, {"name": "n2", "online": True}]
    attributes = {
        "n1": {"pgha-data": "ready", "pgha-current": "yes", "postgresql-data-status": "LATEST"},
        "n2": {"pgha-data": "ready", "pgha-current": current, "postgresql-data-status": record},
    }
    failures = [{"node": "n1", "resource": "postgresql", "reason": LOCK_FILE_ERROR}]
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": nodes}
    view |= {"node_attributes": attributes, "failures": failures}
    servers = [Answer(name, True, said, view, {}, ()) for name, said in (("n1", {"role": "stopped"}), ("n2", other))]
    report = status(servers, replace(EXPECTED, stack="pacemaker", mode=mode))
    assert ("play failover.yml -e pgha_target=n1" in report["next"]) is not takes_over
    assert ("n2 is about to take over" in str(report["problems"])) is takes_over
    assert ("no other node has all of its commits" in str(report["problems"])) is not takes_over


def test_a_node_that_is_shutting_down_is_not_to_be_rebuilt_yet() -> None:
    nodes = [{"name": "n1", "online": True}, {"name": "n2", "online": True}]
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": nodes}
    view["node_attributes"] = {"n2": {"pgha-data": "ready"}}
    for condition, wait in (("STARTING_OR_STOPPING", True), ("NORMAL", False)):
        silent = {"role": "not answering", "condition": condition}
        servers = [Answer("n1", True, {"role": "primary"}, view, {}, ()), Answer("n2", True, silent, view, {}, ())]
        steps = status(servers, replace(EXPECTED, stack="pacemaker"))["next"]
        assert ("play rebuild_standby.yml -e pgha_target=n2" in steps) is not wait
        assert ("if it persists: play rebuild_standby.yml -e pgha_target=n2" in str(steps)) is wait


def test_one_of_two_nodes_without_quorum_gets_the_runbook() -> None:
    """Corosync waits until it has seen both nodes, and fences none until then."""
    nodes = [{"name": "n1", "online": True}, {"name": "n2", "online": False}]
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": False, "nodes": nodes}
    servers = [Answer("n1", True, {"role": "stopped"}, view, {}, ()), Answer("n2", False, {}, {}, {}, ())]
    report = status(servers, replace(EXPECTED, stack="pacemaker", vote=""))
    assert "docs/runbooks/both_servers_lost.md" in str(report["next"])
    assert "nothing keeps the cluster from starting it" not in str(report["problems"])
    # The witness may be lost as well.
    assert "docs/runbooks/both_servers_lost.md" in str(status(servers, replace(EXPECTED, stack="pacemaker"))["next"])


@pytest.mark.parametrize(
    ("stack", "step"),
    [("pacemaker", "crm resource cleanup write-address"), ("keepalived", "on n1: systemctl restart keepalived")],
)
def test_a_missing_vip_gets_the_stack_s_own_command(stack: str, step: str) -> None:
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": [{"name": "n1", "online": True}]}
    expected = replace(EXPECTED, stack=stack, virtual={"write": "10.0.0.100"})
    report = status([Answer("n1", True, {"role": "primary"}, view, {}, ())], expected)
    assert (report["state"], step in report["next"]) == ("down", True)
    assert "n1 is primary, but clients cannot reach it" in report.lines[0]


def test_a_standby_that_replays_wal_after_a_clone_is_left_alone() -> None:
    """A rebuild would stop it and restart the replay."""
    nodes = [{"name": "n1", "online": True}, {"name": "n2", "online": True}]
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": nodes}
    for problem, advised in (("", True), (REPLAYS, False)):
        behind = {"role": "standby", "streaming": False, "problem": problem}
        servers = [Answer("n1", True, {"role": "primary"}, view, {}, ()), Answer("n2", True, behind, view, {}, ())]
        report = status(servers, replace(EXPECTED, stack="pacemaker"))
        assert ("n2 is replaying its local WAL" in str(report["problems"])) is not advised
        assert ("rebuild_standby" in str(report["next"])) is advised


@pytest.mark.parametrize(
    ("free", "size", "told"), [(2, 100, True), (6, 100, False), (49, 1000, False), (9, 1000, True)]
)
def test_a_nearly_full_disk_is_reported_before_postgresql_stops(free: int, size: int, told: bool) -> None:
    place = {"directory": "/var/lib/postgresql/15/main", "bytes": size * 2**30, "free_bytes": free * 2**30}
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": [{"name": "n1", "online": True}]}
    report = status([Answer("n1", True, {"role": "primary", "room": [place]}, view, {}, ())], EXPECTED)
    said = f"on n1 is nearly full: {free} GB of {size} GB are left"
    assert (said in str(report["problems"])) is told
    assert ("A disk is full" in str(report["next"])) is told


@pytest.mark.parametrize(
    ("attribute", "value", "effect"),
    [
        ("connectivity", "0", "Pacemaker prefers another node as primary"),
        ("connectivity", "1", ""),
        ("reach", "", "pgha-agent will not promote it"),
    ],
)
def test_a_node_that_reaches_no_ping_target_is_reported(attribute: str, value: str, effect: str) -> None:
    view: dict[str, Any] = {"cluster_running": True, "with_quorum": True, "nodes": [{"name": "n1", "online": True}]}
    view["node_attributes"] = {"n1": {attribute: value}}
    expected = EXPECTED
    if attribute == "reach":
        view, expected = crm_of(some_status(reach=False)), replace(EXPECTED, stack="vote")
    told = str(status([Answer("n1", True, {"role": "primary"}, view, {}, ())], expected)["problems"])
    assert ("none of pgha_ping_targets is reachable from n1" in told) is bool(effect)
    assert effect in told
