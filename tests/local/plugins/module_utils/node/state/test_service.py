# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes, against a real PostgreSQL."""

import contextlib

from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import service
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def probe_of(server):
    return contextlib.closing(
        service.PostgresProbe(NodeConfig("demo", server.name, "vote", instance=server.instance), owner="")
    )


def test_a_standby_is_followed_through_a_promotion_and_a_stop():
    with local_postgres() as primary, probe_of(primary) as first, probe_of(standby := primary.standby()) as second:
        wait_until(lambda: second.read([]).streaming and first.read(["n2"]).replicas, 60, "it streams")
        assert (first.read([]).state, first.read([]).replicas) == ("primary", [])
        standby.sql("SELECT pg_wal_replay_pause()")
        primary.sql("SELECT pg_logical_emit_message(true, 'lag', repeat('x', 100000))", "CREATE TABLE flushed ()")
        wait_until(lambda: second.read([]).lag_bytes > 100_000, 60, "the lag is reported")
        before = second.hint()
        standby.sql("SELECT pg_promote()")
        assert second.hint() != before
        assert (second.read([]).state, second.read([]).timeline) == ("primary", 2)
        before = second.hint()
        standby.stop()
        assert (second.hint() != before, second.read([]).state) == (True, "stopped")


def test_another_service_is_primary_while_systemd_runs_it(tmp_path):
    probe = service.UnitProbe(NodeConfig("demo", "n1", "drbd", unit="nginx"), tmp_path)
    assert probe.read([]).state == "stopped"
    (tmp_path / "invocation:nginx.service").symlink_to("0123")
    assert probe.read([]).state == "primary"
