# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write outage of a logical move between PostgreSQL 15 and 17 by database size, beside a switchover.

PGHA_BENCH_RUNS is the number of moves per size (4), and PGHA_BENCH_GIGABYTES what is added for the second size (4).
"""

from __future__ import annotations

import os

from ansible_collections.pgha.cluster.tests.bench.figures import shown
from ansible_collections.pgha.cluster.tests.bench.sites import SIZE
from ansible_collections.pgha.cluster.tests.support.clients.application import application_on
from ansible_collections.pgha.cluster.tests.support.operations import moves, steps
from ansible_collections.pgha.cluster.tests.support.operations.sites import Sites, second_site
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example, on_a_lab

# One row fills a page, so a gigabyte of data needs little WAL.
BALLAST = "CREATE TABLE ballast (id serial PRIMARY KEY, filler text) WITH (fillfactor = 10)"
GIGABYTE = "INSERT INTO ballast (filler) SELECT repeat('x', 900) FROM generate_series(1, 131072); VACUUM ballast;"


def measure(sites: Sites, runs: int) -> str:
    """Move there and back, and return the row for the present size."""
    size = sites.application.ask(SIZE)
    outages = [moves.must_promote(sites, f"{size}-{run}", pgha_accept="unprotected") for run in range(runs)]
    return f"| {size} GB | {shown(outages)} |"


def main() -> None:
    """Measure both sizes, and print the table."""
    runs, new = int(os.environ.get("PGHA_BENCH_RUNS", "4")), Example("cloud", "bmoveb", "10.221", "trixie")
    with (
        on_a_lab(Example("pacemaker", "bmovea", "10.220")) as first,
        application_on(first) as application,
        second_site(first, new, moves.ROUND_TRIP_SECONDS) as second,
    ):
        sites = Sites(application, second)
        moves.must_start(sites)
        steps.must_switch_over(application)
        application.ask(BALLAST)
        moves.must_follow(sites)
        rows = [measure(sites, runs)]
        for _gigabyte in range(int(os.environ.get("PGHA_BENCH_GIGABYTES", "4"))):
            application.ask(GIGABYTE)
        rows.append(measure(sites, runs))
    print(
        f"\nseconds, median (min to max) of {runs}; a switchover: {application.faults.measured[0].write_outage:.1f}\n"
    )
    print("\n".join(["| Database | Move |", "|---|---|", *rows]))


if __name__ == "__main__":
    main()
