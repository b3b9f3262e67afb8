# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one decision of the failover agent: pure, without a clock, without I/O.

Whatever is not known counts against acting (S3). The rules are in ``docs/adr/failover-agent.md``; each is a property
that the tests hold against every observation, and against whole histories of two servers.

This module util is private to the collection.
"""

from __future__ import annotations

from dataclasses import replace

from .model import Action, Arbiter, Decision, Fenced, Heard, Observation, Postgres, Proof, Role

SWITCHOVER, FAILOVER = "switchover", "failover"
SEEN_OFF = "failover_seen_off"
"""As a failover, by an operator who has seen with their own eyes that the other server has no power."""
DOUBT = "this server was cut off itself, or its agent has just started"
CHECK_POWER_SECONDS = 2.0
"""The longest that a fence device is given to report the power state."""


def rest(reason: str, text: str) -> Decision:
    """Do nothing, and say why."""
    return Decision(Action.NOTHING, reason, text)


def why_not_hand(o: Observation) -> str:
    """Return why this primary cannot let the other server take over now; nothing when it can."""
    heard = o.heard
    if heard is None or not o.fresh:
        return "the other server's agent does not answer"
    if not o.record.waits or not heard.eligible or heard.reign != o.record.reign:
        return "the other server is not known to have every commit"
    if heard.role is not Role.STANDBY or heard.postgres is not Postgres.STANDBY or not heard.healthy:
        return "PostgreSQL on the other server is no running standby"
    if heard.paused:
        return "the agent of the other server is paused"
    if heard.reach is False:
        return "the other server does not reach the clients' network either"
    return ""


def decide(o: Observation) -> Decision:
    """Return what to do now, and why."""
    if o.paused:
        return rest("paused", "the agent is paused: pgha-agent resume")
    newer = _newer_reign(o)
    if newer is not None:
        return newer
    return {Role.PRIMARY: _primary, Role.STANDBY: _standby, Role.OUT: _out}[o.record.role](o)


def _newer_reign(o: Observation) -> Decision | None:
    heard, record = o.heard, o.record
    if heard is None or not o.fresh or heard.reign <= record.reign:
        return None
    if heard.role is Role.PRIMARY:
        if not record.reign and heard.postgres is not Postgres.PRIMARY:
            # What this server has forgotten may be a newer reign of its own, and the other one would believe its word.
            return None
        if o.postgres is Postgres.PRIMARY or (record.role is Role.PRIMARY and o.postgres is not Postgres.STOPPED):
            return Decision(Action.STOP, "superseded", f"the other server reigns as number {heard.reign}")
        return Decision(Action.FOLLOW, "newer_reign", f"the other server reigns as number {heard.reign}")
    if heard.yielded and heard.reign == record.reign + 1 and record.role is Role.STANDBY:
        # Only ever given to a server that had every commit, and the one that gave it never comes back by itself.
        return Decision(Action.PROMOTE, "yielded", "the old primary has given its reign up", Proof.STOPPED)
    return _vacant_term(o, heard.reign)


def _vacant_term(o: Observation, number: int) -> Decision | None:
    """The peer knows of a newer term and is no primary. Only an operator's failover ends that, with a higher term."""
    if o.wanted in (FAILOVER, SEEN_OFF):
        if o.record.role is not Role.PRIMARY:
            return None
        if o.postgres is Postgres.STOPPED:
            return _by_order(o)
    return rest("unknown_reign", f"the peer knows of term {number} and is not its primary")


def _primary(o: Observation) -> Decision:
    if o.postgres is Postgres.STOPPED:
        return _stopped_primary(o)
    if o.postgres is Postgres.STARTING:
        return rest("starting", "PostgreSQL is starting or stopping")
    if o.record.boot != o.boot:
        return Decision(Action.STOP, "started_by_itself", "PostgreSQL was started in this boot, and not by the agent")
    if o.record.offered:
        return Decision(Action.OFFER, "stopping", "PostgreSQL is being stopped for the other server")
    if o.postgres is Postgres.STANDBY:
        return Decision(Action.PROMOTE, "unfinished", "this server has won the reign and is not promoted yet")
    # Not at once: one ping that is lost would cost the last server its crash recovery.
    if _cut_off(o) and o.alone_for > o.timing.cut_off:
        return Decision(
            Action.STOP,
            "cut_off",
            "neither the other server nor the arbiter is reached, and the other one may take over",
        )
    cause = _cause_to_hand(o)
    if cause:
        refusal = why_not_hand(o)
        if not refusal:
            return Decision(Action.OFFER, *cause)
        if o.wanted == SWITCHOVER:
            return rest("cannot_hand", refusal)
    if o.postgres is Postgres.UNKNOWN:
        return rest("hanging", "PostgreSQL runs and does not answer")
    return _partner(o)


def _cut_off(o: Observation) -> bool:
    """Nobody is reached, and the other server may take over: this one stops before. It could acknowledge nothing.

    With a fence device, too: one that lies would leave two servers that call themselves primary.
    """
    silent = o.silent_for > o.timing.lonely and not o.follows
    return o.record.waits and silent and o.arbiter is Arbiter.SILENT


def _cause_to_hand(o: Observation) -> tuple[str, str] | None:
    if o.wanted == SWITCHOVER:
        return "switchover", "an operator wants the other server as primary"
    if not o.healthy and o.unhealthy_for > (o.timing.slow if o.slow else o.timing.ailing):
        return "ailing", "PostgreSQL here does not do its work"
    if o.reach is False and o.unreached_for > o.timing.unreachable:
        return "unreachable", "clients cannot reach this server"
    return None


def _partner(o: Observation) -> Decision:
    """A primary that works: the other server shall be able to take over, or writes not wait for it in vain."""
    heard, record = o.heard, o.record
    known = heard is not None and o.fresh
    with_us = known and heard is not None and heard.role is Role.STANDBY and heard.reign == record.reign
    if o.handing and known and not with_us:
        return Decision(Action.WITHDRAW, "not_its_standby", "the other server is no standby of this reign now")
    if o.follows and (with_us or not known):
        return _followed(o, with_us)
    if o.handing and known:
        # Strict or not: who cancels a commit that waits is told that it is done, and who lacks it may not take over.
        return _let_go(o)
    if o.strict and o.waiting is False:
        return rest("strict", "the standby is away, and commits wait for nobody: the mode was made strict without it")
    if o.strict:
        return rest("strict", "the standby is away, and writes wait for it")
    if not record.waits:
        if o.waiting is not False:
            return Decision(Action.GO_ON_ALONE, "alone", "commits wait for nobody")
        return rest("alone", "the standby is away, and this server is the only one with the last commits")
    return _let_go(o)


def _followed(o: Observation, with_us: bool) -> Decision:
    if not with_us:
        return rest("deaf", "the other server follows, and its agent does not answer")
    if o.handing and o.waiting is False:
        return Decision(Action.WITHDRAW, "not_waiting", "commits do not wait for the other server: it may lack some")
    if not o.record.waits or o.waiting is not True:
        return Decision(Action.WAIT_FOR_PEER, "followed", "the other server follows: let commits wait for it")
    if not o.caught_up:
        return rest("catching_up", "the other server does not have all of the older commits yet")
    if not o.handing:
        return Decision(Action.ADMIT, "caught_up", "the other server has every commit and may take over")
    return rest("redundant", "the other server has every commit and may take over")


def _let_go(o: Observation) -> Decision:
    """The standby does not follow and commits wait for it: make sure that it cannot take over, then go on."""
    if o.heard is not None and o.fresh:
        return _not_streaming(o, o.heard)
    if o.silent_for <= o.timing.lonely:
        return _standby_may_be_stalled(o)
    if o.wanted in (FAILOVER, SEEN_OFF):
        return _by_order(o)
    if o.arbiter is Arbiter.SILENT:
        return rest("no_arbiter", "neither the standby nor the arbiter is reached: this server may be the one cut off")
    if o.doubtful:
        return rest("doubtful", f"{DOUBT}: the standby may have taken over, and only it can say")
    if o.fencing and o.fenced is Fenced.OFF:
        return Decision(Action.GO_ON_ALONE, "standby_off", "the standby is proven to have no power")
    return _fence(o, "standby_lost", "the standby is lost, and writes wait for it")


def _not_streaming(o: Observation, heard: Heard) -> Decision:
    """The standby's agent answers. It loses its admission early, and is dropped only after the failure tolerance."""
    # One whose PostgreSQL was stopped, for a restart as well, need not be waited for.
    if heard.postgres is Postgres.STANDBY and o.unfollowed_for <= o.timing.lagging:
        return rest("patience", "the standby does not follow since a moment")
    if o.handing:
        return Decision(Action.WITHDRAW, "not_following", "the standby does not follow")
    if not heard.knows_withdrawn or heard.eligible:
        return rest("withdrawing", "the standby has not said yet that it knows")
    runs = heard.role is Role.STANDBY and heard.postgres in (Postgres.STANDBY, Postgres.UNKNOWN)
    if runs and o.unfollowed_for <= o.timing.standby_drop:
        return rest("patience", "the standby does not stream, and may only be stalled")
    return Decision(Action.GO_ON_ALONE, "withdrawn", "the standby knows that it may not take over")


def _standby_may_be_stalled(o: Observation) -> Decision:
    """The standby is silent within the failure tolerance: only proof that it is off ends the wait (S7)."""
    if o.fencing and o.off_means_no_power and o.arbiter is not Arbiter.SILENT and not o.doubtful:
        if o.fenced is Fenced.OFF:
            return Decision(Action.GO_ON_ALONE, "standby_off", "the standby is proven to have no power")
        # A check that is still running at the end of the tolerance would cost the primary its lead in a fence race.
        if o.silent_for + CHECK_POWER_SECONDS <= o.timing.lonely:
            return Decision(Action.CHECK_POWER, "standby_silent", "the standby is silent: checking whether it is off")
    return rest("patience", "the standby says nothing since a moment")


def _fence(o: Observation, reason: str, text: str) -> Decision:
    if not o.fencing:
        return rest("no_fencing", f"{text}; nothing can power it off")
    if o.fenced is Fenced.UNDER_WAY:
        return rest("fencing", f"{text}; it is being powered off")
    return Decision(Action.FENCE, reason, text)


def _stopped_primary(o: Observation) -> Decision:
    if o.record.offered:
        return _offering(o)
    heard, returned = o.heard, o.record.boot != o.boot
    forgotten = o.fresh and heard is not None and not heard.reign
    if o.wanted in (FAILOVER, SEEN_OFF) and (forgotten or not o.fresh):
        return _by_order(o)
    if returned and not o.fresh:
        return rest(
            "returned", "this server was primary before its last boot; only the other one can say what came after"
        )
    if forgotten and (returned or o.record.waits):
        return rest("forgotten", "the other server remembers no reign, and may have been primary since: failover.yml")
    if o.fresh and heard is not None and heard.role is Role.PRIMARY:
        return rest("two_records", "both servers have a record of the same reign: failover by an operator")
    if _cut_off(o):
        return rest("cut_off", "neither the other server nor the arbiter is reached, and the other one may take over")
    if not why_not_hand(o):
        return Decision(Action.OFFER, "stopped", "PostgreSQL here is down, and the other server has every commit")
    text = "the other server has begun no reign" if returned else "nobody was given this reign"
    return Decision(Action.START_PRIMARY, "own_reign", text, Proof.UNTOUCHED)


def _offering(o: Observation) -> Decision:
    heard = o.heard
    if heard is not None and o.fresh and heard.taking and heard.eligible and heard.reign == o.record.reign:
        return Decision(Action.YIELD, "taken", "the other server takes over")
    if o.offered_for > o.timing.offer or (o.fresh and why_not_hand(o)):
        return Decision(Action.RESUME, "not_taken", f"nobody takes over: {why_not_hand(o) or 'it does not ask'}")
    return rest("offering", "PostgreSQL is stopped, and the other server may ask for the reign")


def _standby(o: Observation) -> Decision:
    if o.postgres is Postgres.PRIMARY:
        return Decision(Action.STOP, "not_its_reign", "PostgreSQL takes writes here, and this server is a standby")
    if o.postgres is Postgres.STOPPED:
        return Decision(Action.START_STANDBY, "standby_down", "PostgreSQL here is a standby and does not run")
    if o.wanted in (FAILOVER, SEEN_OFF):
        return _by_order(o)
    if o.fresh:
        word = "taking" if o.taking else "following"
        return rest(word, "the other server's agent answers")
    if not o.may_take_over:
        return rest("not_admitted", "it is not known whether this server has every commit")
    return _succession(o)


def _against_takeover(o: Observation) -> Decision | None:
    """Return what speaks against taking over from a silent primary, apart from WAL that has arrived lately."""
    for applies, reason, text in (
        (o.answers, "answers", "the primary's agent is silent, and its PostgreSQL answers"),
        (o.reach is False, "unreachable", "clients could not reach this server"),
        (o.arbiter is Arbiter.SILENT, "no_arbiter", "the arbiter does not answer: this server may be the one cut off"),
        (o.arbiter is Arbiter.ALIVE, "seen_by_arbiter", "the arbiter still sees the primary"),
        (o.doubtful, "doubtful", f"{DOUBT}: the primary may have gone on alone, and only it can say"),
        (o.postgres is not Postgres.STANDBY or not o.healthy, "not_ready", "PostgreSQL here is no working standby"),
    ):
        if applies:
            return rest(reason, text)
    return None


def _succession(o: Observation) -> Decision:
    """The primary's agent is silent, and every commit waits for this server: all else must say that it is gone, too."""
    against = _against_takeover(o)
    if o.silent_for <= o.timing.silent:
        # S7: within the failure tolerance, only proof that the primary is off counts.
        # Asking the device is harmless, and need not wait until the connection attempt to the primary has timed out.
        holds_back = against if o.fenced is Fenced.OFF else _against_takeover(replace(o, answers=False))
        if holds_back is not None or not (o.fencing and o.off_means_no_power):
            return rest("patience", "the primary says nothing since a moment")
        if o.fenced is not Fenced.OFF:
            return Decision(Action.CHECK_POWER, "primary_silent", "the primary is silent: checking whether it is off")
    if o.follows:
        return rest("receives", "the primary's agent is silent, and its log still arrives")
    if against is not None:
        return against
    if o.fencing and o.fenced is Fenced.OFF:
        return Decision(Action.PROMOTE, "primary_off", "the primary is proven to have no power", Proof.OFF)
    if not o.fencing and o.strict:
        if o.heard is None or not o.heard.strict:
            return rest("not_strict", "the primary is gone, and was not strict yet: it may have gone on alone")
        text = "the primary is gone, and cannot acknowledge a commit without this server"
        return Decision(Action.PROMOTE, "primary_gone", text, Proof.CANNOT_ACKNOWLEDGE)
    if o.gives_way and o.fenced is Fenced.ON:
        return rest("gives_way", "the primary is lost and has power: it may be the one that powers this server off")
    return _fence(o, "primary_lost", "the primary is lost")


def _out(o: Observation) -> Decision:
    if o.postgres is Postgres.PRIMARY:
        return Decision(Action.STOP, "not_proven", "PostgreSQL takes writes here, and its data is not proven")
    if o.wanted in (FAILOVER, SEEN_OFF):
        order = _by_order(o)
        if order.action is not Action.PROMOTE or o.postgres is Postgres.STANDBY:
            return order
        if o.postgres is not Postgres.STOPPED:
            return rest("starting", "PostgreSQL is starting or stopping")
        # It has to run first: a copy that was broken off is not started, and must not win the reign.
        return Decision(Action.START_STANDBY, order.reason, order.text)
    return rest("out", "the data here is not proven to be a copy of the primary's: rebuild_standby.yml")


def _by_order(o: Observation) -> Decision:
    """An operator wants this server as primary, whatever commits only the other one has."""
    heard = o.heard
    if heard is not None and o.fresh:
        if heard.role is Role.PRIMARY and heard.postgres is Postgres.STOPPED:
            text = "the other server holds the reign, and its agent may start PostgreSQL at any moment"
            return rest("may_start", f"{text}; if it never can, there: systemctl stop pgha-agent")
        if heard.role is Role.PRIMARY:
            return rest("not_needed", "the other server's agent answers and holds the reign: switchover.yml")
    elif o.fencing and o.fenced is not Fenced.OFF and o.wanted != SEEN_OFF:
        return _fence(o, "by_order", "an operator wants this server as primary")
    action = Action.START_PRIMARY if o.record.role is Role.PRIMARY else Action.PROMOTE
    if o.postgres is Postgres.PRIMARY:
        action = Action.GO_ON_ALONE
    return Decision(action, "by_order", "an operator wants this server as primary", Proof.OPERATOR)
