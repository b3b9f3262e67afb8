# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which request this node has for etcd, and what the replies mean for its next decision. Pure."""

from __future__ import annotations

from .arbitration import Kind, Outcome, Reply, Request
from .model import Action, Arbitration, Decision, PeerState, Role, StateRecord

CONTRADICTED_TICKS = 200
"""A key with a later term is replaced only if the peer keeps following. A primary that resumes after a freeze takes its
last heartbeat for recent, if its clock has stopped too."""


class Claims:
    """One agent's side of the arbitration.

    :param identity: unique for this start of the agent; it names the stores that the agent enrols.
    :ivar request: what the etcd client is to ask now.
    :ivar in_contact: the peer responds and knows its term, so it would report what it has won.
    """

    def __init__(self, name: str, peer: str, identity: str, *, configured: bool) -> None:
        self._name, self._peer, self._identity, self._configured = name, peer, identity, configured
        self._void = (0, 0)
        self._enrolments = self._contradicted = 0
        self._enrolled = ""
        self._last: Reply | None = None
        self._claim: Request | None = None
        self.request = Request(Kind.READ)
        self.in_contact = False

    def _void_admissions(self, record: StateRecord, peer: PeerState | None, *, granted: bool) -> int:
        """Return the last admission that the standby is known to have given up without a promotion."""
        void = self._void[1] if self._void[0] == record.term else 0
        if not record.sync_required:
            void = record.admission
        elif peer is not None and (peer.role, peer.term) == (Role.STANDBY, record.term):
            revoked = peer.gave_up_admission and not granted
            void = max(void, record.admission if revoked else peer.admission - 1)
        self._void = (record.term, void)
        return void

    def _claim_of(self, record: StateRecord, void: int) -> Request:
        if record.role is Role.PRIMARY:
            return Request(Kind.DROP, record.store, record.term, self._name, record.admission, void)
        return Request(Kind.TAKE, record.store, record.term, self._peer, record.admission)

    def _routine(self, record: StateRecord, void: int) -> Request:
        """A primary records its term, and clears a take that no promotion has followed."""
        if record.role is Role.PRIMARY and record.store:
            return Request(Kind.DROP, record.store, record.term, self._name, void, void)
        return Request(Kind.READ, record.store)

    def observe(
        self, record: StateRecord, peer: PeerState | None, reply: Reply | None, *, fresh: bool, granted: bool
    ) -> Arbitration:
        """Choose the request, and return what is known about it. A reply to any other request does not count."""
        if reply is not None and reply.outcome is not Outcome.UNKNOWN:
            self._last = reply
        void = self._void_admissions(record, peer, granted=granted)
        self.in_contact = fresh and peer is not None and peer.term > 0
        if self.in_contact or self._claim != self._claim_of(record, void):
            self._claim = None
        asked, last = self._claim or self._routine(record, void), self._last
        outcome = last.outcome if last is not None and last.request == asked else Outcome.UNKNOWN
        both = self._configured and peer is not None and peer.etcd
        following = fresh and peer is not None and (peer.role, peer.term) == (Role.STANDBY, record.term)
        # Only with the peer as its standby: a stale primary must not replace its successor's key.
        may_enrol = both and following and record.role is Role.PRIMARY
        self._contradicted = self._contradicted + 1 if following and outcome is Outcome.SUPERSEDED else 0
        broken = not record.store or outcome is Outcome.DISTRUSTED or self._contradicted > CONTRADICTED_TICKS
        self.request = self._enrolment(record, broken=broken) or asked if may_enrol else asked
        if self.request.kind is not Kind.ENROL:
            self._enrolled = ""
        return Arbitration(
            configured=self._configured,
            store=(self._enrolled or record.store) if both else "",
            outcome=outcome,
            claimed=self._claim is not None,
            term=last.term if last is not None and last.request.store == record.store else 0,
        )

    def _enrolment(self, record: StateRecord, *, broken: bool) -> Request | None:
        """Return the request for a new store, from when the key is found unusable until the record has that store."""
        request = self.request
        if request.kind is not Kind.ENROL or request.term != record.term or request.store == record.store:
            if not broken:
                return None
            self._enrolments += 1
            request = Request(Kind.ENROL, f"{self._identity}-{self._enrolments}", record.term, self._name)
        self._enrolled = request.store if self._last is not None and self._last.request == request else ""
        return request

    def decided(self, decision: Decision, record: StateRecord) -> None:
        """Claim the current admission, if that is the decision. The claim lasts until the peer responds again."""
        if decision.action is Action.CLAIM:
            self._claim = self.request = self._claim_of(record, self._void[1])
