# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated histories with etcd, and for each of its rules a scripted one that loses commits without the rule."""

import os
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core import arbitration, decide
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.arbitration import Outcome, Reply, Seen
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Decision,
    FenceStatus,
    Postgres,
)
from ansible_collections.pgha.cluster.tests.support.histories import play
from ansible_collections.pgha.cluster.tests.support.simulation import InvariantError, World

HISTORIES = int(os.environ.get("PGHA_HISTORIES", "50"))
SPLIT = {"heartbeat", "replication", "relay"}
"""Both nodes reach etcd, and each takes the other for lost."""


@pytest.mark.parametrize("fencing", [False, True])
def test_no_history_violates_an_invariant(fencing):
    seen = ""
    for seed in range(HISTORIES):
        outcome = play(seed, strict=False, fencing=fencing, vote=True, etcd=True)
        assert not outcome.broken, f"seed {seed}: {outcome.story()}"
        seen += "".join(outcome.world.events)
    assert all(f"({reason})" in seen for reason in ("dropped", "taken_in_etcd", "renewing"))


def run(world, seconds):
    list(world.run(seconds))


def wait(world, condition, seconds=30):
    assert any(condition() for _now in world.run(seconds)), world.events[-10:]


def quiet(**settings):
    world = World(1, **{"strict": False, "fencing": False, "vote": True, "etcd": True, **settings})
    world.loss = world.slow = world.sudden_deaths = world.etcd.loss = 0.0
    run(world, 12)
    assert world.servers["n2"].record.eligible
    return world, *world.servers.values()


def dropped(world, first, second):
    """The primary continues alone while the standby is frozen. That resumes, and cannot ask the primary."""
    second.frozen = True
    wait(world, lambda: not first.in_force and not first.pending)
    run(world, 1)
    first.cut |= SPLIT
    second.frozen = False


def taken(world, first, second):
    """The standby takes over from a frozen primary."""
    first.frozen = True
    wait(world, lambda: world.accepts_writes(second))
    run(world, 1)


def a_dropped_standby_resumes():
    world, first, second = quiet()
    dropped(world, first, second)
    run(world, 10)
    assert second.engine.decision.reason == "lost_in_etcd"


def a_replaced_primary_resumes():
    world, first, second = quiet()
    taken(world, first, second)
    first.cut |= SPLIT
    first.frozen = False
    run(world, 10)
    assert first.postgres is Postgres.STOPPED


def both_claim_at_once():
    for seed in range(20):
        world, first, second = quiet()
        world.etcd.rng.seed(seed)
        world.etcd.on, world.etcd.latency = False, 0.9
        first.cut |= SPLIT
        run(world, 5)
        world.etcd.on = True
        run(world, 6)
        assert world.accepts_writes(first) != world.accepts_writes(second)


def the_store_is_wiped():
    world, first, second = quiet()
    dropped(world, first, second)
    first.lose_power()
    world.etcd.wipe()
    run(world, 10)
    assert second.engine.decision.reason == "etcd_distrusted"


def the_store_is_rolled_back():
    world, first, second = quiet()
    snapshot = list(world.etcd.past)
    run(world, 5)
    dropped(world, first, second)
    first.lose_power()
    world.etcd.past, world.etcd.due = snapshot, []
    run(world, 10)
    assert second.engine.decision.reason == "etcd_distrusted"


def the_winner_is_found_powered_off():
    """The primary has won without its fence device. It then loses power, which the standby's device confirms."""
    world, first, second = quiet(fencing=True)
    second.device = "refuses"
    dropped(world, first, second)
    first.lose_power()
    run(world, 10)
    assert second.postgres is Postgres.STANDBY


def etcd_is_turned_on_unnoticed_by_the_standby():
    """It would take over by its fence device, while the primary drops it in etcd."""
    world, first, second = quiet(fencing=True, etcd=False)
    second.device = "refuses"
    for server in (second, first):
        world.settings[server.name] = replace(world.settings[server.name], uses_etcd=True)
    world.stop_agent(second, 0)
    run(world, 2)
    # The primary's restart would end the admission, but the standby hears nothing more.
    world.stop_agent(first, 0)
    wait(world, lambda: first.engine and first.engine.peer_state)
    second.record = second.engine.record = replace(second.record, eligible=True)
    first.engine.peer_state = replace(first.engine.peer_state, eligible=True)
    world.loss, world.flying = 1.0, []
    run(world, 1)
    first.cut.add("replication")
    first.cut.add("device")
    second.cut.add("relay")
    run(world, 1.2)
    second.cut.add("device")
    run(world, 12)
    first.lose_power()
    second.cut.clear()
    run(world, 10)
    assert world.accepts_writes(second)


def always_granted(monkeypatch):
    real = arbitration.resolve
    monkeypatch.setattr(arbitration, "resolve", lambda *given: (Reply(given[0], Outcome.GRANTED), real(*given)[1]))


def no_compare(monkeypatch):
    swap = "ansible_collections.pgha.cluster.tests.support.simulated_etcd.Etcd._swap"
    monkeypatch.setattr(swap, lambda self, _expected, key: not self.past.append(replace(self.past[-1], key=key)))


def trusts_a_missing_key(monkeypatch):
    real = arbitration.trusted
    monkeypatch.setattr(
        arbitration, "trusted", lambda store, *more: real(store, *more) or arbitration.Key(store, "cluster", 0, "")
    )


def forgets_the_revision(monkeypatch):
    monkeypatch.setattr(arbitration, "after_reply", lambda *_given: Seen())


def trusts_fencing_alone(monkeypatch):
    real = decide._arbitrate
    monkeypatch.setattr(
        decide, "_arbitrate", lambda o, lost, won: won if o.fenced is FenceStatus.OFF else real(o, lost, won)
    )


def changes_the_store_at_once(monkeypatch):
    monkeypatch.setattr(decide, "_renew_admission", lambda _o: Decision(Action.ADOPT_STORE, "enrolled", ""))


@pytest.mark.parametrize(
    ("scenario", "mutation"),
    [
        (a_dropped_standby_resumes, always_granted),
        (a_replaced_primary_resumes, always_granted),
        (both_claim_at_once, no_compare),
        (the_store_is_wiped, trusts_a_missing_key),
        (the_store_is_rolled_back, forgets_the_revision),
        (the_winner_is_found_powered_off, trusts_fencing_alone),
        (etcd_is_turned_on_unnoticed_by_the_standby, changes_the_store_at_once),
    ],
)
def test_a_scenario_violates_an_invariant_only_without_its_rule(scenario, mutation, monkeypatch):
    scenario()
    mutation(monkeypatch)
    with pytest.raises(InvariantError):
        scenario()


def test_a_take_without_a_promotion_does_not_block_the_next_drop():
    world, first, second = quiet()
    world.etcd.past.append(
        replace(
            last := world.etcd.past[-1], revision=last.revision + 1, key=replace(last.key, taken=first.record.admission)
        )
    )
    run(world, 5)
    second.lose_power()
    wait(world, lambda: not first.in_force and world.accepts_writes(first), 5)


def test_a_key_with_a_later_term_is_replaced_while_the_standby_follows():
    """An operator's failover on the other node can leave that behind."""
    world, first, second = quiet()
    last = world.etcd.past[-1]
    world.etcd.past.append(replace(last, revision=last.revision + 1, key=replace(last.key, term=11, primary="n2")))
    assert all(world.accepts_writes(first) for _now in world.run(70))
    first.lose_power()
    wait(world, lambda: world.accepts_writes(second))


def test_without_etcd_a_healthy_pair_writes_and_switches_over():
    world, first, second = quiet()
    world.etcd.on = False
    assert all(world.accepts_writes(first) for _now in world.run(20))
    first.requested = "switchover"
    wait(world, lambda: world.accepts_writes(second))


def test_an_isolated_primary_starts_again_if_the_standby_has_not_taken_over():
    world, first, second = quiet()
    second.lose_power()
    world.vote_on = False
    wait(world, lambda: first.postgres is Postgres.STOPPED)
    world.vote_on = True
    wait(world, lambda: world.accepts_writes(first))


def test_a_dead_fence_device_only_delays_the_failover():
    world, first, second = quiet(fencing=True)
    first.device = "hangs"
    first.lose_power()
    wait(world, lambda: world.accepts_writes(second), 4 + decide.FENCE_PATIENCE_SECONDS)
    assert any(" n2 fence " in one for one in world.events)


@pytest.mark.parametrize("name", ["n1", "n2"])
def test_stalls_within_the_tolerance_claim_nothing(name):
    world, _first, second = quiet(tolerance=5)
    world.events.clear()
    for _stall in range(10):
        world.servers[name].frozen = True
        run(world, 4.9)
        world.servers[name].frozen = False
        run(world, 3)
    assert ([one for one in world.events if "admit" not in one], second.record.eligible) == ([], True)
