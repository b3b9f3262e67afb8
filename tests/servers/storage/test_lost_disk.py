# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node with a missing or different disk: what the operator can do, and what is refused."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.drbd import small_disk

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.usefixtures("healed")]


def test_a_new_disk_that_is_too_small_for_the_data_is_refused(clients: Cluster) -> None:
    """For example in a machine that replaces a lost node."""
    clients.wait_healthy()
    standby = clients.other(clients.primary())
    names = {server.name: server.must("drbdadm sh-ll-dev pgha") for server in clients.servers()}
    standby.must(f"crm node standby {standby.name} && crm_resource --wait", timeout=120)
    try:
        with small_disk(standby) as small:
            names[standby.name] = small
            refused = clients.playbooks.run("deploy", pgha_disk=f"{{{{ {names}.get(inventory_hostname) }}}}")
            assert refused.rc != 0
            assert f"the disk of {standby.name} is too small" in refused.output, refused.output[-3000:]
        clients.playbooks.must("deploy")
    finally:
        standby.must(f"crm node online {standby.name}")
    clients.wait_healthy(240)


def test_a_rebuild_does_not_wait_for_a_failed_disk(clients: Cluster) -> None:
    clients.wait_healthy()
    standby = clients.other(clients.primary())
    standby.must("drbdadm detach --force pgha")
    try:
        refused = clients.playbooks.run("rebuild_standby", pgha_target=standby.name)
        assert refused.rc != 0
        assert "this node's disk is Diskless" in refused.output, refused.output[-3000:]
    finally:
        standby.must("drbdadm attach pgha")


def test_a_standalone_primary_is_reconnected_by_the_deploy_that_status_advises(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    primary.must("drbdadm disconnect pgha")
    report = clients.status()
    assert f"DRBD on {primary.name} is StandAlone" in str(report["problems"]), report
    assert "deploy.yml" in str(report["next"]), report
    clients.playbooks.must("deploy")
    clients.wait_healthy()
    assert clients.primary().name == primary.name
