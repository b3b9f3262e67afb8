# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order in which the drbd stack checks and uses a disk."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here


def _tasks(name: str, role: str = "stack_drbd") -> list[dict[str, Any]]:
    path = PROJECT / f"roles/{role}/tasks/{name}.yml"
    return list(yaml.safe_load(path.read_text(encoding="utf-8")))


def _included(name: str) -> list[str]:
    """Return the task files and roles that a file includes or imports, in order."""
    found = []
    for task in _tasks(name):
        role = task.get("ansible.builtin.include_role") or task.get("ansible.builtin.import_role") or {}
        file = task.get("ansible.builtin.include_tasks") or task.get("ansible.builtin.import_tasks")
        found.append(file or role.get("tasks_from") or role.get("name", ""))
    return [one for one in found if one]


def test_a_joining_node_has_its_resources_before_pacemaker_probes_them() -> None:
    """If the probe of the disk cannot run, Pacemaker never retries it, and the node looks healthy."""
    assert _included("deploy") == [
        "preflight",
        "install",
        "install_resources.yml",
        "compare_disks.yml",
        "watchdog",
        "corosync",
        "pgha.cluster.pacemaker",
    ]
    installed = _included("install_resources")
    assert {"pgha.cluster.postgresql", "pgha.cluster.fencing", "pgha.cluster.drbd", "empty_pgdata.yml"} < set(installed)


def test_the_disks_are_compared_before_either_is_attached() -> None:
    """An attached backing device cannot be changed, and there is no Pacemaker yet to detach it."""
    [compared] = [task for task in _tasks("deploy") if task.get("ansible.builtin.include_tasks") == "compare_disks.yml"]
    assert "configured" not in str(compared["when"]), "the disk of a replaced node is compared too"
    assert not [task for task in _tasks("compare_disks") if "pgha.cluster.drbd_resource" in task]


@pytest.mark.parametrize(
    ("attached", "minor", "message"),
    [
        ("/dev/a", 0, ""),
        ("", None, ""),
        ("/dev/b", 0, "the inventory has /dev/a"),
        ("/dev/a", 1, "runs as /dev/drbd1 on this node, but drbd_minor is 0"),
    ],
)
def test_an_active_device_keeps_its_backing_disk_and_minor(
    tmp_path: Path, attached: str, minor: int | None, message: str
) -> None:
    resource = None if minor is None else {"minor": minor}
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "tasks": [one for one in _tasks("preflight", "drbd") if "running device" in one["name"]],
        "vars": {
            "drbd_resource": "pgha",
            "drbd_minor": 0,
            "__drbd_mine": [{"disk": "/dev/a"}],
            "__drbd_kernel": {"drbd": {"attached": attached, "resource": resource}},
        },
    }
    done = play_here(tmp_path, play)
    assert (done.returncode == 0) is (not message), done.stdout
    assert message in " ".join(done.stdout.split())
