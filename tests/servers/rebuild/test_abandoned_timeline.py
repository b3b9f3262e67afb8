# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A promotion reuses the number of an abandoned timeline, whose files are still in the WAL archive."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.abandoned_timeline import move_aside, promoted_by_hand
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.setups import ARCHIVE

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


def test_status_reports_the_blocked_archive_and_the_runbook_unblocks_it(clients: Cluster) -> None:
    clients.wait_healthy()
    node = clients.other(clients.primary())
    with promoted_by_hand(clients, node) as timeline:
        pass
    clients.playbooks.must("switchover")
    try:
        wait_until(lambda: "archiving_failing" in clients.finding_codes(), 60, "status reports the archive")
        assert clients.must_sql(node, "SELECT last_failed_wal FROM pg_stat_archiver") == f"{timeline}.history"
    finally:
        move_aside(node, timeline)
    segment = clients.must_sql(node, "SELECT pg_walfile_name(pg_create_restore_point('archive'))")
    clients.must_sql(node, "SELECT pg_switch_wal()")
    wait_until(lambda: node.ssh(f"test -s {ARCHIVE}/{segment}").rc == 0, 90, f"{segment} is archived")
    assert "archiving_failing" not in clients.finding_codes()
