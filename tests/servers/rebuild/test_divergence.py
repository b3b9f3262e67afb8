# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that diverged repeatedly, with a clean shutdown, or too far, and rebuilds that are interrupted."""

import contextlib
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.replication import slot_name
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import (
    data_directory,
    lose_the_primary,
)
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("keepalived_faults"), pytest.mark.usefixtures("healed")]
# Advances the slot beyond the divergence point, as after a failed clone.
PAST_THE_DIVERGENCE = """
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots;
SELECT pg_create_physical_replication_slot('{slot}', true);
SELECT pg_switch_wal();
SELECT pg_logical_emit_message(true, 'test', 'in the next file');
SELECT pg_replication_slot_advance('{slot}', pg_current_wal_flush_lsn());
"""


@contextlib.contextmanager
def little_wal(clients: Cluster) -> Iterator[None]:
    """Make the primary retain WAL only for its slots, and little for those."""
    limits = {"max_slot_wal_keep_size": "64MB", "wal_keep_size": "0"}
    little = "".join(f"ALTER SYSTEM SET {name} = '{value}';\n" for name, value in limits.items())
    usual = "".join(f"ALTER SYSTEM RESET {name};\n" for name in limits)
    clients.must_sql(clients.primary(), f"{little}SELECT pg_reload_conf();")
    try:
        yield
    finally:
        # A clone has copied the settings to the other node.
        for server in clients.servers():
            clients.must_sql(server, f"{usual}SELECT pg_reload_conf();")


@pytest.mark.on("pacemaker_faults", "keepalived_faults")
def test_nodes_are_rewound_repeatedly(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "rewound in turn") as run:
        run.mark_fault()
        # Each node is rewound, promoted and rewound again: across two timeline switches, one of them its own.
        for _time in range(4):
            old = lose_the_primary(clients)
            done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
            assert done.decision == "(rewind)", done.output[-3000:]
            clients.wait_healthy()


def test_the_remains_of_an_interrupted_rewind_are_moved_aside(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "rewind interrupted") as run:
        run.mark_fault()
        old = lose_the_primary(clients)
        data = data_directory(old)
        # The state after a power cut in pg_rewind: the marker file exists, and one file is already overwritten.
        old.must(f"""echo '{{"inode": '$(stat -c %i {data})'}}' >{data}.pgha-rewind.json && : >{data}/global/1262""")
        # Without a target it rebuilds every node that needs it, which is this one.
        done = clients.playbooks.must("rebuild_standby")
        assert "clone: pg_rewind was interrupted" in done.output, done.output[-3000:]
        clients.wait_healthy()


def test_a_node_without_the_wal_of_the_divergence_point_is_cloned(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "WAL of the divergence point missing") as run:
        run.mark_fault()
        old = lose_the_primary(clients)
        old.must(f"rm {data_directory(old)}/pg_wal/0*[0-9A-F]")
        done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
        assert "it cannot be rewound: its WAL before" in done.output, done.output[-3000:]
        clients.wait_healthy()


def test_a_rewind_falls_back_to_a_clone_if_the_primary_removes_needed_wal(
    clients: Cluster, fault_log: FaultLog
) -> None:
    """Otherwise the node would replay its own WAL past the divergence point and wait forever for the primary's."""
    with fault_log.run(clients, "WAL of the divergence point removed") as run:
        run.mark_fault()
        old = lose_the_primary(clients)
        primary = clients.other(old)
        # The checkpoint after the promotion is spread out and would remove the WAL too early.
        clients.must_sql(primary, "CHECKPOINT", timeout=60)
        with little_wal(clients):
            # The WAL stays until the next checkpoint, which is the one that the rewind requests.
            clients.must_sql(primary, PAST_THE_DIVERGENCE.format(slot=slot_name(old.name)))
            done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
            assert "a rewind failed (After pg_rewind the WAL from" in done.output, done.output[-3000:]
            assert done.decision == "(clone)"
            clients.wait_healthy()


def test_a_diverged_node_that_shut_down_cleanly_is_rewound(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "diverged, clean shutdown") as run:
        run.mark_fault()
        old = lose_the_primary(clients)
        # As after an operator starts it by hand: recovered, written to, and shut down cleanly.
        tools, data = old.must("ls -d /usr/lib/postgresql/*/bin").strip(), data_directory(old)
        config = data.replace("/var/lib", "/etc", 1)
        options = f"-c config_file={config}/postgresql.conf -c synchronous_standby_names="
        alone = f"pgha-start-permit run runuser -u postgres -- {tools}/postgres --single -D {data} {options} postgres"
        old.must(f"cd /; echo 'CREATE TABLE diverged AS SELECT 1' | {alone}", timeout=60)
        assert old.must(f"LC_ALL=C {tools}/pg_controldata {data} | grep 'cluster state'").endswith(" shut down")
        # Before PostgreSQL 16, pg_rewind sees the new timeline only after a checkpoint, and check mode requests none.
        clients.must_sql(clients.other(old), "CHECKPOINT", timeout=60)
        announced = clients.playbooks.must("rebuild_standby", "--check", pgha_target=old.name)
        assert " MB to copy" in announced.output, announced.output[-3000:]
        done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
        assert done.decision == "(rewind)", done.output[-3000:]
        clients.wait_healthy()
        assert clients.must_sql(old, "SELECT to_regclass('diverged') IS NULL") == "t"


def test_a_clone_interrupted_by_a_power_cut_is_not_used_and_is_cleaned_up(
    clients: Cluster, fault_log: FaultLog
) -> None:
    with fault_log.run(clients, "power cut in a clone") as run:
        run.mark_fault()
        old = lose_the_primary(clients)
        half = f"{data_directory(old)}.pgha-clone"
        # Freeze pg_basebackup as soon as it has copied something.
        halt = f"until [ -e {half}/base ]; do :; done; pkill -STOP -x pg_basebackup"
        slowly = {"pgha_rebuild": "clone", "pgha_clone_max_rate": "1024"}
        with clients.playbooks.running("rebuild_standby", pgha_target=old.name, **slowly):
            old.must(halt, timeout=120)
            assert "--max-rate=1024k" in old.must("ps -C pg_basebackup -o args")
            with faults.power_cut(old):
                pass
        wait_until(lambda: f"pgha_target={old.name}" in clients.first_steps(), 120, "advice")
        assert clients.roles()[old.name] == "", "PostgreSQL runs on a partial clone"
        old.must(f"ls {half}/base")
        done = clients.playbooks.must("rebuild_standby", pgha_target=old.name)
        assert done.decision == "(rewind)", done.output[-3000:]
        clients.wait_healthy()
        assert old.must(f"ls -d {half} 2>/dev/null || true") == "", "the partial clone still uses disk space"


def test_a_clone_catches_up_however_much_is_written_during_its_verification(
    clients: Cluster, fault_log: FaultLog
) -> None:
    """Frozen, the verification of a small clone takes as long as that of a large one."""
    with (
        fault_log.run(clients, "long check of a clone") as run,
        ThreadPoolExecutor() as pool,
        contextlib.ExitStack() as undo,
    ):
        run.mark_fault()
        old = lose_the_primary(clients)
        primary = clients.other(old)

        def write_a_file() -> None:
            written = clients.must_sql(primary, "SELECT pg_switch_wal()")
            has_it = f"SELECT bool_or(restart_lsn >= '{written}') FROM pg_replication_slots"
            wait_until(lambda: clients.sql(primary, has_it) == "t", 30, f"{old.name} has the WAL up to {written}")
            clients.must_sql(primary, "CHECKPOINT", timeout=60)

        undo.enter_context(little_wal(clients))
        undo.callback(old.ssh, "pkill -CONT -x pg_verifybackup")
        done = pool.submit(clients.playbooks.must, "rebuild_standby", pgha_target=old.name, pgha_rebuild="clone")
        old.must("until pkill -STOP -x pg_verifybackup; do :; done", timeout=300)
        for _file in range(8):
            write_a_file()
        old.must("pkill -CONT -x pg_verifybackup")
        assert done.result().decision == "(clone)"
        clients.wait_healthy()
