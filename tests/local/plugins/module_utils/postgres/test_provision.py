# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy does to the local PostgreSQL. The journeys run the real initdb."""

import shutil
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import provision
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call

INITDB = 'draft=${0#--pgdata=}; mkdir "$draft" "$draft/global" && touch "$draft/global/pg_control"'


def initialise(data, script=INITDB, *, check_mode=False):
    return provision.initialise(path=data, initdb=["sh", "-c", script], check_mode=check_mode)["changed"]


def test_an_interrupted_initdb_leaves_the_placeholder_and_is_repeated(tmp_path):
    data = tmp_path / "main"
    data.mkdir()
    (data / "PG_VERSION").touch()
    with pytest.raises(PghaError, match="initdb failed"):
        initialise(data, f"{INITDB}; exit 1")
    assert initialise(data, check_mode=True)
    assert [path.name for path in data.iterdir()] == ["PG_VERSION"]
    assert [initialise(data), initialise(data)] == [True, False]
    assert list(tmp_path.iterdir()) == [data]


def test_data_that_has_lost_its_control_file_is_left_alone(tmp_path):
    (tmp_path / "base").mkdir()
    (tmp_path / "PG_VERSION").touch()
    with pytest.raises(PghaError, match="not empty"):
        initialise(tmp_path)
    assert (tmp_path / "PG_VERSION").exists()


def test_it_reads_a_containers_limit_and_the_disk_of_a_future_directory(tmp_path, monkeypatch):
    files = {"limit": "536870912\n", "none": "max\n", "sizing.conf": "# Sized.\nwork_mem = '5MB'\n"}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    monkeypatch.setattr(provision, "MEMORY_LIMITS", (tmp_path / "none", tmp_path / "limit"))
    found = provision.read_capacity(storage=tmp_path / "a/b", settings_file=tmp_path / "sizing.conf")["capacity"]
    assert (found["memory"], found["settings"]) == (512 << 20, {"work_mem": "5MB"})
    assert found["disk"] == shutil.disk_usage(tmp_path).total


def test_the_stored_timeout_shrinks_only_when_allowed_and_never_changes_in_check_mode(tmp_path: Path) -> None:
    file = tmp_path / "pgha" / "standby.conninfo"

    def changes(timeout: int, *, only_longer: bool = False, check_mode: bool = False) -> bool:
        arguments = {
            "instance": {"data_directory": str(tmp_path / "main")},
            "file": str(file),
            "options": f"options=-cwal_sender_timeout={timeout}",
            "only_longer": only_longer,
        }
        return bool(run_call("postgres.provision.set_standby_timeouts", arguments, check_mode=check_mode)["changed"])

    assert changes(9000, check_mode=True)
    assert not file.exists()
    assert changes(9000, only_longer=True)
    assert not changes(9000)
    assert not changes(5000, only_longer=True)
    assert changes(5000)
    assert file.read_text("utf-8") == "options=-cwal_sender_timeout=5000\n"
