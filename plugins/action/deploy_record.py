# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes a hash of the deploy's inputs to the module of the same name: the collection's files and the role
variables."""

from __future__ import annotations

import functools
import hashlib
import hmac
import json
import os
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.yaml import yaml_load
from ansible.plugins.action import ActionBase
from ansible.release import __version__

from ..module_utils.inventory.schema import INVENTORY, PREFIX
from ..module_utils.inventory.variables import canonical
from ..plugin_utils.variable_references import CONTAINERS, references

HERE = Path(__file__).resolve().parents[2]
MAGIC = CONTAINERS | {"environment", "omit", "pgha_config"}
"""Variables that contain all others, or that change with every run."""
PARTS = ("playbooks", "plugins", "roles")
DERIVED = ("pgha_topology", "pgha_secrets")
"""Inputs that are derived from all hosts, or read from a file, and are not the argument of a role."""


def _files() -> list[Path]:
    found = []
    for part in PARTS:
        for directory, below, names in os.walk(HERE / part):
            below[:] = sorted(set(below) - {"__pycache__"})
            # An editor's lock file is a dangling symbolic link.
            found += [path for path in (Path(directory, name) for name in sorted(names)) if path.is_file()]
    return found


@functools.cache
def own_digest() -> str:
    """Return a hash of this collection, so that local changes to it are deployed too."""
    digest = hashlib.sha256(__version__.encode())
    for path in _files():
        digest.update(f"{path.relative_to(HERE)} ".encode() + path.read_bytes())
    return digest.hexdigest()


@functools.cache
def names() -> list[str]:
    """Return the names of the inventory variables, and of the variables in the roles' argument specs."""
    # The path of the secrets file differs between controllers. Its content is included instead.
    found = ({PREFIX + name for name in INVENTORY} | set(DERIVED)) - {"pgha_secrets_file"}
    # No deploy runs the role lab.
    for path in set(HERE.glob("roles/*/meta/argument_specs.yml")) - {HERE / "roles/lab/meta/argument_specs.yml"}:
        entries = yaml_load(path.read_text("utf-8"))["argument_specs"].values()
        found.update(name for entry in entries for name in entry.get("options") or ())
    return sorted(found)


def _json(value: Any) -> bytes:
    return json.dumps(value, sort_keys=True, default=str).encode()


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Add the digest to the arguments, and run the module."""
        super().run(tmp, task_vars)
        variables = task_vars or {}
        asked = {name: self._value(variables[name], variables) for name in names() if name in variables}
        asked |= {PREFIX + name: canonical(name, asked[PREFIX + name]) for name in INVENTORY if PREFIX + name in asked}
        # With the secrets as the key, so that a host cannot guess a password from its hash.
        key = _json(asked.get("pgha_secrets"))
        inputs = {name: hmac.digest(key, _json(value), "sha256").hex()[:24] for name, value in asked.items()}
        arguments = {**self._task.args, "asked": own_digest(), "inputs": inputs}
        return dict(self._execute_module(module_args=arguments, task_vars=variables))

    def _value(self, given: Any, variables: dict[str, Any]) -> Any:
        """Return the templated value of a variable.

        One that cannot be templated here, because it needs role variables or another host, is returned untemplated,
        with all variables that it refers to.
        """
        try:
            return json.loads(json.dumps(self._templar.template(given)))
        except (AnsibleError, TypeError):
            return references(given, variables, MAGIC)
