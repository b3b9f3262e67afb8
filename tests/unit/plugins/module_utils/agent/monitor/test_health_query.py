# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interpretation of the health query's result."""

import functools
import threading
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Postgres
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor import health_query
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.health_query import (
    STALL_SECONDS,
    Progress,
    of_standby,
    standby_names,
    sync_active,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.poll import Row, WalSender
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Postmaster
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.sync_proof import SyncProof, SyncProofHolder

HERE, LATER = Postmaster(100, 5000), Postmaster(100, 9000)
NAMES = standby_names("n2")
PROOF = SyncProof(HERE, NAMES, 1000)


of_primary = functools.partial(health_query.of_primary, peer="N2")


def primary(names=NAMES, position=1500, peer_state="streaming", peer_sync="sync", peer_flush=1500) -> Row:
    senders = {"n2": WalSender(1, peer_flush, peer_state, peer_sync)} if peer_state else {}
    return Row(False, names, True, position, senders=senders)


@pytest.mark.parametrize(
    ("names", "postmaster", "proof", "expected"),
    [
        (NAMES, HERE, PROOF, True),
        (NAMES, HERE, None, None),
        # PostgreSQL was restarted since, even though it has the same PID.
        (NAMES, LATER, PROOF, None),
        # The setting was changed externally.
        ('"n3"', HERE, PROOF, None),
        ("*", HERE, PROOF, None),
        ("", HERE, PROOF, False),
        ("", HERE, None, False),
    ],
)
def test_the_sync_proof_is_valid_for_one_postmaster_and_one_setting(
    names: str, postmaster: Postmaster, proof: SyncProof | None, expected: bool | None
) -> None:
    assert sync_active(primary(names=names), postmaster, proof) is expected


@pytest.mark.parametrize(
    ("changes", "proof", "caught_up"),
    [
        ({}, PROOF, True),
        ({"peer_sync": "quorum"}, PROOF, True),
        ({"peer_flush": 1000}, PROOF, True),
        ({"peer_flush": 999}, PROOF, False),
        ({"peer_flush": None}, PROOF, False),
        ({"peer_sync": "async"}, PROOF, False),
        ({"peer_sync": "potential"}, PROOF, False),
        ({"peer_state": "catchup"}, PROOF, False),
        ({"peer_state": None, "peer_sync": None, "peer_flush": None}, PROOF, False),
        ({}, None, False),
    ],
)
def test_when_a_standby_has_caught_up(changes: dict[str, Any], proof: SyncProof | None, caught_up: bool) -> None:
    progress = Progress()
    of_primary(primary(position=500), HERE, proof, progress, 0.0)
    assert of_primary(primary(**changes), HERE, proof, progress, 0.0).caught_up is caught_up


def test_a_returning_standby_also_needs_the_commits_cancelled_meanwhile() -> None:
    progress = Progress()

    def has_all(**changes: Any) -> bool:
        return of_primary(primary(**changes), HERE, PROOF, progress, 0.0).caught_up

    assert has_all()
    assert not has_all(peer_state=None, peer_flush=None)
    assert not has_all(position=2000, peer_flush=1999)
    assert has_all(position=3000, peer_flush=2000)


def test_a_connected_standby_without_progress_is_not_streaming() -> None:
    progress = Progress()
    behind = primary(peer_flush=1200)
    assert of_primary(behind, HERE, None, progress, 10.0).streaming
    assert of_primary(behind, HERE, None, progress, 10.0 + STALL_SECONDS).streaming
    assert not of_primary(behind, HERE, None, progress, 10.1 + STALL_SECONDS).streaming
    assert of_primary(primary(peer_flush=1300), HERE, None, progress, 20.0).streaming


def test_an_idle_standby_with_all_wal_is_streaming() -> None:
    progress = Progress()
    assert of_primary(primary(), HERE, None, progress, 0.0).streaming
    assert of_primary(primary(), HERE, None, progress, 1000.0).streaming


def test_replication_lag() -> None:
    assert of_primary(primary(peer_flush=1200), HERE, None, Progress(), 0.0).behind == 300
    assert of_primary(primary(peer_flush=None), HERE, None, Progress(), 0.0).behind is None
    assert of_standby(Row(True, "", False, 450, 500), Progress(), 0.0).behind == 50


def test_a_standby_is_streaming_while_messages_arrive() -> None:
    progress = Progress()
    row = Row(True, "", False, 500, streaming=True, arrived="10:00:00")
    assert of_standby(row, progress, 0.0).streaming
    assert not of_standby(row, progress, STALL_SECONDS + 0.1).streaming
    # A keepalive without WAL counts too.
    keepalive = Row(True, "", False, 500, streaming=True, arrived="10:00:04")
    assert of_standby(keepalive, progress, STALL_SECONDS + 0.2).streaming


def test_a_wal_receiver_that_only_runs_is_not_streaming() -> None:
    local = of_standby(Row(True, "", False, 500, receiver=1, arrived="10:00:00"), Progress(), 0.0)
    assert (local.postgres, local.streaming, local.received) == (Postgres.STANDBY, False, 500)


def test_the_proof_of_a_preempted_action_is_ignored() -> None:
    kept, preempted = SyncProofHolder(), threading.Event()
    preempted.set()
    kept.proven(PROOF, preempted)
    assert kept.proof is None
