# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order in which the drbd stack checks and uses a disk."""

from pathlib import Path
from typing import Any

import yaml
from ansible_collections.pgha.cluster.tests.support.local.rendering import attempt, evaluate
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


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


def test_an_active_device_keeps_its_backing_disk_and_minor(tmp_path: Path) -> None:
    devices = {
        "same": {"attached": "/dev/a", "resource": {"minor": 0}},
        "down": {"attached": "", "resource": None},
        "disk": {"attached": "/dev/b", "resource": {"minor": 0}},
        "minor": {"attached": "/dev/a", "resource": {"minor": 1}},
    }
    play = {
        "tasks": [attempt(*(one for one in _tasks("preflight", "drbd") if "running device" in one["name"]))],
        "vars": {"drbd_resource": "pgha", "drbd_minor": 0, "__drbd_mine": [{"disk": "/dev/a"}]},
    }
    hosts = {name: {"__drbd_kernel": {"drbd": device}} for name, device in devices.items()}
    errors = dict(evaluate(tmp_path, play, hosts=hosts))
    assert errors["same"] == errors["down"] == ""
    assert "the inventory has /dev/a" in errors["disk"]
    assert "runs as /dev/drbd1 on this node, but drbd_minor is 0" in errors["minor"]
