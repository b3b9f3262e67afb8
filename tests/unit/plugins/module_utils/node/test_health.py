# SPDX-License-Identifier: GPL-3.0-or-later
"""The health service on a real socket: its limits on sources, size, time and connections."""

import contextlib
import socket

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node import health
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY


class Service:
    """The server, stepped by the test, with a clock that only the test moves."""

    def __init__(self, directory, closing):
        self.now, self.closing = 0.0, closing
        self.listener = closing.enter_context(socket.create_server(("127.0.0.1", 0)))
        (directory / "state.json").write_text(PRIMARY.as_json())
        self.server = health.HealthServer(
            self.listener, ["127.0.0.0/30"], directory / "state.json", lambda: self.now, ["127.0.0.3"]
        )

    def connect(self, source="127.0.0.1"):
        client = self.closing.enter_context(socket.create_connection(self.listener.getsockname(), 10, (source, 0)))
        self.server.step()
        return client

    def send(self, client, data):
        client.sendall(data)
        self.server.step()
        return client


@pytest.fixture(name="service")
def _service(tmp_path):
    with contextlib.ExitStack() as closing:
        yield Service(tmp_path, closing)


@pytest.mark.parametrize(
    ("sent", "status", "has_body"),
    [
        (b"GET /primary HTTP/1.1\r\nHost: x\r\n\r\n", b"200", True),
        (b"OPTIONS /primary HTTP/1.0\r\n\r\n", b"200", False),
        (b"HEAD /replica HTTP/1.0\n\n", b"503", False),
        (b"GET /\xff\xfe HTTP/1.1\r\n\r\n", b"404", True),
        (b"\x16\x03\x01\r\n\r\n", b"400", True),
        (b"GET /" + b"x" * health.MAX_REQUEST_BYTES, b"431", True),
    ],
    ids=["GET", "HAProxy's default", "HEAD", "not ASCII", "TLS", "too large"],
)
def test_a_request_gets_one_answer(service, sent, status, has_body):
    head, _blank, body = service.send(service.connect(), sent).recv(65536).partition(b"\r\n\r\n")
    assert (head.split()[1], bool(body)) == (status, has_body)


def test_a_request_may_come_in_parts(service):
    client = service.send(service.connect(), b"GET /pri")
    assert b"200 OK" in service.send(client, b"mary HTTP/1.1\r\n\r\n").recv(65536)


def test_an_unlisted_source_gets_nothing(service):
    assert service.connect("127.0.0.9").recv(1) == b""


@pytest.mark.parametrize("path", [b"/metrics", b"/metrics/", b"/metrics?x"])
def test_only_a_monitor_gets_the_metrics(service, path):
    request = b"GET %s HTTP/1.1\r\n\r\n" % path
    answers = [service.send(service.connect(source), request).recv(65536) for source in ("127.0.0.3", "127.0.0.2")]
    assert [answer.split()[1] for answer in answers] == [b"200", b"403"]


def test_a_slow_request_is_dropped_however_often_it_sends(service):
    client = service.connect()
    service.now = health.REQUEST_SECONDS
    assert service.send(client, b"G").recv(1) == b""


def test_the_source_with_the_most_connections_loses_one(service):
    balancer = service.connect("127.0.0.2")
    others = [service.connect() for _number in range(health.MAX_CONNECTIONS)]
    assert others[0].recv(1) == b""
    assert b"200 OK" in service.send(balancer, b"GET /primary HTTP/1.1\r\n\r\n").recv(65536)
