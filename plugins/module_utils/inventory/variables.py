# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the schema: converts any accepted spelling of a ``pgha_*`` variable to one canonical value.

Pure. A task cannot override extra vars, so nothing is rewritten in place: playbooks and roles read each variable
through the filter ``pgha.cluster.normalise``, and validation checks the same canonical values.
"""

from __future__ import annotations

import copy
from collections.abc import Iterator, Mapping
from typing import Any

from ..common.errors import PghaError
from ..common.text import spellings
from ..common.text.status_query import compile_query
from ..corosync.render import canonical_sections
from .schema import VARIABLES, Scope


def default_of(name: str) -> Any:
    """Return a copy of the default of a variable."""
    return copy.copy(VARIABLES[name].default)


def with_defaults(values: Mapping[str, Any]) -> dict[str, Any]:
    """Add the default of each cluster-wide variable that is missing."""
    return {name: default_of(name) for name, known in VARIABLES.items() if known.scope is Scope.CLUSTER} | dict(values)


def with_key_defaults(name: str, element: Mapping[str, Any]) -> dict[str, Any]:
    """Add the default of each nested key that is missing from one element of a variable."""
    keys = VARIABLES[name].keys
    return {key: copy.copy(known.default) for key, known in keys.items() if known.default is not None} | dict(element)


def canonical(name: str, value: Any) -> Any:
    """Return the canonical form of a value. Unrecognised values and unknown variables are returned unchanged."""
    variable = VARIABLES.get(name)
    if variable is None:
        return value
    return default_of(name) if spellings.is_empty(value) else variable.read(value)


def normalise(name: str, value: Any) -> Any:
    """Return the canonical form of a value, for a playbook or role to act on.

    :raises PghaError: the status query, a boolean or a keyword is invalid. A Jinja condition would silently pick a
        branch.
    """
    if name not in VARIABLES:
        raise PghaError(f"Unknown variable pgha_{name}.")
    found, choices = canonical(name, value), VARIABLES[name].allowed
    # A keyword whose default is empty may be left out.
    if choices and found not in choices and not found == VARIABLES[name].default == "":
        raise PghaError(
            f"Invalid value {value!r} for pgha_{name}.",
            expected=" or ".join(str(choice).lower() for choice in choices),
            next_step="correct it in the inventory or on the command line.",
        )
    if name == "rotate" and (unknown := [kind for kind in found if kind not in list(VARIABLES[name].choices)]):
        raise PghaError(f"Invalid value {unknown[0]!r} for pgha_rotate.", expected="passwords, certificates or both")
    if name == "log_hours" and (isinstance(found, bool) or not isinstance(found, int) or found < 1):
        raise PghaError(f"Invalid value {value!r} for pgha_log_hours.", expected="a whole number of hours, from 1")
    if name == "status_query" and found:
        compile_query(str(found))
    return found


def canonical_server(server: Any) -> Any:
    """Normalise one element of ``pgha_config.servers``."""
    if not isinstance(server, Mapping):
        return server
    # The key backup marks a member of that group, and is not the variable.
    names = {"settings": "postgresql_settings", "backup": ""}
    found = {key: canonical(names.get(key, str(key)), value) for key, value in server.items()}
    corosync = found.get("corosync")
    if isinstance(corosync, Mapping) and "corosync_settings" in corosync:
        found["corosync"] = {**corosync, "corosync_settings": canonical_sections(corosync["corosync_settings"])}
    return found


def conflicting_prefixes(addresses: Any, networks: Any) -> Iterator[tuple[str, str]]:
    """Return the key of each address whose prefix length contradicts its subnet in ``pgha_networks``, and why."""
    written, subnets = spellings.mapping(addresses), canonical("networks", networks)
    if not isinstance(written, Mapping) or not isinstance(subnets, Mapping):
        return
    known = [found.network for found in map(spellings.interface, spellings.sequence(list(subnets.values()))) if found]
    for key, value in written.items():
        found = spellings.interface(value)
        if found is None or found.network.num_addresses == 1:
            continue
        for subnet in known:
            if found.ip in subnet and found.network != subnet:
                yield key, f"the prefix length of {found} contradicts {subnet} in pgha_networks; write {found.ip}"
