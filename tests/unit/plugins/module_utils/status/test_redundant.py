# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a standby has every commit, according to PostgreSQL and the cluster manager."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Topic
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, Expected, on_topic, status
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.status.test_report import (
    EXPECTED,
    crm,
    primary,
    standby,
)


@pytest.mark.parametrize(("record", "redundant"), [("STREAMING|SYNC", True), ("STREAMING|ASYNC", False)])
def test_a_standby_that_has_just_become_synchronous_may_lack_earlier_commits(record: str, redundant: bool) -> None:
    ready = {"pgha-data": "ready", "pgha-current": "yes"}
    view = crm(node_attributes={"n1": ready, "n2": {**ready, "postgresql-data-status": record}})
    assert status([primary("n1", crm=view), standby("n2")], EXPECTED)["redundant"] is redundant


@pytest.mark.parametrize(("own", "said"), [("100", True), ("200", False), ("400", False)])
def test_a_standby_with_lower_limits_than_its_primary_cannot_take_over(own: str, said: bool) -> None:
    """It pauses recovery but keeps receiving, so it looks healthy until it is needed."""
    view = {"cluster_running": True, "with_quorum": True, "nodes": []}
    servers = [
        Answer(name, True, {"role": role, "settings": {"max_connections": most}}, view, {}, ())
        for name, role, most in (("n1", "primary", "200"), ("n2", "standby", own))
    ]
    report = on_topic(
        Topic.SETTINGS, servers, Expected("demo", "pacemaker", "sync", {}, "", frozenset(), False, "play ")
    )
    assert ("max_connections is lower on n2 than on n1" in str(report.problems)) is said
