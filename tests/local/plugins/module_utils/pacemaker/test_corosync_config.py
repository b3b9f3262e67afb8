# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A changed corosync.conf is reloaded, restarted or refused, and never silently half applied."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.pacemaker import FIXTURES
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call

_CONFIG = "totem {\n    cluster_name: demo\n    token: %d\n}\n"
_SHOWN = (
    r"show*) printf 'LoadState=loaded\nActiveState=active\nUnitFileState=enabled\nNeedDaemonReload=no\n"
    r"InactiveExitTimestampMonotonic=1\nStateChangeTimestampMonotonic=1\n';;"
)


@pytest.fixture(name="server")
def _server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> FakePrograms:
    """A node whose Corosync runs with a token of 1000, and with 1500 after a reload or restart."""
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    running = tmp_path / "running"
    running.write_text("totem.cluster_name (str) = demo\ntotem.token (u32) = 1000\n")
    take = f"sed -i 's/= 1000/= 1500/' {running}"
    programs.add("corosync-cmapctl", f"cat {running}")
    programs.add("corosync-cfgtool", take)
    programs.add("corosync-quorumtool", 'printf "Quorate: Yes\\nNodes: 2\\n"')
    programs.add(
        "systemctl",
        f'case "$*" in {_SHOWN} "restart corosync") {take};; *corosync-qdevice|*"--quiet pacemaker") exit 3;; esac',
    )
    return programs


def _apply(text: str, *, check_mode: bool = False) -> dict[str, object]:
    return run_call(
        "pacemaker.corosync_config.apply", {"content": text, "key_file": "/nonexistent"}, check_mode=check_mode
    )


def test_no_difference_touches_nothing(server: FakePrograms) -> None:
    result = _apply(_CONFIG % 1000)
    assert (result["changed"], result["effort"]) == (False, "none")
    assert server.calls("corosync-cfgtool") == []


def test_check_mode_reports_the_changes(server: FakePrograms) -> None:
    result = _apply(_CONFIG % 1500, check_mode=True)
    assert (result["changed"], result["effort"]) == (True, "reload")
    assert result["changes"] == ["totem.token: 1000 -> 1500"]
    assert server.calls("corosync-cfgtool") == []


def test_a_reloadable_setting_is_reloaded(server: FakePrograms) -> None:
    assert _apply(_CONFIG % 1500)["effort"] == "reload"
    assert server.calls("corosync-cfgtool") == ["-R"]
    assert "restart corosync" not in server.calls("systemctl")
    assert _apply(_CONFIG % 1500)["changed"] is False


def test_a_setting_read_only_at_startup_restarts_corosync(server: FakePrograms, tmp_path: Path) -> None:
    running = tmp_path / "running"
    server.add(
        "systemctl",
        f"""case "$*" in
        {_SHOWN}
        "restart corosync") echo 'quorum.wait_for_all (u8) = 1' >> {running};;
        *corosync-qdevice|*"--quiet pacemaker") exit 3;;
    esac""",
    )
    result = _apply(_CONFIG % 1000 + "quorum {\n    wait_for_all: 1\n}\n")
    assert result["effort"] == "restart"
    assert "restart corosync" in server.calls("systemctl")


@pytest.mark.parametrize("check_mode", [True, False])
@pytest.mark.parametrize(("situation", "refused"), [("healthy", True), ("starting", True), ("no-quorum", False)])
def test_a_restart_is_refused_while_resources_run(
    server: FakePrograms, situation: str, refused: bool, check_mode: bool
) -> None:
    """Restarting Corosync stops PostgreSQL, on one database node after the other."""
    server.add("systemctl", f'case "$*" in {_SHOWN} *corosync-qdevice) exit 3;; esac')
    server.add("crm_mon", f"cat {FIXTURES}/3.0/crm_mon-{situation}.xml")
    result = _apply(_CONFIG % 1000 + "quorum {\n    wait_for_all: 1\n}\n", check_mode=check_mode or not refused)
    assert result.get("failed", False) is refused
    if refused:
        assert "quorum.wait_for_all: (not set) -> 1" in str(result["msg"])
        assert "-e pgha_restart=corosync" in str(result["msg"])
    assert server.calls("corosync-cfgtool") == []
    assert not [call for call in server.calls("systemctl") if call.startswith(("stop", "restart"))]


@pytest.mark.parametrize(("node", "refused"), [("pm-t1", False), ("pm-t2", True), ("", True)])
def test_a_node_without_resources_is_restarted(server: FakePrograms, node: str, *, refused: bool) -> None:
    server.add("systemctl", f'case "$*" in {_SHOWN} *corosync-qdevice) exit 3;; esac')
    server.add("crm_mon", f"cat {FIXTURES}/3.0/crm_mon-standby.xml")
    given = {"content": _CONFIG % 1000 + "quorum {\n    wait_for_all: 1\n}\n", "key_file": "/nonexistent", "node": node}
    result = run_call("pacemaker.corosync_config.apply", given, check_mode=True)
    assert result.get("failed", False) is refused
    assert refused or result["effort"] == "restart"


def test_a_change_that_would_split_the_cluster_is_refused(server: FakePrograms) -> None:
    result = _apply((_CONFIG % 1000).replace("demo", "other"))
    assert result["failed"] is True
    assert "totem.cluster_name: demo -> other" in str(result["msg"])
    assert "stop Pacemaker and Corosync on every node" in str(result["msg"])
    assert server.calls("corosync-cfgtool") == []


def test_a_reload_that_changes_nothing_fails(server: FakePrograms) -> None:
    server.add("corosync-cfgtool", "exit 0")
    result = _apply(_CONFIG % 1500)
    assert result["failed"] is True
    assert "did not apply: totem.token" in str(result["msg"])


def test_nothing_is_done_while_corosync_is_stopped(server: FakePrograms) -> None:
    server.add("systemctl", "exit 3")
    assert _apply(_CONFIG % 1500)["changed"] is False


def test_qdevice_restarts_only_if_the_nodes_are_quorate_without_it(server: FakePrograms, tmp_path: Path) -> None:
    """A third node was added but has not joined: two nodes without the witness have two of four votes."""
    server.add("systemctl", f'case "$*" in {_SHOWN} esac')
    server.add("corosync-quorumtool", 'printf "Quorate: Yes\\nNodes: 2\\nQuorum: 3\\n"')
    config = tmp_path / "corosync.conf"
    config.write_text("new")
    arguments = {"content": _CONFIG % 1000, "key_file": "/nonexistent", "qdevice_files": [str(config)], "wait": 0}
    result = run_call("pacemaker.corosync_config.apply", arguments)
    assert result["failed"] is True
    assert "majority without the witness" in str(result["msg"])
    assert "restart corosync-qdevice" not in server.calls("systemctl")
    server.add("corosync-quorumtool", 'printf "Quorate: Yes\\nNodes: 3\\nQuorum: 3\\n 1 1 A,V,NMW n1 (local)\\n"')
    assert run_call("pacemaker.corosync_config.apply", arguments)["qdevice_restarted"] is True
    assert "restart corosync-qdevice" in server.calls("systemctl")


def _complete(config: str, *, check_mode: bool = False) -> dict[str, object]:
    arguments = {"content": config, "key_file": "/nonexistent", "complete": True, "wait": 0}
    return run_call("pacemaker.corosync_config.apply", arguments, check_mode=check_mode)


def test_nodes_that_cannot_reach_each_other_are_refused(server: FakePrograms, tmp_path: Path) -> None:
    """With a firewall between them, Pacemaker on one node would fence the other, which it has never seen."""
    config = _CONFIG % 1000 + "nodelist {\n"
    for number in (1, 2):
        config += f"    node {{\n        name: n{number}\n        nodeid: {number}\n    }}\n"
        with (tmp_path / "running").open("a", encoding="utf-8") as running:
            running.write(f"nodelist.node.{number - 1}.name (str) = n{number}\n")
            running.write(f"nodelist.node.{number - 1}.nodeid (u32) = {number}\n")
    config += "}\n"
    assert _complete(config)["changed"] is False
    server.add("corosync-quorumtool", 'printf "Quorate: Yes\\nNodes: 1\\n"')
    refused = _complete(config)
    assert refused["failed"] is True
    assert "all 2 nodes" in str(refused["msg"])
    assert "UDP 5405 to 5412" in str(refused["msg"])
    assert _complete(config, check_mode=True)["changed"] is False
