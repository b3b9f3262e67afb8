# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha_failover_priority as people write it."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.validation import priority_problems
from ansible_collections.pgha.cluster.plugins.module_utils.model.inventory import Inventory
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import stack_named


@pytest.mark.parametrize(
    ("stack", "first", "second", "said"),
    [
        ("pacemaker", " 100 ", 0, ""),
        ("pacemaker", None, "0", ""),
        ("pacemaker", 0, "0", "is 0 on every node"),
        *(("pacemaker", wrong, 1, "not a whole number from 0 to 100") for wrong in (-1, 101, 1.5, "high", True)),
        ("vote", 1, 1, ""),
        ("vote", 0, 1, "has no effect on the stack vote"),
    ],
)
def test_failover_priorities(stack, first, second, said) -> None:
    hosts = [
        {"name": name, "role": "database", "failover_priority": one} for name, one in (("n1", first), ("n2", second))
    ]
    found = priority_problems(Inventory(hosts, {"stack": stack}), stack_named(stack))
    assert [said in str(one) for one in found] == [True] * bool(said)
