# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients that delay a fast shutdown of a real PostgreSQL: it ends promptly and cleanly, and the standby has all
WAL."""

import contextlib
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg2
import psycopg2.extensions
import psycopg2.extras
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata, shutdown
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.switchover import OldPrimary, senders
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import Lsn, State
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

SETTINGS = ("wal_level = logical", "wal_sender_timeout = 0", "max_prepared_transactions = 2", "archive_mode = on")
BULK = "CREATE TABLE bulk AS SELECT repeat('x', 500) FROM generate_series(1, 20000)"
SOON = 10.0
"""Allows for a busy machine. Without the helper each of these clients delays the shutdown by a minute or forever."""
Client = Callable[[LocalPostgres, contextlib.ExitStack], None]


def wait_for(server: LocalPostgres, condition: str) -> None:
    wait_until(lambda: server.sql(f"SELECT {condition}") == "t", 30, condition)


def logical_client_that_never_confirms(server: LocalPostgres, undo: contextlib.ExitStack) -> None:
    # The gateway has set a wait callback for the entire process.
    psycopg2.extensions.set_wait_callback(None)
    factory = psycopg2.extras.LogicalReplicationConnection
    opened = psycopg2.connect(**server.login, dbname="postgres", connection_factory=factory)
    undo.callback(opened.close)
    cursor = opened.cursor()
    cursor.create_replication_slot("cdc", output_plugin="test_decoding")
    cursor.start_replication("cdc")
    server.sql(BULK)


def frozen_pg_receivewal(server: LocalPostgres, _undo: contextlib.ExitStack) -> None:
    server.must("/bin/mkdir", "received")
    client = server.spawn("pg_receivewal", "-D", "received", "--synchronous")
    wait_for(server, "count(flush_lsn) = 2 FROM pg_stat_replication")
    client.send_signal(signal.SIGSTOP)
    server.sql(BULK)


def frozen_pg_basebackup(server: LocalPostgres, _undo: contextlib.ExitStack) -> None:
    client = server.spawn("pg_basebackup", "-D", "backup", "-c", "fast", "--max-rate=1M")
    wait_for(server, "count(*) = 3 FROM pg_stat_replication")
    client.send_signal(signal.SIGSTOP)


def frozen_copy(server: LocalPostgres, _undo: contextlib.ExitStack) -> None:
    # Nothing reads its output.
    server.spawn("psql", "-c", "COPY (SELECT generate_series(1, 1e9)) TO STDOUT")
    wait_for(server, "count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'ClientWrite'")


def open_and_prepared_transactions(server: LocalPostgres, _undo: contextlib.ExitStack) -> None:
    server.sql("BEGIN", "CREATE TABLE held ()", "PREPARE TRANSACTION 'held'")
    server.spawn("psql", "-c", "BEGIN; CREATE TABLE held ()")
    wait_for(server, "count(*) = 1 FROM pg_locks WHERE NOT granted")


def hanging_archive_command(server: LocalPostgres, _undo: contextlib.ExitStack) -> None:
    server.sql("ALTER SYSTEM SET archive_command = 'trap \"\" TERM; sleep 600'", "SELECT pg_reload_conf()", BULK)


@pytest.fixture(name="pair")
def _pair() -> Iterator[tuple[LocalPostgres, LocalPostgres]]:
    with local_postgres(*SETTINGS, "archive_command = 'true'", "wal_keep_size = 1GB") as primary:
        standby = primary.standby()
        wait_for(primary, "count(flush_lsn) = 1 FROM pg_stat_replication")
        yield primary, standby


def helper(server: LocalPostgres, *more: str) -> list[str]:
    """Return the command that runs the helper through its launcher, as on the nodes."""
    program = server.install_shutdown_program()
    with contextlib.closing(Session(**server.login)) as session:
        spared, first = senders(session, "n2")
    pids = ["--spare", *map(str, spared), "--first", *map(str, first)]
    return ["/usr/bin/python3", "-IS", program, str(server.data), *pids, *more]


def test_the_command_of_pgha_agent_runs_the_helper() -> None:
    done = subprocess.run([*shutdown.command(), "--help"], capture_output=True, text=True, check=True, cwd="/")
    assert "--archive-rest" in done.stdout


def logs(server: LocalPostgres) -> str:
    return "".join(path.read_text() for path in server.directory.glob("*.log"))


def must_be_complete(primary: LocalPostgres, standby: LocalPostgres) -> None:
    control = pgdata.control(primary.data, primary.bin)
    assert control is not None
    assert control.state is State.PRIMARY_STOPPED
    assert Lsn.parse(standby.sql("SELECT pg_last_wal_receive_lsn()")) > control.checkpoint_lsn, logs(primary)


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    "client",
    [
        logical_client_that_never_confirms,
        frozen_pg_receivewal,
        frozen_pg_basebackup,
        frozen_copy,
        open_and_prepared_transactions,
        hanging_archive_command,
    ],
)
def test_no_client_delays_the_shutdown(pair: tuple[LocalPostgres, LocalPostgres], client: Client) -> None:
    primary, standby = pair
    with contextlib.ExitStack() as undo:
        client(primary, undo)
        call = helper(primary, "--archiver-seconds=1", f"--seconds={SOON}")
        primary.must("pg_ctl", "stop", "-D", primary.data, "-m", "fast", "-W")
        primary.must(*call)
        assert pgdata.postmaster_pid(primary.data) is None
    must_be_complete(primary, standby)


def test_a_new_connection_without_a_startup_packet_does_not_delay_it(pair: tuple[LocalPostgres, LocalPostgres]) -> None:
    primary, standby = pair
    with contextlib.ExitStack() as undo, socket.socket(socket.AF_UNIX) as silent:
        logical_client_that_never_confirms(primary, undo)
        call = helper(primary, f"--seconds={SOON}")
        primary.must("pg_ctl", "stop", "-D", primary.data, "-m", "fast", "-W")
        wait_until(lambda: "stopping" in (primary.data / "postmaster.pid").read_text(), 10, "it is stopping")
        silent.connect(f"{primary.directory}/.s.PGSQL.{primary.port}")
        primary.must(*call)
        assert pgdata.postmaster_pid(primary.data) is None
    must_be_complete(primary, standby)


def test_a_pacemaker_switchover_terminates_such_clients_itself(pair: tuple[LocalPostgres, LocalPostgres]) -> None:
    primary, standby = pair
    with contextlib.ExitStack() as undo:
        logical_client_that_never_confirms(primary, undo)
        local, peer = (undo.enter_context(contextlib.closing(Session(**one.login))) for one in pair)
        old_primary = OldPrimary(local, peer, "n2", "async", primary.data)
        old_primary.stop()
        wait_until(old_primary.has_stopped, SOON, "PostgreSQL has stopped")
    must_be_complete(primary, standby)


def test_a_standby_that_is_slow_is_waited_for(pair: tuple[LocalPostgres, LocalPostgres]) -> None:
    primary, standby = pair
    receiver = standby.sql("SELECT pid FROM pg_stat_wal_receiver")
    call = helper(primary, "--archiver-seconds=0", f"--seconds={3 * shutdown.GRACE_SECONDS}")
    primary.must("/bin/sh", "-c", f"kill -STOP {receiver}")
    primary.must("pg_ctl", "stop", "-D", primary.data, "-m", "fast", "-W")
    primary.must(*call)
    assert pgdata.postmaster_pid(primary.data) is not None
    primary.must("/bin/sh", "-c", f"kill -CONT {receiver}")
    wait_until(lambda: pgdata.postmaster_pid(primary.data) is None, SOON, "PostgreSQL has stopped")
    must_be_complete(primary, standby)


def test_a_server_that_is_not_shutting_down_is_left_alone(pair: tuple[LocalPostgres, LocalPostgres]) -> None:
    primary, _standby = pair
    with contextlib.ExitStack() as undo:
        logical_client_that_never_confirms(primary, undo)
        primary.must(*helper(primary, "--archiver-seconds=0", "--begins-within=1"))
        assert primary.sql("SELECT count(*) FROM pg_stat_replication") == "2"


def test_a_slow_archive_gets_its_last_files_after_the_shutdown() -> None:
    with local_postgres(*SETTINGS, "archive_command = 'sleep 3 && cp %p ../archive/%f'") as primary:
        primary.must("/bin/mkdir", "archive")
        last = primary.sql("CREATE TABLE one ()", "SELECT pg_walfile_name(pg_current_wal_lsn())")
        archived = Path(primary.directory, "archive", last)
        supervisor = primary.spawn(*helper(primary, "--archiver-seconds=1", "--archive-rest", "--begins-within=30"))
        wait_until(lambda: " S " in Path(f"/proc/{supervisor.pid}/stat").read_text(), 10, "it waits for the shutdown")
        began = time.monotonic()
        primary.stop()
        assert not archived.exists(), f"the shutdown waited for the archive, {time.monotonic() - began:.1f} s"
        assert supervisor.communicate(timeout=60) == ("", "")
        assert archived.read_bytes() == (primary.data / "pg_wal" / last).read_bytes()
        assert not list(primary.data.glob("pg_wal/archive_status/*.ready"))
