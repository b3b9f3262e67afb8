# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-backups`: backup and restore beside bare pgBackRest, and the write outage of a major upgrade."""

from __future__ import annotations

import os
import re
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from ansible_collections.pgha.cluster.tests.bench import raw
from ansible_collections.pgha.cluster.tests.bench.figures import HEADING, Row, listed
from ansible_collections.pgha.cluster.tests.support.servers.backups import pgbackrest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

SCALE_PER_GIGABYTE = 68
PREVIOUS_RELEASE = "cd /etc/apt && sed -n '1s/trixie/bookworm/p' sources.list >sources.list.d/previous.list"
RECOVER = "recover --kind=latest --value= --timeline=0"
"""The step of restore.yml that corresponds to the baseline."""
BARE = "/var/lib/postgresql/bare"
BARE_START = f"""cd / && : >{BARE}/postgresql.conf &&
runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl start -w -t 600 -D {BARE} -l {BARE}/log \
-o '-c port=5499 -c listen_addresses= -c hot_standby=off' &&
timeout 600 sh -c 'until grep -q ^ready {BARE}/postmaster.pid; do sleep 0.05; done' &&
runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl stop -w -t 600 -D {BARE}"""


def timed(work: Callable[[], object]) -> float:
    """Return how long a call takes."""
    began = time.monotonic()
    work()
    return time.monotonic() - began


def reported(output: str) -> float:
    """Return the first duration that pgha-backup has reported in a playbook's output."""
    found = re.search(r" in (\d+\.\d) s", output)
    assert found, output[-3000:]
    return float(found[1])


def bare_restore(cluster: Cluster, server: Server) -> None:
    """Restore and recover with pgBackRest and pg_ctl alone."""
    server.must(f"install -d -o postgres -m 700 {BARE}")
    pgbackrest(cluster, server, f"restore --pg1-path={BARE} --archive-mode=off")
    server.must(BARE_START, timeout=1200)


def upgrade_outage(cluster: Cluster) -> float:
    """Upgrade under load, and return the longest time without a commit."""
    with cluster.traffic("upgrade") as traffic:
        began = time.monotonic()
        cluster.playbooks.must("upgrade", postgresql_version=17, pgha_confirm=cluster.name)
        outage = traffic.outages(began)[0]
    traffic.check_guarantees(cluster.rows(traffic), {cluster.read})
    return outage


def measure(cluster: Cluster, size: float, runs: int) -> list[Row]:
    """Measure on a deployed cluster. A cluster can be upgraded only once."""
    backup = Row(f"{size:g} GB: full backup [s]", "1.2 x", "pgbackrest backup")
    restore = Row(f"{size:g} GB: restore and recovery [s]", "1.2 x", "pgbackrest restore, pg_ctl")
    around = Row(f"{size:g} GB: rest of backup.yml [s]")
    whole = Row(f"{size:g} GB: all of restore.yml [s]")
    outage = Row(f"{size:g} GB: upgrade, write outage [s]", "20")
    primary, keeper = cluster.primary(), cluster.lab["b1"]
    scale = round(size * SCALE_PER_GIGABYTE)
    primary.must(f"cd / && runuser -u postgres -- pgbench -i -q -I dtGvp -s {scale} postgres", timeout=3600)
    # Waits until the WAL of the load is archived.
    cluster.playbooks.must("backup")
    for _run in range(runs):
        backup.raw.append(timed(lambda: pgbackrest(cluster, keeper, "backup --type=full --backup-standby")))
        result = cluster.playbooks.must("backup", pgha_backup_type="full")
        backup.ours.append(reported(result.output))
        around.ours.append(result.seconds - backup.ours[-1])
    for _run in range(runs):
        restore.raw.append(timed(lambda: bare_restore(cluster, primary)))
        primary.must(f"rm -r {BARE}")
        restore.ours.append(timed(lambda: primary.must(f"pgha-backup {cluster.name} {RECOVER}", timeout=1200)))
    whole.ours.append(cluster.playbooks.must("restore", pgha_restore_to="latest", pgha_confirm=cluster.name).seconds)
    cluster.wait_healthy()
    cluster.prepare_clients()
    outage.ours.append(upgrade_outage(cluster))
    return [backup, around, restore, whole, outage]


def main() -> None:
    """Measure each size on a new lab, and print the table."""
    runs = int(os.environ.get("PGHA_BENCH_RUNS", "3"))
    print(f"median (min to max) of {runs}; restore.yml and the upgrade once\n{HEADING}")
    for size in listed(os.environ.get("PGHA_BENCH_SIZES", "0.4,4")):
        with tempfile.TemporaryDirectory() as directory:
            place = {**raw.PLACE, **os.environ, "PGHA_RELEASE": "trixie", "MOLECULE_SCENARIO_NAME": "major_upgrade"}
            cluster = Cluster.chosen(Path(directory), place)
            plain = {"postgresql_wal_directory": ""}
            cluster.playbooks.variables = {**cluster.playbooks.variables, **plain}
            with raw.lab_removed(cluster):
                raw.fresh(cluster)
                for server in cluster.servers():
                    server.must(PREVIOUS_RELEASE)
                cluster.playbooks.must("deploy")
                print("\n".join(row.line() for row in measure(cluster, size, runs)), flush=True)


if __name__ == "__main__":
    main()
