# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""DRBD-specific faults: a disk with I/O errors, a disk that is still resyncing, and split brain."""

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures.disks import (
    FaultyDisk,
    cause_split_brain,
    is_banned,
    on_the_primary,
)
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import must_refuse_switchover
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("drbd_faults"), pytest.mark.usefixtures("healed")]


@contextlib.contextmanager
def on_faulty_disk(cluster: Cluster) -> Iterator[FaultyDisk]:
    """Run the service on a disk that can be made to fail; it is attached by hand while its node is the standby."""
    cluster.wait_healthy()
    faulty = FaultyDisk(cluster, cluster.other(cluster.primary()))
    server = faulty.server
    server.must("drbdadm detach pgha")
    try:
        faulty.create()
        other = f"drbdadm dump pgha | sed 's,{faulty.usual[server.name]},{faulty.name},' >/run/worn.res"
        server.must(f"umask 077 && {other} && drbdadm --config-file=/run/worn.res attach pgha")
        cluster.wait_healthy()
        faulty.host_the_service()
        yield faulty
    finally:
        # After an I/O error DRBD has already detached it.
        server.ssh("drbdadm detach pgha")
        server.must("dmsetup remove --retry worn && drbdadm attach pgha")


def test_a_disk_with_io_errors_is_detached_and_the_service_moves(clients: Cluster, fault_log: FaultLog) -> None:
    with contextlib.ExitStack() as repaired:
        faulty = repaired.enter_context(on_faulty_disk(clients))
        with fault_log.run(clients, "primary's disk answers with errors") as run:
            run.mark_fault()
            faulty.set_state(working=False)
            run.primary_is(run.standby, 180)
            report = clients.status()
            assert not report["redundant"]
            assert f"{run.primary.name} runs without its backing device" in str(report["problems"]), report
            repaired.close()


@contextlib.contextmanager
def catching_up(cluster: Cluster) -> Iterator[None]:
    """A standby whose disk is Inconsistent, with the resync paused."""
    standby = cluster.other(cluster.primary())
    standby.must("drbdadm pause-sync pgha && drbdadm invalidate pgha")
    try:
        wait_until(lambda: disk_state(standby) == "Inconsistent/UpToDate", 60, "the disk is Inconsistent")
        yield
    finally:
        standby.must("drbdadm resume-sync pgha")
        cluster.wait_healthy()


def test_a_resyncing_disk_does_not_take_over(clients: Cluster) -> None:
    must_refuse_switchover(clients, catching_up, "", ["is not streaming"])
    with catching_up(clients):
        primary, standby = clients.primary(), clients.other(clients.primary())
        # The playbook's check is one safeguard and DRBD another: Pacemaker ignores a manual move, too.
        standby.ssh(f"crm_resource --move --resource service --node {standby.name}")
        clients.stack.settle([primary])
        assert clients.roles()[primary.name] == "primary"
        standby.must("crm_resource --clear --resource service")
    # The disk is UpToDate, which Pacemaker learns up to 20 seconds later.
    clients.playbooks.must("switchover")
    assert clients.primary().name == standby.name


def query_the_copy(server: Server, *asked: str) -> list[str]:
    """Start PostgreSQL on the saved disk image exactly as the runbook does, and return the result of each query."""
    rows = "/var/lib/postgresql/given-up"
    image = server.must("ls -t /var/lib/pgha-copies/split-brain-*.img | head -1").strip()
    names = {"/var/lib/pgha-copies/split-brain-<time>.img": image, "<database>": f"{SHOP} -c 'SELECT 1'"}
    server.must(guides.example("runbooks/split_brain.md", "losetup", names), timeout=120)
    try:
        ask = f"cd / && runuser -u postgres -- psql -XAtqh /tmp -p 5999 {SHOP}"
        return [server.must(f'{ask} -c "{sql}"') for sql in asked]
    finally:
        server.must(f"runuser -u postgres -- /usr/lib/postgresql/*/bin/pg_ctl stop -w -D {rows}; rm -r {rows}")


def test_a_split_brain_is_reported_and_resolved_with_a_copy_of_the_discarded_data(clients: Cluster) -> None:
    old, new, old_has, new_has = cause_split_brain(clients, interrupted=True)
    wrong = clients.playbooks.run("drbd_resolve_split_brain", pgha_victim=new.name)
    assert wrong.rc != 0 and "runs the service on its disk" in wrong.output, wrong.output[-3000:]
    clients.playbooks.must("drbd_resolve_split_brain", pgha_victim=old.name)
    clients.wait_healthy()
    assert on_the_primary(clients, old_has, new_has) == ["f", "t"]
    assert not is_banned(new), "the ban is removed automatically"
    assert query_the_copy(old, old_has, new_has) == ["t", "f"]


def test_our_shell_functions_match_the_ocf_library(clients: Cluster) -> None:
    versions = "'' 9.3 10 12 15 17 18beta1 3.1 3.1.0 3.2.0 3.10.0 3.16.2"
    ask = f'for a in {versions}; do for b in {versions}; do ocf_version_cmp "$a" "$b"; echo "$a,$b,$?"; done; done'
    server = clients.primary()
    ours, theirs = (
        server.ssh("sh", stdin=f". {place}/ocf-shellfuncs; {ask}").stdout.split()
        for place in ("/usr/local/lib/pgha", "/usr/lib/ocf/lib/heartbeat")
    )
    assert "15,9.3,2" in theirs
    assert ours == theirs
