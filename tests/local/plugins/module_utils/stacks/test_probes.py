# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes of the preflight, on this machine's loopback interface."""

import os
import pwd
import socket
import tempfile
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import system_refused
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.system import host_probes
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.fencing import trial
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def test_a_listener_an_address_and_a_locale(tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        given = {
            "addresses": ["127.0.0.1", "192.0.2.1"],
            "ports": [{"address": "127.0.0.1", "number": port}],
            "directories": [str(tmp_path / "not/yet")],
            "locales": ["C.UTF-8", "xx_XX.UTF-8"],
        }
        found = run_call("stacks.probes.probe", given)["host"]
    assert found["listeners"][f"{port}/tcp"]
    assert (found["missing_addresses"], found["blocked"], found["missing_locales"]) == (
        ["192.0.2.1"],
        [],
        ["xx_XX.UTF-8"],
    )
    assert found["free_bytes"][str(tmp_path / "not/yet")] > 0


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as postgres")
def test_a_parent_that_postgres_cannot_enter_is_named():
    def closed(*paths):
        return run_call("stacks.probes.probe", {"owned": paths})["host"]["closed_parents"]

    with tempfile.TemporaryDirectory() as top:
        data, link, wal = f"{top}/data", f"{top}/link", f"{top}/data/pg/wal"
        Path(top).chmod(0o711)
        Path(data).mkdir(mode=0o700)
        Path(link).symlink_to(f"{data}/pg")
        assert closed(wal, link, f"{top}/new/wal") == {wal: data, link: data}
        assert closed(data, wal) == {}
        assert f"cannot enter {data}." in as_owner(system_refused, PermissionError(13, "denied", wal)).message
        os.chown(data, 0, pwd.getpwnam("postgres").pw_gid)
        Path(data).chmod(0o710)
        assert closed(wal, link) == {}


@pytest.mark.parametrize(
    ("uid", "logind", "removes"),
    [(105, "", False), (2000, "#RemoveIPC=no\n", True), (2000, "RemoveIPC=yes\nRemoveIPC = no\n", False)],
)
def test_remove_ipc_matters_only_for_an_ordinary_user(monkeypatch, uid, logind, removes):
    monkeypatch.setattr(pwd, "getpwnam", lambda name: pwd.struct_passwd((name, "", uid, uid, "", "", "")))
    assert host_probes.removes_ipc(logind) is removes


def test_a_fence_device_gets_its_password_from_a_file_that_is_removed(tmp_path, monkeypatch):
    monkeypatch.setattr(trial, "AGENTS", tmp_path)
    device = {"name": "pdu", "server": "n2", "agent": "fence_pve", "secrets": {"password": "Hush"}}
    seen = []

    def agent(argv, stdin="", **_options):
        script = dict(line.split("=", 1) for line in stdin.splitlines())["password_script"]
        seen.append(("Hush" in f"{argv}{stdin}", Path(script).with_suffix(".password").read_text()))
        return Completed(0, "", "")

    assert trial.query(device, str(tmp_path), agent)["power"] == ""
    (tmp_path / "fence_pve").touch()
    assert trial.query(device, str(tmp_path), agent)["power"] == "on"
    assert (seen, [path.name for path in tmp_path.iterdir()]) == ([(False, "Hush\n")], ["fence_pve"])
