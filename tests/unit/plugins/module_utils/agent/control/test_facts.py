# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conversion of the agent's status, and the findings and advice that result from it."""

import json
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import facts
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import discovered_of
from ansible_collections.pgha.cluster.plugins.module_utils.model.report import ManagerReport
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import failover_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.operations.switchover import choose
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import state
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.manager_report import best_report, membership
from ansible_collections.pgha.cluster.tests.support.fakes.agent_reports import (
    EMPTY,
    crm_of,
    crm_of_stopped,
    stopped,
    view_of,
)
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, Expected, discover, status

HEARD = {
    "n1": {"reign": 3, "role": "standby", "postgres": "standby", "eligible": True},
    "n2": {"reign": 3, "role": "primary", "postgres": "primary", "waits": True, "granting": True},
}


def said(name: str, role: str, **changed: Any) -> dict[str, Any]:
    """Return the status of an agent in a redundant cluster."""
    return {
        "name": name,
        "peer": "n2" if name == "n1" else "n1",
        "role": role,
        "reign": 3,
        "postgres": role,
        "waits": role == "primary",
        "eligible": role == "standby",
        "follows": True,
        "redundant": True,
        "paused": False,
        "fencing": True,
        "arbiter": "alive",
        "fenced": "not asked",
        "decision": {"action": "nothing", "reason": "redundant", "text": "all is well"},
        "peer_state": {"fresh": True, "silent_for": 0.2, "heard": HEARD[name]},
    } | changed


PRIMARY, STANDBY = said("n1", "primary"), said("n2", "standby")
SILENT = {"fresh": False, "silent_for": 9.0, "heard": HEARD["n1"]}


def test_the_result_has_the_shape_of_crm_info() -> None:
    assert set(state.STOPPED) <= set(EMPTY) == set(view_of(PRIMARY)) == set(stopped("n1", {}, {}, ""))


def test_both_nodes_of_a_redundant_cluster_agree() -> None:
    for view in (view_of({**PRIMARY, "fencing": False}), view_of({**STANDBY, "fencing": False})):
        assert (view["cluster_running"], view["with_quorum"], view["promoted"]) == (True, True, ["n1"])
        assert view["votes"] == {"expected": 3, "total": 3}
        assert {node["name"]: membership(node) for node in view["nodes"]} == {"n1": "online", "n2": "online"}
        assert view["node_attributes"]["n1"] == {
            "pgha-data": "ready",
            "pgha-role": "primary",
            "postgresql-data-status": "LATEST",
            "postgresql-status": "PRI",
        }
        assert view["node_attributes"]["n2"] == {
            "pgha-data": "ready",
            "pgha-role": "standby",
            "postgresql-data-status": "STREAMING|SYNC",
            "postgresql-status": "HS:sync",
        }


@pytest.mark.parametrize(
    ("changed", "word"),
    [
        ({"peer_state": {**PRIMARY["peer_state"], "heard": {**HEARD["n1"], "paused": True}}}, "maintenance"),
        ({"peer_state": SILENT}, "pending"),
        ({"peer_state": SILENT, "follows": False}, "unclean"),
        ({"peer_state": SILENT, "follows": False, "fenced": "under way"}, "unclean"),
        ({"peer_state": SILENT, "follows": False, "fenced": "failed"}, "unclean"),
        ({"peer_state": SILENT, "follows": False, "fenced": "off"}, "offline"),
        ({"peer_state": {"fresh": False, "silent_for": 3.0, "heard": None}, "follows": False}, "unclean"),
    ],
)
def test_a_silent_node_is_offline_only_after_fencing(changed: dict[str, Any], word: str) -> None:
    view = view_of({**PRIMARY, **changed})
    assert membership(view["nodes"][1]) == word
    assert view["promoted"] == ["n1"]


@pytest.mark.parametrize(
    ("arbiter", "fresh", "quorum"),
    [("silent", True, True), ("gone", False, True), ("alive", False, True), ("silent", False, False)],
)
def test_an_isolated_node_has_no_quorum(arbiter: str, fresh: bool, quorum: bool) -> None:
    view = view_of({**PRIMARY, "arbiter": arbiter, "peer_state": {**PRIMARY["peer_state"], "fresh": fresh}})
    assert view["with_quorum"] is quorum


def test_a_stale_heartbeat_is_ignored() -> None:
    view = view_of(
        {**STANDBY, "fencing": False, "peer_state": {"fresh": False, "silent_for": 2.0, "heard": HEARD["n2"]}}
    )
    assert view["promoted"] == []
    assert view["node_attributes"]["n1"] == {}


@pytest.mark.parametrize(
    ("status", "record"),
    [
        (PRIMARY, "LATEST"),
        ({**PRIMARY, "peer_state": SILENT}, "DISCONNECT"),
        ({**PRIMARY, "waits": False, "peer_state": SILENT}, "LATEST"),
        *(({**PRIMARY, "peer_state": {"fresh": True, "heard": {"reign": one}}}, "DISCONNECT") for one in (0, 4)),
        (STANDBY, "STREAMING|SYNC"),
        ({**STANDBY, "eligible": False}, "DISCONNECT"),
    ],
)
def test_the_data_status(status: dict[str, Any], record: str) -> None:
    """A primary whose standby may have taken over meanwhile is not known to have the newest data."""
    assert view_of(status)["itself"][status["name"]]["postgresql-data-status"] == record


@pytest.mark.parametrize("changed", [{"role": "out"}, {"reign": 0}])
def test_unverified_data_is_not_ready(changed: dict[str, Any]) -> None:
    assert view_of({**STANDBY, **changed})["node_attributes"]["n2"] == {}


def test_the_reason_for_keeping_postgresql_stopped_is_reported() -> None:
    decision = {"action": "nothing", "reason": "returned", "text": "only the other one can say what came after"}
    view = view_of({**PRIMARY, "postgres": "stopped", "decision": decision})
    assert view["itself"]["n1"]["pgha-held"] == "only the other one can say what came after"
    assert "pgha-held" not in view_of(PRIMARY)["itself"]["n1"]


@pytest.mark.parametrize(
    ("fenced", "status"),
    [("not asked", []), ("under way", ["pending"]), ("failed", ["failed"]), ("off", ["success"])],
)
def test_the_fence_status_is_reported(fenced: str, status: list[str]) -> None:
    events = view_of({**PRIMARY, "fenced": fenced})["fencing"]
    assert [event["status"] for event in events] == status
    assert all(event["target"] == "n2" for event in events)


def test_recorded_attributes_are_known_for_a_silent_node() -> None:
    notes = {"n1": {"pgha-hardware": "a"}, "n2": {"pgha-hardware": "b", "pgha-fence-tested": "c"}}
    view = view_of({**PRIMARY, "fencing": False, "peer_state": SILENT}, notes, "a")
    assert view["node_attributes"]["n2"] == notes["n2"]
    assert (view["itself"]["n1"]["pgha-hardware"], view["hardware"]) == ("a", "a")


def test_the_state_file_of_a_stopped_agent_is_used() -> None:
    """Otherwise a deploy would treat the data of both nodes as unknown, and start from the inventory's primary."""
    itself = stopped("n1", {"reign": 3, "role": "standby"}, {}, "")["itself"]
    assert itself == {"n1": {"pgha-data": "ready", "pgha-role": "standby"}}
    for record in ({}, {"reign": 0, "role": "primary"}, {"reign": 3, "role": "out"}):
        assert stopped("n1", record, {}, "")["itself"] == {}


def hostvars(*views: dict[str, Any]) -> dict[str, Any]:
    names = ("n1", "n2")
    return {name: {"stack_keepalived_discovered": {"crm": view}} for name, view in zip(names, views, strict=True)}


def test_a_node_is_the_authority_on_its_own_data() -> None:
    stale = crm_of({**PRIMARY, "peer_state": {"fresh": True, "heard": {**HEARD["n1"], "role": "out"}}})
    found = discovered_of(hostvars(stale, crm_of(STANDBY)), ["n1", "n2"], "keepalived")
    assert discover(found).node("n2").member.verified
    down = crm_of_stopped("n2", {"reign": 3, "role": "standby"}, {}, "")
    found = discovered_of(hostvars(crm_of_stopped("n1", {}, {}, ""), down), ["n1", "n2"], "keepalived")
    members = [node.member for node in discover(found).nodes]
    assert [(one.verified, one.claims_primary) for one in members] == [(False, False), (True, False)]


def test_the_typed_report_survives_the_way_to_the_controller() -> None:
    report = facts.view_of({**PRIMARY, "fenced": "failed", "reach": False}, {"n1": {"pgha-hardware": "a"}}, "a")
    sent = json.loads(json.dumps(report.as_data()))
    assert ManagerReport.of(sent | {"from_a_later_release": 1}) == report


def test_a_peer_of_the_previous_release_sends_only_the_keys_of_pacemaker() -> None:
    old = [view_of(one) for one in (PRIMARY, STANDBY)]
    for views in (old, [old[0], crm_of(STANDBY)], [crm_of(PRIMARY), old[1]]):
        cluster = discover(discovered_of(hostvars(*views), ["n1", "n2"], "keepalived"))
        assert [(node.member.online, node.member.has_all_commits) for node in cluster.nodes] == [(True, True)] * 2


EXPECTED = Expected(
    cluster="demo",
    stack="keepalived",
    mode="sync",
    virtual={"write": "10.0.0.100", "read": "10.0.0.101"},
    vote="",
    fenced=frozenset({"n1", "n2"}),
    accept_split_brain=False,
    command="",
)
SAFE = {"verdict": "safe", "reasons": []}
REPLICA = {"name": "n2", "state": "streaming", "sync_state": "sync", "lag_bytes": 0, "lag_seconds": 0.0}
N1 = Answer(
    "n1",
    True,
    {"role": "primary", "timeline": 1, "replicas": [REPLICA]},
    crm_of(PRIMARY),
    {"n2": SAFE},
    ("10.0.0.100",),
)
N2 = Answer(
    "n2", True, {"role": "standby", "timeline": 1, "streaming": True}, crm_of(STANDBY), {"n1": SAFE}, ("10.0.0.101",)
)


def test_the_status_of_a_whole_cluster_is_ok() -> None:
    report = status([N1, N2], EXPECTED)
    assert (report["state"], report["problems"], report["quorum"]) == ("ok", [], True)
    assert "witness: VRRP and the ping targets" in str(report.lines)


def test_a_cluster_without_devices_is_whole_in_strict_mode() -> None:
    report = status([N1, N2], replace(EXPECTED, mode="strict", fenced=frozenset()))
    assert (report["state"], report["problems"]) == ("ok", [])
    report = status([N1, N2], replace(EXPECTED, fenced=frozenset()))
    assert "n1 has no fence device" in report["problems"]


@pytest.mark.parametrize(
    ("view", "problem", "step"),
    [
        (crm_of_stopped("n2", {}, {}, ""), "pgha-agent is not running on n2", "on n2: systemctl start pgha-agent"),
        (crm_of({**STANDBY, "paused": True}), "n2 is in maintenance mode", "on n2: pgha resume"),
    ],
)
def test_advice_is_for_this_stack(view: dict[str, Any], problem: str, step: str) -> None:
    # The primary learns of the pause from the heartbeat.
    paused = {"fresh": True, "heard": {**HEARD["n1"], "paused": view["report"]["running"]}}
    first = Answer(**{**vars(N1), "crm": crm_of({**PRIMARY, "peer_state": paused})})
    report = status([first, Answer(**{**vars(N2), "crm": view})], EXPECTED)
    assert problem in report["problems"]
    assert step in report["next"]
    assert "crm " not in str(report["next"])


def test_a_lost_primary_is_confirmed_with_the_agent_command() -> None:
    lost = crm_of({**STANDBY, "follows": False, "fenced": "failed", "peer_state": SILENT})
    servers = [Answer("n1", False, {}, {}, {}, ()), Answer(**{**vars(N2), "crm": lost})]
    report = status(servers, EXPECTED)
    assert "n1 is lost and not confirmed to be off: its fencing failed" in str(report["problems"])
    assert "repair the fence device of n1" in str(report["next"])
    assert "yourself that n1 is off, on n2: pgha failover --peer-is-off" in report["next"][0]
    bare = status(servers, replace(EXPECTED, fenced=frozenset(), mode="strict"))
    assert "it has no fence device" in str(bare["problems"])
    assert "yourself that n1 is off, on the node to be promoted: pgha failover" in str(bare["next"])
    assert "stonith" not in str([report, bare])


def test_a_rebooted_primary_reports_what_it_waits_for() -> None:
    decision = {"action": "nothing", "reason": "returned", "text": "only the other one can say what came after"}
    view = crm_of({**PRIMARY, "postgres": "stopped", "waits": False, "decision": decision, "peer_state": SILENT})
    server = Answer("n1", True, {"role": "stopped"}, view, {}, ())
    report = status([server, Answer("n2", False, {}, {}, {}, ())], EXPECTED)
    assert "PostgreSQL is not running on n1: only the other one can say what came after" in report["problems"]
    assert (
        "bring another node back; or, to see which commits may be lost: failover.yml -e pgha_target=n1"
        in report["next"]
    )


def test_a_switchover_finds_its_standby_in_strict_mode_too() -> None:
    found = discovered_of(hostvars(crm_of(PRIMARY), crm_of(STANDBY)), ["n1", "n2"], "keepalived")
    for one, server in zip(found, (N1, N2), strict=True):
        one.update(postgres=server.postgres, reached=True)
    for mode in ("sync", "strict"):
        assert choose(discover(found, mode)) == "n2"
    unproven = {**N1.postgres, "replicas": [{**REPLICA, "sync_state": "async"}]}
    found[0]["postgres"] = unproven
    assert choose(discover(found, "strict")) == ""


def test_commits_that_wait_for_the_operator_are_reported_and_can_be_released() -> None:
    decision = {"action": "nothing", "reason": "doubtful", "text": "the standby may have taken over"}
    view = crm_of({**PRIMARY, "decision": decision, "follows": False, "peer_state": SILENT})
    server = Answer(**{**vars(N1), "crm": view, "postgres": {**N1.postgres, "replicas": []}})
    report = status([server, Answer("n2", False, {}, {}, {}, ())], EXPECTED)
    assert report["state"] == "waiting"
    assert "writes on n1 are blocked: the standby may have taken over" in report["problems"]
    assert "failover.yml -e pgha_target=n1" in str(report["next"])
    assert "the cluster retries automatically" not in str(report["next"])
    found = discovered_of(hostvars(view, {}), ["n1", "n2"], "keepalived")
    found[0].update(postgres=server.postgres, reached=True)
    servers = discover(found)
    assert failover_verdict(servers, "n1", "").blocks
    assert not failover_verdict(servers, "n1", "n1").blocks


def lost_primary(**changed: Any) -> list[dict[str, Any]]:
    """Return the discovery result when only the standby responds, without a witness."""
    lost = crm_of({**STANDBY, **changed, "follows": False, "peer_state": SILENT, "arbiter": "silent"})
    found = discovered_of(hostvars({}, lost), ["n1", "n2"], "keepalived")
    found[1].update(postgres={"role": "standby"}, reached=True)
    return found


def test_a_failover_advises_the_agent_command() -> None:
    found = lost_primary(fencing=False)
    verdict = failover_verdict(discover(found), "n2", "")
    text = " ".join(reason.message for reason in verdict.reasons)
    assert verdict.blocks
    assert "pgha failover" in text
    assert "stonith_admin" not in text


def test_a_person_may_decide_without_an_arbiter_where_the_agent_can_have_the_other_server_powered_off() -> None:
    verdict = failover_verdict(discover(lost_primary(fencing=True)), "n2", "")
    assert not verdict.blocks
    assert "fence device confirms that it is off" in " ".join(reason.message for reason in verdict.reasons)


def test_the_view_of_a_replaced_primary_that_cannot_write_its_state_does_not_count() -> None:
    old = said("n1", "primary", postgres="stopped", follows=False, peer_state=SILENT, error="No space left on device")
    new = said("n2", "primary", reign=4, waits=False, follows=False, peer_state=SILENT, arbiter="gone")
    assert best_report([crm_of(old), crm_of(new)]) == crm_of(new)
