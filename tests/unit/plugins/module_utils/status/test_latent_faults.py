# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What looks whole, or nearly, and would end badly: writes that wait, a standby or a ping target gone for good."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control.facts import view_of
from ansible_collections.pgha.cluster.tests.support.cluster_facts import status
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


def test_ping_targets_that_answer_nobody_are_told_before_they_are_needed() -> None:
    """The cluster looks whole, and nobody would take over."""
    apart = [replace(N1, crm=view_of({**PRIMARY, "reach": False})), replace(N2, crm=view_of(STANDBY))]
    report = status(apart, AGENTS)
    assert "none of pgha_ping_targets is reachable from n1" in str(report["problems"])
    assert "pgha_ping_targets" not in str(status([N1, N2], AGENTS)["problems"])


def test_writes_that_wait_for_a_lost_standby_are_no_writes_that_are_taken() -> None:
    """In the mode sync, too: the primary goes on alone only with a proof, and that may take a person."""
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
def test_a_standby_that_follows_nobody_has_a_way_back(slot: str, advised: str) -> None:
    ours = primary("n1", [])
    ours = replace(ours, postgres={**ours.postgres, "slots": [{"name": "pgha_n2", "wal_status": slot}]})
    theirs = standby("n2")
    theirs = replace(theirs, postgres={**theirs.postgres, "streaming": False})
    assert advised in str(status([ours, theirs], EXPECTED)["next"])


def test_a_primary_may_go_on_without_a_standby_that_is_lost_with_its_device() -> None:
    """It lacks nothing. A standby that is told so becomes primary with whatever it has."""
    silent = {"fresh": False, "silent_for": 9.0, "heard": None}
    lost = view_of({**PRIMARY, "follows": False, "fenced": "failed", "peer_state": silent})
    alone = status([replace(N1, crm=lost), gone("n2")], AGENTS)
    assert "yourself that n2 is off, on n1: pgha-agent failover --peer-is-off" in str(alone["next"])
