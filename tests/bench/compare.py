# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-compare`: the same faults under the same writer on every stack, at its default and fastest settings.

Each measurement is stored in build/bench/compare.jsonl at once, so that a second run continues with the missing ones.
The arguments name the stacks to measure; by default all.
"""

from __future__ import annotations

import contextlib
import os
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.tests.bench import comparison, raw, recovery
from ansible_collections.pgha.cluster.tests.bench.comparison import Result
from ansible_collections.pgha.cluster.tests.bench.recovery import DEADLINE_SECONDS, after
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

OUTPUT = PROJECT / "build" / "bench"
OURS = {"T = 5": {}, "T = 1": {"pgha_failure_tolerance_seconds": 1}}
FASTEST = {"pgha_patroni": {"ttl": 20, "loop_wait": 1, "retry_timeout": 3, "primary_start_timeout": 0}}
SETTINGS: Mapping[str, Mapping[str, Mapping[str, Any]]] = {
    **dict.fromkeys(("pacemaker", "keepalived", "vote", "cloud", "drbd"), OURS),
    "patroni": {"defaults": {}, "fastest": FASTEST},
    "patroni-etcd": {"fastest": {**FASTEST, "pgha_etcd": True}},
}
"""By lab inventory. Patroni on etcd needs a lab of its own, on Debian 13."""


def inject(fault: str, cluster: Cluster, primary: Server) -> contextlib.AbstractContextManager[None]:
    """Return one of :data:`comparison.FAULTS`."""
    return {
        "switchover": lambda: after(lambda: cluster.playbooks.must("switchover")),
        "kill -9": lambda: faults.killed(primary, "postgres"),
        "power cut": lambda: faults.power_cut(primary),
        "freeze": lambda: faults.frozen(primary),
        "cable cut": lambda: faults.cables_cut(primary),
        "4 s stall": lambda: after(lambda: primary.stall(4)),
    }[fault]()


def measure(cluster: Cluster, stack: str, setting: str, fault: str) -> Result:
    """Measure one of :data:`comparison.FAULTS`."""
    cluster.wait_healthy(DEADLINE_SECONDS)
    found = recovery.measure(cluster, inject(fault, cluster, cluster.primary()))
    return Result(stack, setting, fault, round(found.outage, 2), round(found.redundant, 2), found.lost)


def measure_stack(stack: str, runs: int, path: Path) -> None:
    """Take the measurements of a stack that the file lacks."""
    stored = comparison.load(path)
    missing = {one: comparison.missing(stored, stack, one, runs) for one in SETTINGS[stack]}
    if not any(missing.values()):
        return
    with tempfile.TemporaryDirectory() as directory:
        chosen = (
            {"PGHA_STACK": "patroni", "PGHA_RELEASE": "trixie"} if stack == "patroni-etcd" else {"PGHA_STACK": stack}
        )
        cluster = Cluster.chosen(Path(directory), {**raw.PLACE, **os.environ, **chosen})
        usual = cluster.playbooks.variables
        with raw.lab_removed(cluster):
            raw.fresh(cluster)
            for setting in (one for one, wanted in missing.items() if wanted):
                cluster.playbooks.variables = {**usual, **SETTINGS[stack][setting]}
                cluster.playbooks.must("deploy")
                cluster.wait_healthy(DEADLINE_SECONDS)
                cluster.prepare_clients()
                for fault in missing[setting]:
                    result = measure(cluster, stack, setting, fault)
                    print(result, flush=True)
                    comparison.append(path, result)


def main() -> None:
    """Measure, then print the tables and write the plot of everything that is stored."""
    stacks, path = sys.argv[1:] or list(SETTINGS), OUTPUT / "compare.jsonl"
    if unknown := [one for one in stacks if one not in SETTINGS]:
        sys.exit(f"Unknown stack {', '.join(unknown)}; choose from {', '.join(SETTINGS)}.")
    OUTPUT.mkdir(parents=True, exist_ok=True)
    for stack in stacks:
        measure_stack(stack, int(os.environ.get("PGHA_BENCH_RUNS", "3")), path)
    results = comparison.load(path)
    print(f"\nWrite outage [s]\n\n{comparison.table(results, 'outage')}")
    print(f"\nFrom the end of the fault to redundancy [s]\n\n{comparison.table(results, 'redundant')}")
    (OUTPUT / "compare.svg").write_text(comparison.drawn(results), encoding="utf-8")


if __name__ == "__main__":
    main()
