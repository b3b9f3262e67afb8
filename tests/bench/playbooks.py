# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time of four playbook runs, beside release 0.3.0, on an idle example inventory with backups.

PGHA_STACK selects the stack, PGHA_RELEASE the Debian release, and PGHA_BENCH_RUNS the number of runs (3).
PGHA_BENCH_MATCH=First measures only the first deploy.
"""

import os
import re
import statistics
import subprocess
import tempfile
import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible_collections.pgha.cluster.tests.bench.figures import shown
from ansible_collections.pgha.cluster.tests.support.operations import releases
from ansible_collections.pgha.cluster.tests.support.operations.calls import RemoteCalls
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.examples import BACKUPS, Example, ExampleCluster, on_a_lab

PACKAGE_TASK = re.compile(r"Install packages|Refresh the package lists")
ROWS = {
    "first": ("First deploy, without package installation", 0.6),
    "calls": ("Remote calls of the first deploy", 0.5),
    "user": ("Deploy of one new user", 1),
    "hba": ("Deploy of one new hba entry", 1),
    "restore": ("`restore.yml` of an empty database", 1),
}
Times = Mapping[str, Sequence[float]]


def first_deploy(cluster: ExampleCluster, calls: RemoteCalls) -> float:
    """Return the seconds of all tasks but those that wait for apt."""
    playbooks, seconds, since, counted = cluster.playbooks, 0.0, time.monotonic(), True
    environment = {**playbooks.environment(), **calls.environment, "PYTHONUNBUFFERED": "1"}
    with subprocess.Popen(
        playbooks.argv("deploy"), env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True
    ) as process:
        for line in process.stdout:
            if line.startswith(("TASK [", "PLAY RECAP")):
                seconds += (time.monotonic() - since) * counted
                since, counted = time.monotonic(), not PACKAGE_TASK.search(line)
    assert process.returncode == 0, "the deploy failed"
    return seconds


def measure(example: Example, times: dict[str, list[float]]) -> None:
    """Measure each row once, on a new lab."""
    with on_a_lab(example) as cluster:
        if example.tree != PROJECT:
            cluster.playbooks = releases.playbooks_of(example.tree, cluster.inventory, cluster.playbooks.variables)
        users = [{"name": "shop", "password": cluster.password}]
        cluster.declare("users", {"pgha_users": users, "pgha_databases": [{"name": "shop", "owner": "shop"}]})
        calls = RemoteCalls(cluster.work)
        times["first"].append(first_deploy(cluster, calls))
        times["calls"].append(calls.by_task().total())
        if os.environ.get("PGHA_BENCH_MATCH") == "First":
            return
        cluster.declare("users_2", {"pgha_users": [*users, {"name": "reports", "password": cluster.password}]})
        times["user"].append(cluster.playbooks.must("deploy").seconds)
        rule = {"type": "hostssl", "database": "all", "user": "all", "address": "192.0.3.0/24", "method": "reject"}
        cluster.declare("hba", {"postgresql_hba": [rule]})
        times["hba"].append(cluster.playbooks.must("deploy").seconds)
        restored = cluster.playbooks.must("restore", pgha_restore_to="latest", pgha_confirm=cluster.cluster_name)
        times["restore"].append(restored.seconds)


def table(ours: Times, release: Times) -> str:
    """Return the medians and their ratio, in Markdown."""
    rows = [["", "This tree", "0.3.0", "Ratio", "Target"], ["---"] * 5]
    for key, (title, target) in ((key, row) for key, row in ROWS.items() if key in ours):
        ratio = statistics.median(ours[key]) / statistics.median(release[key])
        rows.append([title, shown(ours[key]), shown(release[key]), f"{ratio:.2f}", str(target)])
    return "\n".join(f"| {' | '.join(cells)} |" for cells in rows)


def main() -> None:
    """Measure both trees in turn, and print the table."""
    runs, stack = int(os.environ.get("PGHA_BENCH_RUNS", "3")), os.environ.get("PGHA_STACK", "vote")
    debian = os.environ.get("PGHA_RELEASE", "bookworm")
    with tempfile.TemporaryDirectory() as directory:
        trees = (PROJECT, releases.export(releases.RELEASE_0_3_0, Path(directory)))
        times = {tree: defaultdict(list) for tree in trees}
        for tree in trees * runs:
            measure(Example(stack, "plays", "10.166", debian, (BACKUPS,), tree=tree), times[tree])
            print("this tree" if tree == PROJECT else "0.3.0", dict(times[tree]), flush=True)
    print(f"\n{stack}, {debian}, seconds or calls, median (min to max) of {runs}\n\n{table(*times.values())}")


if __name__ == "__main__":
    main()
