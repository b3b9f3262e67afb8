# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A disk with DRBD's metadata and somebody's data: only a new cluster asks whose, and the label tells it."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.storage.shared_disk.model import label_of
from ansible_collections.pgha.cluster.plugins.modules import drbd_device
from ansible_collections.pgha.cluster.tests.support.drbd import MIB, FileDisk, Server

OURS = label_of("orders")
PARAMS = {"overwrite_signature": ""}


@pytest.fixture(name="server")
def _server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Server:
    """A node whose disk DRBD has used; the disk's last byte simulates whether the metadata exists."""
    server = Server(tmp_path, monkeypatch)
    server.shows("ahead-n1")
    last = f"dd if=/dev/stdin of={server.device} bs=1 seek={40 * MIB - 1} conv=notrunc status=none"
    server.answers(
        f"""get-gi*) tail -c 1 {server.device} | grep -q x && cat {server.generations};;
        create-md*) printf x | {last};;"""
    )
    cleared = "echo '{\"signatures\": []}'"
    server.programs.add("wipefs", f"tail -c 1 {server.device} | grep -q x && cat {server.signatures} || {cleared}")
    with server.device.open("r+b") as device:
        device.seek(-1, 2)
        device.write(b"x")
    return server


def holds(server: Server, label: str | None, *signatures: str) -> None:
    """Give the disk a file system, and what ``wipefs`` finds."""
    if label is not None:
        argv = ["/usr/sbin/mke2fs", "-q", "-F", "-t", "ext4", "-L", label, str(server.device), "38M"]
        subprocess.run(argv, check=True, capture_output=True)
    found = {"signatures": [{"type": one} for one in signatures]}
    server.signatures.write_text(json.dumps(found))


def prepare(server: Server, cluster: str = "orders", **changes: str) -> dict[str, Any]:
    """Run the module's work."""
    disk = FileDisk(run, str(server.device), cluster)
    return drbd_device.work({**PARAMS, **changes}, server.gateway, disk, False)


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
    server: Server, label: str | None, signatures: tuple[str, ...], cluster: str
) -> None:
    holds(server, label, *signatures)
    kept = prepare(server, cluster=cluster)
    assert (kept["changed"], kept["decision"], kept["label"]) == (False, "keep", OURS if cluster else "")
    assert server.calls() == []


@pytest.mark.parametrize(
    ("label", "signatures"),
    [("", ("drbd", "ext4")), (label_of("invoices"), ("drbd", "ext4")), (None, ("drbd", "xfs"))],
)
def test_a_new_cluster_refuses_data_of_another_cluster(
    server: Server, label: str | None, signatures: tuple[str, ...]
) -> None:
    holds(server, label, *signatures)
    before = server.device.read_bytes()
    with pytest.raises(PghaError, match="holds data: drbd") as caught:
        prepare(server)
    assert "drbd_overwrite_signature" in str(caught.value.next_step)
    assert OURS in str(caught.value.next_step)
    assert server.device.read_bytes() == before
    assert server.calls() == []


def test_foreign_data_is_detected_before_anything_is_configured(server: Server) -> None:
    """Otherwise it would be refused at the end of a deploy, with everything installed."""
    server.answers("sh-resources) ;; get-gi*) exit 1;;")
    holds(server, "old", "drbd", "ext4")
    with pytest.raises(PghaError, match="holds data: drbd"):
        prepare(server)


def test_foreign_data_is_overwritten_if_the_operator_allows_it(server: Server) -> None:
    holds(server, "old", "drbd")
    created = prepare(server, overwrite_signature="drbd")
    assert (created["changed"], created["decision"], created["server"]["blank"]) == (True, "create", False)
    assert server.calls() == ["create-md pgha"]
    assert prepare(server)["decision"] == "keep"


def test_a_disk_that_is_in_use_is_not_cleared(server: Server) -> None:
    holds(server, "old", "drbd")
    disk = FileDisk(run, str(server.device), "orders")
    disk.held = ("drbd0",)
    with pytest.raises(PghaError, match="in use: drbd0"):
        drbd_device.work({**PARAMS, "overwrite_signature": "drbd"}, server.gateway, disk, False)
