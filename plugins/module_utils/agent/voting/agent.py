# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-agent on a node of a cluster that elects its primary. See docs/adr/more-than-two-nodes.md.

One thread polls PostgreSQL, stores the record and applies it. Another one needs no disk: it composes the heartbeat,
places the VIPs, and kills a primary that must not go on. :mod:`.duties` runs starts and clean shutdowns in a third.
"""

from __future__ import annotations

import signal
import threading
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from ...common.durations import Durations
from ...common.errors import PghaError
from ...common.runner import Runner, run
from ...common.system.vips import InterfaceVips
from ...ocf.node import Node
from ...postgres.local.processes import ExitWatcher
from ...quorum import decide
from ...quorum.model import Data, Ledger, Membership, Observation, Postgres, Record, Report, Sender
from ...runtime import reserve, site_state
from ...runtime.loop import Worker
from ...runtime.records import Flag
from .. import state_files
from ..actions.scheduler import RETRY_SECONDS
from ..actions.vips import TrackFiles, VipManager
from ..config import Config
from ..core.decide import no_action
from ..core.engine import CAUSE_LENGTH
from ..core.model import Action, Decision, Role
from ..runtime.events import EventLog
from . import conduct
from .candidacy import Candidacy
from .conduct import View
from .duties import Duties
from .etcd_key import EtcdKey
from .heartbeats import Beat, Heartbeats
from .probes import Probes
from .server import Server
from .standing import Standing, adoption

SHORTEST_PAUSE, LONGEST_PAUSE, WATCH_SECONDS = 0.01, 0.4, 0.1


class Agent:
    """The state of the daemon, and its threads.

    :ivar view: the cluster after the last step; None before the first.
    """

    def __init__(
        self, config: Config, events: EventLog, runner: Runner = run, clock: Callable[[], float] = time.monotonic
    ) -> None:
        if config.etcd is None:
            raise PghaError("An election needs etcd.")
        self.config, self.events, self.clock = config, events, clock
        state, self._boot = Path(config.state_directory), state_files.boot_id(Path(config.run_directory))
        self.standing, self.pause = Standing(config, self._boot), Flag(state, "paused")
        self.server = Server(config, self._boot, runner)
        self.standing.prepare(self.server)
        self._node = Node(
            self.server.settings, self.server.instance, runner, clock, (self.server.store, self.server.files)
        )
        self._exits = ExitWatcher(), ExitWatcher()
        self._stepper = Worker("step", self.step, lambda: [one for exits in self._exits for one in exits.handles()])
        self._watcher, self._recorder = Worker("watch", self.watch), Worker("state file", self._keep_state_file)
        self.heartbeats = Heartbeats(config, state_files.next_session(state), self.wake, clock)
        self.key = EtcdKey(config.etcd, config.secret.encode(), state / "ledger.json", self.wake, clock)
        self._probes = Probes(
            config, self._node, self.server, silences=self.heartbeats.silences, runner=runner, clock=clock
        )
        addresses = InterfaceVips(config.addresses, config.client_interface_address, runner)
        self._vips = VipManager(TrackFiles(config.run_directory), addresses, lambda text: events.log("addresses", text))
        self.workers = [self._stepper, self._watcher, self._recorder, self.heartbeats.worker, self.key.worker]
        self.workers += self._probes.workers
        self.candidacy, self._durations, self._lock = Candidacy(), Durations(), threading.RLock()
        self._o: Observation | None = None
        self._own = Beat(Report(config.name, Record(), Postgres.STOPPED), reads="read" in addresses.held())
        self._seen: object = None
        self._present, self._state, self._phase = set[str](), "", site_state.Phase.MANAGED
        self.started_at = self.stepped_at = self._changed_at = clock()
        self.duties = Duties(
            config, self.server, self.standing, pause=self.pause, events=events, changed=self.announce, clock=clock
        )
        self.view: View | None = None
        self.decision = no_action("begins", "pgha-agent has just started")

    @property
    def error(self) -> str:
        """Why the agent cannot work; empty if it can."""
        return self.duties.failures.get("step") or self.duties.failures.get("record", "")

    def wake(self) -> None:
        """Take the next step soon, because something has changed."""
        self._changed_at = self.clock()
        self._stepper.wake()

    def announce(self) -> None:
        """Tell the others of a change, such as a pause, before the caller acts on it."""
        self._compose()
        self.wake()

    def _compose(self) -> View | None:
        """Derive the heartbeat from the last step and the latest probes, send it, and place the VIPs."""
        with self._lock:
            if (o := self._o) is None:
                return None
            fresh, standing, paused = self.heartbeats.fresh(), self.standing.seen_with(o), self.pause.on
            failure = self._probes.failure(o, fresh)[:CAUSE_LENGTH] if not paused else ""
            running = o.own.postgres in (Postgres.PRIMARY, Postgres.STANDBY)
            failure = failure or (self._own.failure if running and o.own.token == self._own.report.token else "")
            holds = decide.may_be_primary(o.record, o.name) if o.config.term else standing.role is Role.PRIMARY
            serves = self._state in ("primary", "unknown") and o.own.postgres is Postgres.PRIMARY
            able = self._probes.sound and not (
                paused or failure or self.error or self.standing.is_out or self.duties.ending
            )
            stands = conduct.is_eligible(o) and self.key.decides and not self.candidacy.rests(self.clock())
            stands = stands and not self._phase.forbids_start
            own = Beat(
                o.own,
                standing.role.value,
                standing.term,
                "starting" if self._state == "stopped" and self.duties.starts else self._state,
                write=serves and holds and not (failure or self.duties.stopping or self.standing.is_out),
                fit=able and (stands or serves),
                priority=self.config.priority,
                paused=paused,
                failure=failure,
                successor=self.duties.successor,
                yielding=self.duties.yielded and o.own.postgres is Postgres.PRIMARY,
                restarting=self.duties.restarting,
                streaming=bool((row := self._node.row) and row.streaming),
                reads=self._own.reads,
                reach=self._probes.reach,
                received=row.flushed if row else 0,
            )
            view = View(o, own, self.heartbeats.last(), fresh, self.heartbeats.silences(), self.config.timing)
            leader = fresh.get(o.config.primary)
            contact = self._probes.contact(o, probing=not (paused or (leader and leader.paused)))
            reads = conduct.serves_reads(view) if o.config.term else own.reads
            own = replace(own, misses=conduct.why_primary_is_lost(view, contact), reads=reads)
            if own.misses != self._own.misses or own.failure != self._own.failure:
                self.wake()
            self._own, self.view = own, (view := replace(view, own=own))
            self.heartbeats.say(own)
            self._place_vips(view)
            return view

    def _place_vips(self, view: View) -> None:
        """The primary of a pair, and its standby, keep their VIPs until the first term of the election has begun."""
        if view.o.config.term or self.standing.is_out:
            self._vips.place(*conduct.vips(view))
        # A former primary has the VIPs from when it resumes until it has noticed the failover.
        present = {name for name, beat in view.fresh.items() if beat.report.postgres is not Postgres.PRIMARY}
        if present - self._present and (view.own.write or view.own.reads):
            self._vips.announce()
        self._present = present

    def watch(self) -> float:
        """Kill a PostgreSQL that is sick, or a primary that is cut off, even while the step hangs on the disk."""
        if (view := self._compose()) is None or view.own.paused:
            return LONGEST_PAUSE
        o, cause = view.o, view.own.failure
        if o.own.postgres is Postgres.PRIMARY and not self.duties.yielded:
            cause = cause or conduct.why_primary_must_stop(
                view, self.clock() - max(self.key.answered_at, self.started_at)
            )
            cause = cause or ("its data is not verified" if self.standing.is_out and o.config.term else "")
        if cause and self._node.postmaster and self.server.processes.includes(self._node.postmaster):
            stop = Decision(Action.STOP, "ailing" if view.own.failure else "cut_off", cause)
            if stop != self.duties.stopping:
                self.duties.stopping = stop
                self._decided(stop)
                self._compose()
            self.server.processes.signal_all(signal.SIGKILL)
        calm = len(view.fresh) == len(view.silences) and self._probes.sound
        return LONGEST_PAUSE if calm else WATCH_SECONDS

    def _keep_state_file(self) -> float:
        if (o := self._o) and not self.pause.on:
            self.duties.attempt("record", lambda: self.standing.follow(o, self.server))
        return RETRY_SECONDS

    def _decided(self, decision: Decision) -> None:
        self.decision = decision
        self.events.decided(decision, None)

    def _observe(self, current: Ledger | None, now: float) -> Observation:
        fresh = self.heartbeats.fresh()
        # A primary that has given up counts as gone, so that the others measure their WAL.
        reports = {name: beat.report for name, beat in fresh.items() if not (beat.failure or beat.yielding)}
        o = self._node.observe(
            reports, Membership(frozenset({*fresh, self.config.name})), self.candidacy.seconds(now), leased=True
        )
        if self._phase.unmanaged and o.own.postgres is not Postgres.STOPPED:
            o = replace(o, own=replace(o.own, postgres=Postgres.UNMANAGED))
        self._probes.polled(o)
        status, row = self.server.processes.status(), self._node.row
        if o.own.postgres is Postgres.STOPPED or (row and o.own.postgres is not Postgres.UNMANAGED):
            self._state = o.own.postgres.value
        else:
            self._state = "unknown" if status == "ready" and o.own.postgres is not Postgres.UNMANAGED else "starting"
        return replace(o, ledger=current, senders={**o.senders, **self._without_vote(o, fresh, now)})

    def _without_vote(self, o: Observation, fresh: dict[str, Beat], now: float) -> dict[str, Sender]:
        """A standby whose agent is silent or paused would block a failover, so it counts as stalled."""
        absent = {
            name: self._durations.track(f"absent {name}", name not in fresh or fresh[name].paused, now)
            for name in self.server.settings.peers
        }
        limit = 2 * self.config.timing.sync_standby_timeout
        late = [name for name in o.senders if absent[name] > limit]
        # The last one that streams still confirms commits.
        others = any(sender.flushed is not None for name, sender in o.senders.items() if name not in late)
        return {name: Sender(stalled_for=absent[name]) for name in late if others}

    def _next_record(self, o: Observation) -> Record:
        standing = self.standing.record
        if not o.config.term and self.view and (first := adoption(replace(self.view, o=o), standing, self._boot)):
            self.server.files.mark(self.server.instance.lock)
            return first
        record = decide.advance(o)
        # etcd may still have the key from before this cluster was a pair, which went on in the key's term.
        oldest = standing.term + 1 if o.record.data is Data.REBUILT else standing.term
        return o.record if not o.config.term and record.config.term < oldest else record

    def _step(self) -> None:
        reading, now = self.key.reading, self.clock()
        current = reading.ledger if reading else None
        # While it hands over to another site, the primary may stop minutes before a standby does.
        paused, self._phase = self.pause.on, site_state.read().phase
        if paused or self._phase.forbids_start:
            self.candidacy.end()
        # A start as the primary creates the lock while the data still looks shut down.
        if not (paused or self.duties.starts):
            self.server.remove_lock_if_clean()
        self.candidacy.begins(current, now)
        o = self._observe(current, now)
        if not paused:
            if o.own.candidate:
                reserve.release(Path(self.config.state_directory))
            o = self._node.act(o, self._next_record(o))
        before = self._o or o
        self.duties.observed(o, before, now, starting=self._state == "starting")
        self._o = o
        if (o.config.term, o.config.start) != (before.config.term, before.config.start):
            self._recorder.wake()
        if (view := self._compose()) is None:
            return
        if paused:
            self.key.ask(reading, None, urgent=False)
            self._decided(no_action("paused", "pgha-agent is paused: run pgha resume"))
            return
        replayed = row.position if (row := self._node.row) else 0
        wanted = self.candidacy.request(view, replayed, now) or (
            self.candidacy.registration(view, now) if reading else None
        )
        self.key.ask(
            reading, wanted, urgent=bool(view.own.misses) or current is None or len(view.fresh) < len(view.silences)
        )
        self._decided(self.duties.perform(view, now, rival=self.candidacy.rival, problem=self.key.problem))

    def step(self) -> float:
        """Observe and act once, and return the seconds until the next time. They grow while nothing changes."""
        if not self.duties.attempt("step", self._step):
            return RETRY_SECONDS
        self.stepped_at, node, o = self.clock(), self._node, self._o
        receiver = node.row.receiver if node.row else None
        for exits, pid in zip(self._exits, (node.postmaster, receiver), strict=True):
            exits.follow(pid)
        seen = o and (o.own, o.setting, o.proof, receiver, self._own.streaming, self._state, self.decision.reason)
        if seen != self._seen:
            self._seen, self._changed_at = seen, self.stepped_at
        return min(max((self.stepped_at - self._changed_at) / 8, SHORTEST_PAUSE), LONGEST_PAUSE)
