# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make clean` removes the labs' images and volumes, except those that a lab still uses."""

import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

PODMAN = """
case "$*" in
images*) printf '%s\\n' localhost/pgha-lab:bookworm-1 localhost/pgha-lab:trixie-2 localhost/other:1 '<none>:<none>' ;;
"volume ls"*) printf '%s\\n' pgha-lab-machine-bookworm-3 other-data pgha-lab-machine-bookworm-4 ;;
ps*=localhost/pgha-lab:trixie-2 | ps*=pgha-lab-machine-bookworm-4) echo 0123456789ab ;;
esac
"""


def test_unused_images_and_volumes_are_removed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add("podman", PODMAN)
    programs.add("id", "echo 0")
    done = subprocess.run([PROJECT / "tools/clean-images"], capture_output=True, text=True, check=True)
    removed = [call for call in programs.calls("podman") if not call.startswith(("images", "volume ls", "ps"))]
    assert removed == ["rmi localhost/pgha-lab:bookworm-1", "volume rm pgha-lab-machine-bookworm-3"]
    kept = [line.split()[0] for line in done.stdout.splitlines()]
    assert kept == ["localhost/pgha-lab:trixie-2", "pgha-lab-machine-bookworm-4"]


def test_a_machine_that_never_had_a_lab_is_clean(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add("id", "echo 1000")
    programs.add("podman", "exit 125")
    assert subprocess.run([PROJECT / "tools/clean-images"], capture_output=True, check=True).stdout == b""


def test_make_clean_runs_the_script() -> None:
    done = subprocess.run(["make", "-n", "clean"], cwd=PROJECT, capture_output=True, text=True, check=True)
    assert "tools/clean-images" in done.stdout.splitlines()
