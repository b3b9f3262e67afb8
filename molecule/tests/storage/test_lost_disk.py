# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server that lacks a disk, or has another one: what a person does then, and is kept from."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.drbd import small_disk
from ansible_collections.pgha.cluster.tests.support.strikes import full_only

pytestmark = [pytest.mark.scenarios("drbd_operations"), pytest.mark.usefixtures("healed"), full_only]


def test_a_new_disk_that_is_too_small_for_the_data_is_refused(clients: Cluster) -> None:
    """Such as that of a machine which takes a lost server's place."""
    clients.wait_whole()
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
    clients.wait_whole(240)


def test_nobody_waits_for_a_disk_that_has_failed(clients: Cluster) -> None:
    clients.wait_whole()
    standby = clients.other(clients.primary())
    standby.must("drbdadm detach --force pgha")
    try:
        refused = clients.playbooks.run("rebuild_standby", pgha_target=standby.name)
        assert refused.rc != 0
        assert "this server's disk is Diskless" in refused.output, refused.output[-3000:]
    finally:
        standby.must("drbdadm attach pgha")


def test_a_primary_s_disk_that_stands_alone_is_connected_as_the_status_says(clients: Cluster) -> None:
    clients.wait_whole()
    primary = clients.primary()
    primary.must("drbdadm disconnect pgha")
    told = clients.status()
    assert f"the disk of {primary.name} has ended its connection" in str(told["problems"]), told
    assert "deploy.yml" in str(told["next"]), told
    clients.playbooks.must("deploy")
    clients.wait_whole()
    assert clients.primary().name == primary.name
