# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults that look harmless: blocked writes, and a standby or ping target that is permanently lost."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.agent_reports import crm_of
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import status
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.agent.control.test_facts import EXPECTED as AGENTS
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.agent.control.test_facts import (
    N1,
    N2,
    PRIMARY,
    STANDBY,
)
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import (
    EXPECTED,
    crm,
    gone,
    mentions,
    node,
    primary,
    standby,
)


def test_unreachable_ping_targets_are_reported_before_they_are_needed() -> None:
    """The cluster looks healthy, but no node would take over."""
    apart = [replace(N1, crm=crm_of({**PRIMARY, "reach": False})), replace(N2, crm=crm_of(STANDBY))]
    report = status(apart, AGENTS)
    assert "none of pgha_ping_targets is reachable from n1" in str(report["problems"])
    assert "pgha_ping_targets" not in str(status([N1, N2], AGENTS)["problems"])


def test_writes_blocked_by_a_lost_standby_give_the_state_waiting() -> None:
    """Even in sync mode the primary drops its synchronous standby only with proof, which may need the operator."""
    view = crm(nodes=[node("n1"), node("n2", online=False, unclean=True)])
    alone = primary("n1", [], crm=view)
    alone = replace(alone, postgres={**alone.postgres, "synchronous_standby_names": '"n2"'})
    report = status([alone, gone("n2")], EXPECTED)
    assert (report["state"], report["redundant"]) == ("waiting", False)
    assert mentions(report, "writes on n1 are blocked")


@pytest.mark.parametrize(
    ("slot", "advised"),
    [("lost", "rebuild_standby.yml -e pgha_target=n2"), ("reserved", "check again in 30 s; or, ")],
)
def test_a_standby_that_is_not_streaming_gets_advice(slot: str, advised: str) -> None:
    ours = primary("n1", [])
    ours = replace(ours, postgres={**ours.postgres, "slots": [{"name": "pgha_n2", "wal_status": slot}]})
    theirs = standby("n2")
    theirs = replace(theirs, postgres={**theirs.postgres, "streaming": False})
    assert advised in str(status([ours, theirs], EXPECTED)["next"])


def test_a_primary_may_be_released_from_a_standby_lost_with_its_fence_device() -> None:
    """The primary lacks nothing."""
    silent = {"fresh": False, "silent_for": 9.0, "heard": None}
    lost = crm_of({**PRIMARY, "follows": False, "fenced": "failed", "peer_state": silent})
    alone = status([replace(N1, crm=lost), gone("n2")], AGENTS)
    assert "yourself that n2 is off, on n1: pgha failover --peer-is-off" in str(alone["next"])
