# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster without fencing needs the operator's explicit acceptance, and status keeps reporting the risk."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_changes"), pytest.mark.usefixtures("healed")]


def test_running_without_fencing_must_be_accepted_and_is_reported(clients: Cluster, fault_log: FaultLog) -> None:
    bare: dict[str, list[str]] = {"pgha_fence_devices": []}
    refused = clients.playbooks.run("deploy", **bare)
    assert refused.rc != 0
    assert "pgha_accept_split_brain" in refused.output, refused.output[-3000:]
    with clients.deployed(**bare, pgha_accept_split_brain=True):
        assert "split_brain_accepted" in clients.finding_codes()
        # The old primary really is off. Without a fence device that is unproven, and quorum decides.
        with fault_log.run(clients, "power cut, no fencing") as run:
            run.mark_fault()
            with faults.power_cut(run.primary):
                run.writes_return(60)
                run.primary_is(run.standby)
                assert "node_lost_unfenced" in clients.finding_codes()
                run.standby.must(f"stonith_admin --confirm {run.primary.name}")
                wait_until(lambda: "node_lost_unfenced" not in clients.finding_codes(), 30, "the confirmation counts")
    assert "split_brain_accepted" not in clients.finding_codes()
