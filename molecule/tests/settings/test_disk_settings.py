# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy has set, and changes for which the service would restart, and does."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("drbd_operations", "shared_disk"), pytest.mark.usefixtures("healed"), full_only]


def test_a_restart_of_the_service_is_refused(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "restart refused") as trial:
        trial.strike()
        refused = clients.playbooks.run("deploy", stack_drbd_mount_options="noatime,nodiratime")
        assert refused.rc != 0
        for said in (f"would restart postgresql on {trial.primary.name}", "-e pgha_accept=restart"):
            assert said in refused.output, refused.output[-3000:]
        trial.must_stay()


def test_a_setting_is_lowered_with_which_no_standby_would_start(clients: Cluster, book: Book) -> None:
    """There is none: PostgreSQL starts on the other server as the primary that it was."""
    with clients.deployed(pgha_postgresql_settings={"max_connections": "50"}):
        with book.trial(clients, "fewer connections") as trial:
            trial.strike()
            clients.playbooks.must("rolling_restart")
            trial.primary_is(trial.standby)
        assert clients.sql(clients.primary(), "SHOW max_connections") == "50"
    clients.playbooks.must("rolling_restart")
    assert clients.status()["restart_pending"] == {}


def test_servers_with_a_clock_of_their_own_keep_it_in_time(clients: Cluster) -> None:
    for server in clients.servers():
        assert server.must("systemctl is-enabled chrony; systemctl is-active chrony").split() == ["enabled", "active"]
        # It rules the clock, with no time server in reach.
        assert "Leap status" in server.must("chronyc -n tracking")
