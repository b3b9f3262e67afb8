# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings that corosync reads only when it starts."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.playbooks import Playbooks
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("pacemaker", "drbd_operations"), pytest.mark.usefixtures("healed"), full_only]
COROSYNC = "/etc/corosync/corosync.conf"


def test_a_device_daemon_that_an_update_has_stopped_is_started_again(clients: Cluster) -> None:
    """Its package starts it no more, and the next power cut would find a server without the vote host's vote."""
    server = clients.servers()[0]
    server.must("systemctl stop corosync-qdevice")
    wait_until(lambda: "Total votes:      3" in server.ssh("corosync-quorumtool -s").stdout, 60, "all votes are there")


def test_what_corosync_reads_only_when_it_starts_is_refused_and_changes_nothing(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "corosync setting refused") as trial:
        trial.strike()
        refused = clients.playbooks.run("deploy", corosync_settings={"quorum": {"wait_for_all": 1}})
        assert refused.rc != 0
        for said in ("quorum.wait_for_all: (not set) -> 1", "-e pgha_restart=corosync"):
            assert said in refused.output, refused.output[-3000:]
        assert not refused.changed, refused.changes
        assert not [server.name for server in clients.servers() if "wait_for_all" in server.must(f"cat {COROSYNC}")]
        trial.must_stay()


def numbers(cluster: Cluster) -> list[str]:
    """Return by which number corosync knows each server."""
    return [server.must("corosync-cmapctl -g runtime.votequorum.this_node_id") for server in cluster.servers()]


def test_it_is_changed_as_the_refusal_says(clients: Cluster, book: Book, tmp_path: Path) -> None:
    """On one server after the other, there and back; there with the inventory in another order."""
    usual, before = clients.playbooks, numbers(clients)
    order = tmp_path / "order.yml"
    order.write_text("pgha_database: {hosts: {n2: {}, n1: {}}}\n", encoding="utf-8")
    restarting = {**usual.variables, "corosync_settings": {"quorum": {"wait_for_all": 1}}}
    with book.trial(clients, "corosync restarted") as trial:
        trial.strike()
        try:
            for playbooks, in_force in ((Playbooks(order, restarting, usual.inventory), True), (usual, False)):
                clients.playbooks = playbooks
                clients.playbooks.must("rolling_restart", pgha_restart="corosync")
                assert numbers(clients) == before
                assert ["WaitForAll" in server.must("corosync-quorumtool -s") for server in clients.servers()] == [
                    in_force,
                    in_force,
                ]
                clients.wait_whole()
        finally:
            clients.playbooks = usual
        again = clients.playbooks.must("deploy", pgha_thorough=True)
        assert not again.changed, again.changes
