# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which processes belong to the local PostgreSQL, and how their exit is detected."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.proc import Stat, stat_of
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import (
    Postmaster,
    Processes,
    belongs,
    contained,
    require_visible_processes,
)

UNIT, DATA = "postgresql@15-main.service", "/var/lib/postgresql/15/main"
GROUP = f"0::/system.slice/system-postgresql.slice/{UNIT}\n"
SERVER = f"/usr/lib/postgresql/15/bin/postgres\0-D\0{DATA}\0"


@pytest.mark.parametrize(
    ("command", "groups", "ours"),
    [
        (SERVER, GROUP, True),
        (SERVER, "0::/user.slice\n", True),
        (f"postgres\0--single\0--pgdata={DATA}\0", "", True),
        ("postgres: n1: checkpointer \0", GROUP, True),
        ("postgres: n1: checkpointer \0", f"1:name=systemd:/a/{UNIT}\n0::/\n", True),
        ("postgres: n1: checkpointer \0", "0::/system.slice/postgresql@15-other.service\n", False),
        (SERVER.replace("main", "main2"), "0::/user.slice\n", False),
        ("", "", False),
    ],
)
def test_which_instance_a_process_belongs_to(command: str, groups: str, ours: bool) -> None:
    assert belongs(command, groups, unit=UNIT, data_directory=DATA) is ours


def test_the_start_time_is_parsed(tmp_path: Path) -> None:
    fields = " ".join(str(number) for number in range(4, 53))
    (tmp_path / "77").mkdir()
    (tmp_path / "77/stat").write_text(f"77 (post) gres) S {fields}")
    assert stat_of(77, tmp_path) == Stat("S", parent=4, group=5, started=22)
    assert stat_of(78, tmp_path) is None


def process(proc: Path, pid: int, *, comm: str = "postgres", state: str = "S", command: str = SERVER) -> None:
    place = proc / str(pid)
    place.mkdir(parents=True)
    (place / "comm").write_text(f"{comm}\n")
    (place / "stat").write_text(f"{pid} ({comm}) {state} " + " ".join(["1"] * 18) + f" {pid * 10} 0 0")
    (place / "cmdline").write_text(command)
    (place / "cgroup").write_text(GROUP if command == SERVER else "0::/\n")


def processes(tmp_path: Path) -> Processes:
    return Processes(Path(DATA), UNIT, tmp_path / "15-main.pid", tmp_path / "proc")


def test_the_postmaster_is_the_live_process_of_the_pid_file(tmp_path: Path) -> None:
    process(tmp_path / "proc", 100)
    (tmp_path / "15-main.pid").write_text("100\n")
    assert processes(tmp_path).identify() == Postmaster(100, 1000)
    assert processes(tmp_path).all() == [100]


@pytest.mark.parametrize("change", [{"comm": "sshd"}, {"state": "Z"}, {"command": "postgres\0-D\0/other\0"}])
def test_a_stale_pid_file_names_no_postmaster(tmp_path: Path, change: dict[str, str]) -> None:
    process(tmp_path / "proc", 100, **change)
    (tmp_path / "15-main.pid").write_text("100\n")
    assert processes(tmp_path).identify() is None
    assert processes(tmp_path).all() == []


def test_a_child_that_outlives_its_postmaster_still_runs(tmp_path: Path) -> None:
    process(tmp_path / "proc", 101)
    assert processes(tmp_path).identify() is None
    assert processes(tmp_path).all() == [101]


def test_an_agent_that_sees_no_processes_refuses_to_run(tmp_path: Path) -> None:
    with pytest.raises(PghaError, match="hidepid"):
        require_visible_processes(tmp_path)
    process(tmp_path, 1, comm="systemd")
    require_visible_processes(tmp_path)


def test_no_pid_file_and_one_without_a_number(tmp_path: Path) -> None:
    (tmp_path / "proc").mkdir()
    assert processes(tmp_path).identify() is None
    (tmp_path / "15-main.pid").write_text("")
    assert processes(tmp_path).identify() is None


def test_a_postmaster_whose_pid_file_cannot_be_read_still_runs(tmp_path: Path) -> None:
    process(tmp_path / "proc", 100)
    (tmp_path / "15-main.pid").mkdir()
    assert processes(tmp_path).postmaster() == 100


@pytest.mark.parametrize(
    ("numbers", "inside"), [("NSpid:\t4711", False), ("NSpid:\t4711\t12", True), ("Name:\tpostgres", False)]
)
def test_a_process_in_a_container_is_recognised(numbers: str, inside: bool) -> None:
    assert contained(f"Name:\tpostgres\n{numbers}\n") is inside
