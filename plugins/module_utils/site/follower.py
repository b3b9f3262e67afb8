# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a node of a standby cluster supplied with the source's WAL, unless that would undo a commit."""

from __future__ import annotations

import collections
import contextlib
import logging
import math
import time
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.system.systemd import transient
from ..common.unknown import Unknown
from ..model.site import SiteView
from ..postgres import gateway
from ..postgres.local.link import Link
from ..postgres.model import Lsn
from ..postgres.wal import wal_extent
from ..postgres.wal.wal_extent import Extent
from ..runtime.site_state import Phase, SiteState
from . import divergence, protocol, received
from .config import CLUSTER, REPOSITORY, SiteConfig
from .divergence import Divergence
from .protocol import Answer
from .repository import Repository
from .standby import Local, Standby
from .survey import Survey, brief, link_to

LOG = logging.getLogger("pgha-site")
PROGRAM = "/usr/local/sbin/pgha-site"
INTERVALS = {
    "start": 3,
    "compare": 3,
    "measure": 5,
    "slots": 10,
    "limits": 10,
    "repository": 30,
    "rewind": 600,
}
DIVERGED = "it has WAL that the source's primary lacks"
HOLDS_BACK = ("RecoveryApplyDelay", "RecoveryPause")
NEEDS_WAL = ("RecoveryRetrieveRetryInterval", "RecoveryWalStream")
"""Wait events of the startup process."""
MAX_SAMPLES = 100_000
"""Every second one is dropped when there are more, as with an apply delay of days."""


class Schedule:
    """When each periodic job has last run."""

    def __init__(self) -> None:
        self._last = dict.fromkeys(INTERVALS, -math.inf)

    def due(self, job: str) -> bool:
        """Return whether a job is to run now."""
        due = time.monotonic() - self._last[job] >= INTERVALS[job]
        if due:
            self._last[job] = time.monotonic()
        return due

    def hasten(self, *jobs: str) -> None:
        """Make jobs due."""
        self._last |= dict.fromkeys(jobs, -math.inf)


class Lag:
    """Remembers where the source's WAL has ended at each poll."""

    def __init__(self) -> None:
        self._samples: collections.deque[tuple[float, int]] = collections.deque()

    def note(self, now: float, position: int) -> None:
        """Add the source's position. After a failover or a restore it may be lower than before."""
        while self._samples and self._samples[-1][1] >= position:
            self._samples.pop()
        self._samples.append((now, position))
        if len(self._samples) > MAX_SAMPLES:
            self._samples = collections.deque(list(self._samples)[::2])

    def seconds(self, now: float, replayed: int) -> float | None:
        """Return how long ago the source was last known to have no more than this; None if it never was."""
        while len(self._samples) > 1 and self._samples[1][1] <= replayed:
            self._samples.popleft()
        return now - self._samples[0][0] if self._samples and self._samples[0][1] <= replayed else None


class Follower:
    """The part of pgha-site for a node without a cluster manager."""

    def __init__(self, config: SiteConfig, standby: Standby, survey: Survey, runner: Runner) -> None:
        self._config, self._standby, self._survey, self._run = config, standby, survey, runner
        self._schedule, self._lag, self._pool = Schedule(), Lag(), ThreadPoolExecutor(1)
        self._archive: int | Unknown = Unknown("the repository has not been read yet")
        self._reading: Future[None] | None = None
        self._notice: Link | None = None
        self.reset()

    def reset(self) -> None:
        """Forget what was known of the data, which a new phase may have replaced."""
        self._upstream, self._compared, self._streamed, self._description = "", "", False, ""
        self._wal: Extent | Unknown = Unknown("its WAL has not been read yet")
        self._divergence: Divergence | Unknown | None = Unknown("it has not been compared with the source yet")
        self._schedule.hasten("start", "measure", "compare")
        self._notify(None)

    def _notify(self, notice: Link | None) -> None:
        """Replace the session that tells the peer of a divergence, without a gap."""
        before, self._notice = self._notice, notice
        if notice:
            with contextlib.suppress(PghaError):
                notice.ask("SELECT")
        if before:
            before.close()

    def _position(self, local: Local | None) -> tuple[int, int]:
        """Return the timeline and the end of its WAL; zeros if they are unknown, which rules out a promotion."""
        streaming = local is not None and local.streaming
        if streaming != self._streamed:
            self._streamed = streaming
            self._schedule.hasten("measure")
        known = (local.timeline, local.received) if local else (0, 0)
        if self._config.peer.kind == REPOSITORY or (streaming and not self._standby.receiver.runs()):
            return known
        if self._schedule.due("measure"):
            self._wal = received.measure(self._config)
        if isinstance(self._wal, Unknown):
            return 0, 0
        return self._wal.history.timeline, max(self._wal.end.value, local.replayed if local else 0)

    def _compare(self, state: SiteState, primary: Answer, local: Local | None) -> None:
        """Compare the WAL before it connects: a standby that has not replayed its own would drop it silently."""
        config, login = self._config, self._config.peer.login(primary.host)
        wal, known = received.measure(config), self._divergence
        if isinstance(wal, Unknown) and local:
            wal = wal_extent.unsearched(config.data, local.timeline, Lsn(local.received), wrote=False) or wal
        if isinstance(wal, Unknown):
            # A new copy has to stream before it is consistent.
            self._divergence = wal if local or state.phase is Phase.SUPERSEDED or state.end else None
        elif (point := divergence.point_of(wal, state, gateway.source(login, seconds=gateway.QUERY_SECONDS))) is None:
            self._divergence = None
        elif not (isinstance(known, Divergence) and (known.point, known.size) == (point, wal.end.value - point.value)):
            self._divergence = divergence.examine(config, wal, point)
        self._compared, self._description, notice = primary.host, "", None
        if isinstance(found := self._divergence, Divergence) and not found.harmless:
            self._description = found.describe(config.cluster, config.peer.name, primary.position, primary.next_xid)
            notice = link_to({**login, "application_name": found.application_name})
        self._notify(notice if config.peer.kind == CLUSTER else None)

    def _rewind(self, found: Divergence, local: Local | None) -> None:
        """WAL does not show whether a commit was acknowledged, so only the operator may undo one."""
        allowed = found.harmless and self._config.rewinds and self._config.peer.kind == CLUSTER
        # pg_rewind goes by what was replayed.
        if allowed and local and local.replayed > found.point.value and self._schedule.due("rewind"):
            LOG.warning("%s, without a commit: rewinding", DIVERGED)
            self._run(transient([PROGRAM, "rewind"], "--unit=pgha-site-rewind"), timeout=30)

    def _obstacle(self, state: SiteState, primary: Answer, local: Local | None) -> str:
        """Return why this node must not stream from a primary; empty if it may."""
        if primary.would_wait_for(self._config.slot):
            return f"synchronous_standby_names on {primary.host} would match this node"
        if local and local.sender == primary.host and not isinstance(self._divergence, Divergence):
            self._divergence, self._compared = None, primary.host
        elif self._schedule.due("compare") or primary.host != self._compared:
            self._compare(state, primary, local)
        if isinstance(found := self._divergence, Unknown):
            return found.reason
        if found and state.phase is Phase.FOLLOWING:
            self._rewind(found, local)
        return DIVERGED if found else ""

    def _is_held_back(self, local: Local) -> bool:
        return bool(self._config.apply_delay_seconds) and local.waits_for in HOLDS_BACK

    def _receive(self, state: SiteState, primary: Answer, local: Local) -> None:
        """Stream in PostgreSQL's place while the apply delay keeps it from connecting."""
        config, standby = self._config, self._standby
        idle = self._is_held_back(local) and not local.streaming and not standby.receiver.runs()
        if idle and self._schedule.due("start"):
            self._compare(state, primary, local)
            if self._divergence is None:
                standby.receiver.start(standby.stream_login(primary.host), config.slot if primary.bounded else "")

    def _from_servers(
        self, state: SiteState, local: Local | None, answers: Sequence[Answer], identifier: str
    ) -> int | Unknown:
        """Choose the upstream; return the source's position, or why this node gets no WAL."""
        config, standby, own = self._config, self._standby, self._position(local)[1]
        upstream = primary = protocol.primary_of(answers, identifier)
        end, host = protocol.furthest(answers, identifier)
        if primary is None and state.phase is Phase.PROMOTING and end > own > 0 and not self._description:
            upstream = next(one for one in answers if one.host == host)
        if upstream is None:
            states = (one.summary for one in answers)
            return Unknown(f"the source has not exactly one primary with this data ({'; '.join(states)})")
        obstacle = self._obstacle(state, primary, local) if primary else ""
        if self._schedule.due("slots") or (upstream.host != self._upstream and not obstacle):
            for answer in (one for one in answers if one.system_identifier == identifier and not one.released):
                with contextlib.suppress(PghaError):
                    self._survey.keep_slot(answer, config.slot, 0 if obstacle else own)
            if local and local.streaming and primary and state.phase is Phase.FOLLOWING:
                standby.drop_slots()
        if obstacle:
            standby.configure(state, "")
            return Unknown(obstacle)
        if upstream.host != self._upstream:
            LOG.warning("streaming from %s", upstream.host)
        self._upstream = upstream.host
        standby.configure(state, upstream.host, slot=upstream.primary and upstream.bounded)
        if local and primary:
            self._receive(state, primary, local)
        return upstream.position

    def _read_archive(self, replayed: int) -> None:
        try:
            self._archive = Repository(self._config).end(replayed)
        except PghaError as error:
            self._archive = Unknown(brief(error))

    def _from_repository(self, local: Local | None) -> int | Unknown:
        """A repository may take minutes to answer."""
        if local and (self._reading is None or self._reading.done()) and self._schedule.due("repository"):
            self._reading = self._pool.submit(self._read_archive, local.replayed)
        return self._archive

    def _keep_running(self, state: SiteState, local: Local | None) -> None:
        standby = self._standby
        standby.configure(state)
        standby.receiver.publish()
        if local and local.waits_for in NEEDS_WAL:
            standby.receiver.stop()
        paused = local is not None and local.waits_for == "RecoveryPause"
        if paused and self._schedule.due("limits") and (limits := standby.lacking_limits()):
            LOG.warning("the source has raised %s: restarting PostgreSQL with its value", ", ".join(limits))
            standby.stop()
        if not standby.runs() and self._schedule.due("start"):
            standby.start()

    def _view(self, state: SiteState, local: Local | None) -> SiteView:
        timeline, end = self._position(local)
        found = None if self._config.peer.kind == REPOSITORY and state.phase is Phase.FOLLOWING else self._divergence
        return SiteView(
            state.phase,
            self._config.peer.name,
            timeline=timeline,
            received=end,
            diverged=self._description,
            contained=found is None or (isinstance(found, Divergence) and found.harmless),
        )

    def superseded(self, state: SiteState, primary: Answer | None) -> SiteView:
        """Find out what only this stopped node has."""
        problem = ""
        try:
            if primary and self._schedule.due("compare"):
                self._compare(state, primary, None)
        except PghaError as error:
            problem = brief(error)
        return replace(self._view(state, None), problem=problem)

    def follow(
        self, state: SiteState, local: Local | None, answers: Sequence[Answer], asked_at: float, identifier: str
    ) -> SiteView:
        """Act once.

        :param asked_at: when the peer was queried, on the monotonic clock.
        """
        config, standby, archived = self._config, self._standby, self._config.peer.kind == REPOSITORY
        self._keep_running(state, local)
        try:
            end = self._from_repository(local) if archived else self._from_servers(state, local, answers, identifier)
        except PghaError as error:
            end = Unknown(brief(error))
        view = replace(self._view(state, local), apply_delay_seconds=config.apply_delay_seconds)
        if local is None:
            return replace(view, problem=f"PostgreSQL is {'starting' if standby.runs() else 'not running'}")
        now, behind = time.monotonic(), None
        if isinstance(end, Unknown):
            # A stream outlasts a failed login.
            streaming, problem = any(one.error and one.host == local.sender for one in answers), end.reason
        else:
            self._lag.note(now if archived else asked_at, end)
            streaming, problem, behind = archived or local.streaming, "", max(end - local.replayed, 0)
        seconds = 0.0 if behind == 0 else self._lag.seconds(now, local.replayed)
        seconds = local.commit_age if seconds is None else seconds
        return replace(
            view,
            upstream=local.sender or self._upstream,
            streaming=streaming,
            lag_bytes=behind,
            lag_seconds=None if seconds is None else round(max(seconds, 0), 1),
            problem="" if streaming else problem or "".join(standby.log().splitlines()[-1:]),
        )
