# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of event, and the log in which a node keeps the latest."""

from __future__ import annotations

import contextlib
import enum
import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...runtime import records
from ..config import STATE_DIRECTORY

LOG = STATE_DIRECTORY / "events.jsonl"
KEPT = 500


@enum.unique
class Kind(enum.Enum):
    """Every kind of event, with its severity and meaning. Hooks match on the names, so none is renamed."""

    def __init__(self, severity: str, meaning: str) -> None:
        self.severity, self.meaning = severity, meaning

    @property
    def code(self) -> str:
        """The value of the key ``kind``."""
        return self.name.lower()

    FAILOVER = ("critical", "A standby was promoted after a failure, or by `failover.yml`.")
    SWITCHOVER = ("info", "A standby was promoted by a switchover.")
    PRIMARY_UNAVAILABLE = ("debug", "The cluster manager has lost sight of the primary. Recorded, but sent to no hook.")
    NO_PRIMARY = ("critical", "A node has seen no primary for 30 s.")
    FENCED = ("warning", "A node was fenced, or confirmed to be powered off.")
    FENCING_FAILED = ("critical", "Fencing of a node failed. It is retried.")
    REDUNDANCY_LOST = ("warning", "No node could take over from the primary.")
    REDUNDANCY_RESTORED = ("info", "A node could take over again.")
    QUORUM_LOST = ("critical", "A node has lost quorum.")
    QUORUM_RESTORED = ("info", "It has quorum again.")
    REJOIN_STARTED = ("info", "A former primary has started to rewind or clone itself.")
    REJOIN_FAILED = ("warning", "An attempt to rejoin failed. It is retried.")
    REJOIN_WAITING = ("critical", "A former primary needs the operator; `text` says why.")
    REJOINED = ("info", "A former primary streams from the new one.")
    MAINTENANCE_STARTED = ("warning", "Failover is paused.")
    MAINTENANCE_ENDED = ("info", "Failover is resumed.")
    REPOSITORY_UNAVAILABLE = ("warning", "The primary cannot read the backup repository.")
    ARCHIVE_LAGGING = ("critical", "WAL has waited for the archive for 5 minutes, or fills 25 % of its queue.")
    ARCHIVE_GAP = ("critical", "The latest backup cannot be recovered to the end of the archive.")
    BACKUP_OVERDUE = ("critical", "There is no backup, or the latest is too old.")
    BACKUP_FAILED = ("critical", "The last backup job failed, or has stopped advancing.")
    BACKUP_DAMAGED = (
        "critical",
        "The latest backup has pages with bad checksums; `text` names the node and the files.",
    )
    BACKUP_VERIFY_FAILED = ("critical", "The verification of a backup failed.")
    BACKUPS_HEALTHY = ("info", "The primary has none of these backup problems any more.")
    DATA_DAMAGED = ("critical", "A node has counted a checksum failure, or `verify_data.yml` has found damage.")
    DISK_NEARLY_FULL = ("critical", "A file system in use has less than 5 % and less than 10 GB free.")
    REPLAY_LAGGING = ("warning", "WAL replay on a standby is paused, or 5 minutes behind.")
    CERTIFICATE_EXPIRING = ("warning", "A certificate expires within 30 days.")
    CERTIFICATE_EXPIRED = ("critical", "A certificate has expired.")
    PROXY_DOWN = ("warning", "A login and a query from the primary fail through a port of a proxy.")
    CLIENTS_NOT_SERVED = ("critical", "They fail through a VIP, or through every host that clients try.")
    PORT_FULL = ("warning", "Clients have taken every connection of a proxy or of PostgreSQL.")
    LOGIN_SLOW = ("warning", "PostgreSQL answers, but a login through a VIP or a proxy takes over 5 s.")
    SOURCE_NOT_STREAMING = ("critical", "A node of a standby cluster gets no WAL from its source.")
    STANDBY_CLUSTER_LAGGING = ("warning", "A node of a standby cluster is 5 minutes behind, beyond its apply delay.")
    STANDBY_CLUSTER_ABSENT = ("warning", "No node of the standby cluster streams from this primary.")
    PEER_ACCEPTS_WRITES = ("critical", "The former source of a promoted cluster accepts writes too.")
    PROMOTION_INCOMPLETE = ("warning", "The promotion in a logical move lasts long, or was interrupted.")
    SITES_DIVERGED = ("critical", "Each site may have commits that the other lacks.")
    TEST_COPY_HELD = ("warning", "A node of a standby cluster is the test copy of a drill.")
    DISK_HUNG = ("critical", "A file system completes no write.")
    DISK_FAILING = ("critical", "Writes to a file system fail: it is full, read-only or broken.")
    PROCESS_STOPPED = ("critical", "A process of PostgreSQL or of the cluster is suspended by a signal.")
    NODE_SICK = ("critical", "A node was replaced or fenced for being sick; `text` says why.")
    COMMITS_SLOW = ("warning", "Commits wait for the standby for over 100 ms on average.")
    PACKETS_LOST = ("warning", "The replication link loses more than 4 % of its packets.")
    REHEARSAL_FAILED = (
        "critical",
        "A promotion, restart, reboot or rejoin would fail; `text` has the cause and the fix.",
    )
    TRANSACTION_IDS_LOW = ("warning", "Half of the transaction or multixact IDs are used up.")
    TRANSACTION_IDS_EXHAUSTED = ("critical", "Fewer than 40 million are left, and writes stop at 3 million.")
    PROBLEM_ENDED = ("info", "One of the problems from `data_damaged` on has ended.")
    SLOT_DROPPED = ("critical", "The slot of a standby was dropped, before its WAL filled the primary's disk.")
    WAL_SENDER_FREED = ("warning", "A logical replication client was disconnected, because a node needs a WAL sender.")
    SETTINGS_REPAIRED = ("warning", "A replication setting was put right, or a standby restarted for higher limits.")
    SHUTDOWN_COMPLETED = ("warning", "A smart shutdown, which waits for every session, was turned into a fast one.")
    SUBSCRIPTION_PROTECTED = ("info", "A subscription was given `synchronous_commit = on`.")
    SUBSCRIPTION_DOUBTFUL = ("critical", "A subscription lacked that option at a promotion, and may have skipped rows.")


@dataclass(frozen=True)
class Event:
    """One event.

    :ivar node: the node that it is about.
    """

    kind: Kind
    node: str
    text: str

    def as_data(self, cluster: str, server: str, number: int, wall: float, monotonic: float) -> dict[str, Any]:
        """Return the JSON for hooks. It has every key that all of pgha-agent's events have."""
        return {
            "cluster": cluster,
            "server": server,
            "number": number,
            "time": round(wall, 3),
            "at": round(monotonic, 4),
            "kind": self.kind.code,
            "severity": self.kind.severity,
            "node": self.node,
            "text": self.text,
            "alert": self.kind.severity != "debug",
        }


def read_log(path: Path = LOG) -> list[dict[str, Any]]:
    """Return the recorded events, oldest first."""
    found = []
    with contextlib.suppress(FileNotFoundError):
        for line in path.read_text(encoding="utf-8", errors="replace").splitlines():
            with contextlib.suppress(ValueError):
                found.append(json.loads(line))
    return found


def record(events: list[dict[str, Any]], path: Path = LOG) -> None:
    """Add events to the log, and drop the oldest."""
    lines = [json.dumps(one) + "\n" for one in [*read_log(path), *events][-KEPT:]]
    records.write(path, "".join(lines), 0o644)
