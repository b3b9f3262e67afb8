# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy reads and records on a node with pgha-agent."""

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import deploy
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Member
from ansible_collections.pgha.cluster.plugins.module_utils.model.report import ManagerReport


def note(place: Path, name: str, check_mode: bool = False, **attributes: str | None) -> dict[str, Any]:
    given = {key.replace("_", "-"): value for key, value in attributes.items()}
    return deploy.note(name=name, attributes=given, path=place, check_mode=check_mode)


def test_attributes_are_merged_and_idempotent(tmp_path: Path) -> None:
    place = tmp_path / "pgha" / "servers.json"
    assert note(place, "n1", pgha_hardware="a")["changed"]
    assert note(place, "n2", pgha_hardware="b")["changed"]
    assert note(place, "n2", pgha_fence_tested="c")["changed"]
    assert not note(place, "n2", pgha_hardware="b")["changed"]
    wanted = {"n1": {"pgha-hardware": "a"}, "n2": {"pgha-fence-tested": "c", "pgha-hardware": "b"}}
    assert json.loads(place.read_text()) == wanted


def test_an_empty_value_removes_an_attribute(tmp_path: Path) -> None:
    place = tmp_path / "servers.json"
    note(place, "n1", pgha_hardware="a", pgha_fence_tested="c")
    assert note(place, "n1", pgha_fence_tested="")["servers"] == {"n1": {"pgha-hardware": "a"}}
    assert note(place, "n1", pgha_hardware=None)["servers"] == {}


def test_check_mode_shows_the_same_and_writes_nothing(tmp_path: Path) -> None:
    place = tmp_path / "servers.json"
    shown = note(place, "n1", True, pgha_hardware="a")
    assert (shown["changed"], place.exists()) == (True, False)
    assert shown["diff"] == note(place, "n1", pgha_hardware="a")["diff"]


def test_a_foreign_file_is_not_overwritten(tmp_path: Path) -> None:
    place = tmp_path / "servers.json"
    place.write_text("mine", encoding="utf-8")
    with pytest.raises(PghaError, match="cannot be read"):
        note(place, "n1", pgha_hardware="a")
    assert place.read_text(encoding="utf-8") == "mine"


def test_only_the_vips_of_the_settings_leave_the_node(tmp_path: Path) -> None:
    path = tmp_path / "agent.json"
    path.write_text(json.dumps({"secret": "hush", "addresses": [{"ip": "192.0.2.1", "prefix": 24}]}))
    assert deploy.read_vips(path=path) == {"vips": ["192.0.2.1"]}


@pytest.mark.parametrize(("seconds", "promoted"), [(0, []), (60, ["n2"])])
def test_the_wait_ends_with_a_primary_or_with_its_time(monkeypatch, seconds, promoted) -> None:
    reports = (ManagerReport(Member("n1"), members=(Member("n2", promoted=state),)) for state in (False, True))
    monkeypatch.setattr(deploy.gateway, "look", lambda _run, _name: next(reports))
    assert deploy.look_for_primary(name="n1", seconds=seconds) == {"promoted": promoted}
