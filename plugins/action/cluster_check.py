# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the pure ``cluster_*`` modules inside Ansible's own process on the controller.

Packaging such a module and starting another Python takes two seconds on a small machine, while the operator waits for
the status. ``meta/runtime.yml`` routes the modules here.

Every playbook calls one of them before it changes anything, so this is also where misspelt variables are refused."""

from __future__ import annotations

from importlib import import_module
from typing import Any

from ansible.plugins.action import ActionBase
from ansible.utils.vars import load_extra_vars

from ..module_utils.common.errors import PghaError, system_refused
from ..plugin_utils.controller_checks import ControllerChecks


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Validate the variables, and return the module's result."""
        super().run(tmp, task_vars)
        name = self._task.resolved_action.rpartition(".")[2]
        module = import_module(f"ansible_collections.pgha.cluster.plugins.modules.{name}")
        _validation, arguments = self.validate_argument_spec(argument_spec=module.ARGUMENTS)
        checks = ControllerChecks(self._templar, load_extra_vars(self._loader))
        try:
            if name == "cluster_check":
                return checks.inventory(module, arguments, task_vars or {})
            return checks.operation(module, arguments)
        except PghaError as error:
            return {"failed": True, **error.as_result()}
        except OSError as refused:
            return {"failed": True, **system_refused(refused).as_result()}
