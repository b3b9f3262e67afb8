# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the status says of three servers and a vote host, where it differs from two."""

from __future__ import annotations

from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.stacks.pacemaker_cib import LOCK_FILE_ERROR
from ansible_collections.pgha.cluster.tests.support.cluster_facts import status

from .test_report import EXPECTED, crm, gone, mentions, node, primary, standby, stopped

READY = {"pgha-data": "ready", "pgha-current": "yes"}
LAST = {**READY, "postgresql-data-status": "LATEST"}
BEHIND = {**READY, "postgresql-data-status": "DISCONNECT"}
NAMES = ("n1", "n2", "n3")


def three(*away: str, **other: Any) -> dict[str, Any]:
    """Return what the cluster manager says, with some of the three away."""
    usual = {
        "nodes": [node(name, online=name not in away) for name in NAMES],
        "votes": {"expected": 4, "total": 4 - len(away)},
        "node_attributes": dict.fromkeys(NAMES, READY),
    }
    return crm(**{**usual, **other})


def test_who_is_banned_for_data_beyond_the_primary_s_is_rebuilt() -> None:
    """The agent bans it where it had received more than the one that was promoted. Without the ban it would follow."""
    ban = {"id": "cli-ban-postgresql-on-n3", "resources": ["postgresql"], "node": "n3", "leftover": True}
    # Another one names the same server, as the rule does that keeps a fence device off its own.
    other = {"id": "fence-n3-not-on-n3", "resources": ["fence-n3"], "node": "n3", "leftover": False}
    view = three("n1", constraints=[ban, other])
    report = status([gone("n1"), primary("n2", [], crm=view), stopped("n3", view)], EXPECTED)
    assert mentions(report, "rebuild_standby.yml -e pgha_target=n3")
    assert not mentions(report, "crm resource clear postgresql")


def test_of_two_a_ban_is_a_person_s() -> None:
    ban = {"id": "cli-ban-postgresql-on-n2", "resources": ["postgresql"], "node": "n2", "leftover": True}
    view = crm(constraints=[ban], node_attributes=dict.fromkeys(("n1", "n2"), READY))
    report = status([primary("n1", [], crm=view), stopped("n2", view)], EXPECTED)
    assert mentions(report, "crm resource clear postgresql")
    assert not mentions(report, "rebuild_standby")


def test_where_nobody_there_has_every_commit_a_person_chooses() -> None:
    guarded = [{"node": "n1", "resource": "postgresql", "reason": LOCK_FILE_ERROR}]
    view = three("n2", node_attributes={"n1": BEHIND, "n2": LAST, "n3": BEHIND}, failures=guarded)
    report = status([stopped("n1", view), gone("n2"), standby("n3", view)], EXPECTED)
    assert mentions(report, "failover.yml -e pgha_target=n3")
    view = three("n2", node_attributes={"n1": LAST, "n2": BEHIND, "n3": BEHIND})
    report = status([stopped("n1", view), gone("n2"), standby("n3", view)], EXPECTED)
    assert not mentions(report, "failover.yml -e pgha_target=n3")


def test_one_of_three_has_no_vote_host_to_blame() -> None:
    """That one gives its vote to the half that has more servers, and nobody brings it to another mind."""
    view = three("n2", "n3", with_quorum=False, votes={"expected": 4, "total": 1})
    report = status([primary("n1", [], crm=view), gone("n2"), gone("n3")], EXPECTED)
    assert not mentions(report, "v1")
    assert not mentions(report, "or the witness")
    assert mentions(report, "both_servers_lost.md")


def test_a_removal_that_was_broken_off_is_not_completed_without_quorum() -> None:
    leaving = {"n1": READY, "n2": READY, "n3": {"pgha-leaving": "begun"}}
    view = three("n2", "n3", with_quorum=False, votes={"expected": 4, "total": 1}, node_attributes=leaving)
    left = stopped("n3", {"cluster_running": False})
    report = status([primary("n1", [], crm=view), gone("n2"), left], EXPECTED)
    assert mentions(report, "on n3: systemctl start corosync")
    assert not mentions(report, "add_standby")


def test_an_addition_that_was_broken_off_is_begun_again() -> None:
    view = three(node_attributes={"n1": LAST, "n2": {**READY, "postgresql-data-status": "STREAMING|SYNC"}, "n3": {}})
    report = status([primary("n1", crm=view), standby("n2", view), stopped("n3", view)], EXPECTED)
    assert mentions(report, "add_standby.yml -e pgha_target=n3")
    assert not mentions(report, "rebuild_standby")


def test_a_standby_that_catches_up_is_no_standby_yet() -> None:
    view = three()
    replicas = [
        {"name": "n2", "state": "streaming", "sync_state": "sync", "lag_bytes": 0, "lag_seconds": 0.0},
        {"name": "n3", "state": "catchup", "sync_state": "async", "lag_bytes": 9 << 30, "lag_seconds": 4000.0},
    ]
    report = status([primary("n1", replicas, crm=view), standby("n2", view), standby("n3", view)], EXPECTED)
    assert mentions(report, "n3 is catching up")
