# SPDX-License-Identifier: GPL-3.0-or-later
"""A webhook behind an HTTP proxy, from the observer and from pgha-agent."""

import socket
import ssl
import sys

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.hooks import Alerts
from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import Hooks
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.postgresql.config_files import check_config_files
from ansible_collections.pgha.cluster.plugins.module_utils.node import alerts
from ansible_collections.pgha.cluster.tests.support.local.certificates import issue

EVENT = {"kind": "failover"}
LOGIN = "Proxy-Authorization: Basic dXNlcjpwQHNz"
NOTIFY = (sys.executable, "-c", f"import sys; sys.path = {sys.path}; import {alerts.__name__} as it; it.main([])")
SENDERS = {
    "observer": lambda hooks: alerts.Dispatcher(hooks, "", NOTIFY).send(EVENT),
    "agent": lambda hooks: Alerts(Hooks(**hooks), "n1", print)(EVENT),
}


def request_on(connection, answer):
    """Read a request up to its body, answer it, and return its lines."""
    connection.settimeout(30)
    with connection.makefile("r") as stream:
        lines = list(iter(lambda: stream.readline().strip(), ""))
    connection.sendall(f"HTTP/1.1 {answer}\r\n\r\n".encode())
    return lines


def at_the_proxy(sender, webhook):
    with socket.create_server(("127.0.0.1", 0)) as proxy:
        hooks = {"webhook": webhook, "webhook_proxy": f"http://user:p%40ss@127.0.0.1:{proxy.getsockname()[1]}"}
        assert check_config_files([{"pgha_hooks": hooks}]) == []
        SENDERS[sender](hooks)
        proxy.settimeout(30)
        return proxy.accept()[0]


@pytest.fixture
def closed_port():
    """An address that refuses a direct connection."""
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{bound.getsockname()[1]}"


@pytest.mark.parametrize("sender", SENDERS)
def test_the_proxy_gets_the_whole_url(sender, closed_port):
    with at_the_proxy(sender, f"http://{closed_port}/a?b=c") as connection:
        lines = request_on(connection, "204 No Content")
    assert {f"POST http://{closed_port}/a?b=c HTTP/1.1", f"Host: {closed_port}", LOGIN} < set(lines)


def test_https_is_tunnelled_and_the_login_stays_with_the_proxy(closed_port, tmp_path, monkeypatch):
    own = issue("alerts", None, ("127.0.0.1",))
    (tmp_path / "root").write_text(own.pem)
    (tmp_path / "own").write_text(own.pem + own.key_pem())
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "root"))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "own")
    with at_the_proxy("agent", f"https://{closed_port}/Hush") as connection:
        outside = request_on(connection, "200 OK")
        with context.wrap_socket(connection, server_side=True) as tunnel:
            inside = request_on(tunnel, "204 No Content")
    assert outside[0].startswith(f"CONNECT {closed_port} ") and LOGIN in outside and "Hush" not in str(outside)
    assert inside[0] == "POST /Hush HTTP/1.1" and LOGIN not in inside


@pytest.mark.parametrize("proxy", ["u:Hush@p:3128", "socks5://u:Hush@p", "http://u:Hush/x@p", "http://p/Hush"])
def test_a_proxy_that_is_no_http_url_is_refused_without_quoting_it(proxy):
    with pytest.raises(PghaError, match="webhook_proxy must be a URL") as refused:
        check_config_files([{"pgha_hooks": {"webhook_proxy": proxy}}])
    assert "Hush" not in refused.value.message
