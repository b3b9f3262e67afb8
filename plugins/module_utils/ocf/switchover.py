# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both sides of a switchover under Pacemaker, and their order.

Left to Pacemaker, the write outage would include a transition and the stop and start of each VIP. So the two nodes
switch roles themselves in maintenance mode, and Pacemaker probes them afterwards.

Either side may die or lose contact with the other. The standby is promoted through an election, as in a failover, so
the old primary cannot win one afterwards.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, replace
from typing import Any

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.wait import wait_until
from ..pacemaker import cib, parse
from ..pacemaker.gateway import Gateway
from ..pacemaker.maintenance import MaintenanceWindow
from ..pacemaker.vips import Vip, interfaces, move, routes
from ..postgres.gateway import Session
from ..postgres.instance import Instance
from ..postgres.local.processes import Processes
from ..postgres.local.switchover import APPLICATION, Candidate, OldPrimary
from ..postgres.pooler import Poolers
from . import operator, requests
from .attributes import STATUS
from .store import Store

START_SECONDS = 60.0
"""How long each side waits for the other to start."""
CATCH_UP_SECONDS, PAUSED_CATCH_UP_SECONDS = 30.0, 3.0
"""How long the primary waits for a lagging standby: while its clients work, and once PgBouncer holds them."""
FINAL_WAL_SECONDS = 10.0
"""How long the standby waits for the final WAL after streaming has ended. It never promotes later than that."""
RELEASE_SECONDS = 3.0
"""How long the new primary waits for the old one to release its VIPs. The old one is stopped and takes no writes."""
PROMOTED_SECONDS = 30.0
"""How long the old primary waits for the promotion: longer than the standby may take to start one."""
RESERVE_SECONDS = 30.0
"""How much maintenance time must remain when the primary stops."""


@dataclass(frozen=True)
class Options:
    """The parameters of both sides."""

    primary: str
    standby: str
    mode: str
    instance: Instance
    resource: str
    addresses: tuple[Vip, ...]
    maintenance_seconds: float
    timeout: float
    peer: Mapping[str, Any]
    poolers: Poolers

    @classmethod
    def of(cls, given: Mapping[str, Any]) -> Options:
        """Read a module's parameters."""
        return cls(
            primary=given["primary"],
            standby=given["standby"],
            mode=given["mode"],
            instance=Instance.of({**given, "resource_directory": given["state_directory"]}),
            resource=given["resource"],
            addresses=tuple(Vip(**one) for one in given["addresses"]),
            maintenance_seconds=float(given["rest"]),
            timeout=float(given["timeout"]),
            peer={
                "host": given["peer_host"],
                "port": given["port"],
                "user": given["user"],
                "passfile": given["password_file"],
                "sslmode": "verify-ca",
                "sslrootcert": given["ca_file"],
                "application_name": APPLICATION,
            },
            poolers=Poolers(given["poolers"]),
        )

    @property
    def resources(self) -> list[str]:
        """The resources that Pacemaker must probe again."""
        return [self.resource, *(address.resource for address in self.addresses)]


class PhaseTimer:
    """Records how long each phase took, in milliseconds."""

    def __init__(self) -> None:
        self.phases: dict[str, int] = {}
        self._since = time.monotonic()

    def end_phase(self, phase: str) -> None:
        """End a phase and begin the next."""
        now = time.monotonic()
        self.phases[phase] = round((now - self._since) * 1000)
        self._since = now


def _store() -> Store:
    settings = operator.installed()
    store = settings and Store(settings)
    if not store or not store.record().config.term:
        raise PghaError(
            "Nothing was stopped: this node still has the resource agent of an earlier release.",
            next_step="run the deploy playbook, and then the switchover again",
        )
    return store


def _refresh(store: Store) -> None:
    """Have the promotion score written, which Pacemaker acts on when maintenance mode ends."""
    requests.ask(store.socket, requests.REFRESH, operator.REFRESH_SECONDS)


@contextmanager
def _sessions(options: Options) -> Iterator[tuple[Session, Session]]:
    with closing(Session(**options.instance.owner_login())) as local, closing(Session(**options.peer)) as peer:
        yield local, peer


def run_old_primary(options: Options, run: Runner) -> dict[str, int]:
    """Run the old primary's side."""
    options = replace(options, poolers=options.poolers.checked())
    store, window = _store(), MaintenanceWindow(Gateway(run), run, options.resources)
    with _sessions(options) as (local, peer):
        old_primary = OldPrimary(local, peer, options.standby, options.mode, options.instance.data)
        clock = PhaseTimer()
        old_primary.check(CATCH_UP_SECONDS)
        old_primary.checkpoint(options.timeout)
        clock.end_phase("checkpoint")
        wait_until(old_primary.standby_is_ready, time.monotonic() + START_SECONDS, f"{options.standby} is ready", 0.1)
        ends = time.monotonic() + options.maintenance_seconds
        window.open(options.maintenance_seconds)
        try:
            old_primary.checkpoint(options.timeout)
            old_primary.check(CATCH_UP_SECONDS)
            if ends - time.monotonic() < RESERVE_SECONDS:
                raise PghaError(
                    "Nothing was stopped: the preparation used up most of the maintenance window.",
                    next_step="run the switchover again when there is less load",
                )
            held = interfaces(run, options.addresses)
            options.poolers.pause()
            old_primary.check(PAUSED_CATCH_UP_SECONDS)
            clock.end_phase("rest")
            _hand_over(options, old_primary, clock, run, held=held, ends=ends)
        except PghaError:
            options.poolers.resume()
            _remove_lock_if_clean(options)
            _refresh(store)
            window.close()
            raise
    _remove_lock_if_clean(options)
    _refresh(store)
    # The new primary ends maintenance mode. If it has died, this node does.
    try:
        wait_until(lambda: not window.is_open(), ends, "maintenance mode has ended", 0.5)
    except PghaError:
        options.poolers.resume()
        window.close()
    return clock.phases


def _hand_over(
    options: Options,
    old_primary: OldPrimary,
    clock: PhaseTimer,
    run: Runner,
    *,
    held: Mapping[str, str],
    ends: float,
) -> None:
    old_primary.stop()
    stopped = 0.0

    def promoted() -> bool:
        nonlocal stopped
        if old_primary.standby_is_promoted():
            return True
        if old_primary.has_stopped():
            stopped = stopped or time.monotonic()
            # Timed from our own stop: the standby promotes at most FINAL_WAL_SECONDS after it last received WAL.
            if time.monotonic() - stopped > PROMOTED_SECONDS:
                raise _not_promoted(options)
        return False

    try:
        wait_until(promoted, ends - RESERVE_SECONDS / 2, "")
    except PghaError as late:
        raise _not_promoted(options) from late
    clock.end_phase("handover")
    move(run, options.addresses, held, take=False)
    # The other side waits for this, so that two nodes never hold the same VIP.
    old_primary.leave()
    clock.end_phase("addresses")
    # The last WAL record has arrived; only WAL archiving may still be running here.
    wait_until(old_primary.has_stopped, ends, "PostgreSQL has stopped", 0.05)
    clock.end_phase("end")


def _not_promoted(options: Options) -> PghaError:
    return PghaError(
        f"Gave up waiting until {options.standby} was promoted.",
        next_step="Pacemaker now chooses the primary; run the status playbook",
    )


def _remove_lock_if_clean(options: Options) -> None:
    """Remove PGSQL.lock after a shutdown. pgha-guard then decides whether this node can follow the next primary."""
    processes = Processes(options.instance.data)
    if processes.postmaster() is None and processes.was_shut_down():
        options.instance.lock.unlink(missing_ok=True)


def _promote(store: Store, term: int) -> None:
    answer = requests.ask(store.socket, f"{requests.PROMOTE} {term}", FINAL_WAL_SECONDS)
    if answer != requests.OK:
        raise PghaError(f"{answer or 'pgha-guard did not finish in time'}.")


def run_candidate(options: Options, run: Runner) -> dict[str, int]:
    """Run the candidate's side."""
    options = replace(options, poolers=options.poolers.checked())
    store, gateway = _store(), Gateway(run)
    window, term = MaintenanceWindow(gateway, run, options.resources), store.record().config.term
    # Read before the primary can see this node, and therefore before it starts maintenance mode.
    before, places = window.stored_end(), routes(run, options.addresses)
    with _sessions(options) as (local, peer):
        candidate = Candidate(local, options.instance.data, options.instance.binaries, run)
        wait_until(
            candidate.old_primary_is_connected, time.monotonic() + START_SECONDS, f"{options.primary} is ready", 0.1
        )
        _wait_for_shutdown(options, candidate, peer)
        clock = PhaseTimer()
        if not window.has_begun(before):
            # Pacemaker would take a promotion for a failure of this standby.
            raise PghaError(
                f"WAL streaming from {options.primary} ended before its shutdown had started. Nothing was changed.",
                next_step="run the status playbook, and repeat the switchover when the standby is streaming",
            )
        try:
            _wait_for_final_wal(options, candidate)
            clock.end_phase("stop")
            _promote(store, term)
        except PghaError as unproven:
            options.poolers.resume()
            if not gateway.is_member(options.primary):
                # The old primary is dead and cannot end maintenance mode.
                window.close()
            raise PghaError(
                f"Not promoted: {unproven.message}",
                expected="the old primary's shutdown checkpoint as the last WAL record",
                next_step="Pacemaker now chooses the primary; run the status playbook",
            ) from unproven
        clock.end_phase("promotion")
        with suppress(PghaError):
            wait_until(
                lambda: not candidate.old_primary_is_connected(),
                time.monotonic() + RELEASE_SECONDS,
                "the VIPs are free",
            )
        move(run, options.addresses, places, take=True)
        options.poolers.resume()
        clock.end_phase("addresses")
    _refresh(store)
    _wait_for_old_primary(options, gateway)
    window.close()
    return clock.phases


def _wait_for_shutdown(options: Options, candidate: Candidate, peer: Session) -> None:
    """Wait until the primary starts to shut down, which closes our connection. Tracks WAL streaming meanwhile."""

    def begun() -> bool:
        if peer.has_pending_input() or candidate.stream_has_ended():
            return True
        if not candidate.old_primary_is_connected():
            raise PghaError(f"{options.primary} aborted before it stopped.", next_step="see that node's error message")
        return False

    wait_until(begun, time.monotonic() + 2 * options.timeout + options.maintenance_seconds, f"{options.primary} stops")


def _wait_for_final_wal(options: Options, candidate: Candidate) -> None:
    """Wait until all of the old primary's WAL has arrived."""
    wait_until(candidate.stream_has_ended, time.monotonic() + options.timeout, f"{options.primary} has stopped")
    deadline = candidate.streamed_at + FINAL_WAL_SECONDS

    def arrived() -> bool:
        # After a longer stall on this side, the old primary may have stopped waiting.
        return candidate.has_shutdown_checkpoint() and time.monotonic() < deadline

    wait_until(arrived, deadline, f"the shutdown checkpoint of {options.primary} has arrived")


def _wait_for_old_primary(options: Options, gateway: Gateway) -> None:
    """Wait until the old primary has stopped: Pacemaker would treat one that is still stopping as failed."""

    def stopped() -> bool:
        transient = parse.parse_attributes(cib.read(gateway.query_cib())).get(options.primary, ({}, {}))[1]
        return transient.get(STATUS) != "PRI"

    with suppress(PghaError):
        wait_until(stopped, time.monotonic() + PROMOTED_SECONDS, f"{options.primary} has stopped", 0.1)
