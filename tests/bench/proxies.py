# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-proxies`: outages and throughput through each proxy, beside a direct connection at the same time."""

from __future__ import annotations

import os
import re
import tempfile
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.pgha.cluster.tests.bench import raw
from ansible_collections.pgha.cluster.tests.bench.figures import HEADING, Row
from ansible_collections.pgha.cluster.tests.support.clients import proxies
from ansible_collections.pgha.cluster.tests.support.clients.proxies import DIRECT, PORTS, READ_PORT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

ADDED = {"haproxy": "+0.5", "pgbouncer": "+0.5", "pgpool": "+2.0"}
SESSIONS = 100


def compared(what: str, runs: list[dict[str, float]], targets: Mapping[str, str], digits: int = 2) -> list[Row]:
    """Return a row for each proxy, with the direct connection as its baseline."""
    direct = [one[DIRECT] for one in runs]
    return [
        Row(what.format(name), targets.get(name, "-"), DIRECT, digits, [one[name] for one in runs], direct)
        for name in PORTS
    ]


def throughput(cluster: Cluster, *options: str) -> dict[str, float]:
    """Return pgbench's transactions per second on each way."""
    found = {}
    for name, (host, port) in proxies.entries(cluster).items():
        output = proxies.program(cluster, "pgbench", "-h", host, "-p", str(port), "-n", "-c8", "-T5", *options)
        found[name] = float(re.findall(r"tps = ([0-9.]+)", output)[0])
    return found


def unevenness(cluster: Cluster, port: int) -> float:
    """Return by how many percent the busiest standby is above an even share."""
    counts = proxies.spread(cluster, proxies.vip(cluster), port, SESSIONS)
    return 100 * (max(counts.values()) * (len(cluster.database) - 1) / SESSIONS - 1)


def measure(cluster: Cluster, runs: int) -> list[Row]:
    """Measure a deployed cluster."""
    cluster.wait_healthy()
    cluster.prepare_clients()
    rows = [
        Row(f"reads above even, {name} [%]", "10", digits=0, ours=[unevenness(cluster, port) for _run in range(runs)])
        for name, port in (("haproxy", READ_PORT), ("pgpool", PORTS["pgpool"]))
    ]
    with proxies.writing(cluster, "bench") as writers:
        found = [proxies.switch_over(writers) for _run in range(runs)]
        rows += compared("switchover, {} [s]", found, ADDED)
        found = [proxies.power_cut(writers, cluster.primary()) for _run in range(runs)]
        rows += compared("primary's power cut, {} [s]", found, ADDED)
        found = [proxies.power_cut(writers, proxies.active(cluster)) for _run in range(runs)]
        rows += compared("proxy's power cut, {} [s]", found, dict.fromkeys(PORTS, "3.0"))
    proxies.program(cluster, "pgbench", "-h", cluster.write, "--initialize", "--quiet", "--scale=8")
    rows += compared("TPC-B-like, {} [1/s]", [throughput(cluster) for _run in range(runs)], {}, 0)
    return rows + compared("selects, {} [1/s]", [throughput(cluster, "-S") for _run in range(runs)], {}, 0)


def main() -> None:
    """Deploy a new lab, measure, and print the table."""
    runs = int(os.environ.get("PGHA_BENCH_RUNS", "3"))
    with tempfile.TemporaryDirectory() as directory:
        cluster = Cluster.chosen(Path(directory), {**raw.PLACE, **os.environ, "PGHA_STACK": "proxy"})
        with raw.lab_removed(cluster):
            raw.fresh(cluster)
            cluster.playbooks.must("deploy")
            rows = measure(cluster, runs)
    print(f"\npacemaker with three nodes, {cluster.release}, median (min to max) of {runs}\n{HEADING}")
    print("\n".join(row.line() for row in rows))


if __name__ == "__main__":
    main()
