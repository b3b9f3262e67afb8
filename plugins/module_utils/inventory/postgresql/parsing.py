# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the rate limit for cloning a standby."""

from __future__ import annotations

import re
from typing import Any

RATES = range(32, 1024 * 1024 + 1)
"""The range of ``pg_basebackup --max-rate``, in kB/s."""
NO_RATE = f"is not a valid rate; use kilobytes per second from {RATES[0]} to {RATES[-1]}, or 0 for no limit"


def clone_rate(text: Any) -> int | None:
    """Parse a limit in kB/s, given as a number or a string, with 0 for no limit; None for anything else."""
    if isinstance(text, bool) or not re.fullmatch(r"[0-9]{1,7}", str(text), re.ASCII):
        return None
    rate = int(text)
    return rate if rate == 0 or rate in RATES else None
