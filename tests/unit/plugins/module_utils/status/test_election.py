# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status of the stack vote with one node or more than two, and which losses any cluster survives."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.capabilities import CAPABILITIES
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Votes
from ansible_collections.pgha.cluster.plugins.module_utils.status import text
from ansible_collections.pgha.cluster.plugins.module_utils.status.json_report import as_json
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import status
from ansible_collections.pgha.cluster.tests.support.fakes.election import cluster

from .test_report import EXPECTED, crm, gone, primary, standby


def report(*arguments, **more):
    return as_json(assess(cluster(*arguments, **more)))


def codes(found):
    return {finding["code"] for finding in found["findings"]}


@pytest.mark.parametrize(
    ("layout", "more", "redundant", "one", "two"),
    [
        ("P", {}, False, False, False),
        ("Pqq", {}, True, True, False),
        ("Ps-", {}, False, False, False),
        # The winner would have no standby, although etcd could elect it.
        ("Ps-", {"etcd": {"n3": True}}, False, False, False),
        ("Pqq", {"etcd": {"n3": False}}, False, False, False),
        # Only n3 may have the last commit, and it takes no part in an election yet.
        ("Pqu", {}, False, False, False),
        ("Pqq", {"n2": 0}, True, True, False),
        ("Pqq", {"n2": 0, "n3": 0}, False, False, False),
        ("Pcs", {"n3": 0}, True, True, False),
        ("Pqqq", {"etcd": {"w": True}}, True, True, True),
        ("Pqqq", {"etcd": {"w": False}}, True, True, False),
        ("Pqqqq", {}, True, True, True),
        ("Pqqqq", {"n2": 0, "n3": 0, "n4": 0}, True, True, False),
        ("Pqqq-", {}, True, True, False),
        # A commit may be on the primary and one of the two only.
        ("Pccqq", {}, True, True, False),
    ],
)
def test_which_nodes_may_be_lost(layout, more, redundant, one, two):
    found = report(layout, **more)
    assert (found["redundant"], found["survives"]) == (
        redundant,
        {"any_one_node": one, "any_two_nodes": two, "zones": {}},
    )
    assert redundant != bool({"not_redundant", "single_node"} & codes(found))


@pytest.mark.parametrize(
    ("layout", "zones", "survived"),
    [("Pqq", "abc", "abc"), ("Pcqqq", "aabbc", "abc"), ("Pcqq", "aabbc", "abc"), ("Pcs-", "aabbc", "bc")],
)
def test_which_zones_may_be_lost(layout, zones, survived):
    found = report(layout, zones, etcd={"w": True} if len(zones) > len(layout) else {})
    assert found["survives"]["zones"] == {zone: zone in survived for zone in zones}
    assert "commits_in_one_zone" not in codes(found)


def test_commits_that_stay_in_the_zone_of_the_primary_are_a_problem():
    found = report("Ps--", "aabbc", etcd={"w": True})
    assert "commits_in_one_zone" in codes(found) and not found["survives"]["zones"]["a"]


def test_a_healthy_cluster_says_what_it_survives_and_nothing_of_fencing():
    lines = text.lines(assess(cluster("Pqq", "abc")))
    assert lines[0] == "shop (vote, sync): OK: healthy; redundant"
    assert guides.example("guides/monitoring.md", "would survive").strip() in lines
    assert not [line for line in lines if "fence_check" in line or "unknown" in line]


def test_a_single_node_is_healthy_and_not_redundant():
    lines = text.lines(assess(cluster("P")))
    assert lines[0] == "shop (vote, sync): OK: healthy; NOT REDUNDANT"
    assert "  - NOT REDUNDANT: n1 is the only node, so nothing takes over if it fails" in lines


@pytest.mark.parametrize(
    ("layout", "state"), [("Pqx", "degraded"), ("Pxx", "waiting"), ("Pqxxx", "waiting"), ("Pqqxx", "degraded")]
)
def test_writes_are_blocked_once_too_few_standbys_confirm(layout, state):
    found = report(layout)
    assert found["state"] == state
    assert "node_lost_unfenced" not in codes(found) and "peer-is-off" not in str(found)


def test_without_a_majority_the_record_of_the_last_standby_proves_nothing():
    found = assess(cluster("-s-"))
    assert not found.cluster.nodes[1].member.has_all_commits
    assert as_json(found)["survives"] is None and "The majority is lost" in found.cause.action


@pytest.mark.parametrize(
    ("mode", "present", "survives"), [("sync", 3, True), ("sync", 2, False), ("strict", 3, False), ("async", 3, False)]
)
def test_a_pair_needs_its_witness_and_must_be_allowed_to_continue_alone(mode, present, survives):
    view = crm(votes={"expected": 3, "total": present})
    found = status([primary("n1", crm=view), standby("n2", view)], replace(EXPECTED, mode=mode))
    assert found["survives"] == {"any_one_node": survives, "any_two_nodes": False, "zones": {}}


@pytest.mark.parametrize(("layout", "two"), [("Pqqq", False), ("Pqqqq", True)])
def test_under_pacemaker_two_standbys_must_be_left_to_shrink_a_quorum_of_two(layout, two):
    state = cluster(layout)
    manager = replace(state.manager, etcd={}, votes=Votes(5, 5))
    found = assess(replace(state, capabilities=CAPABILITIES["pacemaker"], manager=manager)).survival
    assert (found.any_one_node, found.any_two_nodes) == (True, two)


def test_nothing_is_claimed_about_a_primary_that_was_not_read():
    assert status([gone("n1"), standby("n2", crm(promoted=["n1"]))], EXPECTED)["survives"] is None
