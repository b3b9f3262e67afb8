# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operations and faults on a cluster with the application. Each step ends with a redundant cluster."""

import contextlib
import json
import re
import time
from collections.abc import Callable, Iterator

import psycopg
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Outcome
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup.readers import DEFAULTS

from ..clients import drivers
from ..clients.application import Application
from ..clients.client import SHOP
from ..clients.proxies import PORTS, READ_PORT
from ..clients.traffic import Endpoints
from ..failures import faults
from ..servers.cluster import Cluster
from ..servers.lab import Server, wait_until
from ..servers.reboots import rebooting

OUTAGE_SECONDS = 120
REPOSITORY_PORT = DEFAULTS["port"]
STARTED = "SELECT pg_postmaster_start_time()"
ENTRIES = {
    "write VIP": (5432, True),
    "read VIP": (5432, False),
    "HAProxy write": (PORTS["haproxy"], True),
    "HAProxy read": (READ_PORT, False),
    "PgBouncer": (PORTS["pgbouncer"], True),
    "Pgpool-II": (PORTS["pgpool"], True),
}
"""The port of each way into the cluster, and whether it takes writes."""
Fault = Callable[[Server], contextlib.AbstractContextManager[None]]


def ports_of(cluster: Cluster) -> dict[str, tuple[str, int]]:
    """Return the address and port of each of the ENTRIES that a cluster has."""
    settings, proxy_hosts = cluster.settings, cluster.group("pgha_proxy")
    found = {"write VIP": cluster.write or cluster.primary().address, "read VIP": cluster.read}
    if proxy_hosts:
        proxy = settings.get("pgha_proxy_vip") or cluster.lab[proxy_hosts[0]].address
        enabled = {
            "HAProxy write": "haproxy",
            "HAProxy read": "haproxy",
            "PgBouncer": "pgbouncer",
            "Pgpool-II": "pgpool",
        }
        found |= {entry: proxy for entry, name in enabled.items() if settings.get(f"pgha_{name}")}
    return {entry: (host, ENTRIES[entry][0]) for entry, host in found.items() if host}


def must_deploy_again_unnoticed(application: Application) -> None:
    """Run a full deploy under load. It changes nothing, and on each port an open session and a new one work."""
    cluster = application.cluster

    def connect(host: str, port: int) -> psycopg.Connection:
        login = {"dbname": SHOP, "user": SHOP, "password": cluster.password}
        return psycopg.connect(
            host=host, port=port, connect_timeout=30, tcp_user_timeout=30_000, autocommit=True, **login
        )

    ports = ports_of(cluster)
    with application.step("second deploy", answer_seconds=100.0) as run, contextlib.ExitStack() as stack:
        sessions = {entry: stack.enter_context(connect(*place)) for entry, place in ports.items()}
        again = cluster.playbooks.must("deploy", pgha_thorough=True)
        assert not again.changed, again.changes
        for entry, place in ports.items():
            for session in (sessions[entry], stack.enter_context(connect(*place))):
                assert session.execute("SELECT count(*) > 0 FROM written").fetchall() == [(True,)], entry
        run.must_stay(1)
        # Without a VIP, the writer has first tried the nodes in turn.
        during = (attempt for attempt in run.traffic.ledger() if attempt.ended >= run.fault_time)
        failed = [attempt for attempt in during if attempt.outcome is not Outcome.ACKNOWLEDGED]
        assert not failed, failed[:3]


def must_switch_over(application: Application) -> None:
    """Switch over."""
    with application.step("switchover") as run:
        run.cluster.playbooks.must("switchover")
        assert run.cluster.primary().name != run.primary.name


def switch_over_on(server: Server) -> float:
    """Run pgha switchover on a node, and return the seconds from Enter to the start."""
    stamped = 'while read -r line; do echo "$EPOCHREALTIME $line"; done'
    command = f"LC_ALL=C bash -o pipefail -c '(echo Enter; pgha switchover --yes 2>&1) | {stamped}'"
    answer = server.ssh(command, timeout=600)
    print(answer.stdout)
    assert answer.rc == 0, answer
    entered, started = map(float, re.findall(r"^(\S+) (?:Enter|The switchover has started)", answer.stdout, re.M))
    return started - entered


@contextlib.contextmanager
def without_pooled_errors(application: Application, pooler: Server) -> Iterator[None]:
    """Meanwhile a client of that host's PgBouncer may wait, and must see no error."""
    cluster = application.cluster
    pooled, entry = cluster.traffic("pgbouncer"), (pooler.address, PORTS["pgbouncer"])
    pooled.place = Endpoints({}, "", "", "", cluster.password, entry=entry, database=SHOP, user=SHOP)
    pooled.answer_seconds = 100.0
    with pooled:
        began = time.monotonic()
        yield
        pooled.wait_writes(time.monotonic(), OUTAGE_SECONDS, "clients commit through PgBouncer")
        failed = [one for one in pooled.ledger() if one.started > began and one.outcome is not Outcome.ACKNOWLEDGED]
        assert not failed, failed[:3]


def must_switch_over_from_a_node(application: Application, pooler: Server | None = None) -> None:
    """Use pgha why and pgha switchover on the standby. A client of the PgBouncer on ``pooler`` must see no error."""
    cluster = application.cluster
    with application.step("pgha switchover") as run, contextlib.ExitStack() as stack:
        primary, standby = run.primary, run.standby
        primary.must("pgha pause", timeout=60)
        try:
            wait_until(lambda: "maintenance" in standby.ssh("pgha status").stdout, 60, "the standby sees the pause")
            why = json.loads(standby.must("pgha why --json", timeout=60))
            refused = standby.ssh("pgha switchover --yes", timeout=60)
        finally:
            primary.must("pgha resume", timeout=60)
        assert (why["role"], why["primary"], why["unreachable"]) == ("standby", primary.name, {}) and why["next"], why
        assert refused.rc == 1 and re.search("refused.*maintenance", refused.stderr), refused
        nodes = cluster.servers()
        wait_until(lambda: all("; redundant" in node.ssh("pgha status").stdout for node in nodes), 120, "it resumes")
        wait_until(lambda: primary.ssh("pgha switchover --check", timeout=60).rc == 0, 120, "nothing blocks it")
        if pooler:
            # A pool in session mode, the default, cannot be paused.
            mode = "sed -i 's/^pool_mode = .*/pool_mode = {}/' /etc/pgha-pgbouncer/pgbouncer.ini"
            mode += " && systemctl reload pgha-pgbouncer"
            pooler.must(mode.format("transaction"))
            stack.callback(pooler.must, mode.format("session"))
            stack.enter_context(without_pooled_errors(application, pooler))
        application.faults.notes.append(f"pgha switchover: {switch_over_on(standby):.2f} s from Enter to the start")
        assert cluster.primary().name != primary.name


def must_rebuild_from_a_node(application: Application) -> None:
    """Clone the standby with pgha rebuild, and lose the session meanwhile. The primary refuses that, and a failover."""
    with application.step("pgha rebuild") as run:
        refusals = [run.primary.ssh("pgha rebuild --yes", timeout=60), run.standby.ssh("pgha failover -y", timeout=60)]
        assert "is the primary" in refusals[0].stderr and "nothing to fail over" in refusals[1].stderr, refusals
        assert "already streaming" in run.standby.must("pgha rebuild --yes", timeout=60)
        assert "clone: " in run.standby.must("pgha rebuild --how clone --check", timeout=60)
        started = application.ask(STARTED, run.standby)
        inode = "$(stat --format=:%i /run/pgha-control.lock)"
        busy = f'until grep -q "{inode} " /proc/locks; do sleep 0.05; done'
        run.standby.must(
            f"touch /run/pgha-control.lock; pgha rebuild --how clone -y >/dev/null 2>&1 & {busy}; kill -9 $!",
            timeout=60,
        )
        assert "Another operation" in run.primary.ssh("pgha switchover --yes", timeout=60).stderr
        run.standby.must("flock /run/pgha-operations/rebuild.lock true", timeout=600)
        assert application.ask(STARTED, run.standby) != started


def must_fail_over_without_a_peer(application: Application) -> None:
    """The primary loses power together with its BMC. The operator ends that incident with pgha alone."""
    cluster = application.cluster
    with application.step("pgha failover") as run:
        old, new = run.primary, run.standby
        with faults.bmc_blind(old), faults.power_cut(old):
            wait_until(lambda: "fencing" in new.ssh("pgha events -n 5").stdout, 120, "the fencing has failed")
            cause, step = new.must("pgha why", timeout=60).splitlines()[:2]
            assert "not confirmed to be off" in cause and step.endswith("pgha failover --peer-is-off"), (cause, step)
            assert "every acknowledged commit" in new.must("pgha failover --check", timeout=60)
            assert cluster.roles()[new.name] == "standby"
            assert "is the primary" in new.must("pgha failover --peer-is-off --yes", timeout=300)
            run.traffic.wait_writes(time.monotonic(), 60, "clients commit again")
        old.wait_booted()
        wait_until(lambda: old.ssh("pgha rebuild --check", timeout=60).rc == 0, 120, "the old primary has booted")
        old.must("pgha rebuild --yes", timeout=600)
        assert cluster.primary().name == new.name


def must_survive_crash(application: Application) -> None:
    """Kill the primary's postmaster. Patroni and drbd restart it in place; the other stacks fail over."""
    with application.step("crash") as run:
        before = application.ask(STARTED, run.primary)
        with faults.killed(run.primary, "postgres"):
            run.writes_return(OUTAGE_SECONDS)
        # The backends outlive the postmaster for a moment, and may have acknowledged those commits.
        wait_until(lambda: run.cluster.sql(run.primary, STARTED) != before, OUTAGE_SECONDS, "the old instance is gone")


def must_fail_over(application: Application, name: str, fault: Fault, *, resumes: bool = False) -> None:
    """Keep a fault up on the primary until another node has taken over.

    :param resumes: it is not fenced, and continues where it was when the fault ends.
    """
    with application.step(name) as run:
        run.resumed = resumes
        with fault(run.primary):
            wait_until(
                lambda: run.traffic.accepting_since(run.fault_time) - {run.primary.name},
                OUTAGE_SECONDS,
                "another node accepts writes",
            )
            run.writes_return(OUTAGE_SECONDS)


def must_survive_power_cut(application: Application) -> None:
    """Cut the primary's power."""
    must_fail_over(application, "power cut", faults.power_cut)


def must_archive_after_power_cut(application: Application, repository: Server, *, replying: bool) -> None:
    """Cut the primary's power while it holds the archive lock. The next primary must archive before it is back.

    :param replying: a reply of the repository host is under way, so that it sends no TCP keepalives. That can also
        happen by chance, so the deadline follows what the host's sockets show.
    """
    cluster = application.cluster
    # As an argument, a lock file that does not exist would be created.
    locked = f"flock -n -E 75 0 < /var/lib/pgha-backup/{cluster.cluster_name}/lock/*-archive.lock; test $? = 75"
    resending = f"ss -Htno state established sport {REPOSITORY_PORT} | grep -F 'timer:(on'"
    archived = "SELECT last_archived_wal ~ '^[0-9A-F]{24}$' AND last_archived_wal >= '%s' FROM pg_stat_archiver"

    def holds_the_lock(primary: Server) -> bool:
        primary.ssh("pkill -CONT -f 'archive-push[:]'")
        application.ask("SELECT pg_switch_wal()", primary)
        # A worker starts once its parent has the lock. Without acknowledgements the parent may not get that far.
        worker = "timeout 5 sh -c \"until pkill -STOP -f 'archive-push:[l]ocal'; do :; done\""
        caught = primary.ssh(f"{worker}; pkill -STOP -f 'archive-push:[a]sync'")
        return caught.rc == 0 and repository.ssh(locked).rc == 0 and (not replying or repository.ssh(resending).rc == 0)

    @contextlib.contextmanager
    def fault(primary: Server) -> Iterator[None]:
        with contextlib.ExitStack() as undo:
            if replying:
                undo.enter_context(faults.acknowledgements_lost(repository, primary, REPOSITORY_PORT))
            wait_until(lambda: holds_the_lock(primary), 120, "the primary is archiving")
            undo.enter_context(faults.power_cut(primary))
            yield
            seconds = 110 if repository.ssh(resending).rc == 0 else 30
            wait_until(lambda: repository.ssh(locked).rc == 1, seconds, "the dead primary's lock has ended")
            successor = cluster.other(primary)
            segment = application.ask("SELECT pg_walfile_name(pg_switch_wal())", successor)
            wait_until(lambda: application.ask(archived % segment, successor) == "t", 90, "the new primary archives")

    must_fail_over(application, "power cut during a reply" if replying else "power cut", fault)


def must_survive_standby_loss(application: Application, name: str, fault: Fault) -> None:
    """Keep a fault up on a standby until the load has gone on without it."""
    with application.step(name) as run:
        with fault(run.standby):
            run.writes_return(OUTAGE_SECONDS)
            application.wait_busy()
        run.must_stay(1)


def must_not_interrupt(application: Application, playbook: str, **variables: object) -> None:
    """Run a playbook that must neither restart nor move the primary."""
    with application.step(playbook) as run:
        run.cluster.playbooks.must(playbook, **variables)
        run.must_stay(1)


def must_reboot(application: Application) -> None:
    """Reboot every host with the playbook: the standbys, the former primary, the other hosts."""
    with application.step("reboot") as run, rebooting(run.cluster.lab) as order:
        run.cluster.playbooks.must("rolling_restart", pgha_restart="reboot")
    nodes = sorted(run.cluster.database, key=lambda name: name == run.primary.name)
    assert order == [*nodes, *(server.name for server in run.cluster.lab if server.name not in nodes)]


def must_restore(application: Application) -> None:
    """Restore a cluster without load to a restore point."""
    cluster = application.cluster
    application.ask("CREATE TABLE precious AS SELECT generate_series(1, 1000) AS n")
    application.ask("SELECT pg_create_restore_point('before')")
    application.ask("DROP TABLE precious")
    cluster.playbooks.must("restore", pgha_confirm=cluster.cluster_name, pgha_restore_point="before")
    assert application.ask("SELECT count(*) FROM precious") == "1000"
    application.must_have_status_ok()


def must_serve_driver(application: Application, driver: str, entry: str) -> None:
    """Use one of the ENTRIES of a cluster with a proxy host, and require the right answers."""
    cluster = application.cluster
    (host, port), writable = ports_of(cluster)[entry], ENTRIES[entry][1]
    for statements in (drivers.WRITES, drivers.READS) if writable else (drivers.READS,):
        assert drivers.DRIVERS[driver](host, application.login(port), statements) == drivers.EXPECTED, (driver, entry)


def must_hold_no_secret(server: Server) -> None:
    """Every file of ours that not all users may read is gone from a removed standby."""
    places = "/etc/pgha* /etc/pgbackrest /etc/corosync /etc/postgresql/*/*/pgha-*"
    # The image brings the keys of qnetd, which are not the cluster's.
    # Of the configuration that a major upgrade has retired, only the files pgha-* are ours.
    others = "-path /etc/corosync/qnetd -prune -o -path '/etc/pgha/postgresql-*.old/*' ! -name 'pgha-*'"
    left = server.ssh(f"find {places} {others} -o -type f ! -perm -o=r -print").stdout
    assert not left, left
    assert "pgha_" not in server.ssh("cat /var/lib/postgresql/.pgpass").stdout


def must_remove_cluster(application: Application) -> None:
    """Remove the cluster, and reboot all servers. Only the primary may come up, and it needs no other host."""
    cluster = application.cluster
    primary, standby = cluster.primary(), cluster.other(cluster.primary())
    data = cluster.must_sql(standby, "SHOW data_directory")
    application.ask("CREATE TABLE last_commit AS SELECT 1 AS n")
    assert "not confirmed" in cluster.playbooks.run("remove_cluster", pgha_confirm="other").output
    assert cluster.playbooks.interrupted("remove_cluster", "Restart the primary", pgha_confirm=cluster.cluster_name)
    cluster.playbooks.must("remove_cluster", pgha_confirm=cluster.cluster_name)
    for server in cluster.lab:
        server.shutdown()
    for server in cluster.lab:
        server.power_on()
    for server in cluster.lab:
        server.wait_booted()
    wait_until(lambda: cluster.sql(primary, "SELECT pg_is_in_recovery()") == "f", 60, "PostgreSQL starts at boot")
    assert application.ask("INSERT INTO last_commit VALUES (2); SELECT sum(n) FROM last_commit", primary) == "3"
    assert application.ask("SELECT count(*) FROM pg_replication_slots", primary) == "0"
    assert standby.must(f"ls {data}/global/pg_control")
    must_hold_no_secret(standby)
    standby.ssh("systemctl start postgresql@$(ls /etc/postgresql | tail -n 1)-main")
    assert standby.ssh("pgrep -x postgres").rc == 1
    for server in cluster.lab:
        active = server.must(
            "systemctl list-units --plain --no-legend --state=active --type=service,timer | cut -d' ' -f1"
        )
        left = re.findall(r"(?m)^(?:pgha-|pacemaker|corosync\.|patroni|keepalived).*", active)
        assert set(left) <= {"pgha-rules.service"}, server.name
    again = cluster.playbooks.must("remove_cluster", pgha_confirm=cluster.cluster_name)
    assert not again.changed, again.changes
