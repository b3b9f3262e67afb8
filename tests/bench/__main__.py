# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench`: median deploy times, write outages and pgha-agent's overhead, next to a manual baseline.

With the argument `outages`, only the outages, all on one lab. The drbd stack has its own benchmarks: see `disk`.

PGHA_BENCH_RUNS sets the number of runs (3), PGHA_STACK the stack, PGHA_RELEASE the Debian release, and PGHA_LAB and
PGHA_PREFIX the lab. The targets are only displayed; missing one is not a failure.
"""

from __future__ import annotations

import os
import sys
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path

from ansible_collections.pgha.cluster.tests.bench import disk, raw
from ansible_collections.pgha.cluster.tests.bench.cost import costs
from ansible_collections.pgha.cluster.tests.bench.figures import HEADING, Row
from ansible_collections.pgha.cluster.tests.bench.outage import FAULTS, outage
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.stacks import Agents, Drbd, Stack

ROLES = ("primary", "standby")
PACEMAKER_TARGETS = ("1.5", "8.0", "3.5", "0.3")
OUTAGES = ("kill", "power", "fast", "switchover")


def rows_of(stack: Stack) -> dict[str, Row]:
    """Return the empty rows of a stack's table."""
    kill, power, fast, switchover = ("0.5", "3.0", "3.0", "0.5") if isinstance(stack, Agents) else PACEMAKER_TARGETS
    by_hand = "power off, then pg_promote at once"
    rows = {
        "first": Row("first deploy [s]", "2 x base", "apt-get install and pg_basebackup"),
        "second": Row("second deploy, nothing to change [s]", "25.0"),
        "kill": Row("write outage, kill -9 [s]", kill, "pg_ctlcluster start at once"),
        "power": Row("write outage, power cut [s]", power, by_hand),
        "fast": Row("the same with tolerance 1 s [s]", fast),
        "switchover": Row("write outage, switchover [s]", switchover, "pg_ctl stop, then pg_promote at once", 2),
    }
    if isinstance(stack, Agents):
        for role in ROLES:
            rows[f"processor {role}"] = Row(f"agent of an idle {role} [% of a core]", "0.50", digits=2)
            rows[f"memory {role}"] = Row(f"agent of an idle {role} [MB]", "40.0")
    return rows


def measure(cluster: Cluster, fault_log: FaultLog, rows: Mapping[str, Row], repeats: int = 1) -> dict[str, set[str]]:
    """Measure a cluster on a new lab; return the packages that the deploy installed on each node.

    :param repeats: how often each outage is measured.
    """
    before = {server.name: raw.packages_of(server) for server in cluster.lab}
    rows["first"].ours.append(cluster.playbooks.must("deploy").seconds)
    added = {server.name: raw.packages_of(server) - before[server.name] for server in cluster.lab}
    rows["second"].ours.append(cluster.playbooks.must("deploy").seconds)
    cluster.wait_healthy()
    if "memory primary" in rows:
        roles = cluster.roles()
        for name, cost in costs(cluster.servers()).items():
            rows[f"processor {roles[name]}"].ours.append(cost.percent)
            rows[f"memory {roles[name]}"].ours.append(cost.megabytes)
    cluster.prepare_clients()
    for name in list(FAULTS) * repeats:
        rows[name].ours.append(outage(cluster, fault_log, name))
    usual = cluster.playbooks.variables
    try:
        cluster.playbooks.variables = {**usual, "pgha_failure_tolerance_seconds": 1}
        cluster.playbooks.must("deploy")
        rows["fast"].ours += [outage(cluster, fault_log, "power") for _repeat in range(repeats)]
    finally:
        cluster.playbooks.variables = usual
    return added


def measure_raw(cluster: Cluster, added: dict[str, set[str]], rows: Mapping[str, Row]) -> None:
    """Measure the manual baseline. A power cut destroys the pair, so it gets a new one."""
    raw.fresh(cluster)
    rows["first"].raw.append(raw.deploy(cluster, added))
    rows["kill"].raw.append(raw.kill_outage(cluster))
    rows["switchover"].raw.append(raw.switchover_outage(cluster))
    raw.fresh(cluster)
    rows["first"].raw.append(raw.deploy(cluster, added))
    rows["power"].raw.append(raw.power_outage(cluster))


def tables(cluster: Cluster, fault_log: FaultLog, runs: int) -> Iterator[str]:
    """Measure a streaming stack, each run on a new lab, and return the table."""
    rows = rows_of(cluster.stack)
    for run in range(1, runs + 1):
        print(f"{cluster.stack.name}, run {run} of {runs}", flush=True)
        raw.fresh(cluster)
        # A new database has none of the earlier rows.
        fault_log.kept = {}
        measure_raw(cluster, measure(cluster, fault_log, rows), rows)
    yield "\n".join([HEADING, *(row.line() for row in rows.values())])


def outage_tables(cluster: Cluster, fault_log: FaultLog, runs: int) -> Iterator[str]:
    """Measure each outage repeatedly on one lab, and the deploys and the baseline once; return the table."""
    rows = {name: row for name, row in rows_of(cluster.stack).items() if name in ("first", "second", *OUTAGES)}
    raw.fresh(cluster)
    measure_raw(cluster, measure(cluster, fault_log, rows, runs), rows)
    yield "\n".join([HEADING, *(row.line() for row in rows.values())])


def main() -> None:
    """Measure everything and print the tables."""
    runs = int(os.environ.get("PGHA_BENCH_RUNS", "3"))
    with tempfile.TemporaryDirectory() as directory:
        cluster = Cluster.chosen(Path(directory), {**raw.PLACE, **os.environ})
        fault_log = FaultLog(Path(directory) / "faults.json")
        streaming = outage_tables if sys.argv[1:] == ["outages"] else tables
        measured = disk.tables if isinstance(cluster.stack, Drbd) else streaming
        with raw.lab_removed(cluster):
            for table in measured(cluster, fault_log, runs):
                title = f"{cluster.stack.name}, {cluster.release}, median (min to max) of {runs}"
                print(f"\n{title}\n{table}\n", flush=True)


if __name__ == "__main__":
    main()
