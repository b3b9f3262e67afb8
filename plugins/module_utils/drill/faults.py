# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults of a drill."""

from __future__ import annotations

import enum

STALL_SHARE = 0.4
"""A stall lasts this share of the failure tolerance. Stopping and resuming the processes adds to it."""
ISOLATION_SECONDS = 10
"""An isolation lasts this much longer than the failure tolerance."""


@enum.unique
class Fault(enum.Enum):
    """The faults in their default order.

    :ivar crashes: the primary ends without sending its last WAL.
    :ivar moves: another node may become the primary.
    :ivar fences: it needs fencing.
    """

    def __init__(self, title: str, crashes: bool, moves: bool, fences: bool) -> None:
        self.title, self.crashes, self.moves, self.fences = title, crashes, moves, fences

    @property
    def isolates(self) -> bool:
        """Whether it needs etcd to decide, in place of fencing."""
        return self.name.startswith("ISOLATE")

    @property
    def code(self) -> str:
        """The spelling in ``pgha_drill_faults`` and in the report."""
        return self.name.lower()

    SWITCHOVER = ("Switchover", False, True, False)
    KILL = ("Kill PostgreSQL", True, True, False)
    HANG = ("Hung PostgreSQL", True, True, False)
    STALL = ("Short stall", False, False, False)
    FENCE_STANDBY = ("Fence the standby", False, False, True)
    FENCE_PRIMARY = ("Fence the primary", True, True, True)
    ISOLATE_STANDBY = ("Isolate the standby", False, False, False)
    ISOLATE_PRIMARY = ("Isolate the primary", True, True, False)


BY_CODE = {fault.code: fault for fault in Fault}
