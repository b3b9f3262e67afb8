# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alternative spellings change nothing on a running cluster, and YAML lists take effect in PostgreSQL."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = pytest.mark.on("vote_faults")


def test_a_deploy_with_alternative_spellings_changes_nothing(clients: Cluster) -> None:
    networks = ", ".join(clients.playbooks.variables["pgha_client_networks"])
    result = clients.playbooks.must(
        "deploy",
        "--check",
        pgha_stack=f" {clients.stack.name.title()}",
        pgha_primary="DB1",
        pgha_firewall="Yes",
        pgha_thorough="yes",
        pgha_accept_split_brain="no",
        pgha_replication_mode=None,
        pgha_ping_targets=f"{clients.prefix}.0.1",
        pgha_client_networks=networks.replace("/24", "/255.255.255.0"),
        postgresql_hba=None,
        corosync_settings=None,
    )
    assert not result.changed, result.changes


def test_lists_apply_and_a_local_reject_does_not_lock_the_cluster_out(clients: Cluster) -> None:
    entries = [
        {"type": "local", "database": "all", "user": ["root", "backup"], "method": "peer"},
        {"type": "local", "database": ["all", "replication"], "user": "all", "method": "reject"},
    ]
    settings = {**clients.playbooks.variables.get("pgha_postgresql_settings", {}), "Search_Path": ["app", "public"]}
    primary = clients.primary()
    clients.must_sql(primary, "CREATE ROLE root LOGIN")
    try:
        clients.playbooks.must("reload", postgresql_hba=entries, pgha_postgresql_settings=settings)
        assert primary.must("psql -XAtw -d postgres -c 'SHOW search_path'").strip() == "app, public"
        clients.wait_healthy()
    finally:
        clients.playbooks.must("reload")
        clients.must_sql(primary, "DROP ROLE root")
