# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The built archive, installed outside the checkout and run under Ansible's default configuration."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, InstalledPlaybooks
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.scenarios("vote"), pytest.mark.before_deploy(order=8)]

SUDO_LOGIN = PROJECT / "molecule" / "vote" / "inventory" / "login.yml"


def test_the_installed_archive_deploys_and_reports_a_readable_status(cluster: Cluster, tmp_path: Path) -> None:
    collections = tmp_path / "collections"
    subprocess.run([PROJECT / "tools" / "install-archive", collections], stdin=subprocess.DEVNULL, check=True)
    installed = InstalledPlaybooks(collections, cluster.playbooks.inventory, cluster.playbooks.variables, SUDO_LOGIN)
    # At this verbosity Ansible prints the file of each task.
    deployed = installed.must("deploy", "-vv").output
    assert f"task path: {collections}/" in deployed
    assert f"task path: {PROJECT}/" not in deployed
    cluster.wait_healthy()

    primary = cluster.primary()
    standby = cluster.other(primary)
    table = installed.must("status").output
    assert "\\n" not in table, table
    for server, role in ((primary, "primary"), (standby, "standby")):
        assert re.search(rf"^\W*{server.name} .*\b{role}\b", table, re.MULTILINE), table

    # Drift makes status advise a deploy.
    start_conf = "/etc/postgresql/*/main/start.conf"
    standby.must(f"sed -i s/^manual/auto/ {start_conf}")
    try:
        advice = installed.run("status").output
    finally:
        standby.must(f"sed -i s/^auto/manual/ {start_conf}")
    assert "pgha.cluster.deploy" in advice, advice
    assert "deploy.yml" not in advice, advice
