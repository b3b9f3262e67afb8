# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""DRBD metadata on a file that stands in for a device: created once, and never over other data."""

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd import backing, gateway
from ansible_collections.pgha.cluster.plugins.module_utils.storage.shared_disk.model import label_of
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.servers.drbd import MIB, FileDisk, Server


@pytest.fixture(name="server")
def _server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Server:
    return Server(tmp_path, monkeypatch)


def prepare(server: Server, *, check_mode: bool = False, overwrite_signature: str = "") -> dict[str, Any]:
    return backing.prepare_disk(server.gateway, server.disk, overwrite_signature, check_mode=check_mode)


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
    with pytest.raises(PghaError, match="in use: drbd0"):
        backing.prepare_disk(server.gateway, disk, "", check_mode=False)
    server.answers("sh-resources) echo other pgha;;")
    with pytest.raises(PghaError, match="belongs to the DRBD resource other"):
        prepare(server)


def test_a_missing_device_is_named(server: Server) -> None:
    result = run_call("storage.drbd.backing.prepare", {"device": "/nonexistent"})
    assert result["failed"] is True
    assert "/nonexistent does not exist" in result["msg"]
    assert server.calls() == []
    result = run_call("storage.drbd.backing.prepare", {"device": str(server.device)})
    assert "is not a block device" in result["msg"]


OURS = label_of("orders")


@pytest.fixture(name="used")
def _used(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Server:
    """A node whose disk DRBD has used; the disk's last byte simulates whether the metadata exists."""
    used = Server(tmp_path, monkeypatch)
    used.shows("ahead-n1")
    last = f"dd if=/dev/stdin of={used.device} bs=1 seek={40 * MIB - 1} conv=notrunc status=none"
    used.answers(
        f"""get-gi*) tail -c 1 {used.device} | grep -q x && cat {used.generations};;
        create-md*) printf x | {last};;"""
    )
    cleared = "echo '{\"signatures\": []}'"
    used.programs.add("wipefs", f"tail -c 1 {used.device} | grep -q x && cat {used.signatures} || {cleared}")
    with used.device.open("r+b") as device:
        device.seek(-1, 2)
        device.write(b"x")
    return used


def holds(used: Server, label: str | None, *signatures: str) -> None:
    """Give the disk a file system, and what ``wipefs`` finds."""
    if label is not None:
        argv = ["/usr/sbin/mke2fs", "-q", "-F", "-t", "ext4", "-L", label, str(used.device), "38M"]
        subprocess.run(argv, check=True, capture_output=True)
    found = {"signatures": [{"type": one} for one in signatures]}
    used.signatures.write_text(json.dumps(found))


def prepare_for(used: Server, cluster: str = "orders", overwrite_signature: str = "") -> dict[str, Any]:
    disk = FileDisk(run, str(used.device), cluster)
    return backing.prepare_disk(used.gateway, disk, overwrite_signature, check_mode=False)


@pytest.mark.parametrize(
    ("label", "signatures", "cluster"),
    [
        (OURS, ("drbd", "ext4"), "orders"),
        # Interrupted before there was a file system.
        (None, ("drbd",), "orders"),
        # An existing cluster accepts whatever is on its disk.
        ("", ("drbd", "ext4"), ""),
        (label_of("invoices"), ("drbd", "ext4"), ""),
    ],
)
def test_data_of_the_same_cluster_is_kept(
    used: Server, label: str | None, signatures: tuple[str, ...], cluster: str
) -> None:
    holds(used, label, *signatures)
    kept = prepare_for(used, cluster=cluster)
    assert (kept["changed"], kept["decision"], kept["label"]) == (False, "keep", OURS if cluster else "")
    assert used.calls() == []


@pytest.mark.parametrize(
    ("label", "signatures"),
    [("", ("drbd", "ext4")), (label_of("invoices"), ("drbd", "ext4")), (None, ("drbd", "xfs"))],
)
def test_a_new_cluster_refuses_data_of_another_cluster(
    used: Server, label: str | None, signatures: tuple[str, ...]
) -> None:
    holds(used, label, *signatures)
    before = used.device.read_bytes()
    with pytest.raises(PghaError, match="holds data: drbd") as caught:
        prepare_for(used)
    assert "drbd_overwrite_signature" in str(caught.value.next_step)
    assert OURS in str(caught.value.next_step)
    assert used.device.read_bytes() == before
    assert used.calls() == []


def test_foreign_data_is_detected_before_anything_is_configured(used: Server) -> None:
    """Otherwise it would be refused at the end of a deploy, with everything installed."""
    used.answers("sh-resources) ;; get-gi*) exit 1;;")
    holds(used, "old", "drbd", "ext4")
    with pytest.raises(PghaError, match="holds data: drbd"):
        prepare_for(used)


def test_foreign_data_is_overwritten_if_the_operator_allows_it(used: Server) -> None:
    holds(used, "old", "drbd")
    created = prepare_for(used, overwrite_signature="drbd")
    assert (created["changed"], created["decision"], created["server"]["blank"]) == (True, "create", False)
    assert used.calls() == ["create-md pgha"]
    assert prepare_for(used)["decision"] == "keep"


def test_a_disk_that_is_in_use_is_not_cleared(used: Server) -> None:
    holds(used, "old", "drbd")
    disk = FileDisk(run, str(used.device), "orders")
    disk.held = ("drbd0",)
    with pytest.raises(PghaError, match="in use: drbd0"):
        backing.prepare_disk(used.gateway, disk, "drbd", check_mode=False)
