# SPDX-License-Identifier: GPL-3.0-or-later
"""The main loop of pgha-observer, with sources that the test controls."""

import select
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.backups import BackupState
from ansible_collections.pgha.cluster.plugins.module_utils.node import observer
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring.endpoints import respond
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import plan
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.ledger import LedgerFile
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import snapshot
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY, STANDBY


class Source:
    idle_seconds, directories, quiet = 5.0, (), False

    def is_quiet(self):
        return self.quiet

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
        for name in ("data", "spool"):
            (directory / name).mkdir()
        self.due, self.hanging = {}, set()
        self.observer = observer.Observer(
            NodeConfig("demo", "n1", "pacemaker", instance=Instance(str(directory / "data")), rejoin="rewind"),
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
            for name, worker in self.observer.workers.items():
                if name == "chores":
                    self.observer.step()
                woken = worker._wakeup.wait(0, dict.fromkeys(worker._watched(), select.POLLIN))
                if name not in self.hanging and (woken or self.now >= self.due.get(name, 0)):
                    self.due[name] = self.now + worker.step()
        return snapshot.read(self.now, self.directory / "state.json")


@pytest.fixture(name="node")
def _node(tmp_path, monkeypatch):
    # The state is written hundreds of times in each test; on a node it is in /run.
    monkeypatch.setattr("os.fsync", lambda _descriptor: None)
    node = Node(tmp_path)
    assert node.after(30).role == "primary"
    return node


def test_an_idle_node_polls_rarely_and_a_hint_is_followed_at_once(node):
    node.manager.asked = node.service.asked = 0
    node.after(60)
    assert (node.manager.asked <= 12, node.service.asked <= 60, node.sent) == (True, True, [])
    node.service.answer, node.service.changes = snapshot.ServiceView(), 1
    (node.directory / "data/postmaster.pid").touch()
    assert node.after(0).role == ""


@pytest.mark.parametrize(("source", "seconds"), [("service", 3), ("manager", 9)])
def test_a_short_stall_is_tolerated_and_a_long_one_is_not(node, source, seconds):
    getattr(node, source).answer = None
    assert node.after(3).role == "primary"
    assert node.after(seconds + 1).role == ""


def routes(state):
    paths = ("/primary", "/replica", "/replica?lag=1GB", "/health")
    return [path for path in paths if respond("GET", path, state).status == 200]


def test_a_primary_that_does_not_respond_keeps_its_route_until_the_cluster_manager_gives_it_up(node):
    node.service.answer = None
    assert routes(node.after(60)) == ["/primary"]
    node.manager.answer = (replace(PRIMARY.manager, role=""), plan.Situation())
    assert routes(node.after(6)) == []


def test_a_standby_that_does_not_respond_keeps_its_route_for_as_long_as_a_primary_may_hang(node):
    node.manager.answer, node.service.answer = (STANDBY.manager, plan.Situation()), STANDBY.service
    node.after(30)
    node.service.answer = None
    assert (routes(node.after(12)), routes(node.after(4))) == (["/replica", "/replica?lag=1GB"], [])


def test_the_primary_notices_the_loss_of_its_standby_before_the_cluster_manager(node):
    node.service.answer = replace(PRIMARY.service, replicas=[])
    assert (node.after(4).redundant, node.sent) == (False, ["redundancy_lost"])


def test_the_role_is_published_even_if_the_state_cannot_be_assessed(node):
    node.observer.rehearsal._of_others = {"n2": [{"operation": "promotion"}]}
    state = node.after(1)
    assert (state.role, state.state, state.redundant) == ("primary", "", False)


@pytest.mark.parametrize(("n0", "sent"), [("lost", ["fenced"]), ("online", [])])
def test_only_one_node_reports_what_pacemaker_tells_all(node, n0, sent):
    node.manager.answer = (replace(PRIMARY.manager, members={"n0": n0, **PRIMARY.manager.members}), plan.Situation())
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
    monkeypatch.setattr(observer.backup_health, "state_of", state_of)
    node.manager.answer, node.service.answer = (PRIMARY.manager, plan.Situation()), PRIMARY.service
    (node.directory / "data/standby.signal").touch()
    assert node.after(0.3).backup.checked
    node.after(3)
    assert published[0] == "primary" and len(published) <= 5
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
    monkeypatch.setattr(observer.backup_health, "state_of", lambda _cluster: BackupState() if backups else None)
    node.manager.answer = (replace(STANDBY.manager, **{"primary": "n2", **manager}), plan.Situation())
    node.service.answer = replace(STANDBY.service, **service)
    node.after(28)
    assert [argv[-1] for argv in node.commands] == [observer.CATCH_UP_UNIT] * starts


def test_a_hanging_disk_stops_neither_the_state_nor_an_alert(node):
    node.hanging, node.service.answer = {"chores", "records"}, replace(PRIMARY.service, replicas=[])
    assert (node.after(30).role, node.sent) == ("primary", ["redundancy_lost"])
    node.hanging = set()
    node.after(0)
    assert "redundancy_lost" in (node.directory / "events.jsonl").read_text()


def test_a_stall_of_the_observer_itself_is_not_blamed_on_postgresql(node):
    node.service.answer = None
    node.after(1.2)
    node.now += 60
    node.observer.workers["manager"].step()
    node.observer.step()
    assert snapshot.read(node.now, node.directory / "state.json") is None


def test_a_quiet_cluster_manager_is_asked_only_after_a_change(node):
    node.manager.quiet, node.manager.asked = True, 0
    assert (node.after(12).role, node.manager.asked) == ("primary", 0)
    node.service.answer = snapshot.ServiceView()
    node.after(1.2)
    assert node.manager.asked
