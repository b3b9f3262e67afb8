# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that an earlier release deployed takes a deploy of this tree under load. Needs a lab without a cluster."""

import contextlib
import re
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.operations import upgrades
from ansible_collections.pgha.cluster.tests.support.operations.drills import report_in
from ansible_collections.pgha.cluster.tests.support.operations.shape import breaks, shape_of
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.stacks import Agents

pytestmark = [pytest.mark.on("vote_from_0_1_0", "pacemaker_from_0_1_0"), pytest.mark.before_deploy]

# Long enough for every monitor to have run on the new files.
OBSERVE_SECONDS = 15
OLD_AGENT_CODE = "/usr/lib/pgha/ansible_collections"
OBSOLETE = (OLD_AGENT_CODE, "/usr/local/lib/pgha/python", "/run/pgha-bytecode", "/usr/local/lib/pgha/ocf-shellfuncs")
AGENT_FILES = "/usr/bin/pgha-agent /usr/lib/pgha/pgha-agent-hand /etc/pgha/agent.json"
MIGRATION_STEPS = ("Install the resource agent on the primary", "Begin the first term", "Configure the cluster")
"""Where the replacement of the resource agent is interrupted."""


def reports(cluster: Cluster) -> dict[str, object]:
    """Return the JSON that a user's scripts read."""
    status = cluster.status()
    assert (status["state"], status["redundant"]) == ("ok", True), status
    if not isinstance(cluster.stack, Agents):
        return {"status": status}
    return {"status": status, **{server.name: cluster.stack.agent_status(server) for server in cluster.servers()}}


@contextlib.contextmanager
def old_agent(server: Server) -> Iterator[None]:
    """Run the earlier release's pgha-agent on one node, as between the restarts of the two agents in an upgrade."""
    server.must(f"tar -cPf /root/new-agent.tar {AGENT_FILES}")
    try:
        server.must("tar -xpPf /root/old-agent.tar && systemctl restart pgha-agent")
        yield
    finally:
        server.must(f"tar -xpPf /root/new-agent.tar && systemctl restart pgha-agent && rm -r {OLD_AGENT_CODE}")


def test_an_upgrade_under_load_keeps_postgresql_running(cluster: Cluster, fault_log: FaultLog) -> None:
    for server in cluster.servers():
        assert server.ssh("test -e /etc/pgha").rc == 1, f"{server.name} already has a cluster; use a new lab"
    upgrades.must_deploy_the_release(cluster)
    with upgrades.on_the_release(cluster):
        before, promised = cluster.instances(), shape_of(reports(cluster))
    assert all(started for role, started in before.values() if role == "primary"), before
    with_agents = cluster.servers() if isinstance(cluster.stack, Agents) else []
    for server in with_agents:
        server.must(f"tar -cPf /root/old-agent.tar {AGENT_FILES} {OLD_AGENT_CODE}")

    # Checked at the end of a run: no acknowledged commit lost, never two writable primaries, earlier rows still there.
    with fault_log.run(cluster, "upgrade") as run:
        run.writes_return(30)
        run.mark_fault()
        for task in () if with_agents else MIGRATION_STEPS:
            assert cluster.playbooks.interrupted("deploy", task)
            run.writes_return(30)
            run.must_stay(OBSERVE_SECONDS)
        cluster.playbooks.must("deploy")
        again = cluster.playbooks.must("deploy", pgha_thorough=True)
        assert not again.changed, again.changes
        run.must_stay(OBSERVE_SECONDS)
        cluster.wait_healthy()
        assert not breaks(promised, shape_of(reports(cluster)))
        assert cluster.instances() == before
        for server in cluster.servers():
            assert server.ssh(f"ls -d {' '.join(OBSOLETE)}").stdout == ""
        # Healthy means that each agent reports its peer as ready, in the same term.
        for server in with_agents:
            with old_agent(server):
                cluster.wait_healthy()
                run.must_stay()
            cluster.wait_healthy()

    with fault_log.run(cluster, "switchover after the upgrade") as run:
        run.mark_fault()
        cluster.playbooks.must("switchover")
        run.primary_is(run.standby)
        run.writes_return(30)
        cluster.wait_healthy()


@pytest.mark.on("vote_from_0_1_0")
def test_the_upgraded_cluster_has_maintenance_mode_and_heals_in_a_drill(cluster: Cluster, tmp_path: Path) -> None:
    old, since = cluster.primary(), time.time()
    new = cluster.other(old)
    cluster.playbooks.must("maintenance", pgha_maintenance="on")
    wait_until(lambda: re.match("PGHA WARNING - .*maintenance mode", new.ssh("pgha check").stdout), 15, "a warning")
    cluster.playbooks.must("maintenance", pgha_maintenance="off")
    cluster.wait_healthy()

    cluster.playbooks.must(
        "drill", pgha_confirm=cluster.cluster_name, pgha_drill_faults="kill", pgha_output_directory=str(tmp_path)
    )
    [fault] = report_in(tmp_path)["faults"]
    assert (fault["primary_before"], fault["primary_after"], fault["rpo_commits"]) == (old.name, new.name, 0)
    # The drill would rebuild a former primary that stays out, so the event shows that it rejoined by itself.
    assert "rejoin_started" in health.kinds(old, since) + health.kinds(new, since)
