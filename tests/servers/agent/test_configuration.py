# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration of the stacks with pgha-agent: synchronous commits, minimal privileges, no asynchronous mode."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = pytest.mark.on("keepalived_faults", "vote_faults")


def test_commits_wait_for_the_named_synchronous_standby(clients: Cluster) -> None:
    primary = clients.primary()
    standby = clients.other(primary)
    assert clients.standbys(primary) == [f"{standby.name} streaming sync"]
    assert standby.name in clients.sql(primary, "SHOW synchronous_standby_names")
    assert clients.sql(standby, "SHOW synchronous_standby_names") == "", "a promoted standby would wait for a dead node"
    assert clients.sql(primary, "SHOW synchronous_commit") in {"on", "remote_apply"}


def test_restart_after_crash_is_off(clients: Cluster) -> None:
    """pgha-agent must see a crash, because it decides which node continues."""
    for server in clients.servers():
        assert clients.sql(server, "SHOW restart_after_crash") == "off"


def test_the_read_vip_is_on_the_standby_and_the_write_vip_on_the_primary(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    standby = clients.other(primary)
    assert [clients.has_address(server, clients.write) for server in (primary, standby)] == [True, False]
    assert [clients.has_address(server, clients.read) for server in (primary, standby)] == [False, True]


def test_the_agent_runs_unprivileged(clients: Cluster) -> None:
    for server in clients.servers():
        assert server.must("pgrep -u pgha-agent"), "no process runs as pgha-agent"
        assert server.ssh("runuser -u pgha-agent -- sudo -n id").rc != 0, "the agent may become root"
        assert server.ssh("runuser -u pgha-agent -- sudo -n systemctl stop ssh").rc != 0


def test_async_mode_is_refused(clients: Cluster) -> None:
    result = clients.playbooks.run("deploy", pgha_replication_mode="async")
    assert result.rc != 0
    assert "async" in result.output
    assert not result.changed
