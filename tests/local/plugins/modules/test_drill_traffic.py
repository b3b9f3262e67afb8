# SPDX-License-Identifier: GPL-3.0-or-later
"""The module drill_traffic: the writer and the observers, against a real PostgreSQL."""

import os

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill import client, observer, traffic, writer
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


@pytest.fixture(name="server")
def _server():
    with local_postgres() as server:
        server.sql("CREATE ROLE pgha_drill LOGIN", "CREATE DATABASE pgha_drill OWNER pgha_drill")
        yield server


def call(server, state, **options):
    place = {"directory": str(server.directory / "drill"), "address": str(server.directory), "password": "unused"}
    return run_module("drill_traffic", {"state": state, **place, **options})


def test_a_lost_commit_is_found(server):
    server.must("psql", "-d", traffic.NAME, "-U", traffic.NAME, "-c", writer.TABLE, "-c", observer.TABLE)
    try:
        assert call(server, "started", nodes={"n1": str(server.directory)})["changed"]
        call(server, "marked", fault="stall", node="n1")
        assert call(server, "measured")["violations"] == []
        server.must("psql", "-d", traffic.NAME, "-c", "DELETE FROM written WHERE number = 1")
    finally:
        result = call(server, "stopped")
    assert result["violations"][0].startswith("1 of ")
    assert not (server.directory / "drill").exists()


def test_the_traffic_ends_without_its_controller(server):
    login, directory = client.Login(traffic.NAME, traffic.NAME, "unused"), server.directory / "drill"
    running = traffic.Traffic(directory, str(server.directory), login)
    call(server, "started", nodes={"n1": str(server.directory)})
    assert running.is_running()
    os.utime(directory / "lease", (0, 0))
    wait_until(lambda: not running.is_running(), 30, "it has ended")
    assert not running.measure()["verified"]
