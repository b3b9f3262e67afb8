# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-site, on each node of a cluster that has a peer.

In a standby cluster it keeps PostgreSQL streaming from the source's primary. In a primary cluster it hands over when
the peer asks, and stops the node if the peer was promoted without it. It never promotes.
"""

from __future__ import annotations

import contextlib
import json
import logging
import os
import signal
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, replace
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner, run
from ..model.site import SITE_PREFIX, SiteView
from ..node.managers.base import Manager, manager_of, shut_down
from ..node.state import site_view, snapshot
from ..postgres import gateway, pgdata
from ..postgres.local.processes import ExitWatcher, Processes
from ..postgres.model import Lsn
from ..postgres.wal import wal_extent
from ..runtime import detached, records
from ..runtime.loop import ErrorLog, Loop, Worker
from ..runtime.sd_notify import SystemdNotifier
from ..runtime.site_state import Phase, SiteState
from . import divergence, protocol
from .config import CLUSTER, SiteConfig, load
from .copy import copy
from .divergence import Divergence
from .follower import LOG, Follower
from .protocol import Answer
from .release import release
from .standby import LONG_SECONDS, Local, Standby
from .state_repair import repaired
from .survey import PATIENCE_SECONDS, Survey

TICK_SECONDS, SURVEY_SECONDS, LATE_SECONDS = 0.5, 1.0, 5.0
MANAGED = """
SELECT set_config('application_name', %s, false),
       ARRAY(SELECT application_name FROM pg_stat_activity WHERE usename = %s),
       (SELECT count(*) FROM pg_stat_replication WHERE starts_with(application_name, %s) AND state = 'streaming')
"""
WRITTEN = "SELECT (pg_current_wal_flush_lsn() - '0/0')::bigint, pg_snapshot_xmax(pg_current_snapshot())::text::bigint"


def is_ready() -> bool:
    """Return whether the cluster manager runs PostgreSQL here, and would stop it."""
    state = snapshot.read(time.monotonic())
    return state is not None and bool(state.role) and state.manager.quorum and not state.manager.paused


class Site:
    """The main loop. One worker queries the peer, and another acts on this node, so neither delays the other."""

    def __init__(
        self,
        config: SiteConfig,
        manager: Manager,
        *,
        runner: Runner = run,
        ready: Callable[[], bool] = is_ready,
        published: Path = site_view.PATH,
    ) -> None:
        self._config, self._manager, self._ready, self._published = config, manager, ready, published
        self._standby, self._survey = Standby(config, runner), Survey(config.peer)
        self._follower = Follower(config, self._standby, self._survey, runner)
        self._answers: list[Answer] = []
        self._surveyed_at, self._logged = 0.0, ErrorLog(LOG)
        self._surveyed: tuple[float, list[Answer]] | None = None
        self._managed_as: tuple[str, int] | None = None
        self.loop, self._postmaster = Loop(), ExitWatcher()
        self._phase, self._identifier = Phase.MANAGED, ""

    def _own_identifier(self, local: Local | None) -> str:
        """Empty while it cannot be read, which matches no server."""
        control = (
            None if local or self._identifier else pgdata.control(self._config.data, self._config.instance.binaries)
        )
        found = local or control
        self._identifier = found.system_identifier if found else self._identifier
        return self._identifier

    def _describe(self, found: Divergence | None) -> str:
        """Describe what only the peer has, and what only this primary has."""
        config = self._config
        return found.describe(config.peer.name, config.cluster, *self._standby.link.ask(WRITTEN)[0]) if found else ""

    def _against(self, rival: Answer, state: SiteState, local: Local) -> SiteView:
        """Compare this primary with another that nothing stops."""
        config, view = self._config, SiteView(state.phase, self._config.peer.name, rival=rival.host)
        end = Lsn(self._standby.link.ask(WRITTEN)[0][0])
        wal = wal_extent.unsearched(config.data, local.timeline, end, wrote=True)
        with contextlib.suppress(PghaError):
            source = gateway.source(config.peer.login(rival.host), seconds=PATIENCE_SECONDS)
            if wal and (point := divergence.point_of(wal, state, source)):
                return replace(view, diverged=self._describe(Divergence(point, source.position.value - point.value)))
        return view

    def _managed(self, state: SiteState, local: Local | None) -> SiteView:
        config, peer, identifier = self._config, self._config.peer, self._own_identifier(local)
        view, self._managed_as = SiteView(state.phase, peer.name), (identifier, state.term)
        self._postmaster.postmaster(Processes(config.data))
        if peer.kind == CLUSTER and protocol.supersedes(self._answers, identifier, state.term):
            LOG.error("%s was promoted after this cluster: stopping PostgreSQL", peer.name)
            config.store(SiteState(Phase.RELEASING, state.term, superseded=True))
            return view
        if local and local.primary and (rival := protocol.primary_of(self._answers, identifier)):
            view = self._against(rival, state, local)
        if peer.kind != CLUSTER or local is None:
            return view
        ready = state.phase is Phase.MANAGED and self._ready()
        own = replace(self._standby.announcement(state), state=protocol.READY if ready else protocol.BUSY, end=None)
        ((_name, sessions, followers),) = self._standby.link.ask(
            MANAGED, (f"{protocol.APPLICATION}{own}", peer.user, SITE_PREFIX)
        )
        if protocol.request(config.cluster) in sessions:
            LOG.warning("handing over to %s", peer.name)
            config.store(SiteState(Phase.RELEASING, state.term))
            self._managed_as = None
        if not local.primary:
            return view
        told = max(filter(None, map(Divergence.parse, sessions)), key=lambda found: found.size, default=None)
        return replace(view, followers=followers, diverged=view.diverged or self._describe(told))

    def _enter(self, state: SiteState) -> None:
        if state.phase is not self._phase:
            self._phase, self._identifier, self._managed_as = state.phase, "", None
            self._follower.reset()

    def _act(self, state: SiteState) -> SiteView:
        config, standby = self._config, self._standby
        self._enter(state)
        local = None if state.phase in (Phase.COPYING, Phase.DRILL) else standby.local()
        if local and local.term > state.term:
            config.store(state := replace(state, term=local.term))
        if state.phase in (Phase.MANAGED, Phase.PROMOTED):
            view = self._managed(state, local)
            if (state := config.state()).phase is not Phase.RELEASING:
                return view
        if state.phase is Phase.RELEASING:
            config.store(state := release(config, state, standby, self._manager))
            standby.configure(state, "")
            local = None
        if local and local.primary and state.phase in (Phase.FOLLOWING, Phase.PROMOTING):
            LOG.error("PostgreSQL was promoted outside promote_cluster.yml: stopping it")
            config.store(state := SiteState(Phase.SUPERSEDED, state.term))
            standby.stop()
        self._enter(state)
        if state.phase is Phase.SUPERSEDED:
            shut_down(config.data)
            return self._follower.superseded(state, protocol.primary_of(self._answers, self._own_identifier(local)))
        if state.phase in (Phase.FOLLOWING, Phase.PROMOTING):
            return self._follower.follow(state, local, self._answers, self._surveyed_at, self._own_identifier(local))
        return SiteView(state.phase, config.peer.name)

    def _ask_peer(self) -> float:
        self._surveyed = time.monotonic(), self._survey.answers()
        return SURVEY_SECONDS

    def _round(self) -> None:
        if self._surveyed is None:
            self._ask_peer()
            Worker("survey", self._ask_peer).start()
        with self._config.exclusive():
            state = repaired(self._config, self._standby)
            with self._logged("site"):
                self._surveyed_at, self._answers = self._surveyed or (0.0, [])
                view = self._act(state)
        if error := self._logged.current["site"]:
            view = SiteView(state.phase, self._config.peer.name, problem=error)
        records.publish(self._published, json.dumps({**asdict(view), "at": time.monotonic()}))

    def _stop_if_superseded(self, waited: float = LATE_SECONDS) -> None:
        """For when the release hangs or fails, as on a full disk. This needs neither a disk nor SQL."""
        known, surveyed = self._managed_as, self._surveyed
        due = waited >= LATE_SECONDS and self._config.peer.kind == CLUSTER
        if due and known and surveyed and protocol.supersedes(surveyed[1], *known):
            for handle in self._postmaster.handles():
                with contextlib.suppress(OSError):
                    signal.pidfd_send_signal(handle, signal.SIGINT)

    def step(self) -> None:
        """Act, and publish the result."""
        self.loop.wait_for(self._round, self._stop_if_superseded)
        if self._logged.current["site"]:
            self._stop_if_superseded()


def _rewind(config: SiteConfig) -> int:
    def work() -> dict[str, object]:
        return copy(config, Standby(config), clone=False)

    try:
        LOG.warning("%s", detached.follow(config.file("job"), "rewind", work, LONG_SECONDS))
    except PghaError as error:
        LOG.error("not rewound: %s", error.as_result()["msg"])
        return 1
    return 0


def main(arguments: Sequence[str]) -> int:
    """Run until killed. The cluster manager starts at boot only after the first step."""
    logging.basicConfig(format="%(message)s")
    config, systemd = load(), SystemdNotifier()
    if list(arguments) == ["rewind"]:
        return _rewind(config)
    # systemctl would write to it too, which systemd logs.
    os.environ.pop("NOTIFY_SOCKET", None)
    site = Site(config, manager_of(config.node))
    while True:
        site.step()
        systemd.ready()
        site.loop.sleep(TICK_SECONDS)
