# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-busy` continues only its own run."""

from ansible_collections.pgha.cluster.tests.bench import busy, results
from ansible_collections.pgha.cluster.tests.bench.results import Figure, Run


def test_a_second_start_keeps_only_complete_rows_of_the_same_commit(tmp_path, monkeypatch):
    monkeypatch.setattr(busy, "PARTIAL", tmp_path / "busy.jsonl")
    run = Run("abc", "2 cores")
    assert busy.kept(run) == []
    results.store(busy.PARTIAL, run, [Figure("`vote`", fault, 1.0, "outage") for fault in busy.FAULTS])
    assert busy.missing(busy.kept(run), ["vote", "cloud"], 1) == ["cloud"]
    assert busy.missing(busy.kept(run), ["vote"], 3) == ["vote"]
    assert busy.kept(Run("def", "2 cores")) == busy.kept(Run("abc", "4 cores")) == []
