# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The slot of an absent standby, on a small WAL disk."""

import contextlib
import shutil

from ansible_collections.pgha.cluster.plugins.module_utils.node import slots
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.service import PostgresProbe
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
