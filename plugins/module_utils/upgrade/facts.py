# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node reports before an upgrade.

Pure.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..postgres.instance import Instance
from .places import instance_of
from .steps import Node


@dataclass(frozen=True)
class NodeFacts:
    """One node.

    :ivar role: ``primary``, ``standby`` or ``stopped``.
    :ivar places: those of the running server.
    :ivar journal: that of an interrupted upgrade.
    :ivar backups: ``pgha_backup`` is set up.
    :ivar slots: the type of each replication slot. Only a primary reports this and what follows.
    """

    new: Instance
    role: str
    places: Instance | None = None
    journal: Node | None = None
    agent: bool = False
    paused: bool = False
    redundant: bool = False
    backups: bool = False
    slots: Mapping[str, str] = field(default_factory=dict)
    streaming: Sequence[str] = ()
    extensions: Sequence[str] = ()
    subscriptions: Sequence[str] = ()
    relations: int = 0
    large_objects: int = 0
    repairs: Sequence[str] = ()

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> NodeFacts:
        """Read the result of ``node.major_upgrade.inspect``."""
        typed: dict[str, Any] = {
            "new": instance_of(data["new"]),
            "places": instance_of(data["places"]) if data.get("places") else None,
            "journal": Node.of(data["journal"]) if data.get("journal") else None,
        }
        return cls(**{**data, **typed})
