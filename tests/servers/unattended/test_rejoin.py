# SPDX-License-Identifier: GPL-3.0-or-later
"""A former primary becomes a standby by itself, or says why it does not."""

import contextlib
import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import confirm_off, data_directory
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, FaultRun
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, must_stay, wait_until

pytestmark = [pytest.mark.on("vote_unattended"), pytest.mark.usefixtures("healed")]
HEAL_SECONDS = 120
# Takes each slot that becomes free.
CROWD = """
import pathlib, psycopg2, time
held = []
while True:
    try:
        held.append(psycopg2.connect({login!r}))
    except psycopg2.OperationalError as refused:
        if "connection slots" in str(refused):
            pathlib.Path("/root/full").touch()
        time.sleep(0.05)
"""


def copies(server: Server) -> set[str]:
    return set(server.ssh(f"ls -d {data_directory(server)}.pgha-diverged-*").stdout.split())


def rejoin(server: Server) -> dict:
    return health.state(server).get("rejoin", {})


def must_wait(server: Server, why: str) -> None:
    wait_until(lambda: rejoin(server).get("state") == "waiting", HEAL_SECONDS, f"{server.name} waits")
    assert why in rejoin(server)["reason"]
    assert health.kinds(server)[-1] == "rejoin_waiting"
    assert server.ssh("pgha check").rc == 2
    assert server.ssh("pgrep -x postgres").rc == 1


def fail_over(run: FaultRun) -> None:
    with faults.power_cut(run.primary):
        run.writes_return(60)
        run.primary_is(run.standby)


@contextlib.contextmanager
def held_at(server: Server, program: str, argument: str) -> Iterator[str]:
    """Make one of PostgreSQL's programs wait when it is called with an argument; yield the test for that.

    It waits for as long as the file /var/tmp/hold exists.
    """
    path = server.must(f"ls /usr/lib/postgresql/*/bin/{program}")
    script = (
        f'#!/bin/sh\ncase " $* " in *" {argument} "*) touch /var/tmp/held;'
        f' while [ -e /var/tmp/hold ]; do sleep 0.1; done;; esac\nexec {path}.real "$@"\n'
    )
    server.must(f"rm -f /var/tmp/held && touch /var/tmp/hold && mv {path} {path}.real")
    try:
        assert server.ssh(f"install -m 755 /dev/stdin {path}", stdin=script).rc == 0
        yield "test -e /var/tmp/held"
    finally:
        server.wait_booted()
        server.must(f"mv {path}.real {path} && rm -f /var/tmp/hold /var/tmp/held")


@pytest.mark.on("pacemaker_unattended", "vote_unattended")
def test_ten_power_cuts_in_a_row_heal_without_a_playbook(clients: Cluster, fault_log: FaultLog) -> None:
    before = {server.name: copies(server) for server in clients.servers()}
    with fault_log.run(clients, "ten power cuts") as run:
        run.mark_fault()
        for _number in range(10):
            fail_over(run)
            clients.wait_healthy(HEAL_SECONDS)
            run.primary, run.standby = run.standby, run.primary
    assert not run.measured.commands
    for server in clients.servers():
        assert copies(server) >= before[server.name]
        assert len(copies(server) - before[server.name]) == 5


def test_a_power_cut_before_pg_rewind_writes_is_followed_by_another_attempt(
    clients: Cluster, fault_log: FaultLog
) -> None:
    with fault_log.run(clients, "power cut in the rejoin") as run:
        # Crash recovery runs under this program.
        old, permit = run.primary, "/usr/local/sbin/pgha-start-permit"
        hold = "case $* in *--single*) touch /var/tmp/held; [ -e /var/tmp/again ] || sleep 300;; esac"
        old.must(f"rm -f /var/tmp/held /var/tmp/again; cp -p {permit} /root/permit && sed -i '2i {hold}' {permit}")
        try:
            run.mark_fault()
            fail_over(run)
            wait_until(lambda: old.ssh("test -e /var/tmp/held").rc == 0, HEAL_SECONDS, "the rejoin has begun")
            assert "rejoin_in_progress" in clients.finding_codes()
            old.must("touch /var/tmp/again")
            with faults.power_cut(old):
                pass
            clients.wait_healthy(HEAL_SECONDS)
        finally:
            old.wait_booted()
            old.must(f"cp -p /root/permit {permit}")
    assert not run.measured.commands
    assert "(attempt 2)" in old.must("pgha events")


@pytest.mark.parametrize("interruption", ["a crash of the primary", "a power cut"])
def test_an_interrupted_rewind_is_followed_by_a_clone(clients: Cluster, fault_log: FaultLog, interruption: str) -> None:
    with fault_log.run(clients, f"{interruption} in pg_rewind") as run:
        old, new = run.primary, run.standby
        with held_at(old, "pg_rewind", "--progress") as reached:
            run.mark_fault()
            fail_over(run)
            wait_until(lambda: old.ssh(reached).rc == 0, HEAL_SECONDS, "pg_rewind has begun")
            if interruption == "a power cut":
                with faults.power_cut(old):
                    pass
            else:
                new.must(f"kill -9 $(head -n 1 {data_directory(new)}/postmaster.pid)")
                old.must("pkill -9 -x pg_rewind")
        clients.wait_healthy(HEAL_SECONDS)
    assert not run.measured.commands
    assert "it was cloned, and its old data is in" in old.must("pgha events -n 8")


def test_it_rejoins_while_clients_hold_every_connection_slot(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "rejoin without a slot") as run:
        old, new = run.primary, run.standby
        login = f"host={new.address} dbname={SHOP} user={SHOP} password={clients.password}"
        try:
            with faults.power_cut(old):
                run.mark_fault()
                run.writes_return(60)
                assert new.ssh("install -m 644 /dev/stdin /root/crowd.py", stdin=CROWD.format(login=login)).rc == 0
                new.must("rm -f /root/full; systemd-run --collect --unit crowd python3 /root/crowd.py")
                wait_until(lambda: new.ssh("test -e /root/full").rc == 0, 60, "every slot is taken")
            wait_until(lambda: health.state(old).get("redundant"), HEAL_SECONDS, "it is a standby again")
        finally:
            new.ssh("systemctl stop crowd")
        clients.wait_healthy(HEAL_SECONDS)
    assert not run.measured.commands
    assert "every connection slot" in old.must("pgha events -n 8")


def test_the_playbook_waits_for_a_rejoin_that_is_in_progress(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "playbook beside the rejoin") as run:
        old = run.primary
        with held_at(old, "pg_rewind", "--progress") as reached:
            run.mark_fault()
            fail_over(run)
            wait_until(lambda: old.ssh(reached).rc == 0, HEAL_SECONDS, "pg_rewind has begun")
            # Lets pg_rewind continue once another process waits for the lock.
            waiter = 'grep -q -- "-> FLOCK.*:$(stat -c %i /var/lib/pgha-node/rejoin.lock) " /proc/locks'
            old.must(
                f"systemd-run --collect sh -c 'until {waiter.replace('$', '$$')}; do sleep 0.2; done; rm /var/tmp/hold'"
            )
            done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
        assert done.decision in ("(keep)", "(prepare)"), done.output[-3000:]
        clients.wait_healthy()


def test_without_space_it_waits_and_deletes_no_earlier_copy(clients: Cluster, fault_log: FaultLog) -> None:
    """A sparse file cannot fill the host's disk, so the diverged WAL is made larger than that disk instead."""
    with fault_log.run(clients, "rejoin without space") as run:
        old, data = run.primary, data_directory(run.primary)
        earlier = f"{data}.pgha-diverged-20000101T000000Z"
        timeline = clients.must_sql(old, "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)")
        count = int(old.must(f"df --output=avail -B 16M {data} | tail -n 1")) + 1000
        # Empty segments, of which only the last looks written.
        create = (
            "import struct\n"
            f"for n in range({count}): open(f'{data}/pg_wal/{timeline}{{0x7000 + n // 256:08X}}{{n % 256:08X}}', 'w')\n"
            "header = struct.pack('=HHIQ', 1, 0, 1, 0x7FFF << 32)\n"
            f"open('{data}/pg_wal/{timeline}00007FFF00000000', 'wb').write(header)\n"
        )
        old.must(f"install -d -o postgres {earlier}")
        try:
            assert old.ssh("cd / && runuser -u postgres -- python3", stdin=create).rc == 0
            run.mark_fault()
            fail_over(run)
            must_wait(old, "MB more free space")
            assert rejoin(old)["attempts"] == 0
        finally:
            old.wait_booted()
            old.must(f"find {data}/pg_wal/ -name '{timeline}00007*' -delete")
        clients.wait_healthy(HEAL_SECONDS)
        old.must(f"rmdir {earlier}")
    assert not run.measured.commands


@pytest.mark.on("pacemaker_unattended", "vote_unattended")
def test_after_an_accepted_loss_it_waits_for_the_operator(clients: Cluster) -> None:
    """The primary commits a row while the standby is down, and is then given up."""
    pacemaker = clients.stack.service == "pacemaker"
    clients.wait_healthy()
    old = clients.primary()
    new = clients.other(old)
    subscribe = "CREATE SUBSCRIPTION feed CONNECTION 'host=/nonexistent' PUBLICATION feed WITH (connect = false)"
    clients.must_sql(old, f"{subscribe}; ALTER SUBSCRIPTION feed ENABLE", SHOP)
    with faults.shut_down(new):
        insert = f"INSERT INTO written (writer, number) VALUES ('alone-{time.time_ns()}', 1)"
        clients.must_sql(old, insert, SHOP, timeout=60)
        # Otherwise fencing would power the node on again.
        (old.bmc_blind if pacemaker else old.bmc_refuse)()
        old.power_cut()
    wait_until(lambda: health.state(new).get("manager", {}).get("running"), 120, "the cluster manager runs")
    if pacemaker:
        # A node that has just booted misses a confirmation until it is the DC and has tried to fence.
        confirm_off(clients, new, old, 120)
        wait_until(lambda: health.state(new)["manager"]["members"][old.name] == "offline", 120, "it counts as off")
    else:
        old.bmc_start()
    promoted = clients.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
    assert f"DISABLED: the subscription feed in the database {SHOP}" in promoted.output
    assert clients.must_sql(new, "SELECT subenabled FROM pg_subscription") == "f"
    clients.must_sql(new, "ALTER SUBSCRIPTION feed SET (slot_name = NONE); DROP SUBSCRIPTION feed", SHOP)
    clients.lab.heal()
    must_wait(old, "the primary was promoted by the operator")
    kept = copies(old)
    must_stay(lambda: copies(old) == kept and clients.roles()[old.name] == "", 10, "its data is untouched")
    asked = clients.playbooks.must("rebuild_standby", "--check", pgha_target=old.name, pgha_accept="data_loss")
    assert asked.decision == "(rewind)", asked.output[-3000:]
    assert clients.recover() == [f"rebuild_standby {old.name} (clone)"]
    old.must(f"grep -rqa alone- {data_directory(old)}.pgha-old-*/base {data_directory(old)}.pgha-old-*/pg_wal/")
