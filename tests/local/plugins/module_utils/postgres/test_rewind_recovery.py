# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The crash recovery before a rewind, with a real PostgreSQL."""

import os
import signal

from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import State
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.rewind import Rewinder
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_a_crash_just_after_the_rollback_of_an_unlogged_table_is_recovered():
    """The WAL has the table's creation but not its rollback, which has already removed the init fork."""
    settings = ("autovacuum = off", "restart_after_crash = off", "bgwriter_lru_maxpages = 0")
    with local_postgres(*settings) as server:
        # The WAL writer would flush the rollback. It is stopped while it sleeps, so that it holds no lock.
        sleeping = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter' AND wait_event = 'WalWriterMain'"
        wal_writer = int(wait_until(lambda: server.sql(sleeping), 30, "the WAL writer sleeps"))
        os.kill(wal_writer, signal.SIGSTOP)
        server.sql("BEGIN", "CREATE UNLOGGED TABLE probe (at timestamptz)", "SELECT pg_switch_wal()", "ROLLBACK")
        os.kill(wal_writer, signal.SIGKILL)
        wait_until(lambda: not Processes(server.data).all(), 30, "PostgreSQL has crashed")

        def as_owner(argv, **_options):
            with server.spawn("/bin/sh", "-c", '"$@" </dev/null', "sh", *argv) as process:
                output, errors = process.communicate(timeout=120)
            return Completed(process.returncode, output, errors)

        Rewinder(server.data, server.bin, {}, "", 120, 1, as_owner).recover()
        assert pgdata.control(server.data, server.bin, as_owner).state is State.PRIMARY_STOPPED
