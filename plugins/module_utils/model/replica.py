# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A read replica: a host of the group ``pgha_replica``, which is no node of the cluster. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..common.settings_file import known_fields
from .backups import age
from .codes import Code
from .findings import Finding
from .replication import SLOT_PREFIX, slot_name
from .site import LAG_SECONDS

REPLICA_PREFIX = f"{SLOT_PREFIX}_replica_"
"""A host name has no underscore and begins with a letter, so no node has such a name or such a slot."""


def replica_slot(name: str) -> str:
    """Return the replication slot of a replica, which is also its application_name."""
    return REPLICA_PREFIX + slot_name(name).removeprefix(SLOT_PREFIX)


@dataclass(frozen=True)
class ReplicaView:
    """What pgha-replica publishes.

    :ivar serves: PostgreSQL accepts connections, as a standby.
    :ivar streaming: it gets WAL from the primary at ``upstream``.
    :ivar lag_bytes: the WAL of the primary that it has not replayed; None if no primary answers.
    :ivar lag_seconds: how long ago the primary was where its replay is now.
    :ivar detached_seconds: for how long it has not been streaming; None if it has not since the service started.
    :ivar stalled_seconds: for how long it has neither streamed nor replayed.
    :ivar rebuilding: it is being rewound or cloned.
    :ivar problem: why it does not stream, or the progress of the rebuild.
    """

    name: str
    serves: bool = False
    streaming: bool = False
    upstream: str = ""
    lag_bytes: int | None = None
    lag_seconds: float | None = None
    apply_delay_seconds: int = 0
    detached_seconds: float | None = None
    stalled_seconds: float = 0.0
    rebuilding: bool = False
    problem: str = ""

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> ReplicaView:
        """Read plain data, which a newer release may have written."""
        return cls(**known_fields(cls, data))

    @property
    def state(self) -> str:
        """One word for the status."""
        if self.rebuilding:
            return "rebuilding"
        return "down" if not self.serves else "streaming" if self.streaming else "detached"

    @property
    def takes_reads(self) -> bool:
        """Whether the shared endpoint sends it new sessions. It goes on doing so while a failover takes place."""
        recent = self.detached_seconds is not None and self.detached_seconds <= LAG_SECONDS
        return self.serves and recent and not self.apply_delay_seconds

    def findings(self) -> Iterator[Finding]:
        """Yield what is wrong."""
        name, why = f"the replica {self.name}", f": {self.problem}" if self.problem else ""
        look = f"see `journalctl -u 'pgha-replica*'` and the server log on {self.name}"
        if self.rebuilding:
            yield Finding(Code.REPLICA_DOWN, f"{name} is being rewound or cloned{why}")
        elif not self.serves:
            yield Finding(Code.REPLICA_DOWN, f"{name} serves no reads{why}", look)
        elif not self.streaming:
            yield Finding(Code.REPLICA_NOT_STREAMING, f"{name} gets no WAL from the primary{why}", look)
        elif (self.lag_seconds or 0) > self.apply_delay_seconds + LAG_SECONDS:
            text = f"{name} is {age(self.lag_seconds or 0)} behind the primary; a long query there may hold back replay"
            yield Finding(Code.REPLICA_LAGGING, text)
