# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pgha-guard service: the resident part of the resource agent. See docs/adr/resource-agent.md.

It connects a standby to its primary, keeps ``synchronous_standby_names``, takes part in elections, and writes the node
attributes. It also hosts the checks of :mod:`..daemons`. While it is down, PostgreSQL runs on unchanged.
"""

from __future__ import annotations

import contextlib
import functools
import json
import math
import socket
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner, run
from ..daemons import attrd_resync
from ..daemons.corosync_group import Group
from ..daemons.postmaster_watch import Watch, report_failure
from ..postgres.local.processes import ExitWatcher
from ..quorum import decide, election, primary
from ..quorum.model import Observation, Postgres
from ..runtime.journal import configure_logging
from ..runtime.loop import LATE_POLL_SECONDS, Loop, Worker
from ..runtime.sd_notify import keep_alive
from . import requests
from .cib_worker import CibWorker
from .cluster import Cluster
from .lease import Absence, Lease, uptime
from .node import LOG, Node
from .reports import Reports
from .settings import PATH, Settings
from .sickness_watch import SicknessWatch
from .store import Store

USAGE = "usage: pgha-guard serve|show [SETTINGS_FILE]"
PROMOTING_SECONDS, VOTING_PAUSE, WAITING_PAUSE, SHORTEST_PAUSE, LONGEST_PAUSE = 0.005, 0.02, 0.1, 0.2, 1.0
QUIET_SECONDS = 3.0
"""During a failover the other nodes write their attributes this late: a change aborts Pacemaker's transition."""
UNSETTLED_VIEW_SECONDS, IDLE_VIEW_SECONDS = 3.0, 30.0
SHORTEST_VIEW_SECONDS, LONGEST_VIEW_SECONDS = 0.4, 2.0
LATE_SECONDS = 10.0
LONGEST_POLL_SECONDS = 300.0
"""Longer than all commands of one poll may take, one of which reads WAL. systemd then restarts the service."""
VOTE_SECONDS, VIP_SECONDS = 2.0, 1.0
"""How long an election, and then the start of the VIPs, usually take at most."""
MEMBERSHIP_SECONDS = 15.0
"""How long the CIB is watched after Corosync's membership has changed: fencing follows."""
REPAIR_SECONDS = 1.0
ELECTION_SECONDS = 15.0
"""An election that makes no progress for this long, plus the tolerance, has failed."""


@dataclass
class Promotion:
    """A request to promote.

    :ivar term: the term that must still be the newest; infinite for any.
    :ivar end: how far the local WAL was received and replayed when that last changed, at ``advanced_at``.
    """

    client: socket.socket
    term: float
    began: float
    advanced_at: float
    end: object = None


def _reply(client: socket.socket, text: str) -> None:
    with client, contextlib.suppress(OSError):
        client.sendall(text.encode())


def is_settled(o: Observation) -> bool:
    """Return whether this node waits for nothing that another node or Pacemaker would have to tell it."""
    config = o.config
    if o.own.postgres is Postgres.PRIMARY:
        running = {one.name for one in o.others.values() if one.token}
        return config.quorums == (primary.wanted(o),) and running == set(config.admitted)
    return o.primary_runs and (o.own.postgres is Postgres.STOPPED or election.is_admitted(config, o.own))


class Guard:
    """The main loop. It decides, and hands all else to workers."""

    def __init__(self, settings: Settings, runner: Runner = run, clock: Callable[[], float] = uptime) -> None:
        self._settings, self._run, self._clock = settings, runner, clock
        self._store, self._cluster = Store(settings), Cluster(runner)
        self._store.prepare()
        self._lease = Lease(self._store, settings.policy.lease_seconds, self._cluster.votes, clock)
        self._loop, self._exits = Loop(), (ExitWatcher(), ExitWatcher())
        self._group: Group = Group("pgha-guard", self._members_changed, self._news)
        self._recall = Worker("recall", lambda: attrd_resync.poll(settings.name, self._group))
        self._reports = Reports(self._cluster, self._group, settings.peers, clock)
        self._cib = CibWorker(self._cluster, Absence(settings.policy.lease_seconds), clock, self._loop.wake)
        self.workers = [self._reports.worker, self._cib.worker]
        self.sickness = SicknessWatch(settings, runner, clock)
        self._node: Node | None = None
        self._promotion: Promotion | None = None
        self._refreshing: list[socket.socket] = []
        self._unanswered: set[socket.socket] = set()
        self._seen: object = None
        self._last: Observation | None = None
        self._settled = self._may_vote = self._serving = self._late = False
        self._ran_at = self._elected_at = -1e9
        self._changed_at = self._members_changed_at = clock()
        self._repaired_at = -1e9

    @property
    def _leads(self) -> bool:
        return self._last is not None and self._last.own.postgres is Postgres.PRIMARY

    def _view_pause(self, now: float) -> float:
        """Only a primary that changes its quorum, and a node that may have lost its own, need a recent view."""
        # Clients wait for the election and then for the VIPs, and neither needs a view.
        electing = (self._promotion or self._may_vote) and now - self._changed_at < VOTE_SECONDS
        if self._cib.quorate and (electing or (self._leads and now - self._elected_at < VIP_SECONDS)):
            return math.inf
        watching = (self._leads and not self._settled) or now - self._members_changed_at < MEMBERSHIP_SECONDS
        if watching or not self._cib.quorate:
            return min(max((now - self._changed_at) / 10, SHORTEST_VIEW_SECONDS), LONGEST_VIEW_SECONDS)
        return IDLE_VIEW_SECONDS if self._settled else UNSETTLED_VIEW_SECONDS

    def _news(self) -> None:
        self._changed_at, self._settled = self._clock(), False
        self._loop.wake()

    def _members_changed(self) -> None:
        self._members_changed_at = self._clock()
        self._recall.wake()
        self._news()

    def _note_lateness(self, seconds: float) -> None:
        """The resource agent must not wait for a poll that hangs."""
        text = f"the disk, PostgreSQL or a tool has not answered for {seconds:.0f} s"
        if LATE_POLL_SECONDS <= seconds < LONGEST_POLL_SECONDS:
            keep_alive()
        before, self._late = self._late, seconds > LATE_SECONDS
        if self._late and not before:
            LOG.error("%s", text)
        while self._late and self._refreshing:
            _reply(self._refreshing.pop(), text)

    def _repair_record(self, now: float) -> None:
        if now - self._repaired_at < REPAIR_SECONDS:
            return
        self._repaired_at, directory = now, self._settings.record_directory
        try:
            if self._store.repair():
                LOG.warning("%s/record.json was missing, damaged or replaced: restored it", directory)
        except OSError as error:
            LOG.error("%s/record.json cannot be restored: %s", directory, error)

    def _would_delay_failover(self, o: Observation, now: float) -> bool:
        if o.own.postgres is Postgres.STANDBY:
            return now - self._elected_at < QUIET_SECONDS
        # The successor's health endpoint says "primary" only when this node no longer claims that.
        return not o.own.token and now - self._ran_at < QUIET_SECONDS and not o.primary_runs

    def _restarts_in_place(self) -> bool:
        return (node := self._node) is not None and self._store.restarts_in_place(node.monitor.processes)

    def _crashed(self, why: str) -> None:
        if self._restarts_in_place():
            LOG.warning("%s: it has a subscription, so the next monitor restarts it in place", why)
        else:
            report_failure("postgresql", self._settings.name, why)

    def _refusal(self, o: Observation, promotion: Promotion) -> str:
        if o.own.postgres is Postgres.STOPPED:
            return requests.STOPPED
        if o.own.postgres is not Postgres.STANDBY:
            return f"PostgreSQL is {o.own.postgres}"
        row = self._node and self._node.row
        if (end := (o.own.end, row and row.position)) != promotion.end:
            promotion.end, promotion.advanced_at = end, self._clock()
        waited = self._clock() - promotion.advanced_at
        if election.may_promote(o) or waited < ELECTION_SECONDS + self._settings.tolerance:
            return ""
        return "this node is not proven to have every acknowledged commit; run the status playbook"

    def _answer_promotion(self, o: Observation, promotion: Promotion) -> None:
        promoted = o.own.postgres is Postgres.PRIMARY and o.config.primary == o.name
        if promoted and not o.config.start:
            # The standbys cannot follow until the start of the term is announced.
            return
        if answer := requests.OK if promoted else self._refusal(o, promotion):
            LOG.warning("%s", "promoted" if promoted else f"not promoted: {answer}")
            self._end_promotion(answer)

    def _end_promotion(self, answer: str) -> None:
        if self._promotion:
            self._loop.forget(self._promotion.client.fileno())
            _reply(self._promotion.client, answer)
            self._promotion = None

    def _withdrawn(self) -> None:
        LOG.warning("the request to promote was withdrawn")
        self._end_promotion("")

    def _observe(self, promotion: Promotion | None, *, refreshed: bool) -> Observation | None:
        """Runs in a worker. None before Pacemaker's first probe."""
        self._repair_record(now := self._clock())
        instance = self._store.instance()
        if instance and (self._node is None or self._node.instance != instance):
            if self._node:
                self._node.monitor.close()
                self._node.write_probe.worker.stop()
            self._node = Node(self._settings, instance, self._run, self._clock)
            if self._serving:
                self._node.write_probe.worker.start()
        if self._node is None:
            return None
        if not (promotion and self._last and election.may_promote(self._last)):
            self._reports.read(settled=self._settled and not promotion, forced=refreshed)
        leased = self._settings.policy.uses_lease and not self._leads and self._lease.renew()
        candidate_for = max(now - promotion.began, 0) if promotion else None
        o = self._node.observe(self._reports.others(), self._cib.membership, candidate_for, leased=leased)
        self.sickness.look_for_lock(self._node)
        return o

    def _step_node(self, refreshing: list[socket.socket]) -> None:
        promotion, now, wait_for = self._promotion, self._clock(), self._loop.wait_for
        o = wait_for(lambda: self._observe(promotion, refreshed=bool(refreshing)), self._note_lateness)
        if o is None or (node := self._node) is None:
            return
        terms = [one.record.config.term for one in o.others.values() if one.record.config.primary != o.name]
        if promotion and promotion is self._promotion and max(terms, default=0) > promotion.term:
            self._end_promotion("another node has been promoted in the meantime")
        if promotion and promotion is not self._promotion:
            self._step_node(refreshing)
            return
        o = wait_for(functools.partial(node.act, o, decide.advance(o)), self._note_lateness)
        self._reports.send(o.own)
        self.sickness.note(node, o)
        if promotion and promotion is self._promotion:
            self._answer_promotion(o, promotion)
        before, self._last = self._last or o, o
        if (before.record.term, before.config.start) != (o.record.term, o.config.start):
            self._elected_at = now
        self._ran_at = now if self._leads else self._ran_at
        self._note_changes(node, o)
        self._unanswered.update(refreshing)
        writes = self._promotion is None and (self._unanswered or not self._would_delay_failover(o, now))
        # Without its score, Pacemaker would not wait for the monitor that restarts it.
        writes = writes and not (o.own.postgres is Postgres.STOPPED and self._restarts_in_place())
        answers = [functools.partial(self._refreshed, client) for client in refreshing]
        self._cib.order(o if writes else None, self._view_pause(now), *answers)
        refreshing.clear()

    def _refreshed(self, client: socket.socket) -> None:
        self._unanswered.discard(client)
        _reply(client, requests.OK)

    def _note_changes(self, node: Node, o: Observation) -> None:
        others, standby = o.others, o.own.postgres is Postgres.STANDBY
        streams = bool(node.row and node.row.streaming)
        self._may_vote = standby and len(self._settings.addresses) > 2 and not (streams and o.primary_runs)
        receiver = node.row and (node.row.receiver, node.row.streaming)
        membership = self._cib.reading[1]
        seen = (o.own, others, o.setting, o.proof, receiver, membership.members, membership.gone)
        self._settled = seen == self._seen and is_settled(o) and (streams or not standby)
        if seen != self._seen:
            self._seen, self._changed_at = seen, self._clock()

    def step(self) -> None:
        """Observe and act once."""
        refreshing, self._refreshing = self._refreshing, []
        try:
            self._step_node(refreshing)
        except (PghaError, OSError) as error:
            # For example a full disk. Nothing was done that depends on what failed.
            LOG.error("%s", error)
            self._loop.wait_for(lambda: time.sleep(LONGEST_PAUSE), self._note_lateness)
        for client in refreshing:
            self._refreshed(client)

    def _accept(self, listener: socket.socket) -> None:
        client, _address = listener.accept()
        self._loop.watch(client.fileno(), lambda: self.take_request(client), always=True)

    def take_request(self, client: socket.socket) -> None:
        """Read one that has arrived."""
        self._loop.forget(client.fileno())
        words: list[str] = []
        with contextlib.suppress(OSError):
            words = client.recv(100).decode(errors="replace").split()
        if words[:1] == [requests.PROMOTE] and self._promotion is None:
            term = int(words[1]) if words[1:] and words[1].isdigit() else math.inf
            self._promotion = Promotion(client, term, self._clock(), self._clock())
            self._loop.watch(client.fileno(), self._withdrawn, always=True)
        elif words == [requests.REFRESH]:
            self._refreshing.append(client)
        else:
            client.close()
        self._news()

    def _shortest_pause(self) -> float:
        """A poll may start a program, so only a vote that commits wait for is worth a very short pause."""
        if not self._may_vote:
            return SHORTEST_PAUSE
        voting = self._last is not None and self._last.record.follows != self._last.record.term
        return VOTING_PAUSE if voting else WAITING_PAUSE

    def _pause(self) -> float:
        growing = (self._clock() - self._changed_at) / 20
        if self._promotion:
            return min(max(growing, PROMOTING_SECONDS), WAITING_PAUSE)
        return LONGEST_PAUSE if self._settled else min(max(growing, self._shortest_pause()), LONGEST_PAUSE)

    def _sleep(self) -> None:
        """Wait for the next poll, a request, news from Corosync, or the exit of the postmaster or the WAL receiver."""
        node = self._node
        pids = (node.postmaster, node.row.receiver if node.row else None) if node else ()
        for exits, pid in zip(self._exits, pids, strict=False):
            for handle in exits.handles():
                self._loop.forget(handle)
            exits.follow(pid)
            for handle in exits.handles():
                self._loop.watch(handle, self._news)
        ends = time.monotonic() + self._pause()
        while not self._loop.sleep(ends - time.monotonic()) and time.monotonic() < ends:
            pass

    def serve(self, settings_file: Path) -> None:
        """Run until the settings change; systemd then starts the service again."""
        written, self._serving = settings_file.stat().st_mtime_ns, True
        watch = Watch(lambda: self._node.instance.data if self._node else None, self._crashed)

        def is_outdated() -> bool:
            return settings_file.stat().st_mtime_ns != written

        self._store.socket.unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(self._store.socket))
            listener.listen()
            self._loop.watch(listener.fileno(), lambda: self._accept(listener), always=True)
            keep_alive()
            for worker in (*self.workers, *watch.workers, *self.sickness.workers, self._recall, self._group.worker):
                worker.start()
            self._loop.wake()
            while self._promotion or not self._loop.wait_for(is_outdated, self._note_lateness):
                self._sleep()
                keep_alive()
                self.step()


def main(arguments: Sequence[str]) -> int:
    """Run the service, or show the local record and all reports; the exit status is 2 for invalid arguments."""
    configure_logging()
    if len(arguments) not in (1, 2) or arguments[0] not in ("serve", "show"):
        LOG.error(USAGE)
        return 2
    path = Path(arguments[1]) if arguments[1:] else PATH
    try:
        settings = Settings.load(path)
        if arguments[0] == "serve":
            Guard(settings).serve(path)
        else:
            reports = {name: asdict(report) for name, report in Cluster(run).reports().items()}
            sys.stdout.write(
                json.dumps({"record": asdict(Store(settings).record()), "reports": reports}, indent=2) + "\n"
            )
    except (PghaError, OSError) as error:
        LOG.error("%s", error)
        return 1
    return 0
