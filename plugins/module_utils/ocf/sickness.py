# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a node that is still a member has failed, or must be fenced (S11). Pure.

This only makes Pacemaker act. A promotion still needs its stop or fencing, and an election.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ..common.durations import Durations
from ..postgres.local.disk_probe import HANG_SECONDS
from ..postgres.local.upstream_probe import GAP_SECONDS
from ..postgres.local.write_probe import WriteResult
from ..quorum import election, primary
from ..quorum.model import Observation, Postgres
from . import attributes

ERROR_SECONDS = 5.0
"""A query that fills the disk with temporary files frees them sooner."""
HEAD_START_SECONDS, HANDOVER_SECONDS = 0.5, 8.0
"""How much longer a standby waits before it has the primary fenced: always, and if that is about to stop itself."""
WORKS = WriteResult(True)


@dataclass(frozen=True)
class Condition:
    """What a node tells the others, even while its disks and its Pacemaker hang.

    :ivar fit: it is well, and is the primary or could become it.
    :ivar stalled: its PostgreSQL makes no progress, but can be killed.
    :ivar hung: why it asks to be fenced.
    :ivar locked: a lock keeps new sessions out, and so also the probe of a standby.
    """

    name: str = ""
    fit: bool = False
    stalled: bool = False
    hung: str = ""
    locked: bool = False


@dataclass(frozen=True)
class Signs:
    """The results of the probes.

    :ivar sound: no disk is stalled, and none of PostgreSQL fails.
    :ivar current: the observation is recent.
    :ivar silent: PostgreSQL does not answer the poll.
    :ivar locked: a lock keeps the poll out.
    """

    disks: WriteResult = WORKS
    commits: WriteResult = WORKS
    sound: bool = True
    current: bool = True
    silent: bool = False
    locked: bool = False
    upstream_hangs_for: float = 0.0
    others: Mapping[str, Condition] = field(default_factory=dict)


@dataclass(frozen=True)
class Verdict:
    """What to do.

    :ivar failure: why the local PostgreSQL has failed.
    :ivar fence: the cause, by node.
    """

    own: Condition
    failure: str = ""
    fence: Mapping[str, str] = field(default_factory=dict)


def is_fit(o: Observation, signs: Signs) -> bool:
    """Return whether this node is well, and is the primary or could become it."""
    admitted = o.own.postgres is Postgres.PRIMARY or election.is_admitted(o.config, o.own)
    well = signs.sound and signs.current and signs.commits.works and o.setting is not None
    return well and admitted and attributes.score(o) != attributes.NEVER


class Triage:
    """Follows one node over time.

    :param hang_seconds: for how long a primary with a successor may make no progress.
    :param restart_seconds: for how long any other PostgreSQL may.
    """

    def __init__(self, hang_seconds: float, restart_seconds: float) -> None:
        self._hang_seconds, self._restart_seconds = hang_seconds, restart_seconds
        self._durations, self._judged_at, self._role = Durations(), 0.0, Postgres.STOPPED
        self._never_well = False

    def judge(self, o: Observation, signs: Signs, now: float) -> Verdict:
        """Take the latest results into account."""
        if now - self._judged_at > GAP_SECONDS or o.own.postgres is not self._role:
            self._durations = Durations()
        self._judged_at, self._role = now, o.own.postgres
        if self._role is Postgres.PRIMARY:
            return self._of_primary(o, signs, now)
        self._never_well = True
        return self._of_standby(o, signs, now) if self._role is Postgres.STANDBY else Verdict(Condition(o.name))

    def _of_primary(self, o: Observation, signs: Signs, now: float) -> Verdict:
        track, fit = self._durations.track, is_fit(o, signs)
        result = signs.commits if signs.disks.works else signs.disks
        successor = any(other.fit for name, other in signs.others.items() if name in o.config.admitted)
        # What it has had ever since its promotion came with the data or the clients, and would move with them.
        self._never_well = self._never_well and track("well", result.works, now) <= ERROR_SECONDS
        own, killable = successor and not self._never_well and not result.works, result.slow and signs.sound
        overdue = (
            track("stalled", own and result.slow, now, result.stalled_for) > self._hang_seconds,
            track("failing", own and not result.slow, now) > ERROR_SECONDS,
            track("killable", killable, now) > self._restart_seconds,
        )
        failure = result.message if any(overdue) else ""
        fence = {name: other.hung for name, other in signs.others.items() if other.hung and fit}
        blocking = primary.blocking(o) if fit else []
        if track("blocked", bool(blocking), now) > max(o.policy.tolerance, GAP_SECONDS):
            fence[blocking[0]] = "commits wait for it, and it neither streams nor lets itself be dropped"
        hung = failure if signs.disks.slow else ""
        return Verdict(Condition(o.name, fit, killable, hung, signs.locked), failure, fence)

    def _of_standby(self, o: Observation, signs: Signs, now: float) -> Verdict:
        track, fit, theirs = self._durations.track, is_fit(o, signs), signs.others.get(o.config.primary, Condition())
        limit = self._hang_seconds + (HANDOVER_SECONDS if theirs.stalled else HEAD_START_SECONDS)
        cause = theirs.hung or ("PostgreSQL completes no commit" if signs.upstream_hangs_for > limit else "")
        # Commits go on without it, but its Pacemaker may be the DC, and would hold up the next failover.
        hung = track("hung", signs.disks.slow and theirs.fit, now) > HANG_SECONDS
        silent = track("silent", signs.silent and signs.sound, now) > self._restart_seconds
        return Verdict(
            Condition(o.name, fit, hung=signs.disks.message if hung else ""),
            signs.disks.message if hung else "PostgreSQL answers no query" if silent else "",
            {o.config.primary: cause} if cause and fit else {},
        )
