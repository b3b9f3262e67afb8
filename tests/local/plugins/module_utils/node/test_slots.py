# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The slot of an absent standby: on a small WAL disk, and after PostgreSQL has invalidated it."""

import contextlib
import shutil

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node import slots
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.service import PostgresProbe
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.local.disks import small_disk
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_our_slot_gives_way_before_the_disk_is_full_and_the_users_does_not():
    with local_postgres() as server:
        server.stop()
        with small_disk(server.data / "pg_wal", 400) as wal:
            shutil.chown(wal, "postgres")
            server.start()
            server.sql(*(f"SELECT pg_create_physical_replication_slot('{name}', true)" for name in ("pgha_n2", "n2")))
            config = NodeConfig("x", "n1", "vote", instance=server.instance)
            with contextlib.closing(PostgresProbe(config)) as probe:

                def dropped():
                    server.sql("SELECT lo_create(0)", "SELECT pg_switch_wal()")
                    return list(slots.make_room(probe.link, probe.link.poll(), config))

                assert not dropped()
                assert "dropped the slot pgha_n2" in wait_until(dropped, 120, "it gives way")[0]
            assert server.sql("SELECT slot_name FROM pg_replication_slots") == "n2"
            server.stop()


@pytest.fixture
def invalidated():
    """A primary whose slot pgha_n2 is invalidated, and a new standby that streams through it."""
    with busy.small_segments() as primary:
        if primary.version >= 18:
            pytest.skip("NOT RUN: since 18, no standby can use an invalidated slot")
        primary.sql("SELECT pg_create_physical_replication_slot('pgha_n2', true)")
        busy.lose_wal(primary, "pgha_n2")
        node = primary.standby()
        node.stop()
        busy.stream(node, primary)
        wait_until(lambda: primary.sql("SELECT restart_lsn FROM pg_replication_slots"), 30, "the slot has a position")
        yield primary, node


def must_retain_wal(primary):
    first = primary.sql("SELECT pg_walfile_name(restart_lsn + 1) FROM pg_replication_slots")
    for _ in range(2):
        busy.advance(primary, 4)
    assert primary.sql("SELECT wal_status FROM pg_replication_slots") == "reserved"
    assert (primary.data / "pg_wal" / first).exists()


def test_a_standby_that_streams_through_an_invalidated_slot_gets_a_new_one(invalidated):
    primary, node = invalidated
    config, senders = NodeConfig("x", "n1", "vote", instance=primary.instance), []
    with contextlib.closing(PostgresProbe(config)) as probe:
        for _ in range(2):
            slots.replace_invalid(probe.link, probe.link.poll(), config)
            busy.advance(primary, 1, checkpoint=False)
            busy.wait_for_replay(primary, node)
            senders.append(primary.sql("SELECT active_pid FROM pg_replication_slots"))
    assert senders[0] == senders[1], "a valid slot is left alone"
    node.stop()
    must_retain_wal(primary)


def test_a_rebuild_replaces_an_invalidated_slot_that_has_a_position(invalidated):
    primary, node = invalidated
    node.stop()
    busy.lose_wal(primary, "pgha_n2")
    gateway.ensure_slot(primary.login, "pgha_n2")
    kept = primary.sql("SELECT restart_lsn FROM pg_replication_slots")
    must_retain_wal(primary)
    gateway.ensure_slot(primary.login, "pgha_n2")
    assert primary.sql("SELECT restart_lsn FROM pg_replication_slots") == kept
