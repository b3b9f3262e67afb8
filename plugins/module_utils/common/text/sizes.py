# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sizes as people type and read them. The programs on the nodes use this too, so it imports nothing from Ansible."""

from __future__ import annotations

import re
from fractions import Fraction
from typing import Any

_SIZE = re.compile(r"\s*(\d{1,18}(?:\.\d{1,9})?)\s*(?:([kmgt])i?)?b?\s*", re.ASCII)


def size_in_bytes(value: Any) -> int | None:
    """Parse a size such as ``512MB``, ``1.5 GiB`` or ``8g``, in units of 1024; None for anything else."""
    found = _SIZE.fullmatch(str(value).lower())
    return int(Fraction(found[1]) * 1024 ** " kmgt".index(found[2] or " ")) if found else None


def size(value: Any) -> Any:
    """Return a size in the largest of PostgreSQL's units that it is a multiple of."""
    number = size_in_bytes(value)
    if number is None:
        return value
    power = max(one for one in range(5) if number % 1024**one == 0) if number else 0
    return f"{number // 1024**power}{('B', 'kB', 'MB', 'GB', 'TB')[power]}"


def rounded_size(count: int) -> str:
    """Format a number of bytes for the operator."""
    amount = float(count)
    for unit in ("B", "kB", "MB", "GB"):
        if abs(amount) < 1024 or unit == "GB":
            break
        amount /= 1024
    return f"{amount:.0f} {unit}"
