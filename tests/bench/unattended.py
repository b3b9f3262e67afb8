# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-unattended`: the automatic rejoin, the health endpoints and the alerts, each beside a baseline.

It reads the same environment as `make bench`. PGHA_BENCH_SIZES lists the database sizes for the rejoin, in GB.
"""

from __future__ import annotations

import http.client
import json
import os
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.pgha.cluster.tests.bench import raw
from ansible_collections.pgha.cluster.tests.bench.cost import costs
from ansible_collections.pgha.cluster.tests.bench.figures import GIGABYTE, HEADING, Row, listed
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.local.listener import Listener
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.scenarios import WEBHOOK_PORT

RATE, LOAD_SECONDS, IDLE_SECONDS = 200, 5, 20
STATIC_PORT = 8009
# Runs on the standby. It prints when PostgreSQL has left recovery, and when /primary is first 200.
WATCH = f"""
import http.client, psycopg2, time
connection = psycopg2.connect("")
connection.autocommit = True
cursor = connection.cursor()
while cursor.execute("SELECT pg_is_in_recovery()") or cursor.fetchone()[0]:
    time.sleep(0.02)
print(time.time())
while (one := http.client.HTTPConnection("127.0.0.1", {health.PORT})).request("GET", "/primary") or (
    one.getresponse().status != 200
):
    time.sleep(0.02)
print(time.time())
"""
FILL = """
CREATE TABLE IF NOT EXISTS ballast (filler text) WITH (autovacuum_enabled = off);
INSERT INTO ballast SELECT repeat('x', 1000) FROM generate_series(1, ({size} - pg_database_size('postgres')) / 1170);
CHECKPOINT;
"""


def p99(server: Server, port: int, path: str) -> float:
    """Send requests at a fixed rate, and return the 99th percentile in milliseconds from when each was due."""
    began, taken = time.monotonic(), []
    for number in range(RATE * LOAD_SECONDS):
        due = began + number / RATE
        time.sleep(max(due - time.monotonic(), 0))
        connection = http.client.HTTPConnection(server.addresses["public"], port, timeout=5)
        connection.request("GET", path)
        response = connection.getresponse()
        assert (response.status, bool(response.read())) == (200, True)
        connection.close()
        taken.append(1000 * (time.monotonic() - due))
    return statistics.quantiles(taken, n=100)[-1]


def latency(cluster: Cluster, runs: int) -> Row:
    """Measure the health service, and Python's own web server with the same body."""
    row, server = Row(f"p99 at {RATE} requests/s [ms]", "20.0", "python3 -m http.server"), cluster.primary()
    server.must(f"systemd-run --unit static --collect python3 -m http.server --directory /run/pgha-node {STATIC_PORT}")
    wait_until(lambda: server.must(f"ss -Hltn sport {STATIC_PORT}"), 30, "the web server listens")
    for _run in range(runs):
        row.ours.append(p99(server, health.PORT, "/primary"))
        row.raw.append(p99(server, STATIC_PORT, "/state.json"))
    server.must("systemctl stop static")
    return row


def idle(cluster: Cluster, runs: int) -> list[Row]:
    """Measure both services on the idle primary, and the cluster manager at the same time."""
    manager, primary = cluster.stack.service, cluster.primary()
    rows = {
        unit: (Row(f"idle {unit} [% of a core]", "0.50", manager, 2), Row(f"idle {unit} [MB]", "40.0"))
        for unit in ("pgha-health", "pgha-observer")
    }
    for _run in range(runs):
        with ThreadPoolExecutor() as pool:
            running = {unit: pool.submit(costs, [primary], IDLE_SECONDS, unit) for unit in (*rows, manager)}
        found = {unit: one.result()[primary.name] for unit, one in running.items()}
        for unit, (processor, memory) in rows.items():
            processor.ours.append(found[unit].percent)
            processor.raw.append(found[manager].percent)
            memory.ours.append(found[unit].megabytes)
    return [row for pair in rows.values() for row in pair]


def power_cut(cluster: Cluster, lost: Server) -> float:
    """Cut a node's power under load, and return the seconds from its first SSH login to redundancy."""
    other = cluster.other(lost)
    with cluster.traffic("bench") as traffic:
        with faults.power_cut(lost):
            traffic.wait_writes(time.monotonic(), 120, "clients commit again")
            wait_until(lambda: health.state(other).get("redundant") is False, 30, "the loss is known")
        booted = time.monotonic()
        wait_until(lambda: health.state(other).get("redundant"), 300, "the cluster is redundant")
        return time.monotonic() - booted


def failover(cluster: Cluster, listener: Listener) -> tuple[float, float, float]:
    """Return the seconds from the promotion to the new answer and to the alert, and from the boot to redundancy."""
    cluster.wait_healthy()
    old = cluster.primary()
    listener.bodies.clear()

    def alerted() -> float:
        wait_until(lambda: "failover" in (json.loads(one)["kind"] for one in listener.bodies), 120, "the alert comes")
        return time.time()

    with ThreadPoolExecutor() as pool:
        watch = pool.submit(cluster.other(old).ssh, "cd / && runuser -u postgres -- python3", stdin=WATCH, timeout=120)
        alert = pool.submit(alerted)
        rejoin = power_cut(cluster, old)
    promoted, answered = map(float, watch.result().stdout.split())
    return answered - promoted, alert.result() - promoted, rejoin


def measure(cluster: Cluster, runs: int, sizes: list[float]) -> list[Row]:
    """Measure a deployed cluster whose webhook is this host."""
    cluster.prepare_clients()
    cluster.wait_healthy()
    answer, alert = Row("promotion to /primary [s]", "0.50", digits=2), Row("promotion to the webhook [s]", "5.0")
    rows = [latency(cluster, runs), *idle(cluster, runs), answer, alert]
    with Listener(f"{cluster.prefix}.2.1", WEBHOOK_PORT) as listener:
        for size in sizes:
            cluster.must_sql(cluster.primary(), FILL.format(size=round(size * GIGABYTE)), timeout=900)
            rejoin = Row(f"boot to redundant, {size:g} GB [s]", "20.0", "a standby's boot, with no rewind")
            # pg_rewind copies all of it, whatever the divergence.
            wal = Row(f"the primary's pg_wal, {size:g} GB [MB]", digits=0)
            rows += [rejoin, wal]
            for _run in range(runs):
                for row, seconds in zip((answer, alert, rejoin), failover(cluster, listener), strict=True):
                    row.ours.append(seconds)
                wal.ours.append(
                    float(cluster.must_sql(cluster.primary(), "SELECT sum(size) / 1e6 FROM pg_ls_waldir()"))
                )
            cluster.wait_healthy()
            rejoin.raw.append(power_cut(cluster, cluster.other(cluster.primary())))
    return rows


def main() -> None:
    """Deploy a new lab, measure, and print the table."""
    runs, sizes = int(os.environ.get("PGHA_BENCH_RUNS", "3")), listed(os.environ.get("PGHA_BENCH_SIZES", "0.05,1,4"))
    with tempfile.TemporaryDirectory() as directory:
        cluster = Cluster.chosen(Path(directory), {**raw.PLACE, **os.environ, "MOLECULE_SCENARIO_NAME": "unattended"})
        with raw.lab_removed(cluster):
            raw.fresh(cluster)
            cluster.playbooks.must("deploy")
            rows = measure(cluster, runs, sizes)
    print(f"\n{cluster.stack.name}, {cluster.release}, median (min to max) of {runs}\n{HEADING}")
    print("\n".join(row.line() for row in rows))


if __name__ == "__main__":
    main()
