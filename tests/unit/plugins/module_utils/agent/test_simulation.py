# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated histories: no acknowledged commit lost, never two writable primaries, redundancy restored.

Each rule is also removed once, and the histories must then find the violation that it prevents. A rule whose removal
goes unnoticed would be untested.
"""

from __future__ import annotations

import itertools
import os
from collections.abc import Callable
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core import decide as rules
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core import engine as engines
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    FenceStatus,
    Observation,
    Role,
    StateRecord,
)
from ansible_collections.pgha.cluster.plugins.module_utils.node import agent_manager
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import plan
from ansible_collections.pgha.cluster.tests.support.histories import play
from ansible_collections.pgha.cluster.tests.support.simulated_rejoin import Rejoin
from ansible_collections.pgha.cluster.tests.support.simulation import LINKS, InvariantError, World

HISTORIES = int(os.environ.get("PGHA_HISTORIES", "50"))
"""For each setting. `make test-all` plays 500."""
SETTINGS = {
    "sync, fencing, witness host": {"strict": False, "fencing": True, "vote": True},
    "sync, fencing, VRRP": {"strict": False, "fencing": True, "vote": False},
    "strict, fencing, witness host": {"strict": True, "fencing": True, "vote": True},
    "strict, no fencing, witness host": {"strict": True, "fencing": False, "vote": True},
    "strict, no fencing, VRRP": {"strict": True, "fencing": False, "vote": False},
}


@pytest.mark.parametrize("setting", SETTINGS)
def test_no_history_violates_an_invariant(setting: str) -> None:
    for seed in range(HISTORIES):
        outcome = play(seed, **SETTINGS[setting])
        assert not outcome.broken, f"seed {seed}: {outcome.story()}"


def test_the_histories_cover_every_kind_of_takeover() -> None:
    missing = {"yielded", "primary_off", "primary_gone", "standby_off", "withdrawn", "own_reign", "not_taken"}
    missing.add("rejoined")
    for seed, setting in itertools.product(range(60), SETTINGS.values()):
        seen = "\n".join(play(seed, **setting).world.events)
        missing = {reason for reason in missing if f"({reason})" not in seen}
        if not missing:
            break
    assert not missing


def falsified(change: Callable[[Observation], Observation]) -> Callable[[Observation], object]:
    """Return a decision function that works on a falsified observation."""
    decide = rules.decide
    return lambda o: decide(change(o))


def keeps_grant_after_reboot(o: Observation) -> Observation:
    """A rebooted standby still believes that it may take over, and ignores what it may have missed."""
    return replace(o, record=replace(o.record, boot=o.boot), was_isolated=False) if o.record.role is Role.STANDBY else o


def starts_by_itself(o: Observation) -> Observation:
    """A rebooted primary starts as if nothing could have happened meanwhile (S2)."""
    return replace(o, record=replace(o.record, boot=o.boot)) if o.record.role is Role.PRIMARY else o


def believes_silence(o: Observation) -> Observation:
    """A silent primary counts as powered off (S1)."""
    return replace(o, fenced=FenceStatus.OFF)


def skips_the_acknowledgement(o: Observation) -> Observation:
    """A primary drops its standby before the revocation is acknowledged."""
    if o.peer_state is None:
        return o
    return replace(
        o,
        peer_state=replace(
            o.peer_state, revocation_acked=True, eligible=False if not o.takeover_granted else o.peer_state.eligible
        ),
    )


def is_always_eligible(o: Observation) -> Observation:
    """A standby takes over whether or not it has every commit."""
    return replace(o, record=replace(o.record, eligible=True, boot=o.boot)) if o.record.role is Role.STANDBY else o


def ignores_isolation(o: Observation) -> Observation:
    """A node that was isolated trusts a fence device alone."""
    return replace(o, was_isolated=False)


def grants_too_early(o: Observation) -> Observation:
    """A standby gets its grant before synchronous replication is verified."""
    return replace(o, sync_active=True, caught_up=True) if o.sync_active is None or not o.caught_up else o


@pytest.mark.parametrize(
    ("change", "shown_by"),
    [(starts_by_itself, 204), (believes_silence, 24), (is_always_eligible, 190), (grants_too_early, 981)],
)
def test_the_histories_detect_a_removed_rule(
    change: Callable[[Observation], Observation], shown_by: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """One history is enough. If a change to the simulator shifts it, all seeds are searched."""
    monkeypatch.setattr(engines, "decide", falsified(change))
    broken = (play(seed, **SETTINGS["sync, fencing, VRRP"]).broken for seed in (shown_by, *range(2000)))
    assert any("two nodes accept writes" in one or "has lost" in one for one in broken)


def quiet(setting: str) -> World:
    """Return a redundant cluster on a reliable network."""
    world = World(1, **SETTINGS[setting])
    world.loss = world.slow = world.sudden_deaths = 0.0
    wait(world, lambda: world.servers["n2"].record.eligible)
    return world


def wait(world: World, condition: Callable[[], bool], seconds: float = 30.0) -> None:
    """Advance the simulation until the condition holds."""
    assert any(condition() for _now in world.run(seconds))


def a_standby_returns_when_its_primary_dies(world: World) -> None:
    """The primary has dropped its standby, and loses power before the rebooted standby learns of that."""
    first, second = world.servers.values()
    second.lose_power()
    wait(world, lambda: not first.in_force and not first.pending)
    first.lose_power()
    second.on_at = world.now
    wait(world, lambda: False if first.on else world.now > 8)
    list(world.run(10))
    first.on_at = world.now
    wait(world, lambda: world.accepts_writes(first))
    list(world.run(2))


def a_misreporting_device_and_a_second_failure(world: World) -> None:
    """The standby takes over from an isolated primary that still has power, and then fails itself."""
    first, second = world.servers.values()
    first.device = "lies"
    first.cut |= set(LINKS)
    wait(world, lambda: world.accepts_writes(second))
    list(world.run(1))
    second.lose_power()
    second.on_at = world.now + 15
    first.cut.clear()
    list(world.run(10))
    wait(world, lambda: world.accepts_writes(first) or world.accepts_writes(second))
    list(world.run(2))


def a_lost_revocation(world: World) -> None:
    """The network loses the revocation, and the primary loses power."""
    first, second = world.servers.values()
    first.cut.add("replication")
    assert first.engine is not None
    wait(world, lambda: first.engine is not None and first.engine.decision.reason == "not_following")
    world.loss = 1.0
    world.flying.clear()
    list(world.run(0.7))
    first.lose_power()
    world.loss = 0.0
    first.cut.clear()
    wait(world, lambda: world.accepts_writes(second))
    list(world.run(2))


def test_partitioned_nodes_do_not_fence_each_other() -> None:
    """Each reaches a ping target and the peer's BMC, and no node would be left to power them on."""
    for seed in range(100):
        world = World(seed, **SETTINGS["sync, fencing, VRRP"])
        first, second = world.servers.values()
        list(world.run(5))
        assert second.record.eligible
        first.cut |= {"heartbeat", "replication", "vrrp"}
        for now in world.run(20):
            assert first.on or second.on, f"seed {seed}, {now:.2f}: {world.events[-4:]}"
        assert world.accepts_writes(first) != world.accepts_writes(second)


def test_the_operator_releases_commits_that_wait_for_a_lost_standby() -> None:
    """The primary's agent has just started and knows nothing about the standby, so it does not drop it by itself."""
    world = quiet("sync, fencing, witness host")
    first, second = world.servers.values()
    second.lose_power()
    list(world.run(1))
    world.stop_agent(first, 0.3)
    list(world.run(30))
    assert not world.accepts_writes(first)
    first.requested = "failover"
    wait(world, lambda: world.accepts_writes(first))
    first.requested = ""
    second.on_at = world.now
    wait(world, lambda: second.record.eligible)


def test_the_operator_promotes_an_old_primary_whose_peer_died_after_the_handover() -> None:
    world = quiet("sync, fencing, witness host")
    first, second = world.servers.values()
    first.stop(clean=False)
    wait(world, lambda: first.record.yielded and first.record.role is Role.OUT)
    second.lose_power()
    list(world.run(10))
    first.requested = "failover"
    wait(world, lambda: world.accepts_writes(first))


def test_a_primary_that_cannot_start_is_replaced_once_its_agent_is_stopped() -> None:
    """Only it has the latest commits, but its data is damaged, so the operator chooses the standby."""
    world = quiet("sync, fencing, witness host")
    first, second = world.servers.values()
    second.lose_power()
    wait(world, lambda: world.accepts_writes(first) and not first.record.sync_required)
    first.stop(clean=False)
    execute = world.execute
    world.execute = lambda server, action: None if server is first else execute(server, action)  # type: ignore[method-assign]
    second.on_at, second.requested = world.now, "failover"
    list(world.run(10))
    assert second.engine is not None
    assert "systemctl stop pgha-agent" in second.engine.decision.text
    world.stop_agent(first, 60)
    wait(world, lambda: world.accepts_writes(second))


def a_new_primary_that_loses_its_state_file(world: World) -> None:
    """The old primary returns from a power cut, and the new primary has lost its state file."""
    first, second = world.servers.values()
    first.lose_power()
    wait(world, lambda: world.accepts_writes(second))
    list(world.run(1))
    second.lose_power()
    second.record, second.on_at = StateRecord(), world.now
    first.on_at = world.now
    list(world.run(30))
    assert not world.accepts_writes(first)


def test_an_old_primary_does_not_start_while_its_peer_has_no_state_file() -> None:
    world = quiet("sync, fencing, witness host")
    a_new_primary_that_loses_its_state_file(world)
    first, second = world.servers.values()
    assert second.record == StateRecord()
    # The operator knows which node has the latest commits.
    world.stop_agent(first, 60)
    second.requested = "failover"
    wait(world, lambda: world.accepts_writes(second) and first.record.role is Role.OUT)
    second.requested = ""
    list(world.run(2))


def test_the_operator_starts_an_old_primary_whose_peer_has_no_state_file() -> None:
    world = quiet("sync, fencing, witness host")
    a_new_primary_that_loses_its_state_file(world)
    first = world.servers["n1"]
    first.requested = "failover"
    wait(world, lambda: world.accepts_writes(first))


@pytest.mark.parametrize(
    ("scenario", "change"),
    [
        (a_standby_returns_when_its_primary_dies, keeps_grant_after_reboot),
        (a_misreporting_device_and_a_second_failure, ignores_isolation),
        (a_lost_revocation, skips_the_acknowledgement),
    ],
)
def test_a_scenario_loses_commits_only_without_its_rule(
    scenario: Callable[[World], None], change: Callable[[Observation], Observation], monkeypatch: pytest.MonkeyPatch
) -> None:
    scenario(quiet("sync, fencing, witness host"))
    monkeypatch.setattr(engines, "decide", falsified(change))
    with pytest.raises(InvariantError, match="has lost"):
        scenario(quiet("sync, fencing, witness host"))


@pytest.mark.parametrize("setting", SETTINGS)
@pytest.mark.parametrize("name", ["n1", "n2"])
def test_ten_stalls_within_the_tolerance_have_no_consequence(setting: str, name: str) -> None:
    world = World(1, tolerance=5, **SETTINGS[setting])
    world.sudden_deaths = world.loss = world.slow = 0
    list(world.run(5))
    world.events.clear()
    for _stall in range(10):
        world.servers[name].frozen = True
        list(world.run(4.9))
        world.servers[name].frozen = False
        list(world.run(3))
    assert [one for one in world.events if "check power" not in one and "admit" not in one] == []
    assert world.servers["n2"].record.eligible


@pytest.mark.parametrize("vote", [True, False])
def test_a_power_cut_does_not_wait_for_the_tolerance(vote: bool) -> None:
    world = World(1, strict=False, fencing=True, vote=vote, tolerance=60)
    list(world.run(5))
    world.servers["n1"].lose_power()
    assert any(world.accepts_writes(world.servers["n2"]) for _now in world.run(5)), world.events


@pytest.mark.parametrize("setting", SETTINGS)
def test_ten_power_cuts_heal_without_the_operator(setting: str) -> None:
    world = quiet(setting)
    primary, standby = world.servers.values()
    rejoins = [Rejoin(world, one) for one in (primary, standby)]

    def healed() -> bool:
        for one in rejoins:
            one.step()
        return world.accepts_writes(standby) and primary.record.eligible and primary.on

    for _cut in range(10):
        list(world.run(2))
        primary.lose_power()
        primary.on_at = world.now + 10
        wait(world, healed, 40)
        primary, standby = standby, primary
    assert sum("(rejoined)" in one for one in world.events) == 10


def an_accepted_loss(world: World) -> Rejoin:
    """The primary commits without its standby and loses power. The operator promotes the standby."""
    first, second = world.servers.values()
    second.lose_power()
    wait(world, lambda: not first.in_force and not first.pending)
    list(world.run(2))
    first.lose_power()
    second.on_at, second.requested = world.now, "failover"
    wait(world, lambda: world.accepts_writes(second))
    first.on_at, rejoin = world.now, Rejoin(world, first)
    for _now in world.run(20):
        rejoin.step()
    return rejoin


def test_the_rejoin_discards_acknowledged_commits_only_without_its_proof(monkeypatch: pytest.MonkeyPatch) -> None:
    assert an_accepted_loss(quiet("sync, fencing, witness host")).state == plan.WAITING
    real = agent_manager.situation_of
    monkeypatch.setattr(agent_manager, "situation_of", lambda status: replace(real(status), doubt=""))
    with pytest.raises(InvariantError, match="discards"):
        an_accepted_loss(quiet("sync, fencing, witness host"))
