# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The node with the latest commits is permanently lost, and the operator accepts the loss by naming the other node."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.pacemaker import must_accept_a_loss_by_name
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


def test_the_operator_accepts_the_loss_of_commits(clients: Cluster) -> None:
    must_accept_a_loss_by_name(clients)
