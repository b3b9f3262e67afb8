# SPDX-License-Identifier: GPL-3.0-or-later
"""The bookkeeping of `make bench-compare`."""

from ansible_collections.pgha.cluster.tests.bench import comparison
from ansible_collections.pgha.cluster.tests.bench.comparison import FAULTS, Result


def test_a_second_run_measures_only_what_is_missing(tmp_path):
    path = tmp_path / "results"
    for fault in (*FAULTS, FAULTS[0]):
        comparison.append(path, Result("vote", "T = 5", fault, 1, 1, 0))
    assert comparison.missing(comparison.load(path), "vote", "T = 5", 2) == list(FAULTS[1:])
    assert comparison.missing(comparison.load(path), "vote", "T = 1", 1) == list(FAULTS)


def test_the_table_and_the_plot_show_medians_and_every_lost_commit():
    results = [Result("patroni", "defaults", "freeze", outage, 0, lost) for outage, lost in ((31, 0), (99, 2), (30, 0))]
    assert comparison.table(results, "outage").endswith("| `patroni`, defaults | - | - | - | 31.0 | - | - | 0 | 2 |")
    assert ">31.0<" in comparison.drawn(results)
