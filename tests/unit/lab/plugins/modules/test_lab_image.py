# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module lab_image."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.tests.lab.plugins.modules import lab_image
from ansible_collections.pgha.cluster.tests.support.fakes.modules import module_with


class Podman:
    """Fakes podman and mmdebstrap, and records the images built."""

    def __init__(self) -> None:
        self.images: list[str] = []
        self.queries = 0
        self.built_meanwhile = False

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        if list(argv[:3]) == ["podman", "image", "exists"]:
            self.queries += 1
            if self.built_meanwhile and self.queries > 1:
                return Completed(0, "", "")
            return Completed(0 if argv[3] in self.images else 1, "", "")
        if list(argv[:2]) == ["podman", "import"]:
            self.images.append(argv[-1])
        return Completed(0, "", "")


def ensure(podman: Podman, files: Path, check_mode: bool = False, release: str = "bookworm") -> dict[str, Any]:
    """Run the module's logic."""
    return lab_image.ensure(
        module_with(check_mode, release=release, preinstalled=[], packages=["a"], files=str(files)), podman
    )


def test_check_mode_and_idempotence(tmp_path: Path) -> None:
    podman = Podman()
    assert ensure(podman, tmp_path, check_mode=True)["changed"] is True
    assert podman.images == []
    result = ensure(podman, tmp_path)
    assert result["changed"] is True
    assert podman.images == [result["image"]]
    assert ensure(podman, tmp_path, check_mode=True)["changed"] is False
    assert ensure(podman, tmp_path)["changed"] is False


def test_changed_files_build_another_image(tmp_path: Path) -> None:
    podman = Podman()
    first = ensure(podman, tmp_path)["image"]
    (tmp_path / "new").write_text("x")
    assert ensure(podman, tmp_path)["image"] != first


def test_a_run_that_waited_for_another_build_does_not_build_again(tmp_path: Path) -> None:
    podman = Podman()
    podman.built_meanwhile = True
    assert ensure(podman, tmp_path)["changed"] is False
    assert podman.images == []
