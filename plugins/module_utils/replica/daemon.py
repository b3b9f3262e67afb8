# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-replica: keeps a replica streaming from whichever node is the primary. See docs/adr/replicas.md.

It asks only the nodes' PostgreSQL, and so works with every cluster manager.
"""

from __future__ import annotations

import contextlib
import json
import logging
import time
from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path

from ..common.errors import PghaError, one_line
from ..common.files import file_lock
from ..common.runner import Runner, run
from ..common.system.systemd import transient
from ..model.replica import ReplicaView
from ..node.managers.base import shut_down
from ..postgres import gateway, pgdata
from ..postgres.local.link import Link
from ..postgres.model import Lsn
from ..postgres.wal import wal_supply
from ..runtime import records
from ..runtime.loop import ErrorLog, Loop, Worker
from ..runtime.progress import last_line
from ..runtime.site_state import SiteState
from ..site import copy, received
from ..site.divergence import Divergence
from ..site.follower import DIVERGED, HOLDS_BACK, LOG, NEEDS_WAL, Follower
from ..site.protocol import Answer, primary_of
from ..site.standby import Local
from ..site.survey import Survey
from .config import VIEW, ReplicaConfig, load
from .rebuild import rebuild, source_for, unusable
from .server import CONFLICTS, FOLLOWING, Server

PROGRAM, REBUILD_UNIT = "/usr/local/sbin/pgha-replica", "pgha-replica-rebuild"
RESULT = "rebuild.json"
"""The outcome of the last rebuild. A deploy deletes it, so that the next one does not have to wait."""
NO_ROOM = "its disk has no room for more WAL behind the apply delay"
TICK_SECONDS, SURVEY_SECONDS = 0.5, 1.0
STARVED_SECONDS, STUCK_SECONDS = 3.0, 60.0
"""Without progress: until it asks whether its WAL is gone, and until a server that does not open is rebuilt."""
FIRST_PAUSE, LONGEST_PAUSE = 5.0, 3600.0
"""Between rebuilds. The pause doubles until the replica streams, because each attempt may load the primary."""


class _Follower(Follower):
    """No commit that only a replica has was waited for, so it asks no operator before a rewind."""

    diverged = False
    short_of_space = False

    def _notify(self, notice: Link | None) -> None:
        """That session is for two sites."""

    def _rewind(self, found: Divergence, local: Local | None) -> None:
        self.diverged = True

    def _is_held_back(self, local: Local) -> bool:
        return local.waits_for in (*HOLDS_BACK, *CONFLICTS)

    def _obstacle(self, state: SiteState, primary: Answer, local: Local | None) -> str:
        if obstacle := super()._obstacle(state, primary, local):
            return "it has WAL that the primary lacks" if obstacle == DIVERGED else obstacle
        waiting = self._config.apply_delay_seconds and local and local.waits_for not in NEEDS_WAL
        return NO_ROOM if waiting and self.short_of_space else ""


class Replica:
    """The main loop. A worker queries the nodes, so one that hangs delays nothing else."""

    def __init__(self, config: ReplicaConfig, runner: Runner = run, published: Path = VIEW) -> None:
        self._config, self._run, self._published = config, runner, published
        self.server, self._survey = Server(config, runner), Survey(config.peer)
        self._follower = _Follower(config, self.server, self._survey, runner)
        self._surveyed: tuple[float, list[Answer]] | None = None
        self._logged, self._identifier, self._result = ErrorLog(LOG), "", dict[str, object]()
        self._progress, self._progress_at = "", time.monotonic()
        self._streamed_at: float | None = None
        self._next_rebuild = self._next_probe = 0.0
        self._pause = FIRST_PAUSE

    def _ask_nodes(self) -> float:
        self._surveyed = time.monotonic(), self._survey.answers()
        return SURVEY_SECONDS

    def _note_result(self) -> None:
        """Start over after a rebuild, and at once after a deploy."""
        if (result := records.stored(self._config.file(RESULT))) != self._result:
            self._result, self._identifier, self._progress_at = result, "", time.monotonic()
            self._follower.reset()
            self._pause = self._pause if result else FIRST_PAUSE
            self._next_rebuild = time.monotonic() + self._pause if result else 0.0

    def _request_rebuild(self, reason: str, answers: Sequence[Answer]) -> str:
        """Start one if it is due; return the problem to show."""
        source_for(self._config, answers)
        if time.monotonic() >= self._next_rebuild:
            LOG.warning("%s: rebuilding", reason)
            self._next_rebuild, self._pause = time.monotonic() + self._pause, min(2 * self._pause, LONGEST_PAUSE)
            # Outside this service, which a deploy may restart during a clone of hours.
            self._run(transient([PROGRAM, "rebuild"], f"--unit={REBUILD_UNIT}"), timeout=30)
        return f"{reason}; the rebuild has failed: {error}" if (error := self._result.get("error")) else reason

    def _lacks(self, local: Local | None, primary: Answer) -> str:
        """Return why a replica that makes no progress never will; empty if it may."""
        config, now = self._config, time.monotonic()
        if local is None:
            return "PostgreSQL does not open" if now - self._progress_at > STUCK_SECONDS else ""
        if local.waits_for not in NEEDS_WAL or now - self._progress_at < STARVED_SECONDS or now < self._next_probe:
            return ""
        login, size = config.peer.login(primary.host), received.control(config).segment_bytes
        self._next_probe = now + STARVED_SECONDS
        if wal_supply.removed(login, gateway.source(login, seconds=gateway.QUERY_SECONDS), Lsn(local.replayed), size):
            self._next_probe = now
            return "the primary no longer has the WAL that it needs"
        return ""

    def _make_room(self, local: Local | None) -> None:
        self._follower.short_of_space = self.server.is_short_of_space()
        blocked = local is not None and local.waits_for in CONFLICTS
        if blocked and self._follower.short_of_space and (session := self.server.end_oldest_transaction()):
            LOG.warning("ended %s: the WAL that a query holds back is filling the disk", session)

    def _follow(self, asked_at: float, answers: Sequence[Answer]) -> ReplicaView:
        config, follower = self._config, self._follower
        local = self.server.local()
        if local and local.primary:
            LOG.error("PostgreSQL was started by hand and accepts writes: stopping it")
            shut_down(config.data)
            return ReplicaView(config.name, problem="PostgreSQL was started by hand, and is being stopped")
        if reason := unusable(config):
            return ReplicaView(config.name, problem=self._request_rebuild(reason, answers))
        found = local or (None if self._identifier else pgdata.control(config.data, config.instance.binaries))
        self._identifier = found.system_identifier if found else self._identifier
        self._make_room(local)
        follower.diverged = False
        site = follower.follow(FOLLOWING, local, answers, asked_at, self._identifier)
        progress = str(local.replayed) if local else copy.replaying(config.data) or self._progress
        if site.streaming or progress != self._progress:
            self._progress, self._progress_at = progress, time.monotonic()
        if site.streaming:
            self._streamed_at, self._pause = time.monotonic(), FIRST_PAUSE
        if (problem := site.problem) == NO_ROOM:
            self.server.end_stream()
        with self._logged("rebuild"):
            if (primary := primary_of(answers)) and primary.system_identifier != self._identifier:
                problem = self._request_rebuild("its control data cannot be read", answers)
            elif follower.diverged:
                self._streamed_at = None
                problem = self._request_rebuild("it has WAL that the primary lacks", answers)
            elif primary and not site.streaming and (reason := self._lacks(local, primary)):
                problem = self._request_rebuild(reason, answers)
        lag, problem = (site.lag_bytes, site.lag_seconds), self._logged.current["rebuild"] or problem
        return ReplicaView(config.name, local is not None, site.streaming, site.upstream, *lag, problem=problem)

    def _act(self) -> ReplicaView:
        config = self._config
        with contextlib.ExitStack() as held:
            try:
                held.enter_context(file_lock(config.file("lock"), wait=False))
            except BlockingIOError:
                self._progress_at = time.monotonic()
                progress = last_line(pgdata.beside(config.data, "progress"))
                return ReplicaView(config.name, rebuilding=True, problem=progress)
            self._note_result()
            return self._follow(*(self._surveyed or (0.0, [])))

    def step(self) -> None:
        """Act, and publish the result."""
        if self._surveyed is None:
            self._ask_nodes()
            Worker("survey", self._ask_nodes).start()
        with self._logged("replica"):
            view = self._act()
        if error := self._logged.current["replica"]:
            view = ReplicaView(self._config.name, serves=self.server.local() is not None, problem=error)
        now = time.monotonic()
        view = replace(
            view,
            apply_delay_seconds=self._config.apply_delay_seconds,
            detached_seconds=None if self._streamed_at is None else round(now - self._streamed_at),
            stalled_seconds=round(now - self._progress_at),
        )
        records.publish(self._published, json.dumps({**asdict(view), "at": now}))


def rebuild_and_record(config: ReplicaConfig, server: Server) -> int:
    """Rebuild, while the service waits; return the exit status."""
    with config.exclusive():
        try:
            result = {"done": rebuild(config, server)}
        except (PghaError, OSError) as error:
            result = {"error": one_line(error), "next": getattr(error, "next_step", None) or ""}
        LOG.warning("%s", result.get("done") or result["error"])
        records.write_json(config.file(RESULT), {**result, "at": time.time()})
    return int("error" in result)


def main(arguments: Sequence[str]) -> int:
    """Run until killed."""
    logging.basicConfig(format="%(message)s")
    config = load()
    if list(arguments) == ["rebuild"]:
        return rebuild_and_record(config, Server(config))
    replica, loop = Replica(config), Loop()
    while True:
        replica.step()
        loop.sleep(TICK_SECONDS)
