# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rehearsal on a real pair of servers with TLS, against the table of changes."""

import os
import shutil
import socket
import subprocess
from dataclasses import dataclass, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.common.system import hardware
from ansible_collections.pgha.cluster.plugins.module_utils.node import repairs
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.rehearsal import databases, logins, start
from ansible_collections.pgha.cluster.plugins.module_utils.node.rehearsal.run import LOW_LIMITS, Rehearsal
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import server_log
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local import limits
from ansible_collections.pgha.cluster.tests.support.failures.changes import HARMLESS, NAMED, PRELUDE
from ansible_collections.pgha.cluster.tests.support.fakes import node_states
from ansible_collections.pgha.cluster.tests.support.local.certificates import issue
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

ROLES = [
    {"name": "pgha_replication", "job": "replication", "password": "secret", "attributes": ["LOGIN", "REPLICATION"]},
    {"name": "pgha_rewind", "job": "rewind", "password": "secret", "attributes": ["LOGIN"]},
]
HBA = """local all postgres peer
local replication postgres peer
hostssl replication pgha_replication 127.0.0.0/8 scram-sha-256
hostssl postgres pgha_rewind 127.0.0.0/8 scram-sha-256
"""
ADDRESSES = {"n1": "127.0.0.1", "n2": "127.0.0.2"}


@dataclass
class Node:
    server: LocalPostgres
    config: NodeConfig

    def shell(self, script):
        server = self.server
        places = {"DATA": server.data, "CONF": server.data, "PGPASS": self.config.instance.password_file}
        environment = {**os.environ, **places, "PGHOST": server.directory, "PGPORT": str(server.port)}
        subprocess.run(["sh", "-c", PRELUDE + script], env=environment, check=True)

    def obstacles(self):
        rehearsal = Rehearsal(self.config)
        try:
            return rehearsal.run()
        finally:
            rehearsal.close()

    def restarts(self):
        server = self.server
        with server.spawn("pg_ctl", "restart", "-D", server.data, "-l", self.log) as process:
            process.communicate()
        # Since 17, pg_ctl also succeeds if a standby exits at once.
        return process.returncode == 0 and (server.data / "postmaster.pid").exists()

    @property
    def log(self):
        return self.server.directory / f"{self.server.name}.log"


def write(path, text):
    path.write_text(text)
    path.chmod(0o600)
    shutil.chown(path, "postgres")


def configure(server, name, authority):
    """Both use one port, on an address each."""
    data, issued = server.data, issue(name, authority, (ADDRESSES[name],))
    (data / "conf.d").mkdir(exist_ok=True)
    files = {"ssl_ca_file": "pgha-ca.crt", "ssl_cert_file": "pgha-server.crt", "ssl_key_file": "pgha-server.key"}
    settings = {setting: data / file for setting, file in files.items()}
    settings |= {
        "ssl": "on",
        "listen_addresses": ADDRESSES[name],
        "port": server.port,
        "unix_socket_directories": server.directory,
    }
    write(data / "conf.d/50-pgha.conf", "".join(f"{key} = '{value}'\n" for key, value in settings.items()))
    for file, text in zip(files.values(), (authority.pem, issued.pem, issued.key_pem()), strict=True):
        write(data / file, text)
    write(data / "pg_hba.conf", HBA)
    write(data / "postgresql.conf", "fsync = off\nshared_buffers = 16MB\ninclude_dir 'conf.d'\n")
    write(data / "pgpass", "*:*:*:*:secret\n")
    standby = {"bin_directory": str(server.bin), "user": "pgha_replication", "catalog_user": "pgha_rewind"}
    standby |= {"port": server.port, "sslrootcert": str(data / "pgha-ca.crt")}
    log = server.directory / f"{server.name}.log"
    instance = replace(server.instance, password_file=str(data / "pgpass"), log_file=str(log))
    config = NodeConfig("local", name, "", instance=instance, peers=ADDRESSES, standby=standby)
    server.must("pg_ctl", "start", "-D", data, "-l", log)
    return Node(server, config)


def deploy_roles(server):
    place = {"socket_directory": str(server.directory), "port": server.port}
    return run_call("postgres.contents.objects.create", {"instance": place, "roles": ROLES})["changed"]


@pytest.fixture
def pair():
    with local_postgres() as first, socket.socket() as reserved:
        reserved.bind(("127.0.0.3", 0))
        first.stop()
        first.must("/bin/mkdir", "second")
        second = replace(first, directory=first.directory / "second")
        authority, port = issue("authority"), reserved.getsockname()[1]
        primary = configure(replace(first, port=port), "n1", authority)
        deploy_roles(primary.server)
        primary.server.must("pg_basebackup", "-D", second.data, "-c", "fast", "--no-sync")
        write(second.data / "standby.signal", "")
        upstream = f"host=127.0.0.1 port={port} user=pgha_replication password=secret application_name=n2"
        write(second.data / "postgresql.auto.conf", f"primary_conninfo = '{upstream}'\n")
        nodes = {"primary": primary, "standby": configure(replace(second, port=port), "n2", authority)}
        replayed(nodes)
        yield nodes


def replayed(pair):
    query = "SELECT state = 'streaming' AND replay_lsn = pg_current_wal_lsn() FROM pg_stat_replication"
    wait_until(lambda: pair["primary"].server.sql(query) == "t", 30, "the standby has replayed everything")


def make(pair, change):
    for role, node in pair.items():
        if change.on in (role, "both"):
            node.shell(change.script)
    replayed(pair)


def test_a_sound_pair_has_no_obstacle_and_the_rehearsal_leaves_no_trace(pair):
    before = [(node.log.read_text(), sorted(node.server.data.iterdir())) for node in pair.values()]
    assert [node.obstacles() for node in pair.values()] == [[], []]
    assert [(node.log.read_text(), sorted(node.server.data.iterdir())) for node in pair.values()] == before
    assert not deploy_roles(pair["primary"].server)
    pair["standby"].server.stop()
    assert [node.obstacles() for node in pair.values()] == [[], []]


def test_a_node_without_a_stream_notices_that_it_has_missed_a_rotation(pair):
    primary, standby = pair.values()
    primary.server.sql("ALTER ROLE pgha_replication PASSWORD 'new'")
    assert standby.restarts()
    running = standby.obstacles()
    standby.server.stop()
    assert [(one["operation"], one["fix"]) for one in running] == [("rejoin", "")] and standby.obstacles() == running
    primary.server.stop()
    assert standby.obstacles() == []


def test_hardening_takes_nothing_away_that_the_roles_need(pair):
    for change in HARMLESS.values():
        if not change.needs:
            make(pair, change)
    assert [node.obstacles() for node in pair.values()] == [[], []]
    assert all(node.restarts() for node in pair.values())
    replayed(pair)


@pytest.mark.slow_variants
@pytest.mark.parametrize("name", [name for name, change in NAMED.items() if not change.needs])
def test_a_change_is_named_and_the_advice_ends_it(pair, name):
    change = NAMED[name]
    if "huge" in name and hardware.huge_page_bytes():
        pytest.skip("NOT RUN: this machine has huge pages")
    node = pair[change.on]
    make(pair, change)
    found = [one for one in node.obstacles() if change.named in one["cause"]]
    assert found, node.obstacles()
    if fix := found[0]["fix"]:
        if not found[0]["setting"]:
            assert not node.restarts(), "the obstacle is real"
        node.shell(fix.removeprefix(f"on {node.config.name}: "))
    elif change.script.startswith("sql"):
        assert deploy_roles(node.server)
    else:
        assert change.batch, "only a journey can run a deploy"
        return
    assert node.obstacles() == []
    assert node.restarts()


def test_logins_are_not_repeated_while_the_server_would_log_them(pair):
    make(pair, HARMLESS["connections logged"])
    rehearsal, primary = Rehearsal(pair["standby"].config), pair["primary"]
    wait_until(lambda: primary.server.sql("SHOW log_disconnections") == "on", 30, "it has reloaded")
    assert rehearsal.run() == rehearsal.run() == rehearsal.run() == []
    assert (
        primary.log.read_text().count(f"user=pgha_rewind database=postgres application_name={logins.APPLICATION}") == 1
    )
    make(pair, NAMED["a password rotated by hand (Patroni 1611)"])
    assert "pgha_rewind cannot log in on n1" in rehearsal.run()[0]["cause"]
    rehearsal.close()


def test_what_cannot_be_tried_is_an_obstacle_and_so_is_a_closed_port_beside_an_open_stream(pair):
    node = pair["standby"]
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(start, "SCRATCH", "/nonexistent")
        assert "did not finish" in node.obstacles()[0]["cause"]
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        node.config = replace(node.config, standby=node.config.standby | {"port": closed.getsockname()[1]})
        assert "let the firewall pass" in node.obstacles()[0]["fix"]


def test_each_database_is_opened_and_a_locked_one_is_no_obstacle(pair, monkeypatch):
    primary, standby = pair.values()
    primary.server.sql("CREATE DATABASE one", "CREATE DATABASE two")
    oid = primary.server.sql("SELECT oid FROM pg_database WHERE datname = 'two'")
    replayed(pair)
    (standby.server.data / "base" / oid / "PG_VERSION").chmod(0)
    assert [one["cause"].partition(":")[0] for one in standby.obstacles()] == ["the database two cannot be opened"]

    # Without any time, one of each locale is still opened.
    monkeypatch.setattr(databases, "ROUND_SECONDS", 0)
    rehearsal = Rehearsal(primary.config)
    assert rehearsal.run() == []
    primary.server.sql("CREATE DATABASE abroad", "UPDATE pg_database SET datcollate = 'xx_YY' WHERE datname = 'abroad'")
    [found] = rehearsal.run()
    rehearsal.close()
    assert "abroad cannot be opened" in found["cause"] and "/usr/lib/locale" in found["fix"]

    monkeypatch.setattr(databases, "OPEN_SECONDS", 0.2)
    with Session(**logins.local_parameters(primary.config)) as session:
        session.ask("BEGIN; ALTER DATABASE abroad RENAME TO locked")
        assert primary.obstacles() == []


def test_a_standby_starts_with_the_limits_of_its_wal(pair):
    primary, standby = pair.values()
    primary.shell('alter "max_connections = 150"')
    assert primary.restarts()
    wait_until(lambda: any(LOW_LIMITS in one["cause"] for one in standby.obstacles()), 30, "the pause is named")
    assert not standby.restarts()
    assert "recovery aborted" in server_log.causes(server_log.tail(standby.log))["start"]
    server = standby.server
    assert limits.lacking(server.instance, run) == {"max_connections": "150"}
    server.must("pg_ctl", "start", "-D", server.data, "-l", standby.log, "-o", "-c max_connections=150")
    replayed(pair)
    assert "start" not in server_log.causes(server_log.tail(standby.log))


def test_the_log_explains_a_broken_stream_without_the_text_of_a_query(pair):
    primary, standby = pair.values()
    with standby.server.spawn("psql", "-c", "SELECT 'PANIC:  mine',\n'PANIC:  mine', 1/0") as process:
        process.communicate()
    make(pair, NAMED["the replication role expires"])
    primary.server.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_replication")

    def causes():
        return server_log.causes(server_log.tail(standby.log))

    wait_until(lambda: "password authentication failed" in causes().get("streaming", ""), 30, "it has tried again")
    assert "mine" not in str(causes())
    primary.shell("alter \"synchronous_standby_names = 'n2'\"")
    assert deploy_roles(primary.server)
    wait_until(lambda: "streaming" not in causes(), 30, "it streams again")


def test_replication_settings_are_put_right_unless_the_cluster_is_paused(pair, tmp_path):
    primary, standby = pair.values()
    primary.shell(HARMLESS["any standby made synchronous"].script + "; alter \"work_mem = '5MB'\"")
    assert list(repairs.repair(primary.config, node_states.with_manager(node_states.PRIMARY, paused=True))) == []
    assert "synchronous_standby_names had been changed" in next(repairs.repair(primary.config, node_states.PRIMARY))
    wait_until(lambda: primary.server.sql("SHOW synchronous_standby_names", "SHOW work_mem") == "5MB", 30, "it is")

    upstream, settings = standby.server.sql("SHOW primary_conninfo"), tmp_path / "agent.json"
    standby.shell(HARMLESS["the standby's upstream emptied"].script)
    arguments = replace(standby.config, agent=True), node_states.STANDBY, settings
    # In an election, a standby that has voted has no upstream on purpose.
    settings.write_text(f'{{"conninfo": "{upstream}", "slot": "", "nodes": {{}}}}')
    assert list(repairs.repair(*arguments)) == []
    settings.write_text(f'{{"conninfo": "{upstream}", "slot": ""}}')
    assert [len(list(repairs.repair(*arguments))) for _time in range(2)] == [1, 0]
    wait_until(lambda: standby.server.sql("SHOW primary_conninfo") == upstream, 30, "it has reloaded")
