# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which replies of etcd count for a decision."""

from dataclasses import replace

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.arbitration import Kind, Outcome, Reply
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.claims import Claims
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    Decision,
    PeerState,
    Postgres,
    Role,
    StateRecord,
)

PRIMARY = StateRecord(3, Role.PRIMARY, sync_required=True, store="store", admission=2)
STANDBY = PeerState(3, Role.STANDBY, Postgres.STANDBY, eligible=True, etcd=True, store="store", admission=2)


def observe(claims, outcome=None, record=PRIMARY, *, fresh=False):
    return claims.observe(record, STANDBY, outcome and Reply(claims.request, outcome), fresh=fresh, granted=True)


def test_a_claim_is_won_only_by_its_own_reply_and_for_its_own_admission():
    claims = Claims("n1", "n2", "id", configured=True)
    observe(claims)
    assert (claims.request.admission, observe(claims, Outcome.GRANTED).won) == (1, False)
    claims.decided(Decision(Action.CLAIM, "", ""), PRIMARY)
    assert (claims.request.admission, observe(claims).won) == (2, False)
    assert observe(claims, Outcome.GRANTED).won
    assert observe(claims, Outcome.UNKNOWN).won
    assert not observe(claims, record=replace(PRIMARY, admission=3)).won


def test_a_primary_replaces_the_key_only_with_its_standby():
    claims = Claims("n1", "n2", "id", configured=True)
    observe(claims)
    observe(claims, Outcome.SUPERSEDED, fresh=True)
    observe(claims, Outcome.DISTRUSTED)
    assert claims.request.kind is Kind.DROP
    assert observe(claims, fresh=True).store == "store"
    assert observe(claims, Outcome.GRANTED, fresh=True).store == "id-1"
