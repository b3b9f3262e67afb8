# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A full disk aborts a rebuild without losing data (S4)."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import (
    data_directory,
    lose_the_primary,
)
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server
from ansible_collections.pgha.cluster.tests.support.servers.setups import FAR

pytestmark = [pytest.mark.on("keepalived_faults"), pytest.mark.usefixtures("healed")]


@contextlib.contextmanager
def no_space(server: Server) -> Iterator[None]:
    """Leave almost no space for the tablespace on a node whose PostgreSQL is down."""
    server.must(f"mount -t tmpfs -o size=4m,mode=700,uid=$(id -u postgres),gid=$(id -g postgres) full {FAR}")
    try:
        yield
    finally:
        server.must(f"umount {FAR}")


@pytest.mark.parametrize("how", ["cheapest", "clone"])
def test_a_full_disk_aborts_a_rebuild_and_the_next_one_completes(
    clients: Cluster, fault_log: FaultLog, how: str
) -> None:
    with fault_log.run(clients, f"disk full, {how}") as run:
        run.mark_fault()
        old = lose_the_primary(clients)
        with no_space(old):
            failed = clients.playbooks.run("rebuild_standby", pgha_target=old.name, pgha_rebuild=how)
            assert failed.rc != 0, failed.output[-3000:]
            assert "No space left on device" in failed.output, failed.output[-3000:]
            assert clients.roles()[old.name] == "", "PostgreSQL runs on a partial copy"
            assert f"rebuild_standby.yml -e pgha_target={old.name}" in str(clients.status()["next"])
        # Only data that pg_rewind has begun to change needs a clone; a failed clone leaves the data untouched.
        half = old.ssh(f"test -e {data_directory(old)}.pgha-rewind.json").rc == 0
        done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
        assert done.decision == ("(clone)" if half else "(rewind)"), done.output[-3000:]
        clients.wait_healthy()
