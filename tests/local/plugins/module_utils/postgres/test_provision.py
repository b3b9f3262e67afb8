# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy does to the local PostgreSQL. The journeys run the real initdb."""

import shutil
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import provision
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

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


def test_only_a_running_server_is_reloaded_and_waited_for():
    with local_postgres() as server:
        given = {"instance": {"data_directory": server.data, "bin_directory": server.bin}}
        server.sql("ALTER SYSTEM SET work_mem = '7MB'")
        assert run_call("postgres.provision.reload", given, check_mode=True)["skipped"]
        assert run_call("postgres.provision.reload", given)["changed"]
        wait_until(lambda: server.sql("SHOW work_mem") == "7MB", 60, "the setting is in effect")
        assert "Timed out" in run_call("postgres.provision.wait_until_stopped", {**given, "seconds": 0})["msg"]
        server.stop()
        assert run_call("postgres.provision.wait_until_stopped", {**given, "seconds": 60}) == {"changed": False}
        assert run_call("postgres.provision.reload", given) == {"changed": False}


@pytest.mark.parametrize(("at_boot", "enabled"), [("enabled", ["postgresql@13-shop.service"]), ("disabled", [])])
def test_other_instances_that_started_at_boot_still_do(tmp_path, monkeypatch, at_boot, enabled):
    for name, start in {"15/main": "auto", "13/shop": "auto", "13/done": "auto", "14/off": "manual"}.items():
        (tmp_path / name).mkdir(parents=True)
        (tmp_path / name / "start.conf").write_text(f"# auto, manual or disabled\n{start}\n")
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add("systemctl", f'case "$2" in postgresql.service) echo {at_boot};; *done*) echo enabled;; esac')
    for check_mode in (True, False):
        result = provision.enable_other_instances(own="15-main", directory=tmp_path, check_mode=check_mode)
        assert result["enabled"] == enabled
    assert [call.split()[1] for call in programs.calls("systemctl") if call.startswith("enable")] == enabled
