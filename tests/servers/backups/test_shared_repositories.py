# SPDX-License-Identifier: GPL-3.0-or-later
"""The repositories without a host of their own: a directory that every node mounts."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.servers.backups import backups, commits, restore, write_some
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.setups import ARCHIVE

pytestmark = [pytest.mark.on("vote_backups"), pytest.mark.usefixtures("healed")]
SHARE = "/mnt/backup"


@contextlib.contextmanager
def without_repository_host(cluster: Cluster, **variables: object) -> Iterator[None]:
    usual, listed = cluster.playbooks.variables, cluster.inventory / "more_0.yml"
    cluster.playbooks.variables, ignored = {**usual, **variables}, listed.rename(listed.with_suffix(".bak"))
    try:
        yield
    finally:
        cluster.playbooks.variables = usual
        ignored.rename(listed)


def prove(cluster: Cluster) -> None:
    """Back up on both sides of a switchover, and restore."""
    assert [one["type"] for one in backups(cluster)] == ["full"]
    write_some(cluster, "before the switchover")
    cluster.playbooks.must("switchover")
    cluster.wait_healthy()
    for server in cluster.servers():
        server.must(f"systemctl start pgha-backup-{cluster.cluster_name}-incremental", timeout=300)
    assert [one["type"] for one in backups(cluster)] == ["full", "incr"]
    assert "from a standby" in cluster.primary().must(
        f"journalctl -o cat -u pgha-backup-{cluster.cluster_name}-incremental"
    )
    write_some(cluster, "after the backup")
    expected, moment = commits(cluster), cluster.must_sql(cluster.primary(), "SELECT now()")
    cluster.must_sql(cluster.primary(), "DROP TABLE written", SHOP)
    restore(cluster, pgha_restore_to=moment)
    assert commits(cluster) == expected


def test_a_directory_must_be_shared_and_works_beside_the_archive_directory(clients: Cluster) -> None:
    backup, keeper = {"repository": "directory", "path": f"{SHARE}/"}, clients.lab["backup1"]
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
