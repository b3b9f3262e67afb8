# SPDX-License-Identifier: GPL-3.0-or-later
"""The observer must see a node over any of its networks, or it would miss a second primary behind a cut cable."""

from types import SimpleNamespace

import psycopg2
from ansible_collections.pgha.cluster.plugins.module_utils.drill.client import Login
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import State
from ansible_collections.pgha.cluster.plugins.module_utils.drill.observer import Observer


def test_every_address_is_tried(monkeypatch):
    tried = []

    def connect(host, **_rest):
        tried.append(host)
        raise psycopg2.OperationalError("No route to host")

    monkeypatch.setattr(psycopg2.extensions, "set_wait_callback", lambda _callback: None)
    observer = Observer("n1", ["192.0.2.1", "198.51.100.1"], Login("db", "user", ""))
    observer.client.driver = SimpleNamespace(connect=connect, OperationalError=psycopg2.OperationalError)
    assert (observer.poll().state, tried) == (State.SILENT, ["192.0.2.1", "198.51.100.1"])
