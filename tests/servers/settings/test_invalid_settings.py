# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Invalid settings and a failing archive are refused or reported, and cause no loss."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.setups import ARCHIVE

pytestmark = pytest.mark.on("vote_faults")

ENTRY = {"database": "app", "user": "app", "address": "10.0.0.0/8", "method": "ldap"}


@pytest.mark.parametrize(
    ("playbook", "wrong", "message"),
    [
        ("deploy", {"pgha_postgresql_settings": {"shared_bufers": "1GB"}}, 'configuration parameter "shared_bufers"'),
        ("reload", {"pgha_postgresql_settings": {"work_men": "6MB"}}, 'configuration parameter "work_men"'),
        ("reload", {"postgresql_hba": [ENTRY]}, 'authentication method "ldap" requires argument'),
    ],
)
def test_an_invalid_configuration_replaces_no_file(
    clients: Cluster, playbook: str, wrong: dict[str, object], message: str
) -> None:
    def placed() -> list[str]:
        files = "/etc/postgresql/*/main/conf.d/50-pgha.conf /etc/postgresql/*/main/pg_hba.conf"
        return [server.must(f"cat {files}") for server in clients.servers()]

    before = placed()
    refused = clients.playbooks.run(playbook, **wrong)
    assert refused.rc != 0
    assert message in refused.output
    assert placed() == before


def test_a_failing_archive_is_reported_and_blocks_a_switchover(clients: Cluster) -> None:
    primary = clients.primary()
    fill = "SELECT pg_create_restore_point('archive'); SELECT pg_switch_wal()"

    def reported() -> bool:
        return f"WAL archiving is failing on {primary.name}" in str(clients.status()["problems"])

    primary.must(f"chmod u-w {ARCHIVE}")
    try:
        clients.must_sql(primary, fill)
        wait_until(reported, 60, "status reports the archive")
        refused = clients.playbooks.run("switchover")
        assert refused.rc != 0
        assert "-e pgha_accept=not_archived" in refused.output, refused.output[-3000:]
    finally:
        primary.must(f"chmod u+w {ARCHIVE}")
    clients.must_sql(primary, fill)
    wait_until(lambda: not reported(), 120, "archiving works again")
