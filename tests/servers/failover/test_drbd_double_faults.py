# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second fault during the first one, on DRBD."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import lost_with_its_bmc
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


@contextlib.contextmanager
def starting(server: Server) -> Iterator[None]:
    """Crash PostgreSQL and block its next start before it writes anything, by making a configuration file a FIFO."""
    pipe = "$(echo /etc/postgresql/*/main/conf.d)/99-test.conf"
    with contextlib.ExitStack() as undo:
        undo.callback(server.must, f"p={pipe} && exec 3<>$p && rm $p")
        # With an earlier failure on record, this one would move the service.
        server.must(f"crm_resource --cleanup --resource postgresql && crm_resource --wait && mkfifo -m 644 {pipe}")
        server.must("pkill -KILL -o -x postgres")
        wait_until(lambda: server.ssh("pgrep -x pg_ctl").rc == 0, 60, "it is being started")
        yield


def test_a_standby_that_fails_during_a_recovery_is_still_fenced(clients: Cluster, fault_log: FaultLog) -> None:
    """The recovery waits for fencing, and Pacemaker for the recovery. A new DC would start a new transition."""
    clients.wait_healthy()
    if clients.primary().must("crmadmin --quiet --dc_lookup") != clients.primary().name:
        clients.playbooks.must("switchover")
    with fault_log.run(clients, "standby lost in a recovery") as run, contextlib.ExitStack() as lost:
        run.mark_fault()
        with starting(run.primary):
            lost.enter_context(faults.power_cut(run.standby))
        run.writes_return(90)
        run.primary_is(run.primary)


def test_a_banned_disk_is_not_promoted(clients: Cluster, fault_log: FaultLog) -> None:
    """DRBD disconnects, the primary continues and is then lost. The standby was up the whole time.

    Its disk is UpToDate but lacks every commit since the disconnect. Only the fence handler's constraint shows that.
    """
    with fault_log.run(clients, "banned, then the primary lost") as run:
        primary, standby = run.primary, run.standby
        run.mark_fault()
        with faults.cables_cut(primary, "replication"):
            run.writes_return(120)
            with lost_with_its_bmc(clients, primary, 180):
                run.mark_fault()
                clients.stack.settle([standby])
                assert disk_state(standby) == "UpToDate/DUnknown"
                run.assert_no_writes()
                refused = clients.playbooks.run("failover", pgha_target=standby.name)
                assert refused.rc != 0, refused.output[-3000:]
                assert f"its data is recorded as older than that of {primary.name}" in refused.output
        run.writes_return(240)
