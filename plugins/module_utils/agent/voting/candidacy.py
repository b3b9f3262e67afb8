# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One node's attempts to become the primary. No I/O."""

from __future__ import annotations

import math

from ...common.durations import Durations
from ...quorum import election, ledger
from ...quorum.model import Ledger, Postgres
from . import conduct
from .conduct import View

STALLED_SECONDS = 8.0
"""An election in which the local WAL does not advance for this long has failed."""
REST_SECONDS = 3.0
"""After that, the other nodes get their turn."""


class Candidacy:
    """From the claim in etcd to the promotion.

    :ivar rival: the node to which this one leaves the election.
    :ivar planned: the last term that it has claimed as the target of a switchover.
    """

    def __init__(self) -> None:
        self._claim: Ledger | None = None
        self._since: float | None = None
        self._durations, self._last_claim, self._progress = Durations(), 0, (0, 0)
        self._claimed_at = self._advanced_at = self._failed_at = -math.inf
        self.rival, self.planned = "", 0

    def seconds(self, now: float) -> float | None:
        """Return for how long this node has been a candidate; None if it is not one."""
        return None if self._since is None else max(now - self._since, 0)

    def rests(self, now: float) -> bool:
        """Return whether its last election has just failed."""
        return now - self._failed_at < REST_SECONDS

    def begins(self, current: Ledger | None, now: float) -> None:
        """Call this before each poll. The reply to a claim may be lost, so only the key tells whether it was first."""
        if current is not None and current.term != self._last_claim:
            self._last_claim, self._claimed_at = current.term, now
        if self._since is None and current is not None and current == self._claim:
            self._since = self._advanced_at = now

    def end(self) -> None:
        """Give it up."""
        self._claim = self._since = None

    def _has_ended(self, view: View, replayed: int, now: float) -> bool:
        o = view.o
        if o.own.postgres is not Postgres.STANDBY or self._claim is None or conduct.is_beaten(o, self._claim.term):
            return True
        if (progress := (o.own.end or 0, replayed)) != self._progress or election.may_promote(o):
            self._progress, self._advanced_at = progress, now
        if stalled := now - self._advanced_at > STALLED_SECONDS:
            self._failed_at = now
        return stalled

    def request(self, view: View, replayed: int, now: float) -> Ledger | None:
        """Call this after each step. Return the claim that this node wants in etcd, if any."""
        o = view.o
        if conduct.is_ordered(o) and o.own.postgres is Postgres.STANDBY:
            self._claim, self._since = None, self._since or now
            return None
        if self._since is not None:
            if self._has_ended(view, replayed, now):
                self.end()
            return None
        able = conduct.could_win(view)
        able_for = self._durations.track("able", able, now)
        self.rival = conduct.rival(view, able_for, now - self._claimed_at) if able else ""
        if not able or self.rival or (claim := ledger.claim(o)) is None:
            return None
        # A claim that is still on its way stays as it is, or its success would not be recognised.
        if self._claim is None or self._claim.config != claim.config or self._claim.term <= self._last_claim:
            self._claim = claim
        if any(beat.successor == o.name for beat in view.last.values()):
            self.planned = self._claim.term
        return self._claim

    def registration(self, view: View, now: float) -> Ledger | None:
        """Return what a winner or a primary wants in etcd. A report from before the key was lost proves nothing."""
        o = view.o
        missing_for = self._durations.track("missing", o.ledger is None, now)
        if o.ledger is None:
            return ledger.enrolment(o) if missing_for > 2 * view.timing.message_max_age else None
        unchanged = o.ledger if o.registered and o.own.postgres is Postgres.PRIMARY else None
        return ledger.registration(o) or unchanged
