# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster manager that somebody has stopped: the other one takes over, and both are none of a new cluster."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("drbd_operations", "shared_disk"), pytest.mark.usefixtures("healed"), full_only]


def test_the_other_server_takes_over_from_one_whose_manager_is_stopped(clients: Cluster, book: Book) -> None:
    """Corosync runs on there. The server counts as gone in order, and nobody has to fence it first."""
    with book.trial(clients, "pacemaker stopped on the primary") as trial:
        trial.strike()
        trial.primary.must("systemctl stop pacemaker", timeout=240)
        try:
            assert trial.primary.must("systemctl is-active corosync").strip() == "active"
            trial.writes_return(180)
            trial.primary_is(trial.standby)
        finally:
            trial.primary.must("systemctl start pacemaker", timeout=240)


def test_a_deploy_starts_a_cluster_that_was_stopped_and_keeps_its_data(clients: Cluster) -> None:
    clients.wait_whole()
    primary = clients.primary()
    before = clients.must_sql(primary, "SELECT system_identifier FROM pg_control_system()")
    for server in (clients.other(primary), primary):
        server.must("systemctl stop pacemaker", timeout=240)
    played = clients.playbooks.must("deploy")
    assert "initialise" not in played.output
    clients.wait_whole(240)
    assert clients.must_sql(clients.primary(), "SELECT system_identifier FROM pg_control_system()") == before
