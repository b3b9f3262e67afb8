# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings that Corosync reads only at startup."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import Playbooks
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_changes"), pytest.mark.usefixtures("healed")]
COROSYNC = "/etc/corosync/corosync.conf"


def test_a_qdevice_daemon_stopped_by_an_update_is_restarted(clients: Cluster) -> None:
    """Its package does not restart it, so the node would lack the witness's vote at the next power cut."""
    server = clients.servers()[0]
    server.must("systemctl stop corosync-qdevice")
    wait_until(lambda: "Total votes:      3" in server.ssh("corosync-quorumtool -s").stdout, 60, "all votes are there")


def test_a_setting_that_needs_a_corosync_restart_is_refused_and_changes_nothing(
    clients: Cluster, fault_log: FaultLog
) -> None:
    with fault_log.run(clients, "corosync setting refused") as run:
        run.mark_fault()
        refused = clients.playbooks.run("deploy", corosync_settings={"quorum": {"wait_for_all": 1}})
        assert refused.rc != 0
        for message in ("quorum.wait_for_all: (not set) -> 1", "-e pgha_restart=corosync"):
            assert message in refused.output, refused.output[-3000:]
        assert not refused.changed, refused.changes
        assert not [server.name for server in clients.servers() if "wait_for_all" in server.must(f"cat {COROSYNC}")]
        run.must_stay()


def node_ids(cluster: Cluster) -> list[str]:
    """Return the Corosync node id of each node."""
    return [server.must("corosync-cmapctl -g runtime.votequorum.this_node_id") for server in cluster.servers()]


def test_a_rolling_restart_of_corosync_applies_the_setting(
    clients: Cluster, fault_log: FaultLog, tmp_path: Path
) -> None:
    """Change it and change it back, one node at a time; the first time with the inventory in another order."""
    usual, before = clients.playbooks, node_ids(clients)
    order = tmp_path / "order.yml"
    order.write_text("pgha_database: {hosts: {db2: {}, db1: {}}}\n", encoding="utf-8")
    restarting = {**usual.variables, "corosync_settings": {"quorum": {"wait_for_all": 1}}}
    with fault_log.run(clients, "corosync restarted") as run:
        run.mark_fault()
        try:
            for playbooks, in_effect in ((Playbooks(order, restarting, usual.inventory), True), (usual, False)):
                clients.playbooks = playbooks
                clients.playbooks.must("rolling_restart", pgha_restart="corosync")
                assert node_ids(clients) == before
                assert ["WaitForAll" in server.must("corosync-quorumtool -s") for server in clients.servers()] == [
                    in_effect,
                    in_effect,
                ]
                clients.wait_healthy()
        finally:
            clients.playbooks = usual
        again = clients.playbooks.must("deploy", pgha_thorough=True)
        assert not again.changed, again.changes
