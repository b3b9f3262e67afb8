# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy was killed after writing a file and before restarting the daemon that reads it."""

import re

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server
from ansible_collections.pgha.cluster.tests.support.servers.stacks import Agents, Keepalived

pytestmark = [pytest.mark.on("pacemaker_changes", "keepalived_faults"), pytest.mark.usefixtures("healed")]
DAEMON_TASK = re.compile(r": (Install and run|Start and enable) (pgha-guard|pgha-agent|keepalived)\b")


def unit_state(server: Server, unit: str) -> tuple[str, str]:
    """Return the main PID of a unit and the time of its last state change."""
    pid, moved = server.must(f"systemctl show -P MainPID -P StateChangeTimestampMonotonic {unit}").split()
    return pid, moved


def test_the_next_deploy_restarts_or_reloads_the_daemon(clients: Cluster) -> None:
    restarted, reloaded = {"pgha-guard": "/usr/local/sbin/pgha-guard"}, dict[str, str]()
    if isinstance(clients.stack, Agents):
        restarted = {"pgha-agent": "/etc/pgha/agent.json"}
    if isinstance(clients.stack, Keepalived):
        reloaded = {"keepalived": "/etc/keepalived/keepalived.conf"}
    for server in clients.servers():
        for path in (restarted | reloaded).values():
            server.must(f"cp -p {path} {path}.new && mv {path}.new {path}")
    before = {
        (server.name, unit): unit_state(server, unit) for server in clients.servers() for unit in restarted | reloaded
    }
    result = clients.playbooks.must("deploy", pgha_thorough=True)
    for server in clients.servers():
        for unit in restarted:
            assert unit_state(server, unit)[0] != before[server.name, unit][0], (
                f"{unit} on {server.name} was not restarted"
            )
        for unit in reloaded:
            (pid, moved), (old_pid, old_moved) = unit_state(server, unit), before[server.name, unit]
            assert (pid, moved != old_moved) == (old_pid, True), f"{unit} on {server.name} was not reloaded"
    # An earlier test may have left settings that the deploy also reverts.
    taken = [change for change in result.changes if DAEMON_TASK.search(change)]
    assert len(taken) == len(restarted | reloaded) * len(clients.servers()), result.changes
    clients.wait_healthy()
