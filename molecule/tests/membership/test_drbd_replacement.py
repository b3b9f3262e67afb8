# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server is lost for good, and a new machine takes its place."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("drbd_operations"), pytest.mark.usefixtures("healed"), full_only]


def test_a_new_machine_in_the_place_of_the_standby_takes_over(clients: Cluster, book: Book) -> None:
    """It has the old one's name and an empty disk. That it looks whole proves nothing: the primary has to die."""
    with book.trial(clients, "standby replaced, then the primary's power cut") as trial:
        primary, standby = trial.primary, trial.standby
        trial.strike()
        # In order, so that nobody fences the new machine while it boots.
        standby.must("systemctl stop pacemaker corosync-qdevice corosync", timeout=240)
        # The lab takes it away with its disks, and makes what it lacks then.
        clients.playbooks.must("lab", lab_drop=[standby.name])
        standby.wait_booted()
        assert standby.ssh("test -e /etc/drbd.d/pgha.res").rc == 1, "it is the old machine"
        assert any(step.endswith("deploy.yml") for step in clients.status()["next"])
        refused = clients.playbooks.run("add_standby", pgha_target=standby.name)
        assert refused.rc != 0 and "joins by deploy.yml" in refused.output, refused.output[-3000:]
        clients.playbooks.must("deploy")
        clients.wait_whole(240)
        trial.primary_is(primary)
        trial.strike()
        with faults.power_cut(primary):
            trial.writes_return(180)
            trial.primary_is(standby)
