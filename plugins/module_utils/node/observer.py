# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-observer: publishes the state of the node, reports events, and starts the automatic rejoin.

It takes no part in a failover. It polls rarely, and more often while a hint shows that something is changing.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import json
import logging
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any, Protocol

from ..common.errors import PghaError
from ..common.files import write_atomically
from ..common.runner import Runner, run
from ..model.backups import BackupState
from ..model.site import SiteView
from ..runtime.sd_notify import keep_alive
from . import alerts, failover_slots, promotion_slots
from .config import RUN_DIRECTORY, STATE_DIRECTORY, NodeConfig, load
from .managers.base import Manager, manager_of
from .monitoring import backup_watch, events
from .monitoring.detector import Detector, Memory
from .monitoring.events import Event
from .rejoin import plan
from .rejoin.ledger import LedgerFile
from .state import site_view, vitals
from .state.service import PostgresProbe, UnitProbe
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

LOG = alerts.LOG
TICK_SECONDS = 0.15
POLL_SECONDS = 1.0
UNSETTLED_SECONDS = 20.0
"""For how long after a change both sources are polled more often."""
LAUNCH_SECONDS = 3.0
REJOIN_UNIT = "pgha-rejoin.service"
CATCH_UP_UNIT = "pgha-catch-up.service"
CATCH_UP_SECONDS = 10.0
"""How long a standby does not stream before each start of that unit."""


class Service(Protocol):
    """PostgreSQL, or the systemd service that replaces it."""

    def hint(self) -> object: ...

    def read(self, nodes: list[str]) -> ServiceView: ...


@dataclass
class Poll:
    """When a source was last asked, when it last answered, and its last hint."""

    asked: float = float("-inf")
    answered: float = float("-inf")
    hint: object = None

    def hinted(self, hint: object) -> bool:
        """Return whether the hint has changed."""
        before, self.hint = self.hint, hint
        return hint != before


def load_memory(path: Path) -> Memory:
    """Read what was reported before a restart."""
    try:
        return Memory(**json.loads(path.read_text(encoding="utf-8")))
    except (OSError, ValueError, TypeError):
        return Memory()


def is_redundant(manager: ManagerView, service: ServiceView, *, streaming: bool) -> bool:
    """Return whether a node could take over. A primary sees the loss of a standby before the cluster manager does."""
    candidates = set(manager.candidates) if manager.primary and not manager.paused else set()
    if streaming and service.state == PRIMARY:
        candidates &= {one["name"] for one in service.replicas if one["state"] == "streaming"}
    return bool(candidates)


class Observer:
    """The main loop."""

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
        self._saved = asdict(self._detector.memory)
        self._of_manager, self._of_service = Poll(), Poll()
        self._view, self._situation, self._seen = ManagerView(), plan.Situation(), ServiceView()
        self._changed_at, self._launched_at = clock(), float("-inf")
        self._errors: dict[str, str] = {}
        self._was_primary, self._housekeeping = False, Poll()
        self._backup: BackupState | None = None
        self._stalled_since: float | None = None
        self._watch = vitals.Watch(config, clock)
        self._site: dict[str, Any] = {}

    def _complain(self, what: str, error: Exception | None) -> None:
        """Log an error once, until it changes or ends."""
        text = "" if error is None else f"{error} {getattr(error, 'said', None) or ''}".strip()
        if text and text != self._errors.get(what):
            LOG.warning("%s: %s", what, text)
        self._errors[what] = text

    def _poll_service(self) -> None:
        poll, before = self._of_service, self._seen
        poll.asked = self._clock()
        try:
            self._seen, poll.answered = self._service.read(list(self._view.members)), poll.asked
            self._complain("PostgreSQL", None)
        except (PghaError, OSError) as error:
            self._complain("PostgreSQL", error)
            # S7: a load balancer must not drop the primary for a short stall.
            if self._clock() - poll.answered > self._config.tolerance or before.state not in (PRIMARY, STANDBY):
                self._seen = ServiceView(UNRESPONSIVE)
        if _shape(self._seen) != _shape(before):
            self._changed_at, self._of_manager.asked = self._clock(), float("-inf")

    def _poll_manager(self) -> None:
        poll, before = self._of_manager, self._view
        poll.asked = self._clock()
        try:
            self._site = site_view.read()
            if SiteView.of(self._site).phase.unmanaged:
                # The cluster manager is idle, so a missing primary is no event and nothing has to rejoin.
                self._view, self._situation = ManagerView(running=True, quorum=True, role=STANDBY), plan.Situation()
                self._detector.memory.primary, self._detector.memory.redundant = "", None
            else:
                ledger = self._ledger.read()
                resuming = isinstance(ledger, plan.Ledger) and ledger.unfinished
                self._view, self._situation = self._manager.read(resuming=resuming)
            poll.answered = poll.asked
            self._complain("cluster manager", None)
        except (PghaError, OSError) as error:
            self._complain("cluster manager", error)
            if self._clock() - poll.answered > self._manager.idle_seconds + self._config.tolerance:
                self._view, self._situation = ManagerView(), plan.Situation()
        if self._view != before:
            self._changed_at = self._clock()

    def _poll(self) -> bool:
        """Query each source that is due; return whether any was."""
        now, view = self._clock(), self._view
        service_hinted = self._of_service.hinted(self._service.hint())
        manager_hinted = self._of_manager.hinted((self._manager.hint(), _modified(self._spool)))
        if service_hinted or manager_hinted:
            self._changed_at = now
        unsettled = now - self._changed_at < UNSETTLED_SECONDS
        service_due = unsettled or now - self._of_service.asked >= POLL_SECONDS
        if service_due:
            self._poll_service()
        idle = SiteView.of(self._site).phase.unmanaged
        interval = POLL_SECONDS if unsettled or idle or not view.running else self._manager.idle_seconds
        if unsettled and self._seen.state in (PRIMARY, STANDBY) and self._seen.state != view.role:
            interval = 0.0
        manager_due = manager_hinted or now - self._of_manager.asked >= interval
        if manager_due:
            self._poll_manager()
        return service_due or manager_due

    def _snapshot(self) -> Snapshot:
        config = self._config
        return Snapshot(
            config.cluster,
            config.name,
            config.stack,
            manager=replace(self._view, fencing={**self._detector.memory.fencing, **self._view.fencing}),
            service=self._seen,
            redundant=is_redundant(self._view, self._seen, streaming=config.streaming),
            events=self._detector.memory.counts,
            backup=self._backup,
            vitals=replace(self._watch.vitals, site=self._site),
            unmanaged=self._detector.memory.paused and not self._view.quorum and self._seen.state in (PRIMARY, STANDBY),
            valid_until=self._clock() + POLL_SECONDS + config.tolerance,
        )

    def _rejoin(self, state: Snapshot) -> RejoinView:
        """Start the rejoin if it is due, and clear its ledger when the node works again."""
        ledger = self._ledger.read()
        if ledger == plan.Ledger() and not self._situation.needed:
            return RejoinView()
        running = self._ledger.is_locked()
        if not running and (state.role == PRIMARY or (state.role == STANDBY and state.service.streaming)):
            self._ledger.clear()
            if isinstance(ledger, plan.Ledger) and ledger.outcome == plan.DONE and state.role == STANDBY:
                return RejoinView(plan.DONE, ledger.message, ledger.attempts)
            return RejoinView()
        situation = self._situation if running or state.service.state == STOPPED else plan.Situation()
        view, due = plan.decide(situation, self._config.rejoin, ledger, time.time(), running=running)
        if due and self._clock() - self._launched_at > LAUNCH_SECONDS:
            self._launched_at = self._clock()
            self._runner(["systemctl", "start", "--no-block", REJOIN_UNIT], timeout=self._config.tolerance)
        return view

    def _poll_backups(self, *, primary: bool) -> None:
        """Read the state of the backups. A new primary has the archive checked before it recycles its older WAL."""
        cluster, promoted = self._config.cluster, primary and not self._was_primary
        self._was_primary = primary
        try:
            self._backup = None if SiteView.of(self._site).phase.unmanaged else backup_watch.state_of(cluster)
            if self._backup and self._backup.checked and promoted:
                argv = ["systemctl", "start", "--no-block", f"pgha-backup-{cluster}-check.service"]
                self._runner(argv, timeout=self._config.tolerance)
        except (PghaError, OSError) as error:
            self._complain("backups", error)
            self._backup = None

    def _catch_up(self) -> None:
        """Have a standby that does not stream take the WAL that it lacks from the backup repository."""
        view, now = self._view, self._clock()
        stalled = self._config.streaming and self._seen.state in (STANDBY, STARTING) and not self._seen.streaming
        if not stalled or self._backup is None or view.paused or view.primary in ("", self._config.name):
            self._stalled_since = None
        elif self._stalled_since is None:
            self._stalled_since = now
        elif now - self._stalled_since >= CATCH_UP_SECONDS:
            self._stalled_since = now
            try:
                self._runner(["systemctl", "start", "--no-block", CATCH_UP_UNIT], timeout=self._config.tolerance)
                self._complain("catch-up", None)
            except (PghaError, OSError) as error:
                self._complain("catch-up", error)

    def _maintain_slots(self) -> None:
        if not isinstance(self._service, PostgresProbe):
            return
        try:
            if self._config.failover_slots:
                failover_slots.maintain(self._service.ask, self._seen, self._view.members, self._state_directory)
            if self._config.patroni:
                promotion_slots.release(self._service.ask, self._seen, self._view.members)
            self._complain("replication slots", None)
        except (PghaError, OSError) as error:
            self._complain("replication slots", error)

    def _poll_vitals(self, *, primary: bool) -> None:
        service, runs = self._service, self._seen.state in (PRIMARY, STANDBY)
        try:
            self._watch.poll(service.ask if runs and isinstance(service, PostgresProbe) else None, primary=primary)
        except (PghaError, OSError) as error:
            self._complain("vitals", error)

    def _report(self, found: list[Event]) -> None:
        """Send the events before storing them: the disk may be the problem."""
        memory, config, recorded = self._detector.memory, self._config, []
        for event in found:
            memory.counts[event.kind.code] = memory.counts.get(event.kind.code, 0) + 1
            data = event.as_data(config.cluster, config.name, sum(memory.counts.values()), time.time(), self._clock())
            LOG.warning("%s: %s", event.kind.code, event.text)
            if data["alert"]:
                self._dispatcher.send(data)
            recorded.append(data)
        self._dispatcher.reap()
        if asdict(memory) != self._saved:
            self._saved = asdict(memory)
            write_atomically(self._state_directory / "observer.json", json.dumps(self._saved), 0o644)
        if recorded:
            events.record(recorded, self._state_directory / events.LOG.name)

    def _publish(self, state: Snapshot) -> None:
        draft = self._run_directory / ".state.json"
        draft.write_text(state.as_json(), encoding="utf-8")
        draft.replace(self._run_directory / "state.json")

    def step(self) -> None:
        """Poll what is due, and act on the result."""
        if not self._poll():
            return
        state = self._snapshot()
        try:
            state = replace(state, rejoin=self._rejoin(state))
        except (PghaError, OSError) as error:
            self._complain("rejoin", error)
        # First, because the load balancers wait for it.
        self._publish(state)
        chores = self._housekeeping
        due = chores.hinted((state.role, _shape(self._seen))) or self._clock() - chores.asked >= POLL_SECONDS
        if due:
            chores.asked = self._of_service.asked
            self._poll_backups(primary=state.role == PRIMARY)
            if self._backup != state.backup:
                state = replace(state, backup=self._backup)
                self._publish(state)
        found = []
        for node, result, detail in alerts.take_spool(self._spool):
            # Pacemaker alerts every node. The first by name reports it; the DC may be the node that was fenced.
            others = [name for name, one in self._view.members.items() if one == "online" and name != node]
            reported = self._detector.fencing_result(node, result, detail)
            found += reported if min(others, default=state.name) == state.name else []
        found += self._detector.events(replace(state, manager=self._view), self._clock())
        found += self._watch.events(self._detector.memory.vitals)
        try:
            self._report(found)
        except OSError as error:
            self._complain("event log", error)
        if due:
            self._maintain_slots()
            self._catch_up()
            self._poll_vitals(primary=state.role == PRIMARY)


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
    logging.basicConfig(format="%(message)s")
    config = load()
    dispatcher = alerts.Dispatcher(json.loads(alerts.HOOKS.read_text(encoding="utf-8")), config.hook_user)
    observer = Observer(
        config, manager_of(config), UnitProbe(config) if config.unit else PostgresProbe(config), dispatcher
    )
    while True:
        keep_alive()
        observer.step()
        time.sleep(TICK_SECONDS)
