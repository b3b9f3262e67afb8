# SPDX-License-Identifier: GPL-3.0-or-later
"""When a former primary rejoins, and what one attempt does."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin import data, plan, run
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.ledger import LedgerFile
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.plan import Ledger, Situation
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import ManagerView
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import standby

NEEDED = Situation(needed=True)


@pytest.mark.parametrize(
    ("situation", "mode", "ledger", "state", "due"),
    [
        (NEEDED, "rewind", Ledger(), "pending", True),
        (Situation(), "rewind", Ledger(), "idle", False),
        (NEEDED, "manual", Ledger(), "waiting", False),
        (Situation(True, doubt="async"), "clone", Ledger(), "waiting", False),
        (Situation(True, obstacle="no primary"), "rewind", Ledger(), "pending", False),
        (NEEDED, "rewind", Ledger(outcome="held"), "idle", False),
        (NEEDED, "rewind", Ledger(1, "done", at=995), "idle", False),
        (NEEDED, "rewind", Ledger(0, "failed", at=995), "failed", False),
        (NEEDED, "rewind", Ledger(2, "failed", at=971), "failed", False),
        (NEEDED, "rewind", Ledger(2, "failed", at=970), "failed", True),
        (NEEDED, "rewind", Ledger(2, "failed", at=9999), "failed", True),
        (NEEDED, "rewind", Ledger(5, "failed"), "waiting", False),
        (NEEDED, "rewind", Ledger(5, "running"), "waiting", False),
        (NEEDED, "rewind", Ledger(0, "waiting", at=990), "waiting", False),
        (NEEDED, "rewind", Ledger(0, "waiting", at=900), "waiting", True),
    ],
)
def test_the_decision(situation, mode, ledger, state, due):
    view, found = plan.decide(situation, mode, ledger, 1000)
    assert (view.state, found, view.manual) == (state, due, mode == "manual")


def attempt(directory, situation=NEEDED, **errors):
    """Return the steps of an attempt, each with the attempts that were stored before it, and the ledger."""
    steps, ledger = [], LedgerFile(directory)

    def step(name):
        assert ledger.is_locked()
        steps.append((name, ledger.read().attempts))
        if name in errors:
            raise errors[name]
        return name

    manager = SimpleNamespace(
        read=lambda **_: (ManagerView(primary="n2"), situation),
        leave=lambda automatic: step("leave"),
        join=lambda: step("join"),
    )
    run.attempt(NodeConfig("demo", "n1", "vote", rejoin="rewind"), manager, ledger, lambda one, _: step(one.__name__))
    return steps, ledger.read()


def test_an_attempt_is_counted_before_anything_changes(tmp_path):
    steps, ledger = attempt(tmp_path)
    assert (steps, ledger.outcome) == ([("check", 0), ("leave", 1), ("converge", 1), ("join", 1)], plan.DONE)


@pytest.mark.parametrize(("nodes", "source"), [(2, "configured"), (3, "10.0.0.3")])
def test_with_more_than_two_nodes_the_source_is_the_primary_of_the_moment(tmp_path, nodes, source):
    peers = {f"n{number}": f"10.0.0.{number}" for number in range(1, nodes + 1)}
    config = NodeConfig("demo", "n1", "vote", agent=True, rejoin="rewind", peers=peers, standby={"host": "configured"})
    view, sources = ManagerView(primary=f"n{nodes}"), []
    manager = SimpleNamespace(read=lambda **_: (view, NEEDED), leave=lambda automatic: None, join=lambda: None)
    run.attempt(config, manager, LedgerFile(tmp_path), lambda _, given: sources.append(given["host"]) or "")
    assert sources == [source, source]


def test_the_proof_is_checked_again_under_the_lock(tmp_path):
    assert attempt(tmp_path, Situation(True, doubt="accepted loss")) == ([], Ledger())


def test_a_failed_rewind_never_joins(tmp_path):
    steps, ledger = attempt(tmp_path, converge=PghaError("pg_rewind failed.", said="no\nroute"))
    assert (steps[-1][0], ledger.outcome, ledger.message) == ("converge", plan.FAILED, "pg_rewind failed. no route")


def test_waiting_for_the_operator_changes_nothing_and_costs_no_attempt(tmp_path):
    steps, ledger = attempt(tmp_path, check=data.NeedsOperatorError("no space"))
    assert (steps, ledger.attempts, ledger.outcome) == ([("check", 0)], 0, plan.WAITING)


@pytest.mark.parametrize("content", ["", "{", "{}", "[]", '{"attempts": "5"}', None])
def test_an_unreadable_ledger_leaves_the_node_to_the_operator_and_says_so(tmp_path, content):
    if content is None:
        (tmp_path / "rejoin.json").mkdir()
    else:
        (tmp_path / "rejoin.json").write_text(content)
    steps, ledger = attempt(tmp_path)
    view, due = plan.decide(NEEDED, "rewind", ledger, 1000)
    assert (steps, view.state, due) == ([], plan.WAITING, False)
    assert "rejoin.json cannot be read" in view.reason


def test_no_earlier_copy_is_deleted_whatever_the_playbooks_keep(monkeypatch, tmp_path):
    monkeypatch.setattr(standby.Job, "converge", lambda job: {"moved_aside": f"keep={job.given['keep']}"})
    done = data.converge({"data_directory": str(tmp_path), "bin_directory": str(tmp_path), "keep": 1})
    assert done.endswith("keep=0")


def test_the_wait_for_a_connection_slot_counts_from_the_first_run_and_ends_with_the_last_attempt(tmp_path):
    (tmp_path / "rejoin.json").write_text('{"attempts": 1, "outcome": "failed", "message": "of 0.4.0", "at": 1.0}')
    ledger = LedgerFile(tmp_path)
    assert plan.waited(ledger.read(), 1000) == 0
    ledger.write(1, plan.FAILED)
    first = ledger.read().at
    ledger.write(2, plan.FAILED)
    assert plan.waited(ledger.read(), first + 60) == 60
    ledger.write(4, plan.FAILED)
    assert plan.waited(ledger.read(), first) > 10**9
