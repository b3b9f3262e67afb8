# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fake node for the agent's monitor and executor: its sessions, processes and commands."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions import postgres as server
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Decision,
    Observation,
    Postgres,
    Role,
    StateRecord,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Postmaster


class DriverError(Exception):
    """The part of a driver exception that the agent reads."""

    def __init__(self, code: str | None) -> None:
        super().__init__(code)
        self.pgcode = code


def refusal(code: str | None, said: str = "refused") -> PghaError:
    """Return an error that the server sent."""
    error = PghaError("A PostgreSQL connection or query failed.", said=said)
    error.__cause__ = DriverError(code)
    return error


def silence() -> PghaError:
    """Return a timeout error."""
    return PghaError("PostgreSQL does not respond.", said="no response within 2 seconds")


class FakeSession:
    """Answers statements through a function."""

    def __init__(self, answer: Callable[[str, tuple[Any, ...]], Any]) -> None:
        self._answer = answer
        self.closed = False

    def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5) -> list[Any]:
        """Return the function's result."""
        found = self._answer(statement, values)
        if isinstance(found, Exception):
            raise found
        return list(found)

    def has_pending_input(self) -> bool:
        return False

    def close(self) -> None:
        """Mark the session as closed."""
        self.closed = True


class FakeProcesses:
    """Returns scripted processes; the last value of each list repeats."""

    def __init__(self, *postmasters: Postmaster | None, left: Sequence[list[int]] = ([],)) -> None:
        self.postmasters, self.left = list(postmasters), list(left)

    def identify(self) -> Postmaster | None:
        """Return the next one."""
        return self.postmasters.pop(0) if len(self.postmasters) > 1 else self.postmasters[0]

    def all(self) -> list[int]:
        """Return the next ones."""
        return self.left.pop(0) if len(self.left) > 1 else self.left[0]


@dataclass
class FakeRunner:
    """Records commands. The result is looked up by the command's suffix, and defaults to success."""

    answers: dict[str, Completed | PghaError] = field(default_factory=dict)
    ran: list[str] = field(default_factory=list)
    then: Callable[[str], None] = lambda command: None

    def __call__(
        self,
        argv: Sequence[str],
        *,
        timeout: float,
        stdin: str | None = None,
        env: Mapping[str, str] | None = None,
    ) -> Completed:
        command = " ".join(argv)
        self.ran.append(command)
        self.then(command)
        found = next((answer for end, answer in self.answers.items() if command.endswith(end)), None)
        if isinstance(found, PghaError):
            raise found
        return found or Completed(0, "", "")


INSTANCE = Instance("/var/lib/postgresql/15/main", unit="postgresql@15-main.service")


@dataclass(frozen=True)
class Settings:
    """The part of the configuration that the monitor and the executor read."""

    name: str = "n1"
    peer: str = "n2"
    strict: bool = False
    fencing: bool = True
    peer_slot: str = "pgha_n2"
    state_directory: str = "/nonexistent"
    instance: Instance = INSTANCE
    uses_vrrp: bool = False
    peers: tuple[tuple[str, int], ...] = (("10.0.0.12", 5480), ("10.1.0.12", 5480))
    ping_targets: tuple[str, ...] = ("10.0.0.1", "10.0.0.2")
    relay: tuple[str, int] | None = ("10.0.0.19", 5433)
    addresses: tuple[Any, ...] = ()
    client_interface_address: str = "10.0.0.11"
    run_directory: str = "/run/pgha-agent"


def use_fake_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Advance time only while an action sleeps, so that a busy machine causes no timeout."""
    now = [0.0]

    def wait(_effect: server.PostgresAction, seconds: float) -> None:
        now[0] += seconds

    monkeypatch.setattr(server, "time", SimpleNamespace(monotonic=lambda: now[0]))
    monkeypatch.setattr(server.PostgresAction, "_sleep", wait)


def observed(postgres: Postgres = Postgres.PRIMARY, role: Role = Role.PRIMARY, **changes: Any) -> Observation:
    """Return an observation of a healthy node."""
    record = changes.pop("record", StateRecord(3, role, "b"))
    return Observation(strict=False, fencing=True, boot="b", record=record, postgres=postgres, **changes)


def decided(action: Action) -> Decision:
    """Return a decision to do something."""
    return Decision(action, "test", "requested by a test")
