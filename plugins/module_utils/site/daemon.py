# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-site, on each node of a cluster that has a peer.

In a standby cluster it keeps PostgreSQL streaming from the source's primary. In a primary cluster it hands over when
the peer asks, and stops the node if the peer was promoted without it. It never promotes.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import json
import logging
import math
import os
import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import asdict, replace
from pathlib import Path

from ..common import detached
from ..common.errors import PghaError
from ..common.runner import Runner, run
from ..common.sd_notify import SystemdNotifier
from ..common.site_state import Phase, SiteState
from ..model.site import SITE_PREFIX, SiteView
from ..node import site_view, snapshot
from ..postgres import gateway, pgdata
from ..postgres.model import Lsn, Position
from . import protocol
from .config import CLUSTER, REPOSITORY, SiteConfig, load
from .copy import copy
from .lag import Lag
from .managers import Manager, manager_of
from .protocol import Answer
from .release import release
from .repository import Repository
from .standby import LONG_SECONDS, Local, Standby
from .survey import Survey, brief

LOG = logging.getLogger("pgha-site")
PROGRAM = "/usr/local/sbin/pgha-site"
TICK_SECONDS = 0.5
INTERVALS = {"survey": 1.0, "slots": 10.0, "start": 3.0, "repository": 30.0, "divergence": 10.0, "rewind": 600.0}
MANAGED = """
SELECT set_config('application_name', %s, false),
       EXISTS (SELECT FROM pg_stat_activity WHERE application_name = %s AND usename = %s),
       (SELECT count(*) FROM pg_stat_replication WHERE starts_with(application_name, %s) AND state = 'streaming')
"""
DIVERGED = "it has WAL that the source's primary lacks"


def is_ready() -> bool:
    """Return whether the cluster manager runs PostgreSQL here, and would stop it."""
    state = snapshot.read(time.monotonic())
    return state is not None and bool(state.role) and state.manager.quorum and not state.manager.paused


class Site:
    """The main loop."""

    def __init__(
        self,
        config: SiteConfig,
        manager: Manager,
        *,
        runner: Runner = run,
        ready: Callable[[], bool] = is_ready,
        published: Path = site_view.PATH,
    ) -> None:
        self._config, self._manager, self._run, self._ready, self._published = config, manager, runner, ready, published
        self._standby, self._survey, self._lag = Standby(config, runner), Survey(config.peer), Lag()
        self._last = dict.fromkeys(INTERVALS, -math.inf)
        self._answers: list[Answer] = []
        self._surveyed_at, self._upstream, self._error, self._diverged = 0.0, "", "", False
        self._phase, self._identifier = Phase.MANAGED, ""
        self._pool = ThreadPoolExecutor(1)
        self._archive: tuple[int | None, str] = (None, "the repository has not been read yet")
        self._reading: Future[None] | None = None

    def _due(self, what: str) -> bool:
        due = time.monotonic() - self._last[what] >= INTERVALS[what]
        if due:
            self._last[what] = time.monotonic()
        return due

    def _own_identifier(self, local: Local | None) -> str:
        control = None if local or self._identifier else pgdata.control(self._config.data, self._config.binaries)
        found = local or control
        self._identifier = found.system_identifier if found else self._identifier
        return self._identifier

    def _managed(self, state: SiteState, local: Local | None) -> SiteView:
        config, peer, identifier = self._config, self._config.peer, self._own_identifier(local)
        rival = protocol.primary_of(self._answers, identifier) if local and local.primary else None
        view = SiteView(state.phase, peer.name, rival=rival.host if rival else "")
        if peer.kind != CLUSTER:
            return view
        if protocol.supersedes(self._answers, identifier, state.term):
            LOG.error("%s was promoted after this cluster: stopping PostgreSQL", peer.name)
            config.store(SiteState(Phase.RELEASING, state.term, superseded=True))
        elif local:
            ready = state.phase is Phase.MANAGED and self._ready()
            own = replace(self._standby.announcement(state), state=protocol.READY if ready else protocol.BUSY, end=None)
            values = f"{protocol.APPLICATION}{own}", protocol.request(config.cluster), peer.user, SITE_PREFIX
            ((_name, requested, followers),) = self._standby.link.ask(MANAGED, *values)
            if requested:
                LOG.warning("handing over to %s", peer.name)
                config.store(SiteState(Phase.RELEASING, state.term))
            return replace(view, followers=followers if local.primary else None)
        return view

    def _read_archive(self, replayed: int) -> None:
        try:
            self._archive = Repository(self._config).end(replayed), ""
        except PghaError as error:
            self._archive = None, brief(error)

    def _from_repository(self, local: Local | None) -> tuple[int | None, str]:
        """A repository may take minutes to answer."""
        if local and (self._reading is None or self._reading.done()) and self._due("repository"):
            self._reading = self._pool.submit(self._read_archive, local.replayed)
        return self._archive

    def _from_servers(self, state: SiteState, local: Local | None) -> tuple[int | None, str]:
        """Choose the upstream; return the source's position, and why this node would get no WAL."""
        config, answers = self._config, self._answers
        upstream = primary = protocol.primary_of(answers, self._own_identifier(local))
        end, host = protocol.furthest(answers)
        if primary is None and state.phase is Phase.PROMOTING and local and end > local.received:
            upstream = next(one for one in answers if one.host == host)
        if upstream is None:
            states = (one.summary for one in answers)
            return None, f"the source has not exactly one primary with this data ({'; '.join(states)})"
        if upstream.primary and upstream.would_wait_for(config.slot):
            self._standby.configure(state, "")
            return upstream.position, f"synchronous_standby_names on {upstream.host} would match this node"
        if self._due("slots") or upstream.host != self._upstream:
            for answer in (one for one in answers if one.system_identifier == self._identifier and not one.released):
                with contextlib.suppress(PghaError):
                    self._survey.keep_slot(answer, config.slot, local.received if local else 0)
            if local and local.streaming and primary and state.phase is Phase.FOLLOWING:
                self._standby.drop_slots()
        if upstream.host != self._upstream:
            LOG.warning("streaming from %s", upstream.host)
        self._upstream = upstream.host
        self._standby.configure(state, upstream.host, slot=upstream.primary and upstream.bounded)
        if local and local.streaming:
            self._diverged, self._last["divergence"] = False, time.monotonic()
            return upstream.position, ""
        if local and primary and state.phase is Phase.FOLLOWING and self._due("divergence"):
            self._check_divergence(primary, local)
        return upstream.position, DIVERGED if self._diverged else "".join(self._standby.log().splitlines()[-1:])

    def _check_divergence(self, primary: Answer, local: Local) -> None:
        """A lost primary may have sent this node WAL that its own standby never got, and no client saw committed."""
        config = self._config
        history = gateway.source(config.peer.login(primary.host)).history
        self._diverged = not history.contains(Position(local.timeline, Lsn(local.replayed)))
        if self._diverged and config.rewinds and config.peer.kind == CLUSTER and self._due("rewind"):
            LOG.warning("%s: rewinding", DIVERGED)
            self._run(["systemd-run", "--quiet", "--collect", "--unit=pgha-site-rewind", PROGRAM, "rewind"], timeout=30)

    def _following(self, state: SiteState, local: Local | None) -> SiteView:
        config, standby = self._config, self._standby
        if local and local.primary:
            LOG.error("PostgreSQL was promoted outside promote_cluster.yml: stopping it")
            config.store(SiteState(Phase.SUPERSEDED, state.term))
            standby.stop()
            return SiteView(Phase.SUPERSEDED, config.peer.name)
        standby.configure(state)
        if not standby.runs() and self._due("start"):
            standby.start()
        archived = config.peer.kind == REPOSITORY
        end, problem = self._from_repository(local) if archived else self._from_servers(state, local)
        view = SiteView(state.phase, config.peer.name, self._upstream, apply_delay_seconds=config.apply_delay_seconds)
        if local is None:
            return replace(view, problem=f"PostgreSQL is {'starting' if standby.runs() else 'not running'}")
        now = time.monotonic()
        if end is not None:
            self._lag.note(now if archived else self._surveyed_at, end)
        seconds = 0.0 if end is not None and end <= local.replayed else self._lag.seconds(now, local.replayed)
        seconds = local.commit_age if seconds is None else seconds
        streaming = end is not None and (archived or local.streaming)
        return replace(
            view,
            streaming=streaming,
            timeline=local.timeline,
            received=local.received,
            lag_bytes=None if end is None else max(end - local.replayed, 0),
            lag_seconds=None if seconds is None else round(max(seconds, 0), 1),
            problem="" if streaming else problem,
        )

    def _act(self, state: SiteState) -> SiteView:
        config = self._config
        if state.phase is not self._phase:
            # Whatever was due in the last phase is due again.
            self._phase, self._identifier, self._upstream = state.phase, "", ""
            self._last["start"], self._last["divergence"] = -math.inf, time.monotonic()
        local = self._standby.local() if state.phase is not Phase.COPYING else None
        if local and local.term > state.term:
            config.store(state := replace(state, term=local.term))
        if state.phase in (Phase.MANAGED, Phase.PROMOTED):
            view = self._managed(state, local)
            if (state := config.state()).phase is not Phase.RELEASING:
                return view
        if state.phase is Phase.RELEASING:
            config.store(state := release(config, state, self._standby, self._manager))
            self._standby.configure(state, "")
            self._last["start"], local = -math.inf, None
        if state.phase in (Phase.FOLLOWING, Phase.PROMOTING):
            return self._following(state, local)
        return SiteView(state.phase, config.peer.name)

    def step(self) -> None:
        """Query the peer if that is due, act, and publish the result."""
        if self._due("survey"):
            self._surveyed_at, self._answers = time.monotonic(), self._survey.answers()
        with self._config.locked() as state:
            try:
                view, self._error = self._act(state), ""
            except (PghaError, OSError) as failed:
                error = f"{failed} {getattr(failed, 'said', None) or ''}".strip()
                if error != self._error:
                    LOG.error("%s", error)
                view, self._error = SiteView(state.phase, self._config.peer.name, problem=error), error
        draft = self._published.with_suffix(".new")
        draft.write_text(json.dumps({**asdict(view), "at": time.monotonic()}), encoding="utf-8")
        draft.replace(self._published)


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
    site = Site(config, manager_of(config))
    while True:
        site.step()
        systemd.ready()
        time.sleep(TICK_SECONDS)
