# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench` for the drbd stack.

Everything runs on one cluster, because these nodes are slow and a deploy takes minutes: write outages, resyncs, and
last, because it destroys the cluster, commits per second. The outages have no baseline, because the manual setup is a
streaming pair and not comparable.
"""

from __future__ import annotations

import os
from collections.abc import Iterator

from ansible_collections.pgha.cluster.tests.bench import commits, raw
from ansible_collections.pgha.cluster.tests.bench.figures import HEADING, Row, rates, resyncs, shown
from ansible_collections.pgha.cluster.tests.bench.outage import outage
from ansible_collections.pgha.cluster.tests.bench.resync import resynced
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import PATIENCE
from ansible_collections.pgha.cluster.tests.support.servers.stacks import Drbd

SLOW = "3"
"""An SSH login takes two seconds under User-mode Linux."""
DISK_MEGABYTES = 1024
"""Room for the database, its WAL (wal_keep_size), and the largest amount written while a disk is disconnected."""
WRITTEN_MEGABYTES = (1, 16, 128)


def outages(cluster: Cluster, fault_log: FaultLog, runs: int) -> str:
    """Deploy once and measure the write outages."""
    rows = {
        "deploy": Row("first deploy [s]"),
        "power": Row("write outage, power cut [s]"),
        "switchover": Row("write outage, switchover [s]"),
    }
    rows["deploy"].ours.append(cluster.playbooks.must("deploy").seconds)
    cluster.wait_healthy()
    cluster.prepare_clients()
    for run in range(1, runs + 1):
        for name in ("power", "switchover"):
            rows[name].ours.append(outage(cluster, fault_log, name))
            print(f"{name}, run {run} of {runs}: {rows[name].ours[-1]:.1f} s", flush=True)
    return "\n".join([HEADING, *(row.line() for row in rows.values())])


def caught_up(cluster: Cluster, runs: int) -> str:
    """Measure the cost of a resync for each amount written."""
    measured = []
    for run in range(1, runs + 1):
        for megabytes in WRITTEN_MEGABYTES:
            one = resynced(cluster, megabytes)
            cost = f"{one.lacking:.1f} MB in {one.seconds:.1f} s"
            print(f"resync after {megabytes} MB, run {run} of {runs}: {cost}", flush=True)
            measured.append(one)
    return resyncs(measured)


def committed(cluster: Cluster, runs: int) -> str:
    """Measure commits per second on DRBD and on the setups that it is compared with."""
    cluster.wait_healthy()
    found = {}
    for what, measured in commits.measured(commits.Setup(cluster), runs):
        print(f"commits per second, {what}: {shown(measured)}", flush=True)
        found[what] = measured
    return rates(found, commits.ALONE)


def tables(cluster: Cluster, fault_log: FaultLog, runs: int) -> Iterator[str]:
    """Yield each table as soon as it is complete, because a later measurement may fail."""
    os.environ.setdefault(PATIENCE, SLOW)
    print(f"{cluster.stack.name}: creating the lab and deploying", flush=True)
    cluster.playbooks.variables = {**cluster.playbooks.variables, "lab_disk_megabytes": DISK_MEGABYTES}
    raw.fresh(cluster)
    yield outages(cluster, fault_log, runs)
    # A shared disk has no second copy.
    if cluster.stack.name == Drbd.name:
        yield caught_up(cluster, runs)
        yield committed(cluster, runs)
