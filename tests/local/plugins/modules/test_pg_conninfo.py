# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The file for a standby's next start. On a running standby: tests/servers/settings/test_tolerance.py."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module


def test_the_stored_timeout_shrinks_only_when_allowed_and_never_changes_in_check_mode(tmp_path: Path) -> None:
    file = tmp_path / "pgha" / "standby.conninfo"

    def changes(timeout: int, *, only_longer: bool = False, check_mode: bool = False) -> bool:
        arguments = {
            "data_directory": str(tmp_path / "main"),
            "file": str(file),
            "options": f"options=-cwal_sender_timeout={timeout}",
            "only_longer": only_longer,
        }
        return bool(run_module("pg_conninfo", arguments, check_mode=check_mode)["changed"])

    assert changes(9000, check_mode=True)
    assert not file.exists()
    assert changes(9000, only_longer=True)
    assert not changes(9000)
    assert not changes(5000, only_longer=True)
    assert changes(5000)
    assert file.read_text("utf-8") == "options=-cwal_sender_timeout=5000\n"
