# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk that machines boot."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.guest import Recipe, root_argv

PROJECT = Path(__file__).parents[5]


def recipe(*files: Path) -> Recipe:
    """Return a recipe with one package."""
    return Recipe("bookworm", ["a"], [str(path) for path in files])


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
    units = PROJECT / "tests/lab/roles/lab/files"
    own = [unit for unit in preset if unit not in ("ssh.service", "logrotate.timer")]
    assert own
    for unit in own:
        assert list(units.glob(f"*/etc/systemd/system/{unit}")), unit
