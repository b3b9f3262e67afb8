# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The observer with a real publisher, a subscribing primary and its synchronous standby."""

import contextlib
import os
import signal
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node import alerts, observer
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring.events import Kind
from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.plan import Situation
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.service import PostgresProbe
from ansible_collections.pgha.cluster.plugins.module_utils.node.subscriber import Subscriber
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import PRIMARY
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.local.publisher import NAME, publisher_of
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

ROWS = "SELECT count(*) FROM feed"
OPTION = "SELECT string_agg(subsynccommit, ' ' ORDER BY subname) FROM pg_subscription"
WORKER = "FROM pg_stat_subscription JOIN pg_stat_activity USING (pid) WHERE relid IS NULL"
SETTINGS = ("wal_retrieve_retry_interval = 100ms",)


def config_of(server, **more):
    return NodeConfig("demo", "n1", "vote", instance=server.instance, **more)


def protect(subscriber, probe):
    view = probe.read([])
    return [event.kind for event in subscriber.protect(probe.ask, view)]


@contextlib.contextmanager
def observed(server, directory):
    manager = SimpleNamespace(read=lambda **_options: (PRIMARY.manager, Situation()), idle_seconds=5, directories=())
    config, places = config_of(server), {"run_directory": directory, "state_directory": directory}
    running = observer.Observer(config, manager, PostgresProbe(config), alerts.Dispatcher({}, ""), **places)
    workers = [worker for name, worker in running.workers.items() if name in ("service", "subscriptions")]
    try:
        for worker in workers:
            worker.start()
        wait_until(lambda: running.loop.sleep(1), 30, "it has polled")
        yield
    finally:
        for worker in workers:
            worker.stop()


@pytest.fixture
def pair():
    with local_postgres(*SETTINGS) as primary:
        standby = primary.standby()
        primary.sql("ALTER SYSTEM SET synchronous_standby_names = n2", "SELECT pg_reload_conf()", "CHECKPOINT")
        yield primary, standby


def test_a_new_subscription_is_noticed_without_a_poll_and_skips_no_row_at_a_failover(pair, tmp_path, monkeypatch):
    primary, standby = pair
    monkeypatch.setattr(observer, "POLL_SECONDS", 1e5)
    monkeypatch.setattr(observer, "UNSETTLED_SECONDS", 0)
    with observed(primary, tmp_path), publisher_of(primary) as publisher:
        wait_until(lambda: primary.sql(OPTION) == "on", 30, "the option is set")
        os.kill(int(primary.sql("SELECT pid FROM pg_stat_replication")), signal.SIGSTOP)
        confirmed = f"SELECT confirmed_flush_lsn >= '{publisher.insert()}' FROM pg_replication_slots"
        waits = f"SELECT 1 {WORKER} AND wait_event = 'SyncRep'"
        wait_until(lambda: primary.sql(waits) or publisher.server.sql(confirmed) == "t", 60, "the rows have arrived")
        Processes(primary.data).signal_all(signal.SIGKILL)
        standby.sql("SELECT pg_promote()")
        publisher.deliver()
        assert standby.sql(ROWS) == "30"


def test_a_transaction_that_began_without_the_option_is_applied_again_with_it(tmp_path):
    with local_postgres(*SETTINGS) as server, publisher_of(server) as publisher:
        probe = PostgresProbe(config_of(server))
        with server.spawn("psql", "-Xc", "LOCK feed; SELECT pg_sleep(300)"):
            wait_until(lambda: server.sql("SELECT 1 FROM pg_locks WHERE relation = 'feed'::regclass"), 30, "locked")
            publisher.insert()
            blocked = f"SELECT pid {WORKER} AND wait_event = 'relation'"
            first = wait_until(lambda: server.sql(blocked), 30, "the worker is in its transaction")
            assert protect(Subscriber(config_of(server), tmp_path, bool), probe) == [Kind.SUBSCRIPTION_PROTECTED]
            try:
                wait_until(lambda: server.sql(blocked) not in ("", first), 30, "another worker has begun it")
            finally:
                server.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
        publisher.deliver()
        assert server.sql(ROWS) == "30"


def test_only_the_default_is_changed_and_a_promotion_without_it_is_reported(pair, tmp_path):
    primary, standby = pair
    mark, probe = tmp_path / "subscribes", PostgresProbe(config_of(standby))
    subscriber = Subscriber(config_of(standby), tmp_path, bool)
    with publisher_of(primary):
        for value in ("false", "local", "remote_apply"):
            options = f"connect = false, synchronous_commit = '{value}'"
            primary.sql(f"CREATE SUBSCRIPTION \"z {value}\" CONNECTION '' PUBLICATION feed WITH ({options})")
        assert not protect(
            Subscriber(config_of(primary, mode="async"), tmp_path, bool), PostgresProbe(config_of(primary))
        )
        assert not protect(subscriber, probe) and not mark.exists()
        primary.stop()
        standby.sql("SELECT pg_promote()")
        assert protect(subscriber, probe) == [Kind.SUBSCRIPTION_PROTECTED, Kind.SUBSCRIPTION_DOUBTFUL]
        assert (standby.sql(OPTION), mark.exists()) == ("on on local remote_apply", True)
        standby.sql(f"ALTER SUBSCRIPTION {NAME} SET (synchronous_commit = off)", f"ALTER SUBSCRIPTION {NAME} DISABLE")
        assert protect(subscriber, probe) == [Kind.SUBSCRIPTION_PROTECTED]
        assert (standby.sql(OPTION), mark.exists()) == ("on on local remote_apply", False)
