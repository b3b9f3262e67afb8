# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-rebuild`: the cost of a rewind depends on the divergence and not on the size of the database.

An old primary that kept writing after its standby was promoted is killed and rewound; once per run it is cloned
instead. The roles swap each time, and the next measurement starts from there.

pg_rewind copies the blocks that the diverged WAL touched, plus all of the primary's WAL files (the last column). Here
that is the wal_keep_size of the role postgresql; a busy primary also has recycled files, up to max_wal_size.
PGHA_BENCH_WAL_KEEP sets another wal_keep_size, to measure its cost.

PGHA_BENCH_RUNS sets the number of runs (3), PGHA_BENCH_SIZES the sizes in gigabytes (0.1,1,4), PGHA_BENCH_DIVERGED the
megabytes of WAL to undo (16,64,256), PGHA_RELEASE the Debian release, and PGHA_LAB and PGHA_PREFIX the lab. During a
clone the database exists three times, so 4 GB needs 15 GB of disk space.
"""

from __future__ import annotations

import os
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.pgha.cluster.tests.bench import raw
from ansible_collections.pgha.cluster.tests.bench.figures import (
    CLONE,
    GIGABYTE,
    MEGABYTE,
    Rebuild,
    listed,
    named,
    table,
)
from ansible_collections.pgha.cluster.tests.bench.pair import Pair
from ansible_collections.pgha.cluster.tests.bench.plot import drawn
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

PLOT = PROJECT / "build" / "bench" / "rebuild.svg"


def measure_rebuild(pair: Pair, size: float, diverged: float, way: float) -> Rebuild:
    """Make the nodes diverge, rebuild the old primary, and return the cost.

    :param way: the divergence to record, or `CLONE` to force a clone although a rewind would work.
    """
    old = pair.diverge(diverged)
    new = pair.cluster.other(old)
    wal, before = pair.wal_bytes(new), pair.received(old)
    if way == CLONE:
        expected, result = "clone", pair.module(old, "pg_basebackup", force=True)
    else:
        config = f"{pair.config}/postgresql.conf"
        expected, result = "rewind", pair.module(old, "pg_standby", config_file=config)
    received = pair.received(old) - before
    # A failed rewind falls back to a clone, which must not be measured as a rewind.
    assert result["decision"] == expected, f"{result['decision']}: {result['reason']} {result.get('rewind_failed', '')}"
    pair.start(old)
    pair.wait_replayed(new)
    pair.tidy(old)
    return Rebuild(size, way, float(result["seconds"]), received / MEGABYTE, wal / MEGABYTE)


def measurements(pair: Pair, sizes: list[float], divergences: list[float], runs: int) -> Iterator[Rebuild]:
    """Measure everything, smallest database first, and print the progress."""
    began = time.monotonic()
    for size in sizes:
        print(f"database of {size:g} GB", flush=True)
        pair.fill(round(size * GIGABYTE))
        for run in range(1, runs + 1):
            # The clone uses the largest divergence; it copies the same amount for any.
            for diverged, way in [*((one, one) for one in divergences), (divergences[-1], CLONE)]:
                one = measure_rebuild(pair, size, diverged, way)
                print(
                    f"  run {run} of {runs}: {named(way)}: {one.seconds:.1f} s, {one.received:.1f} MB received"
                    f" ({(time.monotonic() - began) / 60:.0f} minutes so far)",
                    flush=True,
                )
                yield one


def main() -> None:
    """Measure everything, print the table and draw the plot."""
    runs = int(os.environ.get("PGHA_BENCH_RUNS", "3"))
    sizes = listed(os.environ.get("PGHA_BENCH_SIZES", "0.1,1,4"))
    divergences = listed(os.environ.get("PGHA_BENCH_DIVERGED", "16,64,256"))
    with tempfile.TemporaryDirectory() as directory:
        cluster = Cluster.chosen(Path(directory), {**raw.PLACE, **os.environ})
        print("creating the lab and a streaming pair", flush=True)
        with raw.lab_removed(cluster):
            raw.fresh(cluster)
            pair = Pair(cluster)
            pair.deploy()
            measured = list(measurements(pair, sizes, divergences, runs))
    title = f"{cluster.release}, PostgreSQL {pair.version}, median (min to max) of {runs}"
    print(f"\n{title}\n{table(measured)}")
    PLOT.parent.mkdir(parents=True, exist_ok=True)
    PLOT.write_text(drawn(measured, f"Rebuilding an old primary: {title}"), encoding="utf-8")
    print(f"\n{PLOT.relative_to(PROJECT)} shows the medians")


if __name__ == "__main__":
    main()
