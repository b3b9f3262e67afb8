# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Credentials are private to root from the start, and are kept as long as the cluster may use them."""

import stat
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module


def _arguments(directory: Path, **contents: str) -> dict[str, Any]:
    files = [{"path": str(directory / name), "mode": "0600", "content": text} for name, text in contents.items()]
    return {"directory": str(directory), "files": files}


def _mode(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


def test_check_mode_change_and_idempotence(tmp_path: Path) -> None:
    directory = tmp_path / "pgha" / "fencing"
    arguments = _arguments(directory, password="s3cret")
    assert run_module("fence_credentials", arguments, check_mode=True)["changed"] is True
    assert not directory.exists()
    assert run_module("fence_credentials", arguments)["changed"] is True
    assert (directory / "password").read_text() == "s3cret"
    assert (_mode(directory), _mode(directory / "password")) == (0o700, 0o600)
    assert run_module("fence_credentials", arguments)["changed"] is False


def test_the_diff_shows_names_and_no_secret(tmp_path: Path) -> None:
    result = run_module("fence_credentials", _arguments(tmp_path / "d", password="s3cret"))
    assert "s3cret" not in str(result["diff"])
    assert str(tmp_path / "d" / "password") in result["diff"]["after"]


def test_unlisted_files_are_returned_and_kept(tmp_path: Path) -> None:
    directory = tmp_path / "d"
    run_module("fence_credentials", _arguments(directory, old="first secret", kept="second secret"))
    result = run_module("fence_credentials", _arguments(directory, kept="second secret"))
    assert (result["changed"], result["unlisted"]) == (False, [str(directory / "old")])
    assert (directory / "old").read_text() == "first secret"


def test_widened_permissions_are_restored(tmp_path: Path) -> None:
    directory = tmp_path / "d"
    arguments = _arguments(directory, password="s3cret")
    run_module("fence_credentials", arguments)
    directory.chmod(0o755)
    (directory / "password").chmod(0o644)
    assert run_module("fence_credentials", arguments)["changed"] is True
    assert (_mode(directory), _mode(directory / "password")) == (0o700, 0o600)


def test_a_file_elsewhere_is_refused(tmp_path: Path) -> None:
    arguments = {**_arguments(tmp_path / "d"), "files": [{"path": "/etc/passwd", "mode": "0600", "content": "x"}]}
    result = run_module("fence_credentials", arguments)
    assert result["failed"] is True
    assert "not directly in" in result["msg"]
