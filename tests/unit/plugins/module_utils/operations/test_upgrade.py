# SPDX-License-Identifier: GPL-3.0-or-later
"""``operations.upgrade.check``, with the plan of operations/upgrade.py."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.operations.upgrade import plan
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade.steps import NodeFacts
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def places(version, **changes):
    paths = {f"{kind}_directory": f"/{kind}/{version}" for kind in ("data", "bin", "config")}
    return {"version": version, "cluster": "main", "port": 5432, **paths, **changes}


def nodes(primary=None, standby=None):
    common = {"new": places(17), "places": places(15), "redundant": True}
    own = {"streaming": ["n2"], "slots": {"pgha_n2": "physical"}}
    return {
        "n1": {**common, **own, "role": "primary", **(primary or {})},
        "n2": {**common, "role": "standby", **(standby or {})},
    }


def decide(primary=None, standby=None, streaming=True, accepted=()):
    facts = {name: NodeFacts.of(one) for name, one in nodes(primary, standby).items()}
    return plan(facts, streaming=streaming, accepted=accepted)


def journal(role, phase):
    upgrade = {"old": places(15), "new": places(17)}
    return {"journal": {"upgrade": upgrade, "role": role, "agent": False, "standbys": [], "slots": [], "phase": phase}}


def test_a_single_node_need_not_be_redundant():
    alone = {"n1": NodeFacts.of(nodes({"redundant": False, "streaming": []})["n1"])}
    assert plan(alone, streaming=True, accepted=()).action == "upgrade"


def test_each_node_gets_its_order():
    result = run_call("operations.upgrade.check", {"nodes": nodes()})
    assert {name: one["role"] for name, one in result["orders"].items()} == {"n1": "primary", "n2": "standby"}
    assert (result["action"], result["orders"]["n1"]["slots"]) == ("upgrade", ["pgha_n2"])
    assert "pgha_backup is NOT set up" in result["lines"][-1]
    assert decide({"places": places(17)}).action == "none"


@pytest.mark.parametrize(
    ("arguments", "why"),
    [
        (({"new": places(14)},), "the cluster runs 15"),
        (({"new": places(17, port=5433)},), "postgresql_port"),
        (({"new": places(19), "hba_methods": ["peer", "radius"]},), "19 does not start with the method radius"),
        (({"role": "stopped"},), "not exactly one primary"),
        (({"redundant": False},), "not redundant"),
        (({"streaming": []},), "n2 is not streaming"),
        ((None, {"paused": True}), "failover is paused"),
        (({"slots": {"cdc": "logical"}},), "does not keep the replication slots cdc"),
        ((None, None, False), "must stay on the cluster's disk"),
        (({**journal("primary", "switched"), "new": places(15)},), "an upgrade to 17 was interrupted"),
        ((journal("standby", "begun"), {"paused": True}), "n1 was promoted since"),
    ],
)
def test_preconditions(arguments, why):
    with pytest.raises(PghaError, match=why):
        decide(*arguments)


def test_slots_are_kept_or_their_loss_is_accepted():
    slots = {"slots": {"cdc": "logical"}}
    assert decide(slots, accepted=["slot_left_behind"]).action == "upgrade"
    assert decide({**slots, "places": places(17), "new": places(18)}).action == "upgrade"


def test_an_interrupted_upgrade_goes_on_once_any_node_has_switched():
    assert decide(journal("primary", "begun"), journal("standby", "begun")).action == "roll_back"
    assert decide(journal("primary", "begun"), journal("standby", "switched")).action == "complete"


@pytest.mark.parametrize("phase", ["begun", "switched"])
def test_an_interrupted_upgrade_names_the_primary_that_resumes_pgbouncer(phase):
    result = run_call("operations.upgrade.check", {"nodes": nodes({**journal("primary", phase), "role": "stopped"})})
    assert {name: one["role"] for name, one in result["orders"].items()} == {"n1": "primary"}


@pytest.mark.parametrize("promoted", [journal("standby", "switched"), {}])
def test_the_orders_of_an_interrupted_upgrade_end_with_a_failover(promoted):
    found = decide({**journal("primary", "switched"), "role": "standby"}, {**promoted, "role": "primary"})
    assert (found.action, found.orders) == ("complete", {})


def test_subscriptions_that_would_discard_changes_need_acceptance():
    subscriber = {"subscriptions": ["feed in the database shop"]}
    with pytest.raises(PghaError, match="feed in the database shop") as refused:
        decide(subscriber)
    assert "REFRESH PUBLICATION" in refused.value.next_step
    assert "REFRESH PUBLICATION" in decide(subscriber, accepted=["subscription_reset"]).lines[-1]
    kept = {"places": places(17), "new": places(18)}
    assert "subscription" not in " ".join(decide({**subscriber, **kept}, kept).lines)
