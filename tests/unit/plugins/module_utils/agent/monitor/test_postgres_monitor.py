# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL monitor: from processes and query results to a state."""

import json
import os
from dataclasses import astuple
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Postgres
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor import postgres_monitor as subject
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.health_query import standby_names
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.postgres_monitor import (
    CONTROL_DATA_SECONDS,
    ENDING_SECONDS,
    PERIOD_SECONDS,
    RETRY_SECONDS,
    STALE_SECONDS,
    PostgresMonitor,
    of_control,
    of_startup_response,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.ping import StartupResponse
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.poll import STATE, Row
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Postmaster
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.slots import SLOT
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.sync_proof import SyncProof, SyncProofHolder

from tests.support.fakes.server import FakeProcesses, FakeRunner, FakeSession, Settings, refusal, silence

# No process has this PID.
POSTMASTER = Postmaster(2**22 + 1, 5000)
PRIMARY = astuple(Row(False, "", True, 1500))
STANDBY = astuple(Row(True, "", False, 1400, streaming=True))
STOPPED = {"running": False, "state": "shut down", "clean": True, "timeline": 1, "checkpoint": 900}


class Harness:
    """A monitor of a fake PostgreSQL with scripted responses."""

    def __init__(self, processes: FakeProcesses, *answers: Any, control: Any = None) -> None:
        self.answers, self.now, self.woken = list(answers), 100.0, 0
        self.runner = FakeRunner({"pgha-agent-hand control": Completed(0, json.dumps(control or STOPPED), "")})
        self.sync_proof, self.said = SyncProofHolder(), []
        self.monitor = PostgresMonitor(
            Settings(),
            ("n1", "n2"),
            processes,  # type: ignore[arg-type]
            self.sync_proof,
            runner=self.runner,
            connect=self.connect,
            wake=self.wake,
            clock=lambda: self.now,
        )

    def connect(self, database: str = "postgres", options: str = "") -> FakeSession:
        if self.answers and isinstance(self.answers[0], ConnectionError):
            raise self.answers.pop(0).__cause__
        return FakeSession(self.answer)

    def answer(self, statement: str, values: tuple[Any, ...]) -> Any:
        if statement != STATE:
            self.said.append((statement, values))
            return []
        found = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        return found if isinstance(found, Exception) else [found]

    def wake(self) -> None:
        self.woken += 1


def no_connection(error: Exception) -> ConnectionError:
    failed = ConnectionError()
    failed.__cause__ = error
    return failed


def test_the_state_before_the_first_poll_is_starting() -> None:
    local = Harness(FakeProcesses(POSTMASTER), PRIMARY).monitor.local
    # An unknown state must not look like one that has to be stopped.
    assert local.postgres is Postgres.STARTING


def test_a_first_poll_that_hangs_becomes_unknown() -> None:
    harness = Harness(FakeProcesses(POSTMASTER), PRIMARY)
    harness.now += STALE_SECONDS + 0.1
    assert harness.monitor.local.postgres is Postgres.UNKNOWN


def test_a_primary_and_a_standby() -> None:
    for row, postgres, received in ((PRIMARY, Postgres.PRIMARY, 1500), (STANDBY, Postgres.STANDBY, 1400)):
        harness = Harness(FakeProcesses(POSTMASTER), row)
        assert harness.monitor.run_once() == PERIOD_SECONDS
        assert (harness.monitor.local.postgres, harness.monitor.local.received) == (postgres, received)
        assert harness.monitor.local.healthy


def test_a_state_change_wakes_the_loop_and_wal_progress_does_not() -> None:
    harness = Harness(FakeProcesses(POSTMASTER), PRIMARY, (*PRIMARY[:3], 1600, *PRIMARY[4:]), STANDBY)
    for _number in range(3):
        harness.monitor.run_once()
    assert harness.woken == 3, "for the postmaster, the primary and the standby"


def test_synchronous_replication_is_active_only_with_a_proof() -> None:
    harness = Harness(
        FakeProcesses(POSTMASTER), (False, standby_names("n2"), *PRIMARY[2:-1], {"n2": (1, 1500, "streaming", "sync")})
    )
    harness.monitor.run_once()
    assert _waits(harness) == (None, False)
    harness.sync_proof.proven(SyncProof(POSTMASTER, standby_names("n2"), 1000))
    harness.monitor.run_once()
    assert _waits(harness) == (True, True)
    harness.sync_proof.forget()
    assert _waits(harness) == (None, False), "the poll predates turning synchronous replication off"


def _waits(harness: Harness) -> tuple[bool | None, bool]:
    return harness.monitor.local.sync_active, harness.monitor.local.caught_up


def test_a_closed_session_is_reopened_immediately() -> None:
    harness = Harness(FakeProcesses(POSTMASTER), PRIMARY, refusal("57P01"), PRIMARY)
    harness.monitor.run_once()
    harness.monitor.run_once()
    assert harness.monitor.local.postgres is Postgres.PRIMARY


@pytest.mark.parametrize(
    ("response", "postgres", "healthy"),
    [
        (StartupResponse.STARTING, Postgres.STARTING, True),
        (StartupResponse.ABSENT, Postgres.STARTING, True),
        (StartupResponse.SILENT, Postgres.UNKNOWN, False),
        (StartupResponse.REFUSED, Postgres.UNKNOWN, False),
        (StartupResponse.READY, Postgres.UNKNOWN, False),
    ],
)
def test_the_state_of_a_server_that_refuses_a_session(
    monkeypatch: pytest.MonkeyPatch, response: StartupResponse, postgres: Postgres, healthy: bool
) -> None:
    monkeypatch.setattr(subject, "ping_socket", lambda *_words: response)
    harness = Harness(FakeProcesses(POSTMASTER), no_connection(refusal(None)), PRIMARY)
    harness.monitor.run_once()
    assert (harness.monitor.local.postgres, harness.monitor.local.healthy) == (postgres, healthy)
    assert of_startup_response(response, "why").postgres is postgres


@pytest.mark.parametrize(
    ("response", "stalled_for"),
    [(StartupResponse.FULL, 0), (StartupResponse.REFUSED, 0), (StartupResponse.SILENT, None)],
)
def test_only_silence_counts_towards_a_hang(response: StartupResponse, stalled_for: float | None) -> None:
    local = of_startup_response(response, "why")
    assert (local.postgres, local.late, local.stalled_for) == (Postgres.UNKNOWN, True, stalled_for)


@pytest.mark.parametrize("row", [PRIMARY, STANDBY])
def test_a_poll_is_late_only_while_the_postmaster_lives(monkeypatch: pytest.MonkeyPatch, row: tuple[Any, ...]) -> None:
    monkeypatch.setattr(subject, "ping_socket", lambda *_words: StartupResponse.SILENT)
    processes = FakeProcesses(left=[[101]])
    harness, seen = Harness(processes, row, silence()), []
    for processes.postmasters in ([POSTMASTER], [POSTMASTER], [None]):
        harness.monitor.run_once()
        for age in (0, STALE_SECONDS + 1):
            harness.now += age
            seen.append((harness.monitor.local.late, harness.monitor.local.was_standby))
    assert seen == [(False, False), *[(True, row is STANDBY)] * 3, *[(False, False)] * 2]


def test_a_server_that_hangs_is_not_queried_twice(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(subject, "ping_socket", lambda *_words: StartupResponse.SILENT)
    harness = Harness(FakeProcesses(POSTMASTER), PRIMARY, silence(), PRIMARY)
    harness.monitor.run_once()
    harness.monitor.run_once()
    assert harness.monitor.local.postgres is Postgres.UNKNOWN
    assert harness.answers == [PRIMARY]


def test_a_server_is_stopped_only_when_every_process_has_exited() -> None:
    processes = FakeProcesses(POSTMASTER, None, left=[*[[101]] * 401, []])
    harness = Harness(processes, PRIMARY)
    assert harness.monitor.run_once() == PERIOD_SECONDS
    assert harness.monitor.run_once() == ENDING_SECONDS
    assert sum(harness.monitor.run_once() for _poll in range(400)) > 60, "processes that stay cost a core"
    assert harness.monitor.local.postgres is Postgres.UNKNOWN
    assert harness.runner.ran == []
    assert harness.monitor.run_once() == PERIOD_SECONDS
    local = harness.monitor.local
    assert (local.postgres, local.clean, local.received) == (Postgres.STOPPED, True, 900)


def test_the_control_data_of_a_stopped_server_is_reread_periodically() -> None:
    harness = Harness(FakeProcesses(None))
    harness.monitor.run_once()
    harness.now += CONTROL_DATA_SECONDS - 1
    harness.monitor.run_once()
    assert len(harness.runner.ran) == 1
    harness.now += 1
    harness.monitor.run_once()
    assert len(harness.runner.ran) == 2


def test_a_process_that_only_the_helper_sees_counts() -> None:
    harness = Harness(FakeProcesses(None), control={**STOPPED, "running": True})
    assert harness.monitor.run_once() == RETRY_SECONDS
    assert (harness.monitor.local.postgres, harness.monitor.local.healthy) == (Postgres.UNKNOWN, False)
    harness.monitor.run_once()
    assert len(harness.runner.ran) == 2


@pytest.mark.parametrize("answer", [Completed(1, "", "sudo: a password is required"), Completed(0, "{}", "")])
def test_a_server_is_not_stopped_if_the_helper_fails(answer: Completed) -> None:
    harness = Harness(FakeProcesses(None))
    harness.runner.answers = {"control": answer}
    assert harness.monitor.run_once() == RETRY_SECONDS
    assert harness.monitor.local.postgres is Postgres.UNKNOWN


def test_a_poll_that_hangs_makes_the_state_unknown() -> None:
    harness = Harness(FakeProcesses(POSTMASTER), PRIMARY)
    harness.monitor.run_once()
    harness.now += STALE_SECONDS
    assert harness.monitor.local.postgres is Postgres.PRIMARY
    harness.now += 0.1
    assert (harness.monitor.local.postgres, harness.monitor.local.healthy) == (Postgres.UNKNOWN, False)


def test_a_crash_is_not_a_clean_shutdown() -> None:
    local = of_control(json.dumps({**STOPPED, "clean": False}))
    assert (local.postgres, local.clean, local.received) == (Postgres.STOPPED, False, 900)


def test_a_live_postmaster_is_not_searched_for_again() -> None:
    living, other = Postmaster(os.getpid(), 1), Postmaster(2**22 + 2, 1)
    harness = Harness(FakeProcesses(living, living, other), PRIMARY)
    for _poll in range(3):
        harness.monitor.run_once()
    assert harness.monitor._exit_watcher.followed == living


def test_a_reused_pid_is_not_watched() -> None:
    harness = Harness(FakeProcesses(Postmaster(os.getpid(), 1), Postmaster(os.getpid(), 2), None), PRIMARY)
    harness.monitor.run_once()
    assert harness.monitor._exit_watcher.handles() == []
    harness.monitor.run_once()
    assert harness.monitor.local.postgres is Postgres.STOPPED


def test_the_slot_of_a_running_standby_is_created_again() -> None:
    harness = Harness(FakeProcesses(POSTMASTER), PRIMARY, PRIMARY, (*PRIMARY[:-2], ["pgha_n2"], {}))
    for harness.monitor.peer_is_standby in (False, True, True):
        harness.monitor.run_once()
    assert harness.said[1:] == [(SLOT, ("pgha_n2", "pgha_n2"))]
