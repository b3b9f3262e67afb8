# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses ``pgha_*`` variables that would have no effect.

Pure. Ansible silently ignores unused variables: with a misspelt name, ``pgha_replication_mode: strict`` would deploy
``sync``, and ``-e pgha_target`` would promote whichever standby comes first.
"""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Mapping
from typing import Any

from ..common.errors import PghaError
from .schema import INTERNAL, PREFIX, VARIABLES
from .variables import canonical


def refuse_different(own: Mapping[str, Any], servers: Iterable[Mapping[str, Any]]) -> None:
    """Refuse a cluster-wide variable that has another value on a node than on the controller.

    Validation reads the controller's value, and the roles read the node's.

    :param own: the variables of the controller, as written.
    :param servers: those of each node.
    :raises PghaError: with the names of the variables.
    """
    uniform = [name for name, variable in VARIABLES.items() if variable.uniform]
    found = {
        PREFIX + name
        for variables in servers
        for name in uniform
        if PREFIX + name in variables
        if PREFIX + name not in own or canonical(name, variables[PREFIX + name]) != canonical(name, own[PREFIX + name])
    }
    if found:
        raise PghaError(
            f"Cluster-wide variables differ between the nodes and the controller: {', '.join(sorted(found))}.",
            expected="the same value on all hosts, because only the controller's value is validated",
            next_step="set them only in group_vars/all.yml of the inventory. Nothing was changed.",
        )


def _unknown(name: str) -> str:
    close = difflib.get_close_matches(name, [PREFIX + one for one in VARIABLES], n=1)
    return f"Unknown variable {name}." + (f" Did you mean {close[0]}?" if close else "")


def refuse_unknown(names: Iterable[str]) -> None:
    """Refuse variables that have the collection's prefix and are not in the schema.

    :raises PghaError: with the closest known name for each.
    """
    known = {PREFIX + name for name in (*VARIABLES, *INTERNAL)}
    unknown = sorted(name for name in names if name.startswith(PREFIX) and name not in known)
    if unknown:
        raise PghaError(
            "\n".join(map(_unknown, unknown)),
            next_step=f"correct or remove the variable; the prefix {PREFIX} is reserved for this collection. "
            "Nothing was changed.",
        )
