# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-agent on a node of a cluster that elects its primary. See docs/adr/more-than-two-nodes.md.

One thread polls PostgreSQL, stores the record and applies it. Another one needs no disk: it composes the heartbeat,
places the VIPs, and kills a primary that must not go on. Starts and clean shutdowns run in a third.
"""

from __future__ import annotations

import math
import signal
import threading
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from ...common.durations import Durations
from ...common.errors import PghaError, one_line
from ...common.runner import Runner, run
from ...common.system.vips import InterfaceVips
from ...ocf.node import Node
from ...postgres.local.processes import ExitWatcher
from ...quorum import decide, ledger
from ...quorum.model import Data, Ledger, Membership, Observation, Postgres, Record, Report, Sender
from ...runtime import reserve, site_state
from ...runtime.journal import ERROR
from ...runtime.loop import Worker
from ...runtime.records import Flag
from .. import state_files
from ..actions.scheduler import RETRY_SECONDS
from ..actions.vips import TrackFiles, VipManager
from ..config import Config
from ..core.decide import RESTART_SECONDS, no_action
from ..core.model import Action, Decision, Role
from ..runtime.events import EventLog
from . import conduct
from .candidacy import Candidacy
from .conduct import View
from .etcd_key import EtcdKey
from .heartbeats import Beat, Heartbeats
from .probes import Probes
from .server import Server
from .standing import Standing, adoption

SHORTEST_PAUSE, LONGEST_PAUSE, WATCH_SECONDS = 0.01, 0.4, 0.1
QUIET_SECONDS = 3.0
"""A stopped primary leaves the election to the others for this long, before it starts as a standby."""
CAUSE_LENGTH = 160


class Agent:
    """The state of the daemon, and its threads.

    :ivar view: the cluster after the last step; None before the first.
    :ivar switchover: the target and the deadline of the operator's request.
    :ivar running: the start or shutdown in progress.
    :ivar ending: the daemon is stopping, perhaps with the host, and starts nothing more.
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
        self._present, self._failures = set[str](), dict[str, str]()
        self._state = self._successor = self._stopping = ""
        self._yielded = self._restarting = self._released = self.ending = False
        self.started_at = self.stepped_at = self._changed_at = clock()
        self._led_at = self._next_job_at = -math.inf
        self.view: View | None = None
        self.switchover: tuple[str, float] | None = None
        self.running: Decision | None = None
        self.decision = no_action("begins", "pgha-agent has just started")

    @property
    def error(self) -> str:
        """Why the agent cannot work; empty if it can."""
        return self._failures.get("step") or self._failures.get("record", "")

    def wake(self) -> None:
        """Take the next step soon, because something has changed."""
        self._changed_at = self.clock()
        self._stepper.wake()

    def announce(self) -> None:
        """Tell the others of a pause before the caller acts on it."""
        self._compose()
        self.wake()

    def _attempt(self, what: str, work: Callable[[], object]) -> bool:
        """Log a failure once, until it changes."""
        try:
            work()
        except (PghaError, OSError) as error:
            if self._failures.get(what) != (text := one_line(error)):
                self.events.log("failed", f"{what} failed: {text}", level=ERROR, alert=True, what=what)
            self._failures[what] = text
            return False
        self._failures.pop(what, None)
        return True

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
            able = self._probes.sound and not (paused or failure or self.error or self.standing.is_out or self.ending)
            stands = conduct.is_eligible(o) and self.key.decides and not self.candidacy.rests(self.clock())
            stands = stands and not self._released
            own = Beat(
                o.own,
                standing.role.value,
                standing.term,
                self._state,
                write=serves and holds and not (failure or self._stopping or self.standing.is_out),
                fit=able and (stands or serves),
                priority=self.config.priority,
                paused=paused,
                failure=failure,
                successor=self._successor,
                yielding=self._yielded and o.own.postgres is Postgres.PRIMARY,
                restarting=self._restarting,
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
        if o.own.postgres is Postgres.PRIMARY and not self._yielded:
            cause = cause or conduct.why_primary_must_stop(
                view, self.clock() - max(self.key.answered_at, self.started_at)
            )
            cause = cause or ("its data is not verified" if self.standing.is_out and o.config.term else "")
        if cause and self._node.postmaster and self.server.processes.includes(self._node.postmaster):
            if cause != self._stopping:
                self._stopping = cause
                self._decided(Decision(Action.STOP, "ailing" if view.own.failure else "cut_off", cause))
                self._compose()
            self.server.processes.signal_all(signal.SIGKILL)
        calm = len(view.fresh) == len(view.silences) and self._probes.sound
        return LONGEST_PAUSE if calm else WATCH_SECONDS

    def _keep_state_file(self) -> float:
        if (o := self._o) and not self.pause.on:
            self._attempt("record", lambda: self.standing.follow(o, self.server))
        return RETRY_SECONDS

    def _decided(self, decision: Decision) -> None:
        self.decision = decision
        self.events.decided(decision, None)

    def _begin(self, decision: Decision, work: Callable[[], object]) -> Decision:
        """Run a start or a shutdown in the background, unless one is running or has just ended."""

        def job() -> None:
            began = self.clock()
            try:
                if self._attempt(decision.action.value, work):
                    milliseconds = round((self.clock() - began) * 1000)
                    self.events.log(
                        "done", decision.action.value, action=decision.action.value, milliseconds=milliseconds
                    )
                else:
                    self._next_job_at = self.clock() + RETRY_SECONDS
            finally:
                self.running = None
                self.wake()

        if self.running is None and self.clock() >= self._next_job_at:
            self.running = decision
            threading.Thread(target=job, name=decision.action.value, daemon=True).start()
        return self.running or decision

    def _may_start(self) -> bool:
        forbidden = self.standing.is_out or self.pause.on or self.ending
        return not (forbidden or site_state.read().phase.forbids_start)

    def _starts_in_place(self, o: Observation, now: float) -> bool:
        """Return whether this stopped node is to start as the primary, in its own term.

        That is so after the operator's order, on a single node, and after a crash with a subscription, which may have
        confirmed rows that no standby has (docs/adr/subscriptions.md).
        """
        processes, standing = self.server.processes, self.standing.record
        if o.own.postgres is not Postgres.STOPPED or not self._may_start() or o.record.data is not Data.COMPLETE:
            return False
        if not decide.may_be_primary(o.record, o.name) or ledger.term_has_ended(o) or processes.is_standby():
            return False
        crashed = standing.boot == self._boot and now - self._led_at < RESTART_SECONDS and not self._stopping
        subscribes = crashed and Path(self.server.settings.subscribes_file).exists() and processes.has_pid_file()
        return conduct.is_ordered(o) or len(o.policy.nodes) == 1 or subscribes

    def _when_stopped(self, view: View, now: float) -> Decision:
        o, server = view.o, self.server
        if self.standing.is_out or not decide.may_run(o):
            return no_action("out", "the data on this node is not a verified copy of the primary")
        if self._restarting:
            start = Decision(Action.START_PRIMARY, "own_reign", "this node holds the term")
        elif now - self._led_at < QUIET_SECONDS and not o.primary_runs and conduct.successors(view):
            return no_action("offering", "PostgreSQL is stopped; waiting for another node to take over")
        else:
            start = Decision(Action.START_STANDBY, "standby_down", "PostgreSQL is not running")
        if not self._may_start():
            return no_action("held", "PostgreSQL must not be started on this node now")
        primary = start.action is Action.START_PRIMARY
        return self._begin(start, lambda: server.start(as_primary=primary, may_start=self._may_start))

    def _hand_over(self, target: str) -> None:
        def proceed() -> None:
            view = self.view
            if view is None or self.switchover is None or self.pause.on:
                raise PghaError("The switchover was cancelled.")
            if blocker := conduct.switchover_blocker(view, target):
                raise PghaError(f"Nothing was stopped: {blocker}.")
            self._successor = target
            self._compose()

        def yielded() -> None:
            self._yielded = True
            self._compose()

        try:
            self.server.hand_over(target, proceed, yielded)
        except PghaError:
            self.switchover, self._successor = None, ""
            raise

    def _when_primary(self, view: View, now: float) -> Decision:
        o, better = view.o, [beat for beat in conduct.successors(view) if beat.reach]
        unreached = self._durations.track("unreached", view.own.reach is False and bool(better), now)
        if self.switchover is None and unreached > self.config.timing.client_network_timeout:
            self.events.log("asked", "clients cannot reach this node", alert=True, wanted="switchover")
            self.switchover = better[0].report.name, now + RESTART_SECONDS
        if self.switchover and self.running is None:
            target = self.switchover[0]
            if blocker := conduct.switchover_blocker(view, target):
                return no_action("cannot_hand", blocker)
            offer = Decision(Action.OFFER, "switchover", f"handing over to {target}")
            return self._begin(offer, lambda: self._hand_over(target))
        if self._stopping:
            return self.decision
        if self.running:
            return self.running
        if not o.record.enforced.waits:
            return no_action("alone", "running without a synchronous standby: only this node has the latest commits")
        return no_action("leading", f"commits wait for {o.record.enforced.setting}")

    def _when_standby(self, view: View) -> Decision:
        o, own, server = view.o, view.own, self.server
        if not decide.may_run(o):
            stop = Decision(Action.STOP, "diverged", "this node may have WAL that the primary lacks")
            return self._begin(stop, server.stop_standby)
        if o.own.candidate and o.config.primary == o.name and o.config.term == o.record.term:
            return Decision(Action.PROMOTE, "elected", f"this node has won term {o.config.term}")
        if o.own.candidate:
            return Decision(Action.CLAIM, "candidate", f"{own.misses}: asking for votes in term {o.record.term}")
        if decide.is_bound_by_vote(o):
            return no_action("voted", f"voted for {o.record.vote} in term {o.record.term}")
        if not own.misses:
            return no_action("following", f"{o.config.primary or 'no node'} is the primary")
        if rival := self.candidacy.rival:
            return no_action("gives_way", f"{own.misses}: leaving the election to {rival}")
        if self.key.problem:
            return no_action("no_etcd", f"{own.misses}, and etcd cannot decide. {self.key.problem}")
        if conduct.could_win(view):
            return Decision(Action.CLAIM, "claiming", f"{own.misses}: claiming the next term in etcd")
        return no_action("no_majority", f"{own.misses}, but this node could not win an election now")

    def _observe(self, current: Ledger | None, now: float) -> Observation:
        fresh = self.heartbeats.fresh()
        # A primary that has given up counts as gone, so that the others measure their WAL.
        reports = {name: beat.report for name, beat in fresh.items() if not (beat.failure or beat.yielding)}
        o = self._node.observe(
            reports, Membership(frozenset({*fresh, self.config.name})), self.candidacy.seconds(now), leased=True
        )
        if site_state.read().phase.unmanaged and o.own.postgres is not Postgres.STOPPED:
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

    def _note_role(self, o: Observation, now: float) -> None:
        before = self._o or o
        if o.own.postgres is Postgres.PRIMARY and self._state != "starting":
            self._led_at = now
        if o.own.token and o.own.token != before.own.token:
            self._stopping, self._yielded = "", False
        if o.config.start and (o.config.term, o.config.start) != (before.config.term, before.config.start):
            self.switchover, self._successor = None, ""
            self._recorder.wake()
        if self.switchover and now > self.switchover[1]:
            self.events.log("given_up", "switchover aborted: it timed out", alert=True, wanted="switchover")
            self.switchover = None
        self._restarting = self._starts_in_place(o, now)

    def _step(self) -> None:
        reading, now = self.key.reading, self.clock()
        current = reading.ledger if reading else None
        # While it hands over to another site, the primary may stop minutes before a standby does.
        paused, self._released = self.pause.on, site_state.read().phase.forbids_start
        if paused or self._released:
            self.candidacy.end()
        if not paused:
            self.server.remove_lock_if_clean()
        self.candidacy.begins(current, now)
        o = self._observe(current, now)
        if not paused:
            if o.own.candidate:
                reserve.release(Path(self.config.state_directory))
            o = self._node.act(o, self._next_record(o))
        self._note_role(o, now)
        self._o = o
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
        if o.own.postgres is Postgres.PRIMARY:
            self._decided(self._when_primary(view, now))
        elif o.own.postgres is Postgres.STANDBY:
            self._decided(self._when_standby(view))
        elif o.own.postgres is Postgres.STOPPED:
            self._decided(self._when_stopped(view, now))
        else:
            self._decided(
                no_action("unmanaged", "PostgreSQL belongs to a standby cluster, or runs in single-user mode")
            )

    def step(self) -> float:
        """Observe and act once, and return the seconds until the next time. They grow while nothing changes."""
        if not self._attempt("step", self._step):
            return RETRY_SECONDS
        self.stepped_at, node, o = self.clock(), self._node, self._o
        receiver = node.row.receiver if node.row else None
        for exits, pid in zip(self._exits, (node.postmaster, receiver), strict=True):
            exits.follow(pid)
        seen = o and (o.own, o.setting, o.proof, receiver, self._own.streaming, self._state, self.decision.reason)
        if seen != self._seen:
            self._seen, self._changed_at = seen, self.stepped_at
        return min(max((self.stepped_at - self._changed_at) / 8, SHORTEST_PAUSE), LONGEST_PAUSE)
