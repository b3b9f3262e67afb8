# SPDX-License-Identifier: GPL-3.0-or-later
"""The cause of an outage comes first, with the one command that ends it."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.control import why
from ansible_collections.pgha.cluster.plugins.module_utils.model.rehearsal import REJOIN, Obstacle
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.operations import status as playbook
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import plan_failover
from ansible_collections.pgha.cluster.plugins.module_utils.status import vitals
from ansible_collections.pgha.cluster.tests.support.fakes.agent_reports import crm_of
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import cluster_of, node_state, observe, status
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.agent.control import test_facts as agents
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import (
    EXPECTED,
    crm,
    gone,
    node,
    primary,
    standby,
)

COMMAND = "on n2: pgha failover --peer-is-off"


def survivor(**changed):
    """Return the standby of a primary that was unplugged together with its BMC."""
    said = {**agents.STANDBY, "follows": False, "fenced": "failed", "peer_state": agents.SILENT, **changed}
    return replace(agents.N2, crm=crm_of(said), postgres={**agents.N2.postgres, "streaming": False})


def test_status_leads_with_the_failed_fencing_and_its_command():
    report = status([gone("n1"), survivor()], agents.EXPECTED)
    assert report.lines[1].startswith("Cause: n1 is lost and not confirmed to be off: its fencing failed")
    assert report.lines[2].startswith("Next: repair the fence device") and report.lines[2].endswith(COMMAND)
    assert report["findings"][0]["code"] == "node_lost_unfenced" and report["next"][0].endswith(COMMAND)
    assert "failover.yml" not in str(report["next"]), "it would wait for the same fence device"


def test_pgha_why_leads_with_them_too():
    facts = {"n1": {}, "n2": vars(survivor())}
    expected = {**vars(agents.EXPECTED), "fenced": ["n1", "n2"]}
    lines = list(why.lines(why.explain(SimpleNamespace(name="n2", expected=expected), facts, {"n1": "silent"})))
    assert lines[0].startswith("cause: n1 is lost and not confirmed to be off")
    assert [line for line in lines if line.startswith("next: ")] == [lines[1]] and lines[1].endswith(COMMAND)
    assert sum("is lost and not confirmed" in line for line in lines) == 1


def test_a_standby_that_may_lack_commits_is_not_offered_the_command():
    assert "--peer-is-off" not in str(status([gone("n1"), survivor(eligible=False)], agents.EXPECTED)["next"])


def test_a_standby_that_does_not_try_to_fence_does_not_blame_the_fence_device():
    """As when the primary is lost while a rolling restart has stopped the standby."""
    report = status([gone("n1"), survivor(eligible=False, fenced=None)], agents.EXPECTED)
    assert report.lines[1] == "Cause: n1 is lost, and n2 is not promoted: it may lack acknowledged commits"
    assert report["next"][0].startswith("bring another node back") and "fence device" not in str(report["next"])


@pytest.mark.parametrize("fenced", ["failed", "under way"])
def test_the_plan_of_a_failover_names_the_way_past_a_failed_fence_device(fenced):
    plan = plan_failover(observe([gone("n1"), survivor(fenced=fenced)], agents.EXPECTED), "n2", "")
    assert "pgha failover --peer-is-off" in plan["lines"][0]


def test_a_lost_quorum_comes_before_the_fence_device():
    view = crm(nodes=[node("n1", online=False, unclean=True), node("n2")], with_quorum=False)
    report = status([gone("n1"), standby("n2", view)], EXPECTED)
    assert "node_lost_unfenced" in [one["code"] for one in report["findings"]]
    assert report.lines[1].startswith("Cause: the reachable nodes have no quorum")


def test_maintenance_mode_comes_before_the_missing_primary_and_a_working_cluster_has_no_cause():
    view = crm(properties={"maintenance-mode": "true"})
    assert status([standby("n1", view), standby("n2", view)], EXPECTED).lines[2] == "Next: crm maintenance off"
    assert status([primary("n1", crm=view), standby("n2", view)], EXPECTED).lines[1] == ""


@pytest.mark.parametrize(("limit", "locked_out"), [(2, True), (3, False)])
def test_a_standby_without_a_wal_sender_is_not_sent_to_a_rebuild(limit, locked_out):
    ours = primary("n1", [{"name": "debezium"}, {"name": "search"}])
    ours = replace(ours, postgres={**ours.postgres, "settings": {"max_wal_senders": str(limit)}})
    theirs = replace(standby("n2"), postgres={"role": "standby", "streaming": False})
    report = status([ours, theirs], EXPECTED)
    cause = "n2 cannot stream, because all 2 WAL senders of n1 (max_wal_senders) are in use, by debezium, search"
    assert (report["problems"][0] == cause) is locked_out
    assert ("raise max_wal_senders" in report["next"][0]) is locked_out
    assert ("rebuild_standby" in str(report["next"])) is not locked_out


@pytest.mark.parametrize("setting", ["max_wal_senders", '"max_wal_senders"'])
def test_a_rehearsal_that_finds_no_wal_sender_is_not_sent_to_a_mere_deploy(setting):
    cause = f"pgha_replication cannot log in on n1: number of requested standby connections exceeds {setting}"
    refused = replace(node_state("n2", "standby"), vitals=Vitals(obstacles=[Obstacle(REJOIN, cause)._asdict()]))
    (found,) = vitals.rehearsals(cluster_of([refused]))
    assert found.action.startswith("raise max_wal_senders")


def levels(*servers):
    observed = [vars(server) | {"stack": "pacemaker"} for server in servers]
    return playbook.report(observed, {**vars(EXPECTED), "fenced": ["n1", "n2"]})["levels"]


def test_the_levels_at_which_the_status_playbook_fails():
    view = crm(nodes=[node("n1"), node("n2", online=False)])
    slot = {"name": "mine", "type": "logical"}
    assert levels(primary("n1"), standby("n2")) == []
    assert levels(replace(primary("n1"), postgres={**primary("n1").postgres, "slots": [slot]}), standby("n2")) == [
        "warning"
    ]
    assert levels(primary("n1", [], crm=view), gone("n2")) == ["warning", "degraded"]
    assert levels(gone("n1"), gone("n2")) == ["warning", "degraded", "down"]
