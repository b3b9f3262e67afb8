# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operator requests: pending until they end, or refused with a reason."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.scheduler import ActionResult, Scheduler
from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import config_of
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.engine import Engine
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Decision,
    FenceStatus,
    Postgres,
    Role,
    Snapshot,
    StateRecord,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.peer.transport import Transport
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.events import EventLog
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.handlers import REQUEST_SECONDS, Handlers
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.runtime import site_state
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.records import Flag
from ansible_collections.pgha.cluster.tests.support.fakes.agents import FakeNode, settings


class Bench:
    """The handlers of one agent, with a manual clock."""

    def __init__(self, directory: Path, role: Role = Role.PRIMARY) -> None:
        self.now, self.lines, self.alerts = 100.0, [], []  # type: tuple[float, list[str], list[dict[str, Any]]]
        config, server = config_of(settings()), FakeNode("n1")
        self.engine = Engine(
            config,
            StateRecord(3, role, "b"),
            boot="b",
            session=1,
            secret=b"s",
            store=lambda _record: None,
            now=self.now,
        )
        self.event_log = EventLog(lambda _level, line: self.lines.append(line), self.alerts.append, clock=self.clock)
        self.scheduler = Scheduler(server, lambda: None, self.clock, Flag(directory, "owed"))
        self.handlers = Handlers(
            config,
            self.engine,
            pause=Flag(directory, "paused"),
            scheduler=self.scheduler,
            event_log=self.event_log,
            collector=server,
            transport=Transport(config.listen, config.peers),
            clock=self.clock,
        )

    def clock(self) -> float:
        return self.now

    def ask(self, verb: str, **more: Any) -> dict[str, Any]:
        return {**self.handlers.read_verbs(), **self.handlers.write_verbs()}[verb]({"verb": verb, **more})


def test_a_switchover_is_pending_until_the_term_changes(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    assert bench.ask("switchover") == {"since": 0, "at": 100.0, "reign": 3}
    bench.handlers.expire_request(bench.now)
    assert bench.handlers.requested == "switchover"
    bench.engine.record = StateRecord(4, Role.STANDBY, "b", yielded=True)
    bench.handlers.expire_request(bench.now)
    assert bench.handlers.requested == ""
    assert not any("given_up" in line for line in bench.lines)


def test_a_pause_that_is_meant_for_a_standby_is_refused_by_the_primary(tmp_path: Path) -> None:
    """It was promoted after a rolling restart planned its order, and PostgreSQL would be stopped there."""
    bench = Bench(tmp_path)
    with pytest.raises(PghaError, match="has become the primary"):
        bench.ask("pause", standby=True)
    assert bench.ask("pause") == {"paused": True}
    bench.engine.record = StateRecord(4, Role.STANDBY, "b")
    assert bench.ask("pause", standby=True) == {"paused": True}


def test_a_stuck_node_fails_the_alive_check(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    bench.engine.stuck = True
    with pytest.raises(PghaError, match="cannot be stopped"):
        bench.ask("write")


def test_a_cancelled_offer_ends_the_request(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    bench.ask("switchover")
    bench.engine.decision = Decision(Action.CANCEL_OFFER, "not_taken", "the peer did not take over")
    bench.handlers.expire_request(bench.now)
    assert bench.handlers.requested == ""
    assert any("given_up" in line for line in bench.lines)


@pytest.mark.parametrize(("more", "seconds"), [({}, REQUEST_SECONDS), ({"seconds": 5}, 5.0)])
def test_a_request_times_out(tmp_path: Path, more: dict[str, Any], seconds: float) -> None:
    bench = Bench(tmp_path)
    bench.ask("switchover", **more)
    bench.handlers.expire_request(bench.now + seconds)
    assert bench.handlers.requested
    bench.handlers.expire_request(bench.now + seconds + 0.1)
    assert not bench.handlers.requested


def test_a_request_can_be_cancelled(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    bench.ask("switchover")
    bench.ask("cancel")
    assert not bench.handlers.requested


@pytest.mark.parametrize(("more", "owed"), [({"seen_off": True}, False), ({}, True)])
def test_only_peer_is_off_cancels_the_pending_power_on(tmp_path: Path, more: dict[str, Any], owed: bool) -> None:
    """A plain failover does not: the agent has cut the power itself, and restores it."""
    Flag(tmp_path, "owed").set(True)
    Bench(tmp_path).ask("failover", **more)
    assert Flag(tmp_path, "owed").on is owed


@pytest.mark.parametrize(
    ("role", "before", "verb", "message"),
    [
        (Role.STANDBY, None, "switchover", "is not the primary"),
        (Role.PRIMARY, "pause", "switchover", "is paused"),
        (Role.PRIMARY, None, "init", "is already initialised"),
        (Role.PRIMARY, None, "leave", "is the primary"),
        (Role.STANDBY, None, "join", "does not respond"),
    ],
)
def test_a_request_that_contradicts_the_state_is_refused(
    tmp_path: Path, role: Role, before: str | None, verb: str, message: str
) -> None:
    bench = Bench(tmp_path, role)
    if before:
        bench.ask(before)
    record = bench.engine.record
    with pytest.raises(PghaError, match=message):
        bench.ask(verb)
    assert bench.engine.record == record


def test_a_switchover_can_be_replaced_during_its_checkpoint(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The checkpoint can take minutes, during which the standby may be lost."""
    bench = Bench(tmp_path)
    monkeypatch.setattr(bench.scheduler, "prepare", lambda: None)
    bench.ask("switchover")
    with pytest.raises(PghaError, match="A switchover is in progress"):
        bench.ask("failover")
    bench.scheduler.preparing = True
    bench.ask("failover")
    assert bench.handlers.due_request == "failover"


def test_before_the_first_tick_there_is_no_status_and_no_write_vip(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    with pytest.raises(PghaError, match="has not polled"):
        bench.ask("status")
    assert bench.ask("write") == {"write": False}
    bench.engine.tick(Snapshot(postgres=Postgres.PRIMARY, sync_active=False), bench.now)
    assert bench.ask("write") == {"write": True}
    assert bench.ask("status")["fence_device"] == "ok"


def test_a_hanging_loop_shows_in_the_status(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    bench.engine.tick(Snapshot(postgres=Postgres.PRIMARY), bench.now)
    bench.handlers.ticked(bench.now)
    bench.now += 7
    assert bench.ask("status")["looked_ago"] == 7.0


def test_a_failure_is_logged_once_and_again_after_a_success(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    failed = ActionResult(Action.PROMOTE, 0.5, "OSError: no")
    for end in (failed, failed, replace(failed, error=""), failed):
        bench.handlers.action_finished(end)
    assert [line.split()[0] for line in bench.lines] == ["failed", "done", "failed"]
    assert "milliseconds=500" in bench.lines[0]
    assert len(bench.alerts) == 2


def test_an_unconfirmed_power_off_is_a_failure(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    bench.handlers.action_finished(ActionResult(Action.FENCE, 1.0, "", FenceStatus.FAILED))
    assert "the fence device did not confirm the power-off" in bench.lines[0]


def test_the_status_line_shows_a_pause_and_an_error(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    assert bench.handlers.headline() == "primary in term 3: pgha-agent has just started"
    bench.ask("pause")
    bench.handlers.error = "no disk"
    assert bench.handlers.headline() == "paused, primary in term 3: no disk"


def test_a_second_pause_logs_no_event(tmp_path: Path) -> None:
    bench = Bench(tmp_path)
    bench.ask("pause")
    bench.ask("pause")
    assert len(bench.lines) == 1
    assert bench.handlers.changed == 1


@pytest.mark.parametrize("verb", ["init", "join", "failover"])
def test_nothing_starts_a_node_of_a_standby_cluster(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, verb: str) -> None:
    monkeypatch.setattr(site_state, "DIRECTORY", tmp_path)
    site_state.write(site_state.SiteState(site_state.Phase.FOLLOWING))
    with pytest.raises(PghaError, match="standby cluster"):
        Bench(tmp_path, Role.OUT).ask(verb)
