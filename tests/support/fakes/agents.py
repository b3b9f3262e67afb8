# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two agents in one process, with real sockets, engines and files. Only PostgreSQL is fake."""

import contextlib
import json
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import config_of
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control.client import RefusedError, ask
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Decision,
    FenceStatus,
    Observation,
    Postgres,
    Snapshot,
    Witness,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.daemon import build
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.loop import Service

SECRET = "a secret of more than 32 characters"
SECONDS = 10.0
SHUTDOWN_CHECKPOINT_BYTES = 100
INSTANCE = {
    "data_directory": "/var/lib/postgresql/15/main",
    "bin_directory": "/usr/lib/postgresql/15/bin",
    "config_directory": "/etc/postgresql/15/main",
    "socket_directory": "/var/run/postgresql",
    "port": 5432,
    "unit": "postgresql@15-main.service",
    "pid_file": "/var/run/postgresql/15-main.pid",
}
STATUS: dict[str, Any] = {
    "name": "n1",
    "peer": "n2",
    "stack": "keepalived",
    "strict": False,
    "fencing": True,
    "lag_limit_bytes": 1000,
    "role": "primary",
    "reign": 3,
    "offered": False,
    "yielded": False,
    "postgres": "primary",
    "healthy": True,
    "reach": True,
    "write": True,
    "lag_bytes": 10,
    "follows": True,
    "redundant": True,
    "arbiter": "alive",
    "fenced": "not asked",
    "fence_device": "ok",
    "peer_state": {
        "fresh": True,
        "silent_for": 0.1,
        "heard": {"role": "standby", "reign": 3, "postgres": "standby", "eligible": True},
    },
    "decision": {
        "action": "nothing",
        "reason": "redundant",
        "text": "all is well",
        "proof": None,
        "for_seconds": 5,
    },
    "paused": False,
    "wanted": "",
    "running": [],
    "error": "",
    "missing_addresses": [],
    "looked_ago": 0.1,
    "at": 100.0,
    "event": 7,
}
"""The status of a primary in a redundant cluster."""


def settings(**changes: Any) -> dict[str, Any]:
    """Return a complete ``agent.json`` with some values changed."""
    return {
        "name": "n1",
        "peer": "n2",
        "listen": [["10.0.0.11", 5480], ["10.1.0.11", 5480]],
        "peers": [["10.0.0.12", 5480], ["10.1.0.12", 5480]],
        "secret": SECRET,
        "stack": "keepalived",
        "strict": False,
        "fencing": True,
        "instance": INSTANCE,
        "conninfo": "host=10.1.0.12 user=pgha_replication",
        "slot": "pgha_n1",
        "peer_slot": "pgha_n2",
        "relay": None,
        "addresses": [{"ip": "10.0.0.5", "prefix": 24, "kind": "write"}],
        "hooks": {"command": "/bin/true"},
        **changes,
    }


def some_status(**changes: Any) -> dict[str, Any]:
    """Return :data:`STATUS` with some values changed."""
    return {**STATUS, **changes}


def free_port(address: str) -> int:
    """Return an unused UDP port."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with socket.socket(family, socket.SOCK_DGRAM) as opened:
        opened.bind((address, 0))
        return int(opened.getsockname()[1])


def wait_until(condition: Callable[[], bool], what: str) -> None:
    """Poll until the condition holds, and fail on a timeout."""
    deadline = time.monotonic() + SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting until {what}"
        time.sleep(0.005)


@dataclass
class FakeNode:
    """A fake PostgreSQL that serves as the agent's collector, executor and VIP manager."""

    name: str
    postgres: Postgres = Postgres.STOPPED
    other: FakeNode | None = None
    sync_active: bool | None = None
    received: int = 1000
    clean: bool = False
    witness: Witness = Witness.ALIVE
    notices: list[tuple[str, str]] = field(default_factory=list)
    done: list[Action] = field(default_factory=list)
    fenced: FenceStatus = FenceStatus.FAILED
    on: bool = False
    vip_updates: list[Observation] = field(default_factory=list)
    track_files_full: bool = False
    stopped: bool = False
    busy: bool = False
    broken: bool = False
    wake: Callable[[], None] = lambda: None

    def start(self, wake: Callable[[], None]) -> None:
        self.wake = wake

    def collect(self, last: Observation | None) -> Snapshot:
        assert self.other is not None
        pair = {self.postgres, self.other.postgres}
        return Snapshot(
            postgres=self.postgres,
            streaming=pair == {Postgres.PRIMARY, Postgres.STANDBY},
            sync_active=self.sync_active,
            caught_up=self.sync_active is True,
            received=self.received,
            clean=self.clean,
            witness=self.witness,
        )

    def update(self, o: Observation) -> None:
        if self.track_files_full:
            raise OSError("no space left")
        self.vip_updates.append(o)

    def stop(self) -> None:
        self.stopped = True

    def vrrp_changed(self, instance: str, state: str) -> None:
        self.notices.append((instance, state))

    def facts(self) -> dict[str, Any]:
        return {"fence_device": "ok"}

    def close(self) -> None:
        self.wake = lambda: None

    def execute(self, decision: Decision, observation: Observation, preempted: threading.Event) -> None:
        action = decision.action
        self.done.append(action)
        if self.broken and action is Action.START_PRIMARY:
            raise OSError("no space left")
        if action is Action.OFFER:
            self.clean = True
            if self.postgres is Postgres.PRIMARY and self.other is not None:
                # The checkpoint of the shutdown arrives at the standby before the primary is gone.
                self.other.received = self.received + SHUTDOWN_CHECKPOINT_BYTES
        if action in (Action.OFFER, Action.STOP):
            self.postgres, self.sync_active = Postgres.STOPPED, None
        elif action is Action.ENABLE_SYNC:
            self.sync_active = True
        elif action is Action.DISABLE_SYNC:
            self.sync_active = False
        elif action is Action.START_STANDBY:
            self.postgres = Postgres.STANDBY
        else:
            self.postgres, self.sync_active = Postgres.PRIMARY, False

    def checkpoint(self) -> None:
        wait_until(lambda: not self.busy, f"the checkpoint on {self.name} has finished")

    def fence(self, observation: Observation) -> FenceStatus:
        self.done.append(Action.FENCE)
        return self.fenced

    def check_power(self) -> FenceStatus:
        self.done.append(Action.CHECK_POWER)
        return self.fenced

    def power_on(self) -> None:
        self.on = True


@dataclass
class RunningAgent:
    """An agent whose main loop runs in a thread."""

    service: Service
    thread: threading.Thread
    server: FakeNode
    run_directory: str
    listen: tuple[str, int]
    peer_port: int
    lines: list[str]

    def ask(self, verb: str, **more: object) -> dict[str, Any]:
        """Send a request to its control socket."""
        return ask(self.run_directory, verb, **more)

    def status(self) -> dict[str, Any]:
        return self.ask("status")

    def stop(self) -> None:
        """Stop it cleanly, and fail if it does not exit."""
        self.service.stop()
        self.thread.join(SECONDS)
        assert not self.thread.is_alive(), "the agent did not exit"


def start_agent(data: dict[str, Any], server: FakeNode) -> RunningAgent:
    """Start an agent with this content of its configuration file."""
    config = config_of(data)
    for directory in (config.state_directory, config.run_directory):
        Path(directory).mkdir(parents=True, exist_ok=True)
    lines: list[str] = []
    service = build(
        config, collector=server, executor=server, vips=server, write_line=lambda _level, line: lines.append(line)
    )
    thread = threading.Thread(target=service.run, name=config.name, daemon=True)
    thread.start()
    return RunningAgent(service, thread, server, config.run_directory, config.listen[0], config.peers[0][1], lines)


def pair_settings(base: Path, **changes: Any) -> list[dict[str, Any]]:
    """Return the configurations of two agents on loopback addresses."""
    endpoints = [[address, free_port(address)] for address in ("127.0.0.31", "127.0.0.32")]
    own = {"hooks": {}, "tolerance": 1, **changes}
    return [
        settings(
            name=f"n{number + 1}",
            peer=f"n{2 - number}",
            listen=[endpoints[number]],
            peers=[endpoints[1 - number]],
            state_directory=str(base / f"n{number + 1}" / "state"),
            run_directory=str(base / f"n{number + 1}" / "run"),
            **own,
        )
        for number in (0, 1)
    ]


def fake_pair() -> tuple[FakeNode, FakeNode]:
    """Return two fake nodes that replicate to each other."""
    one, two = FakeNode("n1"), FakeNode("n2")
    one.other, two.other = two, one
    return one, two


@contextlib.contextmanager
def agents(base: Path, **changes: Any) -> Iterator[list[RunningAgent]]:
    """Run two agents during the block. The test may change the list; the agents in it are stopped at the end."""
    running: list[RunningAgent] = []
    try:
        for data, server in zip(pair_settings(base, **changes), fake_pair(), strict=True):
            running.append(start_agent(data, server))
        for agent in running:
            wait_until((Path(agent.run_directory) / "control").exists, "its socket exists")
        yield running
    finally:
        for agent in running:
            agent.stop()


def holds(answer: Callable[[], bool]) -> bool:
    """Return the condition, or False if the agent refuses: on a busy machine any heartbeat may be late."""
    with contextlib.suppress(RefusedError):
        return answer()
    return False


def has_status(agent: RunningAgent, **requested: Any) -> bool:
    return holds(lambda: requested.items() <= agent.status().items())


def receives_heartbeats(agent: RunningAgent) -> bool:
    return holds(lambda: bool(agent.status()["peer_state"]["fresh"]))


def await_status(agent: RunningAgent, **requested: Any) -> None:
    wait_until(lambda: has_status(agent, **requested), f"{agent.server.name}: {requested}")


def form_cluster(one: RunningAgent, two: RunningAgent) -> None:
    wait_until(lambda: receives_heartbeats(one) and receives_heartbeats(two), "both receive heartbeats")
    one.ask("init")
    await_status(one, role="primary", write=True)
    wait_until(lambda: (two.status()["peer_state"]["heard"] or {})["role"] == "primary", "n2 knows the primary")
    wait_until(lambda: holds(lambda: two.ask("join") is not None), "n2 joins the primary")
    await_status(one, redundant=True)
    await_status(two, redundant=True, role="standby", eligible=True)


def run_one(path: str) -> None:
    """Run one agent from a configuration file, through ``python -m``, so that its resource use can be measured."""
    data = json.loads(Path(path).read_text(encoding="utf-8"))
    agent = start_agent(data, fake_pair()[0])
    agent.thread.join()


if __name__ == "__main__":
    run_one(sys.argv[1])
