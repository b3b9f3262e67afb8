# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter that answers ``pgha_status_query``."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils.common.text.status_query import query
from ..plugin_utils.filter_errors import filter_errors


def status_query(report: Mapping[str, Any], expression: str) -> str:
    """Return what a JMESPath expression selects from the status JSON."""
    with filter_errors():
        return query(report, expression)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return them by name."""
        return {"status_query": status_query}
