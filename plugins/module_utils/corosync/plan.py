# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares the running and desired configuration: no action, a reload, a rolling restart, or a full stop.

Pure: no I/O, no clock.
"""

from __future__ import annotations

import enum
import re
from dataclasses import dataclass

from .parse import Settings


class Effort(enum.IntEnum):
    """What a changed setting needs to take effect; the most disruptive one decides."""

    NONE = 0
    RELOAD = 1
    RESTART = 2
    STOP = 3


# Read only at startup, but nodes with the old and the new value are compatible.
_RESTART = re.compile(
    r"quorum\.(provider|wait_for_all|auto_tie_breaker.*|last_man_standing.*|allow_downscale|expected_votes_tracking)"
    r"|totem\.ip_version|system\..*"
    # The path of a file that a service reads when it starts with Corosync.
    r"|/.*"
)
# Nodes with different values would not find each other, or would appear to the witness as two clusters. A rolling
# restart would split the cluster into two partitions that fence each other.
_STOP = re.compile(r"totem\.(version|transport|cluster_name)")
# A link address or node ID can be added or removed at run time, but not changed in place.
_IDENTITY = re.compile(r"nodelist\.node\.[^.]+\.(nodeid|ring\d_addr)")


@dataclass(frozen=True)
class Change:
    """One setting that differs; ``None`` where it is not set."""

    key: str
    running: str | None
    desired: str | None

    @property
    def effort(self) -> Effort:
        """What this setting needs to take effect."""
        if _STOP.fullmatch(self.key):
            return Effort.STOP
        if _IDENTITY.fullmatch(self.key) and self.running is not None and self.desired is not None:
            return Effort.STOP
        return Effort.RESTART if _RESTART.fullmatch(self.key) else Effort.RELOAD

    def __str__(self) -> str:
        return f"{self.key}: {self.running or '(not set)'} -> {self.desired or '(not set)'}"


@dataclass(frozen=True)
class ConfigPlan:
    """The changes, sorted by key."""

    changes: tuple[Change, ...]

    @property
    def effort(self) -> Effort:
        """What the changes together need to take effect."""
        return max((change.effort for change in self.changes), default=Effort.NONE)

    def needing(self, effort: Effort) -> tuple[Change, ...]:
        """Return the changes that need exactly this effort."""
        return tuple(change for change in self.changes if change.effort is effort)


def plan_config(running: Settings, desired: Settings) -> ConfigPlan:
    """Compare the running configuration with the file."""
    keys = sorted(set(running) | set(desired))
    return ConfigPlan(
        tuple(Change(key, running.get(key), desired.get(key)) for key in keys if running.get(key) != desired.get(key))
    )
