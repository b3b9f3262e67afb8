# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both sides of a switchover under Pacemaker: the PostgreSQL steps, the CIB updates, and their order.

Left to Pacemaker, the write outage would be a stop, two rounds of promotion notifications and the resource agent's
whole-second sleeps. So the two nodes switch roles themselves in maintenance mode, and Pacemaker probes them afterwards.

Either side may die or lose contact with the other. Before the standby is promoted, the old primary is marked DISCONNECT
and confirms that its own CIB has that change. Whichever node survives, Pacemaker then promotes no node that lacks a
commit.

This module util is private to the collection.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.wait import wait_until
from ..postgres.gateway import Session
from ..postgres.pooler import Poolers
from ..postgres.switchover import APPLICATION, Candidate, OldPrimary
from .gateway import Gateway
from .switchover_steps import (
    Address,
    Clock,
    Records,
    Window,
    begin,
    give_up,
    in_background,
    interfaces,
    lock_file,
    take_on,
)

OWNER = "postgres"
MEET_SECONDS = 60.0
"""How long each side waits for the other to start."""
PROOF_SECONDS = 10.0
"""How long the standby waits for the final WAL after streaming has ended. It never promotes later than that."""
RELEASE_SECONDS = 3.0
"""How long the new primary waits for the old one to release its VIPs. The old one is stopped and takes no writes."""
PROMOTED_SECONDS = 30.0
"""How long the old primary waits for the promotion: longer than the standby may take to start one."""
RESERVE_SECONDS = 30.0
"""How much maintenance time must remain when the primary stops."""


@dataclass(frozen=True)
class Terms:
    """The parameters of both sides."""

    primary: str
    standby: str
    mode: str
    data_directory: Path
    bin_directory: Path
    state_directory: Path
    resource: str
    addresses: tuple[Address, ...]
    slots: tuple[str, ...]
    rest: float
    timeout: float
    socket: Mapping[str, Any]
    peer: Mapping[str, Any]
    poolers: Poolers

    @classmethod
    def of(cls, given: Mapping[str, Any]) -> Terms:
        """Read a module's parameters."""
        return cls(
            primary=given["primary"],
            standby=given["standby"],
            mode=given["mode"],
            data_directory=Path(given["data_directory"]),
            bin_directory=Path(given["bin_directory"]),
            state_directory=Path(given["state_directory"]),
            resource=given["resource"],
            addresses=tuple(Address(**one) for one in given["addresses"]),
            slots=tuple(given["slots"]),
            rest=float(given["rest"]),
            timeout=float(given["timeout"]),
            socket={"host": given["socket_directory"], "port": given["port"], "user": OWNER},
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


@contextmanager
def _sessions(terms: Terms) -> Iterator[tuple[Session, Session]]:
    with closing(Session(owner=OWNER, **terms.socket)) as local, closing(Session(**terms.peer)) as peer:
        yield local, peer


def give(terms: Terms, run: Runner) -> dict[str, int]:
    """Run the old primary's side."""
    terms.poolers.check()
    gateway = Gateway(run)
    window = Window(gateway, run, terms.resources)
    records = Records(gateway, terms.resource)
    with _sessions(terms) as (local, peer):
        giver = OldPrimary(local, peer, terms.standby, terms.mode, terms.data_directory)
        clock = Clock()
        giver.check()
        giver.checkpoint(terms.timeout)
        clock.note("checkpoint")
        wait_until(giver.standby_is_ready, time.monotonic() + MEET_SECONDS, f"{terms.standby} is ready", 0.1)
        ends = time.monotonic() + terms.rest
        window.open(terms.rest)
        try:
            giver.checkpoint(terms.timeout)
            if ends - time.monotonic() < RESERVE_SECONDS:
                raise PghaError(
                    "Nothing was stopped: the preparation used up most of the maintenance window.",
                    next_step="run the switchover again when there is less load",
                )
            held = interfaces(run, terms.addresses)
            terms.poolers.pause()
            giver.check()
            clock.note("rest")
            _hand_over(terms, giver, records, clock, run, held=held, ends=ends)
            records.stopped(terms.primary)
        except PghaError:
            terms.poolers.resume()
            _unguard(terms, records)
            window.close()
            raise
    # The new primary ends maintenance mode. If it has died, this node does.
    try:
        wait_until(lambda: not window.is_open(), ends, "maintenance mode has ended", 0.5)
    except PghaError:
        terms.poolers.resume()
        window.close()
    return clock.phases


def _hand_over(
    terms: Terms,
    giver: OldPrimary,
    records: Records,
    clock: Clock,
    run: Runner,
    *,
    held: Mapping[str, str],
    ends: float,
) -> None:
    giver.stop()
    stopped, informed = 0.0, False

    def promoted() -> bool:
        nonlocal stopped, informed
        # Only the local CIB counts: in a partitioned cluster the standby's update does not arrive here.
        with suppress(PghaError):
            informed = informed or records.is_behind(terms.primary)
        if giver.standby_is_promoted(informed):
            return True
        if giver.has_stopped():
            stopped = stopped or time.monotonic()
            # Timed from our own stop: the standby promotes at most PROOF_SECONDS after it last received WAL.
            if time.monotonic() - stopped > PROMOTED_SECONDS:
                raise _not_promoted(terms)
        return False

    try:
        wait_until(promoted, ends - RESERVE_SECONDS / 2, "")
    except PghaError as late:
        raise _not_promoted(terms) from late
    clock.note("handover")
    give_up(run, terms.addresses, held)
    # The other side waits for this, so that two nodes never hold the same VIP.
    giver.leave()
    clock.note("addresses")
    # The last WAL record has arrived; only WAL archiving may still be running here.
    wait_until(giver.has_stopped, ends, "PostgreSQL has stopped", 0.05)
    clock.note("end")
    # Clean shutdown: this node has no WAL that the new primary lacks.
    lock_file(terms.state_directory).unlink(missing_ok=True)


def _not_promoted(terms: Terms) -> PghaError:
    return PghaError(
        f"Gave up waiting until {terms.standby} was promoted.",
        next_step="Pacemaker now chooses the primary; run the status playbook",
    )


def _unguard(terms: Terms, records: Records) -> None:
    """Remove PGSQL.lock so that Pacemaker can restart this node, if it shut down and the standby was not promoted.

    The standby marks this node DISCONNECT before it promotes, and times out before this node does.
    """
    latest = records.is_latest(terms.primary)
    stopped = not (terms.data_directory / "postmaster.pid").exists()
    if stopped and latest:
        lock_file(terms.state_directory).unlink(missing_ok=True)


def take(terms: Terms, run: Runner) -> dict[str, int]:
    """Run the candidate's side."""
    terms.poolers.check()
    gateway = Gateway(run)
    records = Records(gateway, terms.resource)
    window = Window(gateway, run, terms.resources)
    # Read before the primary can see this node, and therefore before it starts maintenance mode.
    before = window.written()
    with _sessions(terms) as (local, peer):
        taker = Candidate(local, terms.data_directory, terms.bin_directory, run)
        wait_until(taker.old_primary_is_connected, time.monotonic() + MEET_SECONDS, f"{terms.primary} is ready", 0.1)
        _wait_for_the_stop(terms, taker, peer)
        clock = Clock()
        recorded = in_background(lambda: records.behind(terms.primary, window, before))
        try:
            _wait_for_the_proof(terms, taker, recorded)
            clock.note("stop")
        except PghaError as unproven:
            terms.poolers.resume()
            recorded()
            records.latest(terms.primary)
            if not gateway.is_member(terms.primary):
                # The old primary is dead and cannot end maintenance mode.
                window.close()
            raise _kept(unproven) from unproven
        # Before the promotion: from then on, only a clean shutdown leaves this node's data safe to restart.
        begin(terms.state_directory, OWNER)
        taker.promote(time.monotonic() + PROOF_SECONDS)
        clock.note("promotion")
        with suppress(PghaError):
            wait_until(
                lambda: not taker.old_primary_is_connected(),
                time.monotonic() + RELEASE_SECONDS,
                "the VIPs are free",
            )
        take_on(run, terms.addresses)
        terms.poolers.resume()
        clock.note("addresses")
        _settle_in(terms, taker, records)
    _wait_for_the_old_one(terms, records)
    window.close()
    return clock.phases


def _kept(unproven: PghaError) -> PghaError:
    return PghaError(
        f"Not promoted: {unproven.message}",
        expected="the old primary's shutdown checkpoint as the last WAL record",
        next_step="Pacemaker now chooses the primary; run the status playbook",
    )


def _wait_for_the_stop(terms: Terms, taker: Candidate, peer: Session) -> None:
    """Wait until the primary starts to shut down, which closes our connection. Tracks WAL streaming meanwhile."""

    def begun() -> bool:
        if peer.has_pending_input() or taker.stream_has_ended():
            return True
        if not taker.old_primary_is_connected():
            raise PghaError(f"{terms.primary} aborted before it stopped.", next_step="see that node's error message")
        return False

    wait_until(begun, time.monotonic() + 2 * terms.timeout + terms.rest, f"{terms.primary} stops")


def _wait_for_the_proof(terms: Terms, taker: Candidate, recorded: Callable[[], None]) -> None:
    """Wait until all of the old primary's WAL has arrived, and its CIB marks it DISCONNECT."""
    wait_until(taker.stream_has_ended, time.monotonic() + terms.timeout, f"{terms.primary} has stopped")
    deadline = taker.streamed_at + PROOF_SECONDS
    wait_until(taker.has_shutdown_checkpoint, deadline, f"the shutdown checkpoint of {terms.primary} has arrived")
    recorded()

    def informed() -> bool:
        # After a longer stall on this side, the old primary may have stopped waiting.
        return time.monotonic() < deadline and taker.old_primary_is_informed()

    wait_until(informed, deadline, f"{terms.primary} has confirmed its demotion")


def _settle_in(terms: Terms, taker: Candidate, records: Records) -> None:
    """Create the slots and set the node attributes, as the resource agent does when it promotes."""
    taker.make_slots(list(terms.slots))
    records.latest(terms.standby)
    records.primary(terms.standby)


def _wait_for_the_old_one(terms: Terms, records: Records) -> None:
    """Wait until the old primary has stopped: Pacemaker would treat one that is still stopping as failed."""

    deadline = time.monotonic() + PROMOTED_SECONDS
    try:
        wait_until(lambda: not records.is_primary(terms.primary), deadline, f"{terms.primary} has stopped", 0.2)
    except PghaError:
        records.stopped(terms.primary)
