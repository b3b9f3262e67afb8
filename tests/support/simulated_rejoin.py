# SPDX-License-Identifier: GPL-3.0-or-later
"""The automatic rejoin of a simulated node. The decision is the real one, made from the real status of its agent."""

from __future__ import annotations

from dataclasses import dataclass, field

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.engine import Engine
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Postgres, Role
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime import report
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node import agent_manager
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import plan
from ansible_collections.pgha.cluster.tests.support.simulation import AgentDiedError, InvariantError, Server, World

REWIND_SECONDS = 2.0


@dataclass
class Rejoin:
    """The rejoin service of one node.

    :ivar running: the boot in which an attempt runs, and when it ends. A power cut interrupts it.
    """

    world: World
    server: Server
    ledger: plan.Ledger = field(default_factory=plan.Ledger)
    running: tuple[int, float] | None = None
    state: str = plan.IDLE

    def step(self) -> None:
        """Start or finish an attempt."""
        server, now = self.server, self.world.now
        if server.record.role is not Role.OUT:
            self.ledger, self.running, self.state = plan.Ledger(), None, plan.IDLE
        elif not server.alive or server.engine is None:
            return
        elif self.running is None or self.running[0] != server.boot:
            view, due = plan.decide(self._situation(server.engine), "rewind", self.ledger, now)
            self.state, self.running = view.state, (server.boot, now + REWIND_SECONDS) if due else None
            if due:
                self.ledger = plan.Ledger(self.ledger.attempts + 1, plan.RUNNING, at=now)
        elif now >= self.running[1]:
            outcome = plan.DONE if self._rewind_and_join(server.engine) else plan.FAILED
            self.ledger, self.running = plan.Ledger(self.ledger.attempts, outcome, at=now), None

    def _situation(self, engine: Engine) -> plan.Situation:
        seen = engine.observation
        if seen is None:
            return plan.Situation()
        peer_state = report.of_peer(engine.peer_state, seen, engine.silent_for(self.world.now))
        status = {"name": self.server.name, "peer": self.world.peer(self.server).name, "paused": False, "wanted": ""}
        return agent_manager.situation_of(status | report.of_server(engine.record, seen) | {"peer_state": peer_state})

    def _rewind_and_join(self, engine: Engine) -> bool:
        world, server = self.world, self.server
        peer = world.peer(server)
        source = peer.alive and peer.postgres is Postgres.PRIMARY and world.linked("replication")
        if not source or server.postgres is not Postgres.STOPPED:
            return False
        if discarded := (set(server.log) - set(peer.log)) & (world.acknowledged | world.given_up):
            raise InvariantError(f"{world.now:.2f}: {server.name} discards {len(discarded)} acknowledged commits")
        server.log, server.clean, server.names = list(peer.log), True, False
        try:
            engine.command("join", world.now)
        except PghaError:
            return False
        except AgentDiedError:
            world.stop_agent(server, 0.3)
            return False
        world.events.append(f"{world.now:6.2f} {server.name} (rejoined)")
        return True
