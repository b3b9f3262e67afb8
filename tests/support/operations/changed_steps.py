# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps for a cluster that people have changed."""

import contextlib
import re
import shlex
import tempfile
from collections.abc import Iterable, Iterator
from pathlib import Path

from ..clients.application import Application
from ..failures import faults
from ..failures.changes import HARMLESS, NAMED, PRELUDE, Change
from ..failures.fault_run import FaultRun
from ..servers.cluster import Cluster
from ..servers.lab import Server, replace_address, wait_until
from . import steps
from .drills import report_in

BATCHES = sorted({change.batch for change in NAMED.values()} - {0})
LIMITS = "grep -E 'open files|locked memory' /proc/$(head -1 /var/lib/postgresql/*/main/postmaster.pid)/limits"


def _make(cluster: Cluster, changes: Iterable[Change]) -> list[Change]:
    primary = cluster.primary()
    nodes = {"primary": [primary], "standby": [cluster.other(primary)], "both": cluster.servers()}
    has_agent = primary.ssh("test -e /etc/pgha/agent.json").rc == 0
    made = [change for change in changes if has_agent or change.needs != "agent"]
    for change in made:
        for server in nodes[change.on]:
            server.must(f"sh -c {shlex.quote(PRELUDE + change.script)}")
    return made


def _follow(cluster: Cluster, advice: Iterable[str]) -> None:
    """Run the commands for the nodes word for word, and then a plain deploy if that is advised."""
    commands = {step: re.fullmatch(r"on (\S+): (.*)", step) for step in advice}
    for found in filter(None, commands.values()):
        (cluster.must_sql if found[2].startswith("ALTER ") else Server.must)(cluster.lab[found[1]], found[2])
    if playbooks := [step for step, found in commands.items() if not found]:
        assert all("playbooks/deploy.yml" in step for step in playbooks), playbooks
        cluster.playbooks.must("deploy")


def must_name_and_repair(application: Application, batch: int) -> None:
    """The nodes alert within a minute, operations refuse, and the advice of the status ends in OK."""
    cluster = application.cluster
    with application.step(f"changes {batch}") as run:
        before = sum(server.published()["events"].get("rehearsal_failed", 0) for server in cluster.servers())
        made = _make(cluster, (change for change in NAMED.values() if change.batch == batch))

        def alerted() -> bool:
            states = [server.published() for server in cluster.servers()]
            alerts = sum(state["events"].get("rehearsal_failed", 0) for state in states)
            return alerts > before and not any(state["redundant"] for state in states)

        wait_until(alerted, 60, "there is an alert, and no node calls the cluster redundant")
        status = cluster.status()
        assert [change.named for change in made if change.named not in " ".join(status["problems"])] == [], status[
            "problems"
        ]
        assert (status["state"], status["redundant"]) == ("degraded", False)
        refused = run.primary.ssh("pgha switchover --yes", timeout=60)
        assert refused.rc == 1 and "would fail" in refused.stderr, refused
        _follow(cluster, status["next"])
        application.must_have_status_ok()
        wait_until(lambda: all(server.published().get("redundant") for server in cluster.servers()), 60, "it is over")
        run.must_stay(1)


def must_repair_after_a_crash(application: Application) -> None:
    """The alert was ignored. The standby is promoted anyway, and a deploy lets the old primary rejoin."""
    with application.step("crash with locked roles") as run:
        _make(run.cluster, (NAMED[name] for name in ("the replication role expires", "the agent's role locked")))
        with faults.killed(run.primary, "postgres"):
            run.primary_is(run.standby, steps.OUTAGE_SECONDS)
        run.cluster.playbooks.must("deploy")


def must_start_on_less_memory(application: Application) -> None:
    """Both nodes are down, with the sized settings of a machine that had far more memory."""
    cluster = application.cluster
    with application.step("less memory") as run:
        for server in cluster.servers():
            server.must(
                "sed -i 's/^shared_buffers.*/shared_buffers = 4TB/' /etc/postgresql/*/main/conf.d/00-pgha-sizing.conf"
            )
        for server in (run.standby, run.primary):
            server.must("pkill -INT -o -f '^/usr/lib/postgresql/.*/postgres -D'")
        wait_until(lambda: all(server.ssh("pgrep -x postgres").rc for server in cluster.servers()), 60, "it is down")
        status = cluster.status()
        assert "MB of shared memory" in status["problems"][0] and status["state"] == "down", status["problems"]
        _follow(cluster, status["next"][:1])


@contextlib.contextmanager
def _standby_rebooted_with(application: Application, connections: int) -> Iterator[FaultRun]:
    """Raise max_connections on the standby alone. The block runs while that node is down."""
    with application.step(f"{connections} connections on the standby") as run:
        run.cluster.must_sql(run.standby, f"ALTER SYSTEM SET max_connections = {connections}")
        with faults.shut_down(run.standby):
            yield run


def must_follow_a_higher_limit(application: Application) -> None:
    """One node gets more connections than the other, and is promoted. Its slot is dropped while it restarts."""
    cluster = application.cluster
    with _standby_rebooted_with(application, 400) as run:
        raised = run.standby
        drop = "SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots WHERE NOT active"
        wait_until(lambda: cluster.sql(run.primary, drop) == "1", 60, "its slot is dropped")
    with application.step("switchover") as run:
        cluster.playbooks.run("switchover")
        wait_until(lambda: cluster.sql(run.primary, "SHOW max_connections") == "400", 240, "the old primary has it too")
    steps.must_survive_crash(application)
    cluster.must_sql(raised, "ALTER SYSTEM RESET max_connections; SELECT pg_reload_conf()")


def must_promote_a_standby_whose_limit_is_too_low(application: Application) -> None:
    """The primary crashes while its standby's replay is paused for a higher max_connections."""
    cluster = application.cluster
    with _standby_rebooted_with(application, 450) as run:
        raised = run.standby
    with application.step("crash beside a paused standby") as run:
        run.primary.ssh("pgha switchover --yes", timeout=120)
        wait_until(lambda: cluster.sql(run.primary, "SELECT pg_is_wal_replay_paused()") == "t", 30, "its replay pauses")
        with faults.killed(raised, "postgres"):
            # Pacemaker would repeat a failed promotion only after a minute.
            run.primary_is(run.primary, 25)
    for server in cluster.servers():
        cluster.must_sql(server, "ALTER SYSTEM RESET max_connections; SELECT pg_reload_conf()")


def must_lower_limits(application: Application) -> None:
    """Lower max_connections, raise a related limit, and add limits of the processes and a map."""
    cluster = application.cluster
    variables = application.variables
    variables["pgha_postgresql_settings"] |= {"max_connections": 60, "max_worker_processes": 12}
    variables["postgresql_limits"] = {"open_files": 5000, "locked_memory": "4MB"}
    variables["postgresql_ident"] = [{"map": "staff", "system_user": "CN=Ann Lee,O=Shop", "user": "shop"}]
    cluster.declare("application", variables)
    steps.must_not_interrupt(application, "deploy")
    with application.step("lower limits") as run:
        cluster.playbooks.must("rolling_restart")
        terms = run.traffic.terms_since(0)
        assert [name for name, _term in terms] == [run.primary.name] * 2, terms
    for server in cluster.servers():
        assert cluster.sql(server, "SHOW max_connections; SHOW max_worker_processes").split() == ["60", "12"]
        assert re.findall(r"\d+", server.must(LIMITS)) == ["5000", "5000", "4194304", "4194304"]
        mapped = "SELECT sys_name FROM pg_ident_file_mappings WHERE map_name = 'staff'"
        assert cluster.sql(server, mapped) == "CN=Ann Lee,O=Shop"
    assert cluster.status()["restart_pending"] == {}


def must_pass_the_drill_when_hardened(application: Application) -> None:
    """Make all the changes that must do no harm, and run the drill."""
    cluster = application.cluster
    with application.step("hardening") as run:
        _make(cluster, HARMLESS.values())
        wait_until(lambda: run.standby.published()["events"].get("settings_repaired"), 60, "the setting is put right")
        run.must_stay(10)
    application.must_have_status_ok()
    with tempfile.TemporaryDirectory() as directory:
        cluster.playbooks.must("drill", pgha_confirm=cluster.cluster_name, pgha_output_directory=directory)
        assert len(report_in(Path(directory))["faults"]) > 3


def _readdress(cluster: Cluster, server: Server) -> None:
    """Change its public and replication addresses, on the host and in the inventory."""
    for network in server.addresses.keys() - {"management"}:
        old = server.addresses[network]
        subnet, number = old.rsplit(".", 1)
        server.readdress(network, new := f"{subnet}.{int(number) + 30}")
        replace_address(cluster.inventory / "hosts.yml", old, new)


def must_change_addresses(application: Application) -> None:
    """Follow docs/guides/networks.md for the standby and the witness, and switch over to that standby.

    A boot would bring the old addresses back, so no later step may cause one.
    """
    cluster = application.cluster
    if cluster.stack.name in ("pacemaker", "drbd"):
        primary = cluster.primary()
        for server in (standby := cluster.other(primary), primary):
            server.must("systemctl stop pacemaker corosync", timeout=300)
        _readdress(cluster, standby)
        cluster.playbooks.must("deploy", pgha_primary=primary.name)
        cluster.recover()
    else:
        for server in (cluster.other(cluster.primary()), *list(cluster.lab)[2:3]):
            with application.step(f"new address of {server.name}") as run:
                _readdress(cluster, server)
                cluster.playbooks.must("deploy")
                # ZooKeeper loses its quorum while the other two servers restart.
                if cluster.stack.name != "patroni":
                    run.must_stay(1)
    application.stop()
    application.resume()
    application.must_have_status_ok()
    steps.must_switch_over(application)


STEPS = (
    must_repair_after_a_crash,
    must_start_on_less_memory,
    must_follow_a_higher_limit,
    must_promote_a_standby_whose_limit_is_too_low,
    must_lower_limits,
    must_pass_the_drill_when_hardened,
    must_change_addresses,
)
