# SPDX-License-Identifier: GPL-3.0-or-later
"""The module injection."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.drill import injection
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY, STANDBY


def stall(directory, monkeypatch, state):
    calls = []
    monkeypatch.setattr(injection.pgdata, "postmaster_pid", lambda _data: 41)
    monkeypatch.setattr(injection.Processes, "all", lambda _data: [41, 42])
    (directory / "state.json").write_text(state.as_json())

    def runner(argv, **_options):
        calls.append(argv)
        return Completed(0, "MainPID=0\n", "")

    read = injection.snapshot.read
    monkeypatch.setattr(injection.snapshot, "read", lambda now: read(now, directory / "state.json"))
    monkeypatch.setattr(injection.config, "load", lambda: NodeConfig("demo", "n1", "vote"))
    monkeypatch.setattr(injection, "run", runner)
    injection.inject("stall")
    return calls[-1]


def test_a_stall_is_shorter_than_the_tolerance_and_systemd_ends_it(tmp_path, monkeypatch):
    argv = stall(tmp_path, monkeypatch, PRIMARY)
    assert argv[-1] == "kill -STOP 41 42; sleep 2"
    assert "--property=ExecStopPost=-/bin/sh -c 'kill -CONT 41 42'" in argv


@pytest.mark.parametrize("state", [STANDBY, replace(PRIMARY, redundant=False), replace(PRIMARY, valid_until=0)])
def test_only_the_primary_of_a_redundant_cluster_gets_a_fault(tmp_path, monkeypatch, state):
    with pytest.raises(PghaError, match="no fault was injected"):
        stall(tmp_path, monkeypatch, state)


def test_the_kernel_ends_an_isolation():
    rules = injection.isolation_rules(["192.0.2.12", "2001:db8::19"], 15)
    assert rules.count("timeout 15s") == 2
    assert rules.endswith("v4 { 192.0.2.12 }; add element inet pgha_drill v6 { 2001:db8::19 }")
