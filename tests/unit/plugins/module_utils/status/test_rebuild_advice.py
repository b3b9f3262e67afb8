# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advised rebuild keeps the rows that no other node has."""

from dataclasses import asdict, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import plan
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.node_facts import _rejoin
from ansible_collections.pgha.cluster.plugins.module_utils.status.json_report import as_json
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import observe
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import (
    EXPECTED,
    crm,
    primary,
    stopped,
)


@pytest.mark.parametrize("mode", ["rewind", "manual"])
@pytest.mark.parametrize("obstacle", ["", "it is paused"])
@pytest.mark.parametrize("doubt", ["", "a loss was accepted"])
def test_a_clone_is_advised_if_only_the_stopped_node_may_have_some_commits(mode, obstacle, doubt):
    view, _due = plan.decide(plan.Situation(True, doubt, obstacle), mode, plan.Ledger(5, "failed"), 1000)
    cluster = observe([primary("n1"), stopped("n2", crm())], EXPECTED)
    first, second = cluster.nodes
    second = replace(second, rejoin=_rejoin(asdict(view)), member=replace(second.member, failures=1))
    steps = as_json(assess(replace(cluster, nodes=(first, second))))["next"]
    (step,) = (one for one in steps if "rebuild_standby" in one)
    assert step.endswith("-e pgha_target=n2 -e pgha_rebuild=clone" if doubt else "-e pgha_target=n2")
