# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fault matrix resumes, and the manual shows its results."""

from ansible_collections.pgha.cluster.tests.bench import faults


def test_the_manual_has_the_stored_results():
    assert faults.PAGE.read_text(encoding="utf-8") == faults.page()


def test_a_stored_cell_is_not_measured_again(tmp_path, monkeypatch):
    monkeypatch.setattr(faults, "RESULTS", tmp_path / "faults.jsonl")
    faults.store(faults.Cell("vote", "disk hung", "primary", None, 0, False, 3.0))
    assert faults.missing("vote", faults.ONE_DISK) == [("disk hung", "standby")]
    assert faults.table(["vote"]).splitlines()[2:] == [
        "| disk hung | primary | **over 60** / 0 / no / yes |",
        "| disk hung | standby | not run |",
    ]
