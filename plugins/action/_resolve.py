# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the inventory and returns the resolved configuration of a host. Every playbook begins with it."""

from __future__ import annotations

import pkgutil
from importlib import import_module
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template
from ansible.utils.vars import load_extra_vars

from ..filter.configuration import KEYS
from ..module_utils.common.errors import PghaError, system_refused
from ..module_utils.inventory.schema import INVENTORY, PREFIX, RUN_OPTIONS
from ..plugin_utils.controller_checks import ControllerChecks, refuse_invalid_options
from ..plugin_utils.variable_references import is_late, refuse_unresolvable

ESSENTIAL = ("stack", "cluster_name", "replication_mode", "leaving", "topology", "capabilities", "expected")
"""All that is evaluated in an emergency: another variable may be wrong, or wait for a password manager."""
AT_EACH_USE = {
    *RUN_OPTIONS - {"playbook_options"},
    "output_path",
    "all_poolers",
    "proxy_access",
    "ports",
    "corosync_nodes",
}
"""A playbook may set an option for one play, and the others depend on what later tasks find."""
DEFERRED = {key: trust_as_template(f"{{{{ '{key}' | pgha.cluster._resolved }}}}") for key in KEYS}
LIMIT = (
    "Run it without --limit, which would skip its safety checks. You need not exclude an unreachable node: only "
    "deploy.yml requires all nodes to be reachable."
)

# Ansible loads an action once before it forks, but filters in the fork of each task, and it caches no bytecode for a
# collection. Without this, each task that uses one of our filters would compile sixty files.
for _file in pkgutil.iter_modules([str(Path(__file__).parents[1] / "filter")]):
    import_module(f"ansible_collections.pgha.cluster.plugins.filter.{_file.name}")


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return every key: its value, or else a template that the task which needs it evaluates."""
        super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec({"validate": {"type": "bool", "default": True}})
        variables = {**(task_vars or {}), "pgha_config": DEFERRED}
        # The preconditions are checked on the controller, which --limit would exclude.
        if "ansible_limit" in variables:
            return {"failed": True, "msg": LIMIT}
        try:
            refuse_invalid_options(
                self._templar.copy_with_new_env(available_variables=variables), load_extra_vars(self._loader)
            )
            validates = arguments["validate"] and variables["inventory_hostname"] == "localhost"
            checked = self._validate(variables) if validates else {}
        except PghaError as error:
            return {"failed": True, **error.as_result()}
        except OSError as refused:
            return {"failed": True, **system_refused(refused).as_result()}
        keys = [key for key in KEYS if key not in AT_EACH_USE] if arguments["validate"] else ESSENTIAL
        late = [name for name in INVENTORY if is_late(variables.get(PREFIX + name), variables)]
        expression = trust_as_template("keys | pgha.cluster._resolved(late)")
        templar = self._templar.copy_with_new_env(available_variables=variables)
        values = templar.evaluate_expression(expression, local_variables={"keys": list(keys), "late": late})
        # It holds the passwords of the inventory.
        return {**DEFERRED, **values, **checked, "changed": False, "_ansible_no_log": True}

    def _validate(self, variables: dict[str, Any]) -> dict[str, Any]:
        templar, extra_vars = (
            self._templar.copy_with_new_env(available_variables=variables),
            load_extra_vars(self._loader),
        )
        warnings = refuse_unresolvable(templar, variables, extra_vars)
        result = ControllerChecks(templar).inventory(templar.template(DEFERRED["servers"]), variables)
        return {"summary": result["lines"], "warnings": warnings + result["warnings"]}
