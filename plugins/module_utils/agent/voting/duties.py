# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts, stops and hands over the local PostgreSQL as the election requires, and says what the node is doing."""

from __future__ import annotations

import math
import threading
from collections.abc import Callable
from pathlib import Path

from ...common.durations import Durations
from ...common.errors import PghaError, one_line
from ...quorum import decide, ledger
from ...quorum.model import Data, Observation, Postgres
from ...runtime import site_state
from ...runtime.journal import ERROR
from ...runtime.records import Flag
from ..actions.scheduler import RETRY_SECONDS, STARTS
from ..config import Config
from ..core.decide import RESTART_SECONDS, no_action
from ..core.model import Action, Decision
from ..runtime.events import EventLog
from . import conduct
from .conduct import View
from .server import Server
from .standing import Standing

QUIET_SECONDS = 3.0
"""A stopped primary leaves the election to the others for this long, before it starts as a standby."""
OFFERING = no_action("offering", "PostgreSQL is stopped; waiting for another node to take over")


class Duties:
    """One start or shutdown runs at a time, in a thread of its own.

    :param changed: called when the other nodes must hear of a change.
    :ivar switchover: the target and the deadline of the operator's request.
    :ivar running: the start or shutdown in progress.
    :ivar stopping: why this run of PostgreSQL is being killed.
    :ivar ending: the daemon is stopping, perhaps with the host, and starts nothing more.
    :ivar failures: the last error of each kind of work that still fails.
    """

    def __init__(
        self,
        config: Config,
        server: Server,
        standing: Standing,
        *,
        pause: Flag,
        events: EventLog,
        changed: Callable[[], None],
        clock: Callable[[], float],
    ) -> None:
        self._config, self._server, self._standing, self._pause = config, server, standing, pause
        self._events, self._changed, self._clock = events, changed, clock
        self._durations, self._led_at, self._next_job_at = Durations(), -math.inf, -math.inf
        self._view: View | None = None
        self.switchover: tuple[str, float] | None = None
        self.running: Decision | None = None
        self.stopping: Decision | None = None
        self.successor, self.failures = "", dict[str, str]()
        self.yielded = self.restarting = self.ending = False

    def attempt(self, what: str, work: Callable[[], object]) -> bool:
        """Log a failure once, until it changes."""
        try:
            work()
        except (PghaError, OSError) as error:
            if self.failures.get(what) != (text := one_line(error)):
                self._events.log("failed", f"{what} failed: {text}", level=ERROR, alert=True, what=what)
            self.failures[what] = text
            return False
        self.failures.pop(what, None)
        return True

    def _begin(self, decision: Decision, work: Callable[[], object]) -> Decision:
        """Run a start or a shutdown in the background, unless one is running or has just ended."""

        def job() -> None:
            began = self._clock()
            try:
                if self.attempt(decision.action.value, work):
                    milliseconds = round((self._clock() - began) * 1000)
                    self._events.log(
                        "done", decision.action.value, action=decision.action.value, milliseconds=milliseconds
                    )
                else:
                    self._next_job_at = self._clock() + RETRY_SECONDS
            finally:
                self.running = None
                self._changed()

        if self.running is None and self._clock() >= self._next_job_at:
            self.running = decision
            threading.Thread(target=job, name=decision.action.value, daemon=True).start()
        return self.running or decision

    @property
    def starts(self) -> bool:
        """Whether PostgreSQL is being started."""
        return (job := self.running) is not None and job.action in STARTS

    def _may_start(self) -> bool:
        forbidden = self._standing.is_out or self._pause.on or self.ending
        return not (forbidden or site_state.read().phase.forbids_start)

    def _starts_in_place(self, o: Observation, now: float) -> bool:
        """Return whether this stopped node is to start as the primary, in its own term.

        That is so after the operator's order, on a single node, and after a crash with a subscription, which may have
        confirmed rows that no standby has (docs/adr/subscriptions.md).
        """
        processes, standing = self._server.processes, self._standing.record
        if o.own.postgres is not Postgres.STOPPED or not self._may_start() or o.record.data is not Data.COMPLETE:
            return False
        if not decide.may_be_primary(o.record, o.name) or ledger.term_has_ended(o) or processes.is_standby():
            return False
        crashed = standing.boot == self._standing.boot and now - self._led_at < RESTART_SECONDS and not self.stopping
        subscribes = crashed and Path(self._server.settings.subscribes_file).exists() and processes.has_pid_file()
        return conduct.is_ordered(o) or len(o.policy.nodes) == 1 or subscribes

    def _when_stopped(self, view: View, now: float) -> Decision:
        o, server = view.o, self._server
        if self._standing.is_out or not decide.may_run(o):
            return no_action("out", "the data on this node is not a verified copy of the primary")
        if self.restarting:
            start = Decision(Action.START_PRIMARY, "own_reign", "this node holds the term")
        elif now - self._led_at < QUIET_SECONDS and not o.primary_runs and conduct.successors(view):
            return OFFERING
        else:
            start = Decision(Action.START_STANDBY, "standby_down", "PostgreSQL is not running")
        if not self._may_start():
            return no_action("held", "PostgreSQL must not be started on this node now")
        primary = start.action is Action.START_PRIMARY

        def may_start() -> bool:
            # The operator may have begun a term since the observation.
            return self._may_start() and server.store.record().config.term == o.config.term

        return self._begin(start, lambda: server.start(as_primary=primary, may_start=may_start))

    def _hand_over(self, target: str) -> None:
        def proceed() -> None:
            view = self._view
            if view is None or self.switchover is None or self._pause.on:
                raise PghaError("The switchover was cancelled.")
            if blocker := conduct.switchover_blocker(view, target):
                raise PghaError(f"Nothing was stopped: {blocker}.")
            self.successor = target
            self._changed()

        def yielded() -> None:
            self.yielded = True
            self._changed()

        try:
            self._server.hand_over(target, proceed, yielded)
        except PghaError:
            self.switchover, self.successor = None, ""
            raise

    def _when_primary(self, view: View, now: float) -> Decision:
        if self.yielded:
            # The shutdown may have ended since the poll.
            return self.running or OFFERING
        o, better = view.o, [beat for beat in conduct.successors(view) if beat.reach]
        unreached = self._durations.track("unreached", view.own.reach is False and bool(better), now)
        if self.switchover is None and unreached > self._config.timing.client_network_timeout:
            self._events.log("asked", "clients cannot reach this node", alert=True, wanted="switchover")
            self.switchover = better[0].report.name, now + RESTART_SECONDS
        if self.switchover and self.running is None:
            target = self.switchover[0]
            if blocker := conduct.switchover_blocker(view, target):
                return no_action("cannot_hand", blocker)
            offer = Decision(Action.OFFER, "switchover", f"handing over to {target}")
            return self._begin(offer, lambda: self._hand_over(target))
        if self.stopping:
            return self.stopping
        if self.running:
            return self.running
        if not o.record.enforced.waits:
            return no_action("alone", "running without a synchronous standby: only this node has the latest commits")
        return no_action("leading", f"commits wait for {o.record.enforced.setting}")

    def _when_standby(self, view: View, rival: str, problem: str) -> Decision:
        o, own, server = view.o, view.own, self._server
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
        if rival:
            return no_action("gives_way", f"{own.misses}: leaving the election to {rival}")
        if problem:
            return no_action("no_etcd", f"{own.misses}, and etcd cannot decide. {problem}")
        if conduct.could_win(view):
            return Decision(Action.CLAIM, "claiming", f"{own.misses}: claiming the next term in etcd")
        return no_action("no_majority", f"{own.misses}, but this node could not win an election now")

    def observed(self, o: Observation, before: Observation, now: float, *, starting: bool) -> None:
        """Take a poll into account, before the heartbeat is composed from it.

        :param starting: PostgreSQL accepts no connections yet.
        """
        if o.own.postgres is Postgres.PRIMARY and not starting:
            self._led_at = now
        if o.own.token and o.own.token != before.own.token:
            self.stopping, self.yielded = None, False
        if o.config.start and (o.config.term, o.config.start) != (before.config.term, before.config.start):
            self.switchover, self.successor = None, ""
        if self.switchover and now > self.switchover[1]:
            self._events.log("given_up", "switchover aborted: it timed out", alert=True, wanted="switchover")
            self.switchover = None
        self.restarting = self._starts_in_place(o, now)

    def perform(self, view: View, now: float, *, rival: str, problem: str) -> Decision:
        """Begin what is due, and return what this node is doing.

        :param rival: the node to which it leaves an election.
        :param problem: why etcd cannot decide.
        """
        self._view, postgres = view, view.o.own.postgres
        if postgres is Postgres.PRIMARY:
            return self._when_primary(view, now)
        if postgres is Postgres.STANDBY:
            return self._when_standby(view, rival, problem)
        if postgres is Postgres.STOPPED:
            return self._when_stopped(view, now)
        return no_action("unmanaged", "PostgreSQL belongs to a standby cluster, or runs in single-user mode")
