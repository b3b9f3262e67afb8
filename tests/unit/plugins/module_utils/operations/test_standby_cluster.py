# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the operations and the status make of a standby cluster."""

from dataclasses import asdict, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.site import SiteView
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.operations.drill import takeover_plan
from ansible_collections.pgha.cluster.plugins.module_utils.operations.reasons import refuse_operation
from ansible_collections.pgha.cluster.plugins.module_utils.operations.standby_cluster import (
    PromotionPlan,
    deploy_steps,
    promotion_plan,
    to_rebuild,
)
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase
from ansible_collections.pgha.cluster.plugins.module_utils.status import site, text
from ansible_collections.pgha.cluster.plugins.module_utils.status.json_report import as_json
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import cluster_of, node_state

DISASTER = ["source_down", "data_loss"]


def node(name, phase="following", role="standby", verified=False, **view):
    view = {
        "streaming": phase == "following",
        "contained": phase == "following",
        "timeline": 1,
        "received": 100,
        "lag_bytes": 2048,
        "lag_seconds": 1.5,
        **view,
    }
    vitals = Vitals(site=asdict(SiteView(Phase(phase), "a", "10.0.0.1", **view)))
    return replace(node_state(name, role, identifier="7", verified=verified), vitals=vitals, manager_running=True)


def cluster(*nodes):
    found = cluster_of(nodes, "vote")
    return replace(found, manager=replace(found.manager, running=False))


FOLLOWING = cluster(node("n1"), node("n2"))
HALF_RELEASED = cluster(node("n1", "managed", "primary", True), node("n2"))
LOST = node_state("n2", "")


def test_other_operations_are_refused_on_a_standby_cluster_and_on_a_released_node():
    with pytest.raises(PghaError, match="This is a standby cluster"):
        refuse_operation(cluster(node("n1"), LOST))
    with pytest.raises(PghaError, match="n2 has been retired"):
        refuse_operation(HALF_RELEASED, "n2")
    refuse_operation(HALF_RELEASED, "n1")


def test_what_the_nodes_have_stored_outranks_the_inventory():
    empty, promoted = cluster(node_state("n1", "none")), cluster(node("n1", "managed", "primary", True))
    assert deploy_steps(empty, has_peer=True, starts_as_standby=True)[0].action.value == "follow"
    assert deploy_steps(empty, has_peer=True, starts_as_standby=False) is None
    assert deploy_steps(promoted, has_peer=True, starts_as_standby=True) is None
    assert deploy_steps(FOLLOWING, has_peer=True, starts_as_standby=False)[0].action.value == "follow"


@pytest.mark.parametrize(
    ("found", "has_peer", "why"),
    [
        (FOLLOWING, False, "names no peer"),
        (cluster(node("n1", "drill", "stopped"), node("n2")), True, "test copy"),
        (HALF_RELEASED, True, "n2 is following"),
        (cluster(node("n1", "finishing", "stopped"), node("n2")), True, "n1 is finishing"),
    ],
)
def test_a_deploy_never_promotes(found, has_peer, why):
    with pytest.raises(PghaError, match=why):
        deploy_steps(found, has_peer=has_peer, starts_as_standby=has_peer)


def test_after_a_disaster_the_node_with_the_most_wal_is_promoted():
    found = cluster(node("n1", streaming=False), node("n2", streaming=False, received=101))
    assert promotion_plan(found, "", "n1", DISASTER).node == "n2"
    with pytest.raises(PghaError, match="n2 has more WAL"):
        promotion_plan(found, "n1", "n1", DISASTER)
    assert promotion_plan(cluster(node("n1"), node("n2", received=101)), "", "n1", []).node == "n1"


def test_an_unreachable_node_must_be_given_up():
    with pytest.raises(PghaError, match="n2 is unreachable"):
        promotion_plan(cluster(node("n1"), LOST), "", "", DISASTER)
    assert promotion_plan(cluster(node("n1", streaming=False), LOST), "", "", [*DISASTER, "node_down"]).halt


@pytest.mark.parametrize(
    ("second", "plan"),
    [
        (node("n2", "promoting"), PromotionPlan("n2", halt=True, promote=True)),
        (node("n2", "finishing", "stopped"), PromotionPlan("n2", promote=True)),
        (node("n2", "promoted", "stopped"), PromotionPlan("n2", promote=True)),
        (node("n2", "promoted", "primary", True), PromotionPlan("n2", standbys=("n1",))),
        (node("n2", "managed", "primary", True), PromotionPlan("n2", complete=True)),
    ],
)
def test_a_second_run_continues_on_the_same_node(second, plan):
    assert promotion_plan(cluster(node("n1"), second), "", "n1", []) == plan


def test_a_promoted_node_is_not_forced_again_once_a_standby_has_joined():
    with pytest.raises(PghaError, match="not a standby cluster"):
        promotion_plan(
            cluster(node("n1", "promoted", "stopped", True), node("n2", "managed", "stopped", True)), "", "", []
        )


def test_a_rebuild_takes_the_nodes_that_get_no_wal():
    assert to_rebuild(cluster(node("n1"), node("n2", "superseded", "stopped")), "") == ["n2"]
    with pytest.raises(PghaError, match="n3 is not"):
        to_rebuild(FOLLOWING, "n3")


def test_the_status_shows_the_lag():
    status = assess(FOLLOWING)
    report, lines = as_json(status), "\n".join(text.lines(status))
    assert (report["state"], report["redundant"], report["primary"]) == ("ok", True, None)
    assert (report["servers"][0]["lag_bytes"], site.as_json(FOLLOWING)["nodes"]["n2"]["lag_seconds"]) == (2048, 1.5)
    assert "read-only standby cluster of a" in lines and ", 1.5 s" in lines and "NOT ASSIGNED" not in lines


def test_the_headline_of_a_superseded_site_says_why_it_is_stopped():
    stopped = tuple(node(name, "superseded", "stopped", contained=True) for name in ("n1", "n2"))
    assert "stopped, because a has been promoted" in text.headline(assess(replace(FOLLOWING, nodes=stopped)))


@pytest.mark.parametrize(
    ("second", "code", "action"),
    [
        (node("n2", streaming=False), "source_not_streaming", "site_lost.md"),
        (node("n2", "drill", "stopped"), "test_copy_held", "drill"),
        (node("n2", "superseded", "stopped", contained=True), "source_not_streaming", "rebuild_standby"),
        (node("n2", lag_seconds=301), "standby_cluster_lagging", "bandwidth"),
        (node("n2", "finishing", "stopped"), "promotion_incomplete", "promote_cluster"),
        (replace(node("n2"), manager_running=False), "manager_not_running", "deploy"),
        (LOST, "node_unreachable", "start n2"),
    ],
)
def test_findings(second, code, action):
    report = as_json(assess(cluster(node("n1", lag_seconds=3700, apply_delay_seconds=3600), second)))
    (finding,) = report["findings"]
    assert (report["state"], finding["code"]) == ("degraded", code) and action in finding["action"]


@pytest.mark.parametrize(
    ("second", "accept", "why"),
    [
        (node("n2", received=1), DISASTER, "not down: n2 streams"),
        (node("n2", role="stopped", streaming=False, received=101), DISASTER, "n2 .* may have more WAL"),
        (node("n2", streaming=False, received=0), DISASTER, "n2 .* may have more WAL"),
        (node("n2", streaming=False, diverged="only b has 1 commits"), [], "n2 .* may have commits of its own"),
        (node("n2", "drill", "stopped"), [], "test copy"),
        (node("n2", "drill", "stopped"), ["peer_data_loss"], "have not diverged"),
    ],
)
def test_what_the_other_node_shows_can_refuse_a_promotion(second, accept, why):
    with pytest.raises(PghaError, match=why):
        promotion_plan(cluster(node("n1", streaming=False), second), "", "", accept)


def test_a_test_copy_is_neither_promoted_nor_rebuilt_unasked():
    found = cluster(node("n1", "drill", "primary", timeline=102), node("n2", streaming=False))
    assert promotion_plan(found, "", "n1", DISASTER).node == "n2" and to_rebuild(found, "") == ["n2"]
    assert takeover_plan(assess(found), [], "", hold=False)[0] == "n1"


def test_a_drill_needs_another_node_that_follows():
    assert takeover_plan(assess(FOLLOWING), [], "n2", hold=True)[0] == "n2"
    with pytest.raises(PghaError, match="n2 gets no WAL"):
        takeover_plan(assess(cluster(node("n1"), node("n2", streaming=False))), [], "", hold=False)
    with pytest.raises(PghaError, match="n2 has not compared"):
        takeover_plan(assess(cluster(node("n1"), node("n2", contained=False))), [], "", hold=False)
    with pytest.raises(PghaError, match="no pgha_drill_faults"):
        takeover_plan(assess(FOLLOWING), ["kill"], "", hold=False)


def test_a_superseded_site_gets_both_ways_and_can_be_kept():
    found = cluster(node("n1", "superseded", "stopped"), node("n2", "superseded", "stopped", received=101))
    (step,) = as_json(assess(found))["next"]
    assert step.startswith("decide which site") and "peer_data_loss" in step and "rebuild_standby" in step
    assert promotion_plan(found, "", "n1", ["peer_data_loss"]).node == "n2"
    with pytest.raises(PghaError, match="commits of its own"):
        promotion_plan(found, "", "", DISASTER)
