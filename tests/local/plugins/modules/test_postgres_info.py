# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module postgres_info: a missing server is a result, not an error."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module


def test_a_server_without_data_is_not_an_error(tmp_path: Path) -> None:
    arguments = {"data_directory": str(tmp_path / "main"), "bin_directory": str(tmp_path)}
    result = run_module("postgres_info", arguments, check_mode=True)
    assert result["changed"] is False
    assert result["postgres"]["role"] == "none"
    assert result["postgres"]["accepts_writes"] is False
    assert result["postgres"]["system_identifier"] is None
