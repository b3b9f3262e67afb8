# SPDX-License-Identifier: GPL-3.0-or-later
"""A rebuild looks at the node again before it stops anything, and keeps its rows. The journeys run the rebuild."""

from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.control import commands, operations
from ansible_collections.pgha.cluster.plugins.module_utils.control.operations import Rebuild
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Admission
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.ledger import LedgerFile
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.plan import Situation
from ansible_collections.pgha.cluster.tests.support.fakes import node_states
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import STANDBY, with_manager, with_service


def admitted(admission):
    members = tuple(replace(member, admission=admission) for member in node_states.MEMBERS)
    return with_manager(STANDBY, report=replace(node_states.REPORT, members=members))


REJOINED = admitted(Admission.VERIFIED)
LOSS = "a loss was accepted"


class Node:
    """Stands in for the cluster manager, and records what the copy was asked for."""

    state, doubt, left, options = admitted(Admission.NONE), "", False, None

    def read(self, **_how):
        return self.state.manager, Situation(doubt=self.doubt)

    def leave(self, **_how):
        self.left, self.doubt = True, ""

    def join(self):
        pass

    def copy(self, _function, _node, options, *_rest):
        self.options = options
        return {"decision": "clone", "reason": ""}

    def rebuild(self, wanted):
        lines = []
        operations.rebuild(NodeConfig("demo", "n2", ""), self, wanted, lines.append)
        return lines


@pytest.fixture
def node(monkeypatch, tmp_path):
    node = Node()
    probe = SimpleNamespace(read=lambda _nodes: node.state.service, close=lambda: None)
    monkeypatch.setattr(operations, "LOCK", tmp_path / "lock")
    monkeypatch.setattr(operations, "LedgerFile", lambda: LedgerFile(tmp_path))
    monkeypatch.setattr(operations, "PostgresProbe", lambda _node: probe)
    monkeypatch.setattr(operations.pgdata, "has_data", lambda _directory: True)
    monkeypatch.setattr(operations, "as_owner", node.copy)
    monkeypatch.setattr(operations, "wait_for_standby", lambda _node, _manager: None)
    return node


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
def test_a_node_that_has_rejoined_meanwhile_keeps_its_clients(state, wanted, stopped, node):
    node.state = state
    node.rebuild(wanted)
    assert node.left == stopped


@pytest.mark.parametrize(
    ("doubt", "accepted", "rewinds"), [("", False, True), (LOSS, False, False), (LOSS, True, True)]
)
def test_commits_that_only_this_node_may_have_are_rewound_only_on_request(doubt, accepted, rewinds, node):
    node.doubt = doubt
    lines = node.rebuild(Rebuild(data_loss=accepted))
    assert (node.options["rewind"], node.options["force"]) == (rewinds, False)
    assert any(LOSS in line for line in lines) != rewinds


def test_a_node_without_data_has_no_commits_to_keep(node, monkeypatch):
    node.doubt = LOSS
    monkeypatch.setattr(operations.pgdata, "has_data", lambda _directory: False)
    assert node.rebuild(Rebuild()) == ["clone: "]


def test_the_doubt_outlasts_an_interrupted_rebuild(node):
    node.doubt = LOSS
    node.rebuild(Rebuild())
    assert not node.doubt, "the cluster manager has forgotten it"
    node.rebuild(Rebuild())
    assert not node.options["rewind"]


def test_the_doubt_outlasts_another_operation_that_holds_the_node(node, tmp_path):
    node.doubt = LOSS
    node.rebuild(Rebuild())
    LedgerFile(tmp_path).hold()
    node.rebuild(Rebuild())
    assert not node.options["rewind"]


def test_a_node_is_not_rewound_if_the_stored_doubt_is_unreadable(node, tmp_path):
    (tmp_path / "rejoin.json").write_text('{"attempts": 0, "outc')
    node.rebuild(Rebuild())
    assert not node.options["rewind"]


def test_a_node_is_not_rewound_if_its_cluster_manager_does_not_answer(node, monkeypatch):
    monkeypatch.setattr(node, "read", Mock(side_effect=PghaError("pgha-agent does not answer.")))
    node.rebuild(Rebuild())
    assert not node.options["rewind"]


@pytest.mark.parametrize(("again", "printed"), [("rewind", "rewind\n"), ("clone", "rewind\nclone\n")])
def test_after_the_confirmation_the_plan_is_shown_again_only_if_it_has_changed(again, printed, monkeypatch, capsys):
    monkeypatch.setattr(commands, "_require_terminal", lambda _verb: None)
    monkeypatch.setattr(commands, "_confirm", lambda _question: None)
    plans = Mock(side_effect=[{"lines": ["rewind"]}, {"lines": [again]}])
    commands._confirmed(SimpleNamespace(yes=False, check=False, verb="rebuild"), "Rebuild?", plans)
    assert capsys.readouterr().out == printed
