# SPDX-License-Identifier: GPL-3.0-or-later
"""The waits of a drill."""

from dataclasses import replace
from types import SimpleNamespace
from unittest import mock

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.drill import recovery
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import RejoinView
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY, STANDBY, with_service

ALONE = replace(PRIMARY, redundant=False)


def wait(until, state_at):
    """Return the result and the simulated seconds that it took."""
    pauses = []
    with mock.patch.multiple(
        recovery,
        time=SimpleNamespace(monotonic=lambda: sum(pauses), sleep=pauses.append),
        snapshot=SimpleNamespace(read=state_at),
        config=SimpleNamespace(load=lambda: SimpleNamespace(streaming=True)),
    ):
        return until(timeout=60), round(sum(pauses))


def test_redundancy_must_last():
    assert wait(recovery.wait_for_redundancy, lambda now: ALONE if 2 < now < 10 else PRIMARY)[1] == 13


def test_a_timeout_says_what_is_missing():
    with pytest.raises(PghaError, match="no node could take over from n1"):
        wait(recovery.wait_for_redundancy, lambda _now: ALONE)


def test_a_node_that_waits_for_the_operator_is_to_be_rebuilt():
    waiting = replace(with_service(STANDBY, state="stopped"), rejoin=RejoinView("waiting"))
    result, seconds = wait(recovery.wait_for_member, lambda now: None if now < 5 else waiting)
    assert (result["needs_rebuild"], seconds) == (True, 5)
