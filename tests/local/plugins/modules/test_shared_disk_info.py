# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""shared_disk_info reports what one node sees of a shared disk."""

import os
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.modules import shared_disk_info
from ansible_collections.pgha.cluster.tests.support.fakes.shared_disk import SIZE, disk_in, mark
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module


def test_a_blank_disk_is_seen(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    result = shared_disk_info.work(disk_in(tmp_path, monkeypatch))
    assert result["changed"] is False
    said = result["server"]
    assert (said["seen"], said["size"], said["identity"]) == (True, SIZE, "ID_SERIAL=36001405")
    assert (said["filesystem"], said["mounted"], said["node"]) == (None, [], os.uname().nodename)


def test_the_holder_is_read_from_the_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    disk = disk_in(tmp_path, monkeypatch)
    disk.make("orders")
    assert shared_disk_info.work(disk)["server"]["filesystem"]["holder"] == ""
    mark(Path(disk.path), "n1", 7)
    disk.mountinfo.write_text("30 26 254:16 / /srv rw - ext4 /dev/ubdb rw\n")
    said = shared_disk_info.work(disk)["server"]
    assert (said["filesystem"]["holder"], said["filesystem"]["protected"]) == ("n1", True)
    assert said["mounted"] == ["/srv"]


def test_an_invalid_mmp_block_makes_the_disk_unreadable(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    disk = disk_in(tmp_path, monkeypatch)
    disk.make("orders")
    with Path(disk.path).open("r+b") as file:
        file.seek(64 * 1024)
        file.write(b"x" * (SIZE - 64 * 1024))
    said = shared_disk_info.work(disk)["server"]
    assert said["seen"] is False
    assert "Invalid multi-mount protection block" in said["problem"]


def test_a_disk_with_io_errors_is_not_seen(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    disk = disk_in(tmp_path, monkeypatch)

    def fails(*_args: object) -> int:
        raise OSError(5, "Input/output error")

    monkeypatch.setattr(os, "preadv", fails)
    said = shared_disk_info.work(disk)["server"]
    assert (said["seen"], said["problem"]) == (False, f"{disk.path} cannot be read (Input/output error)")


def test_a_missing_disk_or_a_non_block_device_is_not_an_error() -> None:
    for place, problem in (("/dev/disk/by-id/none", "does not exist"), ("/dev/null", "is not a block device")):
        said = run_module("shared_disk_info", {"device": place})["server"]
        assert (said["seen"], said["shared"]) == (False, True)
        assert problem in said["problem"]
