# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service's directory is copied to a new disk once. A disk that has been in use keeps its content."""

import json
from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate


def test_a_new_disk_gets_a_full_copy_an_interrupted_one_is_completed_and_no_other_is_overwritten(tmp_path: Path):
    service, disks = tmp_path / "service", [tmp_path / name for name in ("new", "interrupted", "used")]
    new, interrupted, used = disks
    for disk in disks:
        (disk / "lost+found").mkdir(parents=True)
    for directory, text in ((service, "before"), (interrupted, "bef"), (used, "since")):
        (directory / "own").mkdir(parents=True)
        (directory / "own/.page").write_text(text)
    (service / "own/.page").chmod(0o640)
    service.chmod(0o2750)
    (interrupted / ".pgha-unfinished").touch()
    (interrupted / "gone").write_text("too large")

    role = {"name": "pgha.cluster.stack_drbd", "tasks_from": "init_unit_data"}
    given = {
        "pgha_service": {"unit": "web", "packages": [], "directory": str(service)},
        "__stack_drbd_first_mount": f"{tmp_path}/{{{{ inventory_hostname }}}}",
    }
    # Extra vars, to override the role's own values.
    play, hosts = {"tasks": [{"ansible.builtin.include_role": role}]}, {disk.name: {} for disk in disks}
    evaluate(tmp_path, play, "-e", json.dumps(given), hosts=hosts)

    assert [(disk / "own/.page").read_text() for disk in disks] == ["before", "before", "since"]
    assert [sorted(one.name for one in disk.iterdir()) for disk in disks] == [["lost+found", "own"]] * 3
    assert [path.stat().st_mode & 0o7777 for path in (new, new / "own/.page")] == [0o2750, 0o640]
