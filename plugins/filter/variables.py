# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter through which playbooks and roles read the ``pgha_*`` variables."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.template import accept_args_markers
from jinja2 import Environment, Undefined, pass_environment

from ..module_utils.inventory import variables
from ..module_utils.inventory.schema import VARIABLES
from ..plugin_utils.filter_errors import filter_errors


def normalise(value: Any, name: str) -> Any:
    """Return the canonical form of the value of ``pgha_<name>``."""
    with filter_errors():
        return variables.normalise(name, value)


@pass_environment
def normalise_or_default(environment: Environment, value: Any, name: str) -> Any:
    """Like :func:`normalise`, but an undefined variable gets its default unless it is required."""
    if isinstance(value, Undefined) and name in VARIABLES and not VARIABLES[name].required:
        # Ansible's own filter distinguishes an undefined variable from a failed template or vault decryption.
        default: Callable[..., Any] = environment.filters["default"]
        value = default(value, None)
    # Ansible raises the original error when an undefined result is used.
    return value if isinstance(value, Undefined) else normalise(value, name)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"normalise": accept_args_markers(normalise_or_default)}
