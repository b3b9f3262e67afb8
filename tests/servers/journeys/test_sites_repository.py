# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_vote follows the pgBackRest repository of a plain Debian PostgreSQL with an apply delay, and replaces it."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.sites import (
    must_be_standby_cluster,
    site_of,
    stated_commit,
)
from ansible_collections.pgha.cluster.tests.support.servers import plain_source
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until

pytestmark = pytest.mark.on("sites_repository")
AS_POSTGRES = "cd / && runuser -u postgres --"
CONFIGURATION = r"[global]\nstart-fast=y\ncompress-type=lz4\n[old]\npg1-path=/var/lib/postgresql/15/main\n"
FILES = "cd /var/lib/pgbackrest && find . -type f -exec sha1sum {} + | sort | sha1sum"


@pytest.fixture(scope="module")
def source(sites):
    server = plain_source.create(sites.application, (sites.primary.prefix,))
    server.must(f"printf '{CONFIGURATION}' > /etc/pgbackrest.conf && pg_conftool set archive_mode on")
    sites.primary.must_sql(server, "ALTER SYSTEM SET archive_command = 'pgbackrest --stanza=old archive-push %p'")
    server.must("systemctl restart postgresql@15-main")
    for command in ("stanza-create", "backup"):
        server.must(f"{AS_POSTGRES} pgbackrest --stanza=old {command}", timeout=600)
    server.must("install -D -o postgres -m 600 /root/.ssh/authorized_keys /var/lib/postgresql/.ssh/authorized_keys")
    key = (sites.primary.lab.directory / "ssh" / "id_ed25519").read_text()
    for node in sites.standby.servers():
        node.ssh("cat > /etc/repository.key && chmod 644 /etc/repository.key", stdin=key)
        options = "IdentityFile /etc/repository.key\nStrictHostKeyChecking accept-new\n"
        node.ssh("cat > /etc/ssh/ssh_config.d/repository.conf", stdin=options)
    return server


def _declare(sites, source, delay):
    options = {"repo1-host": source.address, "repo1-host-user": "postgres"}
    sites.standby.declare("site", {"pgha_standby_of": {"stanza": "old", "pgbackrest": options, "apply_delay": delay}})


def _archived(sites, statement):
    """Commit, wait until that is archived, and return the transaction."""
    transaction = sites.application.ask(f"BEGIN; {statement}; SELECT pg_current_xact_id(); COMMIT;")
    segment = sites.application.ask("SELECT pg_walfile_name(pg_switch_wal())")
    done = f"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver"
    wait_until(lambda: sites.application.ask(done) == "t", 120, "it is archived")
    return int(transaction)


def _count(sites, server):
    return sites.standby.sql(server, "SELECT count(*) FROM precious", "shop")


def test_deploy(sites, source):
    plain_source.declare_application(sites.standby, sites.application)
    _declare(sites, source, 0)
    sites.standby.playbooks.must("deploy")
    _archived(sites, "CREATE TABLE precious AS SELECT generate_series(1, 1000)")
    for server in sites.standby.servers():
        wait_until(lambda s=server: _count(sites, s) == "1000" and site_of(s)["streaming"], 300, "it is replayed")
    must_be_standby_cluster(sites.standby)


def test_a_drill_restores_only_what_differs(sites, source):
    assert "files that differ" in sites.must_drill()["returned_by"]
    for server in sites.standby.servers():
        wait_until(lambda s=server: _count(sites, s) == "1000", 300, "it is replayed")


def test_an_apply_delay_holds_a_mistake_back(sites, source):
    _declare(sites, source, "1 hour")
    sites.standby.playbooks.must("deploy")
    _archived(sites, "DELETE FROM precious")
    for server in sites.standby.servers():
        wait_until(lambda s=server: (site_of(s).get("lag_bytes") or 0) > 1 << 24, 120, "it lags")
    must_stay(lambda: {_count(sites, server) for server in sites.standby.servers()} == {"1000"}, 10, "the rows stay")
    must_be_standby_cluster(sites.standby)


def test_one_node_is_promoted_with_all_of_the_archive_and_writes_nothing_to_it(sites, source):
    sites.application.stop()
    sessions = "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'shop'"
    wait_until(lambda: sites.application.ask(sessions) == "0", 60, "the load has ended")
    last = _archived(sites, "INSERT INTO precious VALUES (1)")
    source.must("cd / && runuser -u postgres -- pg_ctlcluster 15 main stop -m immediate --skip-systemctl-redirect")
    before = source.must(FILES)
    assert "a repository cannot prove" in " ".join(sites.promote().output.split())
    with faults.power_cut(sites.standby.servers()[1]):
        assert "db2 is unreachable" in sites.promote(pgha_accept=["source_down", "data_loss"]).output
        promoted = sites.promote(pgha_accept=["source_down", "data_loss", "node_down"])
    assert promoted.rc == 0, promoted.errors
    sites.swap()
    assert stated_commit(promoted.output) >= last
    assert _count(sites, sites.primary.primary()) == "1"
    assert "promotion_incomplete" in sites.primary.finding_codes()
    for playbook in ("rebuild_standby", "deploy"):
        sites.primary.playbooks.must(playbook)
    sites.application.resume()
    for entry in steps.ENTRIES:
        steps.must_serve_driver(sites.application, "psycopg", entry)
    sites.application.must_be_intact()
    assert source.must(FILES) == before
