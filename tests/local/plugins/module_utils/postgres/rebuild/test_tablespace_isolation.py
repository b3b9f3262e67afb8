# SPDX-License-Identifier: GPL-3.0-or-later
"""The real pg_rewind, with other things than the live data in a tablespace's directory."""

import contextlib
import subprocess

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.disk_space import kept_data
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pgdata import beside
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import (
    pgdata_swap,
    standby,
    tablespace_isolation,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.clone import links
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.records import write_json
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy

TOTAL = "SELECT sum(n) FROM far"


def tablespace(server):
    return server.directory / f"{server.name}-far"


def names(directory):
    return sorted(path.name for path in directory.iterdir())


def converge(node, primary, **more):
    mapping = {str(tablespace(primary)): str(tablespace(node))}
    return as_owner(busy.work, busy.arguments(node, primary, tablespace_mapping=mapping, **more))


@pytest.fixture(name="pair")
def _pair():
    """A primary with a table in a tablespace, and a stopped clone of it."""
    with busy.small_segments("wal_keep_size = 1GB") as old:
        new = old.beside("n2")
        old.must("/bin/mkdir", "--mode=700", tablespace(old), tablespace(new))
        old.sql(f"CREATE TABLESPACE far LOCATION '{tablespace(old)}'")
        old.sql("CREATE TABLE far TABLESPACE far AS SELECT 0 AS n FROM generate_series(1, 1000)", "CHECKPOINT")
        converge(new, old)
        yield old, new


def fail_over(old, new):
    busy.stream(new, old)
    new.sql("CHECKPOINT")
    old.kill()
    busy.promote(new, "pgha_primary")


def test_a_rewind_writes_nothing_through_the_hard_links_of_an_earlier_version(pair):
    old, new = pair
    (live,) = tablespace(old).iterdir()
    old.must("/bin/cp", "--archive", "--link", live, tablespace(old) / "PG_9_1")
    # A clone has replaced the live data of this node, so its old version's files are no longer links.
    old.must("/bin/cp", "--archive", live, tablespace(new) / "PG_9_1")
    old.sql("UPDATE far SET n = 1", "CHECKPOINT")
    fail_over(old, new)
    assert converge(old, new)["decision"] == "rewind"
    busy.stream(old, new)
    assert old.sql(TOTAL) == new.sql(TOTAL) == "1000"


def test_a_rewind_neither_deletes_nor_copies_a_moved_aside_tablespace(pair, monkeypatch):
    old, new = pair
    moved = converge(new, old, force=True)["moved_aside"]
    (kept,) = links(new.directory / moved).values()
    assert names(kept) == names(tablespace(old))
    old.must("/bin/cp", "--archive", tablespace(old) / names(kept)[0], tablespace(old) / "pgha-old-1")
    before, isolated = names(tablespace(old)), tablespace_isolation.isolated

    @contextlib.contextmanager
    def without_copies(data):
        with isolated(data):
            yield
            assert not list(tablespace(old).glob(f"{tablespace_isolation.PRIVATE}/pgha-old-*/*"))

    monkeypatch.setattr(tablespace_isolation, "isolated", without_copies)
    fail_over(old, new)
    assert converge(old, new)["decision"] == "rewind"
    assert names(tablespace(old)) == before
    assert names(tablespace(old) / "pgha-old-1")
    assert list(links(old.data).values()) == [tablespace(old)]
    assert pgdata_swap.drop_older(new.data, 0) == [moved]
    assert names(tablespace(new)) == before[:1]


def test_only_the_operator_deletes_what_rebuilds_have_kept(pair, monkeypatch):
    old, new = pair
    earlier = beside(old.data, "diverged-20250101T000000Z")
    old.must("/bin/mkdir", earlier)
    moved = []
    for stamp in "12":
        monkeypatch.setattr(standby, "utc_stamp", lambda stamp=stamp: stamp)
        moved.append(converge(new, old, force=True)["moved_aside"])
    fail_over(old, new)
    assert str(earlier) != converge(old, new)["diverged_wal"] and earlier.exists()
    kept = kept_data(new.data)
    assert [str(path) for path in kept if path.parent == new.directory] == moved
    assert len([path for path in kept if path.parent == tablespace(new)]) == 2


def test_a_full_disk_names_the_kept_data(pair):
    old, new = pair
    moved = converge(new, old, force=True)["moved_aside"]
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", tablespace(new)], check=False).returncode:
        pytest.skip("NOT RUN: needs to mount a file system")
    try:
        with pytest.raises(PghaError, match=f"A disk is full.*{moved}"):
            converge(new, old, force=True)
    finally:
        subprocess.run(["umount", "--lazy", tablespace(new)], check=True)


def test_the_rewind_of_patroni_leaves_a_moved_aside_tablespace(pair):
    old, new = pair
    old.must("/bin/mkdir", "-p", kept := tablespace(old) / "pgha-old-1" / pgdata_swap.KEPT)
    old.must("/bin/touch", kept / "rows")
    fail_over(old, new)
    new.sql("UPDATE far SET n = 1", "CHECKPOINT")
    source = f"--source-server=host={new.directory} port={new.port} user=postgres"
    call = [str(old.data), str(old.bin / "pg_rewind"), "-D", str(old.data), source]
    assert as_owner(tablespace_isolation.main, call) == 0
    assert names(kept) == ["rows"] and list(links(old.data).values()) == [tablespace(old)]
    as_owner(pgdata_swap.mark_standby, old.data)
    busy.stream(old, new)
    assert old.sql(TOTAL) == "1000"


def kill_a_rewind(data):
    write_json(beside(data, "rewind.json"), {"inode": data.stat().st_ino})
    ((link, directory),) = links(data).items()
    (live,) = directory.iterdir()
    private = directory / tablespace_isolation.PRIVATE
    (private / "pgha-old-1").mkdir(parents=True)
    pgdata_swap.relink(link, private)
    live.rename(private / live.name)


def test_the_clone_after_a_killed_rewind_moves_the_tablespace_aside(pair):
    old, new = pair
    fail_over(old, new)
    as_owner(kill_a_rewind, old.data)
    (kept,) = links(old.directory / converge(old, new)["moved_aside"]).values()
    assert names(tablespace(old)) == [*names(kept), kept.parent.name]
    busy.stream(old, new)
    assert old.sql(TOTAL) == "0"
