# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspecting a stopped data directory: processes, WAL, leftovers and obstacles."""

import os
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import parse, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import Backup, Control, Lsn, Position, State

FIXTURES = Path(__file__).resolve().parents[4] / "fixtures" / "postgres"


def control_of(situation: str) -> Control:
    return parse.control((FIXTURES / "15" / f"controldata-{situation}.txt").read_text())


class Tool:
    """A fake PostgreSQL tool that records its calls."""

    def __init__(self, rc: int = 0, stdout: str = "", stderr: str = "") -> None:
        self.answer = Completed(rc, stdout, stderr)
        self.calls: list[list[str]] = []

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        self.calls.append(list(argv))
        return self.answer


@pytest.fixture(name="data")
def _data(tmp_path: Path) -> Path:
    directory = tmp_path / "main"
    for name in ("global", "pg_wal"):
        (directory / name).mkdir(parents=True)
    (directory / "global" / "pg_control").touch()
    (directory / "PG_VERSION").write_text("15\n")
    return directory


@pytest.fixture(name="other")
def _other(data: Path, tmp_path: Path) -> Iterator[int]:
    """A process named like PostgreSQL that runs in the directory."""
    program = tmp_path / "postgres"
    program.symlink_to("/bin/sleep")
    with subprocess.Popen([str(program), "60"], cwd=data) as process:
        # Its name changes shortly after the fork.
        while Path(f"/proc/{process.pid}/comm").read_text() != "postgres\n":
            time.sleep(0.01)
        yield process.pid
        process.kill()


def test_a_stale_pid_file_is_no_running_server(data: Path) -> None:
    assert pgdata.postmaster_pid(data) is None
    (data / "postmaster.pid").write_text(f"{os.getpid()}\n{data}\n")
    assert pgdata.postmaster_pid(data) is None, "the process has another working directory"
    (data / "postmaster.pid").write_text("nonsense\n")
    assert pgdata.postmaster_pid(data) is None


def test_a_process_in_the_directory_is_the_postmaster(data: Path, other: int) -> None:
    (data / "postmaster.pid").write_text(f"{other}\n{data}\n")
    assert pgdata.postmaster_pid(data) == other


@pytest.fixture(name="foreign_processes")
def _foreign_processes(monkeypatch: pytest.MonkeyPatch) -> None:
    """All processes belong to another user, so their working directories are unreadable."""

    def refused(path: Path) -> Path:
        raise PermissionError

    monkeypatch.setattr(Path, "readlink", refused)


@pytest.mark.usefixtures("foreign_processes")
def test_a_postgresql_that_cannot_be_inspected_counts_as_running(data: Path, other: int) -> None:
    (data / "postmaster.pid").write_text(f"{other}\n")
    assert pgdata.postmaster_pid(data) == other


@pytest.mark.usefixtures("foreign_processes")
def test_a_pid_reused_by_another_program_is_not_a_running_server(data: Path) -> None:
    (data / "postmaster.pid").write_text("1\n")
    assert pgdata.postmaster_pid(data) is None


@pytest.mark.usefixtures("foreign_processes")
def test_a_completely_hidden_process_counts_as_running(data: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (data / "postmaster.pid").write_text("1\n")
    read = Path.read_text

    def hidden(path: Path, encoding: str, **_more: str) -> str:
        if path.is_relative_to("/proc"):
            raise PermissionError
        return read(path, encoding=encoding)

    monkeypatch.setattr(Path, "read_text", hidden)
    assert pgdata.postmaster_pid(data) == 1


def test_a_directory_is_in_use_even_without_a_pid_file(data: Path, other: int) -> None:
    assert other
    assert pgdata.postmaster_pid(data) is None
    assert pgdata.in_use(data)
    assert not pgdata.in_use(data.parent)


def test_the_user_of_a_port_is_found_by_its_socket_lock(data: Path, other: int, tmp_path: Path) -> None:
    sockets = [tmp_path / "absent", tmp_path]
    assert pgdata.holder(sockets, 5432) is None
    lock = tmp_path / ".s.PGSQL.5432.lock"
    lock.write_text(f"{other}\n{data}\n1700000000\n5432\n{tmp_path}\n")
    assert pgdata.holder(sockets, 5432) == data
    assert pgdata.holder(sockets, 5433) is None
    for left in (f"{os.getpid()}\n{data}\n", f"{other}\n", "nonsense\n", ""):
        lock.write_text(left)
        assert pgdata.holder(sockets, 5432) is None, "a lock left by a crash does not count"


def test_a_placeholder_or_missing_directory_has_no_control_data(data: Path, tmp_path: Path) -> None:
    (tmp_path / "pg_controldata").touch()
    tool = Tool(0, (FIXTURES / "15" / "controldata-primary.txt").read_text())
    found = pgdata.control(data, tmp_path, tool)
    assert found is not None
    assert found.state is State.PRIMARY
    (data / "global" / "pg_control").unlink()
    assert pgdata.control(data, tmp_path, tool) is None
    assert pgdata.control(tmp_path / "none", tmp_path, tool) is None
    assert len(tool.calls) == 1


def test_a_clone_that_never_started_reports_its_wal_range(data: Path) -> None:
    tail = (FIXTURES / "15" / "backup_manifest-tail.txt").read_text()
    (data / "backup_manifest").write_text('{ "Files": [\n' + '{ "Path": "x" },\n' * 5000 + tail)
    assert pgdata.backup(data) is None, "it has run: the server removes the label"
    (data / "backup_label").touch()
    assert pgdata.backup(data) == Backup(1, Lsn(0x3000028), Lsn(0x3000100))


def test_the_wal_that_was_received_is_read_to_its_end(data: Path) -> None:
    stopped = control_of("stopped-standby")
    for name in ("000000010000000000000003", "000000010000000000000004", "000000010000000000000006"):
        (data / "pg_wal" / name).touch()
    tool = Tool(1, "", (FIXTURES / "15" / "waldump-standby.txt").read_text())
    end = pgdata.wal_end(data, Path("/bin"), stopped, None, tool)
    assert end == Position(1, Lsn(0x4012E98), is_end=False)
    # Only up to the gap: beyond it pg_waldump would wait five seconds for the missing segment.
    assert tool.calls[0][2:5] == [f"--start={stopped.redo_lsn}", "000000010000000000000003", "000000010000000000000004"]
    assert pgdata.wal_end(data, Path("/bin"), stopped, None, Tool(0)) == Position(1, Lsn(0x5000000))


def test_without_wal_files_the_end_is_unknown(data: Path) -> None:
    tool = Tool()
    assert pgdata.wal_end(data, Path("/bin"), control_of("stopped-standby"), None, tool) is None
    assert tool.calls == []


def test_a_stopped_primary_is_known_by_its_checkpoint_alone(data: Path) -> None:
    (data / "pg_wal" / "000000010000000000000005").touch()
    assert pgdata.wal_end(data, Path("/bin"), control_of("stopped-primary"), None, Tool()) is None


@pytest.mark.parametrize(
    ("printed", "version"),
    [
        ("pg_basebackup (PostgreSQL) 15.14 (Debian 15.14-0+deb12u1)\n", 15),
        ("pg_basebackup (PostgreSQL) 17.6\n", 17),
        ("pg_basebackup (PostgreSQL) 18beta1\n", 18),
        ("what?\n", None),
    ],
)
def test_the_version_of_the_binaries_is_parsed(printed: str, version: int | None) -> None:
    assert pgdata.major_version(Path("/bin"), Tool(0, printed)) == version


def test_obstacles_to_a_swap_are_reported(data: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    assert pgdata.obstacle(data) == ""
    assert "does not exist" in pgdata.obstacle(data / "no" / "where")
    monkeypatch.setattr(os, "access", lambda *_: False)
    assert "cannot write" in pgdata.obstacle(data)
    monkeypatch.setattr(Path, "is_mount", lambda _: True)
    assert "mount point" in pgdata.obstacle(data)


def test_a_directory_with_foreign_files_is_refused(tmp_path: Path) -> None:
    data = tmp_path / "main"
    data.mkdir()
    (data / "PG_VERSION").write_text("15\n")
    assert not pgdata.target(data, tmp_path, Tool()).exists
    (data / "base").mkdir()
    assert not pgdata.target(data, tmp_path, Tool()).exists, "the remains of an rm -r are no obstacle"
    assert not pgdata.is_placeholder(data), "a clone must move them aside"
    (data / "foreign").touch()
    with pytest.raises(PghaError, match="holds no PostgreSQL data"):
        pgdata.target(data, tmp_path, Tool())
