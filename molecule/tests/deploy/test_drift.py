# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change by hand, and the deploy after it."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.strikes import full_only

pytestmark = pytest.mark.scenarios("pacemaker", "keepalived", "vote", "drbd_operations", "shared_disk")


@full_only
def test_a_deploy_looks_at_everything_as_soon_as_anything_has_changed(clients: Cluster) -> None:
    """And puts it back; where nothing has, it ends before any role."""
    clients.playbooks.must("deploy")
    idle = clients.playbooks.must("deploy")
    assert "Nothing to do" in idle.output, idle.output
    assert "Install" not in idle.output
    server = clients.servers()[1]
    path = server.must("ls /etc/postgresql/*/main/start.conf").strip()
    server.must(f"sed -i s/manual/auto/ {path}")
    played = clients.playbooks.must("deploy")
    assert f"{server.name}: changed since the last deploy: {path}" in played.output.replace("\n", "")
    assert "auto" not in server.must(f"grep -v '^#' {path}")
    assert "Nothing to do" in clients.playbooks.must("deploy").output
