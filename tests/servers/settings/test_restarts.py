# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings and package updates that need a restart."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import UPDATE
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PlaybookResult
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

pytestmark = pytest.mark.on("pacemaker_changes", "keepalived_faults")


def packages(server: Server) -> list[str]:
    """Return the name and installed version of PostgreSQL's package on a node."""
    name = f"postgresql-{server.must('ls /usr/lib/postgresql').strip()}"
    return [name, server.must(f"dpkg-query -W -f '${{Version}}' {name}")]


def downgrade(cluster: Cluster) -> list[str]:
    """Downgrade PostgreSQL to the oldest available version while it runs; return the package and version."""
    for server in cluster.servers():
        name = packages(server)[0]
        oldest = server.must(f"apt-get -qq update && apt-cache madison {name}").splitlines()[-1].split("|")[1].strip()
        wanted = f"{name}={oldest} {name.replace('-', '-client-')}={oldest}"
        # policy-rc.d keeps the packages from starting or stopping any service.
        server.must(
            "printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d && "
            f"DEBIAN_FRONTEND=noninteractive apt-get -qy --allow-downgrades install {wanted}; rm /usr/sbin/policy-rc.d",
            timeout=120,
        )
        assert packages(server)[1] == oldest
    return packages(cluster.servers()[0])


@contextlib.contextmanager
def packages_fail(server: Server) -> Iterator[None]:
    """Make every package installation on a node fail, while the repositories still respond."""
    fault = "/etc/apt/apt.conf.d/99-fault"
    server.must(f"""echo 'DPkg::Pre-Invoke {{ "false"; }};' > {fault}""")
    try:
        yield
    finally:
        server.must(f"rm {fault}")


@pytest.fixture(autouse=True)
def _restore_settings(clients: Cluster) -> Iterator[None]:
    """Return to the inventory's settings, so that later tests find no drift and no pending restart."""
    with clients.restored_afterwards():
        yield


def test_rolling_restart_applies_a_setting_and_a_package_update_under_load(
    clients: Cluster, fault_log: FaultLog
) -> None:
    """A failed update must leave the standby in service."""
    newest = packages(clients.servers()[0])
    older = downgrade(clients)
    clients.playbooks.must("deploy", pgha_postgresql_settings={"max_files_per_process": 1100, "work_mem": "5MB"})
    primary = clients.primary()
    assert clients.sql(primary, "SHOW work_mem") == "5MB"
    # The packages were replaced while PostgreSQL ran, as unattended upgrades do.
    waiting = {server.name: ["max_files_per_process", UPDATE] for server in clients.servers()}
    assert clients.status()["restart_pending"] == waiting
    with packages_fail(clients.other(primary)):
        assert clients.playbooks.run("rolling_restart", pgha_restart="updates").rc != 0
        # Without intervention: the standby was stopped for the update and is back in service.
        clients.wait_healthy()
    with fault_log.run(clients, "rolling restart") as run:
        run.mark_fault()
        clients.playbooks.must("rolling_restart", pgha_restart="updates")
        run.primary_is(run.standby)
    assert clients.status()["restart_pending"] == {}
    assert [packages(server) for server in clients.servers()] == [newest, newest], f"were {older}"
    assert [clients.sql(server, "SHOW max_files_per_process") for server in clients.servers()] == ["1100", "1100"]


@pytest.mark.on("vote_faults")
def test_reload_applies_settings_and_names_those_that_need_a_restart(clients: Cluster) -> None:
    def load(files: int) -> PlaybookResult:
        settings = {"max_files_per_process": files, "work_mem": "6MB"}
        return clients.playbooks.must("reload", pgha_postgresql_settings=settings)

    before = int(clients.must_sql(clients.primary(), "SHOW max_files_per_process"))
    output = load(before + 1).output
    assert [clients.sql(server, "SHOW work_mem") for server in clients.servers()] == ["6MB", "6MB"]
    assert "max_files_per_process is pending a restart on db1, db2" in output
    assert "rolling_restart.yml" in output
    assert "No setting is pending a restart" in load(before).output
    again = load(before)
    assert not again.changed, again.changes
