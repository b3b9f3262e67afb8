# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write outage and time to redundancy under the application's load, on example inventories, beside Patroni.

PGHA_STACK selects the stack, PGHA_RELEASE the Debian release, and PGHA_BENCH_RUNS the number of runs (3).
"""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence

from ansible_collections.pgha.cluster.tests.bench.figures import shown
from ansible_collections.pgha.cluster.tests.support.clients.application import application_on, must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import Measurement
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example, on_a_lab

STEPS = (steps.must_switch_over, steps.must_survive_crash, steps.must_survive_power_cut)
COLUMNS = (
    ("Outage: switchover", "switchover", "write_outage"),
    ("crash", "crash", "write_outage"),
    ("power cut", "power cut", "write_outage"),
    ("Redundant after: crash", "crash", "healthy_after"),
    ("power cut", "power cut", "healthy_after"),
)


def measure(stack: str, release: str, runs: int) -> tuple[float, list[Measurement]]:
    """Return the MB of WAL per second that the load wrote, and the measurement of each fault."""
    with on_a_lab(Example(stack, "busy", "10.165", release)) as cluster, application_on(cluster) as application:
        must_deploy_and_start(application)
        application.wait_busy()
        rate = application.wal_rate()
        for step in STEPS * runs:
            step(application)
            print(stack, application.faults.table()[-1], flush=True)
        application.must_be_intact()
    return rate, application.faults.measured


def table(results: Mapping[str, tuple[float, Sequence[Measurement]]]) -> str:
    """Return the medians and ranges by stack, in Markdown."""
    rows = [["", "WAL [MB/s]", *(heading for heading, _fault, _field in COLUMNS)], ["---"] * (len(COLUMNS) + 2)]
    for stack, (rate, measured) in results.items():
        cells = [
            shown([getattr(measurement, field) for measurement in measured if measurement.fault == fault])
            for _heading, fault, field in COLUMNS
        ]
        rows.append([f"`{stack}`", f"{rate:.1f}", *cells])
    return "\n".join(f"| {' | '.join(cells)} |" for cells in rows)


def main() -> None:
    """Measure the stacks one after the other, and print the table."""
    runs, release = int(os.environ.get("PGHA_BENCH_RUNS", "3")), os.environ.get("PGHA_RELEASE", "bookworm")
    stacks = dict.fromkeys([*os.environ.get("PGHA_STACK", "pacemaker").split(), "patroni"])
    results = {stack: measure(stack, release, runs) for stack in stacks}
    print(f"\nUnder load, {release}, seconds, median (min to max) of {runs}\n\n{table(results)}")


if __name__ == "__main__":
    main()
