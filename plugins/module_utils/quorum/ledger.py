# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node asks of etcd, where that takes the place of Pacemaker. See docs/adr/more-than-two-nodes.md.

Each function returns a new value for the key. That may be written only if the key still has the observed one. Pure.
"""

from __future__ import annotations

from . import election, primary
from .model import Data, Ledger, Observation, Postgres


def claim(o: Observation) -> Ledger | None:
    """Start an election. From then on the old primary can register nothing, so the quorums in the key are its last."""
    if o.ledger is None:
        return None
    highest = max(o.ledger.term, *(one.record.term for one in (o.own, *o.others.values())))
    return Ledger(highest + 1, o.name, o.ledger.config)


def registration(o: Observation) -> Ledger | None:
    """Register a candidate's win or a primary's configuration; None if etcd has it, or the term has ended."""
    config, ledger = election.result(o) or o.config, o.ledger
    if ledger is None or config.primary != o.name or o.record.data is not Data.COMPLETE:
        return None
    # A forced term has no claim.
    holds = ledger.term < config.term or (ledger.term, ledger.candidate) == (config.term, o.name)
    return Ledger(config.term, o.name, config) if holds and config.version > ledger.config.version else None


def enrolment(o: Observation) -> Ledger | None:
    """Create the key, or replace one that was wiped or rolled back; None unless this is certainly the primary.

    The lost key may have recorded a later term. Its voters would then no longer support this one. So the caller must
    pass only reports that were sent after the key was lost.
    """
    config = o.config
    leads = o.own.postgres is Postgres.PRIMARY and config.primary == o.name and o.record.data is Data.COMPLETE
    return Ledger(config.term, o.name, config) if leads and primary.voters_have_stored(o) else None


def term_has_ended(o: Observation) -> bool:
    """Return whether a node has claimed a term after the one that this node knows."""
    voted = max(one.record.promised for one in (o.own, *o.others.values()))
    return max(voted, o.ledger.term if o.ledger else 0) > o.config.term
