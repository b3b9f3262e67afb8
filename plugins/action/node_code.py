# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the source files to the arguments of the module ``node_code``."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils.common.deploy.releases import pack, read_sources


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _VALID_ARGS = frozenset({"path", "programs"})

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module with the packed files."""
        super().run(tmp, task_vars)
        sources = pack(read_sources(Path(__file__).resolve().parents[1] / "module_utils"))
        # Otherwise the module would write all of the code to the host's system log.
        variables = {**(task_vars or {}), "ansible_no_target_syslog": True}
        return dict(self._execute_module(module_args={**self._task.args, "sources": sources}, task_vars=variables))
