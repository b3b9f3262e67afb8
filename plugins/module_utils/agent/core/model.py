# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's data types: its state, observations, peer messages and decisions.

There are two nodes, each with an agent. A *term* is the period in which one node is primary. Terms are numbered, and a
node that takes over increments the number. The rules are in ``docs/adr/failover-agent.md``.

Enum values are stored and sent, so they never change. :mod:`.serialization` has the JSON key of each field.
"""

from __future__ import annotations

import enum
from dataclasses import dataclass, field, fields

from .arbitration import Outcome, Reply


class Role(enum.StrEnum):
    """A node's role in the latest term that it knows. Persistent."""

    PRIMARY = "primary"
    STANDBY = "standby"
    OUT = "out"
    """Its data is not a verified copy of the primary, so PostgreSQL is not started."""


class Postgres(enum.StrEnum):
    """The current state of PostgreSQL on a node."""

    PRIMARY = "primary"
    STANDBY = "standby"
    STARTING = "starting"
    """Running but not accepting connections: crash recovery, or a slow start or shutdown."""
    STOPPED = "stopped"
    """None of its processes is running."""
    UNKNOWN = "unknown"
    """Running but not responding."""


class Witness(enum.StrEnum):
    """What the witness reports about the peer. The witness is a separate host, or VRRP with the ping targets."""

    ALIVE = "alive"
    GONE = "gone"
    """The witness responds, and cannot reach PostgreSQL on the peer."""
    SILENT = "silent"
    """The witness does not respond, so this node may be the isolated one (S3)."""


class FenceStatus(enum.StrEnum):
    """The result of the last fencing request since the peer's last heartbeat."""

    NOT_REQUESTED = "not asked"
    IN_PROGRESS = "under way"
    ON = "on"
    """The fence device was only queried, and did not report the power as off."""
    OFF = "off"
    """The fence device reports the power as off, and the peer no longer responds on any address."""
    FAILED = "failed"


class Action(enum.StrEnum):
    """What an agent can do, one action at a time."""

    NOTHING = "nothing"
    START_PRIMARY = "start as primary"
    START_STANDBY = "start as standby"
    STOP = "stop"
    """Stop the local PostgreSQL immediately."""
    ENABLE_SYNC = "wait for the standby"
    """Turn synchronous replication on and verify it: the precondition for a takeover."""
    GRANT_TAKEOVER = "admit"
    """Report to the standby that it has every commit and may take over."""
    REVOKE_TAKEOVER = "withdraw"
    """Revoke the standby's permission to take over."""
    DISABLE_SYNC = "go on alone"
    """Turn synchronous replication off. Allowed only when the standby can no longer take over."""
    OFFER = "offer"
    """Stop the local PostgreSQL and offer the primary role to the peer."""
    CANCEL_OFFER = "resume"
    """Cancel an offer that the peer did not accept."""
    YIELD = "yield"
    """Give up the primary role irrevocably."""
    CHECK_POWER = "check power"
    """Ask the fence device whether the silent peer is off. Switches nothing off."""
    FENCE = "fence"
    CLAIM = "claim"
    """Ask etcd for the current admission: a primary drops it, and a standby takes it."""
    ADOPT_STORE = "adopt store"
    """Grant admissions under another etcd key, or under none."""
    PROMOTE = "promote"
    ADOPT_TERM = "follow"
    """Adopt the peer's newer term."""
    FORGET = "forget"
    """Discard a state record that the data directory contradicts."""


class Proof(enum.StrEnum):
    """Why a node may become primary (S1)."""

    STOPPED = "stopped"
    """The old primary has reported that it is stopped and has irrevocably given up its role."""
    OFF = "off"
    """The fence device reports the old primary as powered off, and it no longer responds."""
    CANNOT_ACKNOWLEDGE = "cannot acknowledge"
    """Every commit on the old primary waits for this node, and only this node could release it."""
    TAKEN = "taken in etcd"
    """Every commit on the old primary waits for this node, and etcd will refuse to let it drop this node."""
    OWN_TERM = "untouched"
    """This node holds the term, and the peer cannot have started a newer one."""
    OPERATOR = "operator"
    """The operator has requested it explicitly and accepted the possible data loss."""


@dataclass(frozen=True)
class StateRecord:
    """The content of the state file. It is durable before the agent acts on it or reports it.

    :ivar term: the latest term that this node knows; 0 if its past is unknown.
    :ivar boot: the boot in which the record was written.
    :ivar sync_required: on a primary: the standby may take over, or may still believe so; commits must wait for it.
    :ivar eligible: on a standby: the primary of this term waits for this node. Valid only in the boot in which it was
        written: after a reboot the node needs a new grant.
    :ivar offered: on a primary: PostgreSQL is stopped or stopping, and the peer may request the takeover.
    :ivar yielded: this term was handed to the peer irrevocably, whether or not the peer has started it.
    :ivar forced: on a primary: the operator started this term.
    :ivar was_primary: on a node that is out: it is a former primary, and no playbook has taken charge of it.
    :ivar may_rejoin: on such a node: the primary of this term has every commit that this node acknowledged.
    :ivar store: the identity of the etcd key that decides about the admissions; empty if none does.
    :ivar admission: with a store, the number of the last admission in this term.
    """

    term: int = 0
    role: Role = Role.OUT
    boot: str = ""
    sync_required: bool = False
    eligible: bool = False
    offered: bool = False
    yielded: bool = False
    forced: bool = False
    was_primary: bool = False
    may_rejoin: bool = False
    store: str = ""
    admission: int = 0


@dataclass(frozen=True)
class PeerState:
    """The state that an agent sends in each heartbeat.

    :ivar term: the latest term that it knows.
    :ivar wants_takeover: it requests the takeover that the receiver offers.
    :ivar grants_takeover: it is primary, its commits wait for the receiver, and the receiver has all of them.
    :ivar eligible: it is a standby that may take over; false if the grant predates its last boot.
    :ivar revocation_acked: it sent this after reading a heartbeat of ours without a grant. Set by the receiver.
    :ivar healthy: its PostgreSQL works as its role requires.
    :ivar clients_reachable: it reaches the client network; None without ping targets.
    :ivar received: its WAL position in bytes; for a stopped primary, the location of its last checkpoint.
    :ivar clean: its PostgreSQL was shut down cleanly.
    :ivar strict: it never commits without its standby. A mode change reaches the nodes one after the other.
    :ivar forced: the operator started its term.
    :ivar switchover: it is handing over at the operator's request.
    :ivar etcd: it is configured for etcd. ``store`` and ``admission`` are those of its state record.
    :ivar disk_trouble: one of its disks is stalled, full or failing.
    :ivar sickness: why this primary is giving up. If it then falls silent, it could not finish the handover.
    :ivar serves_reads: it is a standby that has the read VIP.
    """

    term: int
    role: Role
    postgres: Postgres
    sync_required: bool = False
    eligible: bool = False
    offered: bool = False
    yielded: bool = False
    wants_takeover: bool = False
    grants_takeover: bool = False
    revocation_acked: bool = False
    healthy: bool = True
    clients_reachable: bool | None = None
    paused: bool = False
    received: int = 0
    clean: bool = False
    strict: bool = False
    forced: bool = False
    switchover: bool = False
    etcd: bool = False
    store: str = ""
    admission: int = 0
    disk_trouble: bool = False
    sickness: str = ""
    serves_reads: bool = False

    @property
    def gave_up_admission(self) -> bool:
        """Whether it has acknowledged that it may not take over."""
        return self.revocation_acked and not self.eligible


@dataclass(frozen=True)
class Arbitration:
    """What is known of the etcd key.

    :ivar configured: this node is configured for etcd.
    :ivar store: on a primary: the store under which it should grant the next admission.
    :ivar outcome: of the claim if ``claimed``, and otherwise of the routine request.
    :ivar term: the term that the key last had.
    """

    configured: bool = False
    store: str = ""
    outcome: Outcome = Outcome.UNKNOWN
    claimed: bool = False
    term: int = 0

    @property
    def won(self) -> bool:
        """Whether etcd has given the current admission to this node."""
        return self.claimed and self.outcome is Outcome.GRANTED


@dataclass(frozen=True)
class Timing:
    """Timeouts in seconds. The defaults are those of the default failure tolerance.

    :ivar message_max_age: a heartbeat counts as the peer's current state for this long.
    :ivar standby_timeout: the primary fences a standby that is not streaming and has been silent for this long.
    :ivar primary_timeout: a standby treats a silent primary as lost after this long. It exceeds ``standby_timeout``, so
        that the primary acts first in a network partition.
    :ivar streaming_timeout: a standby whose agent responds may no longer take over after not streaming for this long.
    :ivar sync_standby_timeout: after this long, commits stop waiting for such a standby.
    :ivar handover_timeout: an offer that the peer does not accept is cancelled after this long.
    :ivar unhealthy_timeout: a primary whose writes fail (a dead or full disk) hands over after this long.
    :ivar slow_write_timeout: a primary that makes no progress is replaced after this long (S11).
    :ivar client_network_timeout: a primary that clients cannot reach hands over after this long.
    :ivar isolation_timeout: a node that has reached neither peer nor witness for this long no longer trusts a fence
        device alone.
    :ivar fence_delay: for this much longer a standby only queries the primary's power. One node must survive a
        partition, and a BMC can take a second or two to execute the primary's request.
    :ivar kill_timeout: PostgreSQL that survives a stop for this long cannot be killed, usually because its disk hangs.
    :ivar final_wal_timeout: before taking over, a standby waits this long for the last WAL of a clean shutdown.
    """

    message_max_age: float = 1.0
    standby_timeout: float = 6.0
    primary_timeout: float = 6.5
    streaming_timeout: float = 1.5
    sync_standby_timeout: float = 5.5
    handover_timeout: float = 5.0
    unhealthy_timeout: float = 5.0
    slow_write_timeout: float = 15.0
    client_network_timeout: float = 7.0
    isolation_timeout: float = 2.0
    fence_delay: float = 3.0
    kill_timeout: float = 2.0
    final_wal_timeout: float = 1.0


TIMING_KEYS = tuple(sorted(one.name for one in fields(Timing)))


@dataclass(frozen=True)
class Snapshot:
    """The monitor's input to one tick. Each field means the same as in :class:`Observation`.

    :ivar polled: the first poll of PostgreSQL has finished.
    :ivar reply: the last reply of etcd.
    :ivar stalled_for: the seconds without progress; 0 if PostgreSQL is only slow, and None if that is not known.
    """

    postgres: Postgres
    healthy: bool = True
    clients_reachable: bool | None = None
    streaming: bool = False
    sync_active: bool | None = None
    caught_up: bool = False
    received: int = 0
    clean: bool = False
    answers: bool = False
    witness: Witness = Witness.SILENT
    fenced: FenceStatus = FenceStatus.NOT_REQUESTED
    paused: bool = False
    requested: str = ""
    polled: bool = True
    slow: bool = False
    reply: Reply | None = None
    ran_as_primary: bool = False
    stalled_for: float | None = None
    problem: str = ""
    disk_trouble: bool = False
    peer_hangs_for: float = 0.0
    lagging: bool = False
    orphaned: bool = False
    late: bool = False
    was_standby: bool = False
    connected: bool = False


@dataclass(frozen=True)
class Observation:
    """Everything that a decision is based on. Durations are in seconds.

    :ivar strict: the primary never commits without the standby.
    :ivar fencing: the peer has a fence device.
    :ivar off_means_no_power: none of those devices reports a suspended machine as off.
    :ivar boot: the current boot.
    :ivar healthy: PostgreSQL works as its role requires; on a primary, test writes to every tablespace succeed.
    :ivar unhealthy_for: for how long it has not, for a cause that the standby does not share.
    :ivar slow: it is unhealthy because of a timeout, not because of an error.
    :ivar clients_reachable: this node reaches the client network; None without ping targets.
    :ivar unreachable_for: for how long it has not, while the peer may have.
    :ivar streaming: on a primary: the peer streams from it; on a standby: it streams and has received data recently.
    :ivar not_streaming_for: for how long that has been false.
    :ivar sync_active: on a primary: synchronous replication is verified to be in effect; None if unknown.
    :ivar caught_up: on a primary: the peer has all WAL from before synchronous replication took effect and from before
        it started streaming.
    :ivar received: this node's WAL position in bytes; if PostgreSQL is stopped, the location of its last checkpoint.
    :ivar clean: PostgreSQL was shut down cleanly.
    :ivar peer_state: the peer's last heartbeat; None if this process has not received one.
    :ivar silent_for: the age of that heartbeat, or of this process if there was none.
    :ivar isolated_for: for how long both the peer's agent and the witness have been unreachable.
    :ivar answers: PostgreSQL on the peer has responded on one of its addresses since the last heartbeat.
    :ivar offered_for: how long ago PostgreSQL was stopped for a handover.
    :ivar requested: the operator's request: ``switchover`` (on the primary) or ``failover`` (on the node to promote).
    :ivar takeover_granted: this process has granted the peer permission to take over and has not revoked it.
    :ivar was_isolated: since the last heartbeat this node has lost the witness too, or was suspended. Only the peer can
        report what it did meanwhile, because a fence device may misreport.
    :ivar won_for: for how long etcd has given the admission to this node.
    :ivar ran_as_primary: PostgreSQL is stopped, and its data directory is known to be a primary's.
    :ivar problem: why PostgreSQL is unhealthy.
    :ivar disk_trouble: a disk of this node is stalled, full or failing.
    :ivar peer_hangs_for: on a standby with sound disks: for how long the primary has neither sent WAL nor committed.
    :ivar lagging: on a primary: the peer streams so slowly that no commit completes. That counts as not streaming.
    :ivar never_well: it has not been healthy with a standby since its promotion, so the cause would follow a handover.
    :ivar orphaned: the postmaster has died with a subscription, which may have confirmed rows that the peer lacks.
    :ivar orphaned_for: for how long PostgreSQL has not run as the primary since then.
    :ivar late: the state is unknown only because the poll has failed: the postmaster runs, and is not stopping.
    :ivar was_standby: the poll is late, and the last one that succeeded found a standby.
    :ivar connected: on a standby: its WAL receiver is connected, whether or not WAL arrives.
    """

    strict: bool
    fencing: bool
    boot: str
    record: StateRecord
    postgres: Postgres
    healthy: bool = True
    unhealthy_for: float = 0.0
    slow: bool = False
    clients_reachable: bool | None = None
    unreachable_for: float = 0.0
    streaming: bool = False
    not_streaming_for: float = 0.0
    sync_active: bool | None = None
    caught_up: bool = False
    received: int = 0
    clean: bool = False
    peer_state: PeerState | None = None
    silent_for: float = 0.0
    isolated_for: float = 0.0
    answers: bool = False
    witness: Witness = Witness.SILENT
    fenced: FenceStatus = FenceStatus.NOT_REQUESTED
    offered_for: float = 0.0
    paused: bool = False
    requested: str = ""
    takeover_granted: bool = False
    was_isolated: bool = True
    off_means_no_power: bool = False
    etcd: Arbitration = Arbitration()
    won_for: float = 0.0
    ran_as_primary: bool = False
    problem: str = ""
    disk_trouble: bool = False
    peer_hangs_for: float = 0.0
    lagging: bool = False
    never_well: bool = False
    orphaned: bool = False
    orphaned_for: float = 0.0
    late: bool = False
    was_standby: bool = False
    connected: bool = False
    timing: Timing = field(default_factory=Timing)

    def is_sick(self, within: float = 0.0) -> bool:
        """Return whether PostgreSQL has been unhealthy for too long, or will have been within some seconds."""
        limit = self.timing.slow_write_timeout if self.slow else self.timing.unhealthy_timeout
        return not (self.healthy or self.never_well) and self.unhealthy_for > max(limit - within, 0)

    @property
    def peer_sickness(self) -> str:
        """Why this standby need not wait for a silent primary, whatever still answers there (S11)."""
        if self.peer_state is not None and self.peer_state.sickness and not self.disk_trouble:
            return self.peer_state.sickness
        return "PostgreSQL completes no commit" if self.peer_hangs_for > self.timing.slow_write_timeout else ""

    @property
    def fresh(self) -> bool:
        """Whether the peer's last heartbeat is recent enough to count as its current state."""
        return self.peer_state is not None and self.silent_for <= self.timing.message_max_age

    @property
    def peer_lost_state(self) -> bool:
        """Whether the peer last reported no term. It then cannot know whether it has taken over."""
        return self.peer_state is not None and not self.peer_state.term

    @property
    def record_outdated(self) -> bool:
        """Whether this node was promoted after it wrote the record that it has found at boot."""
        handed_over = self.record.yielded and self.clean
        return (
            self.record.role is Role.STANDBY
            and self.record.boot != self.boot
            and self.ran_as_primary
            and not handed_over
        )

    @property
    def may_take_over(self) -> bool:
        """Whether, as far as this node knows, the primary of this term waits for it."""
        return self.record.eligible and self.record.boot == self.boot

    @property
    def overtaken(self) -> bool:
        """Whether etcd shows that the silent peer of this primary has taken over."""
        silent = self.was_isolated or not self.fresh or self.peer_lost_state
        taken = self.etcd.outcome is Outcome.LOST and self.record.sync_required and not self.streaming
        return self.record.role is Role.PRIMARY and silent and (taken or self.etcd.outcome is Outcome.SUPERSEDED)

    @property
    def in_fence_delay(self) -> bool:
        """Whether the primary may be about to fence this node. A primary in strict mode never does."""
        early = self.silent_for <= self.timing.primary_timeout + self.timing.fence_delay and self.timing.fence_delay > 0
        return early and self.record.role is Role.STANDBY and not (self.strict or self.requested or self.peer_sickness)

    @property
    def wants_takeover(self) -> bool:
        """Whether this node requests the takeover that the peer offers."""
        peer_state, record = self.peer_state, self.record
        if peer_state is None or not self.fresh or self.paused or not self.healthy or self.clients_reachable is False:
            return False
        offered = peer_state.role is Role.PRIMARY and peer_state.offered and peer_state.postgres is Postgres.STOPPED
        able = record.role is Role.STANDBY and self.postgres is Postgres.STANDBY and self.may_take_over
        if not offered or not able or peer_state.term != record.term:
            return False
        # Wait for the last WAL: once it is here, the old primary can become a standby without a rebuild.
        return (
            not peer_state.clean
            or self.received > peer_state.received
            or self.not_streaming_for > self.timing.final_wal_timeout
        )


@dataclass(frozen=True)
class Decision:
    """What to do now, and why.

    :ivar reason: a stable keyword for scripts.
    :ivar text: one sentence for the operator.
    :ivar proof: why this node may be primary; set with :attr:`Action.PROMOTE` and :attr:`Action.START_PRIMARY`, and
        when the operator releases a primary from its synchronous standby.
    """

    action: Action
    reason: str
    text: str
    proof: Proof | None = None
