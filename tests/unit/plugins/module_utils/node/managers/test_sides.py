# SPDX-License-Identifier: GPL-3.0-or-later
"""How the cluster managers are asked to switch over, and when Pacemaker need not be read."""

import contextlib
import os
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import agent, pacemaker
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers.base import Switchover
from ansible_collections.pgha.cluster.plugins.module_utils.patroni.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pooler import Poolers

STANDBY = {"catalog_user": "rewind", "sslrootcert": "ca", "bin_directory": "bin"}
CONFIG = NodeConfig("demo", "n2", "pacemaker", standby=STANDBY, peers={"n1": "192.0.2.1"})
VIP = {"resource": "write-address", "ip": "192.0.2.9", "prefix": 24}
ORDER = Switchover("n1", "n2", Poolers([]), [VIP], print)


def test_the_candidate_under_pacemaker_gets_the_options_of_the_module(monkeypatch):
    given = []
    monkeypatch.setattr(pacemaker, "run_candidate", lambda options, _runner: given.append(options) or {})
    pacemaker.PacemakerManager(CONFIG, None).take_over(ORDER)
    assert (given[0].peer["host"], given[0].resources) == ("192.0.2.1", ["postgresql", "write-address"])
    assert (given[0].peer["sslmode"], "password" in given[0].peer) == ("verify-ca", False)


def test_a_silent_agent_is_an_error_for_the_operator(tmp_path):
    with pytest.raises(PghaError, match="does not respond"):
        agent.AgentManager(CONFIG, str(tmp_path)).hand_over(ORDER)


@pytest.mark.parametrize(
    ("status", "text", "fails"),
    [
        (200, 'Successfully switched over to "n2"', False),
        (200, 'Switched over to "n3" instead of "n2"', True),
        (503, "Switchover status unknown", False),
        (412, "candidate name does not match with sync_standby", True),
    ],
)
def test_patronis_answers(monkeypatch, status, text, fails):
    monkeypatch.setattr(Gateway, "_send", lambda *_arguments: (status, text))
    with pytest.raises(PghaError) if fails else contextlib.nullcontext():
        Gateway("n1", {}, 0, {}, 0, "", "", "").switch_over("n2")


def test_pacemaker_is_quiet_only_for_a_while_and_with_an_unchanged_log(monkeypatch, tmp_path):
    monkeypatch.setattr(pacemaker, "LOG_FILE", log := tmp_path / "log")
    manager = pacemaker.PacemakerManager(CONFIG, lambda *_argv, **_options: Completed(pacemaker.DISCONNECTED, "", ""))
    manager.read()
    assert not manager.is_quiet()
    log.touch()
    assert not manager.is_quiet()
    os.utime(log, (0, 0))
    assert manager.is_quiet()
    monkeypatch.setattr(pacemaker, "QUIET_SECONDS", 0)
    assert not manager.is_quiet()


@pytest.mark.parametrize("done", [True, False])
def test_clients_wait_only_for_the_agent_and_for_the_way_to_the_new_primary(monkeypatch, done):
    """Of two poolers, p2 is down. The way to the new primary opens at the second attempt."""
    steps = []

    def connect(host="local", port=5432, **_login):
        if port == 5000:
            steps.append("probe")
        if host == "p2" or (port == 5000 and steps.count("probe") == 1):
            raise PghaError("down")
        return SimpleNamespace(ask=lambda statement, **_options: steps.append(statement) or [], close=lambda: None)

    monkeypatch.setattr(f"{Poolers.__module__}.Session", connect)
    monkeypatch.setattr(agent.AgentManager, "_track", lambda *_arguments, target: steps.append("agent") or done)
    login = {"host": "p1", "port": 6432, "user": "admin", "password": "x", "optional": True, "upstream_port": 5000}
    poolers = Poolers([login, {**login, "host": "p2"}], connect, lambda host, _port: host == "p1")
    with contextlib.nullcontext() if done else pytest.raises(PghaError, match="aborted"):
        agent.AgentManager(CONFIG).hand_over(replace(ORDER, poolers=poolers))
    assert steps == ["SHOW CONFIG", "CHECKPOINT", "CHECKPOINT", "PAUSE", "agent", "probe", "probe", "RESUME"]


@pytest.mark.parametrize(
    ("promoted", "operation"),
    [
        ("n2", lambda manager: manager.leave(automatic=False)),
        ("n2", lambda manager: manager.stop_standby(whole_node=False)),
        ("n1", lambda manager: manager.force_promote(print)),
        ("n1", lambda manager: manager.resume(restored=True)),
    ],
)
def test_a_promotion_after_the_preconditions_were_checked_stops_an_operation(monkeypatch, promoted, operation):
    monkeypatch.setattr(pacemaker.PacemakerManager, "_promoted", lambda _self: [promoted])
    with pytest.raises(PghaError, match=f"{promoted} has been promoted in the meantime"):
        operation(pacemaker.PacemakerManager(CONFIG, lambda argv, **_options: pytest.fail(f"it ran {argv}")))


def test_a_forced_promotion_claims_first_and_marks_the_node_current_until_its_next_boot(monkeypatch):
    """pgha-guard does the latter only if a standby had every commit, so never for a single node in async mode."""
    steps = []
    monkeypatch.setattr(pacemaker.PacemakerManager, "_promoted", lambda _self: [])
    monkeypatch.setattr(pacemaker.PacemakerManager, "_claim", lambda _self: steps.append("claim"))
    monkeypatch.setattr(pacemaker, "change_node", lambda _, node, _wait: steps.append((node.attributes, node.lifetime)))
    monkeypatch.setattr(pacemaker, "answers", lambda _config: True)
    monkeypatch.setattr(pacemaker, "clear_failures", lambda *_arguments: None)
    monkeypatch.setattr(pacemaker, "promoted_nodes", lambda *_arguments: ["n2"])
    pacemaker.PacemakerManager(CONFIG, None).force_promote(print)
    assert steps == ["claim", ({"pgha-current": "yes"}, "reboot"), ({"pgha-data": "ready"}, "forever")]
