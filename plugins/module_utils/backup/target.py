# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The target of a restore, and the backups from which recovery can reach it.

Pure.
"""

from __future__ import annotations

import datetime
import json
import shlex
from collections.abc import Sequence
from dataclasses import dataclass

from ..common.errors import PghaError
from ..postgres.model import History, Lsn, Position
from .catalog import BackupSet, Reach

LATEST, TIME, LSN, NAME, XID = "latest", "time", "lsn", "name", "xid"
UNTOUCHED = "The live data is unchanged."
_SHOWN = {
    LATEST: "the end of the archive",
    TIME: "{}",
    LSN: "LSN {}",
    NAME: "the restore point '{}'",
    XID: "just before transaction {}",
}


def shown(moment: float) -> str:
    """Format a Unix time."""
    return datetime.datetime.fromtimestamp(moment, datetime.UTC).strftime("%Y-%m-%d %H:%M:%S UTC")


@dataclass(frozen=True)
class Target:
    """Where recovery ends.

    :ivar value: a time in ISO format with its offset, an LSN, the name of a restore point, or the ID of a transaction.
        PostgreSQL never gets such an ID: it is looked up in the WAL first.
    :ivar timeline: 0 for the newest.
    """

    kind: str = LATEST
    value: str = ""
    timeline: int = 0

    def __str__(self) -> str:
        what = _SHOWN[self.kind]
        return what.format(self.value) + (f" on timeline {self.timeline}" if self.timeline else "")

    @property
    def moment(self) -> float:
        """The Unix time of a time target."""
        return datetime.datetime.fromisoformat(self.value).timestamp()

    def arguments(self) -> list[str]:
        """Return the options of ``pgha-backup``."""
        return [f"--kind={self.kind}", f"--value={self.value}", f"--timeline={self.timeline}"]

    def playbook_options(self) -> str:
        """Return the options of restore.yml, for a shell."""
        name, value = "pgha_restore_point" if self.kind == NAME else "pgha_restore_to", self.value or LATEST
        variable = f"{name}={value}" if shlex.quote(value) == value else shlex.quote(json.dumps({name: value}))
        return f"-e {variable}" + (f" -e pgha_restore_timeline={self.timeline}" if self.timeline else "")

    def settings(self) -> dict[str, str]:
        """Return PostgreSQL's settings."""
        if self.kind == LATEST:
            return {}
        # An LSN is the position before the next record, and a time includes a commit at that moment.
        return {
            f"recovery_target_{self.kind}": self.value,
            "recovery_target_inclusive": "off" if self.kind == LSN else "on",
            "recovery_target_action": "promote",
        }

    def follows(self, backup: BackupSet) -> bool:
        """Return whether a backup may have ended before the target. The position of a restore point is unknown."""
        if self.kind == TIME:
            return backup.finished + 1 <= self.moment
        return self.kind != LSN or backup.stop <= Lsn.parse(self.value)


def candidates(target: Target, backups: Sequence[BackupSet], history: History, now: float) -> list[BackupSet]:
    """Return the backups to try, newest first: one, except for a restore point or a transaction.

    :raises PghaError: none can reach the target.
    """
    if target.kind == TIME and target.moment > now:
        raise PghaError(f"{target} is in the future; it is {shown(now)}. {UNTOUCHED}", next_step="check the time zone")
    if not backups:
        raise PghaError(
            f"The repository has no backup of this major version of PostgreSQL. {UNTOUCHED}",
            next_step="check pgha_backup, pgha_cluster_name and postgresql_version",
        )
    usable = [one for one in backups if history.contains(Position(one.timeline, one.stop)) and target.follows(one)]
    if not usable:
        first = backups[0]
        raise PghaError(
            f"No backup on the history of timeline {history.timeline} ended before {target}. {UNTOUCHED}",
            expected=f"a target after the oldest backup: {shown(first.finished + 1)}, LSN {first.stop}",
        )
    return usable[::-1] if target.kind in (NAME, XID) else usable[-1:]


def refuse_unreachable(target: Target, backup: BackupSet, reached: Reach) -> None:
    """Refuse a target that provably lies behind missing WAL. For a time or a name, only recovery can tell."""
    end = Lsn(reached.last.value + backup.segment_bytes)
    beyond = target.kind == LSN and Lsn.parse(target.value) >= end
    if beyond or (reached.gap and (target.kind == LATEST or end < backup.stop)):
        raise PghaError(
            f"{backup.label} cannot be recovered to {target}: {reached.gap or 'the archive ends before'}. {UNTOUCHED}",
            expected=f"a target before LSN {end}",
        )
