# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""File contents may include passwords, and must not reach the host's system log."""

from typing import Any
from unittest.mock import MagicMock

import pytest
from ansible_collections.pgha.cluster.plugins.action.place import ActionModule


def test_the_module_does_not_log_its_arguments(monkeypatch: pytest.MonkeyPatch) -> None:
    task = MagicMock(args={"files": [{"path": "/etc/x", "content": "secret", "mode": "0600"}]}, async_val=0)
    action = ActionModule(task, MagicMock(), MagicMock(), MagicMock(), MagicMock(), MagicMock())
    given: dict[str, Any] = {}

    def run(module_args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        assert module_args == task.args
        given.update(task_vars)
        return {"changed": False, "placed": []}

    monkeypatch.setattr(action, "_execute_module", run)
    action.run(task_vars={"inventory_hostname": "n1"})
    assert given == {"inventory_hostname": "n1", "ansible_no_target_syslog": True}
