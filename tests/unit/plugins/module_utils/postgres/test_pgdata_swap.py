# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of the data directories that were moved aside stay."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pgdata_swap import drop_older


def test_what_was_moved_aside_just_now_stays_whatever_the_clock_said(tmp_path: Path) -> None:
    """Only it may have commits that nobody else has."""
    data = tmp_path / "main"
    now, before = (tmp_path / f"main.pgha-old-{stamp}" for stamp in ("19700101T000000Z", "20261220T120000Z"))
    for directory in (data, now, before):
        directory.mkdir()
    assert drop_older(data, 1, {str(now)}) == [str(before)]
    assert now.exists()
