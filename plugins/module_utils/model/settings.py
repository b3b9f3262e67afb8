# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL settings on one node."""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import dataclass, field

from .versions import Since


def default_limits(version: int) -> dict[str, int]:
    """Return PostgreSQL's defaults of the settings that must not be lower on a standby than in the WAL it replays."""
    return {
        "max_connections": 100,
        "max_worker_processes": 8,
        "max_wal_senders": 10,
        "max_prepared_transactions": 0,
        "max_locks_per_transaction": 128 if version >= Since.DOUBLED_LOCKS else 64,
    }


HOT_STANDBY_LIMITS = tuple(default_limits(0))


def origins_limit(version: int) -> str:
    """Return the setting that limits the replication origins of a major version."""
    return "max_active_replication_origins" if version >= Since.ORIGINS_SETTING else "max_replication_slots"


class Origin(enum.StrEnum):
    """Where a value is set."""

    DEPLOY = "deploy"
    ALTER_SYSTEM = "system"
    FILE = "file"
    CATALOG = "catalog"
    """By ALTER ROLE or ALTER DATABASE."""


@dataclass(frozen=True)
class Assignment:
    """One value of a setting.

    :ivar value: ``...`` stands for a string that may be a secret.
    :ivar sources: the file, or the beginning of each statement that set it.
    :ivar deployed: the deploy sets it too.
    """

    name: str
    value: str
    origin: Origin
    sources: tuple[str, ...] = ()
    deployed: bool = False


@dataclass(frozen=True)
class Settings:
    """The settings of one node. The mappings are keyed by the name of the setting.

    :ivar effective: the values of the running server, for the settings that replication depends on.
    :ivar wanted: the values that the inventory and the roles ask for, under lower-case names.
    :ivar in_wal: the :data:`HOT_STANDBY_LIMITS` in ``pg_control``.
    :ivar wal_level: ``wal_level`` in ``pg_control``.
    :ivar altered: the settings in ``postgresql.auto.conf``.
    :ivar restart_pending: the settings and updates that take effect at the next restart.
    :ivar restart_lowers: those of them that are :data:`HOT_STANDBY_LIMITS` and would be lowered.
    :ivar can_lower: the release on the node starts a standby with the limits that its WAL needs.
    """

    effective: Mapping[str, str] = field(default_factory=dict)
    wanted: Mapping[str, object] = field(default_factory=dict)
    in_wal: Mapping[str, int] = field(default_factory=dict)
    wal_level: str = ""
    assignments: tuple[Assignment, ...] = ()
    altered: tuple[str, ...] = ()
    restart_pending: tuple[str, ...] = ()
    restart_lowers: tuple[str, ...] = ()
    can_lower: bool = False

    @property
    def below_wal(self) -> list[str]:
        """The limits of the running server that are too low to replay its WAL."""
        return [name for name, needed in self.in_wal.items() if int(self.effective.get(name, needed)) < needed]
