# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write outages and the idle cost of the stack pacemaker, beside release 0.3.0.

The release deploys its example and is measured. This tree then migrates that cluster under load, and is measured.
The arguments are the numbers of nodes (2 and 3), or "vote" for that stack. PGHA_RELEASE is the Debian release,
PGHA_BENCH_RUNS the runs (3), and PGHA_BENCH_MATCH selects faults by a part of their name.
"""

from __future__ import annotations

import contextlib
import os
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.drill.observer import TABLE as OBSERVED
from ansible_collections.pgha.cluster.plugins.module_utils.drill.writer import TABLE as WRITTEN
from ansible_collections.pgha.cluster.tests.bench import recovery
from ansible_collections.pgha.cluster.tests.bench.cost import unit_costs
from ansible_collections.pgha.cluster.tests.bench.figures import shown
from ansible_collections.pgha.cluster.tests.bench.recovery import DEADLINE_SECONDS, after
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import releases
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import Playbooks
from ansible_collections.pgha.cluster.tests.support.operations.steps import switch_over_on
from ansible_collections.pgha.cluster.tests.support.servers.examples import (
    SHOP,
    THIRD_NODE,
    Example,
    ExampleCluster,
    on_a_lab,
)
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

Figures = Mapping[str, Sequence[float]]
Fault = Callable[[ExampleCluster], contextlib.AbstractContextManager[None]]
OURS = ("pgha-guard", "pgha-watch", "pgha-recall", "pgha-agent", "pgha-observer", "pgha-health")
UNTIL = "until the primary shuts down [s]"
STACK = ("pacemaker", "corosync", "corosync-qdevice", *OURS)


def awaited_standby(cluster: ExampleCluster) -> Server:
    """Return a standby that commits wait for."""
    lines = cluster.standbys(cluster.primary())
    return cluster.lab[next(line.split()[0] for line in lines if line.endswith((" sync", " quorum")))]


FAULTS: Mapping[str, tuple[Fault, tuple[int, ...]]] = {
    "`kill -9`": (lambda cluster: faults.killed(cluster.primary(), "postgres"), (2, 3)),
    "Shutdown of the primary's host": (lambda cluster: faults.shut_down(cluster.primary()), (2,)),
    "Power cut": (lambda cluster: faults.power_cut(cluster.primary()), (2, 3)),
    "Power cut of one standby": (lambda cluster: faults.power_cut(awaited_standby(cluster)), (3,)),
}
"""Each fault, and the numbers of nodes with which it is measured."""


def outage(cluster: ExampleCluster, fault: Fault) -> float:
    """Return the longest time without a commit until the cluster has healed. No commit may be lost."""
    found = recovery.measure(cluster, fault(cluster))
    assert not found.lost
    return found.outage


def until_the_shutdown(primary: Server, began: float) -> float:
    """Return the seconds from a Unix time to the next shutdown request in the server log."""
    requests = primary.must(
        "grep -h 'received fast shutdown' /var/log/postgresql/*.log | cut -c1-27 | date -f - +%s.%N"
    )
    return min(at - began for at in map(float, requests.split()) if at > began)


def measure_command(cluster: ExampleCluster, runs: int) -> Figures:
    """Measure ``pgha switchover``, which the release lacks."""
    figures = defaultdict(list)

    def switch_over() -> None:
        primary, began = cluster.primary(), time.time()
        figures["`pgha switchover`, until its checks have passed [s]"].append(switch_over_on(primary))
        figures[f"`pgha switchover`, {UNTIL}"].append(until_the_shutdown(primary, began))

    for _run in range(runs):
        figures["`pgha switchover` [s]"].append(outage(cluster, lambda _cluster: after(switch_over)))
    return figures


def measure(cluster: ExampleCluster, runs: int) -> Figures:
    """Measure each fault repeatedly, and the idle cost of each node."""
    figures = defaultdict(list)

    def switch_over() -> None:
        primary, began = cluster.primary(), time.time()
        cluster.playbooks.must("switchover")
        figures[f"`switchover.yml`, {UNTIL}"].append(until_the_shutdown(primary, began))

    measured = {"Switchover": (lambda _cluster: after(switch_over), (2, 3)), **FAULTS}
    for name, (fault, counts) in list(measured.items()) * runs:
        if len(cluster.database) in counts and os.environ.get("PGHA_BENCH_MATCH", "") in name:
            figures[f"{name} [s]"].append(seconds := outage(cluster, fault))
            print(f"{name}: {seconds:.2f} s", flush=True)
    for costs in unit_costs(cluster.servers(), STACK):
        print(costs, flush=True)
        figures["Idle stack [% of a core]"].append(sum(cost.percent for cost in costs.values()))
        figures["Our services [% of a core]"].append(sum(costs[unit].percent for unit in OURS if unit in costs))
        figures["Memory of our services [MB]"].append(sum(costs[unit].megabytes for unit in OURS if unit in costs))
    return figures


def migrate(cluster: ExampleCluster) -> float:
    """Deploy this tree, which must restart nothing; return the write outage."""
    before = cluster.instances()
    cluster.playbooks = Playbooks(cluster.inventory, cluster.playbooks.variables)
    seconds = outage(cluster, lambda _cluster: after(lambda: cluster.playbooks.must("deploy")))
    assert cluster.instances() == before
    return seconds


def compare(stack: str, nodes: int, tree: Path, runs: int) -> str:
    """Measure both on a new lab, and return the table in Markdown."""
    debian, additions = os.environ.get("PGHA_RELEASE", "bookworm"), (THIRD_NODE,) * (nodes - 2)
    with on_a_lab(Example(stack, f"agent{nodes}", f"10.{165 + nodes}", debian, additions, tree=tree)) as cluster:
        cluster.playbooks = releases.playbooks_of(tree, cluster.inventory, cluster.playbooks.variables)
        users = [{"name": SHOP, "password": cluster.password}]
        cluster.declare("users", {"pgha_users": users, "pgha_databases": [{"name": SHOP, "owner": SHOP}]})
        cluster.playbooks.must("deploy")
        cluster.wait_healthy(DEADLINE_SECONDS)
        cluster.must_sql(cluster.primary(), f"SET ROLE {SHOP}; {WRITTEN}; {OBSERVED};", SHOP)
        release = measure(cluster, runs)
        migration = migrate(cluster)
        ours, command = measure(cluster, runs), measure_command(cluster, runs)
    rows = [[f"{stack}, {nodes} nodes, {debian}, median (min to max) of {runs}", "This tree", "0.3.0"], ["---"] * 3]
    rows += [[name, shown(ours[name], 2), shown(release[name], 2)] for name in ours]
    rows += [[name, shown(values, 2), ""] for name, values in command.items()]
    rows.append(["The migration [s]", f"{migration:.2f}", ""])
    return "\n".join(f"| {' | '.join(cells)} |" for cells in rows)


def main() -> None:
    """Print a table for each number of nodes."""
    counts = sys.argv[1:] or ["2", "3"]
    if not set(counts) <= {"2", "3", "vote"}:
        sys.exit("NODES takes 2, 3 and vote.")
    with tempfile.TemporaryDirectory() as directory:
        tree = releases.export(releases.RELEASE_0_3_0, Path(directory))
        for word in counts:
            stack, nodes = ("pacemaker", int(word)) if word.isdigit() else (word, 2)
            print(f"\n{compare(stack, nodes, tree, int(os.environ.get('PGHA_BENCH_RUNS', '3')))}\n", flush=True)


if __name__ == "__main__":
    main()
