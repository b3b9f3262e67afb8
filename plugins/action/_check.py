# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls a function of ``module_utils`` on the controller, in Ansible's own process. See docs/adr/calls.md."""

from __future__ import annotations

import inspect
import json
from collections.abc import Callable, Mapping
from typing import Any

from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template
from ansible.utils.vars import load_extra_vars

from ..filter.configuration import hba_bypasses
from ..module_utils.common import calls
from ..module_utils.common.errors import PghaError
from ..module_utils.inventory.topology import discovered_of, observed_of
from ..module_utils.operations.reasons import refuse_operation
from ..module_utils.stacks.registry import read_cluster
from ..plugin_utils.controller_checks import refuse_invalid_options

PROVIDED = ("servers", "observed", "replicas", "found", "hba_bypasses", "hostvars")


class Run:
    """What the playbook has found out so far. Each public method provides the parameter of its name."""

    def __init__(self, templar: Any, variables: Mapping[str, Any]) -> None:
        self._templar, self._variables = templar, variables

    def _config(self, key: str) -> Any:
        return self._templar.evaluate_expression(trust_as_template(f"pgha_config.{key}"))

    def _nodes(self) -> dict[str, Mapping[str, Any]]:
        """Return the nodes' variables as they are stored: facts need no templating, which would copy them."""
        leaving, names = self._variables.get("pgha_leaving"), self._variables["groups"]["pgha_database"]
        leaving = leaving and self._templar.template(leaving)
        return {name: self.hostvars().raw_get(name) for name in names if name != leaving}

    def hostvars(self) -> Any:
        """Return the variables of every host."""
        return self._variables["hostvars"]

    def servers(self) -> list[dict[str, Any]]:
        """Return what the stack's entry point ``discover`` has read on each node."""
        nodes = self._nodes()
        return discovered_of(nodes, list(nodes), self._config("stack"))

    def observed(self) -> list[dict[str, Any]]:
        """Return what its entry point ``observe`` has read."""
        nodes = self._nodes()
        return observed_of(nodes, list(nodes), self._config("stack"))

    def replicas(self) -> dict[str, Any]:
        """Return what each replica has published; empty if it was not reached."""
        names = self._config("topology")["replicas"] if self._variables["groups"].get("pgha_replica") else ()
        return {name: self.hostvars().raw_get(name).get("__pgha_replica_status", {}).get("view", {}) for name in names}

    def found(self) -> dict[str, Any]:
        """Return each node's state when the playbook began; empty if it was not read."""
        return {name: variables.get("__pgha_found", {}) for name, variables in self._nodes().items()}

    def hba_bypasses(self) -> list[str]:
        """Return the rules of ``postgresql_hba`` that a proxy cannot enforce."""
        return hba_bypasses(self.hostvars(), self._config("topology"))


def _refuse_standby_cluster(function: Callable[..., Any], arguments: Mapping[str, Any]) -> None:
    servers = arguments.get("servers") or ()
    has_peer = any((server.get("vitals") or {}).get("site") for server in servers)
    if has_peer and not hasattr(function, "knows_standby_clusters"):
        refuse_operation(read_cluster(servers), str(arguments.get("target") or ""))


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _VALID_ARGS = frozenset({"call", "with"})
    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check only the command line first: a later mistake in the inventory must not block a failover."""
        super().run(tmp, task_vars)
        name, arguments = self._task.args["call"], self._task.args.get("with") or {}
        run = Run(self._templar, task_vars or {})
        try:
            refuse_invalid_options(self._templar, load_extra_vars(self._loader))
            function = calls.resolve(name)
            wanted = inspect.signature(function).parameters.keys() - arguments.keys()
            context = {key: getattr(run, key)() for key in PROVIDED if key in wanted}
            _refuse_standby_cluster(function, {**context, **arguments})
        except PghaError as error:
            return {"failed": True, **error.as_result()}
        result = calls.call(name, arguments, {**context, "check_mode": bool(self._task.check_mode)})
        # Plain data, as from a host.
        return dict(json.loads(json.dumps(result)))
