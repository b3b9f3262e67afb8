# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's state machine: the state record, the peer session, and how long each condition has held.

It does no I/O, so the same engine runs on a node and in the explorer.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Protocol

from ...common.durations import Durations
from ...common.errors import PghaError
from .claims import Claims
from .decide import SWITCHOVER, decide, no_action
from .model import (
    Action,
    Decision,
    FenceStatus,
    Observation,
    PeerState,
    Postgres,
    Role,
    Snapshot,
    StateRecord,
    Timing,
    Witness,
)
from .protocol import PeerSession
from .state import after_decision, after_heartbeat, serves_reads

NOTICE_SECONDS = 1.0
"""A primary announces its sickness this long before it acts, because its next write may never return."""
CAUSE_LENGTH = 160
"""What fits into a heartbeat."""


class Settings(Protocol):
    """The part of the configuration that the engine needs."""

    @property
    def name(self) -> str: ...
    @property
    def peer(self) -> str: ...
    @property
    def strict(self) -> bool: ...
    @property
    def fencing(self) -> bool: ...
    @property
    def off_means_no_power(self) -> bool: ...
    @property
    def uses_etcd(self) -> bool: ...
    @property
    def timing(self) -> Timing: ...


class Engine:
    """The state machine of one agent.

    :param boot: identifies the current boot.
    :param session: higher than at any earlier start of this agent.
    :param store: saves the state record, and returns only when it is durable.
    :ivar stuck: PostgreSQL cannot be killed. The agent stops sending heartbeats, so that the peer fences this node.
    :ivar write_failed: the state file cannot be written. The agent sends no heartbeats until it can, so that the peer
        treats it as failed.
    :ivar switchover_term: the term that the peer has offered to this node at the operator's request, or 0.
    """

    def __init__(
        self,
        settings: Settings,
        record: StateRecord,
        *,
        boot: str,
        session: int,
        secret: bytes,
        store: Callable[[StateRecord], None],
        now: float,
    ) -> None:
        self._settings, self._boot, self._store = settings, boot, store
        self._session = PeerSession(settings.name, settings.peer, secret, session, settings.timing.message_max_age)
        self._durations = Durations()
        self.claims = Claims(settings.name, settings.peer, f"{settings.name}-{session}", configured=settings.uses_etcd)
        self._takeover_granted = self._fence_requested = self._stopped_without_offer = self.write_failed = (
            self.stuck
        ) = False
        self._was_isolated, self._ticked_at, self._isolated_for = True, now, 0.0
        self._last_heartbeat_at = now
        self._never_well, self._sickness = False, ""
        self.record = record
        self.switchover_term = 0
        self.peer_state: PeerState | None = None
        self.observation: Observation | None = None
        self.decision: Decision = no_action("begins", "pgha-agent has just started")

    def silent_for(self, now: float) -> float:
        """Return the seconds since the last valid message from the peer."""
        return now - self._last_heartbeat_at

    @property
    def handover_pending(self) -> bool:
        """Whether the local PostgreSQL is down and the peer has yet to learn the consequence."""
        o, record = self.observation, self.record
        down = o is None or o.postgres not in (Postgres.PRIMARY, Postgres.STANDBY)
        return record.offered or (down and (record.role is Role.PRIMARY or record.eligible))

    @property
    def rebooted_standby(self) -> bool:
        """Whether the record must be compared with the data directory before the peer may rely on it."""
        return self.record.role is Role.STANDBY and self.record.boot != self._boot

    def receive(self, datagram: bytes, now: float) -> bool:
        """Process a datagram; return whether it was accepted."""
        try:
            peer_state = self._session.decode(datagram, now)
        except (ValueError, KeyError, TypeError):
            # Signed, but in a format that this version does not know: ignore it.
            return False
        if peer_state is None:
            return False
        if self._takeover_granted:
            peer_state = replace(peer_state, revocation_acked=False)
        self.peer_state, self._last_heartbeat_at, self._fence_requested, self._was_isolated = (
            peer_state,
            now,
            False,
            False,
        )
        if peer_state.role is Role.PRIMARY:
            self.switchover_term = peer_state.term + 1 if peer_state.switchover else 0
        self._save(after_heartbeat(self.record, peer_state, self._boot))
        return True

    def tick(self, snapshot: Snapshot, now: float) -> Decision:
        """Decide. The resulting state record is durable when this returns."""
        self._track_isolation(snapshot, now)
        self.observation = o = self._observe(snapshot, now)
        decision = self._persist(decide(o), o)
        if decision.action is Action.GRANT_TAKEOVER:
            self._takeover_granted = True
            if self.peer_state is not None:
                # A message from before the grant must not count as the acknowledgement of a later revocation.
                self.peer_state = replace(self.peer_state, revocation_acked=False)
        elif decision.action in (
            Action.REVOKE_TAKEOVER,
            Action.DISABLE_SYNC,
            Action.CLAIM,
            Action.YIELD,
            Action.STOP,
            Action.ADOPT_TERM,
        ):
            self._revoke_takeover()
        self.claims.decided(decision, self.record)
        if decision.action in (Action.FENCE, Action.CHECK_POWER):
            self._fence_requested = True
        survives = decision.action in (Action.OFFER, Action.STOP) and (o.postgres is Postgres.UNKNOWN or not o.healthy)
        limit = o.timing.kill_timeout + o.timing.slow_write_timeout * (o.requested == SWITCHOVER)
        self.stuck = self._durations.track("stuck", survives, now) > limit
        self._never_well = decision.action is Action.PROMOTE or (self._never_well and not (o.healthy and o.streaming))
        self.decision = decision
        return decision

    def message(self, now: float) -> bytes:
        """Return the next heartbeat for the peer."""
        o, record = self.observation, self.record
        if o is None:
            raise PghaError("pgha-agent has not polled PostgreSQL yet.")
        # A handover is final, so request one only after proving that the state file can be written.
        if self.write_failed or replace(o, record=record).wants_takeover:
            self._write(record)
        o = replace(o, record=record)
        sick = record.role is Role.PRIMARY and not o.paused and o.is_sick(NOTICE_SECONDS)
        if sick and not self._sickness:
            self._sickness = (o.problem or "PostgreSQL is unhealthy")[:CAUSE_LENGTH]
        elif not (sick or (record.offered and not o.healthy)):
            self._sickness = ""
        state = PeerState(
            term=record.term,
            role=record.role,
            postgres=o.postgres,
            sync_required=record.sync_required,
            eligible=record.role is Role.STANDBY and o.may_take_over,
            offered=record.offered,
            yielded=record.yielded,
            wants_takeover=o.wants_takeover,
            grants_takeover=record.role is Role.PRIMARY and record.sync_required and self._takeover_granted,
            healthy=o.healthy,
            clients_reachable=o.clients_reachable,
            paused=o.paused,
            received=o.received,
            clean=o.clean,
            strict=o.strict,
            forced=record.forced,
            switchover=o.requested == SWITCHOVER and (record.offered or record.yielded),
            etcd=o.etcd.configured,
            store=record.store,
            admission=record.admission,
            disk_trouble=o.disk_trouble,
            sickness=self._sickness,
            serves_reads=serves_reads(o),
        )
        return self._session.encode(state, now)

    def command(self, name: str, now: float) -> None:
        """Run a command whose preconditions a playbook has checked: initialise the cluster, join it or leave it.

        :raises PghaError: the command contradicts the state of this node or its peer.
        """
        next_step = "run the status playbook"
        if name == "init_primary":
            if self.record.term:
                raise PghaError("This node is already initialised.", next_step=next_step)
            self._save(StateRecord(1, Role.PRIMARY, self._boot))
        elif name == "leave":
            if self.record.role is Role.PRIMARY and not self.record.yielded:
                raise PghaError("This node is the primary.", next_step=next_step)
            self._save(StateRecord(self.record.term, Role.OUT, self._boot))
        elif name == "join":
            peer_state = self.peer_state
            if (
                peer_state is None
                or self.silent_for(now) > self._settings.timing.message_max_age
                or peer_state.role is not Role.PRIMARY
            ):
                raise PghaError("pgha-agent on the primary does not respond.", next_step=next_step)
            if self.record.role is Role.PRIMARY:
                raise PghaError("This node is the primary.", next_step=next_step)
            self._save(StateRecord(peer_state.term, Role.STANDBY, self._boot))
        else:
            raise PghaError(f"Unknown command {name}.")

    def forget(self, *, stop: bool) -> None:
        """Give up the term and the role for the operator. The data then counts as unverified.

        :param stop: also if PostgreSQL is running. The next tick stops a primary.
        :raises PghaError: it is running, or it is replicating with the peer.
        """
        o = self.observation
        if o is not None and o.streaming:
            raise PghaError("The nodes are replicating, so their terms do not conflict.", next_step="pgha-agent status")
        if not stop and (o is None or o.postgres is not Postgres.STOPPED):
            raise PghaError(
                "PostgreSQL is running on this node.",
                next_step="if you give up the commits that only this node has: pgha forget --stop",
            )
        self._save(StateRecord())
        self._revoke_takeover()

    def _track_isolation(self, snapshot: Snapshot, now: float) -> None:
        """Track whether this node was isolated or suspended."""
        if now - self._ticked_at > self._settings.timing.isolation_timeout:
            # This process was suspended, so the missing heartbeats prove nothing about the peer.
            self._last_heartbeat_at, self._was_isolated = now, True
            self._durations.track("stalled", False, now)
        self._ticked_at = now
        isolated = self.silent_for(now) > self._settings.timing.message_max_age and snapshot.witness is Witness.SILENT
        self._isolated_for = self._durations.track("cut off", isolated, now)
        if self._isolated_for > self._settings.timing.isolation_timeout:
            self._was_isolated = True
        if (
            self.silent_for(now) > self._settings.timing.message_max_age + self._settings.timing.streaming_timeout
            and not snapshot.streaming
        ):
            # The standby may reboot and lack commits that clients cancelled meanwhile. This window protects
            # commits, so it does not grow with the failure tolerance.
            self._revoke_takeover()

    def _persist(self, decision: Decision, o: Observation) -> Decision:
        """Save the state record that results from a decision, and return the decision to execute."""
        try:
            if self._stopped_without_offer and decision.action is Action.START_PRIMARY:
                self._write(self.record)
            self._save(after_decision(self.record, decision, o))
        except OSError:
            if decision.action is Action.STOP:
                # Stop even if nothing can be written. The new state then lasts as long as this process.
                self.record = after_decision(self.record, decision, o)
                return decision
            if decision.action is not Action.OFFER or o.postgres is Postgres.STOPPED or o.requested == SWITCHOVER:
                raise
            # The peer takes over from a silent node only if PostgreSQL there does not respond either.
            self._stopped_without_offer = True
            return Decision(Action.STOP, "cannot_offer", f"{decision.text}, and the state file cannot be written")
        self._stopped_without_offer = self._stopped_without_offer and self.write_failed
        return decision

    def _save(self, record: StateRecord) -> None:
        if record != self.record:
            self._write(record)

    def _write(self, record: StateRecord) -> None:
        try:
            self._store(record)
        except OSError:
            self.write_failed = True
            raise
        self.record, self.write_failed = record, False

    def _revoke_takeover(self) -> None:
        if self._takeover_granted:
            self._session.mark_revoked()
        self._takeover_granted = False

    def _less_reachable_than_peer(self, snapshot: Snapshot) -> bool:
        """Return whether clients cannot reach this node but may reach the peer.

        After an outage of the ping target itself, the two nodes see it return at different times.
        """
        return snapshot.clients_reachable is False and (
            self.peer_state is None or self.peer_state.clients_reachable is not False
        )

    def _unhealthy_for(self, snapshot: Snapshot, now: float) -> float:
        """Count only the time in which the standby is well: a handover cures no stall that it has too (S11)."""
        peer = self.peer_state
        shared = peer is not None and (peer.disk_trouble or not peer.healthy)
        own = not snapshot.healthy and not shared
        stalled = own and snapshot.slow and snapshot.stalled_for != 0
        return max(
            self._durations.track("stalled", stalled, now, snapshot.stalled_for or 0.0),
            self._durations.track("unhealthy", own and not snapshot.slow, now),
        )

    def _orphaned_for(self, snapshot: Snapshot, now: float) -> float:
        """Count on through every attempt to start."""
        lasts = "orphaned" in self._durations.began and snapshot.postgres is not Postgres.PRIMARY
        return self._durations.track("orphaned", snapshot.orphaned or lasts, now)

    def _observe(self, snapshot: Snapshot, now: float) -> Observation:
        durations = self._durations
        stopped = self.record.offered and snapshot.postgres is Postgres.STOPPED
        fresh = not self._was_isolated and self.silent_for(now) <= self._settings.timing.message_max_age
        etcd = self.claims.observe(
            self.record, self.peer_state, snapshot.reply, fresh=fresh, granted=self._takeover_granted
        )
        return Observation(
            strict=self._settings.strict,
            fencing=self._settings.fencing,
            off_means_no_power=self._settings.off_means_no_power,
            timing=self._settings.timing,
            boot=self._boot,
            record=self.record,
            postgres=snapshot.postgres,
            healthy=snapshot.healthy,
            unhealthy_for=self._unhealthy_for(snapshot, now),
            slow=snapshot.slow,
            clients_reachable=snapshot.clients_reachable,
            unreachable_for=durations.track("unreached", self._less_reachable_than_peer(snapshot), now),
            streaming=snapshot.streaming,
            not_streaming_for=durations.track("unfollowed", snapshot.lagging or not snapshot.streaming, now),
            sync_active=snapshot.sync_active,
            caught_up=snapshot.caught_up,
            received=snapshot.received,
            clean=snapshot.clean,
            peer_state=self.peer_state,
            silent_for=self.silent_for(now),
            isolated_for=self._isolated_for,
            answers=snapshot.answers,
            witness=snapshot.witness,
            fenced=snapshot.fenced if self._fence_requested else FenceStatus.NOT_REQUESTED,
            offered_for=durations.track("offered", stopped, now),
            paused=snapshot.paused,
            requested=snapshot.requested,
            takeover_granted=self._takeover_granted,
            was_isolated=self._was_isolated,
            etcd=etcd,
            won_for=durations.track("won", etcd.won, now),
            ran_as_primary=snapshot.ran_as_primary,
            problem=snapshot.problem,
            disk_trouble=snapshot.disk_trouble,
            peer_hangs_for=snapshot.peer_hangs_for,
            lagging=snapshot.lagging,
            never_well=self._never_well,
            orphaned=snapshot.orphaned,
            late=snapshot.late,
            was_standby=snapshot.was_standby,
            connected=snapshot.connected,
            orphaned_for=self._orphaned_for(snapshot, now),
        )
