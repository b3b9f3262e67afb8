# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The end of the WAL and the newest node, on real data directories that crashed, were promoted and diverged."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.wal import newest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import info, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import Lsn
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.wal.wal_extent import Extent
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import discover
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

Pair = tuple[LocalPostgres, LocalPostgres]
FLUSHED = "SELECT pg_current_wal_flush_lsn()"
TWO_SEGMENTS = ("BEGIN; INSERT INTO t VALUES (0); ROLLBACK", "SELECT pg_switch_wal()") * 2


def seen(server: LocalPostgres) -> dict[str, Any]:
    return info.observe(replace(server.instance, owner=""))


def named(*instances: LocalPostgres, recorded: str = "") -> str | None:
    record = {"pgha-current": "yes", "postgresql-data-status": "LATEST"}
    found = [
        {"name": one.name, "postgres": seen(one), "attributes": record if one.name == recorded else {}}
        for one in instances
    ]
    copies = [node.copy for node in discover(found).nodes]
    assert all(copies)
    best = newest([one for one in copies if one])
    return best.name if best else None


def write(primary: LocalPostgres, rows: int = 1) -> Lsn:
    primary.sql(f"INSERT INTO t SELECT generate_series(1, {rows})")
    return Lsn.parse(primary.sql(FLUSHED))


def promote(standby: LocalPostgres) -> None:
    standby.must("pg_ctl", "promote", "-D", standby.data)


def catch_up(standby: LocalPostgres, lsn: Lsn) -> None:
    wait_until(lambda: Lsn.parse(standby.sql("SELECT pg_last_wal_replay_lsn()")) >= lsn, 30, "the standby has it")


@pytest.fixture(name="pair")
def _pair() -> Iterator[Pair]:
    with local_postgres("autovacuum = off", "wal_keep_size = 256MB", "wal_retrieve_retry_interval = 100ms") as n1:
        n1.sql("CREATE TABLE t (n int); CREATE ROLE root SUPERUSER LOGIN")
        n2 = n1.standby("n2")
        catch_up(n2, write(n1))
        yield n1, n2


def test_zero_filled_segments_do_not_hide_the_end_and_a_crashed_primary_is_past_its_checkpoint(pair: Pair) -> None:
    n1, n2 = pair
    before, end = write(n1), write(n1)
    catch_up(n2, end)
    n2.stop()
    for number in range(0x100, 0x500):
        with (n2.data / "pg_wal" / f"00000001{number:08X}00000000").open("wb") as unused:
            unused.truncate(16 * 1024**2)
    assert Extent.of(seen(n2)["wal"]).end >= end
    assert pgdata.target(n2.data, n2.bin).wal_end.lsn >= before

    n1.sql(*TWO_SEGMENTS)
    written = write(n1)
    n1.kill()
    found = seen(n1)
    assert Lsn.parse(found["control"]["checkpoint_lsn"]).value < written.value - 2**24
    assert written.value <= Lsn.parse(found["lsn"]).value < written.value + 1000
    assert named(n1, n2) == n1.name


def test_the_last_commit_is_found_some_segments_back(pair: Pair) -> None:
    n1, _n2 = pair
    written = write(n1)
    n1.sql(*TWO_SEGMENTS, *TWO_SEGMENTS)
    n1.stop()
    wal = Extent.of(seen(n1)["wal"])
    assert wal and wal.last_commit
    assert written.value - 1000 < wal.last_commit.value < written.value < wal.end.value - 2**24


def test_a_restarted_standby_is_not_at_the_start_of_its_segment(pair: Pair) -> None:
    n1, n2 = pair
    catch_up(n2, written := write(n1))
    n1.kill()
    n2.stop()
    n2.start()
    wait_until(lambda: n2.sql("SELECT pg_last_wal_receive_lsn()"), 30, "it has tried to stream")
    assert Lsn.parse(n2.sql("SELECT pg_last_wal_receive_lsn()")) < written
    found = seen(n2)
    assert Lsn.parse(found["lsn"]) >= written
    assert found["lag_bytes"] == 0


def test_more_wal_on_an_abandoned_timeline_is_not_newer(pair: Pair) -> None:
    n1, n2 = pair
    n1.kill()
    promote(n2)
    write(n2)
    n2.kill()
    assert (seen(n2)["timeline"], named(n1, n2)) == (2, "n2")
    # The old primary runs again, and commits nothing.
    n1.start()
    n1.sql("BEGIN; INSERT INTO t SELECT generate_series(1, 20000); ROLLBACK")
    n1.stop()
    assert Lsn.parse(seen(n1)["lsn"]) > Lsn.parse(seen(n2)["lsn"])
    assert named(n1, n2) == "n2"
    # Both as standbys, as a cluster manager leaves them. The old primary has the other's history file.
    (n1.data / "pg_wal/00000002.history").write_bytes((n2.data / "pg_wal/00000002.history").read_bytes())
    (n2.data / "standby.signal").touch()
    n2.start()
    assert (seen(n1)["timeline"], named(n1, n2)) == (1, "n2")
    n1.start()
    write(n1)
    n1.kill()
    assert named(n1, n2) is named(n1, n2, recorded="n2") is None


def test_commits_that_waited_for_the_promoted_standby_do_not_count(pair: Pair) -> None:
    n1, n2 = pair
    n2.stop()
    write(n1)
    n1.kill()
    n2.start()
    promote(n2)
    write(n2)
    n2.kill()
    assert named(n1, n2) is None
    assert named(n1, n2, recorded="n2") == "n2"


def test_two_promotions_to_the_same_number_have_diverged(pair: Pair) -> None:
    n1, n2 = pair
    n3 = n2.standby("n3")
    n1.stop()
    catch_up(n3, Lsn.parse(seen(n1)["lsn"]))
    for one, rows in ((n3, 100), (n2, 1)):
        promote(one)
        write(one, rows)
        one.stop()
        (one.data / "standby.signal").touch()
        one.start()
        one.stop()
    assert seen(n2)["wal"]["history"] == seen(n3)["wal"]["history"]
    assert named(n2, n3) is None
