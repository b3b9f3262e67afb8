# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-watch distinguishes a crash from a shutdown. Real processes stand in for the postmaster."""

import math
import queue
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.postmaster_watch import (
    Watch,
    main,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

SECONDS = 30


@pytest.fixture
def data(tmp_path: Path) -> Path:
    path = tmp_path / "main"
    path.mkdir()
    return path


@pytest.fixture
def server(data: Path) -> Iterator[subprocess.Popen[bytes]]:
    """A process that runs in the data directory and owns postmaster.pid, like a postmaster."""
    data.with_name("postgres").symlink_to("/bin/sleep")
    process = subprocess.Popen([data.with_name("postgres"), "600"], cwd=data)
    wait_until(Processes(data).all, SECONDS, "it runs")
    (data / "postmaster.pid").write_text(f"{process.pid}\n{data}\n")
    yield process
    process.kill()
    process.wait(SECONDS)


def test_a_crash_is_reported(data, server) -> None:
    reports = queue.SimpleQueue()
    watch = Watch(lambda: data, reports.put)
    assert watch.step() == math.inf
    watch.workers[0].start()
    server.kill()
    assert reports.get(timeout=SECONDS) == f"PostgreSQL (process {server.pid}) died"
    watch.workers[0].stop()


@pytest.mark.parametrize("lock", [None, "1\n", ""], ids=["removed", "another PID", "empty"])
def test_a_clean_shutdown_is_not_reported(data, server, lock) -> None:
    watch = Watch(lambda: data, pytest.fail)
    assert watch.step() == math.inf
    if lock is None:
        (data / "postmaster.pid").unlink()
    else:
        (data / "postmaster.pid").write_text(lock)
    server.kill()
    server.wait()
    assert watch.step() < math.inf


def test_only_the_postmaster_of_the_directory_is_watched(data, server) -> None:
    """A stale PID may belong to another program by now, and a single-user backend writes a negative one."""
    other = data.with_name("other")
    assert Watch(lambda: other, pytest.fail).step() < math.inf
    other.mkdir()
    for directory, pid in ((other, server.pid), (other, 999999999), (data, -server.pid), (data, "x")):
        (directory / "postmaster.pid").write_text(f"{pid}\n")
        assert Watch(directory.absolute, pytest.fail).step() < math.inf


def test_invalid_arguments(caplog: pytest.LogCaptureFixture) -> None:
    assert main(["/data"]) == 2
    assert "usage" in caplog.text
