# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Status with incomplete facts, and findings about the cluster as a whole."""

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import REPLAYS
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.manager_report import (
    best_report,
    listed_nodes,
    membership,
)
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, status
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import (
    EXPECTED,
    SAFE,
    crm,
    gone,
    mentions,
    node,
    primary,
    standby,
    stopped,
)
from hypothesis import given
from hypothesis import strategies as st


def resource(**changed: Any) -> dict[str, Any]:
    usual = {"id": "write-address", "role": "Started", "nodes": ["n1"], "blocked": False, "managed": True}
    return usual | changed


def test_an_unreachable_primary_is_not_reported_as_down() -> None:
    report = status([gone("n1"), standby("n2", crm(promoted=["n1"]))], EXPECTED)
    assert (report["state"], report["primary"], report["redundant"]) == ("degraded", "n1", False)
    assert mentions(report, "Pacemaker reports n1 as primary, but n1 is unreachable over SSH")
    assert not mentions(report, "no reachable node accepts writes")
    assert not mentions(report, "NOT REDUNDANT")
    assert mentions(report, "the write VIP 10.0.0.100 is on no reachable node")
    text = report.lines
    assert text[0].endswith("DEGRADED: n1 is primary but unreachable; redundancy unknown")
    assert "write VIP 10.0.0.100: on no reachable node" in text


def test_a_vip_is_unassigned_only_if_all_nodes_were_queried() -> None:
    view = crm()
    asked = status([stopped("n1", view), stopped("n2", view)], EXPECTED).lines
    assert "write VIP 10.0.0.100: NOT ASSIGNED" in asked
    assert asked[0].endswith("NOT REDUNDANT")


@pytest.mark.parametrize(
    "view",
    [
        crm(promoted=["n1"], with_quorum=False),
        crm(promoted=["n1"], nodes=[node("n1", online=False, unclean=True), node("n2")]),
        crm(promoted=["n1"], nodes=[node("n1", online=False), node("n2")]),
        crm(promoted=[]),
    ],
    ids=["no quorum", "lost", "off", "no node promoted"],
)
def test_a_cluster_manager_that_cannot_know_is_not_trusted(view: dict[str, Any]) -> None:
    report = status([gone("n1"), standby("n2", view)], EXPECTED)
    assert (report["state"], report["primary"]) == ("down", None)
    assert mentions(report, "no reachable node accepts writes; n1 could not be queried")


@pytest.mark.parametrize(("word", "back"), [("standby", "crm node online n2"), ("maintenance", "crm node ready n2")])
def test_a_node_out_of_service_does_not_start_by_itself(word: str, back: str) -> None:
    view = crm(nodes=[node("n1"), node("n2", **{word: True})])
    report = status([primary("n1", [], crm=view), stopped("n2", view)], EXPECTED)
    assert mentions(report, f"n2 is in {word}")
    assert mentions(report, back)
    assert not mentions(report, "nothing keeps the cluster from starting it")
    assert not mentions(report, "check again")
    assert not mentions(report, "rebuild_standby")


def test_a_node_with_unverified_data_may_be_the_last_one() -> None:
    """Its PostgreSQL crashed and it gave up its term; then the other node was permanently lost."""
    view = crm(nodes=[node("n1"), node("n2", online=False)], decision={"reason": "out"}, node_attributes={"n1": {}})
    report = status([stopped("n1", view), gone("n2")], EXPECTED)
    assert mentions(report, "the data of n1 is not verified")
    assert mentions(report, "failover.yml -e pgha_target=n1")


def test_a_new_machine_under_an_old_name_is_to_be_added() -> None:
    """Nothing is installed there that could be started, or rebuilt."""
    view = crm(nodes=[node("n1"), node("n2", online=False)])
    report = status([primary("n1", [], crm=view), stopped("n2", {"cluster_running": False}, "none")], EXPECTED)
    assert mentions(report, "add_standby.yml -e pgha_target=n2")
    assert not mentions(report, "systemctl start")
    assert not mentions(report, "rebuild_standby")


def test_a_lost_node_without_fencing_blocks_nothing_but_is_reported() -> None:
    view = crm(nodes=[node("n1", online=False, unclean=True), node("n2")], properties={"stonith-enabled": "false"})
    bare = replace(EXPECTED, fenced=frozenset(), accept_split_brain=True)
    report = status([gone("n1"), standby("n2", view)], bare)
    assert "n1 is lost and not confirmed to be off: it has no fence device." in report["problems"]
    assert mentions(report, "stonith_admin --confirm n1")


def test_a_lost_node_that_has_answered_must_be_powered_off_before_it_is_confirmed() -> None:
    view = crm(nodes=[node("n1", online=False, unclean=True), node("n2")])
    assert mentions(status([stopped("n1", view), standby("n2", view)], EXPECTED), "n1 has answered, so it is not off")
    assert not mentions(status([gone("n1"), standby("n2", view)], EXPECTED), "has answered")


def test_postgresql_s_own_role_overrides_the_cluster_manager_s() -> None:
    view = crm(promoted=["n1"])
    report = status([stopped("n1", view), standby("n2", view)], EXPECTED)
    assert (report["state"], report["primary"]) == ("down", None)
    assert mentions(report, "no node accepts writes")


@pytest.mark.parametrize(
    ("changed", "problem", "step"),
    [
        ({"with_quorum": False}, "have no quorum", "bring back another node"),
        ({"votes": {"expected": 3, "total": 2}}, "v1 is not voting", "check that v1 is up"),
        ({"properties": {"maintenance-mode": "true"}}, " cluster is in maintenance", "crm maintenance off"),
        ({"resources": [resource(blocked=True)]}, "write-address on n1 is blocked", "cleanup write-address"),
        ({"resources": [resource(managed=False)]}, "write-address on n1 is not managed", "manage write-address"),
        (
            {"constraints": [{"id": "cli-ban-x", "resources": ["read-address"], "leftover": True}]},
            "cli-ban-x, left by a move or ban command",
            "crm resource clear read-address",
        ),
        ({"nodes": [node("n1"), node("n2", maintenance=True)]}, "n2 is in maintenance", "crm node ready n2"),
        ({"nodes": [node("n1"), node("n2", standby=True)]}, "n2 is in standby", "crm node online n2"),
        (
            {"nodes": [node("n1"), node("n2", online=False)]},
            "n2 is reachable, but the cluster reports it as offline",
            "",
        ),
    ],
)
def test_each_problem_is_reported_with_its_next_step(changed: dict[str, Any], problem: str, step: str) -> None:
    view = crm(**changed)
    report = status([primary("n1", crm=view), standby("n2", view)], EXPECTED)
    assert report["state"] == "degraded"
    assert any(problem in one for one in report["problems"]), report["problems"]
    assert not step or any(step in one for one in report["next"]), report["next"]


def test_an_absent_node_s_vote_is_not_blamed_on_the_witness() -> None:
    view = crm(votes={"expected": 3, "total": 2}, nodes=[node("n1"), node("n2", online=False)])
    report = status([primary("n1", [], crm=view), gone("n2")], EXPECTED)
    assert mentions(report, "2 of 3 votes are present")
    assert not mentions(report, "v1")


@pytest.mark.parametrize(
    "view",
    [
        crm(properties={"maintenance-mode": "true"}, resources=[resource(managed=False)]),
        crm(nodes=[node("n1", maintenance=True), node("n2")], resources=[resource(managed=False)]),
    ],
)
def test_maintenance_mode_is_reported_once_and_not_for_each_resource(view: dict[str, Any]) -> None:
    report = status([primary("n1", crm=view), standby("n2", view)], EXPECTED)
    assert mentions(report, "in maintenance")
    assert not mentions(report, "not managed")


def test_a_past_failure_is_listed_but_is_not_a_problem() -> None:
    view = crm(failures=[{"resource": "postgresql", "task": "monitor", "node": "n2", "reason": "", "status": "error"}])
    report = status([primary("n1", crm=view), standby("n2", view)], EXPECTED)
    assert (report["state"], report["problems"]) == ("ok", [])
    assert "  - postgresql: monitor on n2 at ?: error" in report.lines
    assert status([gone("n1")], EXPECTED)["failures"] == []


def test_data_of_another_cluster_is_named() -> None:
    ours, theirs = primary("n1"), standby("n2")
    servers = [
        Answer(one.name, True, {**one.postgres, "system_identifier": number}, one.crm, one.fencing, one.addresses)
        for one, number in ((ours, "7"), (theirs, "8"))
    ]
    assert mentions(status(servers, EXPECTED), "data of different clusters (system identifiers n1: 7, n2: 8)")


def test_a_postgresql_that_hangs_is_not_called_stopped() -> None:
    report = status([stopped("n1", crm(), "not answering"), primary("n2", [])], EXPECTED)
    assert mentions(report, "PostgreSQL on n1 is running but does not respond")


def test_a_standby_that_replays_is_left_alone() -> None:
    replays = stopped("n1", crm(), "not answering")
    replays = replace(replays, postgres={**replays.postgres, "problem": REPLAYS})
    report = status([replays, primary("n2", [])], EXPECTED)
    assert mentions(report, "PostgreSQL on n1 is replaying WAL")
    assert "rebuild_standby" not in str(report["next"])


def test_a_standby_that_may_wait_for_wal_forever_gets_failover_advice() -> None:
    """It has every commit, and no other node is there to send it more WAL."""
    complete = {"n1": {"pgha-data": "ready", "pgha-current": "yes", "postgresql-data-status": "STREAMING|SYNC"}}
    replays = stopped("n1", crm(node_attributes=complete), "not answering")
    replays = replace(replays, postgres={**replays.postgres, "problem": REPLAYS})
    for stack, advised in (("pacemaker", True), ("drbd", False)):
        report = status([replays, gone("n2")], replace(EXPECTED, stack=stack))
        assert ("failover.yml -e pgha_target=n1" in str(report["next"])) is advised


def test_a_wrong_fence_target_overrides_a_successful_check() -> None:
    wrong = {
        "verdict": "unsafe",
        "reasons": [{"code": "wrong_plug", "message": "another server's device", "verdict": "unsafe"}],
    }
    third = Answer("n3", True, {"role": "standby", "streaming": True}, crm(), {"n1": wrong, "n2": SAFE}, ())
    report = status([primary("n1"), standby("n2"), third], EXPECTED)
    assert report["fencing"]["n1"]["verdict"] == "unsafe"
    assert report["fencing"]["n2"]["verdict"] == "safe"


def test_a_report_with_quorum_is_preferred() -> None:
    alone, many = crm(with_quorum=False), crm()
    assert best_report([alone, many]) is many
    assert best_report([alone, {}]) is alone
    assert best_report([{}]) == {}
    assert membership(listed_nodes(many)["n1"]) == "online"
    assert membership(None) == "unknown"


flags = st.fixed_dictionaries(
    {key: st.booleans() for key in ("online", "unclean", "pending", "standby", "maintenance")}
)
views = st.builds(
    lambda one, two, quorum, promoted, votes: crm(
        nodes=[node("n1", **one), node("n2", **two)],
        with_quorum=quorum,
        promoted=promoted,
        votes={"expected": 3, "total": votes},
    ),
    flags,
    flags,
    st.booleans(),
    st.lists(st.sampled_from(["n1", "n2"]), unique=True),
    st.integers(0, 3),
)


@given(
    views, st.sampled_from(["primary", "standby", "stopped", "gone"]), st.sampled_from(["standby", "stopped", "gone"])
)
def test_the_headline_is_true_for_any_facts(view: dict[str, Any], first: str, second: str) -> None:
    makers = {
        "primary": lambda name: primary(name, crm=view),
        "standby": lambda name: standby(name, view),
        "stopped": lambda name: stopped(name, view),
        "gone": gone,
    }
    report = status([makers[first]("n1"), makers[second]("n2")], EXPECTED)
    assert report.lines
    assert (report["state"] == "unknown") == (first == second == "gone")
    if first == "primary":
        assert report["primary"] == "n1"
    # A primary that did not report its role is an unreachable node in a cluster with quorum.
    elif report["primary"]:
        assert view["with_quorum"]
        assert {"n1": first, "n2": second}[report["primary"]] == "gone"
    if report["state"] == "ok":
        assert (first, second, report["problems"]) == ("primary", "standby", [])


@pytest.mark.parametrize(
    ("setting", "mode", "stack", "told"),
    [
        ({"synchronous_commit": "on", "fsync": "on", "full_page_writes": "on"}, "sync", "pacemaker", False),
        ({"synchronous_commit": "remote_apply"}, "sync", "pacemaker", False),
        ({"synchronous_commit": "off"}, "sync", "pacemaker", True),
        ({"synchronous_commit": "off"}, "async", "pacemaker", True),
        ({"synchronous_commit": "local"}, "sync", "pacemaker", True),
        ({"synchronous_commit": "local"}, "strict", "vote", True),
        ({"synchronous_commit": "local"}, "async", "pacemaker", False),
        ({"synchronous_commit": "local"}, "sync", "drbd", False),
        ({"fsync": "off"}, "async", "pacemaker", True),
        ({"synchronous_commit": "remote_write"}, "sync", "pacemaker", True),
        ({"full_page_writes": "off"}, "sync", "drbd", True),
    ],
)
def test_a_setting_that_breaks_durability_is_reported(
    setting: dict[str, str], mode: str, stack: str, told: bool
) -> None:
    one = replace(primary("n1"), postgres={**primary("n1").postgres, "settings": setting})
    said = status([one, standby("n2")], replace(EXPECTED, mode=mode, stack=stack))
    name = next(iter(setting))
    assert any(f"{name} is {setting[name]} on n1" in problem for problem in said["problems"]) is told
    # A standby's value counts only once it is primary.
    other = replace(standby("n2"), postgres={**standby("n2").postgres, "settings": setting})
    assert not any(name in problem for problem in status([primary("n1"), other], EXPECTED)["problems"])


def test_failing_archiving_is_reported_before_the_disk_is_full() -> None:
    one = replace(primary("n1"), postgres={**primary("n1").postgres, "archive_waits": 12})
    report = status([one, standby("n2")], EXPECTED)
    assert report["state"] == "degraded"
    assert mentions(report, "WAL archiving is failing on n1: 12 files are waiting")
    assert mentions(report, "check the archive")
