# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the module of the same name what is asked for: this collection, and what its roles are given."""

from __future__ import annotations

import functools
import hashlib
import json
import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.yaml import yaml_load
from ansible.plugins.action import ActionBase
from ansible.release import __version__

from ..module_utils.inventory.schema import INVENTORY, PREFIX
from ..module_utils.inventory.variables import canonical

HERE = Path(__file__).resolve().parents[2]
WORD = re.compile(r"[A-Za-z_]\w*")
MAGIC = frozenset({"ansible_facts", "environment", "groups", "hostvars", "omit", "vars"})
"""Everything there is, or something else each time."""
PARTS = ("playbooks", "plugins", "roles")
FURTHER = ("pgha_topology", "pgha_secrets")
"""Worked out of all servers, and read from a file."""


def _files() -> list[Path]:
    found = []
    for part in PARTS:
        for directory, below, names in os.walk(HERE / part):
            below[:] = sorted(set(below) - {"__pycache__"})
            # An editor locks a file with a link to nowhere.
            found += [path for path in (Path(directory, name) for name in sorted(names)) if path.is_file()]
    return found


@functools.cache
def own_digest() -> str:
    """Return a digest of this collection: whoever works on it deploys what they have changed."""
    digest = hashlib.sha256(__version__.encode())
    for path in _files():
        digest.update(f"{path.relative_to(HERE)} ".encode() + path.read_bytes())
    return digest.hexdigest()


@functools.cache
def names() -> list[str]:
    """Return the variables that the roles take, by their specifications, and those of an inventory."""
    # Where the secrets lie is another place for each controller. They count themselves.
    found = ({PREFIX + name for name in INVENTORY} | set(FURTHER)) - {"pgha_secrets_file"}
    # No deploy runs the role lab.
    for path in set(HERE.glob("roles/*/meta/argument_specs.yml")) - {HERE / "roles/lab/meta/argument_specs.yml"}:
        entries = yaml_load(path.read_text("utf-8"))["argument_specs"].values()
        found.update(name for entry in entries for name in entry.get("options") or ())
    return sorted(found)


def written(given: Any, told: Mapping[str, Any]) -> dict[str, str]:
    """Return a value as it is written, and the variables that it names, and those that they name."""
    found, open_ends = {"": str(given)}, [str(given)]
    while open_ends:
        for name in set(WORD.findall(open_ends.pop())) & (told.keys() - found.keys() - MAGIC):
            found[name] = str(told[name])
            open_ends.append(found[name])
    return found


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Add the digest to the arguments, and run the module."""
        super().run(tmp, task_vars)
        told = task_vars or {}
        asked = {name: self._value(told[name], told) for name in names() if name in told}
        asked |= {PREFIX + name: canonical(name, asked[PREFIX + name]) for name in INVENTORY if PREFIX + name in asked}
        text = json.dumps([own_digest(), asked], sort_keys=True, default=str)
        arguments = {**self._task.args, "asked": hashlib.sha256(text.encode()).hexdigest()}
        return dict(self._execute_module(module_args=arguments, task_vars=told))

    def _value(self, given: Any, told: dict[str, Any]) -> Any:
        """Return what a variable comes to.

        One that needs what only a role knows, or another server, counts as it is written, with all that it names.
        """
        try:
            return json.loads(json.dumps(self._templar.template(given)))
        except (AnsibleError, TypeError):
            return written(given, told)
