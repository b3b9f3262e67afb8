# SPDX-License-Identifier: GPL-3.0-or-later
"""The delivery of events to real commands and to a real web server."""

import email
import json
import socket
import sys

from ansible_collections.pgha.cluster.plugins.module_utils.common import hooks
from ansible_collections.pgha.cluster.plugins.module_utils.node import alerts
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring.events import Event, Kind
from ansible_collections.pgha.cluster.tests.support.local.listener import Listener
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

EVENT = Event(Kind.FAILOVER, "n2", "$(reboot) 'é'\nBcc: someone").as_data("demo", "n2", 1, 1e9, 5.0)
NOTIFY = (sys.executable, "-c", f"import sys; sys.path = {sys.path}; import {alerts.__name__} as it; it.main([])")


def test_a_dead_webhook_delays_no_other_hook(tmp_path):
    log = tmp_path / "a log"
    with socket.create_server(("127.0.0.1", 0)) as dead:
        targets = {"webhook": f"http://127.0.0.1:{dead.getsockname()[1]}/", "command": f"tee '{log}'", "mail": ""}
        alerts.Dispatcher(targets, "", NOTIFY).send(EVENT)
        # The webhook's connection is still waiting to be accepted.
        wait_until(lambda: log.exists() and log.read_text(), 60, "the command has run")
        dead.settimeout(60)
        dead.accept()[0].close()
    assert json.loads(log.read_text()) == EVENT


def test_a_webhook_gets_the_event():
    with Listener("127.0.0.1") as listener:
        hooks.deliver("webhook", listener.address, EVENT)
    assert list(map(json.loads, listener.bodies)) == [EVENT]


def test_the_text_of_an_event_adds_no_mail_header():
    mail = email.message_from_string(hooks.mail_of("dba@example.org", EVENT))
    assert (mail["Subject"], mail["Bcc"]) == ("[pgha] n2: failover", None)


def test_the_deliveries_to_one_hook_are_limited(tmp_path, caplog):
    hold = tmp_path / "hold"
    hold.touch()
    dispatcher = alerts.Dispatcher({"command": "x"}, "", ("sh", "-c", f"while [ -e {hold} ]; do sleep 0.1; done"))
    for _number in range(alerts.MAX_DELIVERIES + 1):
        dispatcher.send(EVENT)
    hold.unlink()
    assert caplog.text.count("this one is dropped") == 1


def test_the_spool_is_read_once_and_a_broken_file_is_dropped(tmp_path):
    for number, text in enumerate(["n1\n0\nOK\n", "n2\n-201\nno\nroute\n", "broken"]):
        (tmp_path / f"{number}.fencing").write_text(text)
    assert list(alerts.take_spool(tmp_path)) == [("n1", "fenced", "OK"), ("n2", "failed", "no route")]
    assert not list(tmp_path.iterdir())
