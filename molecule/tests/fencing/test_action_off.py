# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fence devices are changed under load to leave a node off, and a fence test still powers it on again."""

from __future__ import annotations

import json

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import full_only
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.scenarios("pacemaker", "keepalived", "vote"), pytest.mark.usefixtures("healed"), full_only]

BMC = "lab_prefix ~ '.2.1' ~ pgha_addresses.management.split('.')[3]"
DEVICES = [
    {
        "name": "fence-{{ inventory_hostname }}",
        "agent": "fence_ipmilan",
        "off_seconds": 9,
        "options": f"{{{{ lab_fence_options | combine({{'ip': {BMC}, 'pcmk_reboot_action': false}}) }}}}",
        "secrets": {"password": "{{ lab_fence_password }}"},
    }
]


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
