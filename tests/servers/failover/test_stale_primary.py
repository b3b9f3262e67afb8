# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A former primary cannot be started (S2), does no harm when it is, and the advice names the newest data (S8)."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("pacemaker_faults", "keepalived_faults"), pytest.mark.usefixtures("healed")]

NAMES = (
    "cd /; version=$(ls /usr/lib/postgresql); data=/var/lib/postgresql/$version/main; "
    "config=/etc/postgresql/$version/main; unit=postgresql@$version-main; "
    'owner="runuser -u postgres --"; bin=/usr/lib/postgresql/$version/bin; '
)
FORGET = "pgha forget"
STARTS = (
    "systemctl start $unit",
    "pg_ctlcluster $version main start",
    "pg_ctlcluster --skip-systemctl-redirect $version main start",
    "$owner $bin/pg_ctl start -D $data -l /dev/null",
    "$owner $bin/pg_ctl start -D $config -l /dev/null",
    "$owner timeout 10 $bin/postgres -D $data -c config_file=$config/postgresql.conf",
)


def must_not_start(server: Server) -> None:
    for start in STARTS:
        answer = server.ssh(NAMES + start, timeout=60)
        assert answer.rc not in (0, 124), start
        assert server.ssh("pgrep -x postgres").rc == 1, start
    assert "only-the-cluster-manager-starts-PostgreSQL" in answer.stderr


def test_a_crashed_primary_does_not_start_in_the_same_boot(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "started after a crash") as run:
        run.mark_fault()
        with faults.killed(run.primary, "postgres"):
            run.writes_return(60)
            run.primary_is(run.standby)
            clients.stack.settle(clients.servers())
        must_not_start(run.primary)


def test_a_former_primary_that_boots_with_autostart_accepts_no_write(clients: Cluster, fault_log: FaultLog) -> None:
    """Nor does it disturb the new primary after a deliberate start, when its cluster manager finds it running."""
    manager = clients.stack.service
    with fault_log.run(clients, "stale primary") as run, contextlib.ExitStack() as undo:
        old, new = run.primary, run.standby
        undo.callback(old.must, NAMES + "sed -i s/^auto/manual/ $config/start.conf; systemctl disable postgresql $unit")
        undo.callback(old.must, f"systemctl enable --now {manager}")
        old.must(NAMES + "sed -i s/^manual/auto/ $config/start.conf; systemctl enable postgresql $unit")
        report = clients.status()
        assert report["state"] == "degraded"
        assert len([one for one in report["problems"] if one.startswith(f"drift on {old.name}")]) == 3, report
        old.must(f"systemctl disable {manager}; sync")
        run.mark_fault()
        with faults.power_cut(old):
            run.writes_return(60)
        old.ssh("systemctl is-system-running --wait", timeout=60)
        assert old.ssh("pgrep -x postgres").rc == 1, "the distribution has started PostgreSQL"
        must_not_start(old)

        # Where the observers cannot write to it.
        since = clients.must_sql(new, "SELECT pg_postmaster_start_time()")
        old.must(
            NAMES + "pgha-start-permit run pg_ctlcluster -o '-c listen_addresses=' $version main start", timeout=60
        )
        assert clients.sql(old, "SELECT pg_is_in_recovery()") == "f"
        assert f"{old.name} runs as primary without the commits of {new.name}" in str(clients.status()["problems"])
        old.must(f"systemctl start {manager}")
        wait_until(lambda: clients.node_state(old).role != "primary", 90, "the stale primary is stopped")
        clients.stack.settle(clients.servers())
        run.writes_return(10)
        run.primary_is(new)
        assert clients.must_sql(new, "SELECT pg_postmaster_start_time()") == since


def test_status_and_failover_name_the_node_with_the_newest_data(clients: Cluster, fault_log: FaultLog) -> None:
    """No stored state identifies that node; only the WAL does."""
    with fault_log.run(clients, "newest data") as run:
        old, new, manager = run.primary, run.standby, clients.stack.service
        old.must(f"systemctl disable {manager}; sync")
        run.mark_fault()
        try:
            # A clean shutdown, so that the old primary has no commit of its own under any stack.
            with faults.shut_down(old):
                run.primary_is(new, 90)
                run.writes_return(60)
            written = clients.must_sql(new, "SELECT pg_current_wal_flush_lsn()")
            if clients.stack.name == "pacemaker":
                new.must("crm --wait resource stop postgresql-clone", timeout=120)
                for server in clients.servers():
                    server.must(
                        "systemctl stop pgha-guard && rm /var/lib/pgha-guard/record.json /run/pgha-guard/record.json"
                    )
                    new.must(f"crm_attribute --node {server.name} --name postgresql-data-status --update DISCONNECT")
                for server in clients.servers():
                    server.must("systemctl start pgha-guard")
                new.must("rm -f /var/lib/pgha/PGSQL.lock; crm_resource -r postgresql-clone --meta -d target-role")
            else:
                new.must(f"systemctl stop {manager}; pkill -KILL -x postgres; rm /var/lib/pgha-agent/record.json")
        finally:
            for server in (new, old):
                server.must(f"systemctl enable --now {manager}")
        command = f"failover.yml -e pgha_target={new.name}"

        def advised() -> dict[str, object] | None:
            report = clients.status()
            steps = [step for step in report["next"] if step.endswith(command)]
            return report if any("; or, " not in step or FORGET in step for step in steps) else None

        report = wait_until(advised, 120, "status names the command that promotes the newest node")
        assert report and report["state"] == "down"
        assert f"{new.name} has the newest data" in str(report["problems"])
        assert f"pgha_target={old.name}" not in str(report["next"])
        refused = clients.playbooks.run("failover", pgha_target=old.name)
        assert refused.rc != 0 and f"{new.name} has the newest data" in " ".join(refused.output.split())
        if FORGET in str(report["next"]):
            old.must(FORGET)
        clients.playbooks.must("failover", pgha_target=new.name)
        assert clients.must_sql(new, f"SELECT pg_current_wal_flush_lsn() >= '{written}'") == "t"
        run.writes_return(60)
