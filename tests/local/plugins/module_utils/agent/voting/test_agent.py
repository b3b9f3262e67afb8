# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three agents that elect their primary, on real PostgreSQL servers and a real etcd. Only systemd is replaced."""

import contextlib
import dataclasses
import threading
import time
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent import state_files
from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import Config, Voter
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import client, facts, nagios, text
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Role, StateRecord, Timing
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.events import EventLog
from ansible_collections.pgha.cluster.plugins.module_utils.agent.voting import conduct, daemon, server
from ansible_collections.pgha.cluster.plugins.module_utils.agent.voting.agent import Agent
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed, run
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Commits
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.store import Store
from ansible_collections.pgha.cluster.plugins.module_utils.runtime import site_state
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.sd_notify import SystemdNotifier
from ansible_collections.pgha.cluster.tests.support.local import etcd
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

ADDRESSES = {"a": "127.0.0.11", "b": "127.0.0.12", "c": "127.0.0.13"}
TOLERANCE = 2.0


class Three:
    """Each server has its own loopback address. Node a has the first data, and the others are copies."""

    def __init__(self, first, gateway, directory):
        self.servers, self.configs, self.running = {}, {}, {}
        port, agents = etcd.free_port(), etcd.free_port()
        nodes = {name: Voter(((address, agents),), address) for name, address in ADDRESSES.items()}
        first.sql("CREATE TABLE t (n int)")
        first.stop()
        for name, address in ADDRESSES.items():
            home = first.directory / name
            first.must("/bin/mkdir", home)
            first.must("/bin/cp", "--archive", first.data, home)
            self.servers[name] = one = dataclasses.replace(first, directory=home, port=port)
            with (one.data / "postgresql.conf").open("a") as conf:
                conf.write(f"listen_addresses = '{address}'\nport = {port}\nunix_socket_directories = '{home}'\n")
            places = [directory / f"{name}-state", directory / f"{name}-run"]
            for place in places:
                place.mkdir()
            self.configs[name] = Config(
                *(
                    name,
                    "",
                    nodes[name].endpoints,
                    (),
                    "s" * 32,
                    "vote",
                    True,
                    False,
                    one.instance,
                    "user=postgres",
                    "",
                    "",
                ),
                *map(str, places),
                etcd=gateway,
                nodes=nodes,
                priority=2 if name == "c" else 1,
                tolerance=TOLERANCE,
                timing=Timing(sync_standby_timeout=TOLERANCE + 0.5),
            )

    def launch(self, name):
        one = self.servers[name]
        one.spawn("pg_ctl", "start", "-D", one.data, "-l", one.directory / "log").communicate()

    def start(self, name):
        def runner(argv, **options):
            if argv[0] != "systemctl":
                return run(argv, **options)
            self.launch(name)
            return Completed(0, "", "")

        stopped = threading.Event()
        agent = Agent(
            self.configs[name],
            EventLog(lambda _level, line: print(f"{time.monotonic():.2f}", name, line), lambda _event: None),
            runner,
        )
        thread = threading.Thread(target=daemon.serve, args=(agent, SystemdNotifier({}), stopped))
        thread.start()
        self.running[name] = stopped, thread
        self.until(lambda: self.ask(name, "status"), f"{name} responds")
        return agent

    def stop(self, *names):
        for name in names:
            self.running[name][0].set()
        for name in names:
            self.running.pop(name)[1].join()

    def power_off(self, name):
        self.stop(name)
        self.servers[name].kill()

    def ask(self, name, verb, **more):
        return client.ask(self.configs[name].run_directory, verb, **more)

    def until(self, condition, what):
        def holds():
            with contextlib.suppress(client.NoResponseError, client.RefusedError):
                return condition()

        try:
            wait_until(holds, 40, what)
        except AssertionError as error:
            raise AssertionError(f"{error}; {'; '.join(map(self.describe, sorted(self.running)))}") from None

    def describe(self, name):
        with contextlib.suppress(client.NoResponseError, client.RefusedError):
            status = self.ask(name, "status")
            return f"{name}: {status['role']}, quorum {status['quorum']!r}, {status['decision']['reason']}"
        return f"{name}: no status"

    def until_it_leads(self, name, quorum):
        def leads():
            status = self.ask(name, "status")
            admitted = [one for one in facts.view_of(status).members if one.commits in (Commits.ALL, Commits.QUORUM)]
            return status["write"] and status["quorum"] == quorum and len(admitted) == 1 + quorum.count('"') // 2

        self.until(leads, f"commits on {name} wait for {quorum}")

    def deploy(self):
        for name in ADDRESSES:
            self.start(name)
        self.ask("a", "init")
        for name in "bc":
            self.until(lambda name=name: self.ask(name, "join"), f"{name} has joined")
        self.until_it_leads("a", 'ANY 1 ("b", "c")')
        self.until(lambda: all(self.ask(name, "status")["redundant"] for name in ADDRESSES), "it is redundant")


@pytest.fixture
def three(tmp_path, monkeypatch):
    monkeypatch.setattr(server, "write_start_options", lambda *_instance, standby: None)
    gateway = etcd.gateway_in(tmp_path)
    with local_postgres("wal_keep_size = 64MB") as first, etcd.running(gateway, tmp_path / "etcd"):
        cluster = Three(first, gateway, tmp_path)
        try:
            yield cluster
        finally:
            cluster.stop(*cluster.running)


def test_a_switchover_goes_to_the_named_node_and_not_to_the_highest_priority(three, monkeypatch):
    # On a busy machine, the named node may need longer than c would wait for it.
    monkeypatch.setattr(conduct, "DEFER_SECONDS", 60)
    three.deploy()
    status = three.ask("b", "status")
    assert nagios.check(status, "redundancy")[0] == nagios.OK
    assert [line[:10] for line in text.status_text(status).splitlines()[:3]] == [
        "b: standby",
        "a: primary",
        "c: standby",
    ]

    three.ask("a", "switchover", target="b")
    three.until_it_leads("b", 'ANY 1 ("a", "c")')
    assert three.ask("b", "status")["switched_over"]


def test_a_failover_passes_over_a_node_with_the_priority_0(three):
    for name, priority in (("b", 0), ("c", 1)):
        three.configs[name] = dataclasses.replace(three.configs[name], priority=priority)
    three.deploy()
    three.servers["a"].sql("INSERT INTO t VALUES (1)")
    three.power_off("a")
    three.until_it_leads("c", '"b"')
    assert three.servers["c"].sql("INSERT INTO t VALUES (2)", "SELECT count(*) FROM t") == "2"

    three.start("a")
    three.until(lambda: three.ask("a", "status")["may_rejoin"], "a waits for its rewind")
    assert (three.ask("a", "status")["role"], three.ask("a", "status")["write"]) == ("out", False)


def test_a_primary_keeps_its_lock_while_systemd_starts_it(three, monkeypatch):
    """Without the lock it would count as started by hand, and not rejoin by itself after it is replaced."""
    agent = three.start("a")

    def take_two_steps(*_instance, standby):
        for _number in range(2):
            three.until(lambda before=agent.stepped_at: agent.stepped_at > before, "a takes a step")

    monkeypatch.setattr(server, "write_start_options", take_two_steps)
    three.ask("a", "init")
    three.until(lambda: three.ask("a", "status")["write"], "a is the primary")
    assert agent.server.instance.lock.exists()


def test_a_standby_that_returns_alone_is_not_promoted(three):
    three.deploy()
    three.power_off("b")
    three.until_it_leads("a", '"c"')
    three.servers["a"].sql("INSERT INTO t VALUES (1)")
    three.power_off("c")
    three.ask("a", "pause")
    three.power_off("a")

    three.start("b")
    three.until(lambda: three.ask("b", "status")["decision"]["reason"] == "no_majority", "b has given a up")
    assert three.servers["b"].sql("SELECT pg_is_in_recovery(), count(*) FROM t") == "t|0"

    three.start("a")
    three.ask("a", "resume")
    three.start("c")
    # Even b may win now, once it has fetched the commit. Then a waits for a rewind.
    three.until(lambda: any(three.ask(name, "status")["write"] for name in ADDRESSES), "a node is promoted")
    (primary,) = (name for name in ADDRESSES if three.ask(name, "status")["write"])
    assert three.servers[primary].sql("INSERT INTO t VALUES (2)", "SELECT count(*) FROM t") == "2"


def test_a_standby_without_its_agent_leaves_the_quorum_so_that_the_other_can_take_over(three):
    three.deploy()
    three.stop("c")
    three.until_it_leads("a", '"b"')
    record = Store(server.settings_of(three.configs["b"])).record
    three.until(lambda: len(record().config.quorums) == 1 and "c" not in record().config.admitted, "b knows that")

    three.servers["a"].sql("INSERT INTO t VALUES (1)")
    three.power_off("a")
    three.until(lambda: three.ask("b", "status")["write"], "b is promoted")

    assert three.servers["b"].sql("SELECT count(*) FROM t", "SHOW synchronous_standby_names").split() == ["1", '"a"']


def test_a_database_that_is_about_to_be_adopted_keeps_running(three):
    three.launch("a")
    started = three.servers["a"].sql("SELECT pg_postmaster_start_time()")

    three.start("a")
    three.until(lambda: three.ask("a", "status")["up_seconds"] > 1.5, "the agent has polled it several times")

    assert three.servers["a"].sql("SELECT pg_postmaster_start_time()") == started


def test_nodes_that_hand_over_to_another_site_elect_no_primary(three, tmp_path, monkeypatch):
    three.deploy()
    monkeypatch.setattr(site_state, "DIRECTORY", tmp_path)
    site_state.write(site_state.SiteState(site_state.Phase.RELEASING))
    three.until(lambda: not any(three.ask(name, "status")["redundant"] for name in ADDRESSES), "no node would stand")
    three.servers["a"].kill()
    three.until(lambda: three.ask("c", "status")["decision"]["reason"] == "no_majority", "c has given a up")
    assert [three.servers[name].sql("SELECT pg_is_in_recovery()") for name in "bc"] == ["t", "t"]


def test_the_primary_of_a_pair_goes_on_in_the_election_without_a_restart(three):
    a, b = three.servers["a"], three.servers["b"]
    three.launch("a")
    conninfo = f"host={ADDRESSES['a']} port={a.port} user=postgres application_name=b"
    (b.data / "standby.signal").touch()
    a.sql(
        "SELECT pg_create_physical_replication_slot('pgha_b')", """ALTER SYSTEM SET synchronous_standby_names = '"b"'"""
    )
    with (b.data / "postgresql.auto.conf").open("a") as conf:
        conf.write(f"primary_conninfo = '{conninfo}'\nprimary_slot_name = 'pgha_b'\n")
    three.launch("b")
    a.sql("SELECT pg_reload_conf()", "INSERT INTO t VALUES (1)")
    sender = "SELECT pid FROM pg_stat_replication WHERE application_name = 'b'"
    before = a.sql(sender)
    for name, role in (("a", Role.PRIMARY), ("b", Role.STANDBY)):
        state, run_directory = (Path(getattr(three.configs[name], f"{kind}_directory")) for kind in ("state", "run"))
        record = StateRecord(7, role, state_files.boot_id(run_directory), sync_required=name == "a")
        state_files.store_record(state / "record.json", record, f"/{name}")

    three.start("a")
    three.start("c")
    three.until(lambda: three.ask("a", "status")["nodes"]["c"]["fresh"], "a hears c")
    # The agent of b may still be that of the pair, and take over.
    assert (three.ask("a", "status")["write"], three.ask("a", "status")["reign"]) == (True, 7)

    three.start("b")
    three.until(lambda: three.ask("c", "join"), "c has joined")
    three.until_it_leads("a", 'ANY 1 ("b", "c")')
    assert a.sql(sender) == before


def test_the_key_from_before_the_cluster_was_a_pair_does_not_stop_its_primary(three):
    three.deploy()
    a, term = three.servers["a"], three.ask("a", "status")["reign"]
    running = "SELECT pg_postmaster_start_time(), (SELECT pid FROM pg_stat_replication WHERE application_name = 'b')"
    before = a.sql(running)
    three.stop(*ADDRESSES)
    for name, role in (("a", Role.PRIMARY), ("b", Role.STANDBY), ("c", Role.STANDBY)):
        state, run_directory = three.configs[name].state_directory, three.configs[name].run_directory
        state_files.forget_election(state, run_directory)
        record = StateRecord(term, role, state_files.boot_id(Path(run_directory)), sync_required=name == "a")
        state_files.store_record(Path(state, "record.json"), record, f"/{name}")

    for name in "ab":
        three.start(name)
        three.until(lambda name=name: three.ask(name, "status")["up_seconds"] > 1, "it has read the key")
    three.start("c")

    three.until(lambda: all(three.ask(name, "status")["redundant"] for name in ADDRESSES), "it is redundant")
    assert (a.sql(running), three.ask("a", "status")["reign"] > term) == (before, True)
