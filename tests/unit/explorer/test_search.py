# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search, on a counter."""

import pytest
from ansible_collections.pgha.cluster.tests.explorer.search import Step, explore, mutated


class Counter:
    """Counts to 5, where it accepts writes. A jam at 2 stops it until a repair."""

    def initial(self):
        return 0

    def steps(self, state):
        if state == "jammed":
            return [Step("repair", 2, unaided=False), Step("retry", state)]
        steps = [Step(f"add {size}", state + size) for size in (1, 3) if state + size <= 5]
        return steps + [Step("jam", "jammed", unaided=False)] * (state == 2)

    def violation(self, state):
        return "too high" if state == 6 else ""

    def single_fault(self, state):
        return f"it is {state}"

    def accepts_writes(self, state):
        return state == 5


def test_a_repair_does_not_count_as_resuming():
    result = explore(Counter())
    assert (result.states, result.unsafe) == (7, None)
    assert {fault: found.events for fault, found in result.outages.items()} == {
        "it is jammed": ("add 1", "add 1", "jam")
    }


def test_a_disabled_rule_gives_the_shortest_history_and_is_restored():
    with mutated(Counter.steps, "state + size <= 5", "True"):
        assert str(explore(Counter()).unsafe) == "too high, after:\n   1. add 3\n   2. add 3"
    assert explore(Counter()).unsafe is None


def test_a_mutation_that_no_longer_applies_is_an_error():
    with pytest.raises(ValueError, match="occurs 0 times"), mutated(Counter.steps, "size < 9", "True"):
        pass


def test_an_incomplete_search_is_an_error():
    with pytest.raises(OverflowError, match="more than 3 states"):
        explore(Counter(), limit=3)
