# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service's directory is copied to a new disk once. A disk that has been in use keeps its content."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here

MARK = ".pgha-unfinished"


@pytest.fixture(name="directories")
def _directories(tmp_path: Path) -> tuple[Path, Path]:
    """The service's directory and an empty file system."""
    service, disk = tmp_path / "service", tmp_path / "disk"
    (service / "own").mkdir(parents=True)
    (service / "own" / ".page").write_text("before")
    (service / "own" / ".page").chmod(0o640)
    service.chmod(0o2750)
    (disk / "lost+found").mkdir(parents=True)
    return service, disk


def fill(service: Path, disk: Path) -> None:
    """Run the tasks and assert that they succeed."""
    role = {"name": "pgha.cluster.stack_drbd", "tasks_from": "init_unit_data"}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": role}]}
    given = {
        "pgha_service": {"unit": "web", "packages": [], "directory": str(service)},
        "__stack_drbd_first_mount": str(disk),
    }
    # Extra vars, to override the role's own values.
    done = play_here(service.parent, play, "-e", json.dumps(given))
    assert done.returncode == 0, done.stdout + done.stderr


def test_a_new_disk_gets_a_full_copy_that_is_never_overwritten(directories: tuple[Path, Path]) -> None:
    service, disk = directories
    fill(service, disk)
    assert sorted(one.name for one in disk.iterdir()) == ["lost+found", "own"]
    page = disk / "own" / ".page"
    assert (page.read_text(), page.stat().st_mode & 0o7777, disk.stat().st_mode & 0o7777) == ("before", 0o640, 0o2750)
    # A deploy was interrupted before Pacemaker was configured, or a new cluster reuses the disk.
    page.write_text("since")
    fill(service, disk)
    assert page.read_text() == "since"


def test_an_interrupted_copy_is_completed(directories: tuple[Path, Path]) -> None:
    service, disk = directories
    (disk / MARK).touch()
    (disk / "own").mkdir()
    (disk / "own" / ".page").write_text("bef")
    (disk / "gone").write_text("too large")
    fill(service, disk)
    assert (disk / "own" / ".page").read_text() == "before"
    assert sorted(one.name for one in disk.iterdir()) == ["lost+found", "own"]
