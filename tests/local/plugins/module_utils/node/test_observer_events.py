# SPDX-License-Identifier: GPL-3.0-or-later
"""The observer's threads on a real PostgreSQL, with polls too rare to notice anything."""

import time
from types import SimpleNamespace

from ansible_collections.pgha.cluster.plugins.module_utils.node import alerts, observer
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.plan import Situation
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import snapshot
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.service import PostgresProbe
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_a_promotion_and_a_crash_wake_it(monkeypatch, tmp_path):
    monkeypatch.setattr(observer, "POLL_SECONDS", 3600)
    monkeypatch.setattr(observer, "UNSETTLED_SECONDS", 3)
    manager = SimpleNamespace(idle_seconds=5, directories=(), hint=bool, is_quiet=bool)
    manager.read = lambda **_options: (PRIMARY.manager, Situation())
    with local_postgres() as primary:
        server = primary.standby()
        config, directories = (
            NodeConfig("demo", "n1", "vote", instance=server.instance),
            {"run_directory": tmp_path, "state_directory": tmp_path},
        )
        running = observer.Observer(config, manager, PostgresProbe(config), alerts.Dispatcher({}, ""), **directories)

        def settled_as():
            polled = running.loop.sleep(1)
            running.step()
            state = snapshot.read(time.monotonic(), tmp_path / "state.json")
            return not polled and state and state.service.state

        try:
            for worker in running.workers.values():
                worker.start()
            wait_until(lambda: settled_as() == "standby", 30, "it has seen the standby")
            server.sql("SELECT pg_promote()")
            wait_until(lambda: settled_as() == "primary", 30, "it has seen the promotion")
            server.kill()
            wait_until(lambda: settled_as() == "stopped", 30, "it has seen the crash")
        finally:
            for worker in running.workers.values():
                worker.stop()
