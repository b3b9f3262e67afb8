# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent without its eyes and hands: keeps the record, the conversation and how long things have been as they are.

The same engine runs on a server and in the simulation of two servers; only what stands around it differs.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Protocol

from ...common.errors import PghaError
from ..peer.protocol import Talk
from .decide import SWITCHOVER, decide, rest
from .model import Action, Arbiter, Decision, Fenced, Heard, Observation, Postgres, Record, Role, Timing
from .observation import View
from .state import after, told


class Terms(Protocol):
    """What an engine has to know of its cluster."""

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
    def timing(self) -> Timing: ...


@dataclass
class Since:
    """For how long something has been so."""

    began: dict[str, float] = field(default_factory=dict)

    def note(self, what: str, is_so: bool, now: float) -> float:
        """Return for how many seconds it has been so."""
        if not is_so:
            self.began.pop(what, None)
            return 0.0
        return now - self.began.setdefault(what, now)


class Engine:
    """One agent's mind.

    :param boot: the kernel's boot.
    :param session: one higher than at this agent's last start.
    :param store: keeps the record; has it on disk when it returns.
    :ivar stuck: PostgreSQL cannot be stopped: this server has to lose its power, and is silent for that.
    :ivar unkept: the record could not be written. Until it can, nothing is said: a server that speaks is not replaced.
    """

    def __init__(
        self,
        terms: Terms,
        record: Record,
        *,
        boot: str,
        session: int,
        secret: bytes,
        store: Callable[[Record], None],
        now: float,
    ) -> None:
        self._terms, self._boot, self._store = terms, boot, store
        self._talk = Talk(terms.name, terms.peer, secret, session, terms.timing.fresh)
        self._since = Since()
        self._handing = self._fence_asked = self._resigned = self.unkept = self.stuck = False
        self._doubtful, self._ticked_at, self._alone_for = True, now, 0.0
        self._heard_at = now
        self.record = record
        self.heard: Heard | None = None
        self.observation: Observation | None = None
        self.decision: Decision = rest("begins", "the agent has just started")

    def silent_for(self, now: float) -> float:
        """Return for how many seconds the other agent has said nothing that counts."""
        return now - self._heard_at

    @property
    def leaves(self) -> bool:
        """Whether PostgreSQL here is down, and the other server still has to be told what follows from that."""
        o, record = self.observation, self.record
        down = o is None or o.postgres not in (Postgres.PRIMARY, Postgres.STANDBY)
        return record.offered or (down and (record.role is Role.PRIMARY or record.eligible))

    def hear(self, datagram: bytes, now: float) -> bool:
        """Take a datagram; return whether it counts."""
        try:
            heard = self._talk.hear(datagram, now)
        except (ValueError, KeyError, TypeError):
            # Signed, and of no shape that this version knows: as if nothing had been said.
            return False
        if heard is None:
            return False
        if self._handing:
            heard = replace(heard, knows_withdrawn=False)
        self.heard, self._heard_at, self._fence_asked, self._doubtful = heard, now, False, False
        self._keep(told(self.record, heard, self._boot))
        return True

    def tick(self, view: View, now: float) -> Decision:
        """Decide; what follows from it for the record is on disk when this returns."""
        self._mistrust(view, now)
        self.observation = o = self._observe(view, now)
        decision = self._note(decide(o), o)
        if decision.action is Action.ADMIT:
            self._handing = True
            if self.heard is not None:
                # What it said before it was admitted answers no withdrawal that comes after.
                self.heard = replace(self.heard, knows_withdrawn=False)
        elif decision.action in (Action.WITHDRAW, Action.GO_ON_ALONE, Action.YIELD, Action.STOP, Action.FOLLOW):
            self._take_back()
        if decision.action in (Action.FENCE, Action.CHECK_POWER):
            self._fence_asked = True
        lives_on = decision.action in (Action.OFFER, Action.STOP) and o.postgres is Postgres.UNKNOWN
        self.stuck = self._since.note("stuck", lives_on, now) > o.timing.stuck
        self.decision = decision
        return decision

    def message(self, now: float) -> bytes:
        """Return what to send to the other agent."""
        o, record = self.observation, self.record
        if o is None:
            raise PghaError("The agent has not looked at anything yet.")
        # Who asks for a reign gets it for good: not without a disk to write it to.
        if self.unkept or replace(o, record=record).taking:
            self._write(record)
        o = replace(o, record=record)
        state = Heard(
            reign=record.reign,
            role=record.role,
            postgres=o.postgres,
            waits=record.waits,
            eligible=record.role is Role.STANDBY and o.may_take_over,
            offered=record.offered,
            yielded=record.yielded,
            taking=o.taking,
            granting=record.role is Role.PRIMARY and record.waits and self._handing,
            healthy=o.healthy,
            reach=o.reach,
            paused=o.paused,
            received=o.received,
            clean=o.clean,
            strict=o.strict,
        )
        return self._talk.say(state, now)

    def command(self, word: str, now: float) -> None:
        """Carry out what a playbook has judged before: begin a cluster here, or say what the data here is.

        :raises PghaError: it does not fit to what the servers know.
        """
        look = "run the status playbook"
        if word == "init_primary":
            if self.record.reign:
                raise PghaError("This server knows a reign already.", next_step=look)
            self._keep(Record(1, Role.PRIMARY, self._boot))
        elif word == "leave":
            if self.record.role is Role.PRIMARY and not self.record.yielded:
                raise PghaError("This server is the primary.", next_step=look)
            self._keep(Record(self.record.reign, Role.OUT, self._boot))
        elif word == "join":
            heard = self.heard
            if heard is None or self.silent_for(now) > self._terms.timing.fresh or heard.role is not Role.PRIMARY:
                raise PghaError("The agent of the primary does not answer.", next_step=look)
            if self.record.role is Role.PRIMARY:
                raise PghaError("This server is the primary.", next_step=look)
            self._keep(Record(heard.reign, Role.STANDBY, self._boot))
        else:
            raise PghaError(f"The agent knows no command {word}.")

    def _mistrust(self, view: View, now: float) -> None:
        """Note whether this server itself was the one that nobody reached."""
        if now - self._ticked_at > self._terms.timing.cut_off:
            # It was asleep: nothing that it has not heard meanwhile was not said.
            self._heard_at, self._doubtful = now, True
        self._ticked_at = now
        alone = self.silent_for(now) > self._terms.timing.fresh and view.arbiter is Arbiter.SILENT
        self._alone_for = self._since.note("cut off", alone, now)
        if self._alone_for > self._terms.timing.cut_off:
            self._doubtful = True
        if self.silent_for(now) > self._terms.timing.fresh + self._terms.timing.lagging and not view.follows:
            # It may come back from a boot, and lack what clients gave up waiting for meanwhile. This window protects
            # commits, so it does not grow with the failure tolerance.
            self._take_back()

    def _note(self, decision: Decision, o: Observation) -> Decision:
        """Have on disk what follows from a decision, and return what is to be done."""
        try:
            if self._resigned and decision.action is Action.START_PRIMARY:
                self._write(self.record)
            self._keep(after(self.record, decision, o))
        except OSError:
            if decision.action is Action.STOP:
                # Without a disk as well, and what it means holds at least as long as this agent.
                self.record = after(self.record, decision, o)
                return decision
            if decision.action is not Action.OFFER or o.postgres is Postgres.STOPPED or o.wanted == SWITCHOVER:
                raise
            # The other server takes over from one that is silent only when PostgreSQL there does not answer either.
            self._resigned = True
            return Decision(Action.STOP, "cannot_offer", f"{decision.text}, and the agent cannot write that it offers")
        self._resigned = self._resigned and self.unkept
        return decision

    def _keep(self, record: Record) -> None:
        if record != self.record:
            self._write(record)

    def _write(self, record: Record) -> None:
        self.unkept = True
        self._store(record)
        self.record, self.unkept = record, False

    def _take_back(self) -> None:
        if self._handing:
            self._talk.withdrawn()
        self._handing = False

    def _reaches_less(self, view: View) -> bool:
        """Whether clients cannot reach this server, and may reach the other one.

        When the ping target itself was away, the two find it back one after the other.
        """
        return view.reach is False and (self.heard is None or self.heard.reach is not False)

    def _observe(self, view: View, now: float) -> Observation:
        since = self._since
        stopped = self.record.offered and view.postgres is Postgres.STOPPED
        return Observation(
            strict=self._terms.strict,
            fencing=self._terms.fencing,
            off_means_no_power=self._terms.off_means_no_power,
            timing=self._terms.timing,
            boot=self._boot,
            record=self.record,
            postgres=view.postgres,
            healthy=view.healthy,
            unhealthy_for=since.note("unhealthy", not view.healthy, now),
            slow=view.slow,
            reach=view.reach,
            unreached_for=since.note("unreached", self._reaches_less(view), now),
            follows=view.follows,
            unfollowed_for=since.note("unfollowed", not view.follows, now),
            waiting=view.waiting,
            caught_up=view.caught_up,
            received=view.received,
            clean=view.clean,
            heard=self.heard,
            silent_for=self.silent_for(now),
            alone_for=self._alone_for,
            answers=view.answers,
            arbiter=view.arbiter,
            fenced=view.fenced if self._fence_asked else Fenced.NOT_ASKED,
            offered_for=since.note("offered", stopped, now),
            paused=view.paused,
            wanted=view.wanted,
            handing=self._handing,
            doubtful=self._doubtful,
        )
