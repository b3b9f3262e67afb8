# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of the backups as one node sees it, and what is wrong with it.

Pure. The status and the node's alerts share these rules.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ..common.settings_file import known_fields
from .codes import Code
from .findings import Finding

LAG_SECONDS = 300
LAG_SHARE = 0.25
"""Archiving lags when WAL has waited this long, or fills this share of the queue that is kept for it."""
SECOND = "_second"
"""Ends the stanza of a cluster's second repository. No cluster has an underscore in its name."""
OF_SECOND = "in the second repository, "


def age(seconds: float) -> str:
    """Format an age."""
    for unit, length in (("days", 86400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * length:
            return f"{seconds // length:.0f} {unit}"
    return f"{max(seconds, 0):.0f} s"


def _of_second(findings: Iterable[Finding]) -> Iterator[Finding]:
    return (replace(one, message=f"{OF_SECOND}{one.message}") for one in findings)


@dataclass(frozen=True)
class BackupState:
    """Ages are in seconds, by the node's clock.

    :ivar checked: the node has queried the repository at least once.
    :ivar error: why the last query failed. The other values are then those of the query before.
    :ivar gap: the first WAL file that the latest backup needs to reach the end of the archive, and that is missing.
    :ivar oldest_age: the age of the oldest backup.
    :ivar verified_age: the age of this node's last successful verification; ``verify_age`` that of its last attempt.
    :ivar lag_bytes: on a primary, the complete WAL files that wait to be archived.
    :ivar restoring: the target of a restore on this node that has begun to stop the cluster and is not complete.
    :ivar restore_options: those of restore.yml that select this target.
    :ivar running: a backup is running and advances. ``job_error`` is why the last one has failed.
    :ivar damage: files of the latest backup with bad page checksums. They were read from ``damaged_node``.
    :ivar second: the state of the second repository.
    """

    checked: bool = False
    error: str = ""
    label: str = ""
    backup_age: float | None = None
    oldest_age: float | None = None
    gap: str = ""
    verified_age: float | None = None
    verify_age: float | None = None
    verify_error: str = ""
    lag_bytes: int = 0
    lag_seconds: float = 0.0
    queue_bytes: int = 0
    max_age: float = 0.0
    max_verified_age: float = 0.0
    restoring: str = ""
    restore_options: str = ""
    running: bool = False
    job_error: str = ""
    damage: list[str] = field(default_factory=list)
    damaged_node: str = ""
    second: BackupState | None = None

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> BackupState:
        """Read plain data, which a newer release may have written."""
        values = known_fields(cls, data)
        values["second"] = cls.of(data["second"]) if data.get("second") else None
        return cls(**values)

    @property
    def repositories(self) -> tuple[BackupState, ...]:
        """The state of each repository."""
        return (self, self.second) if self.second else (self,)

    def stanzas(self, cluster: str) -> list[str]:
        """Return the stanza of each repository."""
        return [cluster, cluster + SECOND][: len(self.repositories)]

    def readable(self, cluster: str) -> list[str]:
        """Return the stanzas whose repositories worked at the last check, the best for a restore first."""
        states = zip(self.stanzas(cluster), self.repositories, strict=True)
        ranked = sorted(states, key=lambda pair: (not pair[1].label, bool(pair[1].gap)))
        return [stanza for stanza, state in ranked if not state.error]

    def problems(self) -> Iterator[Finding]:
        """Yield what is wrong with the repositories, the archive and the backups."""
        yield from _of_second(self.second.problems() if self.second else ())
        if self.error:
            yield Finding(Code.REPOSITORY_UNAVAILABLE, f"the backup repository cannot be read: {self.error}")
        if self.lag_seconds > LAG_SECONDS or self.lag_bytes > self.queue_bytes * LAG_SHARE:
            waiting = f"{self.lag_bytes // 2**20} MB of WAL have waited for the archive for {age(self.lag_seconds)}"
            yield Finding(Code.ARCHIVE_LAGGING, f"{waiting}; beyond {self.queue_bytes // 2**20} MB, WAL is dropped")
        if self.gap:
            yield Finding(Code.ARCHIVE_GAP, f"the latest backup cannot be recovered to the present: {self.gap}")
        if self.damage:
            files, node = ", ".join(self.damage), self.damaged_node or "the node that it was read from"
            yield Finding(
                Code.BACKUP_DAMAGED, f"the backup {self.label} has found bad page checksums on {node}: {files}"
            )
        if self.job_error:
            yield Finding(Code.BACKUP_FAILED, f"the last backup has failed: {self.job_error}")
        if self.running:
            return
        if self.backup_age is None:
            if self.checked and not self.error:
                yield Finding(Code.BACKUP_OVERDUE, "the repository has no backup of this database")
        elif self.backup_age > self.max_age:
            yield Finding(Code.BACKUP_OVERDUE, f"the latest backup is {age(self.backup_age)} old")

    def has(self, code: Code) -> bool:
        """Return whether that is among the problems."""
        return any(one.code is code for one in self.problems())

    def verification_problems(self) -> Iterator[Finding]:
        """Yield the failure of the last verification."""
        yield from _of_second(self.second.verification_problems() if self.second else ())
        if self.verify_error:
            yield Finding(
                Code.BACKUP_VERIFY_FAILED, f"the verification of the latest backup failed: {self.verify_error}"
            )
