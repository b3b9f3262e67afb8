# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write outage and time to redundancy under the application's load, on every example inventory and on Patroni.

The arguments select some of the ROWS. PGHA_RELEASE is the Debian release, and PGHA_BENCH_RUNS the number of runs (3).
Each row is kept in build/bench/busy.jsonl, so a second run on the same commit continues. Once the HEADLINE is complete,
it is published.
"""

import contextlib
import os
import signal
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.pgha.cluster.tests.bench import recovery, results
from ansible_collections.pgha.cluster.tests.bench.results import Figure, Run
from ansible_collections.pgha.cluster.tests.support.clients.application import application_on, must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import releases
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.operations.upgrades import on_the_release
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example
from ansible_collections.pgha.cluster.tests.support.servers.provision import on_a_lab

PARTIAL = PROJECT / "build" / "bench" / "busy.jsonl"
FASTEST = {"pgha_patroni": {"ttl": 20, "loop_wait": 1, "retry_timeout": 3, "primary_start_timeout": 0}}


class Row(NamedTuple):
    """An example inventory, and what is added to it.

    :ivar commit: the release of this collection that deploys it, in place of this tree.
    """

    label: str
    example: str
    variables: Mapping[str, Any] = {}
    release: str = ""
    commit: str = ""


HEADLINE = {
    "vote": Row("`vote`", "vote"),
    "cloud": Row("`vote` with etcd", "cloud"),
    "pacemaker": Row("`pacemaker`", "pacemaker"),
    "keepalived": Row("`keepalived`", "keepalived"),
    "drbd": Row("`drbd`", "drbd"),
    "patroni": Row("`patroni`", "patroni"),
}
ROWS = {
    **HEADLINE,
    "vote-0.4.0": Row("`vote`, 0.4.0", "vote", commit=releases.RELEASE_0_4_0),
    "pacemaker-0.4.0": Row("`pacemaker`, 0.4.0", "pacemaker", commit=releases.RELEASE_0_4_0),
    "patroni-fastest": Row("`patroni`, fastest", "patroni", FASTEST),
    "patroni-etcd": Row("`patroni` on etcd, fastest", "patroni", {**FASTEST, "pgha_etcd": True}, "trixie"),
}
FAULTS: Mapping[str, Callable[[Cluster], contextlib.AbstractContextManager[None]]] = {
    "Switchover": lambda cluster: recovery.after(lambda: cluster.playbooks.must("switchover")),
    "PostgreSQL crash": lambda cluster: faults.killed(cluster.primary(), "postgres"),
    "Power cut": lambda cluster: faults.power_cut(cluster.primary()),
    "Frozen host": lambda cluster: faults.frozen(cluster.primary()),
}


@contextlib.contextmanager
def lab_of(row: Row, release: str) -> Iterator[Cluster]:
    """Provide empty servers, with the playbooks of the row's tree."""
    with tempfile.TemporaryDirectory() as directory:
        tree = releases.export(row.commit, Path(directory)) if row.commit else PROJECT
        example = Example(row.example, "busy", "10.165", row.release or release, tree=tree)
        with on_a_lab(example) as cluster, on_the_release(cluster) if row.commit else contextlib.nullcontext():
            yield cluster


def measure(row: Row, release: str, runs: int) -> Iterator[Figure]:
    """Run each fault on a new cluster. A lost commit or damaged data ends the benchmark."""
    with lab_of(row, release) as cluster, application_on(cluster) as application:
        cluster.declare("bench", row.variables)
        must_deploy_and_start(application)
        application.wait_busy()
        yield Figure(row.label, "WAL [MB/s]", round(application.wal_rate(), 2), "redundancy")
        for fault in list(FAULTS) * runs:
            application.wait_busy()
            found = recovery.measure(cluster, FAULTS[fault](cluster))
            print(row.label, fault, found, flush=True)
            assert not found.lost
            yield Figure(row.label, fault, round(found.outage, 2), "outage")
            yield Figure(row.label, fault, round(found.redundant, 2), "redundancy")
        application.must_be_intact()


def kept(run: Run) -> list[Figure]:
    """Return what an earlier start has measured on this commit and machine."""
    stored, figures = results.load(PARTIAL) if PARTIAL.exists() else (None, [])
    return figures if stored == run else []


def missing(figures: Sequence[Figure], names: Iterable[str], runs: int) -> list[str]:
    """Return the rows that lack this number of runs."""
    measured = [figure.row for figure in figures if figure.table == "outage"]
    return [name for name in names if measured.count(ROWS[name].label) < runs * len(FAULTS)]


def main() -> None:
    """Measure the rows one after the other, and print the tables."""
    names, runs = list(dict.fromkeys(sys.argv[1:] or HEADLINE)), int(os.environ.get("PGHA_BENCH_RUNS", "3"))
    if not set(names) <= set(ROWS):
        sys.exit(f"The stacks are {', '.join(ROWS)}.")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    release, here = os.environ.get("PGHA_RELEASE", "bookworm"), results.this_run()
    run = Run(here.commit, f"{here.machine}, with nodes of Debian {release}")
    figures, labels = kept(run), [row.label for row in ROWS.values()]
    for row in (ROWS[name] for name in missing(figures, names, runs)):
        figures = [*(figure for figure in figures if figure.row != row.label), *measure(row, release, runs)]
        figures.sort(key=lambda figure: labels.index(figure.row))
        results.store(PARTIAL, run, figures)
    print(f"\nWrite outage [s]\n\n{results.table(figures, 'outage')}")
    print(f"\nFrom the end of the fault to redundancy [s]\n\n{results.table(figures, 'redundancy')}")
    if not missing(figures, HEADLINE, 3):
        results.publish("busy", run, figures)


if __name__ == "__main__":
    main()
