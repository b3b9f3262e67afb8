# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter through which playbooks and roles read the ``pgha_*`` variables."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.template import accept_args_markers
from jinja2 import Undefined, pass_context
from jinja2.runtime import Context

from ..module_utils.inventory import readers, variables
from ..module_utils.inventory.schema import PREFIX, VARIABLES
from ..plugin_utils.filter_errors import filter_errors


def normalise(value: Any, name: str) -> Any:
    """Return the canonical form of the value of ``pgha_<name>``."""
    with filter_errors():
        return variables.normalise(name, value)


@pass_context
def normalise_or_default(context: Context, value: Any, name: str) -> Any:
    """Like :func:`normalise`, but a variable that is not set gets its default unless it is required."""
    if isinstance(value, Undefined):
        # One that is set to a template which fails is undefined too. Ansible raises its error when the result is used.
        if name not in VARIABLES or VARIABLES[name].required or PREFIX + name in context:
            return value
        # Ansible's own filter distinguishes an undefined variable from a failed template or vault decryption.
        default: Callable[..., Any] = context.environment.filters["default"]
        if isinstance(value := default(value, None), Undefined):
            return value
    found = normalise(value, name)
    if found and VARIABLES[name].read is readers.node:
        return readers.as_in_inventory(found, context.get("groups", {}).get("pgha_database", ()))
    return found


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"normalise": accept_args_markers(normalise_or_default)}
