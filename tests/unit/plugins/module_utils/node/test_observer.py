# SPDX-License-Identifier: GPL-3.0-or-later
"""The main loop of pgha-observer, with sources that the test controls."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.backups import BackupState
from ansible_collections.pgha.cluster.plugins.module_utils.node import observer
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import plan
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.ledger import LedgerFile
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import snapshot
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY, STANDBY


class Source:
    idle_seconds = 5.0

    def __init__(self, answer):
        self.answer, self.asked, self.changes = answer, 0, 0

    def hint(self):
        return self.changes

    def read(self, *_nodes, **_options):
        self.asked += 1
        if self.answer is None:
            raise PghaError("no answer")
        return self.answer


class Node:
    def __init__(self, directory):
        self.now, self.sent, self.commands, self.directory = 0.0, [], [], directory
        self.manager, self.service = Source((PRIMARY.manager, plan.Situation())), Source(PRIMARY.service)
        self.observer = observer.Observer(
            NodeConfig("demo", "n1", "pacemaker", rejoin="rewind"),
            self.manager,
            self.service,
            SimpleNamespace(send=lambda event: self.sent.append(event["kind"]), reap=lambda: None),
            run_directory=directory,
            state_directory=directory,
            runner=lambda argv, **_options: self.commands.append(argv),
            clock=lambda: self.now,
        )

    def after(self, seconds):
        for _tick in range(max(round(seconds / observer.TICK_SECONDS), 1)):
            self.now += observer.TICK_SECONDS
            self.observer.step()
        return snapshot.read(self.now, self.directory / "state.json")


@pytest.fixture(name="node")
def _node(tmp_path):
    node = Node(tmp_path)
    assert node.after(30).role == "primary"
    return node


def test_an_idle_node_polls_rarely_and_a_hint_is_followed_at_once(node):
    node.manager.asked = node.service.asked = 0
    node.after(60)
    assert (node.manager.asked <= 12, node.service.asked <= 60, node.sent) == (True, True, [])
    node.service.answer, node.service.changes = snapshot.ServiceView(), 1
    assert node.after(0).role == ""


@pytest.mark.parametrize(("source", "seconds"), [("service", 3), ("manager", 9)])
def test_a_short_stall_is_tolerated_and_a_long_one_is_not(node, source, seconds):
    getattr(node, source).answer = None
    assert node.after(3).role == "primary"
    assert node.after(seconds + 1).role == ""


def test_the_primary_notices_the_loss_of_its_standby_before_the_cluster_manager(node):
    node.service.answer = replace(PRIMARY.service, replicas=[])
    assert (node.after(4).redundant, node.sent) == (False, ["redundancy_lost"])


@pytest.mark.parametrize(("n0", "sent"), [("lost", ["fenced"]), ("online", [])])
def test_only_one_node_reports_what_pacemaker_tells_all(node, n0, sent):
    node.manager.answer = (replace(PRIMARY.manager, members={"n0": n0, **PRIMARY.manager.members}), plan.Situation())
    (node.directory / "spool").mkdir()
    (node.directory / "spool/1.fencing").write_text("n2\n0\nOK\n")
    node.after(0)
    assert node.sent == sent


def test_a_rejoin_is_started_only_while_postgresql_is_stopped_and_is_then_forgotten(node):
    node.manager.answer = (replace(PRIMARY.manager, primary="n2", role=""), plan.Situation(needed=True))
    node.after(10)
    assert node.commands == []
    node.service.answer = snapshot.ServiceView()
    node.after(2)
    assert node.commands == [["systemctl", "start", "--no-block", observer.REJOIN_UNIT]]
    ledger = LedgerFile(node.directory)
    ledger.write(1, plan.DONE, "it was rewound")
    node.manager.answer, node.service.answer = (
        (replace(STANDBY.manager, primary="n2"), plan.Situation()),
        STANDBY.service,
    )
    node.after(2)
    assert (node.sent[-1], ledger.read()) == ("rejoined", plan.Ledger())


def test_a_promotion_is_published_before_the_backups_are_read(node, monkeypatch):
    published = []

    def state_of(_cluster):
        published.append(snapshot.read(node.now, node.directory / "state.json").role)
        return BackupState(checked=True, backup_age=0)

    node.manager.answer, node.service.answer = (STANDBY.manager, plan.Situation()), STANDBY.service
    node.after(30)
    monkeypatch.setattr(observer.backup_watch, "state_of", state_of)
    node.manager.answer, node.service.answer = (PRIMARY.manager, plan.Situation()), PRIMARY.service
    node.service.changes += 1
    assert node.after(0).backup.checked
    node.after(3)
    assert published[0] == "primary" and len(published) <= 4
    assert [argv[-1] for argv in node.commands] == ["pgha-backup-demo-check.service"]


@pytest.mark.parametrize(
    ("service", "manager", "backups", "starts"),
    [
        ({"streaming": False}, {}, True, 2),
        ({"streaming": False, "state": snapshot.STARTING}, {}, True, 2),
        ({}, {}, True, 0),
        ({"streaming": False}, {}, False, 0),
        ({"streaming": False}, {"paused": True}, True, 0),
        ({"streaming": False}, {"primary": ""}, True, 0),
    ],
)
def test_a_standby_that_does_not_stream_gets_wal_from_the_repository(
    node, monkeypatch, *, service, manager, backups, starts
):
    monkeypatch.setattr(observer.backup_watch, "state_of", lambda _cluster: BackupState() if backups else None)
    node.manager.answer = (replace(STANDBY.manager, **{"primary": "n2", **manager}), plan.Situation())
    node.service.answer = replace(STANDBY.service, **service)
    node.after(28)
    assert [argv[-1] for argv in node.commands] == [observer.CATCH_UP_UNIT] * starts
