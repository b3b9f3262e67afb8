# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which write probe errors make PostgreSQL unhealthy, and which concern only the probe."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.write_probe import (
    INTERVAL_SECONDS,
    OPTIONS,
    PROBE_QUERY,
    WriteProbe,
    WriteResult,
    of_error,
    of_rows,
)

from tests.support.fakes.server import FakeSession, refusal, silence


@pytest.mark.parametrize(
    ("rows", "works"),
    [
        ([], True),
        ([("extra", "53100", "no space left")], False),
        ([("extra", "58030", "input/output error")], False),
        # PostgreSQL's SQLSTATE for a read-only file system.
        ([("extra", "42501", "read-only file system")], False),
        ([("extra", "55P03", "lock timeout")], True),
        ([("extra", "53200", "out of shared memory")], True),
        ([("extra", "54000", "database is not accepting commands to avoid wraparound data loss")], True),
        ([("extra", "55P03", "lock timeout"), ("pg_default", "58030", "input/output error")], False),
    ],
)
def test_one_dead_tablespace_makes_the_server_unhealthy(rows: list[tuple[str, str, str]], works: bool) -> None:
    result = of_rows(rows)
    assert result.works is works
    assert not works or not rows or rows[0][2] in result.message


@pytest.mark.parametrize("before", [True, False])
@pytest.mark.parametrize("code", ["53100", "58030", "58P01", "XX001"])
def test_a_disk_error_makes_the_server_unhealthy(code: str, before: bool) -> None:
    assert not of_error(refusal(code), WriteResult(before)).works


@pytest.mark.parametrize("before", [True, False])
@pytest.mark.parametrize("code", [None, "3D000", "42501", "42883", "53200", "53300", "55P03", "57P01", "25006"])
def test_any_other_error_leaves_the_health_unchanged(code: str | None, before: bool) -> None:
    result = of_error(refusal(code), WriteResult(before))
    assert (result.works, result.answered) == (before, True)


@pytest.mark.parametrize("stall", range(30, 600, 19))
def test_the_end_of_a_long_stall_is_noticed_at_once_and_few_backends_are_left(stall):
    now, timeouts = [0.0], []

    def connect(options, patience):
        if now[0] + patience < stall:
            now[0] += patience
            timeouts.append(patience)
            raise silence()
        now[0] = max(now[0], stall)
        return FakeSession(lambda _statement, _values: [])

    probe = WriteProbe((PROBE_QUERY, ()), connect, lambda: True, lambda: None, slow_seconds=15, clock=lambda: now[0])
    pause = probe.worker.step()
    while not probe.last.works:
        now[0] += pause
        pause = probe.worker.step()
    assert stall <= now[0] <= stall + INTERVAL_SECONDS
    assert len(timeouts) < 12


def test_the_probe_does_not_wait_for_the_standby() -> None:
    assert "-c synchronous_commit=local" in OPTIONS


class Harness:
    """A write probe whose sessions give scripted responses."""

    def __init__(self, *answers: Any, connections: list[Any] | None = None) -> None:
        self.answers, self.connections, self.changes, self.primary = list(answers), connections or [], 0, True
        self.now = 0.0
        self.opened: list[FakeSession] = []
        self.probe = WriteProbe(
            (PROBE_QUERY, ("n1",)),
            self.connect,
            lambda: self.primary,
            self.changed,
            slow_seconds=30,
            clock=lambda: self.now,
        )

    def connect(self, options: str, patience: float) -> FakeSession:
        assert options == OPTIONS
        refused = self.connections.pop(0) if self.connections else None
        if refused is not None:
            raise refused
        self.opened.append(FakeSession(lambda statement, values: self.answers.pop(0) if self.answers else []))
        return self.opened[-1]

    def changed(self) -> None:
        self.changes += 1


def test_each_health_change_is_reported_once() -> None:
    harness = Harness([], refusal("58030"), silence(), [], [])
    assert [harness.probe.run_once().works for _number in range(5)] == [True, False, False, True, True]
    assert harness.changes == 2


def test_a_session_that_failed_is_not_used_again() -> None:
    harness = Harness(refusal("57P01"), [])
    harness.probe.run_once()
    harness.probe.run_once()
    assert [session.closed for session in harness.opened] == [True, False]


def _works_after(harness, probes):
    for _probe in range(probes):
        harness.probe.run_once()
        harness.now += 5
    return harness.probe.last.works


def test_a_refused_connection_does_not_restore_the_health():
    assert not _works_after(Harness(silence(), connections=[None, refusal(None, "too many clients")]), 2)


def test_a_hanging_postmaster_is_detected_although_the_old_session_works_and_wal_advances():
    harness = Harness(connections=[None, silence(), silence()])
    assert not _works_after(harness, 2)
    harness.probe.note_flushed(1)
    assert harness.probe.last == WriteResult(False, "PostgreSQL accepts no new connection", stalled_for=5)


def test_a_connection_that_is_slow_is_no_hang():
    assert _works_after(Harness(connections=[None, silence(), None]), 2)


def test_a_late_commit_is_only_slow_while_wal_advances():
    harness = Harness(silence())
    assert not _works_after(harness, 1)
    harness.probe.note_flushed(1)
    assert harness.probe.last.works


def test_the_old_session_is_used_when_no_connection_slot_is_free():
    harness = Harness(connections=[None, refusal(None, "too many clients")])
    assert _works_after(harness, 2) and len(harness.opened) == 1


def test_a_standby_is_not_probed_and_is_healthy() -> None:
    harness = Harness(refusal("58030"), [])
    assert not harness.probe.run_once().works
    harness.primary = False
    assert harness.probe.run_once().works
    assert harness.changes == 2


def test_a_client_side_error_is_reported() -> None:
    harness = Harness(PghaError("The Python library psycopg2 is not installed on the server."))
    assert "psycopg2" in harness.probe.run_once().message


def test_a_hanging_write_is_slow_until_it_returns() -> None:
    now, seen = [0.0], []

    def hangs(_statement: str, _values: Any) -> list[Any]:
        for moment in (2.0, 3.0):
            now[0] = moment
            seen.append((probe.last.works, probe.last.slow))
        return []

    probe = WriteProbe(
        (PROBE_QUERY, ("n1",)),
        lambda **_where: FakeSession(hangs),
        lambda: True,
        lambda: None,
        slow_seconds=30,
        clock=lambda: now[0],
    )
    assert probe.run_once().works
    assert seen == [(True, False), (False, True)]
    assert probe.last.works
