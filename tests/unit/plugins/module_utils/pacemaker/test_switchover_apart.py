# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A switchover in the middle of which the servers lose each other, or one of them its power (S1)."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import switchover, switchover_steps
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.switchover import APPLICATION, INFORMED
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.pacemaker.test_switchover import (
    SHUTDOWN,
    STANDBY_STATE,
    Cluster,
    Session,
    meet,
    terms,
    watching,
)

__all__ = ["terms"]


def test_no_promotion_before_the_old_primary_has_the_cib_update(
    terms: switchover.Terms, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Corosync's packets are lost and PostgreSQL's are not, so the CIB update never reaches the other node."""

    class Uninformed(Session):
        def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5) -> list[Any]:
            if values == (INFORMED,):
                return [(False,)]
            return super().ask(statement, values, seconds=seconds)

    monkeypatch.setattr(switchover, "PROOF_SECONDS", 0.5)
    local = Uninformed(watching(streams=3))
    meet(monkeypatch, local, Session({}))
    cluster = Cluster("LATEST")
    cluster.printed = SHUTDOWN
    with pytest.raises(PghaError, match="has confirmed its demotion"):
        switchover.take(terms, cluster)
    assert not [statement for statement in local.asked if "pg_promote" in statement]


@pytest.mark.parametrize("record", ["LATEST", "DISCONNECT"])
def test_the_old_primary_reports_whether_its_cib_has_the_update(
    terms: switchover.Terms, monkeypatch: pytest.MonkeyPatch, record: str
) -> None:
    told: list[Any] = []

    class Peer(Session):
        def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5) -> list[Any]:
            told.extend(values)
            return [(len(told) < 2,)]

    local = Session({"FROM (VALUES (%s))": lambda: STANDBY_STATE, "client_addr IS NOT NULL": lambda: (True,)})
    meet(monkeypatch, local, Peer({}))
    pids = [4711]
    monkeypatch.setattr(pgdata, "postmaster_pid", lambda _directory: pids.pop() if pids else None)
    monkeypatch.setattr("os.kill", lambda *_given: None)
    monkeypatch.setattr(switchover_steps.Window, "is_open", lambda _window: False)
    switchover.give(terms, Cluster(record))
    assert told == 2 * [APPLICATION if record == "LATEST" else INFORMED]


@pytest.mark.parametrize("members", [("pm-t1", "pm-t2"), ("pm-t2",)])
def test_a_standby_ends_maintenance_mode_if_its_primary_is_dead(
    terms: switchover.Terms, monkeypatch: pytest.MonkeyPatch, members: tuple[str, ...]
) -> None:
    """Otherwise failover waits until the window expires. A primary that is alive may still have to stop."""
    monkeypatch.setattr(switchover, "PROOF_SECONDS", 0.2)
    meet(monkeypatch, Session(watching(streams=3)), Session({}))
    cluster = Cluster("LATEST")
    cluster.members = members
    with pytest.raises(PghaError, match="Not promoted"):
        switchover.take(terms, cluster)
    assert bool(cluster.ran("crm_resource")) is (len(members) == 1)
