# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switchovers of the service under load, in both directions."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import must_switch_in_a_row
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

TIMES = 4
pytestmark = [pytest.mark.on("shared_disk"), pytest.mark.usefixtures("healed")]


def leaves_no_constraint(server: Server) -> None:
    """Fail if a move has left its location constraint, which would pin the service to the node."""
    assert "cli-" not in server.must("cibadmin --query --scope constraints")


def test_switchovers_in_a_row(clients: Cluster, fault_log: FaultLog) -> None:
    # The playbook has already waited until the disks are in sync again.
    must_switch_in_a_row(clients, fault_log, TIMES, healthy=lambda: None, then=leaves_no_constraint)
