# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual shows the stored results of the benchmarks."""

import shutil

import pytest
from ansible_collections.pgha.cluster.tests.bench import results
from ansible_collections.pgha.cluster.tests.bench.results import Figure, Run


@pytest.mark.parametrize("page", results.PAGES, ids=lambda page: page.name)
def test_the_manual_has_the_stored_results(page):
    assert page.read_text(encoding="utf-8") == results.generated(page)


def test_the_plot_has_the_stored_results():
    assert results.PLOT.read_text(encoding="utf-8") == results.plot()


def test_a_run_replaces_its_table_and_nothing_else(tmp_path, monkeypatch):
    page = tmp_path / "page.md"
    page.write_text("before\n<!-- results: move -->\n| old |\n<!-- end -->\nafter\n")
    shutil.copy(results.DIRECTORY / "busy.jsonl", tmp_path)
    monkeypatch.setattr(results, "PLOT", tmp_path / "plot.svg")
    monkeypatch.setattr(results, "DIRECTORY", tmp_path)
    monkeypatch.setattr(results, "PAGES", [page])
    figures = [*(Figure("1 GB", "Move", value) for value in (9, 1, 2)), Figure("4 GB", "Switchover", 0.75)]
    results.publish("move", Run("abc", "2 cores"), figures)
    assert list(filter(None, page.read_text().splitlines())) == [
        "before",
        "<!-- results: move -->",
        "|  | Move | Switchover |",
        "| --- | --- | --- |",
        "| 1 GB | 2.0 (1.0 to 9.0) | - |",
        "| 4 GB | - | 0.8 |",
        "Commit abc, on 2 cores.",
        "<!-- end -->",
        "after",
    ]
