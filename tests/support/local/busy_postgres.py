# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Local PostgreSQL servers under a write load. Their WAL segments have 1 MB, so that many pass in a second."""

import contextlib
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import standby

from ..servers.lab import wait_until
from .postgres import OWNER, LocalPostgres, local_postgres

SEGMENT = 2**20
SETTINGS = (
    "wal_keep_size = 0",
    "min_wal_size = 4MB",
    "max_wal_size = 1GB",
    "wal_retrieve_retry_interval = 100ms",
    "autovacuum = off",
)
WRITE = """INSERT INTO ledger DEFAULT VALUES;
SELECT count(pg_logical_emit_message(true, 'load', repeat('x', 1000))) FROM generate_series(1, 50);
"""

# Now, because the owner of the data may not be able to read the Python environment.
gateway.load_driver()


@contextlib.contextmanager
def small_segments(*settings: str) -> Iterator[LocalPostgres]:
    """Run a primary that keeps no more WAL than it must, with the table that :func:`load` writes to."""
    with local_postgres(*SETTINGS, *settings, segment_megabytes=1) as server:
        server.sql("CREATE TABLE ledger (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY)")
        yield server


@contextlib.contextmanager
def load(server: LocalPostgres) -> Iterator[None]:
    """Write about 5 MB of WAL a second."""
    script = server.directory / "load.sql"
    script.write_text(WRITE)
    script.chmod(0o644)
    with server.spawn("pgbench", "--no-vacuum", "--time=600", "--rate=100", "--file", script) as writer:
        try:
            before = position(server)
            wait_until(lambda: position(server) > before + SEGMENT, 30, "the load runs")
            yield
        finally:
            writer.kill()


def position(server: LocalPostgres) -> int:
    """Return where a primary's WAL ends."""
    return int(server.sql("SELECT pg_current_wal_lsn() - '0/0'"))


def advance(server: LocalPostgres, segments: int, *, checkpoint: bool = True) -> None:
    """Write into several new segments, and then remove the WAL that nothing retains."""
    insert = "INSERT INTO ledger DEFAULT VALUES"
    server.sql(*[insert, "SELECT pg_switch_wal()"] * segments, insert, *["CHECKPOINT"] * checkpoint)


def wait_for_replay(primary: LocalPostgres, replica: LocalPostgres) -> None:
    """Wait until a standby has replayed what the primary has written by now."""
    replayed = f"SELECT pg_last_wal_replay_lsn() - '0/0' >= {position(primary)}"
    wait_until(lambda: Processes(replica.data).status() == "ready", 60, f"{replica.name} is consistent")
    wait_until(lambda: replica.sql(replayed) == "t", 60, f"{replica.name} has caught up")


def promote(server: LocalPostgres, slot: str = "") -> None:
    """Promote a standby, with a slot for the old primary that is created first."""
    if slot:
        server.sql(f"SELECT pg_create_physical_replication_slot('{slot}', true)")
    server.sql("SELECT pg_promote()")


def arguments(node: LocalPostgres, primary: LocalPostgres, **more: Any) -> dict[str, Any]:
    """Return the arguments of pg_standby that make a node a standby."""
    defaults = {name: option.get("default") for name, option in standby.ARGUMENTS.items()}
    own = {"data_directory": str(node.data), "bin_directory": str(node.bin), "slot": f"pgha_{node.name}"}
    rewind = {"catalog_user": OWNER, "rewind": True, "config_file": None}
    return {**defaults, **own, **primary.login, **rewind, **more}


def work(given: dict[str, Any]) -> dict[str, Any]:
    """Do what pg_standby does with these arguments."""
    return standby.work(given, check_mode=False, log=print)


def follow(node: LocalPostgres, primary: LocalPostgres) -> None:
    """Start a node as a standby, without waiting until it is consistent."""
    (node.data / "postgresql.auto.conf").write_text("")
    conninfo = f"host={primary.directory} port={primary.port} application_name={node.name}"
    with (node.data / "postgresql.conf").open("a") as conf:
        conf.write(f"port = {node.port}\nprimary_conninfo = '{conninfo}'\nprimary_slot_name = 'pgha_{node.name}'\n")
    node.must("pg_ctl", "start", "--no-wait", "-D", node.data, "-l", node.directory / f"{node.name}.log")
    wait_until(lambda: pgdata.postmaster_pid(node.data) and Processes(node.data).status(), 30, "it runs")


def stream(node: LocalPostgres, primary: LocalPostgres) -> None:
    """Start a node as a standby, and wait until it has caught up."""
    follow(node, primary)
    wait_for_replay(primary, node)


def archive_to_repository(primary: LocalPostgres) -> Path:
    """Have a primary archive with pgBackRest as the stanza ``main``; return the configuration file."""
    if not shutil.which("pgbackrest"):
        pytest.skip("NOT RUN: needs the package pgbackrest (tools/prerequisites)")
    place, path = primary.directory, primary.directory / "pgbackrest.conf"
    path.write_text(
        f"[global]\nrepo1-path={place}/repository\nlock-path={place}\nlog-level-file=off\ncompress-type=lz4\n"
        f"start-fast=y\n[main]\npg1-path={primary.data}\npg1-port={primary.port}\npg1-socket-path={place}\n"
    )
    path.chmod(0o644)
    primary.must("/usr/bin/pgbackrest", f"--config={path}", "--stanza=main", "stanza-create")
    primary.stop()
    push = f"pgbackrest --config={path} --stanza=main --pg1-path=$PWD archive-push %p"
    primary.start("archive_mode = on", f"archive_command = '{push}'")
    return path


def lose_wal(primary: LocalPostgres, slot: str) -> None:
    """Write on until a slot is invalidated, and the primary has removed the WAL that the slot retained."""
    primary.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '2MB'", "SELECT pg_reload_conf()")
    advance(primary, 9, checkpoint=False)
    newest = primary.sql(f"SELECT pg_walfile_name(pg_current_wal_lsn() - {3 * SEGMENT})")

    def removed() -> bool:
        primary.sql("INSERT INTO ledger DEFAULT VALUES", "CHECKPOINT")
        return not any(path.name[8:] < newest[8:] for path in (primary.data / "pg_wal").glob("?" * 24))

    wait_until(removed, 60, "the primary has removed its older WAL")
    assert primary.sql(f"SELECT wal_status FROM pg_replication_slots WHERE slot_name = '{slot}'") == "lost"
    primary.sql("ALTER SYSTEM RESET max_slot_wal_keep_size", "SELECT pg_reload_conf()")


def assert_equal(primary: LocalPostgres, replica: LocalPostgres) -> None:
    """Assert that both servers have the same rows. The load must have ended."""
    clients = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'pgbench'"
    wait_until(lambda: primary.sql(clients) == "0", 30, "the load has ended")
    primary.sql("INSERT INTO ledger DEFAULT VALUES")
    wait_for_replay(primary, replica)
    rows = "SELECT count(*), sum(id) FROM ledger"
    assert replica.sql(rows) == primary.sql(rows)


def damage_page(node: LocalPostgres, file: str, block: int = 1) -> None:
    """Change some bytes of a page on the disk, as a failing one would. The server keeps its cached copy."""
    node.sql("CHECKPOINT")
    with (node.data / file).open("r+b") as opened:
        opened.seek(block * 8192 + 4000)
        opened.write(b"damaged")
