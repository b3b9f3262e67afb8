# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fixed scenario for two agents that records everything they store, send and return as JSON.

``tests/fixtures/agent/formats-0.1.0.json`` is its output with release 0.1.0. Never regenerate that file: it stands for
the agents that are already deployed.
"""

import json
import re
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.scheduler import ActionResult, Scheduler
from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import config_of
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.engine import Engine
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    FenceStatus,
    Postgres,
    Snapshot,
    StateRecord,
    Witness,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.peer.transport import Transport
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.events import EventLog
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.handlers import Handlers
from ansible_collections.pgha.cluster.plugins.module_utils.agent.state_files import store_record
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.records import Flag
from ansible_collections.pgha.cluster.tests.support.fakes.agents import FakeNode, settings

FIXTURE = Path(__file__).parents[2] / "fixtures/agent/formats-0.1.0.json"
KINDS = ("datagrams", "state_files", "responses", "hook_events", "log_lines")

_DOWN = Snapshot(Postgres.STOPPED, clients_reachable=True, witness=Witness.ALIVE)
_PRIMARY = replace(_DOWN, postgres=Postgres.PRIMARY, streaming=True, sync_active=True, caught_up=True, received=900)
_STANDBY = replace(_DOWN, postgres=Postgres.STANDBY, streaming=True, received=900)


def _without_prose(data: Any) -> str:
    """Return JSON with the sentences masked: ``text`` is for people and may be reworded."""
    return re.sub(r'"text": "(?:[^"\\]|\\.)*"', '"text": "..."', json.dumps(data))


class _Node:
    """One agent without its threads and sockets."""

    def __init__(self, scenario: _Scenario, name: str, peer: str) -> None:
        directory, self.output = scenario.directory / name, scenario.output
        directory.mkdir()
        self.path = directory / "record.json"
        config, server = config_of(settings(name=name, peer=peer, tolerance=1)), FakeNode(name)
        self.engine = Engine(
            config, StateRecord(), boot="boot-1", session=7, secret=b"secret", store=self.save, now=0.0
        )
        self.event_log = EventLog(self.write_log, self.hook, clock=scenario.clock, wall=scenario.clock)
        self.scheduler = Scheduler(server, lambda: None, scenario.clock, Flag(directory, "power_owed"))
        self.handlers = Handlers(
            config,
            self.engine,
            pause=Flag(directory, "paused"),
            scheduler=self.scheduler,
            event_log=self.event_log,
            collector=server,
            transport=Transport(config.listen, config.peers),
            clock=scenario.clock,
        )

    def save(self, changed: Any) -> None:
        store_record(self.path, changed, "")
        self.output["state_files"].append(self.path.read_text(encoding="utf-8"))

    def write_log(self, level: int, line: str) -> None:
        self.output["log_lines"].append(f"<{level}>{line.partition(' text=')[0]}")

    def hook(self, event: dict[str, Any]) -> None:
        self.output["hook_events"].append(_without_prose(event))

    def call(self, verb: str, **arguments: Any) -> None:
        response = {**self.handlers.read_verbs(), **self.handlers.write_verbs()}[verb]({"verb": verb, **arguments})
        self.output["responses"].append(f"{verb} {_without_prose(response)}")


class _Scenario:
    def __init__(self, directory: Path, delivered: Sequence[str]) -> None:
        self.directory, self.now, self.delivered = directory, 0.0, iter(delivered)
        self.output: dict[str, list[str]] = {kind: [] for kind in KINDS}
        self.n1, self.n2 = _Node(self, "n1", "n2"), _Node(self, "n2", "n1")

    def clock(self) -> float:
        return self.now

    def run(self, ticks: int, first: Snapshot | None, second: Snapshot | None) -> None:
        """Run both agents; one without a view is down."""
        for _tick in range(ticks):
            self.now += 0.5
            for node, other, snapshot in ((self.n1, self.n2, first), (self.n2, self.n1, second)):
                if snapshot is not None:
                    node.event_log.decided(node.engine.tick(snapshot, self.now), node.engine.observation)
                    datagram = node.engine.message(self.now)
                    self.output["datagrams"].append(datagram.decode())
                    other.engine.receive(next(self.delivered).encode(), self.now)
        self.n1.call("status")


def record_formats(directory: Path, delivered: Sequence[str]) -> dict[str, list[str]]:
    """Run a deploy, a switchover, a pause and a failover, and return the output by kind.

    :param delivered: the datagrams that arrive in place of those that were sent.
    """
    scenario = _Scenario(directory, delivered)
    n1, n2 = scenario.n1, scenario.n2
    scenario.run(2, _DOWN, _DOWN)
    n1.call("init")
    scenario.run(2, replace(_PRIMARY, streaming=False, sync_active=False, caught_up=False), _DOWN)
    n2.call("join")
    scenario.run(4, _PRIMARY, _STANDBY)
    n1.call("write")
    scenario.run(1, replace(_PRIMARY, requested="switchover"), _STANDBY)
    stopped = replace(_DOWN, clean=True, received=800)
    scenario.run(3, stopped, _STANDBY)
    scenario.run(4, _STANDBY, _PRIMARY)
    n2.call("pause")
    scenario.run(2, _STANDBY, replace(_PRIMARY, paused=True, healthy=False, slow=True, clients_reachable=False))
    n2.call("resume")
    scenario.run(2, _STANDBY, _PRIMARY)
    lost = replace(_STANDBY, streaming=False, witness=Witness.GONE)
    scenario.run(6, replace(lost, answers=True), None)
    scenario.run(2, replace(lost, fenced=FenceStatus.OFF), None)
    n1.handlers.action_finished(ActionResult(Action.FENCE, 1.5, "", FenceStatus.FAILED))
    n1.handlers.action_finished(ActionResult(Action.PROMOTE, 0.25))
    scenario.run(2, replace(_DOWN, clients_reachable=False, healthy=False, slow=True, witness=Witness.SILENT), None)
    scenario.run(1, replace(_PRIMARY, clients_reachable=False, healthy=False, slow=True, witness=Witness.SILENT), None)
    n1.call("failover", seen_off=True)
    n1.call("cancel")
    n1.call("events", since=n1.event_log.number - 4)
    return scenario.output
