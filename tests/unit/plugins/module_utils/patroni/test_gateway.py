# SPDX-License-Identifier: GPL-3.0-or-later
"""A change of Patroni's dynamic configuration while Patroni applies a reload."""

from unittest import mock

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.patroni import gateway


def pause(monkeypatch, *failures):
    connection = mock.Mock()
    connection.request.side_effect = [*failures, None]
    connection.getresponse.return_value = mock.Mock(status=200, read=lambda: b'{"pause": true}')
    monkeypatch.setattr(gateway, "client_context", mock.Mock())
    monkeypatch.setattr(gateway.http.client, "HTTPSConnection", mock.Mock(return_value=connection))
    return gateway.Gateway("n1", {"n1": "192.0.2.1"}, 8009, {}, 0, "", "", "").configuration({"pause": True})


def test_the_request_is_repeated_while_the_port_opens_again(monkeypatch):
    assert pause(monkeypatch, ConnectionResetError(), ConnectionRefusedError()) == {"pause": True}


def test_a_hanging_patroni_is_asked_once(monkeypatch):
    with pytest.raises(PghaError, match="does not answer PATCH /config"):
        pause(monkeypatch, TimeoutError())


def test_a_port_that_stays_closed_is_an_error(monkeypatch):
    monkeypatch.setattr(gateway, "REOPEN_SECONDS", 0)
    with pytest.raises(PghaError, match="does not answer PATCH /config"):
        pause(monkeypatch, ConnectionRefusedError())
