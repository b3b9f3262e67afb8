# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that an earlier release deployed takes a deploy of this tree under load. Needs a lab without a cluster."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.compat.shape import breaks, shape_of
from ansible_collections.pgha.cluster.tests.support import releases
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT, Playbooks
from ansible_collections.pgha.cluster.tests.support.stacks import Agents
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [
    pytest.mark.core("upgrade-pacemaker", "upgrade-vote"),
    pytest.mark.scenarios("upgrade"),
    pytest.mark.before_deploy,
]

# Long enough for every monitor to have run on the new files.
OBSERVE_SECONDS = 15


def instances(cluster: Cluster) -> dict[str, tuple[str, str]]:
    """Return each node's role and the start time of its postmaster."""
    return {
        server.name: (cluster.look(server).role, cluster.sql(server, "SELECT pg_postmaster_start_time()"))
        for server in cluster.servers()
    }


def reports(cluster: Cluster) -> dict[str, object]:
    """Return the JSON that a user's scripts read."""
    status = cluster.status()
    assert (status["state"], status["redundant"]) == ("ok", True), status
    if not isinstance(cluster.stack, Agents):
        return {"status": status}
    return {"status": status, **{server.name: cluster.stack.says(server) for server in cluster.servers()}}


def test_an_upgrade_under_load_keeps_postgresql_running(cluster: Cluster, book: Book, tmp_path: Path) -> None:
    for server in cluster.servers():
        assert server.ssh("test -e /etc/pgha").rc == 1, f"{server.name} already has a cluster; use a new lab"
    tree = releases.export(releases.FORMAT_1, tmp_path / "release")
    # The earlier release's inventory throughout: an upgrade must not need an edit.
    inventory, variables = tree / "inventories" / cluster.playbooks.inventory.name, cluster.playbooks.variables
    cluster.playbooks = releases.playbooks_of(tree, inventory, variables)
    # At this verbosity Ansible prints the file of each task.
    first = cluster.playbooks.must("deploy", "-vv").output
    assert f"task path: {tree}/.collections/" in first
    assert f"task path: {PROJECT}/" not in first
    cluster.wait_whole()
    cluster.prepare_clients()
    before, promised = instances(cluster), shape_of(reports(cluster))
    assert all(started for role, started in before.values() if role == "primary"), before

    cluster.playbooks = Playbooks(inventory, variables)
    # On leaving a trial: no acknowledged commit lost, never two writable primaries, earlier rows still there.
    with book.trial(cluster, "upgrade") as trial:
        trial.writes_return(30)
        trial.strike()
        cluster.playbooks.must("deploy")
        again = cluster.playbooks.must("deploy", pgha_thorough=True)
        assert not again.changed, again.changes
        trial.must_stay(OBSERVE_SECONDS)
        cluster.wait_whole()
        assert not breaks(promised, shape_of(reports(cluster)))
        assert instances(cluster) == before

    with book.trial(cluster, "switchover after the upgrade") as trial:
        trial.strike()
        cluster.playbooks.must("switchover")
        trial.primary_is(trial.standby)
        trial.writes_return(30)
        cluster.wait_whole()
