# SPDX-License-Identifier: GPL-3.0-or-later
"""From a ledger to the figures, the verdict and the page of a drill."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill import faults, html, measure, verdict
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Attempt, Outcome, Sample, State
from ansible_collections.pgha.cluster.tests.support.local import browser

# Ten commits a second for 20 s, except from 5 s to 8 s.
TIMES = [tenth / 10 for tenth in range(200) if not 50 < tenth < 80]
LEDGER = [Attempt(number, Outcome.ACKNOWLEDGED, at, at + 0.01) for number, at in enumerate(TIMES, 1)]
ROWS = tuple(one.number for one in LEDGER)
SEEN = (Sample("n1", State.ACCEPTS, 1.0, 1.1), Sample("n2", State.ACCEPTS, 9.0, 9.1))
KINDS = {"primary_unavailable": 5.2, "fenced": 7.7, "failover": 7.9, "rejoined": 19.9}
EVENTS = [{"time": 1000 + at, "kind": kind} for kind, at in KINDS.items()]
ABOUT = {"cluster": "<script>demo", "stack": "vote", "mode": "sync", "finished": "2026-01-01T00:00:00Z"}


def report(fault="kill", rows=ROWS, seen=SEEN, planned=(), error=""):
    figures = measure.measure([measure.Window(fault, "n1", 4.0)], LEDGER, seen, rows, 1000.0)
    return verdict.report(ABOUT, [fault, *planned], figures, EVENTS, error)


def test_a_clean_failover_passes_with_its_figures():
    [fault] = report()["faults"]
    assert (report()["passed"], fault["rto_seconds"], fault["rpo_commits"]) == (True, 3.0, 0)
    assert (fault["primary_before"], fault["primary_after"]) == ("n1", "n2")
    assert fault["marks"] == {"detection": 1.2, "fencing": 3.7, "promotion": 3.9, "rejoin": 15.9}


@pytest.mark.parametrize("rows", [ROWS[:30] + ROWS[51:], ROWS[:30]], ids=["writes resume", "none survives"])
def test_the_rpo_of_a_fault_includes_the_commits_from_before_it_that_it_lost(rows):
    windows = [measure.Window("stall", "n1", 2.0), measure.Window("kill", "n1", 4.0)]
    figures = measure.measure(windows, LEDGER, SEEN, rows, 1000.0)
    assert [one["rpo_commits"] for one in figures["faults"]] == [0, len(ROWS) - len(rows)]


@pytest.mark.parametrize(
    ("failed", "why"),
    [
        (report(rows=ROWS[:48] + ROWS[51:]), "3 of 171 acknowledged commits were lost"),
        (report(rows=None), "could not be checked"),
        (report(seen=[*SEEN, Sample("n1", State.ACCEPTS, 12.0, 12.1)]), "accepted writes at the same time"),
        (report(faults.Fault.STALL.code), "moved the primary"),
        (report(error="n1 did not return"), "aborted: n1 did not return"),
        (report(planned=["stall"]), "Not run: stall"),
    ],
)
def test_a_broken_or_unchecked_promise_fails(failed, why):
    assert (failed["passed"], why in verdict.headline(failed)) == (False, True), failed["problems"]


@pytest.mark.slow_variants
@pytest.mark.parametrize("width", [500, 1100])
def test_the_page_shows_text_as_text_and_no_label_covers_another(tmp_path, width):
    (tmp_path / "drill.html").write_text(html.as_html(report(rows=ROWS[:48] + ROWS[51:])), encoding="utf-8")
    page = browser.shown(tmp_path / "drill.html", width)
    assert (page["title"], page["plots"]) == ("Failover drill of <script>demo", 1)
    assert all(text in page["text"] for text in ("FAILED: 3 of 171", "3.00 s", "promotion 3.9 s"))
