# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine: what it remembers between two looks, and that the disk knows everything first."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.engine import Engine, Since
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Arbiter,
    Fenced,
    Postgres,
    Record,
    Role,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.observation import View
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.tests.support.simulated import Terms

REIGNS = View(Postgres.PRIMARY, follows=True, waiting=True, caught_up=True, arbiter=Arbiter.GONE)
FOLLOWS = View(Postgres.STANDBY, follows=True, arbiter=Arbiter.GONE)


@dataclass
class Pair:
    """Two engines, and what each has on disk."""

    now: float = 0.0
    disk: dict[str, Record] = field(default_factory=dict)
    engines: dict[str, Engine] = field(default_factory=dict)

    def start(self, name: str, record: Record, session: int = 1) -> Engine:
        """Start an agent."""

        def store(changed: Record) -> None:
            self.disk[name] = changed

        terms = Terms(name, "n2" if name == "n1" else "n1", strict=False, fencing=True)
        engine = Engine(terms, record, boot="b", session=session, secret=b"s", store=store, now=self.now)
        self.engines[name] = engine
        return engine

    def turn(self, views: dict[str, View], seconds: float = 0.25) -> None:
        """Let both look and speak once."""
        self.now += seconds
        for name, view in views.items():
            self.engines[name].tick(view, self.now)
            datagram = self.engines[name].message(self.now)
            for other, engine in self.engines.items():
                if other != name:
                    engine.hear(datagram, self.now)


@pytest.fixture
def pair() -> Pair:
    """A primary and the standby that it has admitted."""
    made = Pair()
    made.start("n1", Record(3, Role.PRIMARY, "b", waits=True))
    made.start("n2", Record(3, Role.STANDBY, "b"))
    for _turn in range(4):
        made.turn({"n1": REIGNS, "n2": FOLLOWS})
    return made


def test_a_standby_that_is_admitted_has_that_on_disk(pair: Pair) -> None:
    assert pair.disk["n2"] == Record(3, Role.STANDBY, "b", eligible=True)


def test_an_agent_that_starts_anew_has_admitted_nobody_and_the_standby_hears_it(pair: Pair) -> None:
    pair.start("n1", Record(3, Role.PRIMARY, "b", waits=True), session=2)
    pair.turn({"n1": replace(REIGNS, caught_up=False), "n2": FOLLOWS})
    pair.turn({"n1": replace(REIGNS, caught_up=False), "n2": FOLLOWS})
    assert not pair.disk["n2"].eligible


def test_a_server_whose_postgresql_cannot_be_killed_is_silent_until_it_ends(pair: Pair) -> None:
    hangs, engine = replace(REIGNS, postgres=Postgres.UNKNOWN, healthy=False), pair.engines["n1"]
    seconds = engine._terms.timing.ailing + engine._terms.timing.stuck
    while pair.now < seconds:
        pair.turn({"n1": hangs, "n2": FOLLOWS})
        assert not engine.stuck
    for _turn in range(8):
        pair.turn({"n1": hangs, "n2": FOLLOWS})
    assert engine.stuck
    assert pair.disk["n1"].offered
    pair.turn({"n1": replace(hangs, postgres=Postgres.STOPPED), "n2": FOLLOWS})
    assert not engine.stuck


def test_a_fence_result_of_an_earlier_silence_does_not_count(pair: Pair) -> None:
    engine = pair.engines["n2"]
    off = replace(FOLLOWS, follows=False, fenced=Fenced.OFF)
    for _turn in range(20):
        pair.now += 0.25
        decision = engine.tick(off, pair.now)
        if decision.action is not Action.NOTHING:
            break
    assert decision.action is Action.CHECK_POWER
    assert engine.tick(off, pair.now + 0.25).reason == "primary_off"


def test_an_agent_that_slept_gives_the_other_one_time_to_speak_and_doubts(pair: Pair) -> None:
    engine = pair.engines["n2"]
    decision = engine.tick(replace(FOLLOWS, follows=False), pair.now + 60)
    assert decision.action is Action.NOTHING
    assert engine.observation is not None
    assert engine.observation.doubtful
    assert engine.silent_for(pair.now + 60) == 0


def test_who_was_cut_off_from_the_arbiter_too_doubts_until_the_other_one_speaks(pair: Pair) -> None:
    engine = pair.engines["n1"]
    cut = replace(REIGNS, follows=False, arbiter=Arbiter.SILENT)
    for _turn in range(20):
        pair.now += 0.25
        engine.tick(cut, pair.now)
    assert engine.observation is not None
    assert engine.observation.doubtful
    pair.turn({"n1": REIGNS, "n2": FOLLOWS})
    pair.turn({"n1": REIGNS, "n2": FOLLOWS})
    assert not engine.observation.doubtful


class Full:
    """A disk on which nothing can be written."""

    def __init__(self, engine: Engine) -> None:
        self.full, self._engine, self._store = True, engine, engine._store
        engine._store = self.store

    def store(self, record: Record) -> None:
        if self.full:
            raise OSError("no space left")
        self._store(record)


def test_a_ping_target_that_comes_back_moves_nobody(pair: Pair) -> None:
    """It was away for both, and the standby finds it back first."""
    away = {"n1": replace(REIGNS, reach=False), "n2": replace(FOLLOWS, reach=False)}
    for _turn in range(40):
        pair.turn(away)
    pair.turn({**away, "n2": replace(FOLLOWS, reach=True)})
    pair.turn({**away, "n2": replace(FOLLOWS, reach=True)})
    assert pair.engines["n1"].decision.action is Action.NOTHING
    for _turn in range(40):
        pair.turn({**away, "n2": replace(FOLLOWS, reach=True)})
    assert pair.disk["n1"].offered, "clients reach the other server only"


def test_who_cannot_write_its_record_says_nothing_until_it_can(pair: Pair) -> None:
    engine = pair.engines["n2"]
    disk = Full(engine)
    with pytest.raises(OSError, match="space"):
        engine.command("leave", pair.now)
    engine.tick(FOLLOWS, pair.now)
    with pytest.raises(OSError, match="space"):
        engine.message(pair.now)
    disk.full = False
    assert engine.message(pair.now)


def test_a_primary_that_is_ill_and_cannot_note_its_offer_stops_and_does_not_come_back(pair: Pair) -> None:
    """The standby takes over from a server that is silent, and only when nothing there answers."""
    engine = pair.engines["n1"]
    disk, ill = Full(engine), replace(REIGNS, healthy=False)
    decision = engine.decision
    while decision.action is not Action.STOP:
        pair.turn({"n2": FOLLOWS})
        decision = engine.tick(ill, pair.now)
        assert pair.now < 60
        if decision.action is Action.NOTHING:
            pair.engines["n2"].hear(engine.message(pair.now), pair.now)
    assert decision.reason == "cannot_offer"
    down = replace(REIGNS, postgres=Postgres.STOPPED, follows=False)
    pair.now += 1.5
    with pytest.raises(OSError, match="space"):
        engine.tick(down, pair.now)
    disk.full = False
    assert engine.tick(down, pair.now).action is Action.START_PRIMARY


def test_a_switchover_that_cannot_be_noted_stops_nothing(pair: Pair) -> None:
    engine = pair.engines["n1"]
    Full(engine)
    with pytest.raises(OSError, match="space"):
        engine.tick(replace(REIGNS, wanted="switchover"), pair.now)


def _full(_record: Record) -> None:
    raise OSError(28, "No space left on device")


def test_who_cannot_write_does_not_ask_for_a_reign_either(pair: Pair) -> None:
    """It would be given to it for good, and it could not take it."""
    standby = pair.engines["n2"]
    standby._store = _full
    pair.engines["n1"].tick(replace(REIGNS, wanted="switchover"), pair.now)
    pair.turn({"n1": replace(REIGNS, postgres=Postgres.STOPPED, follows=False)})
    standby.tick(replace(FOLLOWS, received=1), pair.now)
    assert standby.observation is not None
    assert standby.observation.taking
    with pytest.raises(OSError, match="No space"):
        standby.message(pair.now)


def test_a_standby_that_somebody_promotes_is_stopped_without_a_disk_as_well(pair: Pair) -> None:
    standby = pair.engines["n2"]
    standby._store = _full
    assert standby.tick(REIGNS, pair.now).action is Action.STOP
    assert standby.record.role is Role.OUT, "its data has gone another way"
    standby.tick(replace(FOLLOWS, postgres=Postgres.STOPPED), pair.now)
    with pytest.raises(OSError, match="No space"):
        standby.message(pair.now)


def test_a_standby_that_was_silent_is_admitted_anew(pair: Pair) -> None:
    """It may have booted, and lack the commits that clients gave up waiting for meanwhile."""
    primary = pair.engines["n1"]
    starting, away = replace(REIGNS, postgres=Postgres.STARTING, follows=False), replace(FOLLOWS, follows=False)
    while primary.silent_for(pair.now) <= primary._terms.timing.silent:
        pair.now += 0.25
        primary.tick(starting, pair.now)
        primary.message(pair.now)
    for _turn in range(3):
        pair.turn({"n1": starting, "n2": away})
    assert not pair.disk["n2"].eligible


def test_a_word_from_before_the_admission_answers_no_withdrawal(pair: Pair) -> None:
    primary = pair.engines["n1"]
    primary._take_back()
    for _turn in range(3):
        pair.turn({"n1": replace(REIGNS, caught_up=False), "n2": FOLLOWS})
    assert primary.heard is not None
    assert primary.heard.knows_withdrawn
    assert primary.tick(REIGNS, pair.now).action is Action.ADMIT
    # The admission is on its way, and nothing is heard any more. PostgreSQL there was about to start.
    primary.heard = replace(primary.heard, postgres=Postgres.STARTING)
    gone = replace(REIGNS, follows=False)
    actions = [primary.tick(gone, pair.now + 0.25 * number).action for number in range(1, 4)]
    assert actions[0] is Action.WITHDRAW
    assert Action.GO_ON_ALONE not in actions


def test_noise_that_is_signed_does_not_end_the_agent(pair: Pair) -> None:
    assert pair.engines["n1"].hear(b"", pair.now) is False


def test_commands_are_refused_where_they_do_not_fit(pair: Pair) -> None:
    first, second = pair.engines["n1"], pair.engines["n2"]
    for engine, word in ((first, "init_primary"), (first, "leave"), (first, "join"), (first, "dance")):
        with pytest.raises(PghaError):
            engine.command(word, pair.now)
    second.command("leave", pair.now)
    assert second.record.role is Role.OUT
    with pytest.raises(PghaError, match="does not answer"):
        second.command("join", pair.now + 60)
    second.command("join", pair.now)
    assert pair.disk["n2"] == Record(3, Role.STANDBY, "b")


def test_a_new_cluster_begins_once() -> None:
    pair = Pair()
    engine = pair.start("n1", Record())
    engine.command("init_primary", 0.0)
    assert pair.disk["n1"] == Record(1, Role.PRIMARY, "b")


def test_what_is_not_so_any_more_begins_anew() -> None:
    since = Since()
    assert [since.note("deaf", is_so, now) for is_so, now in ((True, 1.0), (True, 3.0), (False, 4.0), (True, 9.0))] == [
        0.0,
        2.0,
        0.0,
        0.0,
    ]


def test_a_silent_standby_loses_its_admission_long_before_the_tolerance_ends(pair: Pair) -> None:
    """It may boot and be back within the tolerance, without the commits that clients have cancelled meanwhile."""
    engine = pair.engines["n1"]
    for _turn in range(13):
        pair.now += 0.25
        engine.tick(replace(REIGNS, follows=False), pair.now)
    assert engine.observation is not None
    assert not engine.observation.handing
    assert engine.record.waits
