# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status of a cluster, situation by situation."""

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.text.sizes import rounded_size
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import Value
from ansible_collections.pgha.cluster.plugins.module_utils.model.cluster import FenceCheck
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disk_replication import with_disk_roles
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.pacemaker_cib import LOCK_FILE_ERROR
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, Expected, observe, status
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk
from hypothesis import given
from hypothesis import strategies as st

EXPECTED = Expected(
    cluster="demo",
    stack="pacemaker",
    mode="sync",
    virtual={"write": "10.0.0.100", "read": "10.0.0.101", "replication": "10.0.1.100"},
    vote="v1",
    fenced=frozenset({"n1", "n2"}),
    accept_split_brain=False,
    command="ansible-playbook -i hosts playbooks/",
)
UNFENCED = {"target": "n2", "status": "failed"}
SAFE = {"verdict": "safe", "reasons": []}


def node(name: str, **changed: Any) -> dict[str, Any]:
    flags = dict.fromkeys(("unclean", "pending", "standby", "maintenance"), False)
    return {"name": name, "online": True} | flags | changed


def crm(**changed: Any) -> dict[str, Any]:
    return {
        "cluster_running": True,
        "with_quorum": True,
        "votes": {"expected": 3, "total": 3},
        "nodes": [node("n1"), node("n2")],
        "node_attributes": {
            "n1": {"pgha-data": "ready", "pgha-current": "yes"},
            "n2": {"pgha-data": "ready", "pgha-current": "yes", "postgresql-data-status": "STREAMING|SYNC"},
        },
        "failures": [],
        "fencing": [],
    } | changed


def primary(name: str, replicas: list[dict[str, Any]] | None = None, **changed: Any) -> Answer:
    follower = {"name": "n2" if name == "n1" else "n1", "sync_state": "sync", "lag_bytes": 0, "lag_seconds": 0.0}
    postgres = {
        "role": "primary",
        "timeline": 3,
        "lsn": "0/5000148",
        "replicas": [follower] if replicas is None else replicas,
    }
    other = follower["name"]
    return Answer(
        name=name,
        reached=True,
        postgres=postgres,
        crm=changed.pop("crm", crm()),
        fencing=changed.pop("fencing", {str(other): SAFE}),
        addresses=("10.0.0.100", "10.0.1.100", *changed.pop("addresses", ())),
        unheard=changed.pop("unheard", ()),
    )


def standby(name: str, view: dict[str, Any] | None = None) -> Answer:
    other = "n1" if name == "n2" else "n2"
    postgres = {"role": "standby", "streaming": True, "timeline": 3, "lsn": "0/5000148"}
    return Answer(name, True, postgres, view or crm(), {other: SAFE}, ("10.0.0.101",))


def stopped(name: str, view: dict[str, Any], role: str = "stopped") -> Answer:
    return Answer(name, True, {"role": role}, view, {"n1" if name == "n2" else "n2": SAFE}, ())


def gone(name: str) -> Answer:
    return Answer(name, False, {}, {}, {}, ())


def mentions(report: dict[str, Any], words: str) -> bool:
    return any(words in text for text in (*report["problems"], *report["next"]))


def test_a_healthy_cluster_has_no_problem() -> None:
    report = status([primary("n1"), standby("n2")], EXPECTED)
    assert (report["state"], report["primary"], report["redundant"], report["problems"]) == ("ok", "n1", True, [])
    assert report["findings"] == []
    text = "\n".join(report.lines)
    assert "OK" in text
    assert "write VIP 10.0.0.100: n1" in text
    assert "0 B, 0.0 s" in text


def test_a_passive_node_on_which_the_service_has_crashed_is_not_ok() -> None:
    def report(*failures: dict[str, str]) -> Any:
        view = crm(failures=list(failures))
        active = replace(primary("n1", [], crm=view), disk=disk("Primary"))
        passive = replace(stopped("n2", view), disk=disk("Secondary"))
        answers = [Answer(**one) for one in with_disk_roles([vars(active), vars(passive)])]
        return status(answers, replace(EXPECTED, stack="drbd", virtual={"write": "10.0.0.100"}))

    crash = {"resource": "postgresql", "task": "asyncmon", "node": "n2", "reason": "Simulated failure"}
    for well in (report(), report(crash | {"node": "n1"})):
        assert (well["state"], well["redundant"]) == ("ok", True), well["findings"]
    found = report(crash)
    assert (found["state"], found["redundant"]) == ("degraded", False)
    assert [one["code"] for one in found["findings"]] == ["resource_failed"]
    assert "crm_resource --cleanup --node n2" in found["next"][0]


def test_a_lost_standby_leaves_writes_and_no_redundancy() -> None:
    view = crm(nodes=[node("n1"), node("n2", online=False)])
    report = status([primary("n1", [], crm=view, addresses=("10.0.0.101",)), gone("n2")], EXPECTED)
    assert (report["state"], report["redundant"]) == ("degraded", False)
    assert mentions(report, "NOT REDUNDANT: n1")
    assert mentions(report, "n2 did not respond")


def test_strict_mode_reports_its_cost_and_blocked_writes() -> None:
    strict = replace(EXPECTED, stack="vote", mode="strict", fenced=frozenset(), virtual={"write": "10.0.0.100"})
    whole = status([primary("n1"), standby("n2")], strict)
    assert (whole["state"], whole["problems"]) == ("ok", [])
    assert "strict mode: writes are blocked while the standby is down" in "\n".join(whole.lines)
    view = crm(nodes=[node("n1"), node("n2", online=False)])
    unwatched = status([primary("n1", [], crm=view), gone("n2")], strict)
    assert unwatched["state"] == "degraded"
    assert mentions(unwatched, "synchronous replication is off")
    waiting = primary("n1", [], crm=view)
    waiting = replace(waiting, postgres={**waiting.postgres, "synchronous_standby_names": '"n2"'})
    alone = status([waiting, gone("n2")], strict)
    assert (alone["state"], alone["redundant"]) == ("waiting", False)
    assert mentions(alone, "writes are blocked")
    assert "accepting writes" not in "\n".join(alone.lines)


def test_an_old_primary_waits_for_its_rebuild() -> None:
    view = crm(failures=[{"node": "n1", "resource": "postgresql", "reason": LOCK_FILE_ERROR + ". You have to remove"}])
    report = status([stopped("n1", view), primary("n2", [], crm=view, addresses=("10.0.0.101",))], EXPECTED)
    assert mentions(report, "n1 was primary and did not shut down cleanly")
    assert "ansible-playbook -i hosts playbooks/rebuild_standby.yml -e pgha_target=n1" in report["next"]


def test_findings_carry_stable_codes() -> None:
    stalled = replace(standby("n2"), postgres={"role": "standby", "streaming": False})
    report = status([primary("n1", []), stalled], EXPECTED)
    assert [(one["code"], one["severity"]) for one in report["findings"]] == [
        ("standby_not_streaming", "problem"),
        ("not_redundant", "problem"),
    ]
    assert [one["message"] for one in report["findings"]] == report["problems"]
    assert [report["findings"][0]["action"]] == report["next"]


def test_unverified_data_is_reported() -> None:
    view = crm(node_attributes={"n1": {"pgha-data": "ready", "pgha-current": "yes"}, "n2": {}})
    report = status([primary("n1", [], crm=view), stopped("n2", view)], EXPECTED)
    assert mentions(report, "the data of n2 is not verified")
    assert mentions(report, "rebuild_standby.yml -e pgha_target=n2")


def test_failed_fencing_is_reported_as_blocking_the_promotion() -> None:
    failed = {"target": "n1", "status": "failed", "action": "reboot"}
    view = crm(nodes=[node("n1", online=False, unclean=True), node("n2")], fencing=[failed])
    bad = {"n1": {"verdict": "unsafe", "reasons": [{"message": "does not answer", "verdict": "unsafe"}]}}
    waiting = Answer("n2", True, {"role": "standby", "streaming": False}, view, bad, ())
    report = status([gone("n1"), waiting], EXPECTED)
    assert (report["state"], report["primary"]) == ("down", None)
    assert mentions(report, "its fencing failed. No node is promoted until then.")
    assert mentions(report, "stonith_admin --confirm n1")
    assert mentions(report, "fencing of n1 is unsafe: does not answer")


def test_a_vm_that_may_be_suspended_is_not_to_be_resumed() -> None:
    view = crm(nodes=[node("n1", online=False), node("n2")])
    off = {"n1": {"verdict": "safe", "reasons": [{"code": "off_or_suspended", "message": "", "verdict": "safe"}]}}
    assert mentions(
        status([gone("n1"), Answer("n2", True, {"role": "primary"}, view, off, ())], EXPECTED), "do not resume n1"
    )


def test_two_primaries_are_dangerous() -> None:
    report = status([primary("n1"), primary("n2")], EXPECTED)
    assert (report["state"], report["primary"]) == ("dangerous", None)
    assert mentions(report, "TWO PRIMARIES: n1 and n2")


def test_the_state_is_unknown_if_no_node_is_reachable() -> None:
    report = status([gone("n1"), gone("n2")], EXPECTED)
    assert (report["state"], report["primary"]) == ("unknown", None)
    assert mentions(report, "no node is reachable")
    assert not mentions(report, "node accepts writes")
    # An aborted run queries no node, so a missing answer does not mean that a node is down.
    assert not mentions(report, "does not respond over SSH")
    assert mentions(report, "status.yml by itself")


def test_an_interrupted_upgrade_is_to_be_run_again_and_not_resumed() -> None:
    view = crm(properties={"stonith-enabled": "true", "maintenance-mode": "true"})
    paused = status([primary("n1", crm=view), standby("n2", view)], EXPECTED)
    report = status([primary("n1", crm=view), replace(standby("n2", view), upgrading=True)], EXPECTED)
    assert "upgrade.yml" in report["next"][0]
    assert paused["next"][0] not in report["next"]
    assert [one["code"] for one in report["findings"]] == ["upgrade_incomplete", "maintenance_mode"]


def test_an_unfinished_upgrade_is_reported_after_failover_was_resumed() -> None:
    report = status([primary("n1"), replace(standby("n2"), upgrading=True)], EXPECTED)
    assert (report["state"], [one["code"] for one in report["findings"]]) == ("degraded", ["upgrade_incomplete"])
    assert "upgrade.yml" in report["next"][0]


@pytest.mark.parametrize(
    ("view", "words"),
    [
        (crm(votes={"expected": 3, "total": 2}), "2 of 3 votes are present"),
        (crm(votes={"expected": 3, "total": 0}), "counts only while it is part of a majority"),
        (crm(nodes=[node("n1"), node("n2", standby=True)]), "n2 is in standby"),
        (crm(nodes=[node("n1"), node("n2", maintenance=True)]), "n2 is in maintenance"),
        (crm(fencing=[{"target": "n2", "status": "pending"}]), "fencing of n2 is in progress"),
        (crm(unfencing=[UNFENCED]), "unfencing of n2 failed: fence_scsi"),
        (crm(nodes=[node("n1"), node("n2", unclean=True)], unfencing=[UNFENCED]), "its fencing has not succeeded yet"),
    ],
)
def test_each_degradation_is_reported(view: dict[str, Any], words: str) -> None:
    report = status([primary("n1", crm=view), standby("n2", view)], EXPECTED)
    assert report["state"] == "degraded"
    assert mentions(report, words)


@pytest.mark.parametrize("history", [["pending"], ["success", "failed"], ["pending", "success", "failed"]])
def test_a_node_that_was_unfenced_is_healthy(history: list[str]) -> None:
    view = crm(unfencing=[{"target": "n2", "status": one} for one in history])
    assert status([primary("n1", crm=view), standby("n2", view)], EXPECTED)["state"] == "ok"


def test_accepted_split_brain_is_always_reported() -> None:
    careless = Expected(**{**vars(EXPECTED), "accept_split_brain": True})
    assert mentions(status([primary("n1"), standby("n2")], careless), "pgha_accept_split_brain is true")


def test_a_stopped_cluster_manager_is_named() -> None:
    alone = Answer("n2", True, {"role": "standby", "streaming": True}, {"cluster_running": False}, {}, ("10.0.0.101",))
    assert mentions(status([primary("n1"), alone], EXPECTED), "Pacemaker is not running on n2")


@pytest.mark.parametrize(("count", "text"), [(0, "0 B"), (2048, "2 kB"), (5 << 20, "5 MB"), (1 << 41, "2048 GB")])
def test_sizes(count: int, text: str) -> None:
    assert rounded_size(count) == text


situations = st.lists(
    st.sampled_from([primary("n1"), standby("n1"), gone("n1"), stopped("n1", crm())]), min_size=1, max_size=1
)


@given(situations, st.sampled_from([primary("n2"), standby("n2"), gone("n2"), stopped("n2", crm())]))
def test_ok_means_one_primary_and_a_copy(first: list[Answer], second: Answer) -> None:
    servers = [*first, second]
    report = status(servers, EXPECTED)
    assert report.lines
    writers = sum(server.postgres.get("role") == "primary" for server in servers)
    assert (report["state"] == "dangerous") == (writers == 2)
    if report["state"] == "ok":
        assert writers == 1
        assert report["redundant"]


def test_a_pending_restart_is_listed_but_is_not_a_problem() -> None:
    one = primary("n1")
    one = replace(one, postgres={**one.postgres, "restart_pending": ["max_connections"]})
    report = status([one, standby("n2")], EXPECTED)
    assert (report["state"], report["restart_pending"]) == ("ok", {"n1": ["max_connections"]})
    assert "Pending restart on n1: max_connections" in report.lines


def test_a_standby_that_is_about_to_come_up_is_not_to_be_rebuilt() -> None:
    report = status([primary("n1", []), stopped("n2", crm())], EXPECTED)
    assert mentions(report, "nothing keeps the cluster from starting it")
    assert mentions(report, "if it persists, read the PostgreSQL server log on n2"), "its disk may be full"
    assert not mentions(report, "rebuild_standby")


def test_a_standby_that_failed_to_start_is_to_be_rebuilt() -> None:
    view = crm(failures=[{"node": "n2", "resource": "postgresql", "reason": "timeout"}])
    report = status([primary("n1", [], crm=view), stopped("n2", view)], EXPECTED)
    assert mentions(report, "rebuild_standby.yml -e pgha_target=n2")


@pytest.mark.parametrize("record", ["LATEST", "STREAMING|SYNC"])
def test_the_last_primary_that_ran_alone_is_advised_for_failover(record: str) -> None:
    """The second record is left by a node that lost power during its promotion."""
    attributes = {
        "n1": {"pgha-data": "ready", "pgha-current": "yes", "postgresql-data-status": record},
        "n2": {"pgha-data": "ready", "pgha-current": "yes", "postgresql-data-status": "DISCONNECT"},
    }
    failures = [{"node": name, "resource": "postgresql", "reason": LOCK_FILE_ERROR} for name in ("n1", "n2")]
    view = crm(node_attributes=attributes, failures=failures)
    report = status([stopped("n1", view), stopped("n2", view)], EXPECTED)
    assert report["state"] == "down"
    assert mentions(report, "failover.yml -e pgha_target=n1")
    assert not mentions(report, "pgha_target=n2")


@pytest.mark.parametrize(
    ("second", "said"),
    [
        (node("n2"), "systemctl status pgha-guard"),
        (node("n2", online=False), "n1 has not rejoined its peers since its restart, so its CIB may be stale"),
    ],
    ids=["beside another one", "alone"],
)
def test_a_node_that_would_not_be_promoted_is_reported(second: dict[str, Any], said: str) -> None:
    attributes = {"n1": {"pgha-data": "ready"}, "n2": {"pgha-data": "ready", "pgha-current": "yes"}}
    view = crm(nodes=[node("n1"), second], node_attributes=attributes)
    report = status([primary("n1", crm=view), standby("n2", view)], EXPECTED)
    assert mentions(report, said)
    assert not mentions(report, "n2 would not be promoted")


def test_a_removal_that_was_interrupted_is_named_and_no_rebuild_advised() -> None:
    nodes = [node("n1"), node("n2"), node("n3", online=False)]
    attributes = {
        "n1": {"pgha-data": "ready", "pgha-current": "yes"},
        "n2": {"pgha-data": "ready", "pgha-current": "yes"},
        "n3": {"pgha-leaving": "begun"},
    }
    view = crm(nodes=nodes, node_attributes=attributes)
    servers = [primary("n1", crm=view), standby("n2", view), stopped("n3", {"cluster_running": False})]
    report = status(servers, EXPECTED)
    assert mentions(report, "the removal of n3 was started but not completed")
    assert "remove_standby.yml -e pgha_target=n3" in str(report["next"])
    assert "rebuild_standby" not in str(report["next"])
    assert "systemctl start" not in str(report["next"])


def test_a_node_that_is_only_in_the_inventory_is_to_be_added() -> None:
    servers = [primary("n1"), standby("n2"), stopped("n3", {"cluster_running": False}, role="none")]
    report = status(servers, EXPECTED)
    assert mentions(report, "n3 is in the inventory but is not a member of the cluster")
    assert any(step.endswith("add_standby.yml -e pgha_target=n3") for step in report["next"])
    assert "systemctl start" not in str(report["next"])


def test_redundant_needs_a_rehearsal_without_obstacle_and_a_fence_device_that_works() -> None:
    """S12."""
    cluster = observe([primary("n1"), standby("n2")], EXPECTED)
    first, second = cluster.nodes
    assert assess(cluster).redundant
    locked = Vitals(obstacles=[{"operation": "promotion", "cause": "a locked role"}])
    found = assess(replace(cluster, nodes=(first, replace(second, vitals=locked))))
    assert not found.redundant
    assert [(one.message, one.action) for one in found.findings] == [
        ("a promotion of n2 would fail: a locked role", cluster.config.play("deploy"))
    ]
    broken = replace(second, fence_checks={"n1": FenceCheck(Value.UNSAFE)})
    assert not assess(replace(cluster, nodes=(first, broken))).redundant
