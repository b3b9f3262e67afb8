# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""DRBD metadata on a file that stands in for a device: created once, and never over other data."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd import gateway
from ansible_collections.pgha.cluster.plugins.modules import drbd_device
from ansible_collections.pgha.cluster.tests.support.drbd import MIB, Server
from ansible_collections.pgha.cluster.tests.support.module_process import run_module


@pytest.fixture(name="server")
def _server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Server:
    return Server(tmp_path, monkeypatch)


def prepare(server: Server, *, check_mode: bool = False, **changes: Any) -> dict[str, Any]:
    """Run the module's work."""
    params = {"overwrite_signature": "", **changes}
    return drbd_device.work(params, server.gateway, server.disk, check_mode)


def test_check_mode_change_and_idempotence(server: Server) -> None:
    assert prepare(server, check_mode=True)["changed"] is True
    assert server.calls() == []
    created = prepare(server)
    assert (created["changed"], created["decision"]) == (True, "create")
    assert created["server"]["size"] == 40 * MIB
    assert created["server"]["blank"] is True
    assert created["server"]["room"] == 39 * MIB
    assert created["server"]["generations"]["fresh"] is True
    assert prepare(server, check_mode=True)["changed"] is False
    again = prepare(server)
    assert (again["changed"], again["decision"], again["server"]["blank"]) == (False, "keep", True)
    assert again["server"] == created["server"]
    assert server.calls() == ["create-md pgha"]


@pytest.mark.parametrize("installed", [True, False])
@pytest.mark.parametrize(("signature", "decision"), [("none", "create"), ("drbd", "keep"), ("ext4", "")])
def test_a_disk_is_checked_before_anything_is_configured(
    server: Server, monkeypatch: pytest.MonkeyPatch, signature: str, decision: str, installed: bool
) -> None:
    """The owner of its metadata is known only once the resource file is installed."""
    server.answers("sh-resources) ;; get-gi*) exit 1;;")
    server.signed(signature)
    if not installed:
        monkeypatch.setattr(gateway, "which", lambda _program: None)
        (server.programs.directory / "drbdadm").unlink()
    if decision:
        assert prepare(server, check_mode=True)["decision"] == decision
    else:
        with pytest.raises(PghaError, match="holds data: ext4"):
            prepare(server, check_mode=True)


def test_a_device_with_something_in_its_middle_is_not_blank(server: Server) -> None:
    with server.device.open("r+b") as device:
        device.seek(20 * MIB)
        device.write(b"x")
    assert prepare(server)["server"]["blank"] is False
    assert prepare(server)["server"]["blank"] is False


def test_used_metadata_is_kept_and_proves_nothing(server: Server) -> None:
    server.shows("ahead-n1")
    kept = prepare(server)
    assert (kept["changed"], kept["decision"], kept["server"]["blank"]) == (False, "keep", False)


def test_existing_data_is_left_alone(server: Server) -> None:
    server.signed("ext4")
    before = server.device.read_bytes()
    with pytest.raises(PghaError, match="holds data: ext4") as caught:
        prepare(server)
    assert "drbd_overwrite_signature" in str(caught.value.next_step)
    assert server.calls() == []
    assert server.device.read_bytes() == before


def test_exactly_what_was_named_is_overwritten(server: Server) -> None:
    server.device.write_bytes(b"x" * MIB + b"y" * 39 * MIB)
    created = prepare(server, overwrite_signature="unknown")
    assert (created["changed"], created["server"]["blank"]) == (True, False)
    assert created["diff"]["before"].startswith("unknown on ")
    after = server.device.read_bytes()
    assert after[:MIB] == after[-MIB:] == b"\0" * MIB
    assert after[MIB : 2 * MIB] == b"y" * MIB


def test_a_signature_exposed_by_clearing_is_kept(server: Server) -> None:
    """wipefs still finds the file system after the first and last MiB were cleared."""
    server.device.write_bytes(b"x" * 40 * MIB)
    listed = json.loads(server.signatures.read_text())
    listed["signatures"] = [{"type": "xfs"}]
    server.signatures.write_text(json.dumps(listed))
    with pytest.raises(PghaError, match="No metadata was written"):
        prepare(server, overwrite_signature="xfs")
    assert server.calls() == []


def test_a_refusal_by_drbd_is_passed_on(server: Server) -> None:
    server.answers("create-md*) echo 'Found some data' >&2; exit 1;;")
    with pytest.raises(PghaError, match="create-md failed with status 1") as caught:
        prepare(server)
    assert caught.value.said == "Found some data"


def test_a_device_in_use_or_of_another_resource_is_refused(server: Server) -> None:
    disk = server.disk
    disk.held = ("drbd0",)
    params = {"overwrite_signature": ""}
    with pytest.raises(PghaError, match="in use: drbd0"):
        drbd_device.work(params, server.gateway, disk, False)
    server.answers("sh-resources) echo other pgha;;")
    with pytest.raises(PghaError, match="belongs to the DRBD resource other"):
        prepare(server)


def test_a_missing_device_is_named(server: Server) -> None:
    result = run_module("drbd_device", {"device": "/nonexistent"})
    assert result["failed"] is True
    assert "/nonexistent does not exist" in result["msg"]
    assert server.calls() == []
    result = run_module("drbd_device", {"device": str(server.device)})
    assert "is not a block device" in result["msg"]
