# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A primary that dies soon after its promotion. The agents end theirs with a checkpoint, pacemaker does not."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import parse
from ansible_collections.pgha.cluster.tests.support.client import DATABASE
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.strikes import data_of, lose_the_primary
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed")]


def test_a_primary_that_died_before_its_first_checkpoint_is_rewound(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "rewound without a checkpoint") as trial:
        # The checkpoint after a promotion takes its time over what there is to write: here a minute and a half.
        clients.must_sql(
            trial.primary, "CREATE TABLE unwritten AS SELECT generate_series(1, 300000)", DATABASE, timeout=60
        )
        clients.playbooks.must("switchover")
        trial.strike()
        old = lose_the_primary(clients)
        found = parse.control(old.must(f"LC_ALL=C /usr/lib/postgresql/*/bin/pg_controldata {data_of(old)}"))
        assert found.timeline < found.reached_timeline, "it has made a checkpoint, and this proves nothing"
        done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
        assert done.decision == "(rewind)", done.output[-3000:]
