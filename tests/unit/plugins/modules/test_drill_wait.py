# SPDX-License-Identifier: GPL-3.0-or-later
"""The module drill_wait."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import RejoinView
from ansible_collections.pgha.cluster.plugins.modules.drill_wait import work
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY, STANDBY, with_service

ALONE = replace(PRIMARY, redundant=False)


def wait(until, state_at):
    """Return the result and the simulated seconds that it took."""
    pauses = []
    given = {"until": until, "steady": 3, "timeout": 60}
    options = {"streaming": True, "clock": lambda: sum(pauses), "pause": pauses.append}
    return work(given, lambda: state_at(sum(pauses)), **options), round(sum(pauses))


def test_redundancy_must_last():
    assert wait("redundant", lambda now: ALONE if 2 < now < 10 else PRIMARY)[1] == 13


def test_a_timeout_says_what_is_missing():
    with pytest.raises(PghaError, match="no node could take over from n1"):
        wait("redundant", lambda _now: ALONE)


def test_a_node_that_waits_for_the_operator_is_to_be_rebuilt():
    waiting = replace(with_service(STANDBY, state="stopped"), rejoin=RejoinView("waiting"))
    result, seconds = wait("member", lambda now: None if now < 5 else waiting)
    assert (result["needs_rebuild"], seconds) == (True, 5)
