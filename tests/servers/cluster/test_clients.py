# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployed cluster as its clients see it: VIPs, TLS, authentication and WAL archiving."""

from pathlib import Path

import psycopg2
import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.setups import ARCHIVE

pytestmark = pytest.mark.on("pacemaker_faults", "keepalived_faults", "vote_faults")


def connect(cluster: Cluster, address: str, **options: str) -> "psycopg2.extensions.connection":
    """Connect as a client does."""
    words = {"host": address, "dbname": SHOP, "user": SHOP, "password": cluster.password, "connect_timeout": "5"}
    return psycopg2.connect(**{**words, "sslmode": "require", **options})


def ask(cluster: Cluster, address: str, statement: str, **options: str) -> list[tuple[object, ...]]:
    """Run one statement as a client and return its rows."""
    connection = connect(cluster, address, **options)
    try:
        with connection, connection.cursor() as cursor:
            cursor.execute(statement)
            return list(cursor.fetchall()) if cursor.description else []
    finally:
        connection.close()


def test_a_row_written_at_the_write_vip_is_readable_at_the_read_vip(clients: Cluster) -> None:
    ask(clients, clients.write, "INSERT INTO written (writer, number) VALUES ('behaviour', 1) ON CONFLICT DO NOTHING")

    def there() -> bool:
        rows = ask(
            clients, clients.read, "SELECT pg_is_in_recovery(), count(*) FROM written WHERE writer = 'behaviour'"
        )
        return rows == [(True, 1)]

    # The read VIP moves once the standby is synchronous, a few seconds after the deploy ends.
    wait_until(there, 30, "the row at the read VIP, on a standby")


@pytest.mark.parametrize("kind", ["write", "read"])
def test_a_client_without_tls_or_with_a_wrong_password_is_refused(clients: Cluster, kind: str) -> None:
    address = getattr(clients, kind)
    with pytest.raises(psycopg2.OperationalError, match=r"no pg_hba\.conf entry"):
        connect(clients, address, sslmode="disable")
    with pytest.raises(psycopg2.OperationalError, match="password authentication failed"):
        connect(clients, address, password="wrong")


@pytest.mark.parametrize("kind", ["write", "read"])
def test_the_certificate_is_valid_for_the_vip(clients: Cluster, kind: str, tmp_path: Path) -> None:
    authority = tmp_path / "ca.crt"
    authority.write_text(clients.primary().must("cat /etc/postgresql/*/main/pgha-ca.crt"), encoding="utf-8")
    rows = ask(clients, getattr(clients, kind), "SELECT 1", sslmode="verify-full", sslrootcert=str(authority))
    assert rows == [(1,)]


def test_pg_hba_allows_neither_trust_nor_md5(clients: Cluster) -> None:
    for server in clients.servers():
        rules = server.must("cat /etc/postgresql/*/main/pg_hba.conf")
        words = {word for line in rules.splitlines() if not line.startswith("#") for word in line.split()}
        assert "trust" not in words
        assert "md5" not in words


def test_every_node_archives_the_wal(clients: Cluster) -> None:
    """If only the primary archived, losing it would lose the WAL that it had not archived yet."""
    primary = clients.primary()
    name = clients.must_sql(primary, "SELECT pg_walfile_name(pg_current_wal_lsn())")
    clients.must_sql(primary, "SELECT pg_switch_wal()")
    archived = f"test -s {ARCHIVE}/{name}"
    wait_until(lambda: all(one.ssh(archived).rc == 0 for one in clients.servers()), 30, f"{name} in each archive")
