# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions of the operations on the stack vote with one node or more than two."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.operations import (
    drill,
    failover,
    rebuild_standby,
    rolling_restart,
    switchover,
)
from ansible_collections.pgha.cluster.plugins.module_utils.operations.rolling_restart import Scope
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.tests.support.fakes.election import cluster, servers


@pytest.mark.parametrize(
    ("layout", "priorities", "target"), [("Pqq", {"n3": 2}, "n3"), ("Pqq", {"n2": 0}, "n3"), ("Psc", {"n3": 2}, "n3")]
)
def test_a_switchover_goes_to_the_highest_priority_also_in_the_own_zone(layout, priorities, target):
    assert switchover.check(servers(layout, **priorities))["target"] == target


@pytest.mark.parametrize(("layout", "target"), [("-s-", "n2"), ("Pxx", "n1")])
def test_a_failover_without_the_majority_needs_the_operators_word_on_both_proofs(layout, target):
    with pytest.raises(PghaError, match="may be taking writes") as refusal:
        failover.check(servers(layout), target, accept_loss=target)
    assert "-e pgha_accept=node_down" in refusal.value.next_step
    with pytest.raises(PghaError, match="may lack acknowledged commits"):
        failover.check(servers(layout), target, accept=["node_down"])
    plan = failover.check(servers(layout), target, target, ["node_down"])
    assert plan["others_are_off"] and plan["may_lose_commits"]


def test_a_primary_that_commits_is_not_forced():
    with pytest.raises(PghaError, match="already the primary"):
        failover.check(servers("Pqx"), "n1", "n1", ["node_down"])


def test_the_last_standby_is_neither_cloned_nor_restarted():
    assert rebuild_standby.check(servers("Pqq"), "n2", "clone")["targets"] == ["n2"]
    with pytest.raises(PghaError, match="writes would stop"):
        rebuild_standby.check(servers("Ps-"), "n2", "clone")
    facts = servers("Ps-")
    facts[1]["postgres"]["restart_pending"] = ["shared_buffers"]
    with pytest.raises(PghaError, match="writes would stop"):
        rolling_restart.check(facts)


def test_a_rolling_restart_takes_each_standby_and_then_the_primary():
    order = rolling_restart.check(servers("Pcqqq"), which=Scope.ALL)
    assert (order["standbys"], order["primary"]) == (["n2", "n3", "n4", "n5"], "n1")


@pytest.mark.parametrize(
    ("scope", "in_place", "hosts"), [(Scope.PENDING, "", []), (Scope.ALL, "n1", []), (Scope.REBOOT, "", ["n1"])]
)
def test_a_single_node_restarts_in_place(scope, in_place, hosts):
    order = rolling_restart.check(servers("P"), which=scope, hosts={"n1": {"updates": 0}})
    assert (order["in_place"], order["hosts"], order["primary"]) == (in_place, hosts, "")


def test_a_single_node_has_no_switchover_and_no_drill():
    with pytest.raises(PghaError, match="n1 is the only node"):
        switchover.check(servers("P"))
    assert "n1 is the only node" in drill.drill_plan(assess(cluster("P")), (), (), "localhost").verdict.objections[0]


def test_the_drill_isolates_nodes():
    plan = drill.drill_plan(assess(cluster("Pqq")), (), (), "localhost")
    assert not plan.verdict.blocks and [one.code for one in plan.faults[-2:]] == ["isolate_standby", "isolate_primary"]
