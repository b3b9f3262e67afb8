# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows what the inventory's variables refer to: a name that is never defined, or one that is defined only later."""

from __future__ import annotations

import contextlib
import functools
import re
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.module_utils.common.yaml import yaml_load

from ..module_utils.common.errors import PghaError
from ..module_utils.inventory import written
from ..module_utils.inventory.schema import INTERNAL, PREFIX, VARIABLES

ROLES = Path(__file__).resolve().parents[2] / "roles"
GROUPS = ("pgha_database", "pgha_vote", "pgha_proxy", "pgha_backup")
DERIVATION = re.compile(r"(?m)^(?: *(?=\w+: (?:>-\n)?.*\bpgha_(?:config|secrets|timeouts|topology)\b))?(?!pgha_)(\w+):")
"""A variable of a whole play, or a role's argument that comes from the resolved configuration."""
WORD = re.compile(r"[A-Za-z_]\w*")
CONTAINERS = frozenset({"ansible_facts", "groups", "hostvars", "vars"})
MISSING = re.compile(r"'([\w.-]+)' is undefined|has no attribute '([\w.-]+)'")


@functools.cache
def _specs() -> dict[str, Path]:
    return {f"{path.parts[-3]}_": path for path in ROLES.glob("*/meta/argument_specs.yml")}


@functools.cache
def _options(spec: Path) -> set[str]:
    return set(yaml_load(spec.read_text("utf-8"))["argument_specs"]["main"].get("options") or ())


@functools.cache
def _overridden() -> set[str]:
    """Return the role variables that the playbooks set, without those that they add to or pass on."""
    paths = (*ROLES.parent.glob("playbooks/*/*.yml"), *ROLES.glob("*_*/tasks/*.yml"))
    names = {name for path in paths for name in DERIVATION.findall(path.read_text("utf-8"))}
    return names - {"postgresql_tls_names", "postgresql_pgdg_key", "postgresql_pgdg_mirror"}


def _is_role_variable(name: str) -> bool:
    return any(name in _options(spec) for prefix, spec in _specs().items() if name.startswith(prefix))


def is_ours(name: str) -> bool:
    """Return whether a user may set this variable for the collection."""
    return (name.startswith(PREFIX) and name.removeprefix(PREFIX) in VARIABLES) or _is_role_variable(name)


def _comes_later(missing: str, template: str) -> bool:
    """Return whether a name is a fact, or a variable that a role or a playbook defines."""
    own = missing.removeprefix(PREFIX) in INTERNAL and missing.startswith(PREFIX)
    return own or missing.startswith("ansible_") or "ansible_facts" in template or _is_role_variable(missing)


def references(given: Any, variables: Mapping[str, Any], skipped: frozenset[str]) -> dict[str, str]:
    """Return an untemplated value, with all variables that it refers to directly or indirectly."""
    found, pending = {"": str(given)}, [str(given)]
    while pending:
        for name in set(WORD.findall(pending.pop())) & (variables.keys() - found.keys() - skipped):
            found[name] = str(variables[name])
            pending.append(found[name])
    return found


def _with_references(template: str, variables: Mapping[str, Any]) -> str:
    """Return a template followed by the text of every variable that it refers to, directly or not."""
    return "\n".join(references(template, variables, CONTAINERS).values())


def is_late(value: Any, variables: Mapping[str, Any]) -> bool:
    """Return whether a value may change once facts are gathered and roles are loaded, even if it has a default."""
    templates = [leaf for _where, leaf in written.leaves("", value) if isinstance(leaf, str) and "{" in leaf]
    text = _with_references("\n".join(templates), variables)
    names = set(WORD.findall(text))
    return bool(names & {"ansible_facts", "pgha_config"}) or any(
        _comes_later(name, "") for name in names - variables.keys()
    )


def _problems(templar: Any, name: str, value: Any, variables: dict[str, Any]) -> Iterator[str]:
    if found := written.problems(name, value):
        yield from found
        return
    templar = templar.copy_with_new_env(available_variables=variables)
    for where, leaf in written.leaves(name, value):
        if not isinstance(leaf, str) or not templar.is_template(leaf):
            continue
        # Any other failure is reported by the task that needs the value.
        with contextlib.suppress(AnsibleError):
            try:
                resolved = templar.template(leaf)
                yield from written.problems(name, resolved) if where == name else ()
            except AnsibleUndefinedVariable as error:
                named = MISSING.search(str(error))
                missing = (named[1] or named[2]) if named else "a value"
                if not _comes_later(missing, _with_references(leaf, variables)):
                    yield f"{where} refers to {missing}, which is not defined"


def refuse_unresolvable(templar: Any, variables: Mapping[str, Any], extra_vars: Collection[str]) -> list[str]:
    """Check the variables of every host, and return the warnings.

    Call it before anything else reads them, because Ansible's own error quotes the line of the inventory.

    :raises PghaError: one is set and cannot be resolved, or was not parsed as it was meant.
    """
    problems, warnings = list[str](), list[str]()
    for host in dict.fromkeys(name for group in GROUPS for name in variables["groups"].get(group, ())):
        own = variables["hostvars"].raw_get(host)
        visible = {**variables, **own}
        for name, value in own.items():
            if is_ours(name):
                problems += _problems(templar, name, value, visible)
                warnings += written.warnings(name, value)
                if name in _overridden() and name not in extra_vars:
                    warnings.append(f"{name} has no effect in the inventory: the playbooks derive it from pgha_*.")
                if name != "pgha_secrets_file" and "playbook_dir" in repr(value):
                    warnings.append(f"{name} uses playbook_dir, which differs between plays. Use inventory_dir.")
    if problems:
        listing = "\n".join(f"  - {problem}" for problem in dict.fromkeys(problems))
        step = "correct the inventory and run this again. No host was changed."
        raise PghaError(f"The inventory cannot be read:\n{listing}", next_step=step)
    return list(dict.fromkeys(warnings))
