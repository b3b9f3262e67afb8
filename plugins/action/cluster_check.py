# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the pure ``cluster_*`` modules inside Ansible's own process on the controller.

Packaging such a module and starting another Python takes two seconds on a small machine, while the operator waits for
the status. ``meta/runtime.yml`` routes the modules here.

Every playbook calls one of them before it changes anything, so this is also where misspelt variables are refused.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterable, Mapping
from importlib import import_module
from typing import Any

from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.plugins.action import ActionBase
from ansible.utils.vars import load_extra_vars

from ..module_utils.common.boundary import system_refused
from ..module_utils.common.errors import PghaError
from ..module_utils.common.status_query import QUOTING
from ..module_utils.inventory.certificates import own_certificate
from ..module_utils.inventory.config_files import SERIALISERS, check_config_files
from ..module_utils.inventory.schema import PREFIX, RUN_OPTIONS
from ..module_utils.inventory.unknown_variables import refuse_different, refuse_unknown
from ..module_utils.inventory.validation import CHECKED
from ..module_utils.inventory.variables import normalise
from ..plugin_utils.controller_files import read_text

OTHER_GROUPS = ("pgha_vote", "pgha_proxy", "pgha_backup")

# Ansible loads an action once before it forks, but loads filters in the fork of each task, and caches no bytecode for a
# collection. Without this preload, each task that uses a filter would spend 0.15 s compiling forty files.
for _used_by_filters in ("inventory.topology", "inventory.proxy_layout", "fencing.device", "vrrp.plan"):
    import_module(f"ansible_collections.pgha.cluster.plugins.module_utils.{_used_by_filters}")


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Validate the variables, and return the module's result."""
        super().run(tmp, task_vars)
        name = self._task.resolved_action.rpartition(".")[2]
        module = import_module(f"ansible_collections.pgha.cluster.plugins.modules.{name}")
        _validation, arguments = self.validate_argument_spec(argument_spec=module.ARGUMENTS)
        variables = task_vars or {}
        # Only the inventory check validates the whole inventory: a later mistake in it must not block a failover.
        inventory = name == "cluster_check"
        warnings = []
        try:
            self._refuse_invalid_options(load_extra_vars(self._loader))
            if inventory:
                groups = variables["groups"]
                servers = [variables["hostvars"].raw_get(one) for one in groups.get("pgha_database", ())]
                names = dict.fromkeys(one for group in OTHER_GROUPS for one in groups.get(group, ()))
                others = [variables["hostvars"].raw_get(one) for one in names]
                refuse_unknown({name for one in (variables, *servers, *others) for name in one})
                refuse_different(variables, servers)
                per_node = [self._config_values(one) for one in servers]
                warnings = check_config_files(per_node)
                self._check_certificates((*servers, *others))
                if arguments["values"] is None:
                    arguments["values"] = self._cluster_values(variables) | self._node_values(servers, per_node)
            else:
                refuse_unknown(load_extra_vars(self._loader))
            # Convert to plain data, as a separate module process would return it.
            result = dict(json.loads(json.dumps(module.decide(arguments))))
        except PghaError as error:
            return {"failed": True, **error.as_result()}
        except OSError as refused:
            return {"failed": True, **system_refused(refused).as_result()}
        return {**result, "warnings": result.get("warnings", []) + warnings} if warnings else result

    def _refuse_invalid_options(self, extra_vars: Mapping[str, Any]) -> None:
        """Refuse invalid run options up front, because some are first read halfway through an operation."""
        # Ansible splits -e at spaces, and the first word alone may well be a valid expression.
        if "pgha_status_query" in extra_vars and "_raw_params" in extra_vars:
            raise PghaError("The expression in pgha_status_query was cut off at its first space.", next_step=QUOTING)
        for name in RUN_OPTIONS:
            with contextlib.suppress(AnsibleError):
                if PREFIX + name in extra_vars:
                    normalise(name, self._templar.template(extra_vars[PREFIX + name]))

    def _check_certificates(self, hosts: Iterable[Mapping[str, Any]]) -> None:
        for host in (one for one in hosts if "pgha_tls" in one):
            written = self._templar.copy_with_new_env(available_variables=host).template(host["pgha_tls"])
            try:
                own_certificate(written, read_text)
            except PghaError as error:
                raise PghaError(
                    f"{host['inventory_hostname']}: {error.message}.",
                    next_step="correct the inventory and run this again. No host was changed.",
                ) from None

    def _cluster_values(self, variables: Mapping[str, Any]) -> dict[str, Any]:
        """Return the cluster-wide variables that validation checks, templated but not normalised."""
        values = {}
        for name in CHECKED:
            written = variables.get(PREFIX + name)
            try:
                values[name] = self._templar.template(written)
            except AnsibleUndefinedVariable:
                # It may need a node's facts, and then fails on that node if it is wrong. These are read here too.
                if not isinstance(written, str) or name in ("users", "databases", "backup"):
                    raise
        return values

    def _node_values(self, servers: list[Mapping[str, Any]], per_node: list[dict[str, Any]]) -> dict[str, Any]:
        """Return the first node's values that other variables have to agree with."""
        if not servers:
            return {}
        return {
            "postgresql_settings": per_node[0].get("pgha_postgresql_settings"),
            "locale": str(servers[0].get("postgresql_locale", "")),
        }

    def _config_values(self, variables: Mapping[str, Any]) -> dict[str, Any]:
        """Return a node's values for configuration files. Values that need facts are left for the role to check."""
        templar = self._templar.copy_with_new_env(available_variables=variables)

        def known(written: Any) -> Any:
            with contextlib.suppress(AnsibleError):
                return templar.template(written)
            return None

        found = {name: variables[name] for name in SERIALISERS if name in variables}
        # One by one: a shared_buffers that needs facts must not hide the other settings.
        settings = found.get("pgha_postgresql_settings")
        if isinstance(settings, Mapping):
            found["pgha_postgresql_settings"] = {name: known(value) for name, value in settings.items()}
        return {name: known(value) for name, value in found.items()}
