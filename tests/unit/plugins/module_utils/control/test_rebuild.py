# SPDX-License-Identifier: GPL-3.0-or-later
"""A rebuild looks at the node again before it stops anything. The journeys run the rebuild."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.control import operations
from ansible_collections.pgha.cluster.plugins.module_utils.control.operations import Rebuild
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Admission
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.tests.support.fakes import node_states
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import STANDBY, with_manager, with_service


def admitted(admission):
    members = tuple(replace(member, admission=admission) for member in node_states.MEMBERS)
    return with_manager(STANDBY, report=replace(node_states.REPORT, members=members))


REJOINED = admitted(Admission.VERIFIED)


@pytest.mark.parametrize(
    ("state", "wanted", "stopped"),
    [
        (REJOINED, Rebuild(), False),
        (REJOINED, Rebuild(how="clone"), True),
        (REJOINED, Rebuild(after_restore=True), True),
        (with_service(REJOINED, streaming=False), Rebuild(), True),
        (with_manager(REJOINED, role=""), Rebuild(), True),
        (admitted(Admission.NONE), Rebuild(), True),
    ],
)
def test_a_node_that_has_rejoined_meanwhile_keeps_its_clients(state, wanted, stopped, monkeypatch, tmp_path):
    left = []
    probe = SimpleNamespace(read=lambda _nodes: state.service, close=lambda: None)
    manager = SimpleNamespace(
        read=lambda: (state.manager, None), leave=lambda **how: left.append(how), join=lambda: None
    )
    monkeypatch.setattr(operations, "LOCK", tmp_path / "lock")
    monkeypatch.setattr(operations.LedgerFile, "hold", lambda _self: None)
    monkeypatch.setattr(operations, "PostgresProbe", lambda _node: probe)
    monkeypatch.setattr(operations, "as_owner", lambda *_arguments: {"decision": "clone", "reason": ""})
    monkeypatch.setattr(operations, "wait_for_standby", lambda _node, _manager: None)
    operations.rebuild(NodeConfig("demo", "n2", ""), manager, wanted, print)
    assert bool(left) == stopped
