# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module lab_files."""

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.gateway import Claims
from ansible_collections.pgha.cluster.tests.lab.plugins.modules import lab_files
from ansible_collections.pgha.cluster.tests.support.fakes.labs import some_lab
from ansible_collections.pgha.cluster.tests.support.fakes.modules import module_with


def ensure(root: Path, check_mode: bool = False, state: str = "present", name: str = "demo") -> dict[str, Any]:
    """Run the module's logic with the real ssh-keygen."""
    return lab_files.ensure(module_with(check_mode, name=name, root=str(root), state=state), run)


def test_check_mode_and_idempotence(tmp_path: Path) -> None:
    Claims(tmp_path).write(some_lab(root=str(tmp_path)))
    assert ensure(tmp_path, check_mode=True)["changed"] is True
    assert [path.name for path in (tmp_path / "demo").iterdir()] == ["lab.json"]
    assert ensure(tmp_path)["changed"] is True
    assert ensure(tmp_path, check_mode=True)["changed"] is False
    assert ensure(tmp_path)["changed"] is False


def test_the_diff_shows_names_and_no_secret(tmp_path: Path) -> None:
    Claims(tmp_path).write(some_lab(root=str(tmp_path)))
    result = ensure(tmp_path)
    password = (tmp_path / "demo/bmc_password").read_text().strip()
    assert "known_hosts" in result["diff"]["after"]
    assert password not in str(result)


def test_without_a_claim(tmp_path: Path) -> None:
    assert ensure(tmp_path, check_mode=True)["changed"] is True
    with pytest.raises(PghaError, match="not reserved"):
        ensure(tmp_path)


def test_check_mode_and_idempotence_of_removal(tmp_path: Path) -> None:
    root = tmp_path / "labs"
    Claims(root).write(some_lab(root=str(root)))
    ensure(root)
    assert ensure(root, check_mode=True, state="absent")["changed"] is True
    assert (root / "demo").exists()
    assert ensure(root, state="absent")["changed"] is True
    assert not root.exists()
    assert ensure(root, check_mode=True, state="absent")["changed"] is False
    assert ensure(root, state="absent")["changed"] is False


def test_another_lab_is_kept(tmp_path: Path) -> None:
    for name in ("one", "two"):
        Claims(tmp_path).write(some_lab(name, root=str(tmp_path)))
    ensure(tmp_path, state="absent", name="one")
    assert [path.name for path in tmp_path.iterdir()] == ["two"]


@pytest.mark.parametrize("name", ["..", ".", "", "a/../../etc"])
def test_an_invalid_lab_name_is_never_removed(tmp_path: Path, name: str) -> None:
    with pytest.raises(PghaError, match="not a valid lab name"):
        ensure(tmp_path, state="absent", name=name)
    assert tmp_path.exists()
