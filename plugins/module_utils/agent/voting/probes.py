# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes of a node that takes part in elections: of its own health, of its primary, and of the client network."""

from __future__ import annotations

import functools
import math
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor

from ...common.runner import Runner
from ...ocf.node import Node
from ...ocf.overtaken import login
from ...ocf.sickness import WORKS, Condition, Signs, Triage
from ...postgres.local import disk_probe
from ...postgres.local.ping import Answer, ping_tcp
from ...postgres.local.upstream_probe import UpstreamWatch, commit_on
from ...postgres.local.write_probe import PROBE_QUERY, WriteProbe
from ...quorum.model import Observation, Postgres
from ...runtime.loop import Worker
from ..config import Config
from ..monitor import probes
from ..monitor.health_query import STALL_SECONDS
from ..monitor.postgres_monitor import STALE_SECONDS
from ..monitor.sessions import DATABASE
from .conduct import Contact
from .heartbeats import INTERVAL_SECONDS, SUSPENDED_SECONDS, Beat
from .server import Server


class Probes:
    """Each runs in a thread of its own. No method blocks, apart from :meth:`polled`.

    :param silences: returns the seconds since the last heartbeat of each node.
    :ivar reach: whether a ping target answers; None without one.
    :ivar sound: no disk is stalled or failing, and the last poll is recent.
    """

    def __init__(
        self,
        config: Config,
        node: Node,
        server: Server,
        *,
        silences: Callable[[], Mapping[str, float]],
        runner: Runner,
        clock: Callable[[], float],
    ) -> None:
        self._config, self._node, self._server, self._silences = config, node, server, silences
        self._run, self._clock, slow = runner, clock, config.timing.slow_write_timeout
        connect = functools.partial(node.monitor.connect, dbname=DATABASE)
        query = (PROBE_QUERY, (config.name,))
        node.write_probe = WriteProbe(query, connect, node.is_primary, lambda: None, slow_seconds=slow, clock=clock)
        self._triage = Triage(slow, max(server.settings.hang_seconds, 2 * slow))
        self._upstream = UpstreamWatch(self._commit_on_primary, slow, clock)
        self._primary, self._received, self._answers, self._unrouted_since = "", 0, True, math.inf
        self._advanced_at = self._polled_at = clock()
        self._term = 0
        self.reach: bool | None = None
        self.sound = False
        pings = Worker("primary", self._ping_primary), Worker("reach", self._ping_targets)
        self.workers = [node.write_probe.worker, self._upstream.worker, *pings]

    def _commit_on_primary(self) -> None:
        if name := self._primary:
            commit_on(login(self._server.settings, self._server.instance, name))

    def _ping_primary(self) -> float:
        """PostgreSQL logs a ping, so one is sent only if the heartbeats or the WAL have stopped."""
        name, now = self._primary, self._clock()
        silent = self._silences().get(name, 0) > probes.MISSED_HEARTBEAT_SECONDS
        answer = Answer.POSTGRES
        if name and (silent or now - self._advanced_at > STALL_SECONDS):
            answer = ping_tcp(self._config.nodes[name].address, self._config.instance.port, probes.TCP_PING_SECONDS)
        self._answers = answer is Answer.POSTGRES or name != self._primary
        self._unrouted_since = min(self._unrouted_since, now) if answer is Answer.NONE else math.inf
        return INTERVAL_SECONDS if not self._answers or not silent else STALL_SECONDS / 2

    def _ping_targets(self) -> float:
        if not (targets := self._config.ping_targets):
            return math.inf
        with ThreadPoolExecutor() as pool:
            self.reach = probes.reachability(list(pool.map(lambda one: probes.ping(one, self._run), targets)))
        return probes.ROUTINE_SECONDS if self.reach else probes.SILENT_PEER_SECONDS

    def polled(self, o: Observation) -> None:
        """Take a poll into account. Call this from the thread that has made it, because it uses that session."""
        row, now = self._node.row, self._clock()
        primary = o.config.primary if o.config.primary in self._server.settings.peers else ""
        received = row.flushed if row else self._received
        if (primary, received) != (self._primary, self._received) or now - self._polled_at > 2 * SUSPENDED_SECONDS:
            self._advanced_at = now
        self._primary, self._received, self._polled_at = primary, received, now
        if row and row.recovering:
            self._upstream.look_for_lock(self._node.monitor.link)

    def contact(self, o: Observation, *, probing: bool) -> Contact:
        """Return what is known of the primary.

        :param probing: the primary may be asked to commit.
        """
        if o.config.term != self._term:
            self._term = o.config.term
            self._upstream.forget()
        row, now = self._node.row, self._clock()
        able = probing and self.sound and o.own.postgres is Postgres.STANDBY
        return Contact(
            now - self._advanced_at,
            self._answers,
            max(now - self._unrouted_since, 0),
            self._upstream.observe(row.flushed if row and able else None),
            connected=bool(row and row.streaming),
        )

    def failure(self, o: Observation, others: Mapping[str, Beat]) -> str:
        """Return why the local PostgreSQL has failed (S11); empty if it has not."""
        disks, now, node = disk_probe.published(), self._clock(), self._node
        signs = Signs(
            disk_probe.write_result(disks, o.name, now),
            node.write_probe.last if o.own.postgres is Postgres.PRIMARY else WORKS,
            sound=disk_probe.are_sound(disks),
            current=now - self._polled_at < STALE_SECONDS,
            silent=node.monitor.link.silent,
            others={name: Condition(name, beat.fit) for name, beat in others.items()},
        )
        self.sound = signs.sound and signs.current and signs.commits.works
        return self._triage.judge(o, signs, now).failure
