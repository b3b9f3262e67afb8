# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Emits an Ansible warning from a task; ansible-core has no action for that."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return the message as a warning."""
        super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(argument_spec={"msg": {"type": "str", "required": True}})
        return {"changed": False, "warnings": [arguments["msg"]]}
