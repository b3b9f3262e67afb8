# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-watch distinguishes a crash from a shutdown. Real processes stand in for the postmaster."""

from __future__ import annotations

import os
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.postmaster_watch import (
    DiskProbe,
    Watch,
    fail_command,
    main,
    pid_of,
)

SECONDS = 30


@pytest.mark.parametrize(
    ("lock", "owner"),
    [
        ("4711\n/var/lib/postgresql\n", 4711),
        ("4711", 4711),
        ("-4711\n/data\n", None),
        ("", None),
        ("\n", None),
        ("x", None),
    ],
)
def test_pid_file_parsing(lock: str, owner: int | None) -> None:
    assert pid_of(lock) == owner


@pytest.fixture
def data(tmp_path: Path) -> Path:
    path = tmp_path / "main"
    path.mkdir()
    return path


@pytest.fixture
def server(data: Path) -> Iterator[subprocess.Popen[bytes]]:
    """A process that runs in the data directory and owns postmaster.pid, like a postmaster."""
    process = subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)"], cwd=data)
    (data / "postmaster.pid").write_text(f"{process.pid}\n{data}\n")
    yield process
    process.kill()
    process.wait(SECONDS)


def no_report(pid: int) -> None:
    pytest.fail(f"process {pid} was reported")


class Watching(threading.Thread):
    """Runs one watch cycle in the background, because it lasts as long as the process."""

    def __init__(self, data: Path) -> None:
        super().__init__(daemon=True)
        self.reports: list[int] = []
        self.found: bool | None = None
        self._watch = Watch(data, self.reports.append)
        self.start()

    def run(self) -> None:
        self.found = self._watch.once()

    def ended(self) -> bool | None:
        self.join(SECONDS)
        assert not self.is_alive(), "the watch did not notice the exit"
        return self.found


def test_a_crash_is_reported(data: Path, server: subprocess.Popen[bytes]) -> None:
    watching = Watching(data)
    watching.join(0.5)
    assert watching.is_alive()
    server.kill()
    assert watching.ended() is True
    assert watching.reports == [server.pid]


@pytest.mark.parametrize("lock", [None, "1\n", ""], ids=["removed", "another PID", "empty"])
def test_a_clean_shutdown_is_not_reported(data: Path, server: subprocess.Popen[bytes], lock: str | None) -> None:
    watching = Watching(data)
    watching.join(0.5)
    assert watching.is_alive()
    if lock is None:
        (data / "postmaster.pid").unlink()
    else:
        (data / "postmaster.pid").write_text(lock)
    server.kill()
    assert watching.ended() is True
    assert watching.reports == []


def test_a_stale_pid_file_is_ignored(data: Path, server: subprocess.Popen[bytes]) -> None:
    """Its PID may belong to another program by now, whose exit is irrelevant."""
    other = data.with_name("other")
    other.mkdir()
    (other / "postmaster.pid").write_text(f"{server.pid}\n")
    assert Watch(other, no_report).once() is False
    (other / "postmaster.pid").write_text("999999999\n")
    assert Watch(other, no_report).once() is False


def test_nothing_is_watched_without_data_or_postmaster(tmp_path: Path, data: Path) -> None:
    assert Watch(data, no_report).once() is False
    assert Watch(tmp_path / "none", no_report).once() is False


def test_the_failure_command() -> None:
    assert fail_command("postgresql", "n1") == ["crm_resource", "--fail", "--resource", "postgresql", "--node", "n1"]


def test_invalid_arguments(caplog: pytest.LogCaptureFixture) -> None:
    assert main(["/data"]) == 2
    assert "usage" in caplog.text


def test_a_hung_disk_is_reported_once_and_a_failing_one_is_not(tmp_path: Path) -> None:
    """PostgreSQL would block without an error. A FIFO without a writer simulates the hang."""
    reports: list[str] = []
    mark = tmp_path / "mark"
    (tmp_path / "sound").touch()
    for name in ("sound", "nowhere"):
        DiskProbe(tmp_path / name, mark, lambda: reports.append("no reason"), 5).once()
    assert not reports
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)

    def hangs() -> None:
        assert mark.exists(), "a stop would wait for it"
        reports.append("hangs")
        # End the hang.
        os.close(os.open(pipe, os.O_RDWR | os.O_NONBLOCK))

    DiskProbe(pipe, mark, hangs, 0.2).once()
    assert reports == ["hangs"]
    assert not mark.exists()
