# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of the package's default cluster is moved aside once, and no other cluster's is."""

import hashlib
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call

_CONFIG = "nodelist {\n  node {\n    name: node1\n  }\n}\n"
_CIB = "<cib><configuration><nodes><node uname='{node}'/></nodes><resources/><constraints/></configuration></cib>"


@pytest.fixture(name="arguments")
def _arguments(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """A node just after package installation."""
    config, state = tmp_path / "corosync.conf", tmp_path / "cib"
    config.write_text(_CONFIG)
    state.mkdir()
    (state / "cib.xml").write_text(_CIB.format(node="node1"))
    checksum = hashlib.md5(_CONFIG.encode(), usedforsecurity=False).hexdigest()
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add("dpkg-query", f"echo ' {config} {checksum}'")
    programs.add("systemctl", "exit 0")
    return {"config": str(config), "directories": [str(state)]}


def test_the_state_is_moved_once(arguments: dict[str, Any], tmp_path: Path) -> None:
    assert run_call("corosync.leftover.move_aside", arguments)["moved"] == [str(tmp_path / "cib")]
    assert list((tmp_path / "cib").iterdir()) == []
    (aside,) = tmp_path.glob("cib.package-default-*")
    assert (aside / "cib.xml").exists()
    assert run_call("corosync.leftover.move_aside", arguments)["changed"] is False


def test_check_mode_moves_nothing(arguments: dict[str, Any], tmp_path: Path) -> None:
    assert run_call("corosync.leftover.move_aside", arguments, check_mode=True)["changed"] is True
    assert (tmp_path / "cib" / "cib.xml").exists()


def test_nothing_is_moved_with_a_changed_configuration(arguments: dict[str, Any], tmp_path: Path) -> None:
    (tmp_path / "corosync.conf").write_text(_CONFIG + "# ours\n")
    assert run_call("corosync.leftover.move_aside", arguments)["changed"] is False
    assert (tmp_path / "cib" / "cib.xml").exists()


def test_a_cib_with_other_nodes_is_refused(arguments: dict[str, Any], tmp_path: Path) -> None:
    (tmp_path / "cib" / "cib.xml").write_text(_CIB.format(node="db7"))
    result = run_call("corosync.leftover.move_aside", arguments)
    assert result["failed"] is True
    assert "db7" in result["msg"]
    assert (tmp_path / "cib" / "cib.xml").exists()
