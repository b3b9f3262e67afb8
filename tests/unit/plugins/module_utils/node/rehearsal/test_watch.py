# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When an obstacle counts, and what it means for redundancy."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.rehearsal import Obstacle, able
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.observer import is_redundant
from ansible_collections.pgha.cluster.plugins.module_utils.node.rehearsal import watch
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY

TYPO = Obstacle("promotion", "a typo")._asdict()


@pytest.mark.parametrize(
    ("operation", "on_primary", "on_standby"),
    [("promotion", True, False), ("restart", True, True), ("reboot", True, True), ("rejoin", False, False)],
)
def test_redundancy_needs_a_promotion_and_a_way_back(operation, on_primary, on_standby):
    found = [Obstacle(operation, "cause")._asdict()]
    assert is_redundant(PRIMARY.manager, PRIMARY.service, {"n1": found}, streaming=True) is on_primary
    assert is_redundant(PRIMARY.manager, PRIMARY.service, {"n2": found}, streaming=True) is on_standby
    assert "n3" in able(["n2", "n3"], "n1", {"n2": found})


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
