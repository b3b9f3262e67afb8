# SPDX-License-Identifier: GPL-3.0-or-later
"""The guards of the steps of a major upgrade."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node import major_upgrade
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


@pytest.fixture
def node(tmp_path, monkeypatch):
    found = SimpleNamespace(phase="begun", paused=False)
    monkeypatch.setattr(major_upgrade, "LOCK", tmp_path / "lock")
    monkeypatch.setattr(major_upgrade, "_is_paused", lambda: found.paused)
    monkeypatch.setattr(major_upgrade.steps, "read_journal", lambda: vars(found))
    monkeypatch.setattr(major_upgrade.steps.Node, "of", lambda _journal: found)
    return found


@pytest.mark.parametrize(("step", "arguments"), [("link", {}), ("receive", {"checkpoint": "0/1"})])
@pytest.mark.usefixtures("node")
def test_postgresql_is_not_stopped_while_failover_is_active(step, arguments):
    assert "not paused" in run_call(f"node.major_upgrade.{step}", arguments)["msg"]


@pytest.mark.parametrize("step", ["roll_back", "abandon"])
def test_there_is_no_rollback_after_the_switch(node, step):
    node.phase, node.paused = "switched", True
    assert "cannot be undone" in run_call(f"node.major_upgrade.{step}", {})["msg"]
