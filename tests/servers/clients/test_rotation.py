# SPDX-License-Identifier: GPL-3.0-or-later
"""New passwords and certificates under load, and the user's own certificates."""

import time
from pathlib import Path

import psycopg2
import pytest
from ansible_collections.pgha.cluster.tests.support.clients import proxies
from ansible_collections.pgha.cluster.tests.support.local.certificates import issue
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import run, wait_until

pytestmark = pytest.mark.on("proxies")
PASSWORD = "awk -F: '/pgha_replication/ {print $5}' /var/lib/postgresql/.pgpass"
TERM = "SELECT pg_postmaster_start_time(), pg_is_in_recovery()"


def served(cluster: Cluster) -> set[str]:
    """Return the public key that each way to the primary presents."""
    command = "openssl s_client -starttls postgres -connect {}:{} </dev/null | openssl x509 -noout -pubkey"
    ways = proxies.entries(cluster).values()
    found = {run(["sh", "-c", command.format(hosts.split(",")[0], port)], timeout=20).stdout for hosts, port in ways}
    assert "" not in found
    return found


def reconnect_standbys(cluster: Cluster) -> None:
    """Prove that replication still authenticates and verifies."""
    primary, query = cluster.primary(), "SELECT pid FROM pg_stat_replication WHERE state = 'streaming'"
    for pid in cluster.must_sql(primary, query).split():
        cluster.must_sql(primary, f"SELECT pg_terminate_backend({pid}, 5000)")
        wait_until(lambda: len(cluster.must_sql(primary, query).split()) == len(cluster.database) - 1, 60, "it streams")
    cluster.wait_healthy()


def test_rotation_under_load_restarts_nothing_and_loses_nothing(clients: Cluster, tmp_path: Path) -> None:
    primary, secrets, key = clients.primary(), clients.secrets_file, tmp_path / "vault"
    password, keys = primary.must(PASSWORD), served(clients)
    terms = [clients.must_sql(one, TERM) for one in clients.servers()]
    key.write_text("the vault's password\n", encoding="utf-8")
    vault = ("--vault-password-file", str(key))
    assert run(["ansible-vault", "encrypt", *vault, str(secrets)], timeout=60).rc == 0
    try:
        with proxies.writing(clients, "rotation") as writers:
            clients.playbooks.must("rotate_secrets", *vault)
            writers.wait_writes(time.monotonic())
    finally:
        decrypted = run(["ansible-vault", "decrypt", *vault, str(secrets)], timeout=60)
    assert decrypted.rc == 0, "the file is still encrypted"
    assert [clients.must_sql(one, TERM) for one in clients.servers()] == terms
    assert primary.must(PASSWORD) != password
    assert primary.must(PASSWORD) in secrets.read_text(encoding="utf-8")
    assert not served(clients) & keys
    reconnect_standbys(clients)
    for hosts, port in proxies.entries(clients).values():
        assert proxies.ask_once(clients, hosts, port, "SELECT true")


def test_the_users_own_certificates_need_no_key_of_their_authority(clients: Cluster, tmp_path: Path) -> None:
    root = issue("Example Root")
    intermediate = issue("Example Issuing", root)
    ways = proxies.entries(clients).values()
    server = issue("db", intermediate, tuple({host for hosts, _port in ways for host in hosts.split(",")}))
    authority = tmp_path / "root.crt"
    authority.write_text(root.pem, encoding="ascii")
    own = {"certificate": server.pem + intermediate.pem, "key": server.key_pem(), "ca": str(authority)}

    refused = clients.playbooks.run("deploy", pgha_tls={**own, "key": root.key_pem()})
    assert "key does not belong" in refused.errors
    assert not refused.changed
    with clients.deployed(pgha_tls=own):
        # Pgpool-II reads its certificate when it starts.
        clients.playbooks.must("rolling_restart")
        for hosts, port in ways:
            assert proxies.ask_once(clients, hosts, port, "SELECT true", sslrootcert=authority)
        reconnect_standbys(clients)
    clients.playbooks.must("rolling_restart")
    for hosts, port in ways:
        assert proxies.ask_once(clients, hosts, port, "SELECT true")
        with pytest.raises(psycopg2.OperationalError, match="certificate verify failed"):
            proxies.connect(clients, hosts, port, sslrootcert=authority)
