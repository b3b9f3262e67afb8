# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters of the stack patroni."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.model.config import Mode
from ..module_utils.patroni import settings


def patroni_settings(
    chosen: Mapping[str, Any],
    topology: Mapping[str, Any],
    *,
    mode: str,
    tolerance: float,
    rejoin: str,
    postgresql: Mapping[str, Any],
    slots: Sequence[str] = (),
) -> dict[str, Any]:
    """Return the dynamic configuration."""
    return settings.dynamic(
        chosen,
        mode=Mode(mode),
        tolerance=float(tolerance),
        rewind=rejoin == "rewind",
        postgresql=postgresql,
        clone_slots=[*topology["slots"].values(), *slots],
    )


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return them by name."""
        return {
            "patroni_settings": patroni_settings,
        }
