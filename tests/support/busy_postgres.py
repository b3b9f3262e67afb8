# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Local PostgreSQL servers under a write load. Their WAL segments have 1 MB, so that many pass in a second."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.postgres import standby

from .lab import wait_until
from .local_postgres import OWNER, LocalPostgres, local_postgres

SEGMENT = 2**20
SETTINGS = ("wal_keep_size = 0", "min_wal_size = 4MB", "wal_retrieve_retry_interval = 100ms", "autovacuum = off")
WRITE = "INSERT INTO ledger DEFAULT VALUES; SELECT pg_logical_emit_message(true, 'load', repeat('x', 100000));"


@contextlib.contextmanager
def small_segments(*settings: str) -> Iterator[LocalPostgres]:
    """Run a primary that keeps no more WAL than it must, with the table that :func:`load` writes to."""
    with local_postgres() as server:
        server.stop()
        server.must("pg_resetwal", "--wal-segsize=1", server.data)
        server.start(*SETTINGS, *settings)
        server.sql("CREATE TABLE ledger (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY)")
        yield server


@contextlib.contextmanager
def load(server: LocalPostgres) -> Iterator[None]:
    """Write about 10 MB of WAL a second."""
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
    server.sql(
        *["INSERT INTO ledger DEFAULT VALUES", "SELECT pg_switch_wal()"] * segments, *["CHECKPOINT"] * checkpoint
    )


def wait_for_replay(primary: LocalPostgres, replica: LocalPostgres) -> None:
    """Wait until a standby has replayed what the primary has written by now."""
    replayed = f"SELECT pg_last_wal_replay_lsn() - '0/0' >= {position(primary)}"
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


def stream(node: LocalPostgres, primary: LocalPostgres) -> None:
    """Start a node as a standby, and wait until it has caught up."""
    (node.data / "postgresql.auto.conf").write_text("")
    conninfo = f"host={primary.directory} port={primary.port} application_name={node.name}"
    node.start(f"primary_conninfo = '{conninfo}'", f"primary_slot_name = 'pgha_{node.name}'")
    wait_for_replay(primary, node)


def assert_equal(primary: LocalPostgres, replica: LocalPostgres) -> None:
    """Assert that both servers have the same rows. The load must have ended."""
    clients = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'pgbench'"
    wait_until(lambda: primary.sql(clients) == "0", 30, "the load has ended")
    primary.sql("INSERT INTO ledger DEFAULT VALUES")
    wait_for_replay(primary, replica)
    rows = "SELECT count(*), sum(id) FROM ledger"
    assert replica.sql(rows) == primary.sql(rows)
