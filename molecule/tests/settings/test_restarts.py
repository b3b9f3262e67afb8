# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings and updates that wait for a restart, and get it."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import UPDATE
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import Server
from ansible_collections.pgha.cluster.tests.support.playbooks import Played
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = pytest.mark.scenarios("pacemaker", "keepalived", "vote")


def packages(server: Server) -> list[str]:
    """Return PostgreSQL's package and its installed version on a server."""
    name = f"postgresql-{server.must('ls /usr/lib/postgresql').strip()}"
    return [name, server.must(f"dpkg-query -W -f '${{Version}}' {name}")]


def step_back(cluster: Cluster) -> list[str]:
    """Install the oldest version that the archives hold, under the running servers; return which one that is."""
    for server in cluster.servers():
        name = packages(server)[0]
        oldest = server.must(f"apt-get -qq update && apt-cache madison {name}").splitlines()[-1].split("|")[1].strip()
        wanted = f"{name}={oldest} {name.replace('-', '-client-')}={oldest}"
        # Nothing may be started or stopped by it: policy-rc.d says so to every package.
        server.must(
            "printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d && "
            f"DEBIAN_FRONTEND=noninteractive apt-get -qy --allow-downgrades install {wanted}; rm /usr/sbin/policy-rc.d",
            timeout=120,
        )
        assert packages(server)[1] == oldest
    return packages(cluster.servers()[0])


@contextlib.contextmanager
def packages_fail(server: Server) -> Iterator[None]:
    """No package can be installed on a server; the archives answer."""
    fault = "/etc/apt/apt.conf.d/99-fault"
    server.must(f"""echo 'DPkg::Pre-Invoke {{ "false"; }};' > {fault}""")
    try:
        yield
    finally:
        server.must(f"rm {fault}")


@pytest.fixture(autouse=True)
def _restore_settings(clients: Cluster) -> Iterator[None]:
    """Return to the inventory's settings, so that later tests find no drift and no pending restart."""
    yield
    clients.playbooks.must("reload")
    if clients.status()["restart_pending"]:
        clients.playbooks.must("rolling_restart")
    clients.wait_whole()


@pytest.mark.core("keepalived")
def test_rolling_restart_applies_a_reloaded_setting_under_load(clients: Cluster, book: Book) -> None:
    clients.playbooks.must("reload", pgha_postgresql_settings={"max_files_per_process": 1200})
    assert clients.status()["restart_pending"] == {name: ["max_files_per_process"] for name in clients.database}
    with book.trial(clients, "rolling restart after a reload") as trial:
        trial.strike()
        clients.playbooks.must("rolling_restart")
        trial.primary_is(trial.standby)
    assert clients.status()["restart_pending"] == {}
    assert [clients.sql(server, "SHOW max_files_per_process") for server in clients.servers()] == ["1200", "1200"]


@full_only
def test_a_setting_that_needs_a_restart_waits_for_it_and_gets_it_under_load(clients: Cluster, book: Book) -> None:
    """An update of PostgreSQL's packages comes with it."""
    newest = packages(clients.servers()[0])
    older = step_back(clients)
    clients.playbooks.must("deploy", pgha_postgresql_settings={"max_files_per_process": 1100, "work_mem": "5MB"})
    primary = clients.primary()
    assert clients.sql(primary, "SHOW work_mem") == "5MB"
    # The packages were exchanged under the running servers, as updates are that install themselves.
    waiting = {server.name: ["max_files_per_process", UPDATE] for server in clients.servers()}
    assert clients.status()["restart_pending"] == waiting
    with packages_fail(clients.other(primary)):
        assert clients.playbooks.run("rolling_restart", pgha_restart="updates").rc != 0
        # By itself: the standby was down for the update, and is in service again.
        clients.wait_whole()
    with book.trial(clients, "rolling restart") as trial:
        trial.strike()
        clients.playbooks.must("rolling_restart", pgha_restart="updates")
        trial.primary_is(trial.standby)
    assert clients.status()["restart_pending"] == {}
    assert [packages(server) for server in clients.servers()] == [newest, newest], f"were {older}"
    assert [clients.sql(server, "SHOW max_files_per_process") for server in clients.servers()] == ["1100", "1100"]


@full_only
def test_a_reload_puts_settings_in_force_and_names_what_waits(clients: Cluster) -> None:
    def load(files: int) -> Played:
        settings = {"max_files_per_process": files, "work_mem": "6MB"}
        return clients.playbooks.must("reload", pgha_postgresql_settings=settings)

    before = int(clients.must_sql(clients.primary(), "SHOW max_files_per_process"))
    said = load(before + 1).output
    assert [clients.sql(server, "SHOW work_mem") for server in clients.servers()] == ["6MB", "6MB"]
    assert "max_files_per_process waits for a restart on n1, n2" in said
    assert "rolling_restart.yml" in said
    assert "No setting waits for a restart" in load(before).output
    again = load(before)
    assert not again.changed, again.changes
