# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failover, rejoin, clone, backup and restore of a small and of a large database, and our processes' peak memory.

PGHA_BENCH_GIGABYTES is what is added for the second size: 20, or as much as the disk allows. A restore keeps the former
data of both nodes, so the database exists four times.
"""

import contextlib
import os
import re
import shutil
import threading
import time
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.pgha.cluster.tests.bench import ballast, recovery, results
from ansible_collections.pgha.cluster.tests.bench.results import Figure
from ansible_collections.pgha.cluster.tests.support.clients.application import (
    Application,
    application_on,
    must_deploy_and_start,
)
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.examples import BACKUPS, Example
from ansible_collections.pgha.cluster.tests.support.servers.provision import on_a_lab

SAMPLE_SECONDS = 0.5
KEPT = "find /var/lib/postgresql -maxdepth 4 -name '*pgha-old-*' -prune"
SPARE_GIGABYTES = 8
"""For WAL and the repository."""


def _peaks() -> Iterator[float]:
    """Yield the peak resident MB of each Python process in a container: our services, commands and modules."""
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            status = (process / "status").read_text(encoding="utf-8")
            if re.search(r"NSpid:\t\d+\t", status) and (process / "exe").readlink().name.startswith("python"):
                yield from (int(kilobytes) / 1024 for kilobytes in re.findall(r"VmHWM:\s*(\d+)", status))


@contextlib.contextmanager
def sampled_memory() -> Iterator[list[float]]:
    """Provide a list that receives the largest peak at each sample."""
    peaks: list[float] = []
    done = threading.Event()

    def sample() -> None:
        while not done.wait(SAMPLE_SECONDS):
            peaks.append(max(_peaks(), default=0.0))

    sampler = threading.Thread(target=sample)
    sampler.start()
    try:
        yield peaks
    finally:
        done.set()
        sampler.join()


def operations(application: Application) -> Iterator[tuple[str, float]]:
    """Run each operation once under load, and yield its seconds."""
    cluster = application.cluster

    def play(name: str, **variables: object) -> float:
        seconds = cluster.playbooks.must(name, **variables).seconds
        cluster.recover()
        for server in cluster.servers():
            server.must(f"{KEPT} -exec rm -r {{}} +", timeout=600)
        return seconds

    application.wait_busy()
    failover = recovery.measure(cluster, faults.power_cut(cluster.primary()))
    assert not failover.lost, failover
    yield "Power cut: write outage [s]", failover.outage
    yield "From power on to redundancy [s]", failover.redundant
    standby = cluster.other(cluster.primary())
    yield "`rebuild_standby.yml`, clone [s]", play("rebuild_standby", pgha_target=standby.name, pgha_rebuild="clone")
    yield "`backup.yml`, full [s]", play("backup", pgha_backup_type="full")
    application.stop()
    yield "`restore.yml`, all of it [s]", play("restore", pgha_restore_to="latest", pgha_confirm=cluster.cluster_name)
    application.resume()


def measure(application: Application) -> list[Figure]:
    """Measure at the present size."""
    size, figures = ballast.size(application), []
    with sampled_memory() as peaks:
        for row, seconds in operations(application):
            figures.append(Figure(row, size, round(seconds, 2)))
            print(time.strftime("%X"), figures[-1], f"{max(peaks):.0f} MB", flush=True)
    return [*figures, Figure("Our largest process [MB]", size, round(max(peaks), 1))]


def main() -> None:
    """Measure both sizes on one cluster, and publish the table."""
    run, example = results.this_run(), Example("vote", "blarge", "10.222", additions=(BACKUPS,))
    with on_a_lab(example) as cluster, application_on(cluster) as application:
        must_deploy_and_start(application)
        figures = measure(application)
        fitting = (shutil.disk_usage(cluster.lab.directory).free // 2**30 - SPARE_GIGABYTES) // 4
        for _gigabyte in range(int(os.environ.get("PGHA_BENCH_GIGABYTES", min(20, fitting)))):
            application.ask(f"{ballast.TABLE}; {ballast.GIGABYTE}")
        # Otherwise the rejoin would replay and then rewind all of the bulk load.
        for server in (cluster.primary(), cluster.other(cluster.primary())):
            application.ask("CHECKPOINT", server)
        cluster.recover()
        figures += measure(application)
        application.must_have_status_ok()
    print(results.table(figures))
    results.publish("large", run, figures)


if __name__ == "__main__":
    main()
