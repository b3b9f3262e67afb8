# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter that derives a node's timeouts from the failure tolerance."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import asdict
from typing import Any

from ..module_utils.common.timeouts import derive, tolerance_of
from ..module_utils.inventory.failover.timeout_rules import explicit_of
from ..module_utils.stacks.registry import stack_named
from ..plugin_utils.filter_errors import filter_errors


def timeouts(
    tolerance: Any,
    *,
    stack: str | None = None,
    ping_targets: int = 1,
    variables: Mapping[str, Any] | None = None,
    settings: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Return the timeouts of one node. Invalid explicit values are left for inventory validation to report."""
    explicit, _wrong = explicit_of({} if variables is None else variables, settings or {})
    with filter_errors():
        seconds = tolerance_of(tolerance)
    profile = stack_named(stack).inventory_rules.timeouts
    return asdict(derive(seconds, explicit, profile=profile, ping_targets=int(ping_targets)))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"timeouts": timeouts}
