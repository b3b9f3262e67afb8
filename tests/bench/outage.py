# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the write outage that a fault causes under load."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterator, Mapping

from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, FaultRun
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

OUTAGE_SECONDS = 120


@contextlib.contextmanager
def switched_over(run: FaultRun) -> Iterator[None]:
    """Run a switchover."""
    run.cluster.playbooks.must("switchover")
    yield


FAULTS: Mapping[str, Callable[[FaultRun], contextlib.AbstractContextManager[None]]] = {
    "kill": lambda run: faults.killed(run.primary, "postgres"),
    "power": lambda run: faults.power_cut(run.primary),
    "switchover": switched_over,
}


def outage(cluster: Cluster, fault_log: FaultLog, name: str) -> float:
    """Inject a fault under load and return the longest time without a commit until the cluster has recovered."""
    with fault_log.run(cluster, name) as run:
        run.mark_fault()
        with FAULTS[name](run):
            # Count from now, or commits from before the fault took effect would count.
            run.traffic.wait_writes(time.monotonic(), OUTAGE_SECONDS, "clients commit again")
    return run.measured.write_outage
