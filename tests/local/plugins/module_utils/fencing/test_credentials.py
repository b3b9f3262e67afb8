# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Credentials are private to root from the start, and are kept as long as the cluster may use them."""

import stat
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.common import calls
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here


def _install(directory: Path, check_mode: bool = False, **secrets: str) -> dict[str, Any]:
    device = {"name": "bmc", "server": "n2", "agent": "fence_redfish", "secrets": secrets}
    arguments = {"directory": str(directory), "devices": [device], "ipmitool_agents": [], "ipmitool": ""}
    return calls.call("fencing.credentials.install", arguments, {"check_mode": check_mode})


def _mode(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


def test_check_mode_change_and_idempotence(tmp_path: Path) -> None:
    directory = tmp_path / "pgha" / "fencing"
    assert _install(directory, check_mode=True, password="s3cret")["changed"] is True
    assert not directory.exists()
    assert _install(directory, password="s3cret")["changed"] is True
    assert (directory / "bmc.password").read_text() == "s3cret\n"
    assert (_mode(directory), _mode(directory / "bmc.password")) == (0o700, 0o600)
    assert _install(directory, password="s3cret")["changed"] is False


def test_the_diff_shows_names_and_no_secret(tmp_path: Path) -> None:
    result = _install(tmp_path / "d", password="s3cret")
    assert "s3cret" not in str(result)
    assert str(tmp_path / "d" / "bmc.password") in result["diff"]["after"]


def test_unlisted_files_are_returned_and_kept(tmp_path: Path) -> None:
    directory = tmp_path / "d"
    _install(directory, snmp_priv_passwd="first secret", password="second secret")
    result = _install(directory, password="second secret")
    assert result["changed"] is False
    assert result["unlisted"] == [
        str(directory / name) for name in ("bmc.snmp_priv_passwd", "bmc.snmp_priv_passwd_script")
    ]
    assert (directory / "bmc.snmp_priv_passwd").read_text() == "first secret\n"


def test_widened_permissions_are_restored(tmp_path: Path) -> None:
    directory = tmp_path / "d"
    _install(directory, password="s3cret")
    directory.chmod(0o755)
    (directory / "bmc.password").chmod(0o644)
    assert _install(directory, password="s3cret")["changed"] is True
    assert (_mode(directory), _mode(directory / "bmc.password")) == (0o700, 0o600)


def test_a_file_elsewhere_is_refused(tmp_path: Path) -> None:
    assert "invalid option name" in _install(tmp_path / "d", **{"x/password": "s3cret"})["msg"]
    assert not list(tmp_path.iterdir())


def test_a_node_gets_no_files_of_its_own_fence_device(tmp_path: Path) -> None:
    devices = [
        {"name": f"fence-{node}", "server": node, "agent": "fence_ipmilan", "secrets": {"password": "s3cret"}}
        for node in ("n1", "n2")
    ]
    variables = {"fencing_devices": devices, "fencing_self": "n1", "fencing_directory": str(tmp_path / "d")}
    task = {
        "ansible.builtin.include_role": {"name": "pgha.cluster.fencing", "tasks_from": "configure"},
        "vars": {**variables, "__fencing_ipmitool": "/usr/bin/ipmitool"},
    }
    done = play_here(tmp_path, {"hosts": "all", "gather_facts": False, "tasks": [task]}, "-vvv", "--diff")
    assert done.returncode == 0, done.stdout
    assert "s3cret" not in done.stdout + done.stderr
    assert sorted(path.name for path in (tmp_path / "d").iterdir()) == ["fence-n2.ipmitool", "fence-n2.password"]
