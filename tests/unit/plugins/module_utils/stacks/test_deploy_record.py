# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy writes the record at its end, and the next one compares with it."""

import os
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.stacks import deploy_record
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def test_a_record_matches_until_something_changes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(deploy_record, "run", lambda *_argv, **_options: Completed(1, "", ""))
    path, placed = tmp_path / "record.json", tmp_path / "placed"
    placed.write_text("one")

    def call(name: str, what: str = "a", *, check: bool = False) -> Any:
        given = {"asked": what, "inputs": {}, "path": path, "trees": [placed]}
        result = run_call(f"stacks.deploy_record.{name}", given, check_mode=check)
        assert result["changed"] is False
        return result.get("differences")

    missing = ["no completed deploy is recorded"]
    call("write", check=True)
    assert call("differences") == missing
    call("write")
    assert call("differences") == []
    assert path.stat().st_mode & 0o777 == 0o600
    assert call("differences", "b") != []
    placed.write_text("two")
    assert call("differences") == [f"changed since the last deploy: {placed}"]
    # A corrupt record counts as missing.
    path.write_text("")
    assert call("differences") == missing


CIB = """<cib epoch="{}"><configuration>
    <crm_config><cluster_property_set id="a"><nvpair id="l" name="last-lrm-refresh" value="{}"/></cluster_property_set>
    </crm_config>
    <nodes><node id="{}"/></nodes><resources><primitive id="{}"/></resources></configuration></cib>"""


def test_the_cib_and_the_services_are_fingerprinted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A failover or a resource cleanup is not a change, but a timeout is."""
    for program in ("cibadmin", "systemctl"):
        (tmp_path / program).touch()
    monkeypatch.setitem(os.environ, "PATH", str(tmp_path))

    def seen(cib: str | None) -> dict[str, str]:
        def runner(argv: Sequence[str], **_options: Any) -> Completed:
            if argv[0] == "systemctl":
                return Completed(0, "Id=a.service\nUnitFileState=enabled\n\nId=b.service\nUnitFileState=static\n", "")
            if cib is None:
                raise PghaError("cibadmin timed out")
            return Completed(0, cib, "")

        return deploy_record.fingerprints(runner, [], 5432)

    before = seen(CIB.format(1, 1, 1, 1))
    assert before["services"] == "a.service"
    assert {"the cluster's resources", "the cluster's crm_config"} < set(before)
    assert seen(CIB.format(2, 2, 2, 1)) == before
    assert seen(CIB.format(2, 2, 2, 1).replace('<nvpair id="l" name="last-lrm-refresh" value="2"/>', "\n  ")) == before
    assert seen(CIB.format(1, 1, 1, 2)) != before
    assert seen(None) != seen(None)
