# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory rules of each stack agree with its capabilities. The messages are tested through validation."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.schema import VARIABLES
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import with_defaults
from ansible_collections.pgha.cluster.plugins.module_utils.model.inventory import Inventory
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.inventory_rules.agent import AgentRules
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.inventory_rules.base import InventoryRules
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.inventory_rules.corosync import (
    CorosyncRules,
    DrbdRules,
    PacemakerRules,
)
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS

each_stack = pytest.mark.parametrize("stack", STACKS.values(), ids=list(STACKS))


@each_stack
def test_the_rules_and_the_timeouts_match_the_capabilities(stack) -> None:
    rules, capabilities = stack.inventory_rules, stack.capabilities
    assert isinstance(rules, AgentRules) == rules.timeouts.agent == capabilities.agent
    assert isinstance(rules, CorosyncRules) == capabilities.corosync
    assert isinstance(rules, DrbdRules) == rules.timeouts.drbd != capabilities.streaming
    assert isinstance(rules, PacemakerRules) == rules.timeouts.corosync_first


@each_stack
def test_every_replication_mode_is_supported_or_refused_with_a_reason(stack) -> None:
    rules: InventoryRules = stack.inventory_rules
    assert sorted([*rules.modes, *rules.refused_modes]) == sorted(VARIABLES["replication_mode"].choices)


@each_stack
def test_only_a_scalable_stack_accepts_a_third_node(stack) -> None:
    nodes = [{"name": name, "role": "database"} for name in ("n1", "n2", "n3")]
    problems = stack.inventory_rules.problems(Inventory(nodes, with_defaults({"stack": stack.name})))
    assert ("pgha_database" not in [problem.where for problem in problems]) == stack.capabilities.scalable
