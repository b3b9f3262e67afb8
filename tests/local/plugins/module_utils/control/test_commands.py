# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha why and pgha switchover between two nodes, with the shipped code, PostgreSQL and PgBouncer."""

import contextlib
import json
import os
import signal
import socket
import socketserver
import subprocess
import sys
import threading
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy import releases
from ansible_collections.pgha.cluster.tests.support.local import control_node
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

NODES = {"primary": ["127.0.0.2"], "n2": ["127.0.0.3"]}
EXPECTED = {"cluster": "demo", "stack": "vote", "mode": "sync", "virtual": {}, "vote": "", "fenced": list(NODES)}


class Pair:
    def __init__(self, primary, stack):
        self.primary, self.standby, self.directory = primary, primary.standby(), primary.directory
        self.port, self.listeners = 0, {}
        for server in (primary, self.standby):
            self.listen(server.name, stack)
            self.configure(server)
        (self.directory / "users").write_text('"postgres" ""\n')
        (self.directory / "pool.ini").write_text(
            f"[databases]\npostgres = host={self.directory}\n[pgbouncer]\nunix_socket_dir = {self.directory}\n"
            "auth_type = trust\nauth_file = users\nadmin_users = postgres\npool_mode = transaction\n"
        )
        stack.callback(stack.enter_context(primary.spawn("/usr/sbin/pgbouncer", "-q", "pool.ini")).kill)
        wait_until((self.directory / ".s.PGSQL.6432").exists, 30, "PgBouncer listens")
        wait_until(lambda: primary.sql("SELECT sync_state FROM pg_stat_replication") == "sync", 30, "n2 streams")

    def argv(self, node, *words):
        return [sys.executable, control_node.__file__, str(self.directory), node, *words]

    def listen(self, name, stack):
        """Start a process for each connection, as systemd does."""
        listener = socketserver.ThreadingTCPServer(
            (NODES[name][0], self.port),
            lambda opened, *_rest: subprocess.run(self.argv(name), stdin=opened, check=False),
        )
        self.port, self.listeners[name] = listener.server_address[1], stack.enter_context(listener)
        threading.Thread(target=listener.serve_forever, args=(0.05,)).start()
        stack.callback(listener.shutdown)

    def configure(self, server, key="key"):
        name, place = server.name, {"data_directory": str(server.data), "bin_directory": str(server.bin)}
        place |= {"socket_directory": str(self.directory), "port": server.port, "owner": "postgres"}
        facts = dict.fromkeys(("unit", "drbd", "shared_disk", "fence_devices"))
        settings = {"name": name, "key": key, "port": self.port, "nodes": NODES, "vips": {}}
        settings["facts"] = {**facts, "name": name, "manager": "agent", "postgres": place}
        settings["expected"] = {**EXPECTED, "accept_split_brain": False}
        settings["poolers"] = [{"host": str(self.directory), "user": "postgres", "password": "x"}]
        (self.directory / f"{name}.control").write_text(json.dumps(settings))
        (self.directory / f"{name}.node").write_text(json.dumps({"cluster": "demo", "name": name, "stack": "vote"}))

    def start(self, words, node="n2", stdin=subprocess.DEVNULL):
        argv = self.argv(node, *words.split())
        return subprocess.Popen(argv, stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def pgha(self, words, status, **options):
        with self.start(words, **options) as process:
            output = process.communicate(timeout=90)[0]
        assert process.returncode == status, output
        return output

    def paused(self):
        """PgBouncer 1.18 shows a global pause only by refusing a second one."""
        with self.primary.spawn("psql", "-Xp6432", "-vON_ERROR_STOP=1", "-cPAUSE", "-cRESUME", "pgbouncer") as psql:
            return "already" in psql.communicate(timeout=30)[1]

    def promoted(self):
        return self.standby.sql("SELECT pg_is_in_recovery()") == "f"


@pytest.fixture(name="code", scope="module")
def _code(tmp_path_factory):
    installed = releases.Releases(tmp_path_factory.mktemp("code"))
    installed.install(releases.read_sources(Path(releases.__file__).parents[2]))
    return installed.root


@pytest.fixture(name="pair")
def _pair(code):
    with local_postgres("synchronous_standby_names = n2") as primary, contextlib.ExitStack() as stack:
        (primary.directory / "code").symlink_to(code)
        yield Pair(primary, stack)


def line_with(process, text):
    return next(line for line in process.stdout if text in line)


def test_refusals_and_their_explanation(pair):
    assert "add --yes" in pair.pgha("switchover", 1)
    assert "already the primary" in pair.pgha("switchover primary -y", 0)
    assert "There is no node n9" in pair.pgha("switchover n9 -y", 1)
    assert "does not know not_streaming" in pair.pgha("switchover -y --accept not_streaming", 1)
    pair.primary.sql("SELECT pg_create_physical_replication_slot('mine')")
    assert "--accept slot_left_behind" in pair.pgha("switchover -y", 1)
    assert "n2 takes over" in pair.pgha("switchover --check --accept slot_left_behind,backup_running", 0)
    (pair.directory / "primary.paused").touch()
    assert "in maintenance mode" in pair.pgha("switchover -y --accept slot_left_behind", 1)
    why = pair.pgha("why", 0)
    assert "why: it has every acknowledged commit" in why and "pgha resume" in why and "pgha-observer" in why
    assert not pair.promoted()


def test_a_node_without_the_key_or_without_an_answer_is_unknown(pair):
    pair.configure(pair.primary, key="other")
    assert "another key" in pair.pgha("switchover -y", 1)
    pair.listeners["primary"].shutdown()
    pair.listeners["primary"].socket.shutdown(socket.SHUT_RDWR)
    assert "unreachable on TCP port" in pair.pgha("switchover -y", 1)
    why = json.loads(pair.pgha("why --json", 0))
    assert (why["role"], list(why["unreachable"]), pair.promoted()) == ("standby", ["primary"], False)


def test_it_checks_again_after_the_confirmation(pair):
    keyboard, terminal = os.openpty()
    os.write(keyboard, b"\n")
    assert "not confirmed" in pair.pgha("switchover", 1, stdin=terminal)
    with pair.start("switchover", stdin=terminal) as process:
        line_with(process, "[y/N]")
        pair.primary.sql("SELECT pg_create_physical_replication_slot('mine')")
        os.write(keyboard, b"y\n")
        assert "refused" in process.stdout.read()
    os.write(keyboard, b"y\n")
    assert "n2 is the primary" in pair.pgha("switchover --accept slot_left_behind", 0, stdin=terminal)
    assert pair.promoted() and not pair.paused()
    os.close(keyboard)
    os.close(terminal)


def test_it_outlives_its_session_and_excludes_a_second_one(pair):
    (pair.directory / "hold").touch()
    with pair.start("switchover -y", "primary") as process:
        line_with(process, "paused by")
        process.kill()
    assert "Another operation" in pair.pgha("switchover -y", 1) and pair.paused()
    (pair.directory / "hold").unlink()
    wait_until(lambda: pair.promoted() and not pair.paused(), 30, "it has completed")


@pytest.mark.slow_variants
@pytest.mark.parametrize("node", NODES)
def test_the_target_resumes_pgbouncer_if_the_primarys_side_dies(pair, node):
    (pair.directory / "hold").touch()
    with pair.start("switchover -y", node) as process:
        side = int(line_with(process, "paused by").split()[-1])
        assert pair.paused()
        os.kill(side, signal.SIGKILL)
        assert "does not answer" in process.stdout.read()
    wait_until(lambda: not pair.paused(), 30, "PgBouncer is resumed")
