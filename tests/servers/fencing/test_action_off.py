# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fence devices are changed under load to leave a node off, and a fence test still powers it on again."""

import json

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import fence_device

pytestmark = [pytest.mark.on("pacemaker_changes", "keepalived_faults"), pytest.mark.usefixtures("healed")]

DEVICES = [{**fence_device("fence-{{ inventory_hostname }}", pcmk_reboot_action=False), "off_seconds": 9}]


def test_new_fence_parameters_disturb_nothing_and_a_fence_test_powers_on(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "fence parameters changed") as run:
        run.mark_fault()
        started = clients.sql(run.standby, "SELECT pg_postmaster_start_time()")
        with clients.deployed(pgha_fence_devices=DEVICES):
            assert clients.sql(run.standby, "SELECT pg_postmaster_start_time()") == started
            if clients.stack.name == "keepalived":
                assert json.loads(run.standby.must("pgha-agent status --json"))["fence_delay_seconds"] == 9
            clients.playbooks.must("fence_check", pgha_fence_test=run.standby.name)
            clients.wait_healthy()
        run.must_stay(1)
