# SPDX-License-Identifier: GPL-3.0-or-later
"""How the cluster managers are asked to switch over, and when Pacemaker need not be read."""

import contextlib
import os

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
ORDER = Switchover("n1", "n2", Poolers([]), [VIP], "pgpass", print)


def test_the_candidate_under_pacemaker_gets_the_options_of_the_module(monkeypatch):
    given = []
    monkeypatch.setattr(pacemaker, "run_candidate", lambda options, _runner: given.append(options))
    pacemaker.PacemakerManager(CONFIG, None).take_over(ORDER)
    assert (given[0].peer["host"], given[0].resources) == ("192.0.2.1", ["postgresql", "write-address"])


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
