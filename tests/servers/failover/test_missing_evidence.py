# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-guard must not take a lost record, or a tool that does not answer, for the convenient answer."""

import contextlib
import time

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]
RECORD, COPY = "/var/lib/pgha-guard/record.json", "/run/pgha-guard/record.json"


def test_a_primary_whose_record_is_emptied_loses_no_commit(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "record emptied, then a power cut") as run:
        primary, standby = run.primary, run.standby
        for files in (RECORD, f"{RECORD} {COPY}"):
            primary.must(f"truncate --size=0 {files}")
            must_stay(
                lambda: clients.must_sql(primary, "SHOW synchronous_standby_names") == f'"{standby.name}"',
                10,
                "synchronous replication is on",
            )
            primary.must(f"test -s {RECORD}")
        sender = clients.must_sql(primary, "SELECT pid FROM pg_stat_replication WHERE sync_state = 'sync'")
        run.mark_fault()
        # The writer keeps inserting, and nothing reaches the standby any more.
        primary.must(f"kill -STOP {sender}")
        with faults.power_cut(primary):
            run.primary_is(standby, 60)
            run.writes_return(60)


def test_a_standby_with_a_slow_cibadmin_loses_its_admission_before_it_is_dropped(
    clients: Cluster, fault_log: FaultLog
) -> None:
    slow, token = "/usr/local/sbin/cibadmin", "cat /run/pgha-guard/token"
    with fault_log.run(clients, "standby cut off, fence device dead") as run, contextlib.ExitStack() as undo:
        primary, standby = run.primary, run.standby
        with faults.bmc_dead(standby):
            undo.callback(standby.ssh, f"rm -f {slow}")
            standby.must(f"""printf '#!/bin/sh\\nsleep 3; exec /usr/sbin/cibadmin "$@"' >{slow}; chmod +x {slow}""")
            admitted = standby.must(token)
            run.mark_fault()
            with faults.partitioned(standby, primary, clients.lab["vote1"]):
                run.traffic.wait_writes(time.monotonic(), 60, "clients commit without the standby")
                assert standby.must(token) != admitted
                # Before it can be fenced.
                undo.close()
        run.primary_is(primary)
