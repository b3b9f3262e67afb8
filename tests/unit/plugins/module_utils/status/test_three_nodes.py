# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Status of three nodes and a witness, where it differs from that of two."""

from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.stacks.pacemaker_cib import LOCK_FILE_ERROR
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import status

from .test_report import EXPECTED, crm, gone, mentions, node, primary, standby, stopped

READY = {"pgha-data": "ready", "pgha-current": "yes"}
LAST = {**READY, "postgresql-data-status": "LATEST"}
BEHIND = {**READY, "postgresql-data-status": "DISCONNECT"}
NAMES = ("n1", "n2", "n3")


def three(*away: str, **other: Any) -> dict[str, Any]:
    """Return the cluster manager's report, with some of the three nodes offline."""
    usual = {
        "nodes": [node(name, online=name not in away) for name in NAMES],
        "votes": {"expected": 4, "total": 4 - len(away)},
        "node_attributes": dict.fromkeys(NAMES, READY),
    }
    return crm(**{**usual, **other})


def test_a_node_banned_for_being_ahead_of_the_primary_is_to_be_rebuilt() -> None:
    """The resource agent bans a node that had received more WAL than the one that was promoted."""
    ban = {"id": "cli-ban-postgresql-on-n3", "resources": ["postgresql"], "node": "n3", "leftover": True}
    # Another constraint names the same node: the one that keeps a fence device off its own target.
    other = {"id": "fence-n3-not-on-n3", "resources": ["fence-n3"], "node": "n3", "leftover": False}
    view = three("n1", constraints=[ban, other])
    report = status([gone("n1"), primary("n2", [], crm=view), stopped("n3", view)], EXPECTED)
    assert mentions(report, "rebuild_standby.yml -e pgha_target=n3")
    assert not mentions(report, "crm resource clear postgresql")


def test_with_two_nodes_a_ban_is_the_operator_s() -> None:
    ban = {"id": "cli-ban-postgresql-on-n2", "resources": ["postgresql"], "node": "n2", "leftover": True}
    view = crm(constraints=[ban], node_attributes=dict.fromkeys(("n1", "n2"), READY))
    report = status([primary("n1", [], crm=view), stopped("n2", view)], EXPECTED)
    assert mentions(report, "crm resource clear postgresql")
    assert not mentions(report, "rebuild_standby")


def test_the_operator_chooses_if_no_present_node_has_every_commit() -> None:
    guarded = [{"node": "n1", "resource": "postgresql", "reason": LOCK_FILE_ERROR}]
    view = three("n2", node_attributes={"n1": BEHIND, "n2": LAST, "n3": BEHIND}, failures=guarded)
    report = status([stopped("n1", view), gone("n2"), standby("n3", view)], EXPECTED)
    assert mentions(report, "failover.yml -e pgha_target=n3")
    view = three("n2", node_attributes={"n1": LAST, "n2": BEHIND, "n3": BEHIND})
    report = status([stopped("n1", view), gone("n2"), standby("n3", view)], EXPECTED)
    assert not mentions(report, "failover.yml -e pgha_target=n3")


def test_a_minority_partition_does_not_blame_the_witness() -> None:
    """The witness always votes for the larger partition."""
    view = three("n2", "n3", with_quorum=False, votes={"expected": 4, "total": 1})
    report = status([primary("n1", [], crm=view), gone("n2"), gone("n3")], EXPECTED)
    assert not mentions(report, "v1")
    assert not mentions(report, "or the witness")
    assert mentions(report, "both_servers_lost.md")


def test_an_interrupted_removal_is_not_completed_without_quorum() -> None:
    leaving = {"n1": READY, "n2": READY, "n3": {"pgha-leaving": "begun"}}
    view = three("n2", "n3", with_quorum=False, votes={"expected": 4, "total": 1}, node_attributes=leaving)
    left = stopped("n3", {"cluster_running": False})
    report = status([primary("n1", [], crm=view), gone("n2"), left], EXPECTED)
    assert mentions(report, "on n3: systemctl start corosync")
    assert not mentions(report, "add_standby")


def test_an_interrupted_addition_is_to_be_repeated() -> None:
    view = three(node_attributes={"n1": LAST, "n2": {**READY, "postgresql-data-status": "STREAMING|SYNC"}, "n3": {}})
    report = status([primary("n1", crm=view), standby("n2", view), stopped("n3", view)], EXPECTED)
    assert mentions(report, "add_standby.yml -e pgha_target=n3")
    assert not mentions(report, "rebuild_standby")


def test_a_standby_that_is_catching_up_is_reported() -> None:
    view = three()
    replicas = [
        {"name": "n2", "state": "streaming", "sync_state": "sync", "lag_bytes": 0, "lag_seconds": 0.0},
        {"name": "n3", "state": "catchup", "sync_state": "async", "lag_bytes": 9 << 30, "lag_seconds": 4000.0},
    ]
    report = status([primary("n1", replicas, crm=view), standby("n2", view), standby("n3", view)], EXPECTED)
    assert mentions(report, "n3 is catching up")
