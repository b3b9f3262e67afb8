# SPDX-License-Identifier: GPL-3.0-or-later
"""Watchdog fencing is refused wherever a frozen watchdog would break a guarantee."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.failover.fencing_rules import watchdog_problems
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import stack_named

SOFTDOG = {"device": "/dev/watchdog", "module": "softdog"}


def messages(stack="pacemaker", nodes=2, witnesses=1, **values):
    values = {"watchdog": SOFTDOG, "replication_mode": "sync", **values}
    inventory = SimpleNamespace(values=values, nodes=[None] * nodes, witnesses=[None] * witnesses)
    return " ".join(map(str, watchdog_problems(inventory, stack_named(stack))))


def test_a_witness_or_a_third_node_is_enough():
    assert messages() == messages(nodes=3, witnesses=0) == messages("vote", watchdog={}) == ""


@pytest.mark.parametrize(
    ("given", "why"),
    [
        ({"replication_mode": "async"}, "refused in async mode"),
        ({"stack": "drbd", "storage": "shared"}, "refused on a shared disk"),
        ({"witnesses": 0}, "needs a witness"),
        ({"stack": "keepalived"}, "add a second fence level"),
        ({"watchdog": "maybe"}, "neither true, false"),
        ({"watchdog": SOFTDOG | {"device": "/dev/sda"}}, "is not a watchdog device"),
        ({"watchdog": SOFTDOG | {"module": "a; b"}}, "is not a kernel module"),
        ({"watchdog": SOFTDOG | {"timeout_seconds": 1}}, "from 5 to 600"),
        ({"watchdog": SOFTDOG | {"timeout": 9}}, "pgha_watchdog.timeout: is unknown"),
    ],
)
def test_it_is_refused(given, why):
    assert why in messages(**given)
