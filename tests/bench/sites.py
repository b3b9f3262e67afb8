# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write outage of a planned move between two sites by database size, beside a switchover within one.

PGHA_STACK selects the stack, PGHA_RELEASE the Debian release, PGHA_BENCH_RUNS the moves per size (4), and
PGHA_BENCH_GIGABYTES what is added for the second size (3).
"""

from __future__ import annotations

import os

from ansible_collections.pgha.cluster.tests.bench import ballast
from ansible_collections.pgha.cluster.tests.bench.figures import shown
from ansible_collections.pgha.cluster.tests.support.clients.application import application_on
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.sites import Sites, must_follow, second_site
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example, on_a_lab


def measure(sites: Sites, runs: int) -> str:
    """Return the row for the present size."""
    size = ballast.size(sites.application)
    steps.must_switch_over(sites.application)
    switchover = sites.application.faults.measured[-1].write_outage
    must_follow(sites.standby, sites.primary)
    moves = [sites.must_move(f"{size}-{run}") for run in range(runs)]
    return f"| {size} | {shown(moves)} | {switchover:.1f} |"


def main() -> None:
    """Measure both sizes, and print the table."""
    stack, release = os.environ.get("PGHA_STACK", "vote"), os.environ.get("PGHA_RELEASE", "bookworm")
    runs = int(os.environ.get("PGHA_BENCH_RUNS", "4"))
    with (
        on_a_lab(Example(stack, "bsitea", "10.185", release)) as first,
        application_on(first) as application,
        second_site(first, Example(stack, "bsiteb", "10.186", release)) as second,
    ):
        sites = Sites(application, second)
        sites.must_deploy()
        rows = [measure(sites, runs)]
        for _gigabyte in range(int(os.environ.get("PGHA_BENCH_GIGABYTES", "3"))):
            application.ask(f"{ballast.TABLE}; {ballast.GIGABYTE}")
            must_follow(sites.standby, sites.primary)
        rows.append(measure(sites, runs))
    print(f"\n{stack}, {release}, seconds, median (min to max) of {runs}\n")
    print("\n".join(["| Database | Move | Switchover |", "|---|---|---|", *rows]))


if __name__ == "__main__":
    main()
