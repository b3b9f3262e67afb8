# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-control acts only on an authentic message, and on fresh facts."""

import contextlib
import socket
import threading
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.control import commands, operations, service, switchover
from ansible_collections.pgha.cluster.plugins.module_utils.control.channel import Channel, Settings
from ansible_collections.pgha.cluster.plugins.module_utils.node.cli import parser
from ansible_collections.pgha.cluster.tests.support.fakes.agent_reports import crm_of, view_of
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.agent.control.test_facts import PRIMARY

SETTINGS = Settings("n1", "key", 0, {"n1": []}, {}, {"stack": "vote", "mode": "sync"}, [], {})


@pytest.fixture(name="call")
def _call(monkeypatch, tmp_path):
    monkeypatch.setattr(operations, "LOCK", tmp_path / "lock")
    monkeypatch.setattr(switchover, "facts", lambda _settings: {})
    monkeypatch.setattr(switchover, "run_side", lambda channel, *_rest: channel.send(ran=True))
    with contextlib.ExitStack() as stack:

        def call(settings=SETTINGS):
            near, far = socket.socketpair()
            server = threading.Thread(target=service.serve, args=(far, SETTINGS))
            server.start()
            stack.callback(server.join)
            return Channel(stack.enter_context(near), settings, settings.name, caller=True)

        yield call


@pytest.mark.parametrize("wrong", [{"key": "other"}, {"name": "n2"}])
def test_another_key_or_another_node_is_rejected(call, wrong):
    channel = call(replace(SETTINGS, **wrong))
    channel.send(verb="facts", reserve=False)
    with pytest.raises(PghaError, match="another key"):
        channel.receive()


def test_a_message_of_another_connection_is_rejected(call):
    first, second = call(), call()
    first._write = second._write
    first.send(verb="facts", reserve=False)
    with pytest.raises(PghaError, match="another key"):
        second.receive()


def test_an_order_on_old_facts_is_not_followed(call, monkeypatch):
    monkeypatch.setattr(service, "FRESH_SECONDS", 0)
    channel = call()
    channel.send(verb="facts", reserve=True)
    channel.send(primary="n1")
    assert channel.receive() == {"facts": {}}
    with pytest.raises(PghaError):
        channel.receive()


def test_a_standby_cluster_is_refused():
    facts = {"postgres": {"role": "standby"}, "vitals": {"site": {"phase": "following"}}}
    with pytest.raises(PghaError, match="standby cluster"):
        switchover.plan(SETTINGS, {"n1": facts}, {"accept": [], "target": ""})


def test_without_a_port_the_command_says_so():
    with pytest.raises(PghaError, match="pgha_control_port is 0"):
        commands.switchover(parser().parse_args(["switchover", "--yes"]), SETTINGS)


def test_a_peer_of_the_previous_release_gets_the_keys_that_it_reads(monkeypatch):
    monkeypatch.setattr(switchover, "gather", lambda *_arguments: {"postgres": {}, "crm": crm_of(PRIMARY)})
    assert switchover.facts(SETTINGS)["crm"] == crm_of(PRIMARY) | view_of(PRIMARY)
