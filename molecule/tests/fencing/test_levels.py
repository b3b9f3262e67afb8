# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second fencing level behind a first one that does not respond."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import full_only
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.scenarios("pacemaker", "keepalived", "vote"), pytest.mark.usefixtures("healed"), full_only]


def device(level: int, network: str) -> dict[str, Any]:
    """Return a fence device as an inventory template that applies to each node."""
    place = f"lab_prefix ~ '{network}' ~ pgha_addresses.management.split('.')[3]"
    return {
        "name": f"fence-{{{{ inventory_hostname }}}}-{level}",
        "agent": "fence_ipmilan",
        "level": level,
        "options": f"{{{{ lab_fence_options | combine({{'ip': {place}, 'ipmitool_timeout': 3}}) }}}}",
        "secrets": {"password": "{{ lab_fence_password }}"},
    }


# Nothing responds at the first address, as with a BMC that has lost power. The lab's BMC stands in for a PDU.
LEVELS = [device(1, ".2.2"), device(2, ".2.1")]


def test_a_second_level_fences_when_the_first_one_is_dead(clients: Cluster, fault_log: FaultLog) -> None:
    with clients.reconfigured(pgha_fence_devices=LEVELS), fault_log.run(clients, "power cut, first level dead") as run:
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(120)
            run.primary_is(run.standby)
