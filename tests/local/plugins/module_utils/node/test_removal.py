# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a removal, with real PostgreSQL processes."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.node import removal
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import plain, start_guard
from ansible_collections.pgha.cluster.tests.support.fakes.installed import host_with, new_secrets, node_files
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


def only_reads(argv, **options):
    assert argv[0].endswith("pg_controldata"), argv
    return run(argv, **options)


def test_a_node_whose_role_has_changed_since_the_plan_is_not_touched(tmp_path, monkeypatch):
    monkeypatch.setattr(removal, "JOURNAL", tmp_path / "journal")
    (tmp_path / start_guard.NAME).touch()
    with local_postgres() as primary:
        standby, steps = primary.standby(), removal.Removal("shop", only_reads)
        with pytest.raises(PghaError, match="promoted"):
            steps.stop_standby(replace(primary.instance, unit="unit", config_directory=str(tmp_path)))
        with pytest.raises(PghaError, match="no longer the primary"):
            steps.free_primary(replace(standby.instance, unit="unit", config_directory=str(tmp_path)), [])


def test_the_plain_server_waits_for_no_standby_and_keeps_the_other_settings():
    with local_postgres() as server:
        server.sql("ALTER SYSTEM SET synchronous_standby_names = 'n2'", "ALTER SYSTEM SET work_mem = '7MB'")
        server.stop()
        (server.data / "conf.d").mkdir()
        (server.data / "conf.d/50-pgha.conf").write_text(
            "archive_mode = on\narchive_command = '/usr/local/sbin/pgha-pgbackrest-archive %p'\nmax_connections = 77\n"
        )
        (server.data / start_guard.NAME).write_text("include_dir '/no/permit'\n")
        (server.data / "standby.signal").touch()
        with (server.data / "postgresql.conf").open("a") as conf:
            conf.write("include_dir = 'conf.d'\ninclude '/var/lib/pgha/rep_mode.conf' # added by pgsql RA\n")
            conf.write(f"include_if_exists '{server.data / start_guard.NAME}' # placed by pgha.cluster\n")
        plain.configure(server.data, server.data)
        server.start()
        shown = server.sql(
            "SHOW work_mem", "SHOW max_connections", "SHOW archive_mode", "SHOW synchronous_standby_names"
        )
        assert (shown.split(), server.sql("SELECT pg_is_in_recovery()")) == (["7MB", "77", "off"], "f")
        assert plain.is_plain(server.data)


SERVER = {
    "etc/postgresql/15/main/pgha-server.key",
    "conf [1]/pgha-server.key.new",
    "etc/pgha/postgres-exporter.password",
}
BACKUPS = {
    "etc/pgbackrest/conf.d/pgha-orders.conf", "etc/pgbackrest/conf.d/pgha-orders_second.conf",
    "etc/pgha/backup/orders.key",
}  # fmt: skip
OTHER_CLUSTERS = {
    "etc/pgbackrest/conf.d/pgha-orders-dr.conf",
    "etc/pgha/backup/orders-dr.key",
    "etc/pgha/etcd/b/member.key",
}
SERVICES = {
    "etc/pgha/fencing/bmc.password", "etc/pgha/control.json", "etc/pgha/hooks.json", "etc/pgha/site/pgpass",
    "etc/pgha/agent/client.key", "etc/pgha/etcd/orders/member.key", "etc/pgha/patroni/node.key",
    "etc/pgha/zookeeper/server.key", "etc/pgha-pgbouncer/userlist.txt", "etc/pgha-pgpool/pool_passwd",
    "etc/corosync/qdevice/net/nssdb/key4.db",
}  # fmt: skip


@pytest.mark.parametrize(
    ("duties", "kept"),
    [
        ({}, set()),
        ({"reads_backups": True}, BACKUPS),
        ({"reads_backups": True, "stays_primary": True}, BACKUPS | SERVER),
    ],
)
def test_a_removed_host_keeps_only_the_secrets_that_it_still_needs(tmp_path, duties, kept):
    secrets = new_secrets()
    drbd = 'common {\n    net {\n        cram-hmac-alg sha256;\n        shared-secret "SECRET";\n    }\n}\n'
    files = dict.fromkeys(SERVER | BACKUPS | OTHER_CLUSTERS | SERVICES, "SECRET") | node_files(secrets)
    host_with(tmp_path, files | {"etc/drbd.d/global_common.conf": drbd})
    given = removal.Duties(node=True, zookeeper=True, config="/conf [1]", password_file="/pgpass", **duties)
    first, again = (removal.Removal("orders", only_reads, root=tmp_path) for _run in range(2))
    first.delete_secrets(given)
    again.delete_secrets(given)
    sought = ["SECRET", *(value for name, value in secrets.items() if name != "tls_ca_certificate")]
    holders = [path for path in tmp_path.rglob("*") if path.is_file() and any(map(path.read_text().count, sought))]
    assert {str(path.relative_to(tmp_path)) for path in holders} == kept | OTHER_CLUSTERS
    assert (tmp_path / "pgpass").read_text() == "*:*:*:mine:other\n"
    assert not again.done
