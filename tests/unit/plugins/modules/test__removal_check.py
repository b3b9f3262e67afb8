# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node outlives the cluster."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.operations.remove_cluster import survivor
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import cluster_of, node_state


def cluster(first, second, timelines=(2, 2), stack="vote"):
    nodes = [
        replace(
            node,
            data=replace(node.data, timeline=timeline),
            service=replace(node.service, running=role in ("primary", "standby")),
        )
        for name, role, timeline in zip(("n1", "n2"), (first, second), timelines, strict=True)
        for node in [node_state(name, role)]
    ]
    return cluster_of(nodes, stack)


@pytest.mark.parametrize(
    ("found", "begun", "lost", "expected"),
    [
        (cluster("standby", "primary"), [], "", "n2"),
        (cluster("standby", "primary"), ["n1"], "", "n2"),
        (cluster("stopped", "stopped"), ["n2"], "", "n2"),
        (cluster("primary", ""), [], "n2", "n1"),
    ],
)
def test_the_primary_stays_or_the_one_that_an_interrupted_run_has_stopped(found, begun, lost, expected):
    assert survivor(found, begun, lost) == expected


@pytest.mark.parametrize(
    ("found", "begun", "refusal"),
    [
        (cluster("primary", ""), [], "n2 is unreachable"),
        (cluster("primary", "primary"), ["n1"], "not exactly one"),
        (cluster("stopped", "stopped"), [], "not exactly one"),
        (cluster("stopped", "standby"), ["n1"], "not exactly one"),
        (cluster("stopped", "stopped", (2, 3)), ["n1"], "n2 was promoted after n1"),
        (cluster("primary", "stopped", (2, 3)), [], "n2 was promoted after n1"),
        (cluster("primary", "stopped", stack="drbd"), [], "only the cluster manager mounts"),
    ],
)
def test_a_node_that_may_lack_a_commit_never_stays(found, begun, refusal):
    with pytest.raises(PghaError, match=refusal):
        survivor(found, begun, "")


def test_a_disk_is_given_up_only_on_request_and_while_no_node_runs_on_it():
    stopped = cluster("stopped", "stopped", stack="drbd")
    assert survivor(stopped, [], "", ["data_loss"]) == ""
    for found, accept in [
        (stopped, []),
        (cluster("primary", "stopped", stack="drbd"), ["data_loss"]),
        (cluster("", "stopped", stack="drbd"), ["data_loss"]),
    ]:
        with pytest.raises(PghaError, match="refused"):
            survivor(found, [], "", accept)
