# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby tells an idle primary from one whose WAL disk hangs."""

import functools
import shutil
import socket

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local import upstream_probe
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.upstream_probe import UpstreamWatch, commit_on
from ansible_collections.pgha.cluster.tests.support.local.disks import hung, small_disk
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_only_a_hung_primary_hangs_and_only_while_the_standby_is_well(monkeypatch):
    monkeypatch.setattr(upstream_probe, "GAP_SECONDS", 600)
    with local_postgres() as server:
        server.stop()
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        watch = UpstreamWatch(lambda: commit_on({"host": "127.0.0.1", "port": port, "user": "postgres"}), 3)
        watch.worker.start()
        with small_disk(server.data / "pg_wal", 100) as wal:
            shutil.chown(wal, "postgres")
            server.start("listen_addresses = '127.0.0.1'", f"port = {port}")
            xid = "SELECT pg_snapshot_xmax(pg_current_snapshot())"
            ask = functools.partial(server.must, "psql", "-XAt", "-p", port, "-c", xid)
            before = ask()
            wait_until(lambda: watch.observe(1) == 0 and ask() != before, 120, "the idle primary has committed")
            with hung(wal):
                wait_until(lambda: watch.observe(1) > 6, 60, "it hangs")
                assert watch.observe(None) == 0
            watch.worker.stop()
            server.stop()
