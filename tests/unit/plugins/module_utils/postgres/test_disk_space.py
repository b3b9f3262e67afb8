# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Free space, measured on real file systems."""

import shutil
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.disk_space import file_systems

OTHER = Path("/dev/shm")
"""A separate file system on every Linux."""


def test_each_file_system_counts_once_and_a_tablespace_may_have_its_own(tmp_path: Path) -> None:
    (tmp_path / "pg_wal").mkdir()
    tablespaces = tmp_path / "pg_tblspc"
    tablespaces.mkdir()
    (tablespaces / "16384").symlink_to(OTHER)
    (tablespaces / "16385").symlink_to(tmp_path / "its disk is not mounted")
    found = file_systems(tmp_path)
    assert [one["directory"] for one in found] == [str(tmp_path), str(OTHER)]
    assert [one["bytes"] for one in found] == [shutil.disk_usage(one["directory"]).total for one in found]
    assert all(0 <= one["free_bytes"] <= one["bytes"] for one in found)


def test_a_missing_directory_has_no_file_system(tmp_path: Path) -> None:
    assert file_systems(tmp_path / "main") == []
