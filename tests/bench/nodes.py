# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-nodes`: the time of a deploy and of the status by the number of nodes, beside Ansible's own growth."""

from __future__ import annotations

import json
import os
import shutil
import tempfile
import time
from pathlib import Path

import yaml
from ansible_collections.pgha.cluster.tests.bench import raw
from ansible_collections.pgha.cluster.tests.bench.figures import HEADING, Row
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import run

COUNTS = (2, 3, 5)
WITHOUT_PROXIES = {"pgha_haproxy": False, "pgha_pgbouncer": False, "pgha_pgpool": False, "pgha_proxy_vip": ""}


def with_nodes(directory: Path, count: int) -> Cluster:
    """Return the cluster of the inventory lab_proxy with this many nodes, and no proxy."""
    cluster = Cluster.chosen(directory, {**raw.PLACE, **os.environ, "PGHA_STACK": "proxy"})
    inventory = shutil.copytree(cluster.playbooks.inventory, directory / str(count))
    hosts = yaml.safe_load((inventory / "hosts.yml").read_text(encoding="utf-8"))
    nodes = {f"n{number}": {"lab_number": 10 + number} for number in range(1, count + 1)}
    hosts["all"]["children"]["pgha_database"]["hosts"] = nodes
    hosts["all"]["children"]["pgha_proxy"] = None
    (inventory / "hosts.yml").write_text(yaml.safe_dump(hosts), encoding="utf-8")
    cluster.playbooks.inventory, cluster.database = inventory, tuple(nodes)
    cluster.playbooks.variables = {**cluster.playbooks.variables, **WITHOUT_PROXIES}
    return cluster


def gather_facts(cluster: Cluster) -> float:
    """Return how long Ansible takes to run its module setup on the nodes."""
    playbooks, begin = cluster.playbooks, time.monotonic()
    argv = [
        "ansible",
        "-i",
        str(playbooks.inventory),
        "-e",
        json.dumps(playbooks.variables),
        "-m",
        "setup",
        "pgha_database",
    ]
    assert run(argv, timeout=120).rc == 0
    return time.monotonic() - begin


def measure(cluster: Cluster, runs: int) -> list[Row]:
    """Deploy a new lab once, and repeat the rest."""
    count = len(cluster.database)
    first, full = Row(f"first deploy, {count} nodes [s]"), Row(f"thorough deploy, {count} nodes [s]")
    status = Row(f"status, {count} nodes [s]", beside="ansible -m setup")
    with raw.lab_removed(cluster):
        raw.fresh(cluster)
        first.ours.append(cluster.playbooks.must("deploy").seconds)
        cluster.wait_healthy()
        for _run in range(runs):
            full.ours.append(cluster.playbooks.must("deploy", pgha_thorough=True).seconds)
            status.ours.append(cluster.playbooks.must("status").seconds)
            status.raw.append(gather_facts(cluster))
    return [first, full, status]


def main() -> None:
    """Measure, and print the table."""
    runs = int(os.environ.get("PGHA_BENCH_RUNS", "3"))
    print(f"pacemaker, median (min to max) of {runs}; the first deploy once\n{HEADING}")
    with tempfile.TemporaryDirectory() as directory:
        for count in COUNTS:
            print("\n".join(row.line() for row in measure(with_nodes(Path(directory), count), runs)), flush=True)


if __name__ == "__main__":
    main()
