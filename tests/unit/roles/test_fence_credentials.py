# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The credentials of a replaced fence device are kept until the cluster manager uses the new one."""

from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

REMOVAL = {"name": "pgha.cluster.fencing", "tasks_from": "remove_credentials", "public": False}
CONFIGURING_TASKS = {
    "stack_pacemaker/tasks/start.yml": ("pgha.cluster.crm_config", None),
    "stack_drbd/tasks/start.yml": ("pgha.cluster.crm_config", None),
    "common_agent/tasks/main.yml": ("ansible.builtin.import_tasks", "install_agent.yml"),
}


def _tasks(name: str) -> list[dict[str, Any]]:
    return list(yaml.safe_load((PROJECT / "roles" / name).read_text(encoding="utf-8")))


@pytest.mark.parametrize("name", CONFIGURING_TASKS)
def test_credentials_are_removed_after_the_device_is_unconfigured(name: str) -> None:
    module, wanted = CONFIGURING_TASKS[name]
    tasks = _tasks(name)
    [configured] = [at for at, task in enumerate(tasks) if module in task and wanted in (None, task[module])]
    [removed] = [at for at, task in enumerate(tasks) if task.get("ansible.builtin.import_role") == REMOVAL]
    assert removed > configured
