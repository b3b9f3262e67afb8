# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An old primary rejoins by the cheapest safe method, and its diverged WAL is kept."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import data_directory, lose_the_primary
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_faults", "vote_faults"), pytest.mark.usefixtures("healed")]


def test_an_old_primary_is_rewound_and_its_diverged_wal_is_kept(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "rewound") as run:
        run.mark_fault()
        old = lose_the_primary(clients)
        announced = clients.playbooks.must("rebuild_standby", "--check", pgha_target=old.name)
        assert announced.decision == "(rewind)", announced.output[-3000:]
        done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
        assert done.decision == "(rewind)", done.output[-3000:]
        clients.wait_healthy()
        old.must(f"ls {data_directory(old)}.pgha-diverged-*/0*")
