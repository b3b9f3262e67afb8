# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What only a disk can have: it answers with errors, it is still catching up, it has parted from the other one."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.client import DATABASE
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.disks import Worn, is_barred, on_the_primary, part
from ansible_collections.pgha.cluster.tests.support.drbd import disk_state
from ansible_collections.pgha.cluster.tests.support.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import (
    full_only,
    must_refuse_switchover,
)
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("drbd"), pytest.mark.usefixtures("healed"), full_only]


@contextlib.contextmanager
def wearing(cluster: Cluster) -> Iterator[Worn]:
    """Let the service run on a disk that can be let fail; DRBD gets it by hand, while it is the standby's."""
    cluster.wait_whole()
    worn = Worn(cluster, cluster.other(cluster.primary()))
    server = worn.server
    server.must("drbdadm detach pgha")
    try:
        worn.create()
        other = f"drbdadm dump pgha | sed 's,{worn.usual[server.name]},{worn.name},' >/run/worn.res"
        server.must(f"umask 077 && {other} && drbdadm --config-file=/run/worn.res attach pgha")
        cluster.wait_whole()
        worn.bear_the_service()
        yield worn
    finally:
        # After an error DRBD has let go of it already.
        server.ssh("drbdadm detach pgha")
        server.must("dmsetup remove --retry worn && drbdadm attach pgha")


def test_a_disk_that_answers_with_errors_is_let_go_of(clients: Cluster, book: Book) -> None:
    with contextlib.ExitStack() as mended:
        worn = mended.enter_context(wearing(clients))
        with book.trial(clients, "primary's disk answers with errors") as trial:
            trial.strike()
            worn.become(sound=False)
            trial.primary_is(trial.standby, 180)
            told = clients.status()
            assert not told["redundant"]
            assert f"{trial.primary.name} works without its own disk" in str(told["problems"]), told
            mended.close()


@contextlib.contextmanager
def catching_up(cluster: Cluster) -> Iterator[None]:
    """A standby whose disk lacks something and is not given it."""
    standby = cluster.other(cluster.primary())
    standby.must("drbdadm pause-sync pgha && drbdadm invalidate pgha")
    try:
        wait_until(lambda: disk_state(standby) == "Inconsistent/UpToDate", 60, "it lacks something")
        yield
    finally:
        standby.must("drbdadm resume-sync pgha")
        cluster.wait_whole()


def test_a_disk_that_is_catching_up_does_not_take_over(clients: Cluster) -> None:
    must_refuse_switchover(clients, catching_up, "", ["does not stream"])
    with catching_up(clients):
        primary, standby = clients.primary(), clients.other(clients.primary())
        # The verdict is one guard and the disk itself another: told to move without a verdict, pacemaker does nothing.
        standby.ssh(f"crm_resource --move --resource service --node {standby.name}")
        clients.stack.settle([primary])
        assert clients.roles()[primary.name] == "primary"
        standby.must("crm_resource --clear --resource service")
    # The disk is whole, and the cluster learns that up to 20 seconds later.
    clients.playbooks.must("switchover")
    assert clients.primary().name == standby.name


def asked_of_the_copy(server: Server, *asked: str) -> list[str]:
    """Return what a PostgreSQL on the kept copy of a disk answers to each, word for word as the runbook starts it."""
    rows = "/var/lib/postgresql/given-up"
    server.must(
        f"""disk=$(losetup --find --show --read-only $(ls -t /var/lib/pgha-copies/split-brain-*.img | head -1))
        mount -t ext4 -o ro,noload $disk /mnt && cp -a /mnt/main {rows} && umount /mnt && losetup --detach $disk
        cd {rows} && rm -f postmaster.pid && touch postgresql.conf && echo "local all all peer" >pg_hba.conf
        runuser -u postgres -- /usr/lib/postgresql/*/bin/pg_ctl start -w -D {rows} \\
            -o "-p 5999 -k /tmp -c listen_addresses=" -l /tmp/given-up.log""",
        timeout=120,
    )
    try:
        ask = f"cd / && runuser -u postgres -- psql -XAtqh /tmp -p 5999 {DATABASE}"
        return [server.must(f'{ask} -c "{sql}"') for sql in asked]
    finally:
        server.must(f"runuser -u postgres -- /usr/lib/postgresql/*/bin/pg_ctl stop -w -D {rows}; rm -r {rows}")


def test_a_split_brain_is_reported_and_ended_with_a_copy_of_what_is_given_up(clients: Cluster) -> None:
    old, new, old_has, new_has = part(clients, broken_off=True)
    wrong = clients.playbooks.run("drbd_resolve_split_brain", pgha_victim=new.name)
    assert wrong.rc != 0 and "runs the service on its disk" in wrong.output, wrong.output[-3000:]
    clients.playbooks.must("drbd_resolve_split_brain", pgha_victim=old.name)
    clients.wait_whole()
    assert on_the_primary(clients, old_has, new_has) == ["f", "t"]
    assert not is_barred(new), "the bar goes by itself"
    assert asked_of_the_copy(old, old_has, new_has) == ["t", "f"]
