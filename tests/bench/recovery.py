# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write outage that one fault causes, and the time until the cluster is redundant again."""

import contextlib
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import lost_commits
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

DEADLINE_SECONDS = 300


@dataclass(frozen=True)
class Recovery:
    """The longest time without a commit, the time from the repair to redundancy, and the number of lost commits."""

    outage: float
    redundant: float
    lost: int


@contextlib.contextmanager
def after(action: Callable[[], object]) -> Iterator[None]:
    """A fault that needs no undoing."""
    action()
    yield


def measure(cluster: Cluster, fault: contextlib.AbstractContextManager[None]) -> Recovery:
    """Keep a fault up until writes resume, and wait until the cluster has healed by itself."""
    traffic = cluster.traffic("bench")
    traffic.interval, traffic.eager = None, True
    with traffic:
        began = time.monotonic()
        with fault:
            traffic.wait_writes(time.monotonic(), DEADLINE_SECONDS, "clients commit again")
            repaired = time.monotonic()
        cluster.wait_healthy(DEADLINE_SECONDS)
        redundant = time.monotonic() - repaired
        traffic.wait_writes(time.monotonic(), DEADLINE_SECONDS, "clients commit on the recovered cluster")
        outage = traffic.outages(began)[0]
    return Recovery(outage, redundant, len(lost_commits(traffic.ledger(), cluster.rows(traffic))))
