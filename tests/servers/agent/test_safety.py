# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Regression tests for the known flaws of the script-based designs that these stacks derive from.

Others are in fencing/test_agent.py (a fence device that is never called), agent/test_vrrp.py (VRRP is blocked,
keepalived is killed) and cluster/test_clients.py (access without a password).
"""

import re
import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("vote_faults"), pytest.mark.usefixtures("healed")]


def test_the_exit_status_of_check_matches_its_message(clients: Cluster) -> None:
    """The old check script ended with echo, so its exit status was always 0."""
    clients.wait_healthy()
    primary, standby = clients.primary(), clients.other(clients.primary())
    for server in (primary, standby):
        checked = server.ssh("pgha-agent check")
        assert checked.rc == 0, checked
        assert len(checked.stdout.strip().splitlines()) == 1, checked.stdout
    assert re.search(r"\|.*\blag=\d+B", standby.ssh("pgha-agent check").stdout)
    assert primary.ssh("pgha-agent check write").rc == 0
    assert standby.ssh("pgha-agent check write").rc != 0, "the standby says that it takes writes"
    with faults.service_stopped(standby, "pgha-agent"):
        gone = standby.ssh("pgha-agent check")
        assert gone.rc in {2, 3}, gone
    clients.wait_healthy()


def test_a_standby_that_lacks_commits_is_not_promoted_despite_a_recent_heartbeat(
    clients: Cluster, fault_log: FaultLog
) -> None:
    """The old design promoted if the last heartbeat was within an allowed lag, and lost the commits after it."""
    with fault_log.run(clients, "standby behind, power cut") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        with faults.cables_cut(standby, "replication"):

            def released() -> bool:
                return f"{standby.name} streaming sync" not in clients.standbys(primary)

            wait_until(released, 60, f"{primary.name} runs without {standby.name}")
            run.traffic.wait_writes(time.monotonic(), 60, "clients commit without the standby")
            with faults.power_cut(primary):
                # The fence device proves that the old primary is off, but not that the standby has every commit.
                moment = time.monotonic()
                run.watch(20)
                assert not run.traffic.accepting_since(moment), "the server that lacks commits takes writes"
                refused = clients.playbooks.run("failover", pgha_target=standby.name)
                assert refused.rc != 0, refused.output[-3000:]
        run.writes_return(90)
        run.primary_is(primary)
