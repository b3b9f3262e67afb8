# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-observer: publishes the state of the node, reports events, and starts the automatic rejoin.

It makes no failover decision. Workers do all I/O: they poll rarely, wake on a change, and poll more often for a while
after one. The loop only combines their results and writes to ``/run``, so a hanging source or disk stops no alert.
"""

from __future__ import annotations

import contextlib
import json
import math
import time
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Protocol

from ..backup import health as backup_health
from ..common.errors import PghaError
from ..common.runner import Runner, run
from ..common.settings_file import known_fields
from ..common.timeouts import hang_seconds
from ..common.unknown import Unknown
from ..model.backups import BackupState
from ..model.site import SiteView
from ..model.vitals import Vitals
from ..postgres.gateway import Session
from ..runtime import records, reserve
from ..runtime.inotify import DirectoryWatch
from ..runtime.journal import configure_logging
from ..runtime.loop import ErrorLog, Loop, Worker
from ..runtime.sd_notify import keep_alive
from . import alerts, repairs, slots
from .config import RUN_DIRECTORY, STATE_DIRECTORY, NodeConfig, load
from .managers.base import Manager, manager_of, shut_down
from .monitoring import events
from .monitoring.detector import Detector, Memory
from .rehearsal.run import LOW_LIMITS, Rehearsal
from .rehearsal.watch import RehearsalWatch
from .rejoin import plan
from .rejoin.ledger import LedgerFile
from .senders import SenderRoom
from .state import site_view, snapshot, vitals
from .state.ailments import Ailments
from .state.replay import ReplayRate
from .state.service import UNITS, PostgresProbe, UnitProbe
from .state.snapshot import (
    PRIMARY,
    STANDBY,
    STARTING,
    STOPPED,
    UNRESPONSIVE,
    ManagerView,
    RejoinView,
    ServiceView,
    Snapshot,
)
from .state.verdict import with_verdict
from .subscriber import Subscriber

LOG = alerts.LOG
TICK_SECONDS, POLL_SECONDS, CHORE_SECONDS = 0.15, 1.0, 5.0
UNSETTLED_SECONDS = 20.0
"""For how long after a change both sources are polled more often."""
LAUNCH_SECONDS, RESTART_SECONDS = 3.0, 60.0
REJOIN_UNIT = "pgha-rejoin.service"
CATCH_UP_UNIT = "pgha-catch-up.service"
CATCH_UP_SECONDS = 10.0
"""How long a standby does not stream before each start of that unit."""


class Service(Protocol):
    """PostgreSQL, or the systemd service that replaces it."""

    def hint(self) -> object: ...

    def read(self, nodes: list[str]) -> ServiceView: ...


@dataclass(eq=False)
class Poll:
    """When the last finished poll of a source began, when the last answered one did, and its last hint.

    :ivar unanswered: a poll is in progress, or the last one has failed.
    """

    asked: float = float("-inf")
    answered: float = float("-inf")
    hint: object = None
    unanswered: bool = False

    def hinted(self, hint: object) -> bool:
        """Return whether the hint has changed."""
        before, self.hint = self.hint, hint
        return hint != before


def load_memory(path: Path) -> Memory:
    """Read what was reported before a restart."""
    stored = records.read_object(path)
    return Memory() if isinstance(stored, Unknown) else Memory(**known_fields(Memory, stored))


class Observer:
    """The loop and its workers. A result is immutable, and only its worker replaces it."""

    def __init__(
        self,
        config: NodeConfig,
        manager: Manager,
        service: Service,
        dispatcher: alerts.Dispatcher,
        *,
        run_directory: Path = RUN_DIRECTORY,
        state_directory: Path = STATE_DIRECTORY,
        runner: Runner = run,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._config, self._manager, self._service, self._dispatcher = config, manager, service, dispatcher
        self._run_directory, self._state_directory, self._runner = run_directory, state_directory, runner
        self._clock, self._spool = clock, run_directory / "spool"
        self._ledger = LedgerFile(state_directory)
        self._detector = Detector(load_memory(state_directory / "observer.json"))
        self._memory = self._saved = json.dumps(vars(self._detector.memory))
        self._of_manager, self._of_service, self._of_chores = Poll(), Poll(), Poll()
        self._view, self._situation, self._seen = ManagerView(), plan.Situation(), ServiceView()
        self._changed_at = self._reshaped_at = self._stepped_at = self._resumed_at = self._responded_at = clock()
        # A lock may keep this process out from its start.
        before = snapshot.read(clock(), run_directory / "state.json")
        self._last_role, self._last_lag = "", before.routed_lag_bytes if before else None
        self._launched_at = -math.inf
        self._logged = ErrorLog(LOG)
        self._was_primary = self._stopping = False
        self._state: Snapshot | None = None
        self._backup: BackupState | None = None
        self._stalled_since: float | None = None
        self._watch = vitals.Watch(config, clock)
        self.ailments = Ailments(config, lambda: self._seen.state in (PRIMARY, STANDBY), run_directory)
        self.rehearsal = RehearsalWatch(
            config, Rehearsal(config, runner), lambda: [self._view.primary, *self._view.candidates], clock
        )
        self._replay, self._restarted_at = ReplayRate(), -math.inf
        self._ailment_events = vitals.ProblemEvents(config.name)
        self._remedies: deque[events.Event] = deque()
        self._senders = SenderRoom(config)
        self._site: dict[str, Any] = {}
        self._idle = False
        # Queues, because each of these values may be an event.
        self._rejoins = deque([RejoinView()])
        self._fencings: deque[tuple[str, str, str]] = deque()
        self._unsent: deque[dict[str, Any]] = deque(maxlen=events.KEPT)
        self._unrecorded: deque[dict[str, Any]] = deque(maxlen=events.KEPT)
        self._service_files = DirectoryWatch([UNITS if config.unit else config.instance.data])
        self._manager_files = DirectoryWatch([self._spool, *manager.directories])
        self._subscriber = Subscriber(config, run_directory, self._wake_service)
        self.loop = Loop()
        self.workers = {
            "service": Worker("service", self._poll_service, self._service_events),
            "manager": Worker("manager", self._poll_manager, lambda: self._manager_files.descriptors),
            "chores": Worker("chores", self._do_chores),
            "alerts": Worker("alerts", self._send),
            "records": Worker("records", self._store),
            "subscriptions": Worker("subscriptions", self._subscriber.watch),
        }

    def _wake_service(self) -> None:
        self.workers["service"].wake()

    @property
    def _unsettled(self) -> bool:
        return self._clock() - self._changed_at < UNSETTLED_SECONDS

    def _service_events(self) -> list[int]:
        """PostgreSQL closes the connection at a shutdown or a crash."""
        session = self._service.link.session if isinstance(self._service, PostgresProbe) else None
        return [*self._service_files.descriptors, *([session.fileno()] if isinstance(session, Session) else [])]

    def _poll_service(self) -> float:
        poll, seen, began = self._of_service, self._seen, self._clock()
        poll.unanswered = True
        self._service_files.renew()
        if poll.hinted(self._service.hint()):
            self._changed_at = began
        seen = seen if seen.state in (PRIMARY, STANDBY) else ServiceView(UNRESPONSIVE)
        with self._logged("PostgreSQL"):
            seen, poll.answered, poll.unanswered = self._service.read(list(self._view.members)), began, False
        failed = self._service if poll.unanswered and isinstance(self._service, PostgresProbe) else None
        self._last_role = failed.role if failed else seen.state
        self._last_lag = self._last_lag if poll.unanswered else seen.lag_bytes
        if not poll.unanswered or (failed and failed.kept_out):
            self._responded_at = began
        if reshaped := _shape(seen) != _shape(self._seen):
            self._changed_at = self._reshaped_at = self._clock()
        new_second, self._seen, poll.asked = began // POLL_SECONDS != poll.asked // POLL_SECONDS, seen, began
        if reshaped:
            self.workers["manager"].wake()
        self.loop.wake()
        if reshaped or new_second or self._subscriber.due:
            self._maintain(answers=not poll.unanswered and seen.state in (PRIMARY, STANDBY))
        return TICK_SECONDS if self._unsettled else POLL_SECONDS

    def _maintain(self, *, answers: bool) -> None:
        """Do the other work that needs the connection to PostgreSQL."""
        probe = self._service if answers and isinstance(self._service, PostgresProbe) else None
        ask = probe.ask if probe else None
        with self._logged("subscriptions"):
            self._remedies.extend(self._subscriber.protect(None if self._idle else ask, self._seen))
        with self._logged("replication slots"):
            if ask and self._config.failover_slots:
                slots.maintain_failover_slots(
                    ask, self._seen, self._view.members, self._state_directory, patroni=self._config.patroni
                )
            if ask and self._config.patroni:
                slots.release_promotion_slots(ask, self._seen, self._view.members)
            if probe and probe.row and not probe.row.recovering:
                slots.replace_invalid(probe.link, probe.row, self._config)
        self.ailments.note_poll(probe.row if probe else None)
        if probe and (row := probe.row) and row.recovering:
            self._replay.observe(self._clock(), row.position, row.flushed)
        else:
            self._replay.seconds = None
        with self._logged("remedies"):
            self._remedies.extend(self._remedy(probe) if probe else ())
        with self._logged("vitals"):
            self._watch.poll(ask, primary=self._seen.state == self._view.role == PRIMARY)

    def _remedy(self, probe: PostgresProbe) -> Iterator[events.Event]:
        """End the states that lead to an outage, and that no cluster manager would."""
        name, stopping = self._config.name, probe.processes.status() == "stopping"
        # Only a smart shutdown lets a session answer twice. It admits no client, and our own sessions never end.
        if stopping and self._stopping and not self._view.paused:
            shut_down(self._config.instance.data)
            text = f"PostgreSQL on {name} has had a SIGTERM, and refused new connections: completing its shutdown"
            yield events.Event(events.Kind.SHUTDOWN_COMPLETED, name, text)
        self._stopping = stopping
        if probe.row and not probe.row.recovering:
            for text in slots.make_room(probe.link, probe.row, self._config):
                yield events.Event(events.Kind.SLOT_DROPPED, name, text)
            for text in self._senders.make(probe.link, probe.row, {} if self._view.paused else self._view.members):
                yield events.Event(events.Kind.WAL_SENDER_FREED, name, text)

    def _poll_manager(self) -> float:
        poll, before, began = self._of_manager, (self._view, self._situation), self._clock()
        failed, poll.unanswered = poll.unanswered, True
        self._manager_files.renew()
        if hinted := poll.hinted((self._manager.hint(), _modified(self._spool))):
            self._changed_at = began
        calm = self._view.primary and not (failed or self._unsettled or self._situation.needed)
        with self._logged("cluster manager"):
            self._site = site_view.read()
            self._idle = SiteView.of(self._site).phase.unmanaged
            if self._idle:
                # The cluster manager is idle, so a missing primary is no event and nothing has to rejoin.
                self._view, self._situation = ManagerView(running=True, quorum=True, role=STANDBY), plan.Situation()
            elif not (calm and self._manager.is_quiet()):
                ledger = self._ledger.read()
                resuming = isinstance(ledger, plan.Ledger) and ledger.unfinished
                self._view, self._situation = self._manager.read(resuming=resuming)
            poll.answered, poll.unanswered = began, False
        poll.asked = began
        if hinted or self._unsettled:
            self._fencings.extend(alerts.take_spool(self._spool))
        if (self._view, self._situation) != before:
            self._changed_at = self._clock()
            self.workers["service"].wake()
            self.workers["chores"].wake()
        if self._unsettled:
            self.loop.wake()
            disagree = self._seen.state in (PRIMARY, STANDBY) and self._seen.state != self._view.role
            return TICK_SECONDS if disagree else POLL_SECONDS
        return POLL_SECONDS if self._idle or poll.unanswered or not self._view.running else self._manager.idle_seconds

    def _do_chores(self) -> float:
        if (state := self._state) is None or self._clock() > state.valid_until:
            return POLL_SECONDS
        with self._logged("rejoin"):
            if (rejoin := self._rejoin(state)) != self._rejoins[-1]:
                self._rejoins.append(rejoin)
                self.loop.wake()
        with self._logged("backups"):
            self._poll_backups(primary=state.role == PRIMARY)
        with self._logged("catch-up"):
            self._catch_up(state)
        with self._logged("repairs"):
            for text in (*repairs.repair(self._config, state), *self._raise_limits(state)):
                self._remedies.append(events.Event(events.Kind.SETTINGS_REPAIRED, state.name, text))
        if state.role and self._config.manager_directory.is_dir():
            reserve.keep(self._config.manager_directory)
        self._of_chores.asked = self._clock()
        busy = self._unsettled or self._rejoins[-1] != RejoinView() or self._stalled_since is not None
        return POLL_SECONDS if busy else CHORE_SECONDS

    def _raise_limits(self, state: Snapshot) -> Iterator[str]:
        """Have the cluster manager restart a standby that cannot replay. In strict mode, commits would wait for it."""
        view, config = state.manager, self._config
        stuck = any(one["cause"].startswith(LOW_LIMITS) for one in state.vitals.obstacles)
        calm = state.role == STANDBY and state.service.streaming and not (view.paused or view.switchover)
        if stuck and calm and config.mode != "strict" and self._clock() - self._restarted_at > RESTART_SECONDS:
            self._restarted_at = self._clock()
            shut_down(config.instance.data)
            yield f"restarting the standby {state.name}: its WAL needs higher limits than it runs with"

    def _start(self, unit: str) -> None:
        self._runner(["systemctl", "start", "--no-block", unit], timeout=self._config.tolerance)

    def _rejoin(self, state: Snapshot) -> RejoinView:
        """Start the rejoin if it is due, and clear its ledger when the node works again."""
        ledger, situation = self._ledger.read(), self._situation if state.manager.running else plan.Situation()
        if ledger == plan.Ledger() and not situation.needed:
            return RejoinView()
        running = self._ledger.is_locked()
        if not running and (state.role == PRIMARY or (state.role == STANDBY and state.service.streaming)):
            self._ledger.clear()
            if isinstance(ledger, plan.Ledger) and ledger.outcome == plan.DONE and state.role == STANDBY:
                return RejoinView(plan.DONE, ledger.message, ledger.attempts)
            return RejoinView()
        situation = situation if running or state.service.state == STOPPED else plan.Situation()
        view, due = plan.decide(situation, self._config.rejoin, ledger, time.time(), running=running)
        if due and self._clock() - self._launched_at > LAUNCH_SECONDS:
            self._launched_at = self._clock()
            self._start(REJOIN_UNIT)
        return view

    def _poll_backups(self, *, primary: bool) -> None:
        """Read the state of the backups. A new primary has the archive checked before it recycles its older WAL."""
        cluster, promoted, backup = self._config.cluster, primary and not self._was_primary, None
        self._was_primary = primary
        try:
            backup = None if self._idle else backup_health.state_of(cluster)
        finally:
            self._backup = backup
        for stanza in backup.stanzas(cluster) if backup and backup.checked and promoted else ():
            self._start(f"pgha-backup-{stanza}-check.service")

    def _catch_up(self, state: Snapshot) -> None:
        """Have a standby that does not stream take the WAL that it lacks from the backup repository."""
        view, service, now = state.manager, state.service, self._clock()
        stalled = self._config.streaming and service.state in (STANDBY, STARTING) and not service.streaming
        if not stalled or self._backup is None or view.paused or view.primary in ("", self._config.name):
            self._stalled_since = None
        elif self._stalled_since is None:
            self._stalled_since = now
        elif now - self._stalled_since >= CATCH_UP_SECONDS:
            self._stalled_since = now
            self._start(CATCH_UP_UNIT)

    def _send(self) -> float:
        """Apart from storing the events, because the disk may be the problem."""
        while self._unsent:
            if (event := self._unsent.popleft())["alert"]:
                self._dispatcher.send(event)
            LOG.warning("%s: %s", event["kind"], event["text"])
        self._dispatcher.reap()
        return UNSETTLED_SECONDS

    def _store(self) -> float:
        with self._logged("event log"):
            if (memory := self._memory) != self._saved:
                records.write(self._state_directory / "observer.json", memory, 0o644)
                self._saved = memory
            if found := [self._unrecorded.popleft() for _event in range(len(self._unrecorded))]:
                events.record(found, self._state_directory / events.LOG.name)
        return UNSETTLED_SECONDS

    def _report(self, state: Snapshot) -> None:
        memory, config, found = self._detector.memory, self._config, []
        if self._idle:
            memory.primary, memory.redundant = "", None
        while self._fencings:
            node, result, detail = self._fencings.popleft()
            # Pacemaker alerts every node. The first by name reports it; the DC may be the node that was fenced.
            others = [name for name, one in self._view.members.items() if one == "online" and name != node]
            reported = self._detector.fencing_result(node, result, detail)
            found += reported if min(others, default=state.name) == state.name else []
        found += [self._remedies.popleft() for _event in range(len(self._remedies))]
        found += self._ailment_events.of(
            [
                *Vitals(ailments=state.vitals.ailments).problems(state.name),
                *state.vitals.rehearsal_problems(state.name),
            ],
            memory.ailments,
        )
        for event in (*found, *self._detector.events(state, self._clock()), *self._watch.events(memory.vitals)):
            memory.counts[event.kind.code] = memory.counts.get(event.kind.code, 0) + 1
            data = event.as_data(config.cluster, config.name, sum(memory.counts.values()), time.time(), self._clock())
            self._unsent.append(data)
            self._unrecorded.append(data)
            self.workers["alerts"].wake()
        if (text := json.dumps(vars(memory))) != self._memory:
            self._memory = text
            self.workers["records"].wake()

    def _judged(self, state: Snapshot, view: ManagerView, obstacles: dict[str, list[dict[str, str]]]) -> Snapshot:
        """Add the verdict. The load balancers need the role even if that fails."""
        # A failure is remembered until its node joins again, which one that has stayed a member never does.
        fencing = {name: result for name, result in state.manager.fencing.items() if view.members.get(name) != "online"}
        current = replace(state, manager=replace(view, fencing=fencing | view.fencing))
        with self._logged("verdict"):
            try:
                state = replace(with_verdict(self._config, current, obstacles), manager=state.manager)
            except Exception as error:
                raise PghaError(f"The state cannot be assessed: {error!r}.") from error
        return state

    def _presumed_role(self, view: ManagerView, now: float) -> str:
        """A late poll closes no route (S11): the cluster manager replaces a sick primary. A standby gets as long."""
        patient = view.role == PRIMARY or now - self._responded_at < hang_seconds(self._config.tolerance)
        return view.role if patient and view.role == self._last_role else ""

    def step(self) -> None:
        """Publish what the workers have found, and report its events."""
        config, memory, now = self._config, self._detector.memory, self._clock()
        if now - self._stepped_at > 3 * POLL_SECONDS:
            self._resumed_at = now
        self._stepped_at, resuming = now, now - self._resumed_at < config.tolerance
        ailments = self.ailments.read(self._view.sick)
        # S7: a load balancer must not drop the primary for a short stall.
        limits = ((self._of_service, POLL_SECONDS), (self._of_manager, self._manager.idle_seconds))
        late = [poll for poll, interval in limits if now - poll.answered > interval + config.tolerance]
        if any(not poll.unanswered or (resuming and poll.asked < self._resumed_at) for poll in late):
            # This process has just started, or has stalled itself, which says nothing about the source.
            return
        # A shutdown is a switchover or a failure, which only the cluster manager's next answer tells.
        explained = self._of_manager.asked >= self._reshaped_at or now - self._reshaped_at > POLL_SECONDS
        reports = explained and (self._of_chores.asked > -math.inf or not resuming)
        seen = ServiceView(UNRESPONSIVE) if self._of_service in late else self._seen
        view = ManagerView() if self._of_manager in late else self._view
        if reports and len(self._rejoins) > 1:
            self._rejoins.popleft()
        obstacles = self.rehearsal.obstacles
        state = Snapshot(
            config.cluster,
            config.name,
            config.stack,
            manager=replace(view, fencing={**memory.fencing, **view.fencing}),
            service=seen,
            rejoin=self._rejoins[0],
            events=memory.counts,
            backup=self._backup,
            vitals=replace(
                self._watch.vitals,
                site=self._site,
                ailments=ailments,
                commit_seconds=self.ailments.commit_seconds,
                obstacles=obstacles[config.name],
                promotion_seconds=self._replay.seconds,
            ),
            unmanaged=memory.paused and not view.quorum and seen.state in (PRIMARY, STANDBY),
            presumed_role=self._presumed_role(view, now) if seen.state == UNRESPONSIVE else "",
            last_lag_bytes=self._last_lag,
            valid_until=now + POLL_SECONDS + config.tolerance,
        )
        self._state = state = self._judged(state, view, obstacles)
        # First, because the load balancers wait for it.
        records.publish(self._run_directory / "state.json", state.as_json())
        if self._of_chores.hinted((state.role, _shape(seen))):
            self.workers["chores"].wake()
        if reports:
            self._report(replace(state, manager=view))


def _shape(service: ServiceView) -> object:
    """Return a view without the values that change with every commit."""
    return (
        service.state,
        service.streaming,
        [(one["name"], one["state"], one["sync_state"]) for one in service.replicas],
    )


def _modified(path: Path) -> int:
    with contextlib.suppress(OSError):
        return path.stat().st_mtime_ns
    return 0


def main(_arguments: Sequence[str]) -> int:
    """Run until killed."""
    configure_logging()
    config = load()
    dispatcher = alerts.Dispatcher(json.loads(alerts.HOOKS.read_text(encoding="utf-8")), config.hook_user)
    observer = Observer(
        config, manager_of(config), UnitProbe(config) if config.unit else PostgresProbe(config), dispatcher
    )
    for worker in (*observer.workers.values(), *observer.ailments.workers.values(), observer.rehearsal.worker):
        worker.start()
    while True:
        keep_alive()
        observer.step()
        # The poll of the service wakes it sooner, unless that hangs.
        observer.loop.sleep(1.2 * POLL_SECONDS)
