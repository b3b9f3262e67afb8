# SPDX-License-Identifier: GPL-3.0-or-later
"""The file operations of a major upgrade. The scenario major_upgrade runs them with two real versions."""

import os
import pwd
import shutil
import tempfile
from dataclasses import asdict
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.files import write_atomically
from ansible_collections.pgha.cluster.plugins.module_utils.common.system import users
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade import (
    catalogs,
    link,
    preflight,
    standby,
    steps,
    switch,
)
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade.places import Upgrade, instance_of
from ansible_collections.pgha.cluster.tests.support.local.postgres import binaries


def upgrade_in(root):
    def as_journalled_by_0_4_0(version):
        paths = {"data_directory": f"{root}/{version}/main", "config_directory": f"{root}/etc/{version}/main"}
        return {"version": version, "cluster": "main", "bin_directory": f"/lib/{version}/bin", "port": 5432, **paths}

    return Upgrade(*(instance_of(as_journalled_by_0_4_0(version)) for version in (15, 17)))


def write(directory, files):
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)


def node(root, files):
    upgrade = upgrade_in(root)
    write(upgrade.old.data, {"global/pg_control": "old", **files})
    write(root, {"far/PG_15_1/5/200": f"table of {root.name}", "etc/17/main/postgresql.conf": ""})
    (upgrade.old.data / "pg_tblspc").mkdir()
    (upgrade.old.data / "pg_tblspc/9").symlink_to(root / "far")
    return upgrade


@pytest.fixture
def bundle(tmp_path):
    """What a primary sends after pg_upgrade has linked a table, its map, an unlogged table and one in a tablespace."""
    linked = ["base/5/100", "base/5/100_vm", "base/5/101", "base/5/101_init"]
    primary = node(tmp_path / "primary", dict.fromkeys(linked, "the primary's"))
    write(primary.staging, {"global/pg_control": "new", "base/5/1259": "catalog"})
    (primary.staging / "pg_tblspc").mkdir()
    (primary.staging / "pg_tblspc/9").symlink_to(tmp_path / "primary/far")
    (tmp_path / "primary/far/PG_17_2/5").mkdir(parents=True)
    for name in [*linked, "pg_tblspc/9/PG_15_1/5/200"]:
        (primary.staging / name.replace("15_1", "17_2")).hardlink_to(primary.old.data / name)
    standby.pack(primary, tmp_path / "bundle")
    return tmp_path / "bundle"


def test_a_standby_links_its_own_files_and_can_undo_that(tmp_path, bundle):
    own = node(tmp_path / "standby", {"base/5/100": "own", "base/5/101_init": ""})
    standby.unpack(own, bundle)
    assert (own.staging / "base/5/100").samefile(own.old.data / "base/5/100")
    assert (tmp_path / "standby/far/PG_17_2/5/200").read_text() == "table of standby"
    assert sorted(one.name for one in (own.staging / "base/5").iterdir()) == ["100", "101_init", "1259"]
    assert (own.staging / "standby.signal").exists()
    with pytest.raises(PghaError, match="PG_17_2 is in the way"):
        preflight._refuse_layout(own)
    link.undo(own)
    assert not own.staging.exists()
    assert [one.name for one in (tmp_path / "standby/far").iterdir()] == ["PG_15_1"]


def test_a_standby_that_lacks_a_table_is_not_upgraded(tmp_path, bundle):
    with pytest.raises(PghaError, match=r"lacks .*base/5/100"):
        standby.unpack(node(tmp_path / "standby", {"base/5/101_init": ""}), bundle)


def test_the_switch_keeps_the_wal_directory_and_disables_the_old_data(tmp_path):
    own = node(tmp_path, {"postgresql.auto.conf": f"primary_conninfo = 'sslrootcert={tmp_path}/etc/15/main/ca'\n"})
    write(tmp_path, {"wal/000000030000000000000009": "old"})
    (own.old.data / "pg_wal").symlink_to(tmp_path / "wal")
    write(own.staging, {"pg_wal/00000001000000000000000B": "new"})
    for _run in range(2):
        switch.switch_data(own)
    assert sorted(one.name for one in (own.new.data / "pg_wal").resolve().iterdir()) == [
        "00000001000000000000000B",
        "pgha-v15",
    ]
    assert "/etc/17/main/ca" in (own.new.data / "postgresql.auto.conf").read_text()
    assert not (own.retired / "global/pg_control").exists()


@pytest.mark.skipif(os.geteuid() != 0, reason="NOT RUN: needs root")
def test_postgres_repoints_its_own_file_that_has_the_group_root():
    with tempfile.TemporaryDirectory() as place:
        shutil.chown(place, users.OWNER)
        upgrade, path = upgrade_in(place), Path(place, "recovery.conf")
        write_atomically(path, f"primary_conninfo = 'sslrootcert={place}/etc/15/main/ca'\n", 0o644)
        shutil.chown(path, users.OWNER, "root")
        users.as_owner(switch.repoint_file, upgrade, path)
        assert "/etc/17/main/ca" in path.read_text()
        assert (path.owner(), path.stat().st_mode & 0o777) == (users.OWNER, 0o644)


def test_no_file_of_the_old_version_stays_in_a_tablespace_or_the_wal_directory(tmp_path, monkeypatch):
    monkeypatch.setattr(steps, "as_owner", lambda step, *words: step(*words))
    own = node(tmp_path, {})
    write(tmp_path, {"wal/000000030000000000000009": "old", "far/PG_17_2/5/1259": "catalog"})
    (tmp_path / "far/PG_17_2/5/200").hardlink_to(tmp_path / "far/PG_15_1/5/200")
    (own.old.data / "pg_wal").symlink_to(tmp_path / "wal")
    write(own.staging, {"pg_wal/00000001000000000000000B": "new"})
    switch.switch_data(own)
    for _run in range(2):
        (line,) = steps.Node(own, "standby", True, [], []).finish()
    assert line.endswith(f"Delete {own.retired}")
    assert [path.name for path in (tmp_path / "far").iterdir()] == ["PG_17_2"]
    assert (tmp_path / "far/PG_17_2/5/200").read_text() == f"table of {tmp_path.name}"
    assert [path.name for path in (tmp_path / "wal").iterdir()] == ["00000001000000000000000B"]
    assert (own.retired / "pg_wal.old/000000030000000000000009").read_text() == "old"


def test_only_whole_paths_and_names_are_replaced():
    text = "'/x/{0}/main' /x/{0}/main/pg_wal /x/15/main2 /y/x/15/main postgresql@{0}-main.service pg-{0}-main.log"
    assert upgrade_in("/x").repoint(text.format(15) + " 115-main") == text.format(17) + " 115-main"


def test_a_collation_counts_as_changed_if_its_library_has():
    used = [
        ("app", "a", "c", "2.36"),
        ("app", "b", "c", "2.41"),
        ("app", "c", "i", "153.120.42"),
        ("app", "d", "b", "1"),
    ]
    assert [one[0] for one in catalogs.changed_collations(used, "2.41", "153.120")] == ["a"]
    assert [one[0] for one in catalogs.changed_collations(used, "2.36", "153.12")] == ["b", "c"]


def test_a_rollback_starts_nothing_once_failover_is_active_again(tmp_path, monkeypatch):
    """S2: another node may be the primary by now."""
    started = []
    monkeypatch.setattr(steps, "as_owner", lambda step, *words: step(*words))
    monkeypatch.setattr(steps.Node, "_start", lambda _self, places: started.append(places.version))
    own = steps.Node.of(asdict(steps.Node(node(tmp_path, {}), "primary", True, [], [])))
    own.roll_back(paused=False)
    assert not started
    own.roll_back(paused=True)
    assert started == [15]


def test_a_step_runs_as_postgres():
    binaries()
    assert users.as_owner(os.getuid) == pwd.getpwnam("postgres").pw_uid != os.getuid()


def test_no_process_is_signalled_when_the_postmaster_has_vanished(tmp_path, monkeypatch):
    monkeypatch.setattr(catalogs, "ask", lambda *_arguments: [])
    monkeypatch.setattr(os, "kill", lambda pid, _signal: pytest.fail(f"signalled {pid}"))
    with pytest.raises(PghaError, match="stopped by itself"):
        link.stop(node(tmp_path, {}).old, [])
