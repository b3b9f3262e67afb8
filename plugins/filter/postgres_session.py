# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter that gives tasks and shell scripts the pinned settings of the cluster's own sessions."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils.postgres import session


def session_options(version: str | int, superuser: bool = True, password: bool = False) -> str:
    """Return the value of PGOPTIONS for this major version, or for every supported one if the version is empty."""
    settings = session.pinned(int(version or 0), superuser=superuser)
    return session.options(settings | (session.PASSWORD if password else {}))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"session_options": session_options}
