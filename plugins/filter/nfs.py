# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter for the NFS exports."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils.inventory.service.nfs_exports import primitives


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return them by name."""
        return {"export_primitives": primitives}
