# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long conditions have held. Pure."""

from __future__ import annotations

from dataclasses import dataclass, field

LEAD_SECONDS = 5.0
"""A stall is noticed within this time. More would be time in which this process, or the standby, has stalled too."""


@dataclass
class Durations:
    """By the name of the condition."""

    began: dict[str, float] = field(default_factory=dict)

    def track(self, what: str, holds: bool, now: float, lead: float = 0.0) -> float:
        """Return for how many seconds the condition has held.

        :param lead: for how long it had held when it was noticed.
        """
        if not holds:
            self.began.pop(what, None)
            return 0.0
        return now - self.began.setdefault(what, now - min(lead, LEAD_SECONDS))
