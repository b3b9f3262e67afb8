# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the cluster manager of a node is in charge, or the node belongs to a standby cluster.

The resource agent reads this in each action, so it imports little.
"""

from __future__ import annotations

import enum
import json
from dataclasses import asdict, dataclass
from pathlib import Path

from ..common.errors import PghaError
from ..common.unknown import Unknown
from . import records
from .records import read_object, typed_like

DIRECTORY = Path("/var/lib/pgha-site")
NAME = "state.json"


class Phase(enum.StrEnum):
    """The values are stored, and appear in the status JSON."""

    MANAGED = "managed"
    """The cluster manager is in charge, as in a cluster without a peer."""
    RELEASING = "releasing"
    """The cluster manager is stopping PostgreSQL for good."""
    SUPERSEDED = "superseded"
    """The peer was promoted without this cluster. The data may have diverged, and PostgreSQL stays stopped."""
    COPYING = "copying"
    """The data directory is being cloned or rewound."""
    FOLLOWING = "following"
    """PostgreSQL is a plain standby of the source."""
    DRILL = "drill"
    """The data is a writable test copy. It is never promoted, and follows again only when that is undone."""
    PROMOTING = "promoting"
    """The same, while a promotion collects its proof. It can still be abandoned."""
    FINISHING = "finishing"
    """The proof is complete, and recovery is being ended."""
    PROMOTED = "promoted"
    """The cluster manager is in charge, and promote_cluster.yml has not ended."""

    @property
    def unmanaged(self) -> bool:
        """Whether a PostgreSQL that runs here is not the cluster manager's."""
        return self not in (Phase.MANAGED, Phase.RELEASING, Phase.PROMOTED)

    @property
    def forbids_start(self) -> bool:
        """Whether the cluster manager must neither start nor promote PostgreSQL."""
        return self not in (Phase.MANAGED, Phase.PROMOTED)


@dataclass(frozen=True)
class SiteState:
    """The content of the state file.

    :ivar term: that of the last promotion of a cluster that this node's data has seen.
    :ivar timeline: with ``end``, where the WAL ended when the node was released, or began a promotion or a drill.
    :ivar superseded: the release is not a handover; or, while copying, the data must be moved aside.
    :ivar unchecked: the copy has yet to be compared with what this node offers.
    :ivar lossless: the promotion has proven that the node has all of the source's WAL.
    """

    phase: Phase = Phase.MANAGED
    term: int = 0
    timeline: int = 0
    end: int = 0
    superseded: bool = False
    unchecked: bool = False
    lossless: bool = False


def load(directory: Path) -> SiteState | Unknown | None:
    """Return the content of the file; None without one."""
    path = directory / NAME
    if not path.exists():
        return None
    if isinstance(values := read_object(path), Unknown):
        return values
    phase = next((phase for phase in Phase if phase == values.get("phase")), None)
    return typed_like(SiteState(), {**asdict(SiteState()), **values, "phase": phase}, path)


def read(directory: Path | None = None) -> SiteState:
    """Return the state. A node without the file is managed, unless pgha-site finds otherwise and writes it."""
    if isinstance(state := load(directory or DIRECTORY), Unknown):
        raise PghaError(f"{state.reason}.", next_step="run `systemctl restart pgha-site`, which rebuilds it")
    return state or SiteState()


def write(state: SiteState, directory: Path | None = None) -> None:
    """Store the state durably."""
    records.write((directory or DIRECTORY) / NAME, json.dumps(asdict(state)) + "\n", 0o644)


def refuse_start() -> None:
    """Refuse to let the cluster manager start or promote PostgreSQL in a standby cluster."""
    if (phase := read().phase).forbids_start:
        raise PghaError(
            f"This node belongs to a standby cluster ({phase}).",
            next_step="run the status playbook; only promote_cluster.yml promotes a standby cluster",
        )
