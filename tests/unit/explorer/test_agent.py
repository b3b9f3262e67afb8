# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search of pgha-agent: it finds no violation, and finds one without each safety rule."""

import gc

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent import state_files
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core import arbitration, decide, state
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.engine import Engine
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Observation, PeerState
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import agent as agent_manager
from ansible_collections.pgha.cluster.tests.explorer.agent_cluster import Configuration, acknowledges
from ansible_collections.pgha.cluster.tests.explorer.agent_model import AgentModel
from ansible_collections.pgha.cluster.tests.explorer.search import LARGE, explore, mutated

CONFIGURATIONS = {
    "witness": Configuration(fencing=True),
    "vrrp": Configuration(fencing=True, vrrp=True),
    "etcd": Configuration(etcd=True),
    "etcd-fencing": Configuration(etcd=True, fencing=True),
    "strict-witness": Configuration(strict=True),
    "strict-vrrp": Configuration(strict=True, vrrp=True),
    "strict-witness-fencing": Configuration(strict=True, fencing=True),
    "strict-vrrp-fencing": Configuration(strict=True, fencing=True, vrrp=True),
    "strict-etcd": Configuration(strict=True, etcd=True),
}
OUTAGES = {
    # Its data is unverified, so it stops. Its agent responds, so the standby waits for failover.yml.
    "primary: lost record": CONFIGURATIONS,
    # It waits for rebuild_standby.yml. Writes go on, except in strict mode.
    "standby: lost record": CONFIGURATIONS,
    # The old primary runs until the partition ends. Neither node can commit.
    "primary: partition with a blind witness": ["strict-witness"],
    "primary: partition": ["strict-vrrp"],
}
"""Every single fault from which the cluster does not recover by itself, with the configurations."""


@pytest.fixture(autouse=True)
def without_garbage_collection():
    """It would scan the visited states again and again."""
    gc.disable()
    yield
    gc.enable()


def expected_outages(name):
    return {fault for fault, names in OUTAGES.items() if name in names}


@pytest.mark.parametrize("name", CONFIGURATIONS)
def test_writes_resume_while_one_fault_lasts(name):
    result = explore(AgentModel(CONFIGURATIONS[name], faults=1, races=3 if LARGE else 1))
    assert not result.unsafe, str(result.unsafe)
    assert set(result.outages) == expected_outages(name), "\n".join(map(str, result.outages.values()))


@pytest.mark.parametrize("name", CONFIGURATIONS if LARGE else list(CONFIGURATIONS)[:6])
def test_two_faults_lose_no_commit(name):
    model = AgentModel(CONFIGURATIONS[name], faults=2, races=int(LARGE))
    result = explore(model, liveness=False)
    print(f"{model.worlds} states")
    assert not result.unsafe, str(result.unsafe)


@pytest.mark.parametrize("name", CONFIGURATIONS if LARGE else ["etcd"])
def test_the_restart_of_a_crashed_subscriber_loses_no_commit(name):
    configuration, kinds = CONFIGURATIONS[name]._replace(subscribes=True), () if LARGE else ("crash", "isolation")
    result = explore(AgentModel(configuration, faults=2, races=1, kinds=kinds), liveness=False)
    assert not result.unsafe, str(result.unsafe)


BLIND, REVERTED = "partition with a blind witness", "reverted record"
IGNORES_WITNESS = (
    Engine.tick,
    "self._track_isolation(snapshot,",
    "self._track_isolation(snapshot := replace(snapshot, witness=Witness.GONE),",
)
RULES = {
    "a takeover needs an admission": (
        (decide._standby, "not o.may_take_over", "False"),
        ("witness", 2, 0, "lost replication", "power cut"),
    ),
    "an admission ends with the boot": (
        (Observation.may_take_over.fget, " and self.record.boot == self.boot", ""),
        ("etcd", 3, 0, "lost replication", "lost etcd on n1", "reverted record on n2"),
    ),
    "an admission needs verified synchronous replication": (
        (
            Engine.tick,
            "self._observe(snapshot,",
            "self._observe(replace(snapshot, sync_active=snapshot.sync_active is not False, caught_up=True),",
        ),
        ("witness", 1, 1, "lost replication"),
    ),
    "an admission needs a standby that has caught up": (
        (decide._standby_streaming, "not o.caught_up", "False"),
        ("witness", 1, 1, "lost replication"),
    ),
    "a cancelled commit is not lost in strict mode": (
        (decide._manage_standby, "if o.takeover_granted and known:", "if False:"),
        ("strict-witness", 1, 0, "lost replication"),
    ),
    "a release needs the acknowledgement": (
        (decide._not_streaming, "not peer_state.gave_up_admission", "False"),
        ("witness", 1, 1, "crash"),
    ),
    "an acknowledgement answers the revocation": (
        (PeerState.gave_up_admission.fget, "self.revocation_acked and ", ""),
        ("witness", 2, 5, "crash on n2"),
    ),
    "a silent standby is fenced": (
        (decide._release_standby, "o.fencing and o.fenced is FenceStatus.OFF", "True"),
        ("witness", 1, 0, "partition"),
    ),
    "a silent primary is fenced": (
        (decide._primary_silent, "o.fencing and o.fenced is FenceStatus.OFF", "True"),
        ("witness", 2, 0, "freeze with a stopped clock", "power cut"),
    ),
    "a rebooted primary waits for its peer": (
        (decide._stopped_primary, "rebooted and not o.fresh", "False"),
        ("witness", 3, 1, "lost replication", "power cut on n1", "failover on n2"),
    ),
    "a primary that was isolated distrusts the fence device": (
        (decide._release_standby, "if o.was_isolated", "if False"),
        ("witness", 3, 0, "lying BMC", "freeze"),
    ),
    "a standby that was isolated distrusts the fence device": (
        (decide._against_takeover, "o.was_isolated and not o.record.store", "False"),
        ("witness", 2, 0, "lying BMC", "freeze"),
    ),
    "a primary needs the witness": (
        IGNORES_WITNESS,
        ("witness", 1, 0, "isolation"),
    ),
    "a standby needs the witness": (
        IGNORES_WITNESS,
        ("strict-witness", 1, 0, "isolation"),
    ),
    "the witness vetoes a takeover": (
        (decide._against_takeover, "o.witness is Witness.ALIVE", "False"),
        ("strict-witness", 1, 0, "partition"),
    ),
    "a reply is not health": (
        (decide._against_takeover, "o.answers and not o.peer_sickness", "o.answers"),
        ("etcd", 1, 0, "hung disk"),
    ),
    "a strict primary never commits alone": (
        (decide._manage_standby, "if o.strict:", "if False:"),
        ("strict-witness", 1, 0, "power cut"),
    ),
    "a superseded primary stops": ((decide.decide, "_newer_term(o)", "None"), ("witness", 1, 0, "power cut")),
    "an offer is not yet a handover": (
        (
            decide._standby,
            'no_action("taking" if',
            'Decision(Action.PROMOTE, "", "") if o.wants_takeover else no_action("" if',
        ),
        ("witness", 2, 1, "crash on n1", "partition"),
    ),
    "a record is durable before it counts": (
        (Engine._write, "self.write_failed = True", "self.record = record"),
        ("witness", 3, 0, "failing state writes on n2", "power cut on n1", "stopped agent on n2"),
    ),
    "the copy in /run overrides a reverted record": (
        (state_files.current_record, "isinstance(copy, Stored)", "False"),
        ("witness", 2, 1, "partition", "reverted record on n1"),
    ),
    "the data overrides a reverted record": (
        (decide.decide, "o.record_outdated", "False"),
        ("witness", 2, 0, "power cut", REVERTED),
    ),
    "a reverted record does not release an admitted standby": (
        (decide._stopped_primary, "peer_state.eligible", "False"),
        ("witness", 2, 2, "reverted record on n1", "partition"),
    ),
    "an admission's number is not reused": (
        (state.after_decision, "o.peer_state.admission", "0"),
        ("etcd", 1, 0, REVERTED),
    ),
    "a peer without a record confirms no term": (
        (decide._stopped_primary, "if o.peer_lost_state and", "if False and"),
        ("witness", 2, 0, "power cut", "lost record"),
    ),
    "a peer without a record acknowledges nothing": (
        (decide._not_streaming, "o.peer_lost_state", "False"),
        ("etcd", 2, 0, "freeze", "lost record"),
    ),
    "a node without a record adopts no term that it may have ended": (
        (decide._newer_term, " or peer_state.sync_required", ""),
        ("etcd", 2, 0, "freeze", "lost record"),
    ),
    "a dropped admission cannot be taken": (
        (arbitration._claim, "key.dropped >= request.admission", "False"),
        ("etcd", 1, 0, BLIND),
    ),
    "a taken admission cannot be dropped": (
        (arbitration._claim, "key.taken > request.void", "False"),
        ("etcd", 2, 1, BLIND, "lost etcd"),
    ),
    "a later term in etcd wins": (
        (arbitration._claim, "key.term < request.term", "key.term != request.term"),
        ("etcd", 2, 0, "freeze"),
    ),
    "a missing key decides nothing": (
        (
            arbitration.trusted,
            "key = entry.key",
            "key, seen = (entry.key, seen) if entry.key or not store else (Key(store, entry.cluster, 0, ''), Seen())",
        ),
        ("etcd", 2, 0, "freeze", "wiped etcd"),
    ),
    "an older key decides nothing": (
        (arbitration.trusted, "entry.revision < seen.revision", "False"),
        ("etcd", 2, 0, "freeze", "reverted etcd"),
    ),
    "a key of unknown age decides nothing": (
        (arbitration.baseline, "if in_contact", "if True"),
        ("etcd", 3, 0, "isolation on n2", "reverted etcd", "lost etcd.json on n2"),
    ),
    "with etcd, fencing alone is no proof": (
        (decide._primary_silent, "if o.record.store", "if False"),
        ("etcd-fencing", 2, 0, "dead BMC", "freeze"),
    ),
    "the store changes only without an admission": (
        (decide._standby_streaming, "_renew_admission(o)", "Decision(Action.ADOPT_STORE, '', '')"),
        ("etcd-fencing", 3, 1, "deploy without etcd on n2", "dead BMC on n2", "partition"),
    ),
    "the rejoin needs its proof": (
        (agent_manager.situation_of, 'status.get("may_rejoin")', "True"),
        ("witness", 3, 0, "power cut", "failover"),
    ),
}
"""The change that disables each rule, and where to search: the configuration, faults, races and kinds of faults."""


@pytest.mark.parametrize("rule", RULES)
def test_the_search_finds_a_counterexample_only_without_the_rule(rule):
    change, (name, faults, races, *kinds) = RULES[rule]

    def counterexample():
        result = explore(AgentModel(CONFIGURATIONS[name], faults, races, tuple(kinds)))
        outages = (history for fault, history in result.outages.items() if fault not in expected_outages(name))
        return result.unsafe or next(outages, None)

    found = counterexample()
    assert not found, str(found)
    with mutated(*change):
        found = counterexample()
    print(found)
    assert found


@pytest.mark.parametrize(
    "faults",
    [
        [("stopped agent", 0), ("power cut", 1), ("restart", 0), ("failover", 0)],
        [("lost replication", 0), ("crash", 0), ("power cut", 0), ("failover", 1)],
        [("lost record", 0), ("power cut", 1), ("failover", 0)],
        [("lost witness", 1), ("power cut", 0), ("failover", 1)],
    ],
)
def test_the_operator_ends_an_outage(faults):
    """The search checks only what the cluster does by itself."""
    model = AgentModel(CONFIGURATIONS["witness"], 0, 0)
    world = model.initial().world
    for kind, side in faults:
        world = (
            model.repair(world, "", side, frozenset())
            if kind == "restart"
            else next(model.inject(world, kind, side))[1]
        )
        world = model.settle(world)[1]
    assert acknowledges(*world.pair(side))
