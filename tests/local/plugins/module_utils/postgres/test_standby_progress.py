# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wait for a standby that works off its backlog."""

import itertools

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.standby_progress import (
    Progress,
    follow,
    poll,
)
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy

NEAR = Progress(near=True)


def at(*positions):
    return [Progress(frozenset({str(position)})) for position in positions]


@pytest.mark.parametrize(
    ("polls", "caught_up"),
    [([*at(*range(1000)), NEAR, NEAR], True), (at(1), False), (at(1, 2, 3), False), ([NEAR, Progress()], False)],
    ids=["a long backlog", "stuck", "restarting", "one keepalive"],
)
def test_it_waits_for_as_long_as_the_standby_advances(polls, caught_up):
    looks, seconds = itertools.cycle(polls), itertools.count()
    assert follow(lambda: next(looks), 10, clock=lambda: next(seconds), pause=lambda _seconds: None) is caught_up


def test_a_standby_of_a_busy_primary_catches_up_and_a_stopped_one_does_not():
    with busy.small_segments("wal_keep_size = 1GB") as primary:
        node = primary.standby()

        def look():
            return poll(node.data, node.bin, node.login)

        node.stop()
        with busy.load(primary):
            assert not follow(look, 0.1)
            node.start()
            assert follow(look, 30)
