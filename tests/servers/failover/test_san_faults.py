# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults under load on a shared disk with its own storage network. See test_shared_disk_faults.py for the others."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.san import NETWORK
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import Fault, each, must_survive
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, FaultRun
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("san"), pytest.mark.usefixtures("healed")]


@contextmanager
def primary_without_disk(run: FaultRun) -> Iterator[None]:
    """Unless it is fenced, the node fails to mount the disk again. Status then advises a cleanup after the repair."""
    with faults.cables_cut(run.primary, NETWORK):
        yield
    run.cluster.wait_healthy()
    cleanup = f"crm_resource --cleanup --node {run.primary.name}"
    if cleanup in run.cluster.first_steps():
        run.primary.must(cleanup)


FAULTS = [
    # The BMC works, so the reservation is not used, and the node's key is still registered when it returns.
    Fault("primary's power cut", lambda run: faults.power_cut(run.primary), True, 240, alone=False),
    # I/O errors take half a minute to surface, and then the disk must be proven idle.
    Fault("primary's way to the disk cut", primary_without_disk, True, 300),
    Fault("standby's way to the disk cut", lambda run: faults.cables_cut(run.standby, NETWORK), False),
]


@each(FAULTS)
def test_fault(clients: Cluster, fault_log: FaultLog, fault: Fault) -> None:
    must_survive(clients, fault_log, fault)
