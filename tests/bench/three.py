# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three nodes under the application's load, beside three of Patroni 4 with quorum commit, at two timings.

The arguments select some of the ROWS; only a run of all is published. PGHA_BENCH_RUNS is the number of runs (3).
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
import sys
import time
from collections.abc import Callable, Iterator, Mapping

from ansible_collections.pgha.cluster.tests.bench import recovery, results
from ansible_collections.pgha.cluster.tests.bench.busy import FASTEST, FAULTS
from ansible_collections.pgha.cluster.tests.bench.results import Figure
from ansible_collections.pgha.cluster.tests.support.clients.application import (
    Application,
    application_on,
    must_deploy_and_start,
)
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.provision import on_a_lab

Fault = Callable[[Cluster], contextlib.AbstractContextManager[None]]
ROWS = {
    "three": ("`vote`, three nodes", {}),
    "patroni": ("Patroni 4, default timing", {"pgha_stack": "patroni"}),
    "patroni-fastest": ("Patroni 4, fastest timing", {**FASTEST, "pgha_stack": "patroni"}),
}
PATRONICTL = "patronictl -c /etc/patroni/config.yml"
STANDBY_FAULT_SECONDS, THROUGHPUT_SECONDS = 8, 10


def _of_a_standby(fault: Callable[[Server], contextlib.AbstractContextManager[None]]) -> Fault:
    @contextlib.contextmanager
    def lasting(cluster: Cluster) -> Iterator[None]:
        with fault(cluster.other(cluster.primary())):
            # Its duration is part of the fault: the primary gives the standby up meanwhile.
            time.sleep(STANDBY_FAULT_SECONDS)
            yield

    return lasting


STANDBY_FAULTS: Mapping[str, Fault] = {
    "Standby: power cut": _of_a_standby(faults.power_cut),
    "Standby: frozen": _of_a_standby(faults.frozen),
    "Standby: slow disk": _of_a_standby(lambda server: faults.sick(server, "disk", "slow", "/var")),
}


def _switch_patroni(cluster: Cluster) -> contextlib.AbstractContextManager[None]:
    primary = cluster.primary()
    command = f"{PATRONICTL} switchover --force --candidate {cluster.other(primary).name}"
    # The playbook runs its checkpoints first too.
    return recovery.after(
        lambda: (cluster.must_sql(primary, "CHECKPOINT", timeout=300), primary.must(command, timeout=120))
    )


def _use_strict_mode(cluster: Cluster) -> None:
    primary = cluster.primary()
    primary.must(f"{PATRONICTL} edit-config --force --set synchronous_mode_strict=true")
    wait_until(lambda: sum(line.endswith("quorum") for line in cluster.standbys(primary)) == 2, 60, "quorum commit")


def _commits_per_second(application: Application) -> float:
    application.ask("CHECKPOINT")
    output = application.pgbench("--no-vacuum", "--client=8", f"--time={THROUGHPUT_SECONDS}")
    return float(re.findall(r"tps = ([\d.]+)", output)[0])


def measure(name: str, runs: int) -> Iterator[Figure]:
    """Run each fault on a new cluster. A lost commit ends the benchmark."""
    (label, variables), ours = ROWS[name], name == "three"
    example = Example("three", "bthree", "10.166", "trixie", disks=("/var",), variables=variables)
    with on_a_lab(example) as cluster, application_on(cluster) as application:
        must_deploy_and_start(application)
        if not ours:
            _use_strict_mode(cluster)
        application.stop()
        for _run in range(runs):
            yield Figure(label, "Commits per second", round(_commits_per_second(application)), "throughput")
        application.resume()
        chosen = {**FAULTS, **(STANDBY_FAULTS if ours else {"Switchover": _switch_patroni})}
        for fault in list(chosen) * runs:
            application.wait_busy()
            found = recovery.measure(cluster, chosen[fault](cluster))
            print(label, fault, found, flush=True)
            assert not found.lost
            yield Figure(label, fault, round(found.outage, 2), "outage")
            if fault in FAULTS:
                yield Figure(label, fault, round(found.redundant, 2), "redundancy")


def main() -> None:
    """Measure the rows one after the other, and print the tables."""
    names, runs = list(dict.fromkeys(sys.argv[1:] or ROWS)), int(os.environ.get("PGHA_BENCH_RUNS", "3"))
    if not set(names) <= set(ROWS):
        sys.exit(f"The rows are {', '.join(ROWS)}.")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    run, figures = results.this_run(), [figure for name in names for figure in measure(name, runs)]
    print(f"\nWrite outage [s]\n\n{results.table(figures, 'outage')}")
    print(f"\nFrom the end of the fault to redundancy [s]\n\n{results.table(figures, 'redundancy')}")
    print(f"\n{results.table(figures, 'throughput')}")
    if len(names) == len(ROWS) and runs >= 3:
        results.publish("three", run, figures)


if __name__ == "__main__":
    main()
