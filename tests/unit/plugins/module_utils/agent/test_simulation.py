# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Thousands of histories of two servers: no acknowledged commit lost, never two that take writes, always whole again.

Each rule of the agent is also taken away once: the histories then have to find what it protects from. A rule whose loss
no history notices would be one that nobody has tested.
"""

from __future__ import annotations

import itertools
import os
from collections.abc import Callable
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core import decide as rules
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core import engine as engines
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Fenced, Observation, Record, Role
from ansible_collections.pgha.cluster.tests.support.histories import play
from ansible_collections.pgha.cluster.tests.support.simulated import LINKS, BrokenPromiseError
from ansible_collections.pgha.cluster.tests.support.simulation import World

HISTORIES = int(os.environ.get("PGHA_HISTORIES", "500"))
SETTINGS = {
    "sync, fencing, vote host": {"strict": False, "fencing": True, "vote": True},
    "sync, fencing, VRRP": {"strict": False, "fencing": True, "vote": False},
    "strict, fencing, vote host": {"strict": True, "fencing": True, "vote": True},
    "strict, no fencing, vote host": {"strict": True, "fencing": False, "vote": True},
    "strict, no fencing, VRRP": {"strict": True, "fencing": False, "vote": False},
}


@pytest.mark.parametrize("setting", SETTINGS)
def test_no_history_breaks_a_promise(setting: str) -> None:
    for seed in range(HISTORIES):
        outcome = play(seed, **SETTINGS[setting])
        assert not outcome.broken, f"seed {seed}: {outcome.story()}"


def test_the_histories_lead_to_every_way_of_taking_over() -> None:
    missing = {"yielded", "primary_off", "primary_gone", "standby_off", "withdrawn", "own_reign", "not_taken"}
    for seed, setting in itertools.product(range(60), SETTINGS.values()):
        seen = "\n".join(play(seed, **setting).world.events)
        missing = {reason for reason in missing if f"({reason})" not in seen}
        if not missing:
            break
    assert not missing


def blind(change: Callable[[Observation], Observation]) -> Callable[[Observation], object]:
    """Return the decision of an agent that takes something for granted."""
    decide = rules.decide
    return lambda o: decide(change(o))


def grants_anew(o: Observation) -> Observation:
    """A standby that was powered off still believes that it may take over, and does not ask itself what it missed."""
    return replace(o, record=replace(o.record, boot=o.boot), doubtful=False) if o.record.role is Role.STANDBY else o


def starts_by_itself(o: Observation) -> Observation:
    """An old primary goes on after a boot as if nothing could have happened (S2)."""
    return replace(o, record=replace(o.record, boot=o.boot)) if o.record.role is Role.PRIMARY else o


def believes_silence(o: Observation) -> Observation:
    """A silent primary counts as powered off (S1)."""
    return replace(o, fenced=Fenced.OFF)


def needs_no_leave(o: Observation) -> Observation:
    """A primary lets its standby go without having heard that it knows."""
    if o.heard is None:
        return o
    return replace(
        o, heard=replace(o.heard, knows_withdrawn=True, eligible=False if not o.handing else o.heard.eligible)
    )


def is_always_admitted(o: Observation) -> Observation:
    """A standby takes over whether or not it has every commit."""
    return replace(o, record=replace(o.record, eligible=True, boot=o.boot)) if o.record.role is Role.STANDBY else o


def never_doubts(o: Observation) -> Observation:
    """A server that was cut off itself trusts a fence device alone."""
    return replace(o, doubtful=False)


def admits_at_once(o: Observation) -> Observation:
    """A standby is admitted before commits are proven to wait for it."""
    return replace(o, waiting=True, caught_up=True) if o.waiting is None or not o.caught_up else o


@pytest.mark.parametrize(
    ("change", "shown_by"),
    [(starts_by_itself, 204), (believes_silence, 24), (is_always_admitted, 190), (admits_at_once, 981)],
)
def test_a_rule_that_is_taken_away_is_missed(
    change: Callable[[Observation], Observation], shown_by: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """One history is enough. After a change of the simulation it may be another one: then all are searched for it."""
    monkeypatch.setattr(engines, "decide", blind(change))
    broken = (play(seed, **SETTINGS["sync, fencing, VRRP"]).broken for seed in (shown_by, *range(2000)))
    assert any("two servers take writes" in one or "goes on without" in one for one in broken)


def quiet(setting: str) -> World:
    """Return two servers in order, on a good network."""
    world = World(1, **SETTINGS[setting])
    world.loss = world.slow = world.sudden_deaths = 0.0
    wait(world, lambda: world.servers["n2"].record.eligible)
    return world


def wait(world: World, condition: Callable[[], bool], seconds: float = 30.0) -> None:
    """Let time pass until something is so."""
    assert any(condition() for _now in world.run(seconds))


def a_standby_returns_when_its_primary_dies(world: World) -> None:
    """The primary went on alone; the standby boots and has not heard that when the primary loses its power."""
    first, second = world.servers.values()
    second.lose_power()
    wait(world, lambda: not first.in_force and not first.pending)
    first.lose_power()
    second.on_at = world.now
    wait(world, lambda: False if first.on else world.now > 8)
    list(world.run(10))
    first.on_at = world.now
    wait(world, lambda: world.takes_writes(first))
    list(world.run(2))


def a_lying_device_and_a_second_death(world: World) -> None:
    """The standby takes over from a primary that is cut off and still has power, and then dies itself."""
    first, second = world.servers.values()
    first.device = "lies"
    first.cut |= set(LINKS)
    wait(world, lambda: world.takes_writes(second))
    list(world.run(1))
    second.lose_power()
    second.on_at = world.now + 15
    first.cut.clear()
    list(world.run(10))
    wait(world, lambda: world.takes_writes(first) or world.takes_writes(second))
    list(world.run(2))


def a_withdrawal_that_is_not_heard(world: World) -> None:
    """The standby is let go, the network drops that word, and the primary loses its power."""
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
    wait(world, lambda: world.takes_writes(second))
    list(world.run(2))


def test_two_servers_that_lose_sight_of_each_other_do_not_power_each_other_off() -> None:
    """Each reaches a ping target and the other one's management controller, and nobody is left to switch them on."""
    for seed in range(100):
        world = World(seed, **SETTINGS["sync, fencing, VRRP"])
        first, second = world.servers.values()
        list(world.run(5))
        assert second.record.eligible
        first.cut |= {"talk", "replication", "vrrp"}
        for now in world.run(20):
            assert first.on or second.on, f"seed {seed}, {now:.2f}: {world.events[-4:]}"
        assert world.takes_writes(first) != world.takes_writes(second)


def test_an_operator_releases_writes_that_wait_for_a_standby_which_is_lost_for_good() -> None:
    """Its agent has just started and can know nothing of the standby, so the primary does not go on by itself."""
    world = quiet("sync, fencing, vote host")
    first, second = world.servers.values()
    second.lose_power()
    list(world.run(1))
    world.stop_agent(first, 0.3)
    list(world.run(30))
    assert not world.takes_writes(first)
    first.wanted = "failover"
    wait(world, lambda: world.takes_writes(first))
    first.wanted = ""
    second.on_at = world.now
    wait(world, lambda: second.record.eligible)


def test_an_operator_makes_a_primary_of_one_that_gave_its_reign_up_and_lost_the_other_server() -> None:
    world = quiet("sync, fencing, vote host")
    first, second = world.servers.values()
    first.stop(clean=False)
    wait(world, lambda: first.record.yielded and first.record.role is Role.OUT)
    second.lose_power()
    list(world.run(10))
    first.wanted = "failover"
    wait(world, lambda: world.takes_writes(first))


def test_a_primary_that_cannot_start_gives_way_when_its_agent_is_stopped() -> None:
    """It alone has the last commits, and its data is damaged: an operator wants the standby that lacks them."""
    world = quiet("sync, fencing, vote host")
    first, second = world.servers.values()
    second.lose_power()
    wait(world, lambda: world.takes_writes(first) and not first.record.waits)
    first.stop(clean=False)
    carry_out = world.carry_out
    world.carry_out = lambda server, action: None if server is first else carry_out(server, action)  # type: ignore[method-assign]
    second.on_at, second.wanted = world.now, "failover"
    list(world.run(10))
    assert second.engine is not None
    assert "systemctl stop pgha-agent" in second.engine.decision.text
    world.stop_agent(first, 60)
    wait(world, lambda: world.takes_writes(second))


def a_new_primary_that_forgets_its_reign(world: World) -> None:
    """The old primary returns from a power cut, and the agent of the server that took over has lost its memory."""
    first, second = world.servers.values()
    first.lose_power()
    wait(world, lambda: world.takes_writes(second))
    list(world.run(1))
    second.lose_power()
    second.record, second.on_at = Record(), world.now
    first.on_at = world.now
    list(world.run(30))
    assert not world.takes_writes(first)


def test_a_server_that_remembers_nothing_lets_no_old_primary_start() -> None:
    world = quiet("sync, fencing, vote host")
    a_new_primary_that_forgets_its_reign(world)
    first, second = world.servers.values()
    assert second.record == Record()
    # An operator knows where the last commits are.
    world.stop_agent(first, 60)
    second.wanted = "failover"
    wait(world, lambda: world.takes_writes(second) and first.record.role is Role.OUT)
    second.wanted = ""
    list(world.run(2))


def test_an_operator_starts_the_old_primary_beside_a_server_that_remembers_nothing() -> None:
    world = quiet("sync, fencing, vote host")
    a_new_primary_that_forgets_its_reign(world)
    first = world.servers["n1"]
    first.wanted = "failover"
    wait(world, lambda: world.takes_writes(first))


@pytest.mark.parametrize(
    ("story", "change"),
    [
        (a_standby_returns_when_its_primary_dies, grants_anew),
        (a_lying_device_and_a_second_death, never_doubts),
        (a_withdrawal_that_is_not_heard, needs_no_leave),
    ],
)
def test_a_rule_is_what_keeps_the_promise(
    story: Callable[[World], None], change: Callable[[Observation], Observation], monkeypatch: pytest.MonkeyPatch
) -> None:
    story(quiet("sync, fencing, vote host"))
    monkeypatch.setattr(engines, "decide", blind(change))
    with pytest.raises(BrokenPromiseError, match="goes on without"):
        story(quiet("sync, fencing, vote host"))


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
    assert any(world.takes_writes(world.servers["n2"]) for _now in world.run(5)), world.events
