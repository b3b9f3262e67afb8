# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pgha-guard service: the resident part of the resource agent. See docs/adr/resource-agent.md.

It connects a standby to its primary, keeps ``synchronous_standby_names``, takes part in elections, and writes the node
attributes. It polls fast after any change and slowly otherwise. While it is down, PostgreSQL runs on unchanged.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import json
import logging
import os
import select
import socket
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner, run
from ..common.unknown import Unknown
from ..daemons.attrd_resync import Members
from ..runtime.sd_notify import keep_alive
from . import requests
from .cluster import Cluster, View
from .core import attributes, election, primary
from .core.model import Membership, Observation, Postgres, Report
from .lease import Absence, Lease, uptime
from .node import LOG, Node
from .settings import PATH, Settings
from .store import Store

USAGE = "usage: pgha-guard serve|show [SETTINGS_FILE]"
PROMOTING_SECONDS, VOTING_PAUSE, WAITING_PAUSE, SHORTEST_PAUSE, LONGEST_PAUSE = 0.005, 0.03, 0.1, 0.2, 1.0
QUIET_SECONDS = 3.0
"""During a failover the other nodes write their attributes this late: a change aborts Pacemaker's transition."""
IDLE_REPORT_SECONDS, IDLE_VIEW_SECONDS = 3.0, 30.0
REPEAT_SECONDS = 10.0
"""An unchanged report is sent again: at a rejoin, pacemaker-attrd can replace it with an older one on the peers."""
SHORTEST_VIEW_SECONDS, LONGEST_VIEW_SECONDS = 0.4, 2.0
FRESH_VIEW_SECONDS = 2.5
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

    :ivar term: the term that must still be the newest; None for any.
    :ivar end: the end of the local WAL when it last grew, at ``advanced_at``.
    """

    client: socket.socket
    term: int | None
    began: float
    advanced_at: float
    end: int | None = None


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
    """The main loop."""

    def __init__(self, settings: Settings, runner: Runner = run, clock: Callable[[], float] = uptime) -> None:
        self._settings, self._run, self._clock = settings, runner, clock
        self._store, self._cluster = Store(settings), Cluster(runner)
        self._store.prepare()
        self._lease = Lease(self._store, settings.policy.lease_seconds, self._cluster.votes, clock)
        self._absence, self._membership = Absence(settings.policy.lease_seconds), Membership()
        self._node: Node | None = None
        self._promotion: Promotion | None = None
        self._refreshing: list[socket.socket] = []
        self._reports: dict[str, Report] = {}
        self._view: View | Unknown = Unknown("it has not been read yet")
        self._written: dict[tuple[str, str], str | None] = {}
        self._seen: object = None
        self._last: Observation | None = None
        self._settled = self._may_vote = False
        self._ran_at = self._elected_at = -1e9
        self._changed_at = self._members_changed_at = clock()
        self._reports_at = self._published_at = self._view_at = self._repaired_at = -1e9

    @property
    def _leads(self) -> bool:
        return self._last is not None and self._last.own.postgres is Postgres.PRIMARY

    def _view_pause(self, now: float) -> float:
        """Only a primary that changes its quorum, and a node that may have lost its own, need a recent view."""
        watching = (self._leads and not self._settled) or now - self._members_changed_at < MEMBERSHIP_SECONDS
        if watching or isinstance(self._view, Unknown) or not self._view.votes.quorate:
            return min(max((now - self._changed_at) / 10, SHORTEST_VIEW_SECONDS), LONGEST_VIEW_SECONDS)
        return IDLE_VIEW_SECONDS if self._settled else IDLE_REPORT_SECONDS

    def _read_view(self, now: float) -> None:
        # Clients wait for the election and then for the VIPs, and neither needs a view.
        electing = (self._promotion or self._may_vote) and now - self._changed_at < VOTE_SECONDS
        elected = self._leads and now - self._elected_at < VIP_SECONDS
        if now - self._view_at < self._view_pause(now) or (isinstance(self._view, View) and (electing or elected)):
            return
        self._view, self._view_at = self._cluster.view(), now
        alone_for, self._membership = self._absence.observe(self._view, now, self._clock()), Membership()
        if isinstance(self._view, View):
            self._membership = replace(self._view.membership, alone_for=alone_for)
            known = self._view.attributes
            self._written = {(node, name): value for node in known for name, value in known[node].items()}

    def _repair_record(self, now: float) -> None:
        if now - self._repaired_at < REPAIR_SECONDS:
            return
        self._repaired_at, directory = now, self._settings.record_directory
        try:
            if self._store.repair():
                LOG.warning("%s/record.json was missing, damaged or replaced: restored it", directory)
        except OSError as error:
            LOG.error("%s/record.json cannot be restored: %s", directory, error)

    def _write_attributes(self, o: Observation) -> None:
        wanted = {(o.name, name): value for name, value in attributes.of_node(o).items()}
        wanted |= {(name, attributes.DATA_STATUS): attributes.DISCONNECTED for name in attributes.outdated(o)}
        for (node, name), value in wanted.items():
            known = isinstance(self._view, View) and node in self._view.attributes
            if known and self._written.get((node, name)) != value:
                if not self._cluster.set_attribute(node, name, value):
                    return
                self._written[node, name] = value

    def _publish(self, own: Report, now: float) -> None:
        due = self._reports.get(own.name) != own or now - self._published_at > REPEAT_SECONDS
        if due and self._cluster.publish(own):
            self._reports[own.name], self._published_at = own, now

    def _would_delay_failover(self, o: Observation, now: float) -> bool:
        if o.own.postgres is Postgres.STANDBY:
            return now - self._elected_at < QUIET_SECONDS
        # The successor's health endpoint says "primary" only when this node no longer claims that.
        return not o.own.token and now - self._ran_at < QUIET_SECONDS and not o.primary_runs

    def _refusal(self, o: Observation, promotion: Promotion) -> str:
        if o.own.postgres is not Postgres.STANDBY:
            return f"PostgreSQL is {o.own.postgres}"
        if o.own.end != promotion.end:
            promotion.end, promotion.advanced_at = o.own.end, self._clock()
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
            _reply(promotion.client, answer)
            self._promotion = None

    def _step_node(self, node: Node, now: float) -> None:
        name, promotion = self._settings.name, self._promotion
        due = not self._settled or self._refreshing or promotion or now - self._reports_at > IDLE_REPORT_SECONDS
        if due and not (promotion and self._last and election.may_promote(self._last)):
            self._reports, self._reports_at = self._cluster.reports(), now
        if self._leads:
            self._read_view(now)
        leased = self._settings.policy.uses_lease and not self._leads and self._lease.renew()
        others = {one: report for one, report in self._reports.items() if one in self._settings.peers}
        terms = [one.record.config.term for one in others.values() if one.record.config.primary != name]
        if promotion and promotion.term is not None and max(terms, default=0) > promotion.term:
            _reply(promotion.client, "another node has been promoted in the meantime")
            promotion = self._promotion = None
        # A stale view must not let the primary drop a standby that has come back since.
        membership = self._membership if self._clock() - self._view_at < FRESH_VIEW_SECONDS else Membership()
        o = node.act(node.observe(others, membership, now - promotion.began if promotion else None, leased=leased))
        if promotion:
            self._answer_promotion(o, promotion)
        before, self._last = self._last or o, o
        if (before.record.term, before.config.start) != (o.record.term, o.config.start):
            self._elected_at = now
        self._ran_at = now if self._leads else self._ran_at
        self._publish(o.own, now)
        if not self._leads:
            self._read_view(now)
        if self._promotion is None and (self._refreshing or not self._would_delay_failover(o, now)):
            self._write_attributes(o)
        if o.own.token != before.own.token:
            # A start has changed attributes.
            self._view_at = -1e9
        self._note_changes(node, o)

    def _note_changes(self, node: Node, o: Observation) -> None:
        others, standby = o.others, o.own.postgres is Postgres.STANDBY
        streams = bool(node.row and node.row.streaming)
        self._may_vote = standby and len(self._settings.addresses) > 2 and not (streams and o.primary_runs)
        receiver = node.row and (node.row.receiver, node.row.streaming)
        seen = (o.own, others, o.setting, o.proof, receiver, self._membership.members, self._membership.gone)
        self._settled = seen == self._seen and is_settled(o) and (streams or not standby)
        if seen != self._seen:
            self._seen, self._changed_at = seen, self._clock()

    def step(self) -> None:
        """Observe and act once."""
        self._repair_record(self._clock())
        instance = self._store.instance()
        if instance and (self._node is None or self._node.instance != instance):
            if self._node:
                self._node.monitor.close()
            self._node = Node(self._settings, instance, self._run, self._clock)
        try:
            if self._node:
                self._step_node(self._node, self._clock())
        except (PghaError, OSError) as error:
            # For example a full disk. Nothing was done that depends on what failed.
            LOG.error("%s", error)
            time.sleep(LONGEST_PAUSE)
        while self._refreshing:
            _reply(self._refreshing.pop(), requests.OK)

    def accept(self, listener: socket.socket) -> None:
        """Take one request."""
        client, _address = listener.accept()
        client.settimeout(1.0)
        words: list[str] = []
        with contextlib.suppress(OSError):
            words = client.recv(100).decode(errors="replace").split()
        if words[:1] == [requests.PROMOTE] and self._promotion is None:
            term = int(words[1]) if words[1:] and words[1].isdigit() else None
            self._promotion = Promotion(client, term, self._clock(), self._clock())
        elif words == [requests.REFRESH]:
            self._refreshing.append(client)
        else:
            client.close()

    def _shortest_pause(self) -> float:
        """Each poll starts a program, so only a vote that commits wait for is worth a very short pause."""
        if not self._may_vote:
            return SHORTEST_PAUSE
        voting = self._last is not None and self._last.record.follows != self._last.record.term
        return VOTING_PAUSE if voting else WAITING_PAUSE

    def _pause(self) -> float:
        growing = (self._clock() - self._changed_at) / 20
        if self._promotion:
            return min(max(growing, PROMOTING_SECONDS), WAITING_PAUSE)
        return LONGEST_PAUSE if self._settled else min(max(growing, self._shortest_pause()), LONGEST_PAUSE)

    def wait(self, listener: socket.socket, members: Members) -> None:
        """Sleep until the next poll, a request, a membership change, or the exit of the postmaster or WAL receiver."""
        node, watched = self._node, [listener.fileno(), members.fileno()]
        with contextlib.ExitStack() as opened:
            for pid in filter(None, (node.postmaster, node.row.receiver if node.row else None) if node else ()):
                with contextlib.suppress(ProcessLookupError):
                    watched.append(os.pidfd_open(pid))
                    opened.callback(os.close, watched[-1])
            requester = [self._promotion.client.fileno()] if self._promotion else []
            ready = select.select([*watched, *requester], [], [], self._pause())[0]
        if ready:
            self._changed_at, self._settled = self._clock(), False
        if self._promotion and requester[0] in ready:
            LOG.warning("the request to promote was withdrawn")
            self._promotion.client.close()
            self._promotion = None
        if members.fileno() in ready and members.changed(0):
            self._members_changed_at = self._clock()
        if listener.fileno() in ready:
            self.accept(listener)

    def serve(self, settings_file: Path) -> None:
        """Run until the settings change; systemd then starts the service again."""
        self._store.socket.unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(self._store.socket))
            listener.listen()
            members, written = Members(), settings_file.stat().st_mtime_ns
            while self._promotion or settings_file.stat().st_mtime_ns == written:
                keep_alive()
                self.step()
                self.wait(listener, members)


def main(arguments: Sequence[str]) -> int:
    """Run the service, or show the local record and all reports; the exit status is 2 for invalid arguments."""
    logging.basicConfig(format="%(message)s")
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
