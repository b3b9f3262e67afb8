# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both sides of a switchover: when the old primary may stop, and what proves to the candidate that it has."""

import contextlib
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.switchover import (
    Candidate,
    OldPrimary,
    ends_in_shutdown,
    stop_blocker,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import Lsn
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

COMMIT = (
    "rmgr: Transaction len (rec/tot):     34/    34, tx:        741, lsn: 0/030001A8, prev 0/03000170, "
    "desc: COMMIT 2026-11-21 10:00:00.000000 UTC"
)
SHUTDOWN = (
    "rmgr: XLOG        len (rec/tot):    114/   114, tx:          0, lsn: 0/030001D0, prev 0/030001A8, "
    "desc: CHECKPOINT_SHUTDOWN redo 0/30001D0; tli 1; prev tli 1; fpw true; xid 0:742; oid 16391; multi 1"
)
ONLINE = SHUTDOWN.replace("CHECKPOINT_SHUTDOWN", "CHECKPOINT_ONLINE")
END = Lsn.parse("0/3000248")


@pytest.mark.parametrize(
    ("lines", "ends"),
    [
        ([COMMIT, SHUTDOWN], True),
        ([SHUTDOWN], True),
        ([COMMIT], False),
        ([COMMIT, ONLINE], False),
        ([SHUTDOWN, COMMIT], False),
        ([], False),
        (["pg_waldump: error: could not find a valid record after 0/3000248"], False),
    ],
)
def test_only_a_shutdown_checkpoint_at_the_very_end_is_proof(lines: list[str], ends: bool) -> None:
    assert ends_in_shutdown("\n".join(lines), END) is ends


def test_a_record_beyond_the_received_wal_is_no_proof() -> None:
    assert not ends_in_shutdown(SHUTDOWN, Lsn.parse("0/30001D0"))


@pytest.mark.parametrize(
    ("row", "mode", "expected"),
    [
        ((False, "streaming", "sync", 0, 0), "sync", ""),
        ((False, "streaming", "quorum", 0, 0), "sync", ""),
        ((False, "streaming", "async", 0, 0), "async", ""),
        ((True, "streaming", "sync", 0, 0), "sync", "no longer the primary"),
        ((False, None, None, None, None), "sync", "is not streaming"),
        ((False, "catchup", "sync", 0, 0), "sync", "is not streaming"),
        ((False, "streaming", "potential", 0, 0), "sync", "not a synchronous standby (potential)"),
        ((False, "streaming", "sync", None, 0), "sync", "an unknown number of bytes"),
        ((False, "streaming", "sync", 2**24 + 1, 0), "sync", "16777217 bytes behind"),
        ((False, "streaming", "sync", 0, 2**26 + 1), "sync", "67108865 bytes still to replay"),
    ],
)
def test_when_a_primary_must_not_stop(row: tuple[Any, ...], mode: str, expected: str) -> None:
    text = stop_blocker(row, "n2", mode)
    assert expected in text if expected else text == ""


class FakeSession:
    """A session that returns the given rows in turn, and then repeats the last one."""

    def __init__(self, *answers: Any) -> None:
        self.answers = list(answers)
        self.asked: list[str] = []

    def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5) -> list[Any]:
        self.asked.append(statement)
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if isinstance(answer, PghaError):
            raise answer
        return [answer]

    def close(self) -> None:
        self.asked.append("close")


def candidate(session: FakeSession, printed: str) -> tuple[Candidate, list[list[str]]]:
    ran: list[list[str]] = []

    def runner(
        argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        ran.append(list(argv))
        return Completed(1, printed, "pg_waldump: error: error in WAL record")

    return Candidate(session, Path("/data"), Path("/bin"), runner), ran


def test_the_wal_is_read_from_before_the_last_observed_position() -> None:
    """The last poll of the stream may already have seen the end of the WAL, where no record starts."""
    session = FakeSession(
        ("0/3000100", "0/3000100", True, 1, 2**24),
        ("0/30001D0", "0/30001D0", True, 1, 2**24),
        ("0/3000248", "0/3000248", True, 1, 2**24),
        ("0/3000248", "0/3000248", False, None, 2**24),
    )
    one, ran = candidate(session, SHUTDOWN)
    assert [one.has_shutdown_checkpoint() for _poll in range(4)] == [False, False, False, True]
    segments = ["000000010000000000000003"] * 2
    assert ran == [["/bin/pg_waldump", "--path=/data/pg_wal", "--start=0/30001D0", *segments]]


def test_a_stream_that_was_never_seen_has_not_ended() -> None:
    one, ran = candidate(FakeSession(("0/3000248", "0/3000248", False, None, 2**24)), SHUTDOWN)
    assert not one.stream_has_ended()
    assert not one.has_shutdown_checkpoint()
    assert ran == []


def test_a_stream_that_breaks_without_a_shutdown_is_no_proof() -> None:
    session = FakeSession(("0/3000100", "0/3000100", True, 1, 2**24), ("0/3000248", "0/3000248", False, None, 2**24))
    one, _ran = candidate(session, COMMIT)
    assert not one.has_shutdown_checkpoint()
    assert one.stream_has_ended()
    assert not one.has_shutdown_checkpoint()


def test_an_unresponsive_candidate_does_not_count_as_promoted() -> None:
    """No response counts as no (S3): the old primary waits until the candidate can no longer promote."""
    peer = FakeSession(PghaError("gone"))
    assert not OldPrimary(FakeSession((True,)), peer, "n2", "sync", Path("/data")).standby_is_promoted()


def test_a_primary_whose_standby_has_disconnected_does_not_stop() -> None:
    local = FakeSession((False, None, None, None, None))
    with pytest.raises(PghaError, match="Nothing was stopped: n2 is not streaming from this node"):
        OldPrimary(local, FakeSession((True,)), "n2", "sync", Path("/data")).check()


def test_a_standby_that_does_not_catch_up_blocks_after_the_wait() -> None:
    local = FakeSession((False, "streaming", "sync", 2**25, 0))
    with pytest.raises(PghaError, match="Nothing was stopped: n2 is 33554432 bytes behind"):
        OldPrimary(local, FakeSession((True,)), "n2", "sync", Path("/data")).check(0.5)
    assert len(local.asked) > 1


@pytest.mark.slow_variants
@pytest.mark.parametrize("segments", [2, 1])
def test_the_shutdown_checkpoint_is_found_among_zero_filled_segments(segments: int) -> None:
    """Unless it is given a segment, pg_waldump takes the segment size from any file in the directory."""
    with local_postgres("wal_keep_size = 1GB") as primary, contextlib.ExitStack() as stack:
        standby = primary.standby()
        session = stack.enter_context(contextlib.closing(Session(**standby.login, dbname="postgres")))
        one = Candidate(session, standby.data, standby.bin)
        wait_until(lambda: not one.stream_has_ended() and one.streamed_at > 0, 30, "the standby streams")
        primary.sql("CREATE TABLE t ()", *["SELECT pg_switch_wal()"] * (segments - 1))
        for number in range(0x100, 0x500):
            with (standby.data / "pg_wal" / f"00000001{number:08X}00000000").open("wb") as unused:
                unused.truncate(16 * 1024**2)
        assert not one.has_shutdown_checkpoint()
        primary.stop()
        wait_until(one.has_shutdown_checkpoint, 10, "the shutdown checkpoint is found")
