# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A promotion retains the WAL that the old primary needs, with a real PostgreSQL that is written to at once."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node.slots import release_promotion_slots
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import PRIMARY, STANDBY, ServiceView
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show_templates
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

SLOTS = "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots"


@pytest.fixture(name="pair")
def _pair() -> Iterator[tuple[LocalPostgres, LocalPostgres]]:
    with busy.small_segments() as old:
        yield old, old.standby()


def assert_retains_the_divergence_point(server: LocalPostgres) -> None:
    busy.advance(server, 3)
    divergence = (server.data / "pg_wal/00000002.history").read_text().split()[1]
    assert server.sql(f"SELECT bool_and(restart_lsn <= '{divergence}') FROM pg_replication_slots") == "t"


def test_a_patroni_member_holds_the_wal_until_each_node_streams(pair, tmp_path: Path) -> None:
    old, new = pair
    instance = {"bin_directory": str(new.bin), "socket_directories": f"{new.directory}, /tmp", "port": new.port}
    lists = {"fitting": ["pgha_n1", "pgha_n3"], "too-many": [f"pgha_n{number}" for number in range(3, 9)]}
    task = show_templates([PROJECT / "roles/patroni/templates/pre-promote.j2"])
    tasks = [{**task, "vars": {"patroni_promotion_slots": slots}} for slots in lists.values()]
    play = {"vars": {"patroni_postgresql": instance, "ansible_managed": "Managed"}, "tasks": tasks}
    for name, [script] in zip(lists, evaluate(tmp_path, play), strict=True):
        (new.directory / name).write_text(script)
        (new.directory / name).chmod(0o644)
    nodes = ["n1", "n2", "n3"]

    new.must("/bin/sh", "too-many")
    assert not new.sql(SLOTS), "Patroni could not create its own"
    new.must("/bin/sh", "fitting")
    release_promotion_slots(new.sql, ServiceView(STANDBY, streaming=True), nodes)
    assert not new.sql(SLOTS), "a standby that streams needs none"

    with busy.load(old):
        old.kill()
    new.must("/bin/sh", "fitting")
    new.must("/bin/sh", "fitting")
    busy.promote(new)
    assert_retains_the_divergence_point(new)
    replicas = [{"name": "n1", "state": "catchup"}, {"name": "n3", "state": "streaming"}]
    release_promotion_slots(new.sql, ServiceView(PRIMARY, replicas=replicas), nodes)
    assert new.sql(SLOTS) == "pgha_n1"
