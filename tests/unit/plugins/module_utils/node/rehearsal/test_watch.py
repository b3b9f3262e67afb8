# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When an obstacle counts, and what it means for redundancy."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.rehearsal import Obstacle
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.rehearsal import watch
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import (
    PRIMARY,
    REPLICA,
    REPORT,
    judged,
    with_manager,
    with_service,
)

TYPO = Obstacle("promotion", "a typo")._asdict()


@pytest.mark.parametrize(
    ("operation", "on_primary", "on_standby"),
    [("promotion", True, False), ("restart", True, True), ("reboot", True, True), ("rejoin", False, False)],
)
def test_redundancy_needs_a_promotion_and_a_way_back(operation, on_primary, on_standby):
    found = [Obstacle(operation, "cause")._asdict()]
    assert judged(PRIMARY, {"n1": found}).redundant is on_primary
    assert judged(PRIMARY, {"n2": found}).redundant is on_standby
    three = with_manager(
        PRIMARY, report=replace(REPORT, members=(*REPORT.members, replace(REPORT.members[1], name="n3")))
    )
    assert judged(with_service(three, replicas=[REPLICA, REPLICA | {"name": "n3"}]), {"n2": found}).redundant


def test_an_obstacle_counts_when_it_lasts_and_so_does_a_rehearsal_that_hangs(monkeypatch):
    monkeypatch.setattr(watch, "is_deploying", lambda _config: False)
    results, now = [[TYPO], [], [TYPO], [TYPO], []], [0.0]
    rehearsal = SimpleNamespace(run=lambda: results.pop(0))
    watching, seen = watch.RehearsalWatch(NodeConfig("demo", "n1", ""), rehearsal, list, lambda: now[0]), []
    while results:
        now[0] += watching.step()
        seen += watching.obstacles["n1"]
    assert (seen, watching.obstacles) == ([TYPO], {"n1": []})
    now[0] += watch.OVERDUE_SECONDS
    assert "has not finished" in watching.obstacles["n1"][0]["cause"]
