# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha switchover returns only when pgha status would show its result."""

from types import SimpleNamespace
from unittest.mock import Mock

from ansible_collections.pgha.cluster.plugins.module_utils.control import commands
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import snapshot


def state(primary, redundant):
    return SimpleNamespace(redundant=redundant, manager=SimpleNamespace(primary=primary))


def test_a_switchover_waits_for_the_observer(monkeypatch):
    states = [state("n1", True), state("n2", False), state("n2", True)]
    monkeypatch.setattr(snapshot, "read", lambda _now: states.pop(0))
    monkeypatch.setattr(commands, "connect", lambda *_: Mock(follow=lambda _: {"needed": True, "target": "n2"}))
    options = SimpleNamespace(accept=[], target="", no_pause=False, check=False, yes=True)
    commands.switchover(options, SimpleNamespace(name="n1"))
    assert states == []


def test_a_cluster_that_stays_not_redundant_does_not_fail_the_switchover(monkeypatch):
    monkeypatch.setattr(snapshot, "read", read := Mock(return_value=state("n2", False)))
    commands.wait_until_published("n2", 0.01)
    assert read.called
