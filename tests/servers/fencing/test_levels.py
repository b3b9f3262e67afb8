# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second fencing level behind a first one that does not respond."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import fence_device

pytestmark = [pytest.mark.on("pacemaker_changes", "keepalived_faults"), pytest.mark.usefixtures("healed")]


# Nothing responds at the first address, as with a BMC that has lost power. The lab's BMC stands in for a PDU.
LEVELS = [
    {**fence_device(f"fence-{{{{ inventory_hostname }}}}-{level}", hundred, ipmitool_timeout=3), "level": level}
    for level, hundred in ((1, 2), (2, 1))
]


def test_a_second_level_fences_when_the_first_one_is_dead(clients: Cluster, fault_log: FaultLog) -> None:
    with clients.reconfigured(pgha_fence_devices=LEVELS), fault_log.run(clients, "power cut, first level dead") as run:
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(120)
            run.primary_is(run.standby)
