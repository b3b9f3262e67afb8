# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's view of running agents. The explorer tests the proof for the rejoin."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers.agent import AgentManager
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers.agent_view import (
    situation_of,
    view_of,
)
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.plan import Situation
from ansible_collections.pgha.cluster.tests.support.fakes.agents import some_status

HEARD = {"fresh": True, "heard": {"role": "primary", "postgres": "primary", "reign": 3}}
OUT = some_status(role="out", write=False, redundant=False, was_primary=True, may_rejoin=True, peer_state=HEARD)


def test_a_primary_is_one_only_while_it_may_hold_the_write_vip():
    assert (view_of(some_status()).role, view_of(some_status()).candidates) == ("primary", ["n2"])
    assert view_of(some_status(write=False)).role == ""


def test_a_former_primary():
    assert situation_of(OUT) == Situation(needed=True)
    assert situation_of(OUT | {"was_primary": False}) == Situation()
    assert "promoted by the operator" in situation_of(OUT | {"may_rejoin": False}).doubt
    for change in ({"paused": True}, {"reign": 2}, {"peer_state": HEARD | {"fresh": False}}):
        assert situation_of(OUT | change).obstacle


def test_an_agent_that_does_not_run_is_an_error(tmp_path):
    with pytest.raises(PghaError):
        AgentManager(NodeConfig("demo", "n1", "vote"), str(tmp_path)).read()


def test_a_failover_that_the_fence_device_holds_up_names_the_next_step(monkeypatch):
    manager = AgentManager(NodeConfig("demo", "n1", "vote"))
    monkeypatch.setattr(manager, "_ask", lambda _verb: some_status(role="standby", fenced="failed"))
    monkeypatch.setattr(manager, "_track", lambda *_, **__: False)
    with pytest.raises(PghaError, match="has not confirmed that n2 is off") as aborted:
        manager.force_promote(print)
    assert "on n1: pgha failover --peer-is-off" in aborted.value.next_step
    assert aborted.value.next_step.endswith("--accept-loss n1")
