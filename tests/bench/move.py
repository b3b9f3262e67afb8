# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write outage of a logical move between PostgreSQL 15 and 17 by database size, beside a switchover.

PGHA_BENCH_RUNS is the number of moves per size (4), and PGHA_BENCH_GIGABYTES what is added for the second size (4).
"""

import os

from ansible_collections.pgha.cluster.tests.bench import ballast, results
from ansible_collections.pgha.cluster.tests.bench.results import Figure
from ansible_collections.pgha.cluster.tests.support.clients.application import application_on
from ansible_collections.pgha.cluster.tests.support.operations import moves, steps
from ansible_collections.pgha.cluster.tests.support.operations.sites import Sites, second_site
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example
from ansible_collections.pgha.cluster.tests.support.servers.provision import on_a_lab
from ansible_collections.pgha.cluster.tests.support.servers.setups import NEARBY_SECONDS


def measure(sites: Sites, runs: int) -> list[Figure]:
    """Move there and back at the present size."""
    size, figures = ballast.size(sites.application), []
    for run in range(runs):
        outage = moves.must_promote(sites, f"{size.split()[0]}-{run}", pgha_accept="unprotected")
        figures.append(Figure(size, "Move", round(outage, 2)))
        print(figures[-1], flush=True)
    return figures


def main() -> None:
    """Measure both sizes, and publish the table."""
    run = results.this_run()
    runs, new = int(os.environ.get("PGHA_BENCH_RUNS", "4")), Example("cloud", "bmoveb", "10.221", "trixie")
    with (
        on_a_lab(Example("pacemaker", "bmovea", "10.220")) as first,
        application_on(first) as application,
        second_site(first, new, NEARBY_SECONDS) as second,
    ):
        sites = Sites(application, second)
        moves.must_start(sites)
        steps.must_switch_over(application)
        switchover = round(application.faults.measured[0].write_outage, 2)
        application.ask(ballast.TABLE)
        moves.must_follow(sites)
        figures = measure(sites, runs)
        figures.append(Figure(figures[0].row, "Switchover", switchover))
        for _gigabyte in range(int(os.environ.get("PGHA_BENCH_GIGABYTES", "4"))):
            application.ask(ballast.GIGABYTE)
        figures += measure(sites, runs)
    print(results.table(figures))
    results.publish("move", run, figures)


if __name__ == "__main__":
    main()
