# SPDX-License-Identifier: GPL-3.0-or-later
"""The repositories without a host of their own: a directory that every node mounts, and S3."""

from __future__ import annotations

import contextlib
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import DATABASE
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import full_only
from ansible_collections.pgha.cluster.tests.support.servers import s3
from ansible_collections.pgha.cluster.tests.support.servers.backups import backups, commits, restore, write_some
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.stacks import ARCHIVE

pytestmark = [pytest.mark.scenarios("backup"), pytest.mark.stacks("vote"), pytest.mark.usefixtures("healed"), full_only]
SHARE = "/mnt/backup"


@contextlib.contextmanager
def without_repository_host(cluster: Cluster, **variables: object) -> Iterator[None]:
    playbooks = cluster.playbooks
    usual = playbooks.variables, playbooks.further
    playbooks.variables, playbooks.further = {**playbooks.variables, **variables}, ()
    try:
        yield
    finally:
        playbooks.variables, playbooks.further = usual


def prove(cluster: Cluster) -> None:
    """Back up on both sides of a switchover, and restore."""
    assert [one["type"] for one in backups(cluster)] == ["full"]
    write_some(cluster, "before the switchover")
    cluster.playbooks.must("switchover")
    cluster.wait_healthy()
    for server in cluster.servers():
        server.must(f"systemctl start pgha-backup-{cluster.name}-incremental", timeout=300)
    assert [one["type"] for one in backups(cluster)] == ["full", "incr"]
    assert "from a standby" in cluster.primary().must(f"journalctl -o cat -u pgha-backup-{cluster.name}-incremental")
    write_some(cluster, "after the backup")
    expected, moment = commits(cluster), cluster.must_sql(cluster.primary(), "SELECT now()")
    cluster.must_sql(cluster.primary(), "DROP TABLE written", DATABASE)
    restore(cluster, pgha_restore_to=moment)
    assert commits(cluster) == expected


@pytest.mark.skipif(not shutil.which("micromamba"), reason="SeaweedFS, the S3 server, is installed with micromamba")
def test_s3(clients: Cluster, tmp_path: Path) -> None:
    with s3.s3_server(f"{clients.prefix}.0.1", tmp_path) as (backup, authority):
        for server in clients.servers():
            assert server.ssh(f"cat >{s3.CA_FILE}", stdin=authority).rc == 0
        with without_repository_host(clients, pgha_backup=backup):
            assert backup["s3_secret"] not in clients.playbooks.must("deploy", "--diff").output
            prove(clients)


def test_a_directory_must_be_shared_and_works_beside_the_archive_directory(clients: Cluster) -> None:
    backup, keeper = {"repository": "directory", "path": f"{SHARE}/"}, clients.lab["b1"]
    with without_repository_host(clients, pgha_backup=backup, postgresql_archive_directory=ARCHIVE):
        refused = clients.playbooks.run("deploy")
        assert refused.rc != 0 and "does not see the stanza" in refused.output, refused.output[-3000:]
        keeper.must("useradd -m -p '*' share && install -d -o share /srv/share ~share/.ssh")
        for server in clients.servers():
            server.must("apt-get install -y --no-install-recommends sshfs", timeout=300)
            key = server.must("ssh-keygen -q -N '' -t ed25519 -f /root/share && cat /root/share.pub")
            keeper.must(f"echo 'command=\"internal-sftp\" {key}' >>~share/.ssh/authorized_keys")
            source = f"share@{keeper.address}:/srv/share"
            options = "allow_other,dir_cache=no,attr_timeout=0,entry_timeout=0,StrictHostKeyChecking=accept-new"
            server.must(f"rm -r {SHARE}/* ; sshfs -o {options},IdentityFile=/root/share {source} {SHARE}")
        # A segment that cannot be archived until the deploy has created the stanza.
        write_some(clients, "before the stanza")
        clients.must_sql(clients.primary(), "SELECT pg_switch_wal()")
        clients.playbooks.must("deploy")
        clients.playbooks.must("rolling_restart")
        clients.playbooks.must("backup")
        prove(clients)
        assert all(server.must(f"ls {ARCHIVE}") for server in clients.servers())


def test_removing_the_variable_ends_the_backups_and_keeps_the_repository(clients: Cluster) -> None:
    with without_repository_host(clients, pgha_backup={}):
        clients.playbooks.must("deploy")
        clients.playbooks.must("rolling_restart")
        assert clients.must_sql(clients.primary(), "SHOW archive_mode") == "off"
        assert not any(one.must("systemctl list-timers --no-legend 'pgha-backup-*'") for one in clients.servers())
        assert not any(
            one.must("find /etc/pgbackrest/conf.d /etc/pgha/backup -name '*.key' -o -name 'pgha-*'")
            for one in clients.servers()
        )
        assert clients.status()["backup"] is None
        assert not clients.finding_codes()
        assert backups(clients)
