# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby tells an idle primary from one whose WAL disk hangs."""

import shutil
import socket

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.upstream_probe import UpstreamWatch, commit_on
from ansible_collections.pgha.cluster.tests.support.local.disks import hung, small_disk
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until


def test_only_a_hung_primary_hangs_and_only_while_the_standby_is_well():
    with local_postgres() as server:
        server.stop()
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        watch = UpstreamWatch(lambda: commit_on({"host": "127.0.0.1", "port": port, "user": "postgres"}), 3)
        watch.worker.start()
        with small_disk(server.data / "pg_wal", 100) as wal:
            shutil.chown(wal, "postgres")
            server.start("listen_addresses = '127.0.0.1'", f"port = {port}")
            must_stay(lambda: watch.observe(1) < 6, 8, "an idle primary does not hang")
            with hung(wal):
                wait_until(lambda: watch.observe(1) > 6, 60, "it hangs")
                assert watch.observe(None) == 0
            watch.worker.stop()
            server.stop()
