# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy after a manual change."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = pytest.mark.on("keepalived_faults")


def test_a_deploy_runs_in_full_only_if_something_has_changed(clients: Cluster) -> None:
    """It reverts the change. If nothing has changed, it ends before the first role."""
    clients.playbooks.must("deploy")
    idle = clients.playbooks.must("deploy")
    assert "Nothing to do" in idle.output, idle.output
    assert "Install" not in idle.output
    server = clients.servers()[1]
    path = server.must("ls /etc/postgresql/*/main/start.conf").strip()
    server.must(f"sed -i s/manual/auto/ {path}")
    result = clients.playbooks.must("deploy")
    assert f"{server.name}: changed since the last deploy: {path}" in result.output.replace("\n", "")
    assert "auto" not in server.must(f"grep -v '^#' {path}")
    assert "Nothing to do" in clients.playbooks.must("deploy").output
