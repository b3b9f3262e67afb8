# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What counts as worse than before a playbook, on the facts of real clusters."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Severity
from ansible_collections.pgha.cluster.plugins.module_utils.operations.status import report
from ansible_collections.pgha.cluster.plugins.module_utils.status.harm import NODE_DOWN, VOTE_LOST, WRITES
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import (
    EXPECTED,
    crm,
    gone,
    node,
    primary,
    standby,
    stopped,
)

VIP, HOST = "haproxy on the VIP port 5000", "haproxy on proxy1 port 5000"
SOUND = (primary("n1"), standby("n2"))
ALONE = primary("n1", [], addresses=("10.0.0.101",))
NO_VOTE = crm(votes={"expected": 3, "total": 2})
PAUSED = crm(nodes=[node("n1"), node("n2")], maintenance_mode=True)
CATCHING_UP = [{"name": "n2", "state": "catchup", "sync_state": "async", "lag_bytes": 2**40, "lag_seconds": 9000.0}]


def harm(before, after, answered=None, answers=None):
    def facts(servers, proxies):
        return [
            vars(one) | {"vitals": {"proxies": proxies if one is servers[0] and proxies else {}}} for one in servers
        ]

    found = {one["name"]: one if one["reached"] else {} for one in facts(before, answered)}
    return "\n".join(report(facts(after, answers), vars(EXPECTED), found=found)["harm"])


@pytest.mark.parametrize(
    ("before", "after", "named"),
    [
        (SOUND, (ALONE, stopped("n2", crm())), "n2"),
        (SOUND, (ALONE, gone("n2")), "n2 did not respond"),
        (SOUND, (primary("n1"), replace(standby("n2"), addresses=())), "the read VIP 10.0.0.101 is on no node"),
        (SOUND, (primary("n1", crm=NO_VOTE), standby("n2", NO_VOTE)), "vote"),
        ((ALONE, gone("n2")), (stopped("n1", crm()), gone("n2")), "accepts writes"),
        ((stopped("n1", crm()), stopped("n2", crm())), (primary("n1"), primary("n2")), "n1"),
    ],
)
def test_the_loss_of_what_worked_is_named(before, after, named):
    assert named.lower() in harm(before, after).lower()


@pytest.mark.parametrize(
    ("before", "after"),
    [
        pytest.param(SOUND, (primary("n2"), standby("n1")), id="a switchover"),
        pytest.param(SOUND, (primary("n1", CATCHING_UP), standby("n2")), id="a standby that catches up"),
        pytest.param(SOUND, (primary("n1", crm=PAUSED), standby("n2", PAUSED)), id="maintenance mode"),
        pytest.param(SOUND, (primary("n1", fencing={}), standby("n2")), id="fence devices were not queried before"),
        pytest.param((ALONE, gone("n2")), (ALONE, stopped("n2", crm())), id="another symptom of the same node"),
        pytest.param((gone("n2"), stopped("n1", crm())), (ALONE, gone("n2")), id="a failover"),
        pytest.param((gone("n1"), gone("n2")), (ALONE, gone("n2")), id="nothing was discovered"),
    ],
)
def test_what_was_asked_for_passes_or_was_there_is_no_harm(before, after):
    assert harm(before, after) == ""


def test_only_a_port_of_a_proxy_that_answered_before_counts():
    assert harm(SOUND, SOUND, {HOST: True}, {HOST: True, VIP: False}) == ""
    message = f"a login and a query fail through {HOST} (no answer), {VIP} (no answer)\nNext: "
    assert message in harm(SOUND, SOUND, {VIP: True}, {HOST: False, VIP: False})


def test_no_warning_fails_a_playbook():
    assert not [code for code in WRITES | NODE_DOWN | VOTE_LOST if code.severity is Severity.WARNING]
