# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The value of an input that is absent, stale, unreadable or from another cluster."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NoReturn


@dataclass(frozen=True)
class Unknown:
    """A reader returns ``T | Unknown``, so mypy rejects a use of the value without an ``isinstance`` check.

    :ivar reason: why it is not known, as a clause for a message.
    """

    reason: str

    def __bool__(self) -> NoReturn:
        """mypy allows ``if value`` and ``value or default`` on any type, and both would guess."""
        raise TypeError(f"an unknown value is neither true nor false: {self.reason}")
