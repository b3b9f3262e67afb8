# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A primary crashes soon after its promotion. pgha-agent ends a promotion with a checkpoint; Pacemaker does not."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import parse
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import data_directory, lose_the_primary
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


def test_a_primary_that_died_before_its_first_checkpoint_is_rewound(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "rewound without a checkpoint") as run:
        # The checkpoint after a promotion is spread out; with this much data it takes a minute and a half.
        clients.must_sql(run.primary, "CREATE TABLE unwritten AS SELECT generate_series(1, 300000)", SHOP, timeout=60)
        clients.playbooks.must("switchover")
        run.mark_fault()
        old = lose_the_primary(clients)
        found = parse.control(old.must(f"LC_ALL=C /usr/lib/postgresql/*/bin/pg_controldata {data_directory(old)}"))
        assert found.timeline < found.reached_timeline, "the checkpoint has completed, so this test proves nothing"
        done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
        assert done.decision == "(rewind)", done.output[-3000:]
