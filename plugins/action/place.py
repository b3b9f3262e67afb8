# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module of the same name, and produces its diff.

The module cannot do that itself: its option ``content`` is ``no_log``, so it is masked in everything that the module
returns.
"""

from __future__ import annotations

import base64
from typing import Any

from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _VALID_ARGS = frozenset({"files"})

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module, and add the diff."""
        super().run(tmp, task_vars)
        # Otherwise the module would write its arguments to the host's system log.
        variables = {**(task_vars or {}), "ansible_no_target_syslog": True}
        outcome = dict(self._execute_module(task_vars=variables))
        before = dict(zip(outcome.get("placed", []), outcome.pop("before", []), strict=False))
        outcome["diff"] = [
            _difference(one, before[one["path"]]) for one in self._task.args["files"] if one.get("path") in before
        ]
        return outcome


def _difference(wanted: dict[str, Any], before: dict[str, str]) -> dict[str, str]:
    """Return the diff of one file: its content, preceded by its owner and mode if these change."""
    will = f"{wanted.get('owner', 'root')}:{wanted.get('group', 'root')} {wanted['mode']}"
    was = before["attributes"]
    shown = [f"{one}\n" if one and was != will else "" for one in (was, will)]
    return {
        "before_header": wanted["path"],
        "after_header": wanted["path"],
        "before": shown[0] + base64.b64decode(before["text"]).decode(errors="replace"),
        "after": shown[1] + str(wanted.get("content", "")),
    }
