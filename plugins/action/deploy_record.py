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
from ansible.release import __version__

from ..module_utils.common.deploy.phases import SETTINGS, SHARED_SETTINGS
from ..module_utils.inventory.schema import INVENTORY, PREFIX
from ..module_utils.inventory.variables import canonical
from ..plugin_utils.variable_references import CONTAINERS, references
from . import _node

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
    for path in HERE.glob("roles/*/meta/argument_specs.yml"):
        entries = yaml_load(path.read_text("utf-8"))["argument_specs"].values()
        found.update(name for entry in entries for name in entry.get("options") or ())
    return sorted(found)


def _json(value: Any) -> bytes:
    return json.dumps(value, sort_keys=True, default=str).encode()


def _shared_settings(variable: str, settings: Any, templated: bool) -> dict[str, Any]:
    """Return the settings that other files are derived from. If they are not templated, all of them count."""
    if not templated:
        return {f"{variable}.all": settings}
    named = canonical("postgresql_settings", settings).items()
    return {f"{variable}.{name.lower()}": value for name, value in named if name.lower() in SHARED_SETTINGS}


# Now, because Ansible loads an action before it forks. Each host would otherwise read them again, for each task.
own_digest()
names()


class ActionModule(_node.ActionModule):
    """Runs on the controller."""

    def call(self, name: str, arguments: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        """Add the inputs to the arguments."""
        values = {key: self._value(variables[key], variables) for key in names() if key in variables}
        asked = {key: value for key, (value, _templated) in values.items()}
        asked |= {PREFIX + key: canonical(key, asked[PREFIX + key]) for key in INVENTORY if PREFIX + key in asked}
        for variable in (name for name in SETTINGS if name in values):
            asked |= _shared_settings(variable, *values[variable])
        # With the secrets as the key, so that a host cannot guess a password from its hash.
        secret = _json(asked.get("pgha_secrets"))
        inputs = {key: hmac.digest(secret, _json(value), "sha256").hex()[:24] for key, value in asked.items()}
        return super().call(name, {**arguments, "asked": own_digest(), "inputs": inputs}, variables)

    def _value(self, given: Any, variables: dict[str, Any]) -> tuple[Any, bool]:
        """Return the value of a variable, and whether it is templated.

        One that cannot be templated here, because it needs role variables or another host, is returned untemplated,
        with all variables that it refers to.
        """
        try:
            return json.loads(json.dumps(self._templar.template(given))), True
        except (AnsibleError, TypeError):
            return references(given, variables, MAGIC), False
