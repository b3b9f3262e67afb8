# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_three under load, through every partition between its nodes, also those that work in one direction."""

import contextlib
import itertools

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps

pytestmark = pytest.mark.on("three_partitions")

ROLES = "Pab"
"""The primary and its two standbys."""
LINKS = ["".join(link) for link in itertools.permutations(ROLES, 2)]
"""A sender and a receiver."""
SECONDS = 8
"""Longer than the nodes need to give each other up."""


def partitions():
    """Return each set of broken links once; the standbys are interchangeable. The widest come first."""
    mirror = str.maketrans("ab", "ba")
    sets = (cut for size in range(len(LINKS), 0, -1) for cut in itertools.combinations(sorted(LINKS), size))
    return [cut for cut in sets if list(cut) <= sorted(link.translate(mirror) for link in cut)]


def test_deploy(application):
    must_deploy_and_start(application)


@pytest.mark.parametrize("cut", partitions(), ids="-".join)
def test_two_nodes_that_reach_each_other_go_on(cluster, application, cut):
    connected = [pair for pair in itertools.combinations(ROLES, 2) if not any(set(link) == set(pair) for link in cut)]
    with application.step(f"cut {' '.join(cut)}") as run, contextlib.ExitStack() as broken:
        standbys = [server for server in cluster.servers() if server.name != run.primary.name]
        nodes = dict(zip(ROLES, [run.primary, *standbys], strict=True))
        for receiver in ROLES:
            if senders := [nodes[link[0]] for link in cut if link[1] == receiver]:
                broken.enter_context(faults.deaf_to(nodes[receiver], *senders))
        run.watch(SECONDS)
        if connected:
            run.writes_return(steps.OUTAGE_SECONDS)
        if any("P" in pair for pair in connected):
            run.must_stay(1)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
