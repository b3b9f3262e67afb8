# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which moved-aside data directories are kept."""

from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.pgdata_swap import drop_older


def test_the_directory_just_moved_aside_is_kept_even_if_the_clock_is_wrong(tmp_path: Path) -> None:
    """It may hold commits that no other node has."""
    data = tmp_path / "main"
    now, before = (tmp_path / f"main.pgha-old-{stamp}" for stamp in ("19700101T000000Z", "20261220T120000Z"))
    for directory in (data, now, before):
        directory.mkdir()
    assert drop_older(data, 1, {str(now)}) == [str(before)]
    assert now.exists()
