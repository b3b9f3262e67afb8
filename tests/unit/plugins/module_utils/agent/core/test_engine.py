# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine: what it remembers between ticks, and that state is durable before it is reported."""

from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.engine import Engine
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    FenceStatus,
    Postgres,
    Role,
    Snapshot,
    StateRecord,
    Witness,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.durations import Durations
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.tests.explorer.agent_process import Settings

ON_PRIMARY = Snapshot(Postgres.PRIMARY, streaming=True, sync_active=True, caught_up=True, witness=Witness.GONE)
ON_STANDBY = Snapshot(Postgres.STANDBY, streaming=True, witness=Witness.GONE)


@dataclass
class Pair:
    """Two engines and their state files."""

    now: float = 0.0
    disk: dict[str, StateRecord] = field(default_factory=dict)
    engines: dict[str, Engine] = field(default_factory=dict)

    def start(self, name: str, record: StateRecord, session: int = 1) -> Engine:
        """Start an agent."""

        def store(changed: StateRecord) -> None:
            self.disk[name] = changed

        settings = Settings(name, "n2" if name == "n1" else "n1", strict=False, fencing=True)
        engine = Engine(settings, record, boot="b", session=session, secret=b"s", store=store, now=self.now)
        self.engines[name] = engine
        return engine

    def turn(self, views: dict[str, Snapshot], seconds: float = 0.25) -> None:
        """Run one tick and one heartbeat on each."""
        self.now += seconds
        for name, snapshot in views.items():
            self.engines[name].tick(snapshot, self.now)
            datagram = self.engines[name].message(self.now)
            for other, engine in self.engines.items():
                if other != name:
                    engine.receive(datagram, self.now)


@pytest.fixture
def pair() -> Pair:
    """A primary and a standby that may take over."""
    made = Pair()
    made.start("n1", StateRecord(3, Role.PRIMARY, "b", sync_required=True))
    made.start("n2", StateRecord(3, Role.STANDBY, "b"))
    for _turn in range(4):
        made.turn({"n1": ON_PRIMARY, "n2": ON_STANDBY})
    return made


def test_the_takeover_grant_is_saved(pair: Pair) -> None:
    assert pair.disk["n2"] == StateRecord(3, Role.STANDBY, "b", eligible=True)


def test_a_restarted_primary_revokes_the_grant(pair: Pair) -> None:
    pair.start("n1", StateRecord(3, Role.PRIMARY, "b", sync_required=True), session=2)
    pair.turn({"n1": replace(ON_PRIMARY, caught_up=False), "n2": ON_STANDBY})
    pair.turn({"n1": replace(ON_PRIMARY, caught_up=False), "n2": ON_STANDBY})
    assert not pair.disk["n2"].eligible


def test_a_node_is_stuck_while_postgresql_cannot_be_killed(pair: Pair) -> None:
    hangs, engine = replace(ON_PRIMARY, postgres=Postgres.UNKNOWN, healthy=False), pair.engines["n1"]
    seconds = engine._settings.timing.unhealthy_timeout + engine._settings.timing.kill_timeout
    while pair.now < seconds:
        pair.turn({"n1": hangs, "n2": ON_STANDBY})
        assert not engine.stuck
    for _turn in range(8):
        pair.turn({"n1": hangs, "n2": ON_STANDBY})
    assert engine.stuck
    assert pair.disk["n1"].offered
    pair.turn({"n1": replace(hangs, postgres=Postgres.STOPPED), "n2": ON_STANDBY})
    assert not engine.stuck


def test_a_fence_result_from_before_the_last_heartbeat_is_ignored(pair: Pair) -> None:
    engine = pair.engines["n2"]
    off = replace(ON_STANDBY, streaming=False, fenced=FenceStatus.OFF)
    for _turn in range(20):
        pair.now += 0.25
        decision = engine.tick(off, pair.now)
        if decision.action is not Action.NOTHING:
            break
    assert decision.action is Action.CHECK_POWER
    assert engine.tick(off, pair.now + 0.25).reason == "primary_off"


def test_a_suspended_agent_restarts_its_timeout_and_counts_as_isolated(pair: Pair) -> None:
    engine = pair.engines["n2"]
    decision = engine.tick(replace(ON_STANDBY, streaming=False), pair.now + 60)
    assert decision.action is Action.NOTHING
    assert engine.observation is not None
    assert engine.observation.was_isolated
    assert engine.silent_for(pair.now + 60) == 0


def test_isolation_is_remembered_until_the_next_heartbeat(pair: Pair) -> None:
    engine = pair.engines["n1"]
    cut = replace(ON_PRIMARY, streaming=False, witness=Witness.SILENT)
    for _turn in range(20):
        pair.now += 0.25
        engine.tick(cut, pair.now)
    assert engine.observation is not None
    assert engine.observation.was_isolated
    pair.turn({"n1": ON_PRIMARY, "n2": ON_STANDBY})
    pair.turn({"n1": ON_PRIMARY, "n2": ON_STANDBY})
    assert not engine.observation.was_isolated


class FullDisk:
    """A full disk."""

    def __init__(self, engine: Engine) -> None:
        self.full, self._engine, self._store = True, engine, engine._store
        engine._store = self.store

    def store(self, record: StateRecord) -> None:
        if self.full:
            raise OSError("no space left")
        self._store(record)


def test_a_returning_ping_target_causes_no_handover(pair: Pair) -> None:
    """It was down for both nodes, and the standby sees it return first."""
    away = {"n1": replace(ON_PRIMARY, clients_reachable=False), "n2": replace(ON_STANDBY, clients_reachable=False)}
    for _turn in range(40):
        pair.turn(away)
    pair.turn({**away, "n2": replace(ON_STANDBY, clients_reachable=True)})
    pair.turn({**away, "n2": replace(ON_STANDBY, clients_reachable=True)})
    assert pair.engines["n1"].decision.action is Action.NOTHING
    for _turn in range(40):
        pair.turn({**away, "n2": replace(ON_STANDBY, clients_reachable=True)})
    assert pair.disk["n1"].offered, "clients reach only the standby"


def test_no_heartbeat_is_sent_while_the_state_file_cannot_be_written(pair: Pair) -> None:
    engine = pair.engines["n2"]
    disk = FullDisk(engine)
    with pytest.raises(OSError, match="space"):
        engine.command("leave", pair.now)
    engine.tick(ON_STANDBY, pair.now)
    with pytest.raises(OSError, match="space"):
        engine.message(pair.now)
    disk.full = False
    assert engine.message(pair.now)


def test_an_unhealthy_primary_that_cannot_save_its_offer_stops_and_stays_down(pair: Pair) -> None:
    """The standby takes over from a silent node only if PostgreSQL there does not respond either."""
    engine = pair.engines["n1"]
    disk, unhealthy = FullDisk(engine), replace(ON_PRIMARY, healthy=False)
    decision = engine.decision
    while decision.action is not Action.STOP:
        pair.turn({"n2": ON_STANDBY})
        decision = engine.tick(unhealthy, pair.now)
        assert pair.now < 60
        if decision.action is Action.NOTHING:
            pair.engines["n2"].receive(engine.message(pair.now), pair.now)
    assert decision.reason == "cannot_offer"
    down = replace(ON_PRIMARY, postgres=Postgres.STOPPED, streaming=False)
    pair.now += 1.5
    with pytest.raises(OSError, match="space"):
        engine.tick(down, pair.now)
    disk.full = False
    assert engine.tick(down, pair.now).action is Action.START_PRIMARY


def test_a_switchover_that_cannot_be_saved_stops_nothing(pair: Pair) -> None:
    engine = pair.engines["n1"]
    FullDisk(engine)
    with pytest.raises(OSError, match="space"):
        engine.tick(replace(ON_PRIMARY, requested="switchover"), pair.now)


def _full(_record: StateRecord) -> None:
    raise OSError(28, "No space left on device")


def test_a_standby_with_a_full_disk_does_not_request_the_takeover(pair: Pair) -> None:
    """The handover would be final, and it could not record the new term."""
    standby = pair.engines["n2"]
    standby._store = _full
    pair.engines["n1"].tick(replace(ON_PRIMARY, requested="switchover"), pair.now)
    pair.turn({"n1": replace(ON_PRIMARY, postgres=Postgres.STOPPED, streaming=False)})
    standby.tick(replace(ON_STANDBY, received=1), pair.now)
    assert standby.observation is not None
    assert standby.observation.wants_takeover
    with pytest.raises(OSError, match="No space"):
        standby.message(pair.now)


def test_a_manually_promoted_standby_is_stopped_even_with_a_full_disk(pair: Pair) -> None:
    standby = pair.engines["n2"]
    standby._store = _full
    assert standby.tick(ON_PRIMARY, pair.now).action is Action.STOP
    assert standby.record.role is Role.OUT, "its data has diverged"
    standby.tick(replace(ON_STANDBY, postgres=Postgres.STOPPED), pair.now)
    with pytest.raises(OSError, match="No space"):
        standby.message(pair.now)


def test_a_standby_that_was_silent_needs_a_new_grant(pair: Pair) -> None:
    """It may have rebooted, and lack the commits that clients cancelled meanwhile."""
    primary = pair.engines["n1"]
    starting, away = (
        replace(ON_PRIMARY, postgres=Postgres.STARTING, streaming=False),
        replace(ON_STANDBY, streaming=False),
    )
    while primary.silent_for(pair.now) <= primary._settings.timing.primary_timeout:
        pair.now += 0.25
        primary.tick(starting, pair.now)
        primary.message(pair.now)
    for _turn in range(3):
        pair.turn({"n1": starting, "n2": away})
    assert not pair.disk["n2"].eligible


def test_a_heartbeat_from_before_the_grant_does_not_acknowledge_a_revocation(pair: Pair) -> None:
    primary = pair.engines["n1"]
    primary._revoke_takeover()
    for _turn in range(3):
        pair.turn({"n1": replace(ON_PRIMARY, caught_up=False), "n2": ON_STANDBY})
    assert primary.peer_state is not None
    assert primary.peer_state.revocation_acked
    assert primary.tick(ON_PRIMARY, pair.now).action is Action.GRANT_TAKEOVER
    # The grant is in flight and heartbeats stop. PostgreSQL on the standby was about to start.
    primary.peer_state = replace(primary.peer_state, postgres=Postgres.STARTING)
    gone = replace(ON_PRIMARY, streaming=False)
    actions = [primary.tick(gone, pair.now + 0.25 * number).action for number in range(1, 4)]
    assert actions[0] is Action.REVOKE_TAKEOVER
    assert Action.DISABLE_SYNC not in actions


def test_an_invalid_datagram_is_ignored(pair: Pair) -> None:
    assert pair.engines["n1"].receive(b"", pair.now) is False


def test_commands_that_contradict_the_state_are_refused(pair: Pair) -> None:
    first, second = pair.engines["n1"], pair.engines["n2"]
    for engine, name in ((first, "init_primary"), (first, "leave"), (first, "join"), (first, "dance")):
        with pytest.raises(PghaError):
            engine.command(name, pair.now)
    second.command("leave", pair.now)
    assert second.record.role is Role.OUT
    with pytest.raises(PghaError, match="does not respond"):
        second.command("join", pair.now + 60)
    second.command("join", pair.now)
    assert pair.disk["n2"] == StateRecord(3, Role.STANDBY, "b")


def test_init_starts_term_one() -> None:
    pair = Pair()
    engine = pair.start("n1", StateRecord())
    engine.command("init_primary", 0.0)
    assert pair.disk["n1"] == StateRecord(1, Role.PRIMARY, "b")


def test_a_duration_restarts_after_its_condition_was_false() -> None:
    durations = Durations()
    assert [
        durations.track("deaf", holds, now) for holds, now in ((True, 1.0), (True, 3.0), (False, 4.0), (True, 9.0))
    ] == [
        0.0,
        2.0,
        0.0,
        0.0,
    ]


def test_a_silent_standby_loses_its_grant_long_before_the_tolerance_ends(pair: Pair) -> None:
    """It may reboot and return within the tolerance, without the commits that clients cancelled meanwhile."""
    engine = pair.engines["n1"]
    for _turn in range(13):
        pair.now += 0.25
        engine.tick(replace(ON_PRIMARY, streaming=False), pair.now)
    assert engine.observation is not None
    assert not engine.observation.takeover_granted
    assert engine.record.sync_required


@pytest.mark.parametrize("running", ["n1", "n2"])
def test_ten_stalls_within_the_tolerance_have_no_consequence(pair: Pair, running: str) -> None:
    both = {"n1": ON_PRIMARY, "n2": ON_STANDBY}
    stall = [{running: replace(both[running], streaming=False)}] * 19
    for views in (stall + [both] * 12) * 10:
        pair.turn(views)
        actions = {engine.decision.action for engine in pair.engines.values()}
        assert actions <= {Action.NOTHING, Action.CHECK_POWER, Action.GRANT_TAKEOVER}
    assert pair.disk["n2"].eligible


STALLED = replace(ON_PRIMARY, healthy=False, slow=True, stalled_for=3.0, problem="it hangs")


def offers_within(pair, seconds, primary, standby=ON_STANDBY):
    for _turn in range(4 * seconds):
        pair.turn({"n1": primary, "n2": standby})
    return pair.engines["n1"].record.offered


def test_a_primary_without_progress_keeps_its_standby_and_hands_over(pair):
    cut_off = replace(STALLED, streaming=False)
    assert not offers_within(pair, 11, cut_off)
    assert offers_within(pair, 2, cut_off)


def test_a_primary_that_is_too_slow_for_the_poll_but_advances_stays(pair):
    assert not offers_within(pair, 60, replace(STALLED, postgres=Postgres.UNKNOWN, stalled_for=0.0))


def test_a_stall_of_both_disks_moves_nothing_even_if_the_standby_recovers_first(pair):
    assert not offers_within(pair, 60, STALLED, replace(ON_STANDBY, disk_trouble=True))
    assert not offers_within(pair, 8, replace(STALLED, stalled_for=63.0))


def test_a_sickness_that_came_with_the_promotion_is_not_handed_back(pair):
    pair.turn({"n1": ON_STANDBY, "n2": ON_STANDBY})
    assert pair.engines["n1"].decision.action is Action.PROMOTE
    assert not offers_within(pair, 60, replace(ON_PRIMARY, healthy=False))


def test_a_primary_that_falls_silent_in_its_handover_is_fenced_although_it_answers(pair):
    assert not offers_within(pair, 12, STALLED)
    for _turn in range(5):
        pair.turn({"n2": replace(ON_STANDBY, answers=True, witness=Witness.ALIVE)})
    standby = pair.engines["n2"]
    assert standby.decision.action is Action.FENCE and "it hangs" in standby.decision.text
    assert not standby.observation.in_fence_delay


def test_a_standby_that_crawls_is_dropped(pair):
    assert not offers_within(pair, 7, replace(ON_PRIMARY, lagging=True))
    assert not pair.disk["n1"].sync_required


def test_a_crash_recovery_may_take_any_time_unless_its_disk_hangs(pair):
    assert not offers_within(pair, 60, Snapshot(Postgres.STARTING))
    assert offers_within(pair, 15, replace(STALLED, postgres=Postgres.STARTING, streaming=False))


ORPHANED = Snapshot(Postgres.STOPPED, orphaned=True, witness=Witness.GONE)


def test_a_crashed_subscriber_restarts_in_place_however_long_its_recovery_takes(pair):
    assert not offers_within(pair, 7, replace(ORPHANED, postgres=Postgres.UNKNOWN, healthy=False))
    assert pair.engines["n1"].decision.action is Action.STOP
    assert not offers_within(pair, 1, ORPHANED)
    assert pair.engines["n1"].decision.action is Action.START_PRIMARY
    assert not offers_within(pair, 60, Snapshot(Postgres.STARTING))
    assert not offers_within(pair, 3, ON_PRIMARY)
    assert not offers_within(pair, 3, ORPHANED)
    assert pair.disk["n2"].role is Role.STANDBY


def test_a_crashed_subscriber_that_cannot_start_hands_over(pair):
    for _attempt in range(7):
        assert not offers_within(pair, 1, ORPHANED)
        assert not offers_within(pair, 1, Snapshot(Postgres.STARTING))
    offers_within(pair, 3, ORPHANED)
    assert pair.disk["n2"].role is Role.PRIMARY
