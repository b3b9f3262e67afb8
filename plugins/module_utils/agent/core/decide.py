# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The failover decision: a pure function of an observation, without clock or I/O.

Anything unknown counts against acting (S3). The rules are in ``docs/adr/failover-agent.md``. The tests check each of
them against random observations and by a search of the histories of two nodes.
"""

from __future__ import annotations

from dataclasses import replace

from .arbitration import Outcome
from .model import Action, Decision, FenceStatus, Observation, PeerState, Postgres, Proof, Role, Witness

SWITCHOVER, FAILOVER = "switchover", "failover"
FAILOVER_PEER_OFF = "failover_seen_off"
"""A failover by an operator who has verified that the peer is powered off."""
WAS_ISOLATED = "this node was isolated, or its pgha-agent has just started"
ISOLATED = "the peer and the witness are unreachable, and the peer may take over"
CHECK_POWER_SECONDS = 2.0
"""The time that a power status query usually needs at most. Fencing preempts a query that takes longer."""
FENCE_PATIENCE_SECONDS = 5.0
"""A node that has won in etcd waits this long for a fence device. A dead BMC would take half a minute to fail."""
RESTART_SECONDS = 15.0
"""A subscriber whose postmaster has died hands over if it is still down after this long, and not in crash recovery."""
OVERTAKEN = "etcd shows that the peer has taken over"


def no_action(reason: str, text: str) -> Decision:
    """Return a decision to do nothing, with its reason."""
    return Decision(Action.NOTHING, reason, text)


def handover_blocker(o: Observation) -> str:
    """Return why this primary cannot hand over to its peer now; an empty string if it can."""
    peer_state = o.peer_state
    if peer_state is None or not o.fresh:
        return "pgha-agent on the peer does not respond"
    if not o.record.sync_required or not peer_state.eligible or peer_state.term != o.record.term:
        return "the peer is not known to have every commit"
    if peer_state.role is not Role.STANDBY or peer_state.postgres is not Postgres.STANDBY or not peer_state.healthy:
        return "PostgreSQL on the peer is not a healthy standby"
    if peer_state.paused:
        return "pgha-agent on the peer is paused"
    if peer_state.clients_reachable is False:
        return "the peer cannot reach the client network either"
    return ""


def decide(o: Observation) -> Decision:
    """Return what to do now, and why."""
    if o.paused:
        return no_action("paused", "pgha-agent is paused: run pgha resume")
    if o.record_outdated:
        return Decision(Action.FORGET, "outdated", "the state file is a standby's, but the data is a primary's")
    newer = _newer_term(o)
    if newer is not None:
        return newer
    return {Role.PRIMARY: _primary, Role.STANDBY: _standby, Role.OUT: _out}[o.record.role](o)


def _newer_term(o: Observation) -> Decision | None:
    peer_state, record = o.peer_state, o.record
    if peer_state is None or not o.fresh or peer_state.term <= record.term:
        return None
    if peer_state.role is Role.PRIMARY:
        if not record.term and (peer_state.postgres is not Postgres.PRIMARY or peer_state.sync_required):
            # The lost state file may have held a newer term, and the peer would trust this node's report.
            return None
        if o.postgres is Postgres.PRIMARY or (record.role is Role.PRIMARY and o.postgres is not Postgres.STOPPED):
            return Decision(Action.STOP, "superseded", f"the peer is primary in term {peer_state.term}")
        return Decision(Action.ADOPT_TERM, "newer_reign", f"the peer is primary in term {peer_state.term}")
    if peer_state.yielded and peer_state.term == record.term + 1 and record.role is Role.STANDBY:
        # A term is only yielded to a node that has every commit, and the old primary never takes it back.
        return Decision(Action.PROMOTE, "yielded", "the old primary has stopped and handed over", Proof.STOPPED)
    return _vacant_term(o, peer_state.term)


def _vacant_term(o: Observation, number: int) -> Decision | None:
    """The peer has a newer term and is not primary. Only a manual failover, with a higher term, resolves that."""
    if o.requested in (FAILOVER, FAILOVER_PEER_OFF):
        if o.record.role is not Role.PRIMARY:
            return None
        if o.postgres is Postgres.STOPPED:
            return _manual_failover(o)
    return no_action("unknown_reign", f"the peer knows of term {number} and is not its primary")


def _primary(o: Observation) -> Decision:
    if o.postgres is Postgres.STOPPED:
        return _stopped_primary(o)
    if o.overtaken:
        return Decision(Action.STOP, "overtaken", OVERTAKEN)
    # A recovery may take any time, unless its disk hangs.
    if o.postgres is Postgres.STARTING and not (o.is_sick() and (o.record.offered or not handover_blocker(o))):
        return no_action("starting", "PostgreSQL is starting or stopping")
    if o.record.boot != o.boot:
        return Decision(Action.STOP, "started_by_itself", "PostgreSQL was started after boot, but not by pgha-agent")
    if o.record.offered:
        return Decision(Action.OFFER, "stopping", "PostgreSQL is being stopped to hand over to the peer")
    if o.postgres is Postgres.STANDBY:
        return Decision(Action.PROMOTE, "unfinished", "this node has won the term and is not promoted yet")
    # Not immediately: a single lost ping would force the last node through crash recovery.
    if _isolated(o) and o.isolated_for > o.timing.isolation_timeout:
        return Decision(Action.STOP, "cut_off", ISOLATED)
    return _hand_over_or_lead(o)


def _hand_over_or_lead(o: Observation) -> Decision:
    cause = _handover_cause(o)
    if cause and o.orphaned:
        return Decision(Action.STOP, "orphans", "processes of a dead postmaster are in the way of its restart")
    if cause:
        refusal = handover_blocker(o)
        if not refusal:
            return Decision(Action.OFFER, *cause)
        if o.requested == SWITCHOVER:
            return no_action("cannot_hand", refusal)
    if o.postgres is Postgres.UNKNOWN or (o.slow and not o.healthy and o.record.sync_required):
        # Its own hang may have stopped the stream, and it must not drop or fence its successor for that.
        return no_action("hanging", o.problem or "PostgreSQL is running but does not respond")
    return _manage_standby(o)


def _isolated(o: Observation) -> bool:
    """Return whether this primary is isolated. It must stop before the peer takes over, and cannot commit anyway.

    This also holds with fencing: a fence device that misreports would leave two nodes in the primary role.
    """
    silent = o.silent_for > o.timing.standby_timeout and not o.streaming
    return o.record.sync_required and silent and o.witness is Witness.SILENT


def _handover_cause(o: Observation) -> tuple[str, str] | None:
    if o.requested == SWITCHOVER:
        return "switchover", "the operator requested a switchover"
    if o.is_sick():
        return "ailing", o.problem or "PostgreSQL on this node is unhealthy"
    if o.clients_reachable is False and o.unreachable_for > o.timing.client_network_timeout:
        return "unreachable", "clients cannot reach this node"
    return None


def _manage_standby(o: Observation) -> Decision:
    """Decide on a healthy primary: make the standby eligible for takeover, or stop waiting for it."""
    peer_state, record = o.peer_state, o.record
    known = peer_state is not None and o.fresh
    is_our_standby = (
        known and peer_state is not None and peer_state.role is Role.STANDBY and peer_state.term == record.term
    )
    if o.takeover_granted and known and not is_our_standby:
        return Decision(Action.REVOKE_TAKEOVER, "not_its_standby", "the peer is no longer a standby in this term")
    if o.streaming and not o.lagging and (is_our_standby or not known):
        return _standby_streaming(o, is_our_standby)
    if o.takeover_granted and known:
        # In strict mode too: a client that cancels a waiting commit sees it succeed, and the standby may lack it.
        return _release_standby(o)
    if o.strict and o.sync_active is False:
        return no_action(
            "strict", "the standby is down, and synchronous replication is off: strict mode was set without it"
        )
    if o.strict:
        return no_action("strict", "the standby is down, and commits wait for it (strict mode)")
    if not record.sync_required:
        if o.sync_active is not False:
            return Decision(Action.DISABLE_SYNC, "alone", "synchronous replication must be off")
        return no_action("alone", "running without a synchronous standby: only this node has the latest commits")
    return _release_standby(o)


def _standby_streaming(o: Observation, is_our_standby: bool) -> Decision:
    if not is_our_standby:
        return no_action("deaf", "the standby is streaming, but its pgha-agent does not respond")
    if o.takeover_granted and o.sync_active is False:
        return Decision(
            Action.REVOKE_TAKEOVER, "not_waiting", "synchronous replication is off: the standby may lack commits"
        )
    if not o.record.sync_required or o.sync_active is not True:
        return Decision(Action.ENABLE_SYNC, "followed", "the standby is streaming: enabling synchronous replication")
    if not o.caught_up:
        return no_action("catching_up", "the standby is catching up")
    if o.etcd.store != o.record.store or o.etcd.outcome is Outcome.LOST:
        return _renew_admission(o)
    if not o.takeover_granted:
        return Decision(Action.GRANT_TAKEOVER, "caught_up", "the standby has every commit and may take over")
    return no_action("redundant", "the standby has every commit and may take over")


def _renew_admission(o: Observation) -> Decision:
    """End an admission that belongs to another store, or that the standby has taken without being promoted.

    Both nodes must mean the same key, or both none. So the store changes only while the standby has no admission.
    """
    if o.takeover_granted:
        return Decision(Action.REVOKE_TAKEOVER, "renewing", "etcd has changed: the standby needs a new admission")
    if o.peer_state is None or not o.peer_state.gave_up_admission:
        return no_action("withdrawing", "waiting for the standby to acknowledge that it may not take over")
    text = "etcd decides who continues if a node is lost" if o.etcd.store else "etcd is no longer used"
    return Decision(Action.ADOPT_STORE, "enrolled", text)


def _arbitrate(o: Observation, lost: str, success: Decision) -> Decision:
    """Win the admission in etcd, and then fence the peer if its device responds.

    Fencing alone is no proof here: the peer may have won, and acknowledged commits, before it was powered off.
    """
    if not o.etcd.claimed or o.etcd.outcome is Outcome.UNKNOWN:
        return Decision(Action.CLAIM, "claiming", f"{lost}: waiting for etcd")
    if o.etcd.outcome is Outcome.DISTRUSTED:
        return no_action("etcd_distrusted", f"{lost}, and etcd was wiped or rolled back: it cannot decide")
    if not o.etcd.won:
        return no_action("lost_in_etcd", f"{lost}, and etcd shows that it has continued without this node")
    if o.fencing and o.fenced not in (FenceStatus.OFF, FenceStatus.FAILED) and o.won_for < FENCE_PATIENCE_SECONDS:
        return _fence(o, "won_in_etcd", lost)
    return success


def _release_standby(o: Observation) -> Decision:
    """Commits wait for a standby that is not streaming: make sure that it cannot take over, then release them."""
    if o.peer_state is not None and o.fresh:
        return _not_streaming(o, o.peer_state)
    if o.silent_for <= o.timing.standby_timeout:
        return _standby_may_be_stalled(o)
    if o.requested in (FAILOVER, FAILOVER_PEER_OFF):
        return _manual_failover(o)
    if o.witness is Witness.SILENT:
        return no_action("no_arbiter", "the standby and the witness are unreachable: this node may be isolated")
    if o.record.store:
        return _drop_standby(o)
    if o.was_isolated:
        return no_action(
            "doubtful", f"{WAS_ISOLATED}: the standby may have taken over, and only it can confirm otherwise"
        )
    if o.fencing and o.fenced is FenceStatus.OFF:
        return Decision(Action.DISABLE_SYNC, "standby_off", "the standby is confirmed to be powered off")
    return _fence(o, "standby_lost", "the standby is lost, and commits wait for it")


def _drop_standby(o: Observation, lost: str = "the standby is lost") -> Decision:
    dropped = Decision(Action.DISABLE_SYNC, "dropped", "etcd has recorded that the standby may not take over")
    return _arbitrate(o, lost, dropped)


def _not_streaming(o: Observation, peer_state: PeerState) -> Decision:
    """The standby's agent responds. Revoke its permission early, but drop it only after the failure tolerance."""
    # There is no point in waiting for a standby whose PostgreSQL was stopped, even for a restart.
    if peer_state.postgres is Postgres.STANDBY and o.not_streaming_for <= o.timing.streaming_timeout:
        return no_action("patience", "the standby has just stopped streaming")
    if o.takeover_granted:
        return Decision(Action.REVOKE_TAKEOVER, "not_following", "the standby is not streaming")
    if not peer_state.gave_up_admission:
        return no_action("withdrawing", "waiting for the standby to acknowledge that it may not take over")
    if o.peer_lost_state and o.record.store:
        if o.requested in (FAILOVER, FAILOVER_PEER_OFF):
            return _manual_failover(o)
        # It may have taken over and forgotten that. Its agent responds and keeps it from writing, so it is not fenced.
        return _drop_standby(replace(o, fencing=False), "the standby has lost its state file")
    runs = peer_state.role is Role.STANDBY and peer_state.postgres in (Postgres.STANDBY, Postgres.UNKNOWN)
    if runs and o.not_streaming_for <= o.timing.sync_standby_timeout:
        return no_action("patience", "the standby is not streaming, and may only be stalled")
    return Decision(Action.DISABLE_SYNC, "withdrawn", "the standby has acknowledged that it may not take over")


def _standby_may_be_stalled(o: Observation) -> Decision:
    """The standby is silent within the failure tolerance: only proof that it is off ends the wait (S7)."""
    if o.fencing and o.off_means_no_power and o.witness is not Witness.SILENT and not o.was_isolated:
        if o.fenced is FenceStatus.OFF and o.record.store:
            return _drop_standby(o)
        if o.fenced is FenceStatus.OFF:
            return Decision(Action.DISABLE_SYNC, "standby_off", "the standby is confirmed to be powered off")
        # Keep the fence device free for the end of the tolerance: some BMCs serve only one request at a time.
        if o.silent_for + CHECK_POWER_SECONDS <= o.timing.standby_timeout:
            return Decision(Action.CHECK_POWER, "standby_silent", "no heartbeat from the standby: checking its power")
    return no_action("patience", "no heartbeat from the standby, still within the failure tolerance")


def _fence(o: Observation, reason: str, text: str) -> Decision:
    if not o.fencing:
        return no_action("no_fencing", f"{text}; it has no fence device")
    if o.fenced is FenceStatus.IN_PROGRESS:
        return no_action("fencing", f"{text}; fencing is in progress")
    return Decision(Action.FENCE, reason, text)


def _stopped_primary(o: Observation) -> Decision:
    if o.record.offered:
        return _offering(o)
    peer_state, rebooted = o.peer_state, o.record.boot != o.boot
    if o.requested in (FAILOVER, FAILOVER_PEER_OFF) and (o.peer_lost_state or not o.fresh):
        return _manual_failover(o)
    if rebooted and not o.fresh:
        return no_action(
            "returned", "this node was primary before it rebooted; only the peer can confirm that it still is"
        )
    if o.peer_lost_state and (rebooted or o.record.sync_required):
        return no_action(
            "forgotten", "the peer has lost its state file and may have been primary since: run failover.yml"
        )
    if o.fresh and peer_state is not None and peer_state.role is Role.PRIMARY:
        return no_action("two_records", "both nodes claim to be primary in the same term: run failover.yml")
    if rebooted and peer_state is not None and peer_state.eligible and not o.record.sync_required:
        # The record may be older than the admission, and would turn synchronous replication off.
        return no_action("withdrawing", "waiting for the standby to acknowledge that it may not take over")
    return _restart_or_offer(o, rebooted=rebooted)


def _restart_or_offer(o: Observation, *, rebooted: bool) -> Decision:
    if o.overtaken:
        return no_action("overtaken", OVERTAKEN)
    if _isolated(o):
        return no_action("cut_off", ISOLATED)
    # When the network returns, the witness may respond before the first heartbeat arrives (S2).
    if o.was_isolated and o.record.sync_required and not o.fresh:
        if o.record.store and not o.strict and o.silent_for > o.timing.standby_timeout:
            start = Decision(
                Action.START_PRIMARY, "dropped", "etcd shows that the peer has not taken over", Proof.OWN_TERM
            )
            return _arbitrate(o, "the standby is lost", start)
        return no_action("doubtful", f"{WAS_ISOLATED}: only the peer can confirm that it has not taken over")
    if o.orphaned and o.orphaned_for <= RESTART_SECONDS:
        text = "PostgreSQL has crashed, and a subscription may have confirmed rows that only this node has"
        return Decision(Action.START_PRIMARY, "subscribes", text, Proof.OWN_TERM)
    if not handover_blocker(o):
        return Decision(Action.OFFER, "stopped", "PostgreSQL on this node is down, and the standby has every commit")
    text = "the peer has not started a newer term" if rebooted else "this node still holds the term"
    return Decision(Action.START_PRIMARY, "own_reign", text, Proof.OWN_TERM)


def _offering(o: Observation) -> Decision:
    peer_state = o.peer_state
    if (
        peer_state is not None
        and o.fresh
        and peer_state.wants_takeover
        and peer_state.eligible
        and peer_state.term == o.record.term
    ):
        return Decision(Action.YIELD, "taken", "the peer is taking over")
    if o.offered_for > o.timing.handover_timeout or (o.fresh and handover_blocker(o)):
        cause = handover_blocker(o) or "it did not request the takeover in time"
        return Decision(Action.CANCEL_OFFER, "not_taken", f"the peer did not take over: {cause}")
    return no_action("offering", "PostgreSQL is stopped; waiting for the peer to take over")


def _standby(o: Observation) -> Decision:
    if o.postgres is Postgres.PRIMARY:
        return Decision(Action.STOP, "not_its_reign", "PostgreSQL accepts writes, but this node must be a standby")
    if o.postgres is Postgres.STOPPED:
        return Decision(Action.START_STANDBY, "standby_down", "PostgreSQL is not running on this standby")
    if o.requested in (FAILOVER, FAILOVER_PEER_OFF):
        return _manual_failover(o)
    if o.fresh:
        return no_action("taking" if o.wants_takeover else "following", "pgha-agent on the peer responds")
    if not o.may_take_over:
        return no_action("not_admitted", "this node is not known to have every commit")
    return _primary_silent(o)


def _against_takeover(o: Observation) -> Decision | None:
    """Return what blocks a takeover from a silent primary, apart from recently received WAL."""
    for applies, reason, text in (
        (o.answers and not o.peer_sickness, "answers", "no heartbeat from the primary, but its PostgreSQL responds"),
        (o.clients_reachable is False, "unreachable", "clients could not reach this node"),
        (o.witness is Witness.SILENT, "no_arbiter", "the witness does not respond: this node may be isolated"),
        (
            o.witness is Witness.ALIVE and not o.peer_sickness,
            "seen_by_arbiter",
            "the witness still reaches the primary",
        ),
        (
            o.was_isolated and not o.record.store,
            "doubtful",
            f"{WAS_ISOLATED}: the primary may have committed without this standby",
        ),
        (o.postgres is not Postgres.STANDBY or not o.healthy, "not_ready", "this node is not a healthy standby"),
    ):
        if applies:
            return no_action(reason, text)
    return None


def _primary_silent(o: Observation) -> Decision:
    """This standby has every commit and gets no heartbeat. Take over only if all other evidence agrees."""
    against = _against_takeover(o)
    lost = f"the primary is sick ({o.peer_sickness})" if o.peer_sickness else "the primary is lost"
    if o.silent_for <= o.timing.primary_timeout and not o.peer_sickness:
        # S7: within the failure tolerance, only proof that the primary is off counts.
        # A status query is harmless, and need not wait until the connection attempt to the primary has timed out.
        blocker = against if o.fenced is FenceStatus.OFF else _against_takeover(replace(o, answers=False))
        if blocker is not None or not (o.fencing and o.off_means_no_power):
            return no_action("patience", "no heartbeat from the primary, still within the failure tolerance")
        if o.fenced is not FenceStatus.OFF:
            return Decision(Action.CHECK_POWER, "primary_silent", "no heartbeat from the primary: checking its power")
    if o.streaming and not o.peer_sickness:
        return no_action("receives", "no heartbeat from the primary, but its WAL still arrives")
    if against is not None:
        return against
    if o.record.store:
        text = f"{lost}, and etcd has recorded that it may not continue without this node"
        return _arbitrate(o, lost, Decision(Action.PROMOTE, "taken_in_etcd", text, Proof.TAKEN))
    if o.fencing and o.fenced is FenceStatus.OFF:
        return Decision(Action.PROMOTE, "primary_off", "the primary is confirmed to be powered off", Proof.OFF)
    if not o.fencing and o.strict:
        if o.peer_state is None or not o.peer_state.strict:
            return no_action(
                "not_strict", "the primary was lost before it was in strict mode: this node may lack commits"
            )
        text = f"{lost}, and cannot acknowledge a commit without this node"
        return Decision(Action.PROMOTE, "primary_gone", text, Proof.CANNOT_ACKNOWLEDGE)
    if o.in_fence_delay and o.fenced is FenceStatus.ON:
        return no_action("gives_way", "the primary is lost but powered on: waiting for the fence delay")
    return _fence(o, "primary_lost", lost)


def _out(o: Observation) -> Decision:
    if o.postgres is Postgres.PRIMARY:
        return Decision(Action.STOP, "not_proven", "PostgreSQL accepts writes, but its data is not verified")
    if o.requested in (FAILOVER, FAILOVER_PEER_OFF):
        order = _manual_failover(o)
        if order.action is not Action.PROMOTE or o.postgres is Postgres.STANDBY:
            return order
        if o.postgres is not Postgres.STOPPED:
            return no_action("starting", "PostgreSQL is starting or stopping")
        # Start it first: an interrupted copy does not start, and must not win the term.
        return Decision(Action.START_STANDBY, order.reason, order.text)
    return no_action("out", "the data on this node is not a verified copy of the primary: run rebuild_standby.yml")


def _manual_failover(o: Observation) -> Decision:
    """The operator wants this node as primary, and accepts the loss of commits that only the peer has."""
    peer_state = o.peer_state
    if peer_state is not None and o.fresh:
        if peer_state.role is Role.PRIMARY and peer_state.postgres is Postgres.STOPPED:
            text = "the peer holds the term, and its pgha-agent may start PostgreSQL at any moment"
            return no_action(
                "may_start", f"{text}; if PostgreSQL cannot start there, run there: systemctl stop pgha-agent"
            )
        if peer_state.role is Role.PRIMARY:
            return no_action("not_needed", "the peer is primary and its pgha-agent responds: run switchover.yml")
    elif o.fencing and o.fenced is not FenceStatus.OFF and o.requested != FAILOVER_PEER_OFF:
        return _fence(o, "by_order", "the operator requested a failover to this node")
    action = Action.START_PRIMARY if o.record.role is Role.PRIMARY else Action.PROMOTE
    if o.postgres is Postgres.PRIMARY:
        action = Action.DISABLE_SYNC
    return Decision(action, "by_order", "the operator requested a failover to this node", Proof.OPERATOR)
