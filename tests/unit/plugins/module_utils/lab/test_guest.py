# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk that machines boot."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.lab.guest import MOUNT_POINT, Recipe, kernel_argvs, root_argv

PROJECT = Path(__file__).parents[5]


def recipe(*files: Path) -> Recipe:
    """Return a recipe with one package."""
    return Recipe("bookworm", ["a"], [str(path) for path in files])


def test_the_kernel_is_linked_to_the_libraries_in_the_volume() -> None:
    copy, patch = kernel_argvs(Path("/place"))[-2:]
    loader = patch[patch.index("--set-interpreter") + 1]
    assert Path(loader).parent == Path(MOUNT_POINT) == Path(patch[patch.index("--set-rpath") + 1])
    assert {Path(word).name for word in copy} >= {Path(loader).name, "libc.so.6"}
    assert patch[-1] == "/place/linux"


def test_the_disk_has_the_modules_of_the_kernel_that_was_fetched() -> None:
    fetched = kernel_argvs(Path("/place"))[0][-1]
    argv = root_argv(recipe(), Path("/place"))
    assert f"--customize-hook=sync-in {fetched}/usr/lib/uml /usr/lib" in argv
    assert argv[-2:] == ["bookworm", "/place/root"]


def test_the_order_of_the_directories_changes_the_volume_name(tmp_path: Path) -> None:
    for name in ("one", "two"):
        (tmp_path / name).mkdir()
    (tmp_path / "one/etc").write_text("x")
    first = recipe(tmp_path / "one", tmp_path / "two").volume
    assert first == recipe(tmp_path / "one", tmp_path / "two").volume
    assert first != recipe(tmp_path / "two", tmp_path / "one").volume


def test_every_enabled_unit_exists() -> None:
    """A misspelt name would be ignored silently."""
    argv = root_argv(recipe(), Path("/place"))
    preset = next(word for word in argv if "enable %s" in word).split('" ', 1)[1].split(" >")[0].split()
    units = PROJECT / "roles/lab/files"
    own = [unit for unit in preset if unit not in ("ssh.service", "logrotate.timer")]
    assert own
    for unit in own:
        assert list(units.glob(f"*/etc/systemd/system/{unit}")), unit
